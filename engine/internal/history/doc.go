// Package history records a run so that it can be inspected afterwards.
//
//	what clients observed           Export, NewChecker   CHECK       txnlog.go, pack.go
//	outcomes reported to clients    Status               STATUS      outcomes.go
//	committed writes                CheckInvariants      INVARIANT   invariants.go
//
// An operation is recorded when its result reaches the client, so the history contains only what
// clients saw. What the nodes did is read from the trace.DecisionLog, which package node keeps.
// Finished entries are encoded as bytes (package blobs) to save memory, and budget.go can bound
// their total size.
//
// Package check defines what a history means and finds its anomalies.
package history
