// Package player declares how the dashboard plays the lines from its prompt. Package drive
// implements it.
//
// To play a statement is to run it in steps, each of which delivers a message or reaches a crash
// point. The statement is then in flight, and a stop is the place between two steps. The clock is
// what fires the pending timers after a line, also in steps. To revisit a commit is to go back and
// play it again from its decision. PLAY is the statement that runs a textbook schedule, such as
// r1(A) w2(A) c1.
package player

import (
	"time"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/resultlog"
)

// Player runs typed lines step by step, so that the user can watch them and intervene. After the
// statements of a line, the clock runs until no timer can change anything.
type Player interface {
	// Enter runs a line, up to the first step of a statement that writes or commits. It returns a
	// note about any statements that it skipped.
	Enter(line Line) (skipped string)
	// InFlight reports whether a typed statement or the clock has steps left.
	InFlight() bool
	// Step runs the next of those steps. After the last step of a revisited commit, it restores the
	// state from which the user went back.
	Step()
	// StepBack undoes one step, but not the start of the statement. If nothing is in flight, it
	// revisits the latest typed commit: that commit is then in flight again, at its decision, and
	// without the faults that were typed during it. It returns a note for the user.
	StepBack() (note string, err error)
	// Skip runs the rest of the line's statements at once or, if they have ended, the rest of the
	// clock's steps. During a revisit, Skip and Finish restore the state from which the user went
	// back.
	Skip()
	// Finish runs the rest of the line's statements at once, and stops the clock where it is.
	Finish()
	// HoldClock stops the clock and keeps it from starting, or lets it run.
	HoldClock(hold bool)
	// Schedule returns the operations that move through a PLAY, whether it is typed or in a script.
	Schedule() Stepper
	// Status describes the current stop.
	Status() Status
	// OmitSourcedResults stops collecting the results of a file that SOURCE runs, which can be
	// millions. The screen still shows the latest of them.
	OmitSourcedResults()
}

// PasteRefuser is a further method of the driver's Player. The methods of Player itself are released.
type PasteRefuser interface {
	// RefusePaste notes the statements of a paste that does not run, so that a COMMIT can warn of its writes.
	RefusePaste(stmts []lang.Statement)
}

// ResultLister has further methods of the driver's Player, for the list of all results.
type ResultLister interface {
	// Results returns the results that have not been undone, and that no script hides.
	Results() resultlog.Log
	// FormatResult returns the row of a statement that a server's client has run. It does not use the
	// driver.
	FormatResult(*session.Result) resultlog.Row
	// DescribeIfLost gives the outcome of a transaction of which the trace has no event, and says how
	// to keep more events. It returns nil for any other transaction.
	DescribeIfLost(txn uint64) (sentences []string)
}

// Undoer has further methods of the driver's Player, for a run without a script. They return the
// statement, or "" if they have done nothing.
type Undoer interface {
	// UndoStep undoes the latest typed statement, with all that has followed it.
	UndoStep() (undone string, err error)
	// RedoStep restores what UndoStep has last undone.
	RedoStep() (restored string, err error)
	// CanRedo reports whether there is such a statement, and the run has not moved since.
	CanRedo() bool
}

// Stepper moves through a PLAY. Its steps are the operations of the schedule, each of which may
// take several steps of a Player. An operation that ends in a deadlock counts as two: one closes
// the cycle, and the next aborts the victim.
type Stepper interface {
	// Forward runs a step, or the rest of one. It reports false, and does nothing, unless a PLAY is
	// in flight or is part of the script's next step.
	Forward() bool
	// Play is Forward for automatic playback. In the middle of a step it reports false, so that the
	// caller plays the rest message by message.
	Play() bool
	// CanGoBack reports whether the last call that changed the cluster has run a step, or a part of
	// one.
	CanGoBack() bool
	// Back undoes that step. CanGoBack must be true.
	Back() error
}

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
	HasCommit bool   // a commit has been typed on this cluster
	IsRevisit bool   // the user has gone back into a commit, and has changed nothing since
	Warning   string // what a change would undo during a revisit, or ""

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
	switch st.Node.(type) {
	case lang.Deliver:
		// HELP lists DELIVER among the faults, but it only runs an event.
		return false
	case lang.KillClient, lang.RecoverService:
		// HELP lists these faults in other groups.
		return true
	}
	return lang.RowOf(st.Node).Group == lang.GroupFault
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
	case lang.Load, lang.Source:
		return true
	}
	return lang.RowOf(st.Node).Does.Has(lang.Renews)
}
