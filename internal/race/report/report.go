// Package report presents the findings of `conclave race`: as text, JSON and JUnit XML, and as a
// script for the dashboard.
package report

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/search"
	"conclave/util/text/phrase"
	"conclave/util/text/shellword"
)

// Kind classifies a finding.
type Kind string

// The kinds of finding. docs/reference/race.md defines them.
const (
	Race      Kind = "race"
	Fault     Kind = "fault"
	Invariant Kind = "invariant"
	Error     Kind = "error"
	Conflict  Kind = "conflict"
	Partial   Kind = "partial"
	Answer    Kind = "answer"
	Overwrite Kind = "overwrite"
	Queue     Kind = "queue"
	Order     Kind = "order"
)

// kinds lists all kinds. Those from the index firstWarning on are warnings.
var kinds = []Kind{Race, Fault, Invariant, Error, Conflict, Partial, Answer, Overwrite, Queue, Order}

const firstWarning = 3

// IsWarning reports whether the kind fails only with --strict or --fail-on.
func (k Kind) IsWarning() bool { return slices.Index(kinds, k) >= firstWarning }

// noun returns what one finding of the kind is called.
func (k Kind) noun() string {
	return string(k) + map[Kind]string{
		Invariant: " violation", Partial: " failure", Answer: " difference", Queue: " difference", Order: " difference",
	}[k]
}

// EventKind says what has happened to a request.
type EventKind uint8

// The kinds of event.
const (
	Runs    EventKind = iota // it is answered without waiting
	Waits                    // it waits for a lock
	Resumes                  // it is answered after waiting
)

// Event is an entry in the log of a run.
type Event struct {
	Kind     EventKind
	Request  *gate.Request
	Blockers search.Set // the commands that it waits for
	Fault    string     // the kind of the fault that has hit it, or ""
}

// Statements yields each statement of some events, with its event. One that waits comes twice.
func Statements(events []Event) iter.Seq2[Event, *gate.Statement] {
	return func(yield func(Event, *gate.Statement) bool) {
		for _, e := range events {
			for _, st := range e.Request.Statements {
				if !yield(e, st) {
					return
				}
			}
		}
	}
}

// HasFixedSnapshot reports whether one of some events is in a transaction above READ COMMITTED.
func HasFixedSnapshot(events []Event) bool {
	return slices.ContainsFunc(events, func(e Event) bool { return e.Request.HasFixedSnapshot() })
}

// Finding is a run that has gone wrong.
type Finding struct {
	identity
	Kind     Kind
	Schedule search.Schedule
	Run      int // the number of the run that has found it
	Events   []Event
	Changes  outcome.Changes
	// Difference compares the outcome with that of the serial order Nearest. For an invariant it
	// compares the rows with the initial state.
	Difference      outcome.Difference
	Nearest         search.Schedule
	IsByClaims      bool // instead, with the run in which workers take one job after another
	HasHiddenDamage bool // the run has written more rows than that one, or overwritten a varying value

	Command     int             // the command that has got an error or a fault, or whose answer differs
	Cause       *gate.Statement // for an error or a conflict, the statement after which the command has given up
	IsLost      bool            // after a fault, the rows are in an earlier state of the normal run
	IsUndone    bool            // after a fault, the command has committed a change, yet the rows are the initial ones
	IsRetried   bool            // after a fault, the command has repeated a statement on a table that it has changed
	IsSilent    bool            // after a fault, the answer is the normal one, apart from its data
	AlwaysFails bool            // the command fails even without a fault
	Commits     int             // the transactions that change rows in the normal run
	OtherFaults []string        // the other kinds of fault that have the same effect
	Invariant   string
	Opaque      outcome.Opaque // for an overwrite
	IsFork      bool           // the overwrite is the fork of a chain
	Cursor      outcome.Cursor // for a difference in the order of keys
}

// isHarmless reports whether the finding is a warning whose rows are known to be right. The answer of a retry is not
// one, since it can deny a change that has been committed.
func (f *Finding) isHarmless() bool {
	isLateRead := f.Kind == Answer && f.Schedule.Fault == ""
	return f.Kind == Conflict || f.Kind == Error || isLateRead
}

