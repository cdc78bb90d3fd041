// Package rewind snapshots and restores a live object graph in place, without its cooperation.
//
// To explore two paths from one state, that state must be saved. A deep copy needs a method on
// every struct, and a forgotten field is a bug that is hard to notice. Here the objects stay where
// they are, and a Tape saves the bytes that they contained.
//
//	memory   [ 7 | ●─┼──▸[ ann ]      New saves everything reachable from a root
//	         [ 8 | ●─┼──▸[ bob ]      the program runs and changes it
//	          ▲      ╲
//	tape     [ 7 | .. ]  [ ann ]      Back writes the saved bytes back
//
// Step takes a new snapshot instead, and returns the difference from the previous one: the changed
// words and the newly reachable memory. Undo reverts the last step and Redo reapplies it. Steps are
// thus the edges of a tree of states, and any state can be reached through the common ancestor.
//
//	○ ── a ──▸ ○ ── b ──▸ ●      from ● to the lower state: Undo(b), Undo(a), Redo(c)
//	 ╲── c ──▸ ○
//
// State in package variables, closures and other goroutines is not saved. Pointers into the graph
// stay valid, because nothing moves.
//
// Pointers are located with package reflect. They are restored with ordinary pointer assignments,
// so the garbage collector's write barrier runs. A Step keeps alive the memory that only it refers
// to.
package rewind
