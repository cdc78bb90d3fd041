package background

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/saga"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// SagaView is a snapshot of a saga.
type SagaView struct {
	Name string
	saga.Record
	Running string // the label of the step in flight, or ""
	Latest  bool   // its owner has named no other saga since
	Left    bool   // it is open, but abandoned: no session holds it
}

// ServiceView is a snapshot of a service.
type ServiceView struct {
	Name, Prefix string
	Position     string // its consumer offset: timestamp and key of the last change processed
	State        string // "running", "waiting" or "stopped"
	Doing        string // the change that it is reacting to, or ""
}

// rememberSaga caches the record that a client has seen, so that SAGAS can show it while the saga's
// key is unreachable.
func (r *Runner) rememberSaga(h *saga.Handle) {
	if h.Known.Turn >= r.sagas[h.Name].Turn {
		r.sagas[h.Name] = h.Known
	}
}

// Sagas returns the sagas that the sessions have named, sorted by name.
func (r *Runner) Sagas() []SagaView {
	views := r.sagaViews()
	for i, v := range views {
		views[i].Record = v.WithAllSteps(v.Name, r.newest)
	}
	return views
}

// HasSagas reports whether a session has named a saga.
func (r *Runner) HasSagas() bool { return len(r.sagas) > 0 }

// Saga returns the element of Sagas that has a name.
func (r *Runner) Saga(name string) (v SagaView, exists bool) {
	if _, isKnown := r.sagas[name]; !isKnown {
		return v, false
	}
	v = r.sagaView(name)
	v.Record = v.WithAllSteps(name, r.newest)
	return v, v.State != ""
}

// CurrentSagas returns the elements of Sagas that are unfinished or Latest. names has the saga that
// each session has named last. Of the others, it reads none that a client has seen finished.
func (r *Runner) CurrentSagas(names []string) (views []SagaView) {
	for name, seen := range r.sagas {
		if !seen.State.Over() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if v, exists := r.Saga(name); exists && (v.Latest || !v.State.Over()) {
			views = append(views, v)
		}
	}
	return views
}

// newest returns the latest committed value of a key without running events, or "" if that is not
// possible.
func (r *Runner) newest(key string) string {
	if r.cluster == nil {
		return ""
	}
	v, _ := r.cluster.NewestVersion(key)
	return v.Value
}

// sagaViews is like Sagas, but leaves out archived steps.
func (r *Runner) sagaViews() (views []SagaView) {
	for _, name := range slices.Sorted(maps.Keys(r.sagas)) {
		if v := r.sagaView(name); v.State != "" {
			views = append(views, v)
		}
	}
	return views
}

// latestRecord returns the record of a saga without running events. While its key is unreachable,
// that is the record that a client has seen last.
func (r *Runner) latestRecord(name string) saga.Record {
	record := r.sagas[name]
	if r.cluster != nil {
		if newest, found := r.cluster.NewestVersion(saga.Key(name)); found {
			record, _ = saga.Parse(newest.Value)
		}
	}
	record.Deadline = r.deadlines.effective(name, record)
	return record
}

func (r *Runner) sagaView(name string) SagaView {
	v := SagaView{Name: name, Record: r.latestRecord(name)}
	for _, j := range r.jobs.byKey[saga.Key(name)] {
		call, ok := j.program.(*saga.Call)
		if !ok || call.Known.Turn != v.Turn || v.State != saga.Open {
			continue
		}
		if step, running := call.Running(); running && !slices.Contains(v.Steps, step) {
			v.Running = step.Label
		} else if call.Undoing() && !call.Handle.IsFenced(v.Record) {
			v.State = saga.Undoing
		}
	}
	owner, _ := r.Host.Session(v.Owner)
	v.Latest = owner != nil && owner.Saga != nil && owner.Saga.Name == name
	v.Left = v.State == saga.Open && !v.Latest
	return v
}

// Services returns the services, sorted by name.
func (r *Runner) Services() (views []ServiceView) {
	for _, c := range r.consumers {
		v := ServiceView{Name: c.Name, Prefix: c.Prefix, Position: c.Position.String(), State: "running"}
		if c.reaction != nil {
			v.Doing = c.reaction.Doing()
		}
		if c.stopped {
			v.State = "stopped"
		} else if c.isBlocked() {
			v.State = "waiting"
		}
		views = append(views, v)
	}
	return views
}