// Serial is what a command has done in a serial run.
type Serial struct {
	Command int
	Answer  outcome.Answer
	Stderr  string   // its end
	Tables  []string // that it has changed
	label   string   // of the command
}

// AnswerText returns the answer in at most width cells. If there is no output, it shows the last line of
// the standard error of a command that has failed.
func (s Serial) AnswerText(width int) string {
	text, code := oneLine(s.Answer.Stdout), ""
	if s.Answer.Code != 0 {
		stderr := strings.TrimSpace(s.Stderr)
		text = cmp.Or(text, oneLine(stderr[strings.LastIndexByte(stderr, '\n')+1:]))
		code = fmt.Sprintf(" (exit code %d)", s.Answer.Code)
	}
	return phrase.Cut(cmp.Or(text, "no output"), max(width-len(code), 10)) + code
}

// Search tells how far one of the searches has come.
type Search struct {
	Tried      int  // schedules
	Skipped    int  // schedules without a verdict
	IsFinished bool // no schedule is left
	IsBounded  bool // the bound on preemptions has excluded a schedule

	RemovedRows []RemovedRows // of the search for faults, at most one for each command
}

func (s *Search) isComplete() bool { return s == nil || s.IsFinished && s.Skipped == 0 }

// Report is the result of the searches on some commands.
type Report struct {
	Commands    []string
	Names       []string // of the commands, in a suite
	Invocation  []string // the arguments of a replay, but for --replay; quoted for a shell
	Preemptions int      // the bound
	NeedsWrite  bool     // there is no verdict if no command writes

	// Replay is the schedule of --replay, or nil, and Replayed is its run.
	Replay   *search.Schedule
	Replayed []Event
	// NumReplayFindings counts the findings of that run, which come first in Findings.
	NumReplayFindings int

	Races, Faults *Search // nil if it was not asked for, or if a finding of the replay has made it needless
	Runs          int
	Elapsed       time.Duration
	Serial        []Serial   // of all serial orders
	Findings      []*Finding // in the order of their discovery
	Ignored       map[outcome.Reason][]string
	Notes         []string
	Untested      []string // the titles of the commands that have always failed

	// These are for a part of a suite.
	Failure string // why there is no verdict, or ""
	Skipped string // why a pair is not raced, or ""
}

// Clear forgets what has been found, for a new start.
func (r *Report) Clear() {
	r.Replayed, r.Serial, r.Findings, r.Notes = nil, nil, nil, nil
	r.NumReplayFindings = 0
	for _, s := range []*Search{r.Races, r.Faults} {
		if s != nil {
			*s = Search{}
		}
	}
}

// EndsWithReplay reports whether the schedule of --replay has a finding that does not pass, so that no search follows.
func (r *Report) EndsWithReplay() bool { return r.Replay != nil && r.Races == nil && r.Faults == nil }

func (r *Report) isComplete() bool {
	haveSearchesEnded := r.Races.isComplete() && r.Faults.isComplete()
	return r.Failure == "" && r.Untested == nil && haveSearchesEnded
}

// Title returns the name of a command in a suite, and otherwise the command itself.
func (r *Report) Title(command int) string { return r.Titles()[command] }

// Titles returns the Title of each command.
func (r *Report) Titles() []string {
	if r.Names != nil {
		return r.Names
	}
	return r.Commands
}

// Label returns the name of a command in a suite, and otherwise its letter.
func (r *Report) Label(command int) string {
	if r.Names != nil {
		return r.Names[command]
	}
	return search.Name(command)
}

func (r *Report) name() string { return strings.Join(r.Titles(), " + ") }

// titles returns those of the commands that run in the finding.
func (f *Finding) titles() (all []string) {
	for command, title := range f.in.Titles() {
		if f.Schedule.Commands().Has(command) {
			all = append(all, title)
		}
	}
	return all
}

// replayWords returns the command that replays the finding, or nil if it cannot be quoted.
func (f *Finding) replayWords() []string {
	if !shellword.CanPaste(strings.Join(f.in.Invocation, " ")) {
		return nil
	}
	return append([]string{"conclave race --replay " + f.Schedule.String()}, f.in.Invocation...)
}
