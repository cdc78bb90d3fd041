// Package check is the model checker of the two-phase commit lab. It does not use the engine.
//
// A student's program is a pure function from a node's state and an event to effects and a new
// state (package wire). So the checker owns all state: a world is the state and the log of each
// node, the decisions so far, and the messages in flight. A crash sets a state to null, equal
// worlds merge, and the program is asked only once for each distinct input.
//
//	search.go       visits every world of a stage: by the number of faults, then by steps
//	rules.go        makes a move, and checks the safety rules at each effect
//	fair.go         continues from each world without faults, and checks termination
//	determinism.go  checks that the program is a pure function, on which all else depends
//	growth.go       finds the counter that made the search reach its limit
//
// # Runs
//
// Every run begins alike: the nodes boot, and the participants work. Which of them can commit is
// fixed in the initial world. Then these moves are free: a request, a delivery, a restart, the loss
// of a message to a node that is down, and up to six timeouts while nothing is in flight. A loss, a
// duplicate, an earlier timeout and a crash are one fault each.
//
// A request that has not arrived counts as in flight. Otherwise a participant that gives up waiting
// for PREPARE, as it must, would abort needlessly. A request waits while the coordinator is down.
package check

import (
	"cmp"
	"context"
	"sync/atomic"

	"conclave/internal/lab/wire"
)

// Checker runs stages on one program. The result of a stage does not depend on earlier stages,
// which only save it questions. Call Close after the last one.
type Checker struct {
	// Start starts a process. It may be called concurrently. Processes with different seeds should
	// iterate over sets in different orders.
	Start func(seed int) wire.Process
	// Progress, if not nil, is called now and then during a search.
	Progress func(stage Stage, states int)
	// MaxStates replaces the constant MaxStates if it is not 0.
	MaxStates int

	process    wire.Process            // answers the search; nil before the first step and after a failure
	answers    map[string]*wire.Answer // by input
	bytes      int                     // of the inputs in answers
	repeated   map[string]bool         // the inputs that repeats has returned
	isLockstep atomic.Bool             // replays are not pipelined
}

// Run runs a stage. It fails only if the context is cancelled.
func (c *Checker) Run(ctx context.Context, stage Stage) (Result, error) {
	if c.answers == nil || c.bytes > maxStepBytes/8 {
		c.answers, c.bytes, c.repeated = map[string]*wire.Answer{}, 0, map[string]bool{}
	}
	m := newModel(stage, c.ask)
	s := &search{model: m, maxStates: cmp.Or(c.MaxStates, MaxStates), poll: func(states int) bool {
		if c.Progress != nil {
			c.Progress(stage, states)
		}
		return ctx.Err() == nil
	}}
	result := Result{Stage: stage}
	s.poll(0)
	result.Covered = s.run()
	result.States = len(s.seen)
	var run []*step
	switch {
	case ctx.Err() != nil:
		return result, ctx.Err()
	case s.found != nil:
		result.Failure, run = s.failure()
	case result.Covered < min(stage.MaxFaults, 1):
		result.Failure = m.blameGrowth()
	default:
		worlds := m.initialWorlds()
		result.Commit = m.cost(worlds[0])
		if stage.HasRefusals {
			result.Abort = m.cost(worlds[1])
		}
	}
	if result.Failure == nil || !result.Failure.CannotRun {
		result.Failure = cmp.Or(c.checkDeterminism(m, result.Failure != nil, run), result.Failure)
	}
	return result, ctx.Err()
}

func (c *Checker) ask(input string) *wire.Answer {
	if known := c.answers[input]; known != nil {
		return known
	}
	if c.process == nil {
		c.process = c.Start(searchSeed)
	}
	answer := c.process.Ask(input)
	if answer.Failure != nil {
		c.Close()
	}
	c.answers[input] = &answer
	c.bytes += len(input)
	return &answer
}

// Close stops the program.
func (c *Checker) Close() {
	if c.process != nil {
		c.process.Stop()
		c.process = nil
	}
}
