package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/internal/text/phrase"
	"conclave/repl/diagram"
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/tui/scene"
)

// maxSagaSteps is how many steps the row of a saga lists.
const maxSagaSteps = 3

// addSagasAndServices adds sagas and services to the session list. A service, which WHEN defines
// to react to changes of keys, uses the row of its session. A saga gets a row after its owner's.
func (b *sceneBuilder) addSagasAndServices(list []scene.Session) []scene.Session {
	indexOf := func(name string) int {
		return slices.IndexFunc(list, func(s scene.Session) bool { return s.Name == name })
	}
	for _, v := range b.driver.sess.Services() {
		if i := indexOf(v.Name); i >= 0 {
			fillServiceRow(&list[i], &v)
		}
	}
	for _, v := range b.driver.sess.Sagas() {
		if i := indexOf(v.Owner); i >= 0 && (v.Latest || !v.State.Over()) && len(list) < 2*maxSessions {
			row := sagaRow(&v)
			row.Ago = list[i].Ago
			list = slices.Insert(list, i+1, row)
		}
	}
	return list
}

func fillServiceRow(s *scene.Session, v *session.ServiceView) {
	s.Statement, s.Open = sanitize("WHEN "+v.Prefix), v.Doing != ""
	s.Answer, s.More, s.Tone = sanitize("at @"+v.Position), "", diagram.Plain
	if v.Doing != "" {
		s.More = sanitize("handling " + v.Doing)
	}
	switch v.State {
	case "stopped":
		s.Answer, s.Tone = "stopped "+s.Answer, diagram.Bad
	case "waiting":
		s.Answer, s.Tone = "waits "+s.Answer, diagram.Doubt
	}
}

func sagaRow(v *session.SagaView) scene.Session {
	s := scene.Session{
		Name: sanitize(v.Name), Saga: true, Open: !v.State.Over(),
		Statement: sanitize(formatSagaSteps(v)),
		Answer:    string(v.State),
	}
	switch {
	case v.Left:
		s.Answer, s.Tone = "open, no client", diagram.Doubt
	case v.State == saga.Undoing:
		s.Tone = diagram.Doubt
	case v.State == saga.Stuck:
		s.Tone = diagram.Bad
	case v.State == saga.Done:
		s.Tone = diagram.Good
	}
	return s
}

// formatSagaSteps lists the steps around the saga's current one: "[dish done] [rider running]".
func formatSagaSteps(v *session.SagaView) string {
	var steps []string
	add := func(label, state string) { steps = append(steps, "["+phrase.Cut(label, 12)+" "+state+"]") }
	for i, step := range v.Steps {
		switch {
		case i >= v.Standing:
			add(step.Label, "undone")
		case i == v.Standing-1 && (v.State == saga.Undoing || v.State == saga.Stuck):
			add(step.Label, string(v.State))
		default:
			add(step.Label, "done")
		}
	}
	if v.Running != "" {
		add(v.Running, "running")
	}
	if len(steps) == 0 {
		return "no step yet"
	}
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
