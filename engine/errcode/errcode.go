// Package errcode has the error codes that scripts compare. [Of] finds the code of an error of the
// engine, and [IsTransient] tells the codes that concurrency or a fault causes from the others.
// HELP ERRORS describes each code.
package errcode

import (
	"errors"

	"conclave/engine/view"
)

// Scripts and programs compare these codes, so they cannot change.
const (
	Syntax            = "SYNTAX"
	Limit             = "LIMIT"
	NoTxn             = "NO_TXN"
	TxnOpen           = "TXN_OPEN"
	TxnAborted        = "TXN_ABORTED"
	ReadOnly          = "READ_ONLY"
	NotInteger        = "NOT_INTEGER"
	ConditionFailed   = "CONDITION_FAILED"
	Conflict          = "CONFLICT"
	Deadlock          = "DEADLOCK"
	Locked            = "LOCKED"
	Unavailable       = "UNAVAILABLE"
	OutcomeUnknown    = "OUTCOME_UNKNOWN"
	Busy              = "BUSY"
	NoSuchNode        = "NO_SUCH_NODE"
	NoSuchSession     = "NO_SUCH_SESSION"
	NoSuchTxn         = "NO_SUCH_TXN"
	NoSuchSavepoint   = "NO_SUCH_SAVEPOINT"
	NoSuchParticipant = "NO_SUCH_PARTICIPANT"
	NoSuchPoint       = "NO_SUCH_POINT"
	NoSuchMessage     = "NO_SUCH_MESSAGE"
	NoSuchLesson      = "NO_SUCH_LESSON"
	NodeUp            = "NODE_UP"
	NodeDown          = "NODE_DOWN"
	Corrupt           = "CORRUPT"
	Expectation       = "EXPECTATION"
	Invariant         = "INVARIANT"
	Anomaly           = "ANOMALY"
	NotChecked        = "NOT_CHECKED"
	Stuck             = "STUCK"
	IO                = "IO"
	NoSuchTable       = "NO_SUCH_TABLE"
	TableExists       = "TABLE_EXISTS"
	NoSuchColumn      = "NO_SUCH_COLUMN"
	Type              = "TYPE"
	ForeignKey        = "FOREIGN_KEY"
	NotNull           = "NOT_NULL"
	Unique            = "UNIQUE"
	CheckFailed       = "CHECK_FAILED"
	Reserved          = "RESERVED"
	Unsupported       = "UNSUPPORTED"
)

// engineCodes maps the engine's errors to their codes.
var engineCodes = []struct {
	kind error
	code string
}{
	{view.ErrConflict, Conflict},
	{view.ErrDeadlock, Deadlock},
	{view.ErrLocked, Locked},
	{view.ErrUnavailable, Unavailable},
	{view.ErrOutcomeUnknown, OutcomeUnknown},
	{view.ErrWaiting, Busy},
	{view.ErrNoTxn, NoTxn},
	{view.ErrTxnOpen, TxnOpen},
	{view.ErrTxnAborted, TxnAborted},
	{view.ErrReadOnly, ReadOnly},
	{view.ErrNotInteger, NotInteger},
	{view.ErrConditionFailed, ConditionFailed},
	{view.ErrLimit, Limit},
	{view.ErrBusy, Busy},
	{view.ErrNoSuchNode, NoSuchNode},
	{view.ErrNoSuchTxn, NoSuchTxn},
	{view.ErrNoSuchPoint, NoSuchPoint},
	{view.ErrNoSuchMessage, NoSuchMessage},
	{view.ErrNoSuchSavepoint, NoSuchSavepoint},
	{view.ErrNodeUp, NodeUp},
	{view.ErrNodeDown, NodeDown},
	{view.ErrCorrupt, Corrupt},
	{view.ErrUnsupported, Unsupported},
	{view.ErrInvariant, Invariant},
	{view.ErrNotChecked, NotChecked},
}

// Of returns the code of an error. One that is not the engine's comes from the operating system,
// and has the code IO.
func Of(err error) string {
	for _, c := range engineCodes {
		if errors.Is(err, c.kind) {
			return c.code
		}
	}
	return IO
}

// IsTransient reports whether concurrency or a fault causes the errors with this code, and
// not the statement or its data. EXPLORE and COMPARE are meant to provoke such errors, while the
// others point to a mistake in the script.
func IsTransient(code string) bool {
	switch code {
	case Conflict, Deadlock, Locked, Unavailable, OutcomeUnknown, TxnAborted:
		return true
	}
	return false
}
