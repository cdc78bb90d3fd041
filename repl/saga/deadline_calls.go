package saga

import "time"

// TakeWithDeadline is like Take, for a client that observes deadlines. timeout is 0 for a SAGA
// without TIMEOUT.
func TakeWithDeadline(env environment, resetter deadlineResetter, name, owner string, timeout time.Duration) *Call {
	return &Call{Handle: &Handle{Name: name, Owner: owner, env: env}, timeout: timeout, resetter: resetter}
}

// Expire returns the call that compensates a saga if its deadline has passed. isRepeat means that an
// earlier such call did not find the record.
func Expire(env environment, name string, isRepeat bool) *Call {
	return &Call{Handle: &Handle{Name: name, env: env}, phase: aborting, isExpiry: true, isRepeat: isRepeat}
}

// CheckSnapshot returns an error if a call without a client must read its record again later.
func (c *Call) CheckSnapshot(value string) error { return c.checkSnapshot(value) }

// Owns reports whether r belongs to the client's turn.
func (h *Handle) Owns(r Record) bool { return h.owns(r) }

// IsFenced reports whether the client has had a turn, and r belongs to another.
func (h *Handle) IsFenced(r Record) bool { return h.turn != noTurn && !h.owns(r) }

// IsUnanswered reports whether the call is a DO or SAGA END with an attempt whose outcome is unknown.
func (c *Call) IsUnanswered() bool {
	return c.isForward() && c.maybeCommitted && !c.mayHaveExpired
}

// Confirm tells such a call that the attempt has committed.
func (c *Call) Confirm() { c.isConfirmed = true }

// CheckExpiry returns an error if the client's saga has expired. The client then no longer holds it.
func (h *Handle) CheckExpiry() error { return h.checkExpiry() }

// TimeLeft returns the time until the deadline of a DO or SAGA END, and whether it has one.
func (c *Call) TimeLeft() (time.Duration, bool) {
	if !c.hasDeadline() || !c.isForward() {
		return 0, false
	}
	return c.timeLeft(), true
}

// Pivot returns the number, from 1, of the first step that has no compensation, or 0.
func (r Record) Pivot() int { return r.pivot() }

// IsUnrecordedCancel reports whether a client's call is to compensate its saga, but is not known to
// have stored that in the record.
func (c *Call) IsUnrecordedCancel() bool {
	return c.phase == aborting && !c.isExpiry && !c.hasExpired
}
