// Package scheduler runs the events of a simulated cluster one at a time and advances virtual time.
// It decides when to stop; package sim decides which event is next.
//
//	Settle    runs until the consequences of a statement (the foreground events) are finished
//	Await     runs until an operation finishes, advancing time as needed
//	Step      runs a given number of events
//	Run       continues from a breakpoint, to the next one or to the end
//	Advance   runs for a given duration of virtual time
//
// Settle, Await and a Run without a duration give up if the cluster stalls (stall.go).
//
// With AUTO OFF (Manual), and while a breakpoint has paused the cluster (Paused), only Step and Run
// run events.
//
// An event can give a client work that must not run inside the event, such as the commit of an
// autocommit statement. The client queues it with Defer, and it runs before the next event.
//
// A Scheduler is not safe for concurrent use: its caller holds the cluster's mutex.
package scheduler
