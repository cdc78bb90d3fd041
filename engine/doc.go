// Package engine is a multi-node transactional key-value store that runs in one process. It
// implements MVCC with snapshot isolation, locks, two-phase commit, a write-ahead log for each
// node, Raft replication and crash recovery. The machines, the network and the disks are simulated;
// the protocols that run on them are real.
//
//	c, err := engine.New(engine.Options{}) // three nodes; n1 has the keys below "j"
//	if err != nil {
//		return err
//	}
//	defer c.Close()
//	return c.Update(ctx, func(t *engine.Txn) error {
//		if _, err := t.Increment("bob", -5); err != nil {
//			return err
//		}
//		_, err := t.Increment("zoe", 5) // on another node, so the commit has two phases
//		return err
//	})
//
// Most programs need only these:
//
//   - [New] starts a cluster, and [Cluster.Close] releases its files.
//   - [Cluster.Update] and [Cluster.View] run a function in a transaction, and retry it.
//   - [Txn.Get], [Txn.Put], [Txn.Increment], [Txn.Delete] and [Txn.Scan] read and write.
//   - [Cluster.BeginContext], [Txn.Commit] and [Txn.Rollback] control a transaction by hand.
//   - [Cluster.Kill] and [Cluster.Recover] crash and restart a node.
//   - [Cluster.KillAt] crashes a node at a chosen step of a commit.
//   - [Cluster.Verify] checks the run for isolation anomalies and violated invariants.
//
// Every error is an *Error that wraps one of the sentinel errors and identifies the key, the node
// and the transactions.
//
// # Concurrency
//
// A Cluster is safe for concurrent use. A Txn is used by one goroutine at a time. One mutex guards
// the cluster, and its holder runs the events that its operation needs, and any others that are
// pending. A caller that must wait for another transaction releases the mutex and blocks until that
// transaction ends.
//
// Blocked callers do not advance virtual time, except to the expiry of a Percolator lock. If only a
// timeout can end the wait, because a message was lost or the lock holder's coordinator is down,
// they block until another caller advances time (Heal, Recover, Advance) or closes the cluster, or
// their context ends (BeginContext).
//
// # Time
//
// All time is virtual, so a latency, a sync or a timeout takes no real time. No result depends
// on a clock. With one caller, the same options, seed and operations produce the same trace,
// byte for byte. The rollback at the end of a context counts as another caller.
//
// # Data folder
//
// A cluster is in memory unless Options.Dir names a directory. Then each node's log is a real file,
// a commit returns once it is synced, and New recovers the cluster after any crash. Concurrent
// callers of the blocking methods share their syncs, which run without the mutex. The other methods
// first wait for those syncs. docs/reference/storage.md has the guarantees.
//
// # Histories
//
// With Options.History, the cluster records what its clients see and what its nodes install.
// [Cluster.Verify] fails if that history has an isolation anomaly. [Cluster.Check] returns each
// anomaly under its name in the literature, with the shortest cycle that shows it, and
// [CheckHistory] does so for a History from any source. [Cluster.SetInvariant] checks a sum at
// every commit; a Commit that violates it returns ErrInvariant, but has committed; Verify fails.
//
// # Fault injection and inspection
//
// [Cluster.Partition], [Cluster.Heal], [Cluster.Drop], [Cluster.Disk] and similar methods inject
// and repair further faults. [Cluster.NodeViews], [Cluster.Records], [Cluster.Trace] and similar
// methods return snapshots of the cluster's state, whose fields are documented in package
// [conclave/engine/view].
//
// # Stepping
//
// Tools that run a cluster one event at a time need the rest of the API. A method whose name begins
// with Submit starts an operation and returns a [Ticket], which is a future. [Cluster.Step],
// [Cluster.Run] and [Cluster.Settle] run the events that complete it. Words in capitals, such as
// NODES, are statements of the program conclave, and rules such as W2 are in
// docs/internals/protocol.md.
package engine
