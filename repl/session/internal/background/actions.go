package background

import (
	"conclave/repl/lang"
	"conclave/repl/saga"
)

// A saga's record has the compensation of each step, but not the step's own writes, its action:
// nothing runs those again. The dashboard shows them, so they are kept in memory.

// stepActions has the actions of one saga's steps.
type stepActions struct {
	byStep map[saga.Step]lang.Writes
	latest lang.Writes // of the DO that has begun last
}

// rememberAction notes the writes of a DO that is about to run.
func (r *Runner) rememberAction(call *saga.Call, writes lang.Writes) {
	actions := r.actions[call.Name]
	if actions.byStep == nil {
		actions.byStep = map[saga.Step]lang.Writes{}
	}
	step, _ := call.Running()
	actions.byStep[step] = writes
	actions.latest = writes
	r.actions[call.Name] = actions
}

// Actions returns the action of each of v.Steps, and then that of v.Running if there is one. It is
// nil for a step that another process has run.
func (r *Runner) Actions(v SagaView) (list []lang.Writes) {
	actions := r.actions[v.Name]
	for _, step := range v.Steps {
		list = append(list, actions.byStep[step])
	}
	if v.Running != "" {
		list = append(list, actions.latest)
	}
	return list
}
