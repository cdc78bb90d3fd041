package saga

import (
	"errors"
	"fmt"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// ErrStuck reports that a saga cannot be compensated.
var ErrStuck = errors.New("stuck")

var errStaleSnapshot error = view.Errorf(engine.ErrUnavailable,
	"its snapshot is older than the saga's record, because the clocks differ.")

// Doing describes the call's current activity: "step 2 of saga dinner".
func (c *Call) Doing() string {
	switch c.phase {
	case acquiring:
		return "the start of " + c.named()
	case stepping:
		committedSteps := c.Known.Standing
		return fmt.Sprintf("step %d of %s", committedSteps+1, c.named())
	case ending:
		return "the end of " + c.named()
	case compensating:
		return fmt.Sprintf("the compensation of step %d of %s", c.Known.Standing, c.named())
	}
	if c.isExpiry {
		return "the expiry of " + c.named()
	}
	return "the cancellation of " + c.named()
}

// Running returns the step in flight, and whether there is one.
func (c *Call) Running() (Step, bool) { return c.step, c.phase == stepping }

// Overdue returns the statement's error when a compensation has kept failing, most recently with
// err (rule J3).
func (c *Call) Overdue(err error) error {
	why := sentence(err)
	if cause := sentence(c.cause); cause != why && cause != "" {
		why = cause + "The compensation has to wait: " + why
	}
	code := engine.ErrUnavailable
	if errors.Is(err, engine.ErrLocked) {
		code = engine.ErrLocked
	}
	if c.env != nil && c.turn != noTurn {
		if latest := c.env.Latest(c.Name); latest.Turn > c.turn {
			return view.Errorf(code, "%sThe %s has passed to %s and is %s, so %s compensates nothing more.",
				why, c.named(), latest.Owner, latest.State, c.Owner)
		}
	}
	if c.phase == aborting && !c.hasExpired {
		return errorAfter(err, code, "%sThe %s is to be cancelled, but that is not recorded yet, so "+
			"another client can still take it over and complete it. %s.", why, c.named(), GoesOn(err))
	}
	return errorAfter(err, code, "%s%sThe %s is undoing, with %s left. %s.", why, c.undoneSoFar(),
		c.named(), steps(c.Known.Standing), GoesOn(err))
}

// errorAfter returns an error that ends with the faults and repairs of its cause.
func errorAfter(cause, kind error, format string, args ...any) error {
	e := view.Errorf(kind, format, args...)
	d := view.DiagnosisOf(cause).ForRetry()
	e.Diagnosis = &d
	if text := d.Text(); text != "" {
		e.Message += " " + text
	}
	return e
}

// GoesOn returns a sentence on when work that failed with err will continue.
func GoesOn(err error) string {
	plan := view.DiagnosisOf(err).Plan
	switch {
	case plan.IsImpossible():
		return "It cannot continue"
	case len(plan) > 0 && !plan.IsOnlyRecovery():
		return "It continues automatically after the repair"
	case errors.Is(err, engine.ErrLocked), errors.Is(err, engine.ErrDeadlock):
		return "It retries automatically as time passes and when the lock is released"
	case errors.Is(err, engine.ErrConflict), errors.Is(err, errStaleSnapshot):
		return "It retries automatically as time passes"
	}
	return "It continues automatically when the node is back"
}

func (h *Handle) named() string { return "saga " + lang.Quote(h.Name) }

func steps(n int) string { return phrase.Count(n, "step") }

// sentence returns the symptom of err followed by a space, or "" for nil.
func sentence(err error) string {
	var engineErr *engine.Error
	refusal, isSQL := err.(*sqlerr.Error)
	switch {
	case err == nil:
		return ""
	case isSQL: // the write would damage a table
		return strings.TrimSpace(refusal.What+" "+refusal.Fix) + " "
	case errors.As(err, &engineErr):
		return view.DiagnosisOf(err).Symptom(engineErr.Message) + " "
	}
	return err.Error() + ". "
}

// errorKind returns the sentinel of an engine error, or else err itself.
func errorKind(err error) error {
	if engineErr, ok := errors.AsType[*engine.Error](err); ok {
		return engineErr.Kind
	}
	return err
}

func (c *Call) stepDoneText() string {
	text := fmt.Sprintf("step %d of %s is done", c.position, c.named())
	if c.Known.Standing < c.position {
		return text + ", but has been compensated since"
	}
	if c.hasDeadline() && c.Known.Pivot() == c.position {
		text += "; it has no UNDO, so the saga can no longer expire"
	}
	return text
}

func (c *Call) takeoverText() string {
	return c.named() + " is taken over from " + c.Known.Owner
}

func (c *Call) endedText() string { return c.named() + " is done: " + steps(c.Known.Standing) }

func (c *Call) errAlreadyEnded() error {
	return view.Errorf(engine.ErrNoTxn, "%s has ended. SAGA %s starts it again.", c.named(),
		lang.Quote(c.Name))
}

func (c *Call) errCancelled() error {
	return view.Errorf(engine.ErrNoTxn, "%s is %s, so it cannot continue. SAGAS shows its steps.",
		c.named(), c.Known.State)
}

func (c *Call) alreadyUndoneText() string {
	return fmt.Sprintf("%s's %s expired at %s, and is undone already; nothing is changed", c.Owner,
		c.named(), c.expiredAt)
}

// maxListed is the number of compensated steps that a message names.
const maxListed = 5

// undoneSteps lists the steps that this call has compensated, in that order.
func (c *Call) undoneSteps() string {
	var list []string
	for n := min(c.stepsToUndo, c.Known.count()); n > c.Known.Standing; n-- {
		if len(list) == maxListed {
			list = append(list, fmt.Sprintf("%d more", n-c.Known.Standing))
			break
		}
		text := fmt.Sprintf("step %d", n)
		if step, found := c.knownStep(n); found {
			text += " (" + step.Label + ")"
		} else if i := c.stepsToUndo - n; i < len(c.undoneLabels) {
			text += " (" + c.undoneLabels[i] + ")"
		}
		list = append(list, text)
	}
	return strings.Join(list, ", ")
}

func (c *Call) undoneSoFar() string {
	if list := c.undoneSteps(); list != "" {
		return "Undone so far: " + list + ". "
	}
	return ""
}

// undoneResult returns the result once all steps are compensated. It is an error if a failed step
// caused that.
func (c *Call) undoneResult() (string, error) {
	detail := c.undoneSteps()
	switch {
	case c.Known.count() == 0:
		detail = "it had no step yet"
	case detail == "":
		detail = steps(c.Known.count()) + " had been compensated already"
	}
	text := c.named() + " is undone: " + detail
	if c.Known.Expired {
		text = c.expiredText() + ", and is undone: " + detail
	}
	if c.cause != nil {
		return "", errorAfter(c.cause, errorKind(c.cause), "%sThe %s.", sentence(c.cause), text)
	}
	return text, nil
}

func (c *Call) errStuck() error {
	cause := sentence(c.cause)
	if c.Known.Expired {
		cause += "The " + c.expiredText() + ". "
	}
	return view.Errorf(ErrStuck,
		"%s%sStep %d of %s cannot be compensated: %sFix the data, then SAGA %s retries it.",
		cause, c.undoneSoFar(), c.Known.Standing, c.named(),
		sentence(c.undoErr), lang.Quote(c.Name))
}

// errPastPivot returns the error for a saga that cannot abort because a step has no compensation
// (rule J4).
func (c *Call) errPastPivot() error {
	if c.cause == nil {
		return view.Errorf(ErrStuck, "step %d of %s has no UNDO, so nothing is undone. Continue with DO "+
			"and SAGA END.", c.Known.Pivot(), c.named())
	}
	advice := ": try this step again"
	if view.DiagnosisOf(c.cause).Plan.IsImpossible() {
		advice = ""
	}
	return errorAfter(c.cause, errorKind(c.cause), "%sStep %d has no UNDO, so %s stays open%s.",
		sentence(c.cause), c.Known.Pivot(), c.named(), advice)
}

func (c *Call) errFenced() error {
	if c.Known.State == "" {
		return view.Errorf(engine.ErrConflict, "%s was deleted, so %s has no saga now.",
			lang.Quote(c.Key()), c.Owner)
	}
	return view.Errorf(engine.ErrConflict, "%s has taken over %s, so %s has no saga now.",
		c.Known.Owner, c.named(), c.Owner)
}

func (c *Call) errBadRecord(key string) error {
	if key != c.Key() {
		return view.Errorf(engine.ErrConditionFailed, "%s no longer holds a step of %s. Restore it, "+
			"or DELETE %s.", lang.Quote(key), c.named(), lang.Quote(c.Key()))
	}
	return view.Errorf(engine.ErrConditionFailed, "the value of %s is not a saga record. DELETE it, "+
		"or choose another name.", lang.Quote(c.Key()))
}

func (c *Call) errTooLong() error {
	return view.Errorf(engine.ErrLimit, "the compensations of %s would exceed one value (1 MiB). "+
		"This step has not run, and the saga stays open.", c.named())
}

// stepOfEndedRunText is the result of a DO that has committed, although the record no longer shows it.
func (c *Call) stepOfEndedRunText() string {
	return fmt.Sprintf("step %d of %s is done, but that run has ended since, and may have been undone",
		c.position, c.named())
}

// deadlineText continues the result of SAGA name with the deadline of the record that it writes.
func deadlineText(r Record, isNew bool) string {
	if isNew {
		return fmt.Sprintf("; its deadline is at %s", r.Deadline)
	}
	return fmt.Sprintf("; its deadline stays at %s", r.Deadline)
}

func (h *Handle) expiredText() string {
	deadline := h.Known.Deadline
	if h.hasExpired {
		deadline = h.expiredAt
	} else if h.env != nil {
		deadline = h.env.Deadline(h.Name, h.Known)
	}
	return fmt.Sprintf("%s expired at %s", h.named(), deadline)
}

func (h *Handle) errExpired() error {
	if h.hasExpired && h.Known.Turn > h.turn {
		return view.Errorf(engine.ErrNoTxn, "%s, so it cannot continue. %s has used its name since.",
			h.expiredText(), h.Known.Owner)
	}
	return view.Errorf(engine.ErrNoTxn, "%s, so it cannot continue. SAGAS shows whether its steps are "+
		"undone yet; then SAGA %s TIMEOUT %s begins it anew.", h.expiredText(), lang.Quote(h.Name),
		lang.D(h.Known.Timeout))
}

func (c *Call) cannotExpireText() string {
	return fmt.Sprintf("%s is past its deadline, but stays open: step %d has no UNDO", c.named(),
		c.Known.Pivot())
}
