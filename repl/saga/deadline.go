package saga

import (
	"errors"
	"time"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/once"
)

// A saga with a timeout has a deadline in its record. Until then its steps are retried through an
// outage (rule J7). At the deadline a call that has no client, the expiry, compensates it (J8).
//
// SAGA END and the expiry both read and write the record, so only one of them can commit. An END
// that has read the record before the deadline may still be that one.

// DeadlineResetter is told of each deadline that SAGA name stores.
type DeadlineResetter interface {
	// ResetDeadline makes Environment.Deadline return the stored deadline for a turn and all later ones.
	ResetDeadline(name string, turn int)
}

// Environment is what a saga with a deadline needs to know besides its record.
type Environment interface {
	// Now returns the virtual time.
	Now() time.Duration
	// Deadline returns the deadline that applies to a record. It is not the stored one if that
	// belongs to the virtual time of an earlier run.
	Deadline(name string, r Record) time.Duration
	// Latest returns the latest record of a saga that is known without a transaction.
	Latest(name string) Record
	// ScheduleExpiry arranges for the expiry to run at the deadline of a record.
	ScheduleExpiry(name string, r Record)
}

// hasDeadline reports whether the saga has a deadline, as far as the client knows.
func (h *Handle) hasDeadline() bool { return h.env != nil && h.Known.Timeout > 0 }

// timeLeft returns the time until the deadline, which the saga must have.
func (h *Handle) timeLeft() time.Duration { return h.env.Deadline(h.Name, h.Known) - h.env.Now() }

func (h *Handle) isPastDeadline() bool { return h.hasDeadline() && h.timeLeft() <= 0 }

// mustExpire reports whether the saga is open after its deadline, and can be compensated (J4).
func (h *Handle) mustExpire() bool {
	return h.isPastDeadline() && h.Known.State == Open && h.Known.Pivot() == 0
}

// CheckExpiry returns an error, and releases the saga, if it has expired or nothing can prevent
// that any more. It needs no transaction, so it also works while the record is unavailable.
func (h *Handle) CheckExpiry() error {
	if h.turn == noTurn {
		return nil
	}
	if h.Mine && h.mustExpire() {
		latest := h.env.Latest(h.Name)
		h.hasExpired = h.Owns(latest) && (latest.Expired || h.numDecisive == 0)
		h.expiredAt = latest.Deadline
	}
	if !h.hasExpired && !h.Known.Expired {
		return nil
	}
	h.Mine = false
	return h.errExpired()
}

// learnExpiry remembers it if a record shows that the client's own run has expired.
func (h *Handle) learnExpiry(r Record) {
	if r.Expired && h.Owns(r) {
		h.hasExpired = true
		h.expiredAt = r.Deadline
	}
}

// isExpiredRunUndone reports whether the client's run has expired, and the record of a later turn
// shows that it is compensated. A takeover keeps the deadline, so a record with another deadline
// belongs to a later run, which could only begin once the client's run was undone.
func (h *Handle) isExpiredRunUndone() bool {
	r := &h.Known
	isLaterRun := r.Timeout == 0 || r.Deadline != h.expiredAt
	return h.hasExpired && r.Turn > h.turn && (isLaterRun || r.State == Undone)
}

// CheckSnapshot takes the record that a call without a client has read. It returns errStaleSnapshot
// if that record is older than the turn to compensate, which the call would take for the end of its
// work. With local timestamps, a coordinator whose clock is behind reads such records.
func (c *Call) CheckSnapshot(value string) error {
	if c.env == nil {
		return nil
	}
	read, _ := Parse(value)
	latest := Handle{Name: c.Name, Known: c.env.Latest(c.Name), env: c.env}
	hasWork := c.Owns(latest.Known) && !latest.Known.State.Over()
	if c.isExpiry && c.phase == aborting {
		isUndoing := latest.hasDeadline() && latest.Known.State == Undoing
		hasWork = c.isRepeat && (latest.mustExpire() || isUndoing)
	}
	if hasWork && read.Turn < latest.Known.Turn {
		return errStaleSnapshot
	}
	return nil
}

// isForward reports whether the call is a DO or SAGA END that has not failed.
func (c *Call) isForward() bool { return c.phase == stepping || c.phase == ending }

// markDecisive notes that the current transaction prevents the expiry if it commits.
func (c *Call) markDecisive() {
	c.isDecisive = true
	c.numDecisive++
}

