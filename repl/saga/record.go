package saga

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// State is the state of a saga.
type State string

// The states. Undoing and Undone mean compensating and compensated.
const (
	Open    State = "open"
	Undoing State = "undoing"
	Stuck   State = "stuck"
	Done    State = "done"
	Undone  State = "undone"
)

// Over reports whether the saga has finished.
func (s State) Over() bool { return s != Open && s != Undoing && s != Stuck }

// Key returns the key that stores the record of a saga.
func Key(name string) string { return "saga/" + name }

// Record is the persistent state of a saga: a header line, and a line for each step.
//
//	open owner=alice turn=1 steps=2
//	1.1 dish/7 UNDO CPUT dish/7 ann free
//	1.2 mail/ann
//
// With a timeout, the header ends in "timeout=30s deadline=1m30s", and later perhaps in "expired".
// A long saga keeps its earlier steps in other keys (archive.go).
type Record struct {
	State    State // "" if no such saga has existed
	Owner    string
	Turn     int    // fencing token: how often the saga was begun or taken over
	Standing int    // the number of steps, from the first, that are committed and not compensated
	Steps    []Step // those that are not archived; WithAllSteps adds the others

	Timeout  time.Duration // of SAGA name TIMEOUT, or 0 if the saga has no deadline
	Deadline time.Duration // the virtual time at which it expires
	Expired  bool          // it was still open at the deadline, and so is compensated

	archived      int // the number of archived steps, which precede Steps
	archivedPivot int // the pivot, if it is one of them
}

// Step is a committed step.
type Step struct {
	ID    string // of its DO: the turn, and a sequence number within it
	Label string // its first key, shortened to one word
	Undo  string // the writes of its compensation, or ""
}

const headerFormat = "%s owner=%s turn=%d steps=%d"

// archiveFormat continues the header of a record that has archived steps.
const archiveFormat = " archived=%d pivot=%d"

// deadlineFormat continues the header of a record that has a deadline, and expiredMark follows it.
const (
	deadlineFormat = " timeout=%s deadline=%s"
	expiredMark    = " expired"
)

// Parse decodes a record, and reports whether value is one. "" is the zero Record.
func Parse(value string) (r Record, ok bool) {
	if value == "" {
		return r, true
	}
	lines := strings.Split(value, "\n")
	header := lines[0]
	_, err := fmt.Sscanf(header, headerFormat, &r.State, &r.Owner, &r.Turn, &r.Standing)
	if i := strings.Index(header, " archived="); i >= 0 && err == nil {
		_, err = fmt.Sscanf(header[i:], archiveFormat, &r.archived, &r.archivedPivot)
	}
	if i := strings.Index(header, " timeout="); i >= 0 && !r.parseDeadline(header[i:]) {
		return Record{}, false
	}
	for _, line := range lines[1:] {
		r.Steps = append(r.Steps, parseStep(line))
	}
	known := slices.Contains([]State{Open, Undoing, Stuck, Done, Undone}, r.State)
	if err != nil || !known || r.Standing < 0 || r.Standing > r.count() || !r.hasValidArchive() {
		return Record{}, false
	}
	return r, true
}

// parseDeadline decodes the end of a header, and reports whether it is valid.
func (r *Record) parseDeadline(text string) bool {
	var timeout, deadline string
	if _, err := fmt.Sscanf(text, deadlineFormat, &timeout, &deadline); err != nil {
		return false
	}
	var timeoutErr, deadlineErr error
	r.Timeout, timeoutErr = time.ParseDuration(timeout)
	r.Deadline, deadlineErr = time.ParseDuration(deadline)
	r.Expired = strings.HasSuffix(text, expiredMark)
	isInRange := r.Timeout > 0 && r.Timeout <= lang.MaxTime && r.Deadline >= 0
	return timeoutErr == nil && deadlineErr == nil && isInRange
}

// String returns the record as it is stored. Parse is its inverse.
func (r Record) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, headerFormat, r.State, r.Owner, r.Turn, r.Standing)
	if r.archived > 0 {
		fmt.Fprintf(&b, archiveFormat, r.archived, r.archivedPivot)
	}
	if r.Timeout > 0 {
		fmt.Fprintf(&b, deadlineFormat, r.Timeout, r.Deadline)
	}
	if r.Expired {
		b.WriteString(expiredMark)
	}
	for _, s := range r.Steps {
		b.WriteString("\n" + s.line())
	}
	return b.String()
}

// line encodes the step.
func (s Step) line() string {
	if s.Undo == "" {
		return s.ID + " " + s.Label
	}
	return s.ID + " " + s.Label + " UNDO " + s.Undo
}

func parseStep(line string) Step {
	id, rest, _ := strings.Cut(line, " ")
	label, undo, _ := strings.Cut(rest, " UNDO ")
	return Step{id, label, undo}
}

// count returns the number of committed steps, compensated or not.
func (r Record) count() int { return r.archived + len(r.Steps) }

// Pivot returns the number, from 1, of the first step that has no compensation, or 0. After that
// step the saga cannot be aborted.
func (r Record) Pivot() int {
	if r.archivedPivot > 0 {
		return r.archivedPivot
	}
	if i := slices.IndexFunc(r.Steps, func(s Step) bool { return s.Undo == "" }); i >= 0 {
		return r.archived + i + 1
	}
	return 0
}

// label returns the Label of a step with these writes: its first key, as one short word.
func label(writes lang.Writes) string {
	return phrase.Cut(strings.ReplaceAll(lang.Escape(writes.Keys()[0]), " ", "_"), 24)
}
