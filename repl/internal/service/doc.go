// Package service implements change feed consumers, which react to each change exactly once, in
// commit order.
//
//	changes under in/    @4 in/a    @4 in/b    @9 in/a    (T7 is undecided)    @12 in/c
//	                                   ▴          ▴
//	when/copy = "4 in/b"  ─────────────┘          └── next: PUT out/a ... & PUT when/copy "9 in/a"
//
// A Feed reads the changes. It never passes an undecided transaction, which may still commit at a
// lower timestamp than changes that are already visible. A Reaction commits the service's writes
// and its new consumer offset (Position) in one transaction; see package once. After a crash a
// change may be delivered again, and the stored offset then shows that it was already processed.
//
// A service that copies one prefix to another is an exactly-once pipeline. Services that react to
// each other's keys form a choreographed saga, one without an orchestrator. Chains detects when
// they trigger each other endlessly.
package service
