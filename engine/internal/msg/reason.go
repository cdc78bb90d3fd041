package msg

import (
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
