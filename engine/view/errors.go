package view

import (
	"errors"
	"fmt"

	"conclave/engine/internal/base"
	"conclave/engine/protocol/repair"
)

// The values of Error.Kind. Package engine documents each, and whether to retry.
var (
	ErrConflict        = errors.New("conflict")
	ErrDeadlock        = errors.New("deadlock")
	ErrLocked          = errors.New("locked")
	ErrUnavailable     = errors.New("unavailable")
	ErrOutcomeUnknown  = errors.New("outcome unknown")
	ErrInvariant       = errors.New("invariant violated")
	ErrAnomaly         = errors.New("anomaly")
	ErrNotChecked      = errors.New("not checked")
	ErrCanceled        = errors.New("canceled")
	ErrWaiting         = errors.New("waiting")
	ErrNoTxn           = errors.New("no open transaction")
	ErrTxnOpen         = errors.New("transaction is open")
	ErrTxnAborted      = errors.New("transaction has failed")
	ErrReadOnly        = errors.New("transaction is read-only")
	ErrNotInteger      = errors.New("not an integer")
	ErrConditionFailed = errors.New("condition failed")
	ErrLimit           = errors.New("out of bounds")
	ErrBusy            = errors.New("busy")
	ErrNoSuchNode      = errors.New("no such node")
	ErrNoSuchTxn       = errors.New("no such transaction")
	ErrNoSuchMessage   = errors.New("no such message")
	ErrNoSuchPoint     = errors.New("no such point")
	ErrNoSuchSavepoint = errors.New("no such savepoint")
	ErrNodeUp          = errors.New("node is up")
	ErrNodeDown        = errors.New("node is down")
	ErrCorrupt         = errors.New("log is corrupt")
	ErrUnsupported     = errors.New("unsupported")
)

// Error is the type of the engine's errors. Its message names the key, the node and the
// transactions, and says what to do.
type Error struct {
	Kind    error  // one of the errors above
	Message string // keys and values in it are not escaped for a terminal
	Key     string // the key concerned, or ""
	Node    string // the node concerned, or ""
	Txn     uint64 // the transaction that got the error, or 0
	Other   uint64 // the conflicting or blocking transaction, or 0
	Cause   error  // the error of a context that has ended or of the file system, or nil

	// Diagnosis has the faults and repairs with which Message ends, or is nil. Outage is set if the
	// changes of a range cannot be read. Neither is part of the supported API.
	Diagnosis *repair.Diagnosis `json:"-"`
	Outage    repair.Outage     `json:"-"`

	source *base.Sentence // of Message, or nil
}

// Error returns the kind and the message.
func (e *Error) Error() string { return e.Kind.Error() + ": " + e.Message }

// Unwrap makes errors.Is(err, ErrConflict) and the like work.
func (e *Error) Unwrap() error { return e.Kind }

// Is makes errors.Is(err, context.DeadlineExceeded) and the like work.
func (e *Error) Is(target error) bool { return e.Cause != nil && target == e.Cause }

// Errorf returns an Error with only Kind and Message set.
func Errorf(kind error, format string, args ...any) *Error {
	return &Error{Kind: kind, Message: fmt.Sprintf(format, args...)}
}

// DiagnosisOf returns the diagnosis of the Error that err is or wraps. It is zero if there is none.
func DiagnosisOf(err error) repair.Diagnosis {
	var e *Error
	if !errors.As(err, &e) || e.Diagnosis == nil {
		return repair.Diagnosis{}
	}
	return *e.Diagnosis
}

// Appendf appends to the message.
func (e *Error) Appendf(format string, args ...any) {
	addition := base.Sentencef(format, args...)
	if e.Message == "" {
		e.source = addition
	} else if e.source != nil {
		e.source = base.Sentencef("%v%v", e.source, addition)
	}
	e.Message += fmt.Sprintf(format, args...)
}

// MessageNamed returns the message with the given names for transactions. A message that was not
// built by Appendf alone is returned as it is.
func (e *Error) MessageNamed(name func(txn uint64) string) string {
	if e.source == nil || e.source.String() != e.Message {
		return e.Message
	}
	return e.source.Named(name)
}