// ListSagas runs SAGAS.
func (r *Runner) ListSagas(x *stmt.Call, _ lang.Sagas) *result.Error {
	views := r.sagaViews()
	columns := []string{"saga:d", "state", "steps:n", "session"}
	if slices.ContainsFunc(views, func(v SagaView) bool { return v.Timeout > 0 }) {
		columns = append(columns, "deadline", "expiry")
	}
	t := x.Table(columns...)
	for _, v := range views {
		var deadline any
		if v.Timeout > 0 {
			deadline = v.Deadline.String()
		}
		row := []any{v.Name, string(v.State), v.Standing, v.Owner, deadline, stmt.OrAbsent(r.expiryOf(v))}
		t.Add(row[:len(columns)]...)
		if r.hasUnrecordedCancel(v) {
			x.Note("the cancellation of saga " + lang.Quote(v.Name) + " is not recorded yet")
		}
	}
	return nil
}

// hasUnrecordedCancel reports whether a saga is shown as undoing although its record is still open.
func (r *Runner) hasUnrecordedCancel(v SagaView) bool {
	return v.State == saga.Undoing && r.latestRecord(v.Name).State == saga.Open
}

// The values of the column expiry.
const (
	expiryScheduled = "scheduled" // the deadline has not passed
	expiryOverdue   = "overdue"   // it has passed, but the record does not say so yet
	expiryExpired   = "expired"   // the record says so
	expiryDisabled  = "disabled"  // a step has no compensation (J4)
)

// expiryOf returns the state of a saga's expiry, or "" if it has no deadline or has ended in time.
func (r *Runner) expiryOf(v SagaView) string {
	switch {
	case v.Expired:
		return expiryExpired
	case v.Timeout == 0, v.State != saga.Open && !r.hasUnrecordedCancel(v):
		return ""
	case v.Record.Pivot() > 0:
		return expiryDisabled
	case v.Deadline <= r.now():
		return expiryOverdue
	}
	return expiryScheduled
}

// Expiry reports whether a saga's expiry is overdue, or disabled.
func (r *Runner) Expiry(v SagaView) (isOverdue, isDisabled bool) {
	state := r.expiryOf(v)
	return state == expiryOverdue, state == expiryDisabled
}

// DescribeDeadline returns a sentence for the result of a statement if a saga is going to expire.
func (r *Runner) DescribeDeadline(name string) []string {
	if v := r.sagaView(name); r.expiryOf(v) == expiryScheduled {
		return []string{fmt.Sprintf("otherwise it expires at %s", v.Deadline)}
	}
	return nil
}

// whyExpiry explains the deadline of a saga, with a space before it, or returns "".
func (r *Runner) whyExpiry(v SagaView) string {
	switch r.expiryOf(v) {
	case expiryScheduled:
		return fmt.Sprintf(" Unless the saga ends before its deadline at %s, it expires and is compensated.",
			v.Deadline)
	case expiryOverdue:
		return fmt.Sprintf(" The saga's deadline passed at %s, so it expires as soon as %s can be written.",
			v.Deadline, lang.Quote(saga.Key(v.Name)))
	case expiryExpired:
		return fmt.Sprintf(" The saga expired: it had not ended by its deadline at %s.", v.Deadline)
	case expiryDisabled:
		return fmt.Sprintf(" Step %d has no UNDO, so the saga stays open after its deadline at %s.",
			v.Record.Pivot(), v.Deadline)
	}
	return ""
}

// ListServices runs WHENS.
func (r *Runner) ListServices(x *stmt.Call, _ lang.Whens) *result.Error {
	t := x.Table("name", "prefix:d", "position:d", "state")
	for _, v := range r.Services() {
		t.Add(v.Name, v.Prefix, v.Position, v.State)
	}
	return nil
}

// Why explains a service, a saga, or a session that is running a saga statement. It returns "" for
// any other name.
func (r *Runner) Why(name string) string {
	session, isWaiting := r.Host.Session(name)
	for _, j := range r.jobs.all() {
		run, ok := j.owner.(*SagaRun)
		switch {
		case !ok:
		case session == nil && run.call.Name == name, j.client == session,
			j.client.Name == name && session != nil && !isWaiting:
			return run.why()
		}
	}
	if c := r.consumer(name); c != nil {
		return c.why(r)
	}
	if _, known := r.sagas[name]; known && session == nil {
		return r.whySaga(r.sagaView(name))
	}
	if session == nil || isWaiting {
		return ""
	}
	if h := session.Saga; h != nil && session.LastTxn == session.LastSagaTxn {
		if v := r.sagaView(h.Name); v.Expired {
			return r.whySaga(v)
		}
	}
	return r.WhyEndedBy(session.LastTxn)
}

