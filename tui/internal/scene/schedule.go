package scene

import "conclave/repl/lang/play"

// Schedule is the schedule that PLAY runs. In this file, a step is one of its operations. Steps is
// empty if no schedule is shown.
type Schedule struct {
	Steps []ScheduleStep
	Order string // the order in which the steps have run, once PLAY has reported it
	// Values has the final values of the data items, such as X, or says why one cannot be computed.
	// It may be empty.
	Values string

	// The screen usually gives each waiting session a row. These get none, because the schedule
	// shows their waits.
	Sessions      []string
	ShowsMessages bool // the picture is the sequence diagram, even if there is a wait-for graph
}

// ScheduleStep is a step of a Schedule.
type ScheduleStep struct {
	Text      string     // "r1(X)"
	State     play.State // such as pending, waiting or done
	Result    string     // the value that it has read or computed, or ""
	Failure   string     // what became of a step that has failed, such as "conflict", or ""
	IsCurrent bool       // its messages are in flight, or it is the next to start
}
