package repl

import (
	"strings"

	"conclave/engine/errcode"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/ascii"
	"conclave/util/text/lazy"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// Printer formats results. Text is for people and JSON for programs.
type Printer interface {
	// Append appends the lines for r to dst, each ending in a newline, and returns the slice.
	Append(dst []byte, r *session.Result) []byte
}

// Text formats results for people. Each line has a label, a sentence, and right-aligned notes:
//
//	ok            T3 began at 5, n1 coordinates            new session alice
//
// The labels form a column, so errors are easy to spot.
type Text struct {
	Style  Style
	Width  func() int // returns the screen width; nil means defaultWidth
	Timing bool       // set by TIMING ON
	tight  bool       // separate table columns by one space instead of two

	// IsASCII prints pictures with ASCII characters.
	IsASCII bool
	// IsLinear prints pictures and tables as sentences, for screen readers.
	IsLinear bool
	// captionHeading is the caption that may head a table of captions. It is kept only in linear mode.
	captionHeading []captionCell
}

// NewText returns a printer without colour, in the form that the environment asks for.
func NewText(lookup func(string) (string, bool)) *Text {
	isASCII, _ := ascii.Setting(lookup)
	return &Text{IsASCII: isASCII, IsLinear: linear.IsRequested(lookup)}
}

const (
	sentenceColumn = 14  // the column at which the sentence starts
	defaultWidth   = 80  // used when the output is not a terminal
	rightEdge      = 100 // notes are aligned no further right than this
)

// label is the styled word at the start of a line.
type label struct {
	style textStyle
	text  string
}

// Append appends the lines for r to dst.
func (t *Text) Append(dst []byte, r *session.Result) []byte {
	if t.IsLinear {
		r = inWords(r)
	}
	if t.IsASCII {
		r = withASCIISymbols(r)
	}
	if hasWarningsFirst(r) {
		return t.appendResult(append(t.appendWarnings(dst, r), '\n'), r)
	}
	return t.appendWarnings(t.appendResult(dst, r), r)
}

func (t *Text) appendResult(dst []byte, r *session.Result) []byte {
	if tm, ok := r.Stmt.(lang.Timing); ok && r.Status == session.OK {
		t.Timing = tm.On
	}
	if isOfPlay(r) {
		return t.appendPlay(dst, r)
	}
	if r.Resumed {
		head := lang.Escape(r.Session + ": " + r.Statement)
		dst = t.appendLine(dst, label{accent, "resumed"}, head, nil)
	} else if r.By != "" {
		head := lang.Escape(r.Session + ": " + r.Statement)
		cause := "at " + r.Time.String()
		if r.By == result.ByService && r.Subject != "" {
			cause = "for " + lang.Escape(r.Subject)
		}
		dst = t.appendLine(dst, label{accent, string(r.By)}, head, []string{cause})
	}
	switch r.Status {
	case session.Failed:
		return t.appendError(dst, r)
	case session.Waiting:
		text := diagnosis.Wait(*r.WaitsFor)
		if (r.WaitsFor.Reason == view.WaitLock || r.WaitsFor.Reason == view.WaitRetry) && len(r.Told) > 0 {
			text = r.Told[0] // it names every blocker, or the repair
		}
		return t.appendLine(dst, label{amber, "waiting"}, text, t.notesFor(r))
	default:
		return t.appendSuccess(dst, r)
	}
}

// appendSuccess appends the result of a statement that succeeded.
func (t *Text) appendSuccess(dst []byte, r *session.Result) []byte {
	notes := t.notesFor(r)
	switch stmt := r.Stmt.(type) {
	case lang.Say:
		if t.IsLinear {
			return t.appendCaption(dst, t.wordCaption(stmt.Text), notes)
		}
		return t.appendCaption(dst, stmt.Text, notes)
	case lang.Ask:
		return t.appendQuestion(dst, stmt, notes)
	case lang.Status:
		return t.appendStatus(dst, r, notes)
	case lang.Expect:
		return t.appendSummaryLine(dst, label{dim, "ok"}, r, notes)
	case lang.Schedule:
		return t.appendBlock(append(t.appendTable(t.appendNotes(dst, notes), r.Rows), '\n'), r.Text)
	case lang.Changes:
		return t.appendBlock(t.appendTable(t.appendNotes(dst, notes), r.Rows), r.Text)
	case lang.Score:
		return t.appendParagraphs(t.appendTable(t.appendNotes(dst, notes), r.Rows), r.Text)
	case lang.SagaEnd:
		return t.appendSummaryLine(dst, label{green, "committed"}, r, notes)
	case lang.Rebalance, lang.RemoveNode:
		dst = t.appendSummaryLine(dst, label{green, "ok"}, r, notes)
		if r.Rows == nil || len(r.Rows.Rows) == 0 {
			return dst
		}
		return t.appendTable(dst, r.Rows)
	case lang.Compare:
		return t.appendComparison(t.appendNotes(dst, notes), r)
	case lang.Wal:
		// As in a comparison, the columns move closer together if the table then fits the screen.
		if r.Rows != nil && !t.IsLinear && !t.fits(r.Rows, false) && t.fits(r.Rows, true) {
			return (&Text{Style: t.Style, tight: true}).appendTable(t.appendNotes(dst, notes), r.Rows)
		}
	case lang.Why:
		return t.appendParagraphs(t.appendNotes(dst, notes), r.Text)
	}
	switch {
	case r.Text != "":
		return t.appendBlock(t.appendNotes(dst, notes), r.Text)
	case r.Became != nil:
		return t.appendSQLResult(dst, r, notes)
	case r.Rows != nil:
		return t.appendTable(t.appendNotes(dst, notes), r.Rows)
	case r.Pairs != nil:
		return t.appendPairs(dst, r, notes)
	case r.HasValue:
		return t.appendSummaryLine(dst, valueLabel(r.Value), r, notes)
	case r.Outcome == "committed":
		head := commitSummary(r.CommitTS, r.Phases, r.Participants)
		return t.appendSentence(dst, green, head, notes)
	case r.Outcome == "rolledback" && r.Torn():
		return t.appendSummaryLine(dst, label{red, "partly rolled back"}, r, notes)
	case r.Outcome == "rolledback":
		return t.appendSummaryLine(dst, label{plain, "rolled back"}, r, notes)
	}
	return t.appendOK(dst, r, notes)
}

// appendOK appends a result that has no value, rows or text: "ok", its details, and the commit that the statement
// has made by itself.
func (t *Text) appendOK(dst []byte, r *session.Result, notes []string) []byte {
	dst = t.appendSummaryLine(dst, label{green, "ok"}, r, notes)
	for i, detail := range r.Told {
		if i > 0 {
			dst = t.appendDetail(dst, lang.Escape(detail))
		}
	}
	if _, isSpread := r.Stmt.(lang.Spread); isSpread && r.Auto.CommitTS != 0 {
		return t.appendDetail(dst, r.Subject+" "+commitSummary(r.Auto.CommitTS, r.Auto.Phases, r.Auto.Participants))
	}
	_, isDo := r.Stmt.(lang.Do)
	reportsCommit := r.Imported != nil || (isDo && r.Told != nil)
	if reportsCommit && r.Auto.CommitTS != 0 {
		summary := commitSummary(r.Auto.CommitTS, r.Auto.Phases, r.Auto.Participants)
		dst = t.appendDetail(dst, r.Txn+" "+summary)
	}
	return dst
}

// appendDetail appends a sentence below the previous one, in the sentence column. Leading spaces in
// detail indent it further.
func (t *Text) appendDetail(dst []byte, detail string) []byte {
	trimmed := strings.TrimLeft(detail, " ")
	start := sentenceColumn + len(detail) - len(trimmed)
	parts := []string{trimmed}
	if available := max(t.width()-start, 20); phrase.Width(trimmed) > available {
		parts = phrase.Wrap(trimmed, available)
	}
	for _, part := range parts {
		dst = append(append(pad(dst, "", start), part...), '\n')
	}
	return dst
}

// Paragraphs returns the text of a WHY as the prompt prints it on a screen of the given width.
func Paragraphs(text string, width int) string {
	t := Text{Width: func() int { return width }}
	return string(t.appendParagraphs(nil, text))
}

// appendParagraphs appends each line of text, wrapped to the screen.
func (t *Text) appendParagraphs(dst []byte, text string) []byte {
	for paragraph := range strings.SplitSeq(text, "\n") {
		number := stepNumber().FindString(paragraph)
		indent := number
		for _, line := range phrase.Wrap(lang.Escape(paragraph[len(number):]), t.width()-len(number)) {
			dst = append(append(append(dst, indent...), line...), '\n')
			indent = strings.Repeat(" ", len(number))
		}
	}
	return dst
}

// stepNumber matches the number of a step of WHY, below which its further lines are indented.
var stepNumber = lazy.Regexp(`^[1-9][0-9]?\. `)

// appendError appends an error: its code, its message, and the advice on a separate line. For a
// failed COMMIT it adds the participants' votes.
func (t *Text) appendError(dst []byte, r *session.Result) []byte {
	e := r.Error
	if e == nil {
		e = &session.Error{Code: "ERROR"}
	}
	if len(r.Anomalies) > 0 {
		return t.appendAnomalies(dst, r)
	}
	// The report begins with the violation, so the error follows it, and does not repeat the message.
	if _, isExplore := r.Stmt.(lang.Explore); isExplore && e.Code == errcode.Anomaly {
		return t.appendLine(t.appendBlock(dst, r.Text), label{red, e.Code}, "there is a counterexample", t.notesFor(r))
	}
	advice := e.Advice
	// A mere RECOVER is short, and continues the sentence on the node that is down.
	if result.DiagnosisOf(e).Plan.IsOnlyRecovery() {
		advice = strings.TrimSpace(strings.TrimPrefix(advice, result.DiagnosisOf(e).Text()))
	}
	message := strings.TrimSpace(strings.TrimSuffix(e.Message, advice))
	dst = t.appendLine(dst, label{red, e.Code}, lang.Escape(message), t.notesFor(r))
	// After a colon, the advice is a command to paste, which a line break would split.
	if isCommand := strings.HasSuffix(message, ":"); isCommand {
		dst = t.appendBlock(dst, advice)
	} else if advice != "" {
		dst = t.appendDetail(dst, lang.Escape(advice))
	}
	if r.Outcome == "committed" {
		return t.appendDetail(dst, commitSummary(r.CommitTS, r.Phases, r.Participants))
	}
	if r.Phases == 1 && len(r.Participants) > 1 {
		dst = t.appendDetail(dst, "Without a protocol: "+formatParts(r.Participants)+".")
	} else if hasReceivedVote(r) {
		dst = t.appendDetail(dst, "Votes received: "+formatVotes(r.Participants)+".")
	}
	if r.Text != "" {
		dst = t.appendBlock(dst, r.Text)
	}
	if r.Rows != nil && r.Load == nil {
		dst = t.appendTable(dst, r.Rows)
	}
	return dst
}

// appendStatus appends a transaction's outcome and its log records.
func (t *Text) appendStatus(dst []byte, r *session.Result, notes []string) []byte {
	head, style := r.Outcome, plain
	switch r.Outcome {
	case "committed":
		style = green
		if r.CommitTS != 0 {
			head += " " + timestamp.Format(r.CommitTS)
		}
	case "indoubt":
		head, style = "in doubt", amber
	case "unknown":
		style = amber
	case "partial":
		style = red
	}
	detail := lang.Escape(r.Subject)
	if r.HasPhases && r.CommitTS != 0 {
		detail += phasesSummary(r.Phases, r.Participants)
	}
	dst = t.appendLine(dst, label{style, head}, strings.TrimSpace(detail), notes)
	if r.Rows != nil && len(r.Rows.Rows) > 0 {
		dst = t.appendTable(dst, r.Rows)
	}
	return dst
}

// appendPairs appends the keys and values of a SCAN in two columns.
func (t *Text) appendPairs(dst []byte, r *session.Result, notes []string) []byte {
	if len(r.Pairs) == 0 {
		return t.appendLine(dst, label{dim, "EMPTY"}, describeEmpty(r.Stmt), notes)
	}
	dst = t.appendNotes(dst, notes)
	if t.IsLinear {
		return appendPairsAsSentences(dst, r.Pairs)
	}
	limit := 0
	for _, p := range r.Pairs {
		limit = max(limit, min(phrase.Width(quoteData(p.Key)), maxColumnWidth))
	}
	for _, p := range r.Pairs {
		key := quoteData(p.Key)
		dst = pad(append(dst, key...), key, limit)
		dst = append(dst, "  "...)
		dst = append(append(dst, quoteData(p.Value)...), '\n')
	}
	return dst
}

// appendCaption appends the text of a SAY, indented to set it apart from results. It is wrapped
// only if it does not fit, since it may be part of a drawing.
func (t *Text) appendCaption(dst []byte, text string, notes []string) []byte {
	lines := []string{lang.Escape(text)}
	if phrase.Width(lines[0]) > t.width()-4 {
		lines = phrase.Wrap(lines[0], t.width()-4)
	}
	for _, line := range lines {
		if line != "" {
			dst = append(dst, "  "...)
		}
		dst = append(t.Style.paint(dst, bold, line), '\n')
	}
	return t.appendNotes(dst, notes)
}

// appendBlock appends preformatted text.
func (t *Text) appendBlock(dst []byte, text string) []byte {
	for line := range strings.Lines(text) {
		dst = append(dst, lang.Escape(strings.TrimRight(line, "\n"))...)
		dst = append(dst, '\n')
	}
	return dst
}

// notesFor returns the notes to print to the right of r.
func (t *Text) notesFor(r *session.Result) []string {
	var notes []string
	if c := r.Cost; c != (result.Cost{}) && r.Outcome == "committed" {
		notes = append(notes, phrase.Count(c.Messages, "message")+", "+
			phrase.Count(c.Records, "log record"))
	}
	for _, n := range r.Notes {
		notes = append(notes, lang.Escape(n))
	}
	if t.Timing {
		notes = append(notes, "t "+r.Time.String())
	}
	return notes
}

func (t *Text) width() int {
	if t.Width == nil {
		return defaultWidth
	}
	return max(t.Width(), 20)
}

// appendSQLResult appends the result of an SQL statement, with a note of the key-value operations
// that it was translated into.
func (t *Text) appendSQLResult(dst []byte, r *session.Result, notes []string) []byte {
	if operations := r.Became.String(); operations != "" {
		notes = append(notes, operations)
	}
	if r.Rows != nil {
		n := len(r.Rows.Rows)
		if n == 0 {
			return t.appendLine(dst, label{dim, "(no rows)"}, "", notes)
		}
		count := label{dim, "(1 row)"}
		if n > 1 {
			count.text = "(" + phrase.Count(n, "row") + ")"
		}
		return t.appendLine(t.appendTable(dst, r.Rows), count, "", notes)
	}
	if len(r.Told) == 0 { // SET CONSTRAINTS and DISCARD ALL have no summary
		return t.appendLine(dst, label{green, "ok"}, lang.Escape(r.Statement), notes)
	}
	summary := lang.Escape(r.Told[0])
	if r.HasValue {
		summary = r.Value.S + " " + summary
	}
	dst = t.appendLine(dst, label{green, "ok"}, summary, notes)
	for _, detail := range r.Told[1:] {
		dst = t.appendDetail(dst, lang.Escape(detail))
	}
	if a := r.Auto; a.CommitTS != 0 {
		dst = t.appendDetail(dst, r.Txn+" "+commitSummary(a.CommitTS, a.Phases, a.Participants))
	}
	return dst
}