func (run *SagaRun) why() string {
	r := run.job.runner
	v := r.sagaView(run.call.Name)
	text := run.job.why(strings.TrimPrefix(run.call.Doing(), "the "))
	if r.hasUnrecordedCancel(v) && r.expiryOf(v) != expiryOverdue {
		text += " The cancellation is not recorded yet, so another client can still complete the saga."
	}
	return text + r.whyExpiry(v)
}

// WhyEndedBy explains the saga that ended or failed with a transaction, or returns "". The commit of
// that transaction, which may be a compensation, would explain nothing.
func (r *Runner) WhyEndedBy(txn uint64) string {
	for _, name := range slices.Sorted(maps.Keys(r.endings)) {
		if txn != 0 && txn == r.endings[name].lastTxn {
			return r.whySaga(r.sagaView(name))
		}
	}
	return ""
}

// WhyUnfinished explains each unfinished saga of a session, with a space before each.
func (r *Runner) WhyUnfinished(owner string) (text string) {
	for _, v := range r.sagaViews() {
		if v.Owner == owner && !v.State.Over() {
			text += " " + r.whySaga(v)
		}
	}
	return text
}

func (j *job) why(activity string) string {
	if j.ticket == nil && j.err != nil {
		sequel := ", and reads " + lang.Quote(j.program.Key()) + " to learn what has committed"
		return fmt.Sprintf("%s's %s waits: %s", j.client.Name, activity, j.runner.describeOutage(j.err, sequel))
	}
	on := &diagnosis.Statement{Text: activity}
	if j.ticket != nil {
		on.Txn = j.txn.ID()
		on.For, _ = j.ticket.Waits()
	}
	return j.runner.Host.Explainer().Statement(diagnosis.Client{Name: j.client.Name, On: on})
}

func (c *consumer) why(r *Runner) string {
	switch feed := c.Feed; {
	case c.stopped:
		return fmt.Sprintf("%s is stopped at @%d. RECOVER %s restarts it from there.", c.Name,
			c.Position.TS, c.Name)
	case c.job != nil:
		return c.job.why(c.activity())
	case feed.Err != nil:
		return c.Name + " waits: " + r.describeOutage(feed.Err, "")
	case feed.Undecided != 0:
		txn := phrase.Txn(feed.Undecided)
		return fmt.Sprintf("%s waits for %s, which writes under %s and is undecided: it may commit "+
			"before later changes. WHY %s says what decides it.", c.Name, txn, lang.Quote(c.Prefix), txn)
	}
	return fmt.Sprintf("%s has processed all changes up to @%d. It waits for the next one under %s.",
		c.Name, c.Position.TS, lang.Quote(c.Prefix))
}

func (r *Runner) whySaga(v SagaView) string {
	name := lang.Quote(v.Name)
	next := "Nothing is left to do."
	ending := r.endings[v.Name]
	switch {
	case v.State == "":
		return ""
	case v.State == saga.Undone && v.Expired:
		return fmt.Sprintf("Saga %s is undone.%s Its steps were compensated, newest first.", name,
			r.whyExpiry(v))
	case v.State == saga.Undone && ending.turn == v.Turn && ending.state == v.State:
		return ending.text + " Each step commits by itself, so only its compensation undoes it (saga)."
	case v.State == saga.Done:
		next += " Each step has committed by itself, and none was compensated."
	case v.State == saga.Stuck && v.Standing > 0:
		undo := "A compensation"
		if step, found := v.Step(v.Name, v.Standing, r.newest); found {
			undo = phrase.Clip(step.Undo)
		}
		next = fmt.Sprintf("%s failed: fix the data, then SAGA %s retries it.", undo, name)
	case v.State == saga.Open && !v.Left && v.Record.Pivot() != 0: // SAGA CANCEL would fail (rule J4)
		next = "It waits for DO or SAGA END in " + v.Owner + "."
	case v.State == saga.Open && !v.Left:
		next = "It waits for DO, SAGA END or SAGA CANCEL in " + v.Owner + "."
	case !v.State.Over():
		next = fmt.Sprintf("%s has abandoned it: SAGA %s resumes it.", v.Owner, name)
	}
	if v.State == saga.Open && ending.turn == v.Turn && ending.numSteps == v.Standing {
		next = ending.text + " " + next
	}
	return fmt.Sprintf("Saga %s is %s, with %s done. %s", name, v.State,
		phrase.Count(v.Standing, "step"), next+r.whyExpiry(v))
}
