package scene

import (
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/repl/diagram"
)

// A key that one of these tables lacks has the plain tone. The tests of package tui permute the
// tables, to show that nothing but colour depends on them.

// StatusTones has the tone of each status.
var StatusTones = map[Status]diagram.Tone{
	Neutral:    diagram.Plain,
	Succeeded:  diagram.Good,
	Unresolved: diagram.Doubt,
	Failed:     diagram.Bad,
}

// StateTones has the tones of the states that a node can have in a transaction.
var StateTones = map[string]diagram.Tone{
	StateCommitted:       diagram.Good,
	StateAborted:         diagram.Bad,
	StatePartial:         diagram.Bad,
	StatePrepared:        diagram.Doubt,
	StatePrecommitted:    diagram.Doubt,
	recordtext.Prewrite:  diagram.Doubt,
	StateWaiting:         diagram.Doubt,
	StateUnknown:         diagram.Doubt,
	StateHeuristicCommit: diagram.Doubt,
	StateHeuristicAbort:  diagram.Doubt,
}

// CoordinatorTones has the tones of a coordinator's phases in a card's list of roles.
var CoordinatorTones = map[string]diagram.Tone{
	view.PhaseActive:           diagram.Dim,
	view.PhaseAwaitingDecision: diagram.Doubt,
	view.PhaseCommitWait:       diagram.Doubt,
	view.PhaseNotifying:        diagram.Good,
	view.PhaseNotifyingAbort:   diagram.Bad,
	view.PhaseQuerying:         diagram.Doubt,
}
