package msg

import (
	"conclave/engine/internal/base"
	"conclave/engine/operation"
	"conclave/engine/view"
)

// String returns the code as the trace prints it. Scripts and checkers compare these strings.
func (c Code) String() string {
	return [...]string{
		None:                "",
		NewerVersion:        view.ReasonWriteConflict,
		ReadConflict:        view.ReasonReadConflict,
		LockLost:            view.ReasonLockLost,
		Deadlock:            view.ReasonDeadlock,
		AbortedByPeer:       view.ReasonAbortedByPeer,
		BelowWatermark:      view.ReasonBelowWatermark,
		DiskFull:            view.ReasonDiskFull,
		Refused:             view.ReasonNodeDown,
		Timeout:             view.ReasonTimeout,
		Withdrawn:           view.ReasonWithdrawn,
		CoordinatorLost:     view.ReasonCoordinatorLost,
		SnapshotTooOld:      view.ReasonSnapshotTooOld,
		OutcomeUnknown:      view.ReasonOutcomeUnknown,
		NotInteger:          view.ReasonNotInteger,
		ConditionFailed:     view.ReasonConditionFailed,
		Locked:              view.ReasonLocked,
		LockTimeout:         view.ReasonLockTimeout,
		NoSavepoint:         view.ReasonNoSavepoint,
		RangeSplit:          view.ReasonRangeSplit,
		RolledBack:          view.ReasonRolledBack,
		Uncertain:           view.ReasonUncertain,
		LockExpired:         view.ReasonLockExpired,
		NoTimestamp:         view.ReasonNoTimestamp,
		VotedNo:             view.ReasonVotedNo,
		TooManyParticipants: view.ReasonTooManyParticipants,
		HeuristicAbort:      view.ReasonHeuristicAbort,
		ValueTooLong:        operation.ReasonTooLong,
	}[c]
}

// NoVoteReason returns the reason that VOTE has given a no vote, such as "sold out", or "".
func (r *Reason) NoVoteReason() string {
	if r.Code != VotedNo {
		return ""
	}
	return r.Key
}

// Facts returns the content of a message or a reply that reports this failure with the given
// status. The reason of a no vote is printed in place of the code.
func (r *Reason) Facts(status string) base.Facts {
	f := base.Facts{Status: status, Why: r.Code.String(), Value: r.NoVoteReason()}
	if f.Value != "" {
		f.Text = status + ": " + f.Value
	}
	return f
}
