package play

import (
	"slices"

	"conclave/engine"
)

// State says how far a step has got. Its values are those of the column "state" of PLAY.
type State string

// The states. A step in one of the first three is unfinished.
const (
	Pending  State = "pending"  // the schedule has not reached it
	Deferred State = "deferred" // its transaction was waiting when the schedule reached it
	Waiting  State = "waiting"  // it has started, and has no result yet
	Done     State = "done"
	Failed   State = "failed"
	Skipped  State = "skipped" // its transaction ended early
)

// Entry is a step and its state.
type Entry struct {
	Step
	State State

	Result   string // the value that it has read, written or assigned, or ""
	Textbook string // the Result with no concurrency control, or what an abort then restores; may be ""
	Problem  string // a note on a value that could not be computed, or ""
	Failure  string // what became of a Failed step, for people: "conflict", "outcome unknown"; may be ""
}

// Performed returns the step as the cluster sees it, without variables and expressions.
func (e Entry) Performed() Step {
	step := Step{Kind: e.Kind, Txn: e.Txn, Item: e.Item}
	if e.Kind == Write {
		step.Value = e.Result
	}
	return step
}

// DiffersFromTextbook reports whether the step has run, with another value than a textbook gives it.
func (e Entry) DiffersFromTextbook() bool {
	hasValues := e.Result != "" && e.Textbook != ""
	return e.State == Done && hasValues && e.Result != e.Textbook
}

func (e Entry) hasStarted() bool { return e.State != Pending && e.State != Deferred }

func (e Entry) isFinished() bool { return e.hasStarted() && e.State != Waiting }

// Queue holds the steps of a schedule. It is plain data, which BACK can restore.
type Queue struct {
	Entries []Entry
	Order   Order
}

// Add appends the steps of another schedule. Of the earlier ones, only the unfinished steps remain.
func (q *Queue) Add(steps []Step) {
	*q = Queue{Entries: slices.DeleteFunc(q.Entries, Entry.isFinished)}
	for _, step := range steps {
		q.Entries = append(q.Entries, Entry{Step: step, State: Pending})
	}
}

// IsFinished reports whether every step is done, has failed or was skipped.
func (q *Queue) IsFinished() bool {
	return !slices.ContainsFunc(q.Entries, func(e Entry) bool { return !e.isFinished() })
}

// In returns the steps that are in a state.
func (q *Queue) In(state State) (steps []Step) {
	for _, e := range q.Entries {
		if e.State == state {
			steps = append(steps, e.Step)
		}
	}
	return steps
}

// Next returns the index of the step that Take would return, or -1.
func (q *Queue) Next(isWaiting func(txn int) bool) int {
	return slices.IndexFunc(q.Entries, func(e Entry) bool {
		return e.State == Pending || (e.State == Deferred && !isWaiting(e.Txn))
	})
}

// Take returns the next step, or false if there is none. Its new state is Deferred if its transaction
// is waiting. Otherwise it is Waiting, and the caller must run the step.
func (q *Queue) Take(isWaiting func(txn int) bool) (Entry, bool) {
	i := q.Next(isWaiting)
	if i < 0 {
		return Entry{}, false
	}
	e := &q.Entries[i]
	e.State = Waiting
	if isWaiting(e.Txn) {
		e.State = Deferred
	}
	return *e, true
}

// Started returns the step of a transaction that has started and has no result yet, or nil.
func (q *Queue) Started(txn int) *Entry {
	i := slices.IndexFunc(q.Entries, func(e Entry) bool { return e.Txn == txn && e.State == Waiting })
	if i < 0 {
		return nil
	}
	return &q.Entries[i]
}

// Succeed records that the started step of a transaction has succeeded.
func (q *Queue) Succeed(txn int) { q.Started(txn).State = Done }

// Fail fails the started step of a transaction, if there is one, and skips its later steps. It
// reports whether the transaction's commit or abort is among the failed and skipped steps.
func (q *Queue) Fail(txn int) (hasEnd bool) {
	for i := range q.Entries {
		e := &q.Entries[i]
		if e.Txn != txn || e.isFinished() {
			continue
		}
		if e.hasStarted() {
			e.State = Failed
		} else {
			e.State = Skipped
		}
		if e.Ends() { // any further step belongs to the session's next transaction
			return true
		}
	}
	return false
}

// ExplainCommit sets the Failure of a transaction's commit step, if that has failed.
func (q *Queue) ExplainCommit(txn int, failure string) {
	for i, e := range slices.Backward(q.Entries) {
		if e.Txn == txn && e.Kind == Commit && e.State == Failed {
			q.Entries[i].Failure = failure
			return
		}
	}
}

// SkipRest skips every step that has not started.
func (q *Queue) SkipRest() {
	for i, e := range q.Entries {
		if !e.hasStarted() {
			q.Entries[i].State = Skipped
		}
	}
}

// View is the state of the latest PLAY, for the dashboard.
type View struct {
	Entries []Entry
	Next    int  // the index of the step that the next STEP starts or defers, or -1
	Running int  // the index of the step whose events are in flight, or -1
	IsOver  bool // every step is finished

	Session string   // the session that has run PLAY
	Txns    []uint64 // the IDs of its transactions
	Policy  engine.DeadlockPolicy

	From             uint64 // the sequence number of the first trace event of the latest step
	HasFailedByFault bool   // that step has failed, and not because of concurrency control
}
