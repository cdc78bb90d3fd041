package fault

import "conclave/util/text/phrase"

// MaxReported is the number of findings of one kind that a report describes.
const MaxReported = 5

// Report is what the server prints at exit.
type Report struct {
	Totals   string // a line, and another if that leaves transactions out
	Warnings string // paragraphs, each after an empty line; or ""
}

// Report returns the report on all transactions so far.
func (in *Injector) Report() Report {
	in.mu.Lock()
	defer in.mu.Unlock()
	return Report{
		Totals:   in.totals.String() + "\n" + in.totals.describeScope(),
		Warnings: describeRepeats(in.duplicates.repeats) + describeUnfired(in.usage, in.totals),
	}
}

// Duplicates describes the possible duplicates since the latest Reset, as Report.Warnings does.
func (in *Injector) Duplicates() string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return describeRepeats(in.duplicates.repeats[in.duplicates.sinceReset:])
}

// totals counts what the clients have done since the server started.
type totals struct {
	commits, aborts, faults int
	hasTerminals            bool // some of the transactions were those of terminals
	hasUncounted            bool // see NoteUncounted
}

// NoteUncounted records that a statement such as PUT has run a transaction outside any terminal. The totals leave
// those out.
func (in *Injector) NoteUncounted() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.totals.hasUncounted = true
}

// describeScope returns a line that says what the totals count, or "" if they count every transaction.
func (t totals) describeScope() string {
	if !t.hasUncounted {
		return ""
	}
	return "These totals omit statements such as PUT from SQL clients or the dashboard.\n"
}

func (t *totals) count(o Outcome) {
	switch o {
	case Committed:
		t.commits++
	case Aborted:
		t.aborts++
	}
}

func (t totals) String() string {
	return phrase.Count(t.commits, "commit") + ", " + phrase.Count(t.aborts, "abort") + ", " +
		phrase.Count(t.faults, "fault")
}
