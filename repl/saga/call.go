package saga

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"conclave/engine/planted"
	"conclave/repl/lang"
	"conclave/repl/once"
)

// Handle is one client's view of a saga.
type Handle struct {
	Name  string
	Owner string
	Known Record // the cached record: as last read or written
	Mine  bool   // the client is the orchestrator: it owns the saga, which is open

	// turn is the client's fencing token. It is noTurn until SAGA name is known to have committed.
	turn      int
	stepCount int // DO statements issued in this turn

	env        Environment   // nil if the client ignores deadlines
	hasExpired bool          // the client's run has expired, although Known may not show that
	expiredAt  time.Duration // the deadline of that run, if hasExpired
	// numDecisive counts the transactions that may have committed SAGA END or the pivot without the
	// client knowing. While there is one, the saga may not expire.
	numDecisive int
}

// noTurn is the fencing token of a client that has not acquired the saga. Turns count from 1.
const noTurn = 0

// Owns reports whether a record belongs to the client's turn. It also compares the owner, because
// the turns start again at 1 if the record is deleted.
func (h *Handle) Owns(r Record) bool {
	return h.turn != noTurn && r.Turn == h.turn && r.Owner == h.Owner
}

// IsFenced reports whether the client has had a turn, and r belongs to another.
func (h *Handle) IsFenced(r Record) bool { return h.turn != noTurn && !h.Owns(r) }

// phase is the purpose of a Call's next transaction. The order matters: the phases from aborting on
// belong to an abort.
type phase uint8

const (
	acquiring    phase = iota // SAGA name
	stepping                  // DO
	ending                    // SAGA END
	aborting                  // move the record from open to undoing
	compensating              // compensate the last remaining step
	markingStuck              // move the record from undoing to stuck
)

// maxRecordSize leaves space in the value for the header line to grow.
const maxRecordSize = lang.MaxValue - 4<<10

// Call is a saga statement in progress, which may take several transactions. It implements
// once.Program: each transaction reads the saga's Record, passes it to Read, commits the writes
// that Read returns, and reports the outcome to Ended.
//
// A run lasts from the SAGA that begins a saga until it is done or undone; its name is then free.
// A turn is one client's period of ownership, and its number is the fencing token. The pivot is the
// first step that has no compensation. The rules J1 to J8 are in docs/reference/sagas.md.
type Call struct {
	*Handle
	Err  error  // the result, once the call has finished
	Told string // without an error, the summary of the result for the user

	phase    phase
	timeout  time.Duration // of SAGA name TIMEOUT
	isExpiry bool          // the call has no client: it compensates the saga at its deadline
	// resetter is set for a SAGA name that observes deadlines.
	resetter DeadlineResetter
	// isRepeat is set for an expiry whose predecessor did not find the record that it was due for.
	isRepeat bool

	// proposed is the record that the latest attempt of SAGA name has tried to write.
	proposed Record
	// isConfirmed is set if a DO or SAGA END without a reply is known to have committed.
	isConfirmed bool
	// mayHaveExpired is set if an attempt without a reply has written the saga's expiry in place of
	// the statement. A commit then does not confirm the statement.
	mayHaveExpired bool

	// The DO, if the call is one.
	writes          lang.Writes
	step            Step // the step that it adds
	position        int  // the number of that step in the latest attempt that wrote it, or 0
	writesCommitted bool // only for the mutant SagaProgressNotAtomic

	// The current transaction.
	fetched    storedStep // the archived step that it has read
	next       Record     // the record that it writes
	isDecisive bool       // it is counted in numDecisive

	// The earlier attempts, which decide in every phase whether to retry.
	conflicts      int   // attempts lost to a conflict or deadlock
	maybeCommitted bool  // an attempt ended with an unknown outcome
	disconnected   bool  // the client has disconnected
	outage         error // the latest error that was retried only because the saga has a deadline

	// The compensation.
	cause        error    // why the step failed
	undoErr      error    // why a compensation cannot succeed
	stepsToUndo  int      // completed steps when compensation began
	undoneLabels []string // labels of the first maxListed compensated steps, in order
	tookOverUndo bool     // the call took it over from another client, so it must not give up
}

// storedStep is the key and value of an archived step.
type storedStep struct{ key, value string }

// Take returns the call for SAGA name, which begins a saga or takes it over.
func Take(name, owner string) *Call { return &Call{Handle: &Handle{Name: name, Owner: owner}} }

// Do returns the call for a DO statement.
func (h *Handle) Do(st lang.Do) *Call {
	h.stepCount++
	step := Step{fmt.Sprintf("%d.%d", h.turn, h.stepCount), label(st.Writes), st.Undo.String()}
	return &Call{Handle: h, phase: stepping, writes: st.Writes, step: step}
}

