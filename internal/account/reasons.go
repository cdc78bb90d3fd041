package account

import (
	"fmt"

	"conclave/engine/view"
	"conclave/internal/protocol/timestamp"
)

// The reasons for a failure in the trace, beyond those that package view names. These values and the keys
// of plainReasons must match the strings in engine/internal/msg/reason.go.
const (
	reasonRefused         = "refused" // the receiver of a request was down
	reasonTimeout         = "no answer"
	reasonDeadlock        = "deadlock"
	reasonCoordinatorLost = "coordinator lost"
	reasonUnknown         = "outcome unknown"
	reasonRolledBack      = "rolled back"
	reasonLocked          = "locked"
	reasonLockTimeout     = "lock-timeout"
	reasonUncertain       = "uncertain"
	reasonLockExpired     = "lock expired"
	reasonNoTimestamp     = "no timestamp"
	reasonVotedNo         = "on request" // the no vote was injected, as by VOTE n2 NO
	reasonSnapshotTooOld  = "versions cut"
)

// plainReasons words the reasons for which the trace has no further cause. Each can follow "because".
var plainReasons = map[string]string{
	reasonRefused:             "a node that it needed was down",
	reasonTimeout:             "a reply did not arrive in time",
	reasonDeadlock:            "it was the victim of a deadlock",
	reasonCoordinatorLost:     "its coordinator crashed",
	reasonLocked:              "the key was locked, and NOWAIT does not wait",
	reasonLockTimeout:         "it waited for a lock until the lock-timeout",
	reasonUncertain:           "it read a version in its uncertainty interval",
	reasonLockExpired:         "its locks had expired",
	reasonNoTimestamp:         "it got no timestamp from the oracle",
	view.ReasonLockLost:       "it had lost a lock",
	view.ReasonAbortedByPeer:  "a participant had already aborted it",
	view.ReasonBelowWatermark: "its request was too old to be checked",
	view.ReasonWithdrawn:      "its request had been withdrawn",
	"too many participants":   "it had more participants than three-phase commit allows",
	"range split":             "a range was split or moved during the vote",
	reasonSnapshotTooOld:      "the versions of its snapshot had been garbage-collected",
	"not a whole number":      "INCR found no 64-bit integer, or the sum would overflow",
	"condition failed":        "CPUT found another value",
	"no such savepoint":       "the savepoint does not exist",
}

// reasonOf words why a participant sent the rejection m, as in "T1 had lost its lock on bob". The result
// can follow "because".
func (h *history) reasonOf(m *message) string {
	p := &m.sent.Payload
	key := quote(p.Key)
	other := h.name(p.Other)
	why := m.sent.Says.Why
	switch {
	case m.status() == reasonUncertain:
		return fmt.Sprintf("%s's version %s of %s was in %s's uncertainty interval", other,
			timestamp.Format(p.Version), key, h.txnName())
	case why == view.ReasonWriteConflict && p.Version != 0 && h.hasOnlyScanned(p.Key):
		return fmt.Sprintf("%s had committed %s %s, in a span that %s had scanned at its snapshot %s",
			h.writerName(p.Other), key, timestamp.Format(p.Version), h.txnName(), timestamp.Format(p.Snapshot))
	case why == view.ReasonWriteConflict && p.Version != 0:
		return fmt.Sprintf("%s had committed %s %s, after %s's snapshot %s", h.writerName(p.Other), key,
			timestamp.Format(p.Version), h.txnName(), timestamp.Format(p.Snapshot))
	case why == view.ReasonReadConflict && p.Other != 0:
		return fmt.Sprintf("%s had prepared a write of %s, which %s had read", other, key, h.txnName())
	case why == view.ReasonWriteConflict || why == view.ReasonReadConflict: // a repeated vote has no details
		return "it had found a conflict"
	case why == view.ReasonLockLost && p.Key != "":
		return fmt.Sprintf("%s had lost its lock on %s", h.txnName(), key)
	case why == view.ReasonDiskFull:
		return "its disk was full"
	case why == reasonVotedNo:
		return fmt.Sprintf("VOTE %s NO had told it to", m.from.node)
	case why == "" && m.status() == view.StatusRefused: // the trace gives no reason for a rejected read
		return plainReasons[reasonSnapshotTooOld]
	case why == view.ReasonAbortedByPeer || why == reasonRolledBack || why == "":
		return "it had already aborted"
	default:
		return plainReason(why)
	}
}

func plainReason(why string) string {
	if text, known := plainReasons[why]; known {
		return text
	}
	return "of the error " + quote(why)
}

// writerName names the transaction of a version. An initial value has none.
func (h *history) writerName(txn uint64) string {
	if txn == 0 {
		return "another transaction"
	}
	return h.name(txn)
}
