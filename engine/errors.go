package engine

import "conclave/engine/view"

// Retryable errors. The statement had no effect, and a new transaction may succeed.
var (
	// ErrConflict means that another transaction committed first, or is writing a key that a
	// validated read depends on.
	ErrConflict = view.ErrConflict
	// ErrDeadlock means that the transaction was chosen as a deadlock victim.
	ErrDeadlock = view.ErrDeadlock
	// ErrUnavailable means that a required node refused the request or did not reply. Retry when
	// the node is back. The transaction stays open, unless the statement was a COMMIT or its
	// coordinator crashed.
	ErrUnavailable = view.ErrUnavailable
)

// ErrOutcomeUnknown means that the transaction may or may not have committed. Do not retry blindly:
// Cluster.Status reports the outcome later.
var ErrOutcomeUnknown = view.ErrOutcomeUnknown

// ErrInvariant means that a transaction committed and left an invariant violated, or that an
// invariant did not hold when it was set. There is nothing to retry.
var ErrInvariant = view.ErrInvariant

// ErrAnomaly means that Cluster.Verify has found an anomaly in the history.
var ErrAnomaly = view.ErrAnomaly

// ErrNotChecked means that Cluster.Verify has found no violation, but has missed a part of the run.
var ErrNotChecked = view.ErrNotChecked

// ErrWaiting means that a NoWait transaction would have to wait for another, or that the
// transaction's previous statement is still waiting. Retry later, or roll back.
var ErrWaiting = view.ErrWaiting

// ErrCanceled means that the transaction was rolled back because its context ended (BeginContext).
var ErrCanceled = view.ErrCanceled

// Usage errors. They leave the transaction unchanged, and a retry fails in the same way.
var (
	ErrNoTxn           = view.ErrNoTxn
	ErrTxnAborted      = view.ErrTxnAborted
	ErrReadOnly        = view.ErrReadOnly
	ErrNotInteger      = view.ErrNotInteger
	ErrConditionFailed = view.ErrConditionFailed
	ErrLimit           = view.ErrLimit
	ErrBusy            = view.ErrBusy
	ErrNoSuchNode      = view.ErrNoSuchNode
	ErrNoSuchTxn       = view.ErrNoSuchTxn
	ErrNoSuchMessage   = view.ErrNoSuchMessage
	ErrNoSuchPoint     = view.ErrNoSuchPoint
	ErrNoSuchSavepoint = view.ErrNoSuchSavepoint
	ErrNodeUp          = view.ErrNodeUp
	ErrNodeDown        = view.ErrNodeDown
)

// ErrCorrupt means that a node's log is damaged before its tail, so the node refuses to start.
var ErrCorrupt = view.ErrCorrupt

// ErrUnsupported means that an operation would damage or discard the contents of a data folder,
// or that the directory has a newer format.
var ErrUnsupported = view.ErrUnsupported

// Error is the type of the errors that methods return. It wraps one of the sentinel errors above,
// and its message names the key, the node and the transactions. [view.Error] has the fields.
type Error = view.Error