// End returns the call for SAGA END.
func (h *Handle) End() *Call { return &Call{Handle: h, phase: ending} }

// Cancel returns the call for SAGA CANCEL.
func (h *Handle) Cancel() *Call {
	return &Call{Handle: h, phase: aborting, stepsToUndo: h.Known.Standing}
}

// Orphan records that the client has disconnected, so that its request is not retried.
func (c *Call) Orphan() { c.disconnected = true }

// Undoing reports whether the saga is being compensated: the call has taken over a compensation, or
// it is aborting a saga that has no pivot. Compensation continues without its client (rule J3).
func (c *Call) Undoing() bool {
	return c.tookOverUndo || c.phase >= aborting && c.Known.Pivot() == 0
}

// Unsure reports whether an attempt may have committed without a reply.
func (c *Call) Unsure() bool { return c.maybeCommitted }

// Key returns the key of the saga's record.
func (c *Call) Key() string { return Key(c.Name) }

// State returns a fingerprint of the call, as once.Program requires.
func (c *Call) State() string {
	return fmt.Sprint(c.phase, c.turn, c.step.ID, c.conflicts, c.maybeCommitted, c.disconnected,
		c.Mine, c.next, c.tookOverUndo, errorKind(c.cause), c.isExpiry, c.numDecisive, c.outage != nil,
		c.proposed.Turn, c.undoErr != nil, c.mayHaveExpired)
}

// Read returns the writes of the next transaction, given the stored record. The work and the
// updated record commit together (rule J1).
func (c *Call) Read(value string) lang.Writes {
	r, ok := Parse(value)
	if planted.Active(planted.CompensationRepeated) && c.phase == compensating && r.Turn == c.turn {
		r = c.Known
	}
	if c.env != nil {
		r.Deadline = c.env.Deadline(c.Name, r)
	}
	if c.isConfirmed && c.phase == ending && !c.Owns(r) { // the next run has overwritten the record
		c.Known.State = Done
		c.followRecord()
		return nil
	}
	c.Known, c.next = r, r
	if c.hasAcquiredWithoutReply() {
		c.turn = r.Turn
	}
	c.learnExpiry(r)
	switch {
	case !ok:
		return c.release(c.errBadRecord(c.Key()))
	case c.isExpiry && c.phase == aborting:
		return c.beginExpiry()
	case c.isForward() && r.Expired && c.Owns(r):
		return c.release(c.errExpired())
	case c.writes != nil && c.hasCommitted(): // the attempt that got no reply did commit (J2)
		c.Told, c.Mine = c.stepDoneText(), true
		return nil
	case c.isConfirmed && c.phase == stepping && !c.Owns(r): // the next run has overwritten the step
		c.Told = c.stepOfEndedRunText()
		return nil
	case c.phase == acquiring && c.turn == noTurn:
		return c.acquire()
	case !c.Owns(r), c.isRecordReplaced():
		return c.handleOtherTurn()
	case c.followRecord():
		return nil
	case c.isForward() && c.disconnected && c.outage != nil: // the client died during the backoff
		return c.release(c.outage)
	case c.maybeExpire():
		c.stepsToUndo = r.Standing
		return c.write(nil)
	}
	switch c.phase {
	case stepping:
		return c.doStep()
	case ending:
		c.next.State = Done
		c.markDecisive()
	case aborting:
		return c.beginAbort()
	case compensating:
		return c.compensateStep()
	case markingStuck:
		c.next.State = Stuck
	}
	return c.write(nil)
}

// hasAcquiredWithoutReply reports whether the record last read shows that an attempt of SAGA name
// has committed, although its outcome was unknown.
func (c *Call) hasAcquiredWithoutReply() bool {
	r, proposed := &c.Known, &c.proposed
	isProposed := r.Turn == proposed.Turn && r.Owner == proposed.Owner && r.Timeout == proposed.Timeout
	return c.phase == acquiring && c.maybeCommitted && isProposed
}

// isRecordReplaced reports whether a compensation finds its saga open. A run never opens again, so the
// record has been deleted, and the same owner has begun another run with the same turn.
func (c *Call) isRecordReplaced() bool {
	if c.phase < compensating || c.Known.State != Open {
		return false
	}
	// With skewed clocks, the record may instead be from a stale snapshot.
	return c.env == nil || c.env.Latest(c.Name).State == Open
}

// handleOtherTurn ends a call that is fenced off (rule J5), without a write. That is an error, except
// for the cancellation of a run that has expired and is undone.
func (c *Call) handleOtherTurn() lang.Writes {
	isCancel := c.phase >= aborting && c.cause == nil && !c.isExpiry
	if isCancel && !c.tookOverUndo && c.isExpiredRunUndone() {
		c.Told = c.alreadyUndoneText()
		return c.release(nil)
	}
	return c.release(c.errFenced())
}

