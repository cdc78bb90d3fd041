package race

import (
	"fmt"
	"time"
)

// timing is what the runs so far have shown of when the commands send statements. Nothing else tells that
// no more will come. The searches of a suite share it.
type timing struct {
	longestPause time.Duration             // between two statements of a command
	longestWatch time.Duration             // of the idle application server, without finding a poll
	repeats      map[string]int            // how often a command runs a statement of each shape, at most
	byCommand    map[string]*commandTiming // by the text of the command

	// parallel has the places at which a command has had several steps held at once, with their number.
	parallel map[place]int

	// endings has the traces after which the application server has been silent.
	endings map[string]bool
	// isCautious is set once a run has contradicted an earlier one. From then on endings is not trusted,
	// and more runs of each command are watched.
	isCautious bool
}

// commandTiming is the part of timing that concerns one command.
type commandTiming struct {
	starts       int
	hasLateSteps bool // the application server works on after it has answered
	isParallel   bool // it uses several connections at once
}

// place is a point in the execution of a command: how many turns it has had, and its latest statement.
type place struct {
	command string
	turns   int
	shape   string
}

// becomeCautious sets isCautious, and reports whether that is a change.
func (t *timing) becomeCautious() bool {
	if t.isCautious {
		return false
	}
	for _, command := range t.byCommand {
		command.starts = 0
	}
	t.isCautious = true
	return true
}

// The runs of a command in which the scheduler waits to see whether the command has late steps, and
// whether it has parallel ones. By the second run, a pool has opened its connections.
const (
	runForLateSteps     = 1
	runForParallelSteps = 2
	cautiousRuns        = 3 // so many runs are watched for both, if isCautious is set
)

// isWatched reports whether the current command has the given run, or one of its cautiousRuns.
func (s *scheduler) isWatched(run int) bool {
	starts := s.clients[s.current].starts
	return starts == run || s.isCautious && starts <= cautiousRuns
}

// trace returns what the current command, which has ended, has sent and got.
func (s *scheduler) trace() string {
	text := fmt.Appendln(nil, s.commands[s.current], s.clients[s.current].process.code)
	for _, step := range stepsOf(s.result.steps, s.current) {
		for _, st := range step.Statements {
			text = fmt.Appendln(text, st.Shape(), st.Tag)
		}
	}
	return string(text)
}
