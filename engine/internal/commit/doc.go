// Package commit implements the coordinator's side of the atomic commit protocols.
//
// A Coordinator is a deterministic state machine, one for each transaction. It embeds a txn.Txn,
// which runs the client's statements, and from COMMIT on it also has a Protocol. Its inputs are
// client operations (Do, Commit, Rollback), messages (Receive), undeliverable messages
// (HandleRefused), timers (HandleTimer) and completed log syncs (HandleDurable). Each input appends
// effects to a list, which package node applies. The logic shared by all protocols is in
// coordinator.go.
//
//	COMMIT ──┬── no writes ───────────────────────────────────────────▸ ended   P1
//	         ├── one range ──▸ onephase.go ───────────────────────────▸ ended   C6
//	         └── several ────▸ twophase.go ─┬─ no vote or timeout ────▸ ended   C1
//	                                        └─ all yes: log, notify ──▸ ended   C2, C4
//
// SET protocol replaces twophase.go by basic.go, threephase.go or none.go. Replicated ranges use
// anchored.go, and PREPARE name uses named.go. A new protocol needs a file like these, a row in the
// table of protocol.go, and a descriptor in conclave/engine/protocol.
//
// The default is two-phase commit with presumed abort (Mohan, Lindsay and Obermarck 1986):
//
//	coordinator n1               participant n2               participant n3
//	    │── PREPARE ────────────────▸│                            │
//	    │── PREPARE ─────────────────┼───────────────────────────▸│
//	    │                            ● PREPARED, forced           ● PREPARED, forced
//	    │◂──────────────────── yes ──│                            │
//	    │◂───────────────────────────┼────────────────────── yes ─│
//	    │  allocate commit_ts        │                            │
//	    ● COMMIT, forced: the commit point                        │
//	    │  reply to the client       │                            │
//	    │── COMMIT ─────────────────▸│                            │
//	    │── COMMIT ──────────────────┼───────────────────────────▸│
//	    │                            ● COMMITTED, forced          ● COMMITTED, forced
//	    │◂──────────────────── ack ──│                            │
//	    │◂───────────────────────────┼────────────────────── ack ─│
//	    ● END: forget                │                            │
//
// A crash loses all of a coordinator's state except its durable log records. If there is a COMMIT
// record, Recover rebuilds the coordinator, which resends COMMIT. Otherwise the transaction is
// presumed aborted, and HandleUnknownTxn answers inquiries with ABORT (D3).
//
// To follow a commit, read Commit in coordinator.go, then twophase.go from top to bottom, then
// recovery.go. timestamp.go allocates commit_ts, and timers.go resends what has no answer.
//
// A mutant is a deliberate bug that tests activate, to show that the checkers find it. In a normal
// build every call whose name has "mutant" in it does nothing, and a reader can skip it.
//
// Package participant implements the other side of the protocols, and package node delivers the
// messages. Rule numbers such as C2 refer to protocol.md.
//
// Sources: Bernstein, Hadzilacos and Goodman 1987, chapter 7; Gray and Lamport 2006, section 3.
package commit
