package lang

import "conclave/repl/lang/play"

// BeginStep is a step such as b1. It decides a transaction's snapshot and age when the schedule is run,
// but affects no property of the schedule.
type BeginStep struct {
	Txn int
	// Position is the number of elements of Schedule.Steps that precede the begin step.
	Position int
}

// NewSchedule returns the SCHEDULE of steps that package notation has resolved.
func NewSchedule(steps []play.Step) Schedule {
	var st Schedule
	for _, step := range steps {
		if step.Kind == play.Begin {
			st.Begins = append(st.Begins, BeginStep{Txn: step.Txn, Position: len(st.Steps)})
		} else {
			st.Steps = append(st.Steps, Action{Kind: step.Kind, Txn: step.Txn, Item: step.Item})
		}
	}
	return st
}

// StepsWithBegins returns all steps of st in their written order. A begin step has the kind play.Begin.
func (st Schedule) StepsWithBegins() (steps []Action) {
	numCopied := 0
	for _, begin := range st.Begins {
		// A program may have shortened Steps.
		position := min(begin.Position, len(st.Steps))
		steps = append(steps, st.Steps[numCopied:position]...)
		steps = append(steps, Action{Kind: play.Begin, Txn: begin.Txn})
		numCopied = position
	}
	return append(steps, st.Steps[numCopied:]...)
}
