package why

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/kvtext"
)

// plainReasons words the reasons for which the trace has no further cause. Each can follow "because".
var plainReasons = map[string]string{
	view.ReasonNodeDown:            "a node that it needed was down",
	view.ReasonTimeout:             "a reply did not arrive in time",
	view.ReasonDeadlock:            "it was the victim of a deadlock",
	view.ReasonCoordinatorLost:     "its coordinator crashed",
	view.ReasonLocked:              "the key was locked, and NOWAIT does not wait",
	view.ReasonLockTimeout:         "it waited for a lock until the lock-timeout",
	view.ReasonUncertain:           "it read a version in its uncertainty interval",
	view.ReasonLockExpired:         "its locks had expired",
	view.ReasonNoTimestamp:         "it got no timestamp from the oracle",
	view.ReasonLockLost:            "it had lost a lock",
	view.ReasonAbortedByPeer:       "a participant had already aborted it",
	view.ReasonHeuristicAbort:      "an operator had aborted it on a participant",
	view.ReasonBelowWatermark:      "its request was too old to be checked",
	view.ReasonWithdrawn:           "its request had been withdrawn",
	view.ReasonTooManyParticipants: "it had more participants than three-phase commit allows",
	view.ReasonRangeSplit:          "a range was split or moved during the vote",
	view.ReasonSnapshotTooOld:      "the versions of its snapshot had been garbage-collected",
	view.ReasonNoSavepoint:         "the savepoint does not exist",
}

// valueReasons words why an operation has rejected the value that it read. Each follows the operation's keyword.
var valueReasons = map[string]string{
	view.ReasonNotInteger:      "found no 64-bit integer, or the sum would overflow",
	view.ReasonConditionFailed: "did not find the expected value",
	operation.ReasonTooLong:    "would have made the value too long",
}

// reasonOfFailure words the reason in a reply to the client. The result can follow "because".
func (w *writer) reasonOfFailure(reply *txntrace.Event) string {
	text, isOfValue := valueReasons[reply.Reason()]
	if !isOfValue {
		return plainReason(reply.Reason())
	}
	if statement := w.LastOfKind(reply.Seq, engine.TraceSubmit); statement != nil {
		return statement.Statement() + " " + text
	}
	return "a statement " + text
}

// noVoteSuffix returns what follows "voted no" for the rejection m: the reason that VOTE has given it, as in
// ` ("sold out")`, or else "".
func noVoteSuffix(m *txntrace.Message) string {
	if reason := m.Sent.NoVoteReason(); reason != "" {
		return " (" + kvtext.Quoted(reason) + ")"
	}
	return ""
}

// reasonOf words why a participant sent the rejection m, as in "T1 had lost its lock on bob". The result
// can follow "because".
func (w *writer) reasonOf(m *txntrace.Message) string {
	p := &m.Sent.Payload
	key := w.quote(p.Key)
	other := w.namer.Full(p.Other)
	why := m.Sent.Reason()
	switch {
	case m.Status() == view.ReasonUncertain:
		return fmt.Sprintf("the version %s of %s by %s was in %s's uncertainty interval",
			timestamp.Format(p.Version), key, other, w.txnName())
	case w.IsConflictOfClocks(m) && !w.KeepsSnapshot():
		return fmt.Sprintf("%s had committed %s %s, and the clock of %s showed only %s", w.writerName(p.Other), key,
			timestamp.Format(p.Version), w.Coordinator.Node, timestamp.Format(p.Snapshot))
	case why == view.ReasonWriteConflict && p.Version != 0 && w.IsReadCommitted():
		return fmt.Sprintf("%s had committed %s %s, after %s had read it in order to write it", w.writerName(p.Other), key,
			timestamp.Format(p.Version), w.txnName())
	case why == view.ReasonWriteConflict && p.Version != 0 && w.hasOnlyScanned(p.Key) && w.Mode == view.ModeLocking:
		return fmt.Sprintf("%s had committed %s %s, in a span that %s had scanned before",
			w.writerName(p.Other), key, timestamp.Format(p.Version), w.txnName())
	case why == view.ReasonWriteConflict && p.Version != 0 && w.hasOnlyScanned(p.Key):
		return fmt.Sprintf("%s had committed %s %s, in a span that %s had scanned at its snapshot %s",
			w.writerName(p.Other), key, timestamp.Format(p.Version), w.txnName(), timestamp.Format(p.Snapshot))
	case why == view.ReasonWriteConflict && p.Version != 0 && w.hasOnlyRead(m):
		return fmt.Sprintf("%s had read %s at its snapshot %s, and %s had changed that key %s", w.txnName(), key,
			timestamp.Format(p.Snapshot), w.writerName(p.Other), timestamp.Format(p.Version))
	case why == view.ReasonWriteConflict && p.Version != 0:
		return fmt.Sprintf("%s had committed %s %s, after %s's snapshot %s", w.writerName(p.Other), key,
			timestamp.Format(p.Version), w.txnName(), timestamp.Format(p.Snapshot))
	case why == view.ReasonReadConflict && p.Other != 0:
		return fmt.Sprintf("%s had prepared a write of %s, which %s had read", other, key, w.txnName())
	case why == view.ReasonWriteConflict || why == view.ReasonReadConflict: // a repeated vote has no details
		return "it had found a conflict"
	case why == view.ReasonLockLost && p.Key != "":
		return fmt.Sprintf("%s had lost its lock on %s", w.txnName(), key)
	case why == view.ReasonDiskFull:
		return "its disk was full"
	case why == "" && m.Status() == view.StatusRefused: // the trace gives no reason for a rejected read
		return plainReasons[view.ReasonSnapshotTooOld]
	case why == view.ReasonAbortedByPeer || why == view.ReasonRolledBack || why == "":
		return "it had already aborted"
	default:
		return plainReason(why)
	}
}

// hasOnlyRead reports whether a commit is rejected for a key that the transaction has read, and has not written.
func (w *writer) hasOnlyRead(rejection *txntrace.Message) bool {
	key := rejection.Sent.Payload.Key
	isRead := func(m *txntrace.Message) bool { return readsSingleKey(m, key) }
	return !rejection.Is(view.MsgGranted) && slices.ContainsFunc(w.Messages, isRead) && !w.HasWritten(key)
}

func plainReason(why string) string {
	if text, known := plainReasons[why]; known {
		return text
	}
	return "of the error " + kvtext.Quote(why)
}

// writerName names the transaction of a version. An initial value has none.
func (w *writer) writerName(txn uint64) string {
	if txn == 0 {
		return "another transaction"
	}
	return w.namer.Full(txn)
}
