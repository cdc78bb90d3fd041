package operation

import (
	"errors"

	"conclave/engine/view"
)

// MaxAutocommitAttempts is how many times a statement that runs in its own transaction is
// attempted. The engine, the sessions, sagas and the external stores share this retry policy.
const MaxAutocommitAttempts = 10

// ErrVotedNo is the cause of a conflict that VOTE has asked for. A retry would hide it.
var ErrVotedNo = errors.New("voted no on request")

// ErrVotedNoWithReason replaces ErrVotedNo if the vote was given a reason, such as "sold out". It
// stands for a refusal by the application, which a retry does not overcome.
var ErrVotedNoWithReason = errors.New("voted no for a reason")

// IsNoVote reports whether err is a conflict that VOTE has asked for, with or without a reason.
func IsNoVote(err error) bool {
	return errors.Is(err, ErrVotedNo) || errors.Is(err, ErrVotedNoWithReason)
}

// IsRetryable reports whether err is a conflict or a deadlock. The transaction has then changed
// nothing, and may succeed if it runs again.
func IsRetryable(err error) bool {
	isConflict := errors.Is(err, view.ErrConflict) && !IsNoVote(err)
	return isConflict || errors.Is(err, view.ErrDeadlock)
}
