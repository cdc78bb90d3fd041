// Package saga runs a long task as a sequence of short transactions. Each step commits at once. If
// a step fails, the earlier ones are reversed by compensating transactions (their UNDO clauses),
// newest first.
//
//	DO dish ──▸ DO rider ──▸ DO pay fails
//	                              │
//	UNDO dish ◂── UNDO rider ◂────┘
//
// A saga holds no locks between steps, so nothing waits for it. The price is isolation: other
// transactions see its steps before it ends, including those that are later compensated.
//
// # States
//
//	open ──▸ done
//	  └────▸ undoing ──▸ undone
//	          ▴   ▾
//	          stuck          a compensation cannot succeed until the data is fixed
//
// # Crashes
//
// The state is stored in the key saga/NAME (see Record). Each step and each compensation
// reads and writes that key in its own transaction, so each happens exactly once (see package
// once). A session that takes over a saga increments Record.Turn, a fencing token: a client with an
// older turn can no longer change anything.
//
// A Call is the orchestrator's state machine for one statement. The rules J1 to J8 that its
// comments cite are in docs/reference/sagas.md.
package saga
