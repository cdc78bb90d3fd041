// Package session runs statements, including SQL and sagas, on a simulated cluster. It prints
// nothing: each statement returns a [Result], which package conclave/repl/result describes.
//
//	s, err := session.New(session.Config{}) // three nodes, in memory
//	...
//	r, _ := s.ExecuteSQL("alice", "SELECT room FROM bookings WHERE guest = $1", guest)
//	if r.Error != nil { ... }
//	for _, row := range r.Rows.Rows { ... }
//
// Most programs need only these names:
//
//   - [New] starts a cluster as a [Config] describes it, and returns its [Sessions].
//   - [Sessions.ExecuteSQL] runs one statement from its text, with Go values for $1, $2 and so on.
//   - [Sessions.Execute] runs a statement that package conclave/repl/lang has parsed from a script.
//   - [Sessions.Cluster] returns the cluster, for inspection.
//   - [Sessions.End] ends a script, and closes the data folder if there is one.
//
// # Sessions
//
// A session is one client, like one database connection, and is created by its first statement. It
// has a name, a home node that coordinates its transactions, at most one open transaction, at most
// one blocked data statement, and a last result, which EXPECT compares. Outside BEGIN and COMMIT,
// each statement is a transaction of its own. One goroutine drives all sessions, so a program
// chooses how their statements interleave, and gets the same results in every run.
//
// # Waiting
//
// No call blocks on another transaction. A statement that has to wait returns the status [Waiting].
// Its final result has Resumed set, and is returned by the call that unblocks it, which is usually
// one of another session. Until then, the waiting session's data statements fail with BUSY, and
// ROLLBACK cancels the wait.
//
// # Errors
//
// A statement that fails has the status [Failed] and an [Error], whose Code is one of those that
// HELP ERRORS lists. errors.Is(r.Error, engine.ErrConflict) works, as with every sentinel error of
// package conclave/engine, and is false if the statement has succeeded. Result.Error is a pointer,
// so compare it with nil before you return it as an error.
//
// To run a script with expectations, set [Config].Policy, and read [Sessions.Failures] after
// [Sessions.End].
package session

// # Implementation notes
//
// The prompt, pipes, script files and the dashboard all go through this package. Package repl
// formats its Results as text or JSON.
//
//	lang.Statement ──▶ Sessions.Execute ──▶ Result, Result, ...
//	                     ├─ record        append it to the journal
//	                     ├─ checkAllowed  SYNTAX, BUSY, TXN_ABORTED, LIMIT
//	                     ├─ dispatch      one handler for each statement (handlers.go)
//	                     └─ deliver       last result, open errors, failures
//
// # Layout
//
// Start with sessions.go, call.go and handlers.go. This package keeps what concerns a session:
// transactions (txn, chain, sql, import), blocking (wait), scripts (script, source), and replay
// (back, snapshots, save). The rest is in internal packages. Each owns its state, and calls back
// only through a small interface that host.go implements.
//
//	admin       fault injection, breakpoints, virtual time, replica placement
//	background  the queue of AFTER; the transactions of sagas and services
//	inspect     NODES and the other tables, STATUS, DIAGRAM, CHECK, CHANGES
//	keyguard    the refusal of writes that would damage a table
//	journal     the compact log of statements
//	settings    the values of SET, and the topology of a cluster
//	backend     the interfaces to a store
//	stmt, errs  what all handlers share: the call, its arguments, error codes
//
// # Blocking
//
// Submitting an operation returns a ticket, a future for its result. Execute then lets the store
// settle: it runs events until the ticket is done or blocked, and only background events such as
// heartbeats remain. A blocked ticket stays with its session, and another session may unblock it:
//
//	alice: LOCK bob       ok
//	carol: GET bob        waiting for bob: T1 holds it
//	carol: GET joe        BUSY
//	alice: COMMIT         committed @4
//	                      carol: GET bob  3        (resumed)
//
// A statement that blocks therefore has two results: Waiting, and later the resumed one. Results
// are ordered by virtual time; on a tie the current statement's comes first.
//
// With AUTO OFF, or at a breakpoint, no events run, and a statement that needs them waits for STEP
// or RUN. So do admin operations such as RECOVER and HEAL. They belong to no transaction, so a
// session may wait for them and for a data statement at the same time.
//
// # Failures of scripts
//
// An error is an ordinary result. It stays open until the next statement of its session, and until
// then an EXPECT ERROR can match it. An unmatched error is a Failure of the script, as is an EXPECT
// that does not hold. The Policy decides what follows. Since a failure is confirmed only by a later
// statement, a script runner calls Failures after each Execute, and End at the end.
//
// # Warnings
//
// A result may have warnings, whose rules are in package repl/lang/warning. warnings.go and
// missing_writes.go supply their facts, and fix.go formats their fixes. They never change a result; only a
// paste stops for one (paste.go).
//
// # Background work
//
// AFTER, the keepalives of disconnected clients, sagas and services run between two events of
// whichever statement advances time (background.go). They are caused by earlier statements, so they
// are not journaled. Result.By identifies their results.
//
// PLAY runs the steps of a schedule between statements (play*.go). They are not journaled either.
//
// # BACK and SAVE
//
// BACK replays the journal in new sessions, up to the first undone statement, and takes over their
// state. In a long run it starts from a snapshot (snapshots.go). SAVE replays the journal as a
// script, and writes each statement with its result. Both rely on determinism: the same statements,
// imported rows and points of interruption give the same cluster. SPREAD replays the journal on other
// ranges (spread.go).
//
// # Retention
//
// Four kinds of data grow with a run. A setting limits each, and STATS shows their sizes:
//
//	journal   for BACK and SAVE            SET journal n
//	history   for CHECK and SAVE HISTORY   SET history n
//	outcomes  for STATUS                   SET history n
//	trace     for TRACE and DIAGRAM        SET trace n
//
// With these limits and SET gc on, memory use is constant. A result says when a limit has truncated
// it. A journal is useless without its start, so at its limit it is dropped entirely, and BACK and
// SAVE fail with LIMIT until CLUSTER or RESET starts a new one.
//
// # Crashes and interrupts
//
// A session learns of a node's crash only through the results of its tickets. Interrupt cancels the
// ticket of the running statement. That rolls its transaction back, unless it is already decided,
// in which case the decision is the result. A reported outcome is always the true one.
//
// # External participants
//
// With Config.NewCoordinator, ENLIST adds services to a transaction. Its COMMIT then runs two-phase
// commit with them through a Coordinator (coordinator.go, enlist.go, enlist_commit.go).
//
// # External stores
//
// Transactions use only the interfaces Store, Txn and Ticket, so an external store (a Server, opened
// by Config.Connect) can replace the simulated cluster. Fault injection and most inspection need
// the simulation. There, a statement without trait.Portable fails with UNSUPPORTED.
