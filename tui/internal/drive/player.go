package drive

import (
	"time"

	"conclave/repl/lang"
	"conclave/repl/lang/trait"
)

// Player runs typed lines step by step, so that the user can watch them and intervene. After the
// statements of a line, the clock runs until no timer can change anything.
//
// To play a statement is to run it in steps, each of which delivers a message or reaches a crash
// point. The statement is then in flight, and a stop is the place between two steps. The clock is
// what fires the pending timers after a line, also in steps. To revisit a commit is to go back and
// play it again from its decision. PLAY is the statement that runs a textbook schedule, such as
// r1(A) w2(A) c1.
type Player struct{ d *Driver }

// Player returns the operations with which the dashboard plays the lines from its prompt.
func (d *Driver) Player() Player { return Player{d} }

// Line is a line from the prompt.
type Line struct {
	Text     string
	Stmts    []lang.Statement
	IsLong   bool // it has too many statements to watch, so they run at once
	IsPasted bool // it runs at once, and does not start the clock
	// Paste numbers the paste to which the line belongs. It is 0 if the user has typed or edited the line.
	Paste int
	// Intervenes means that the line runs at the current stop of the line in flight. Even without
	// it, a single fault does so if it is typed while the line waits for a timer, or while the
	// clock runs.
	Intervenes bool
}

// Status describes the current stop, and the step that follows it.
type Status struct {
	IsClockRunning bool // the line's statements have ended, and the clock has steps left
	NeedsTime      bool // nothing is in flight, but the clock would have steps to run

	// CanGoBack means that steps can be undone. They cannot if the cluster stores its data in a
	// folder, for example.
	CanGoBack bool
	HasCommit bool // a commit has been typed on this cluster
	IsRevisit bool // the user has gone back into a commit, and has changed nothing since
	// PrecedesOthers means that SPREAD plays a commit after which the user has run other statements.
	PrecedesOthers bool
	Warning        string // what a change would undo during a revisit, or ""

	IsInSchedule    bool // a PLAY is in flight
	FollowsSchedule bool // this stop comes just after a PLAY, and Stepper.Back leads into it
	IsBetweenSteps  bool // this stop is between two steps of the Stepper

	// IsMidEvent means that a node has stopped while it handles a message or a timer. The next step
	// continues from there.
	IsMidEvent    bool
	Node          string // that node, or "" if there is none or it has crashed since
	IsCommitPoint bool   // the decision to commit is durable, and not yet sent

	// If IsCountdown, the next step waits for the timer that runs from Started to Deadline.
	IsCountdown       bool
	Started, Deadline time.Duration

	// Voters lists the participants that are about to vote, so that VOTE NO can still affect them.
	Voters []string
	Note   string // a sentence on what has just happened, or on why the clock has stopped
}

// IsFault reports whether st injects a fault or repairs one.
func IsFault(st lang.Statement) bool {
	// DELIVER only runs an event.
	return hasTrait(st.Node, trait.Faults&^trait.ReordersMessages)
}

// ChangesCluster reports whether st is more than an inspection. A syntax error counts as an
// inspection. SOURCE changes nothing itself, but the statements of its file may.
func ChangesCluster(st lang.Statement) bool {
	_, isSource := st.Node.(lang.Source)
	return isSource || !lang.RowOf(st.Node).Does.Has(lang.Inspects)
}

// NeedsIdleCluster reports whether st replaces the cluster or runs statements of its own, and so
// cannot run in the middle of another statement.
func NeedsIdleCluster(st lang.Statement) bool {
	switch st.Node.(type) {
	case lang.Load, lang.Source, lang.Spread:
		return true
	}
	return lang.RowOf(st.Node).Does.Has(lang.Renews)
}