// resolveDecisive updates numDecisive with the outcome of the current transaction.
func (c *Call) resolveDecisive(err error) {
	switch {
	case err == nil: // it has rewritten the record, so no earlier transaction can still commit
		c.numDecisive = 0
	case c.isDecisive && !once.Unknown(err):
		c.numDecisive--
	}
	c.isDecisive = false
}

// setDeadline gives the record that SAGA name writes its deadline. A takeover keeps an existing
// one, so that a client that restarts again and again cannot hold a reservation for ever.
func (c *Call) setDeadline() {
	isNew := c.next.Timeout == 0
	if c.env == nil || (isNew && c.timeout == 0) {
		return
	}
	if isNew {
		c.next.Timeout = c.timeout
		c.next.Deadline = c.env.Now() + c.timeout
		c.resetter.ResetDeadline(c.Name, c.next.Turn)
	}
	c.Told += deadlineText(c.next, isNew)
	// The write may commit without a reply, so the expiry is scheduled before it.
	c.env.ScheduleExpiry(c.Name, c.next)
}

// maybeExpire changes the record to write from open to expired if the saga must expire, and reports
// whether it did.
func (c *Call) maybeExpire() bool {
	if !c.mustExpire() {
		return false
	}
	c.next.State = Undoing
	c.next.Expired = true
	return true
}

// beginExpiry returns the first writes of the expiry, or nil if there is nothing to compensate. The
// expiry acts in the turn of the current owner. It also resumes a compensation that is stuck, or
// that a restart has interrupted.
func (c *Call) beginExpiry() lang.Writes {
	r := &c.Known
	c.turn = r.Turn
	c.Owner = r.Owner
	c.stepsToUndo = r.Standing
	switch {
	case r.State == Undone && r.Expired && r.count() == 0: // an attempt without a reply has committed
		c.followRecord()
		return nil
	case r.State.Over(), !c.hasDeadline(), r.State == Open && !c.isPastDeadline():
		return nil
	case r.State == Open && !c.maybeExpire():
		c.Told = c.cannotExpireText()
		return nil
	}
	c.next.State = Undoing
	return c.write(nil)
}

// handleTimedError takes the error of a DO or SAGA END whose saga has a deadline. It returns false
// if the error is to be handled as in any other saga.
func (c *Call) handleTimedError(err error) (next once.Next, isHandled bool) {
	if c.Err = c.CheckExpiry(); c.Err != nil {
		return once.Over, true
	}
	if !errors.Is(err, engine.ErrUnavailable) {
		return 0, false
	}
	latest := c.env.Latest(c.Name)
	switch {
	case c.disconnected:
		c.Err = err
		return once.Over, true
	case c.isPastDeadline() && latest.Turn > c.turn && !c.maybeCommitted:
		c.Known = latest
		c.release(c.errFenced())
		return once.Over, true
	case c.isPastDeadline() && !c.mustExpire():
		return 0, false
	}
	// After the deadline, only the record can tell whether an earlier attempt has prevented the
	// expiry.
	c.outage = err
	c.next = Record{}
	return once.Retry, true
}

// TakeWithDeadline is like Take, for a client that observes deadlines. timeout is 0 for a SAGA
// without TIMEOUT.
func TakeWithDeadline(env Environment, resetter DeadlineResetter, name, owner string, timeout time.Duration) *Call {
	return &Call{Handle: &Handle{Name: name, Owner: owner, env: env}, timeout: timeout, resetter: resetter}
}

// Expire returns the call that compensates a saga if its deadline has passed. isRepeat means that an
// earlier such call did not find the record.
func Expire(env Environment, name string, isRepeat bool) *Call {
	return &Call{Handle: &Handle{Name: name, env: env}, phase: aborting, isExpiry: true, isRepeat: isRepeat}
}

// IsUnanswered reports whether the call is a DO or SAGA END with an attempt whose outcome is unknown.
func (c *Call) IsUnanswered() bool {
	return c.isForward() && c.maybeCommitted && !c.mayHaveExpired
}

// Confirm tells a call for which IsUnanswered holds that the attempt has committed.
func (c *Call) Confirm() { c.isConfirmed = true }

// TimeLeft returns the time until the deadline of a DO or SAGA END, and whether it has one.
func (c *Call) TimeLeft() (time.Duration, bool) {
	if !c.hasDeadline() || !c.isForward() {
		return 0, false
	}
	return c.timeLeft(), true
}

// IsUnrecordedCancel reports whether a client's call is to compensate its saga, but is not known to
// have stored that in the record.
func (c *Call) IsUnrecordedCancel() bool {
	return c.phase == aborting && !c.isExpiry && !c.hasExpired
}
