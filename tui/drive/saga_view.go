package drive

import (
	"conclave/internal/engineapi/keyrange"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/tui/scene"
)

// currentSaga returns the saga of the most recently active session that has one, or nil.
func (d *Driver) currentSaga() *session.SagaView {
	sagas := d.sess.Sagas()
	for _, name := range d.recentSessions {
		for i := range sagas {
			if v := &sagas[i]; v.Owner == name && (v.Latest || !v.State.Over()) {
				return v
			}
		}
	}
	for i := range sagas {
		if !sagas[i].State.Over() {
			return &sagas[i]
		}
	}
	return nil
}

// sagaStates gives the textbook term for the states that have another name in SAGAS.
var sagaStates = map[string]string{
	string(saga.Undoing): "compensating", string(saga.Undone): "compensated",
}

// sagaView returns the saga view, or nil if another view is shown.
func (b *sceneBuilder) sagaView() *scene.Saga {
	if b.driver.currentView() != viewSaga {
		return nil
	}
	v := b.driver.currentSaga()
	row := sagaRow(v)
	s := &scene.Saga{Name: row.Name, Owner: sanitize(v.Owner), State: row.Answer, Tone: row.Tone}
	if term, ok := sagaStates[s.State]; ok {
		s.State = term
	}
	ranges := b.c.RangeViews()
	add := func(key, state, undo string, tone diagram.Tone) {
		s.Steps = append(s.Steps, scene.SagaStep{
			Number: len(s.Steps) + 1, Key: sanitize(key), Node: keyrange.Of(ranges, key).Node,
			State: state, Compensation: sanitize(undo), Tone: tone,
		})
	}
	for i, step := range v.Steps {
		switch {
		case i >= v.Standing:
			add(step.Label, "compensated", step.Undo, diagram.Doubt)
		case i == v.Standing-1 && (v.State == saga.Undoing || v.State == saga.Stuck):
			add(step.Label, s.State, step.Undo, s.Tone)
		default:
			add(step.Label, "committed", step.Undo, diagram.Good)
		}
	}
	s.Current = max(v.Standing-1, 0)
	if key := b.failedStep(v.Owner); v.Running != "" {
		s.Current = len(s.Steps)
		add(v.Running, "running", "", diagram.Plain)
	} else if key != "" && v.State != saga.Open && v.State != saga.Done {
		s.Current = len(s.Steps)
		add(key, "failed", "", diagram.Bad)
	}
	return s
}

// failedStep returns the first key of the latest step of a session if that step failed, and
// otherwise "". The saga's record has only the steps that committed.
func (b *sceneBuilder) failedStep(owner string) string {
	for _, c := range b.clients {
		if c.Name != owner || c.Last == nil || c.Last.Error == nil {
			continue
		}
		if do, ok := c.Last.Stmt.(lang.Do); ok {
			return do.Writes.Keys()[0]
		}
	}
	return ""
}
