package lang

import "conclave/repl/lang/play"

// beginStep is a step such as b1. It decides a transaction's snapshot and age when the schedule is run,
// but affects no property of the schedule.
type beginStep struct {
	txn int
	// position is the number of elements of Schedule.Steps that precede the begin step.
	position int
}

// NewSchedule returns the SCHEDULE of steps that package notation has resolved.
func NewSchedule(steps []play.Step) Schedule {
	var st Schedule
	for _, step := range steps {
		if step.Kind == play.Begin {
			st.begins = append(st.begins, beginStep{txn: step.Txn, position: len(st.Steps)})
		} else {
			st.Steps = append(st.Steps, Action{Kind: step.Kind, Txn: step.Txn, Item: step.Item})
		}
	}
	return st
}

// StepsWithBegins returns all steps of st in their written order. A begin step has the kind play.Begin.
func (st Schedule) StepsWithBegins() (steps []Action) {
	numCopied := 0
	for _, begin := range st.begins {
		// A program may have shortened Steps.
		position := min(begin.position, len(st.Steps))
		steps = append(steps, st.Steps[numCopied:position]...)
		steps = append(steps, Action{Kind: play.Begin, Txn: begin.txn})
		numCopied = position
	}
	return append(steps, st.Steps[numCopied:]...)
}
