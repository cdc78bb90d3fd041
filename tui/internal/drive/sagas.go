package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// This file shows sagas in three places: the saga view, a row in the list of sessions, and the key
// under which a saga stores its state. A step is a local transaction, which the statement DO runs.
// A saga's Standing is the number of its steps that have committed and are not compensated, so
// Standing-1 is the index of the last of them. Package saga calls compensating "undoing". A saga is
// stuck if it cannot be compensated. Its owner is the session that runs it, and the label of a step
// is the first key that the step writes.

// sagaView is a snapshot of a saga, and of its deadline.
type sagaView struct {
	session.SagaView
	// isOverdue means that the saga is due to expire, but its record does not say so yet.
	isOverdue bool
	// isExpiryDisabled means that the saga has a deadline, but also a step without a compensation.
	isExpiryDisabled bool
}

func (d *Driver) newSagaView(snapshot session.SagaView) *sagaView {
	v := &sagaView{SagaView: snapshot}
	v.isOverdue, v.isExpiryDisabled = d.sess.Tooling().SagaExpiry(snapshot)
	return v
}

func (v *sagaView) hasGivenUp() bool {
	return v.State == saga.Undoing || v.State == saga.Stuck || v.State == saga.Undone
}

func (v *sagaView) isUnsuccessful() bool { return v.hasGivenUp() || v.isOverdue }

// currentSaga returns the saga of the saga view, or nil. That is the saga which has run last in the latest
// step, or else that of the most recently active session, or else the first that has not ended.
func (d *Driver) currentSaga() *sagaView {
	latest, isInStep := d.latestSaga()
	if isInStep {
		return latest
	}
	sagas := d.sess.Tooling().CurrentSagas()
	for _, name := range d.recentSessions {
		// The saga that has run last stays in view even if its client has crashed.
		if latest != nil && latest.Owner == name {
			return latest
		}
		for _, v := range sagas {
			if v.Owner == name {
				return d.newSagaView(v)
			}
		}
	}
	for _, v := range sagas {
		if !v.State.Over() {
			return d.newSagaView(v)
		}
	}
	return nil
}

// textbookTerms gives the textbook term for the states that the statement SAGAS calls otherwise.
var textbookTerms = map[saga.State]string{saga.Undoing: "compensating", saga.Undone: "compensated"}

func textbookTerm(state saga.State) string { return cmp.Or(textbookTerms[state], string(state)) }

// addSagaView adds the saga view to a scene, unless another view is shown.
func (b *sceneBuilder) addSagaView(s *scene.Scene) {
	if b.driver.currentView() != viewSaga {
		return
	}
	// The saga view is shown only if there is a current saga, so v is not nil.
	v := b.driver.currentSaga()
	state, status := stateOfSaga(v)
	s.Saga = &scene.Saga{
		Name: sanitize(v.Name), Owner: sanitize(v.Owner), State: textbookTerm(state),
		Tone: status.Tone(), Current: max(v.Standing-1, 0),
	}
	steps := sagaSteps(v)
	for i, action := range b.driver.sess.Tooling().SagaActions(v.SagaView) {
		steps[i].action = action
	}
	// The saga's record has only the steps that committed.
	last := b.driver.lastStatementOn(v)
	if do, isStep := last.Stmt.(lang.Do); isStep && last.Error != nil && v.hasGivenUp() {
		// The box shows only the start of the message, which has the step's own error.
		steps = append(steps, sagaStep{
			key: do.Writes.Keys()[0], action: do.Writes, failure: last.Error.Message,
			state: "failed", status: scene.Failed,
		})
	}
	if len(steps) > len(v.Steps) {
		// The additional step is running, or has failed.
		s.Saga.Current = len(v.Steps)
	}
	s.Step.Facts.SagaDeadline = formatDeadline(v)
	for i, step := range steps {
		if step.state == saga.Done {
			step.state = "committed"
		}
		s.Saga.Steps = append(s.Saga.Steps, scene.SagaStep{
			Number: i + 1, Key: formatData(step.key), Node: view.RangeOf(b.ranges, step.key).Node,
			State: textbookTerm(step.state), Compensation: sanitizeSentence(step.compensation, maxTextLen),
			Status: step.status, Tone: step.status.Tone(),
			Action: sanitizeSentence(step.action.String(), maxTextLen), Failure: sanitizeSentence(step.failure, maxTextLen),
		})
	}
}

// lastStatementOn returns the result of the owner's latest statement on a saga. The result is empty if that
// statement is no longer known.
func (d *Driver) lastStatementOn(v *sagaView) *session.Result {
	results := d.recentResults
	// The session's last statement may be hidden, or may have run before the dashboard opened.
	if last := d.client(v.Owner).Last; last != nil {
		results = append(slices.Clip(results), last)
	}
	for _, r := range slices.Backward(results) {
		isOfOwner := v.Latest && r.Session == v.Owner
		cameAfterEnd := r.Error != nil && r.Error.Code == errcode.NoTxn && !v.Expired
		if isOfOwner && isSagaStatement(r.Stmt) && !cameAfterEnd {
			return r
		}
	}
	return new(session.Result)
}

func isSagaStatement(st lang.Stmt) bool {
	return isA[lang.Saga](st) || isA[lang.Do](st) || isA[lang.SagaEnd](st) || isA[lang.SagaCancel](st)
}

// maxSagaSteps is how many steps the row of a saga lists.
const maxSagaSteps = 3

