package scene

import (
	"conclave/explain/rafttable"
	"conclave/repl/diagram"
)

// Raft is the Raft view of one range. It is drawn below the cards, or in their place on a short
// screen.
type Raft struct {
	Table rafttable.Table // the logs of the replicas
	// Finished holds the range's messages that the last step delivered or lost. A step without
	// trace events keeps those of the step before, so that they stay on the screen while the
	// script's narration explains them.
	Finished []Message
	// IsOfEarlierStep means that Finished and the table's changes have been kept in that way.
	IsOfEarlierStep bool
}

// Saga is the saga view, which replaces the messages of the commit protocol.
type Saga struct {
	Name, Owner string // Owner is the session that runs it
	State       string // "open", "compensating", ...
	Tone        diagram.Tone
	Steps       []SagaStep
	Current     int // index in Steps of the one that is running, or else that ran last
}

// SagaStep is one local transaction of a saga.
type SagaStep struct {
	Number       int
	Key, Node    string // the first key that it writes, and that key's node
	State        string // "committed", "running", "failed", "compensating" or "compensated"
	Action       string // the writes of its DO, or "" if another process has run it
	Compensation string // "" if it has none
	Failure      string // why it has failed, or ""
	Status       Status
	Tone         diagram.Tone
}