// StepKey returns the key of the archived step that Read needs for the given record, or "". The
// caller must read it in the same transaction, and pass its value to SetStep before it calls Read.
func (c *Call) StepKey(record string) string {
	c.fetched = storedStep{}
	r, _ := Parse(record)
	n := 0
	isCompensating := r.State == Undoing || r.State == Stuck
	switch {
	case isCompensating && r.Turn == cmp.Or(c.turn, c.proposed.Turn) && c.phase != markingStuck:
		n = r.Standing
	case c.writes != nil:
		n = c.position
	}
	if n > 0 && n <= r.archived {
		c.fetched.key = stepKey(c.Name, n)
	}
	return c.fetched.key
}

// SetStep takes the value of the key that StepKey returned.
func (c *Call) SetStep(value string) { c.fetched.value = value }

// knownStep returns step n of the record last read, and whether it is available.
func (c *Call) knownStep(n int) (Step, bool) {
	return c.Known.Step(c.Name, n, func(key string) string {
		if key != c.fetched.key {
			return ""
		}
		return c.fetched.value
	})
}

// hasCommitted reports whether the record has the step of this DO.
func (c *Call) hasCommitted() bool {
	step, found := c.knownStep(c.position)
	mayBeSameRun := c.Owns(c.Known) || c.Known.Turn > c.turn
	return found && step.ID == c.step.ID && mayBeSameRun
}

// write returns writes followed by the writes that store c.next. It first marks c.next as undone if
// no step is left to compensate, and archives its old steps.
func (c *Call) write(writes lang.Writes) lang.Writes {
	if c.next.State == Undoing && c.next.Standing == 0 {
		c.next.State = Undone
	}
	archived := c.next.archive(c.Name)
	return once.With(slices.Concat(writes, archived), c.Key(), c.next.String())
}

// release ends the call with err as its result. The client no longer holds the saga.
func (c *Call) release(err error) lang.Writes {
	c.Err, c.Mine = err, false
	return nil
}

// acquire returns the writes that begin the saga or take it over, under a new turn. The client gets
// that turn only when they have committed: until then another client may be proposing it too.
func (c *Call) acquire() lang.Writes {
	c.maybeExpire()
	switch {
	case c.tookOverUndo && c.next.State == Undone: // another client finished it since the last attempt
		c.followRecord()
		return nil
	case c.tookOverUndo && c.next.State != Undoing && c.next.State != Stuck:
		return c.release(c.errFenced())
	case c.next.State.Over():
		c.next = Record{State: Open}
		c.Told = c.named() + " begins"
		if c.Known.Expired {
			c.Told += " anew, because its last run has expired"
		}
	case c.next.State == Open:
		c.Told = c.takeoverText()
	default:
		c.next.State, c.tookOverUndo = Undoing, true
	}
	c.stepsToUndo = c.next.Standing
	c.next.Owner = c.Owner
	c.next.Turn = c.Known.Turn + 1
	c.setDeadline()
	c.proposed = c.next
	return c.write(nil)
}

// doStep returns the writes of a DO, with the record that lists it as the last step.
func (c *Call) doStep() lang.Writes {
	if c.next.Standing != c.next.count() {
		return c.release(c.errBadRecord(c.Key()))
	}
	c.next.Steps = append(slices.Clip(c.next.Steps), c.step)
	c.next.Standing++
	c.position = c.next.Standing
	// Archive a copy, to measure the record as write will store it.
	stored := c.next
	switch stored.archive(c.Name); {
	case len(stored.String()) > maxRecordSize:
		c.Err = c.errTooLong()
		return nil
	case c.writesCommitted:
		return c.write(nil)
	case planted.Active(planted.SagaProgressNotAtomic):
		return c.writes
	}
	if c.step.Undo == "" {
		c.markDecisive()
	}
	return c.write(c.writes)
}

// beginAbort records that the saga must be compensated, so that any client can continue that work.
func (c *Call) beginAbort() lang.Writes {
	switch c.stepsToUndo = c.Known.Standing; {
	case c.Known.Pivot() == 0:
		c.next.State = Undoing
	// A step without compensation forbids the abort (J4). After an unknown outcome the record is
	// still rewritten unchanged, so that the earlier attempt cannot commit late.
	case !c.maybeCommitted:
		c.Err = c.errPastPivot()
		return nil
	}
	return c.write(nil)
}

// compensateStep returns the writes that compensate the last step that is not yet compensated.
func (c *Call) compensateStep() lang.Writes {
	n := c.next.Standing
	step, found := c.knownStep(n)
	undo := lang.ParseWrites(step.Undo)
	switch {
	case !found && c.fetched.key != "":
		return c.release(c.errBadRecord(c.fetched.key))
	case undo == nil:
		return c.release(c.errBadRecord(c.Key()))
	}
	if i := c.stepsToUndo - n; i == len(c.undoneLabels) && i < maxListed {
		c.undoneLabels = append(c.undoneLabels, step.Label)
	}
	c.next.State = Undoing
	c.next.Standing--
	return c.write(undo)
}

