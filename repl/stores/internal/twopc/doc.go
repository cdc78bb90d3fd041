// Package twopc is the coordinator of two-phase commit with external participants. It implements
// session.Coordinator, and keeps its log in ordinary keys of the store that the sessions use.
//
// # Keys
//
// A transaction with a random ID has two keys, under a prefix that sorts after the user's keys:
//
//	PREFIX/ID/participants   their names, separated by spaces
//	PREFIX/ID/decision       committed or aborted; no value means preparing
//
// The decision changes only by a compare-and-set from preparing. That state is the absence of a
// value because the user's transaction performs the compare-and-set, and a snapshot taken at BEGIN
// can neither see nor overwrite a value that was written at COMMIT.
//
// # COMMIT
//
//	1  user's transaction   compare-and-set the decision to committed, not yet visible
//	2  another transaction  write the participants
//	3  participants         Prepare
//	4  user's transaction   commit, or roll back unless all voted yes
//	5  participants         Commit or Rollback, repeated until each acknowledges
//	6  another transaction  delete both keys
//
// # Recovery
//
// A transaction is settled when its decision has been read from the store. A start settles every
// transaction that has a participants key, and so does an unknown outcome of step 4. Settling
// commits aborted if the state is still preparing. Steps 5 and 6 follow.
//
// The transaction's own coordinator may still be running. Step 1 comes before step 2, so the
// compare-and-set is in place before any other process can find the transaction. On PostgreSQL it
// holds a row lock, which keeps the other process from settling until step 4 has ended. Elsewhere
// step 4 conflicts with any write of the decision key, even if the key was deleted again.
//
// Settling also rewrites the participants key, so that it conflicts with step 6. Otherwise it could
// mistake a deleted decision for preparing, and abort a transaction that has committed.
//
// # Goroutines
//
// Each Commit or Rollback is retried by its own goroutine, which never touches the store. On a real
// database one more goroutine settles and deletes. The simulated cluster belongs to the sessions'
// goroutine, so there Advance does that work between statements.
package twopc
