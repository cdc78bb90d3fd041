package txn

import (
	"slices"
	"strconv"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/operation"
	"conclave/engine/view"
)

// Reply is the result of an operation. It is valid until the next operation.
type Reply struct {
	Failure   msg.Reason // zero on success
	Aborted   bool       // the failure ended the transaction
	Found     bool
	Committed bool
	Version   base.Version // the value that is returned, or that a read-modify-write has rejected
	Previous  base.Version // the value that a read-modify-write has replaced
	Pairs     []msg.Pair   // Scan
	// Tombstones has the deleted keys of a batched read, in order. The history needs their versions.
	Tombstones []msg.Pair

	CommitTS base.TS // 0 if nothing was written
	Phases   int
	Votes    []Vote // Commit: each participant's vote, in key order
}

// Value returns the value of Version, if one was found.
func (r *Reply) Value() operation.Value {
	if !r.Found {
		return operation.Value{}
	}
	return operation.Some(r.Version.Value.Data)
}

// HasRejectedValue reports whether a read-modify-write has failed because of the value it read.
func (r *Reply) HasRejectedValue() bool {
	return r.Failure.Code != msg.None && slices.Contains(failureCodes[:], r.Failure.Code)
}

// Facts summarizes the reply for the trace. The status is "committed", "rolled back", "aborted"
// (the transaction has ended), "unknown", "error" (the statement failed, but the transaction is
// open), "value" or "ok".
func (r *Reply) Facts() base.Facts {
	switch {
	case r.Failure.Code == msg.RolledBack:
		return r.Failure.Facts(view.ReplyRolledBack)
	case r.Failure.Code == msg.OutcomeUnknown:
		return r.Failure.Facts(view.ReplyUnknown)
	case r.Failure.Code != msg.None && r.Aborted:
		return r.Failure.Facts(view.ReplyAborted)
	case r.Failure.Code != msg.None:
		return r.Failure.Facts(view.ReplyError)
	case r.Committed:
		return base.Facts{Status: view.ReplyCommitted, TS: uint64(r.CommitTS)}
	case r.Pairs != nil:
		n := len(r.Pairs)
		return base.Facts{Status: view.ReplyOK, Value: formatNumPairs(n), Count: uint64(n)}
	case r.Found && !r.Version.Value.Tombstone:
		return base.Facts{Status: view.ReplyValue, Value: r.Version.Value.Data}
	}
	return base.Facts{Status: view.ReplyOK}
}

// fewPairs has the results of formatNumPairs for short scans, of which a statement may run dozens.
var fewPairs = [...]string{"0 pairs", "1 pair", "2 pairs", "3 pairs", "4 pairs"}

func formatNumPairs(n int) string {
	if n < len(fewPairs) {
		return fewPairs[n]
	}
	return strconv.Itoa(n) + " pairs"
}

// Wait describes what a blocked operation is waiting for.
type Wait struct {
	Key     string
	Holder  base.TxnID
	InDoubt bool // no reachable node knows the holder's outcome
	// UntilTTL is true if the holder's Percolator lock is undecided, and has not expired.
	UntilTTL bool
}
