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

// IsRetryable reports whether err is a conflict or a deadlock. The transaction has then changed
// nothing, and may succeed if it runs again.
func IsRetryable(err error) bool {
	isConflict := errors.Is(err, view.ErrConflict) && !errors.Is(err, ErrVotedNo)
	return isConflict || errors.Is(err, view.ErrDeadlock)
}