// addSagasAndServices adds sagas and services to the session list. A service, which WHEN defines
// to react to changes of keys, uses the row of its session. A saga gets a row after its owner's.
func (b *sceneBuilder) addSagasAndServices(list []sessionRow) []sessionRow {
	// There is room for one saga for each session.
	const maxRows = 2 * maxSessions
	indexOf := func(name string) int {
		return slices.IndexFunc(list, func(s sessionRow) bool { return s.Name == name })
	}
	for _, v := range b.driver.sess.Services() {
		if i := indexOf(v.Name); i >= 0 {
			fillServiceRow(&list[i], &v)
		}
	}
	for _, v := range b.driver.sess.Tooling().CurrentSagas() {
		if i := indexOf(v.Owner); i >= 0 && len(list) < maxRows {
			row := sagaRow(b.driver.newSagaView(v))
			// The screen ranks rows by recent activity, and must keep the two together.
			row.Ago = list[i].Ago
			list = slices.Insert(list, i+1, row)
		}
	}
	return list
}

// fillServiceRow shows the keys that a service watches, and the timestamp of the last change it has
// handled.
func fillServiceRow(s *sessionRow, v *session.ServiceView) {
	isHandlingChange := v.Doing != ""
	s.Statement = sanitize("WHEN " + v.Prefix)
	s.Open = isHandlingChange
	s.Answer = sanitize("at @" + v.Position)
	s.More = ""
	s.status = scene.Neutral
	if isHandlingChange {
		s.More = sanitize("handling " + v.Doing)
	}
	switch v.State {
	case "stopped":
		s.Answer, s.status = "stopped "+s.Answer, scene.Failed
	case "waiting":
		s.Answer, s.status = "waits "+s.Answer, scene.Unresolved
	}
}

func sagaRow(v *sagaView) sessionRow {
	state, status := stateOfSaga(v)
	answer := string(state)
	if deadline := formatDeadline(v); deadline != "" {
		answer += ", " + deadline
	}
	return sessionRow{status: status, Session: scene.Session{
		Name: sanitize(v.Name), Saga: true, Open: !v.State.Over(),
		Statement: sanitize(formatSagaSteps(v)), Answer: answer,
	}}
}

// formatDeadline says when a saga has expired, or gives the deadline of an open one. It returns ""
// for any other saga.
func formatDeadline(v *sagaView) string {
	switch {
	case v.Expired:
		return "expired at " + v.Deadline.String()
	case v.isExpiryDisabled:
		return "deadline " + v.Deadline.String() + ", cannot expire"
	case v.isOverdue, v.Timeout > 0 && v.State == saga.Open:
		return "deadline " + v.Deadline.String()
	}
	return ""
}

func stateOfSaga(v *sagaView) (saga.State, scene.Status) {
	if v.isOverdue {
		return "overdue", scene.Unresolved
	}
	if isAbandoned := v.Left; isAbandoned {
		return "open, no client", scene.Unresolved
	}
	return v.State, sagaStatus[v.State]
}

var sagaStatus = map[saga.State]scene.Status{
	saga.Undoing: scene.Unresolved, saga.Stuck: scene.Failed, saga.Done: scene.Succeeded,
}

// sagaStep is a step of a saga. Its text is not escaped, and its state is the one that SAGAS
// reports.
type sagaStep struct {
	key, compensation string
	action            lang.Writes // nil if it is not known
	failure           string      // why it has failed, or ""
	state             saga.State
	status            scene.Status
}

func sagaSteps(v *sagaView) (steps []sagaStep) {
	for i, step := range v.Steps {
		state, status := saga.Done, scene.Succeeded
		switch {
		case i >= v.Standing:
			// A compensated step is neither a success nor a failure, so it is shown as a warning.
			state, status = saga.Undone, scene.Unresolved
		case i == v.Standing-1 && (v.State == saga.Undoing || v.State == saga.Stuck):
			state, status = v.State, sagaStatus[v.State]
		}
		steps = append(steps, sagaStep{
			key:          step.Label,
			state:        state,
			compensation: step.Undo,
			status:       status,
		})
	}
	// Running is the label of a step in flight, which v.Steps does not have yet.
	if v.Running != "" {
		steps = append(steps, sagaStep{key: v.Running, state: "running"})
	}
	return steps
}

// formatSagaSteps lists the steps around the saga's current one: "[dish done] [rider running]".
func formatSagaSteps(v *sagaView) string {
	const maxKeyLen = 12
	var steps []string
	for _, step := range sagaSteps(v) {
		steps = append(steps, "["+phrase.Cut(step.key, maxKeyLen)+" "+string(step.state)+"]")
	}
	if len(steps) == 0 {
		return "no step yet"
	}
	// The list reaches as far as the step after the last committed one, which is running or was
	// compensated last.
	from := max(0, min(v.Standing+1, len(steps))-maxSagaSteps)
	to := min(from+maxSagaSteps, len(steps))
	row := strings.Join(steps[from:to], " ")
	if from > 0 {
		row = fmt.Sprintf("[%d done] %s", from, row)
	}
	if to < len(steps) {
		row += fmt.Sprintf(" [%d undone]", len(steps)-to)
	}
	return row
}

// describeSaga returns the state of a saga if key holds its record, and otherwise "".
func describeSaga(key, value string) string {
	sagaPrefix := saga.Key("")
	if !strings.HasPrefix(key, sagaPrefix) || value == "" {
		return ""
	}
	r, ok := saga.Parse(value)
	state := textbookTerm(r.State)
	if r.Expired {
		state = "expired, " + state
	}
	switch {
	case !ok:
		return ""
	case r.State.Over():
		return "(" + state + ")"
	}
	return "(" + state + ", " + phrase.Count(r.Standing, "step") + " committed)"
}