// followRecord updates the call's phase and result from c.Known, which must belong to the call's
// own turn. It reports whether the call is finished.
func (c *Call) followRecord() bool {
	c.Mine = c.Known.State == Open && !c.Undoing()
	if c.isForward() && c.Known.State != Open && c.Known.State != Done {
		c.Err = c.errCancelled()
		return true
	}
	switch c.Known.State {
	case Open:
		if c.phase == acquiring && c.hasDeadline() {
			// An expiry that ran while this call was in flight has not seen the deadline.
			c.env.ScheduleExpiry(c.Name, c.Known)
			if c.mustExpire() {
				c.Told += ", which has passed meanwhile, so the saga expires and cannot continue"
			}
		}
		return c.phase == acquiring
	case Undoing:
		c.phase = max(c.phase, compensating)
		return false
	case Stuck:
		if c.undoErr == nil { // another call got stuck, and the data may have been fixed since
			c.phase = compensating
			return false
		}
		c.Err = c.errStuck()
	case Undone:
		c.Told, c.Err = c.undoneResult()
	case Done:
		c.Told = c.endedText()
		if c.phase != ending {
			c.Err = c.errAlreadyEnded()
		}
	}
	return true
}

// Ended takes the outcome of a transaction, and returns what to do next: run another transaction at
// once (Again), run one after a delay (Retry), or finish (Over). once.IsConflict means that the
// transaction lost a conflict or a deadlock, and once.IsPermanent that a retry would fail too.
func (c *Call) Ended(err error) once.Next {
	c.resolveDecisive(err)
	if once.Unknown(err) && c.isForward() && c.next.Expired {
		c.mayHaveExpired = true
	}
	if err != nil && c.isForward() && c.hasDeadline() {
		if next, isHandled := c.handleTimedError(err); isHandled {
			return next
		}
	}
	switch {
	case err == nil:
		return c.handleCommit()
	case c.phase >= aborting:
		return c.handleUndoError(err)
	// No client waits for the result, so end with err instead of retrying.
	case c.disconnected && !c.tookOverUndo && (once.IsConflict(err) || once.Unknown(err)):
	case once.Unknown(err), c.maybeCommitted && !once.IsPermanent(err) && c.next.State == "":
		// the record will show the outcome once it is readable (J2)
		c.maybeCommitted, c.next = true, Record{}
		return once.Retry
	case once.IsConflict(err) && c.conflicts+1 < once.MaxAttempts:
		c.conflicts, c.next = c.conflicts+1, Record{}
		return once.Again
	case c.phase == stepping: // a failed step aborts the saga (J2)
		c.phase, c.cause, c.stepsToUndo = aborting, err, c.Known.Standing
		return once.Again
	case c.maybeCommitted && !once.IsPermanent(err):
		return once.Retry
	}
	c.Err = err
	return once.Over
}

func (c *Call) handleCommit() once.Next {
	if planted.Active(planted.SagaProgressNotAtomic) && c.phase == stepping && !c.writesCommitted {
		c.writesCommitted = true
		return once.Again
	}
	c.Known = c.next
	c.maybeCommitted = false
	if c.phase == acquiring {
		c.turn = c.Known.Turn
	}
	c.learnExpiry(c.Known)
	switch {
	case c.isForward() && c.Known.Expired: // the expiry runs the compensations
		c.release(c.errExpired())
	case c.phase == stepping:
		c.Told = c.stepDoneText()
	case c.phase == aborting && c.Known.State == Open:
		c.Err = c.errPastPivot()
	case !c.followRecord():
		return once.Again
	}
	return once.Over
}

// handleUndoError retries a compensation until it commits, unless it can never succeed (rule J3).
func (c *Call) handleUndoError(err error) once.Next {
	switch {
	case once.IsPermanent(err) && c.phase == compensating:
		c.undoErr = err
		if c.Known.State != Stuck {
			c.phase = markingStuck
			return once.Again
		}
		c.Err = c.errStuck()
	case once.IsPermanent(err):
		c.Err = err
	case !c.Undoing() && !c.maybeCommitted:
		c.Err = c.errPastPivot()
	case once.IsConflict(err) && c.conflicts < once.MaxAttempts:
		c.conflicts++
		return once.Again
	default:
		return once.Retry
	}
	return once.Over
}

// GoOnAlone detaches the compensation from its client, which no longer waits for it. A step that
// later turns out to have committed is compensated with the others.
func (c *Call) GoOnAlone() { c.Mine, c.writes, c.cause = false, nil, nil }
