package drive

import (
	"cmp"
	"fmt"
	"slices"
	"unicode/utf8"

	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
)

// A result that needs more than a line is shown as a table in the picture's place. Its rows may
// already be on the screen, as the keys, locks and records of the cards, or as the arrows of
// messages in the picture. If all of them are, the screen can highlight them there, and omit the
// table. A mark identifies a row for that purpose.

const (
	typedFile     = "-" // the file name of the statements that the user types
	maxTranscript = 24  // the most results, and the most tables, that a transcript holds
)

// transcript holds the latest results. It is part of the driver's state, so going back restores the
// screen of a step. A step that only shows a caption leaves it unchanged.
type transcript struct {
	recentResults []*session.Result // oldest first
	// isFromPrompt means that recentResults are those of the plain prompt, and no step has run since.
	isFromPrompt bool
	// numStepResults counts the results of the latest step. It may exceed len(recentResults).
	numStepResults int
	// stepStart is the sequence number of that step's first trace event.
	stepStart uint64
	// latestStmtStart is that of the step's last statement. It is 0 if the step has only run RUN.
	latestStmtStart uint64
	// The trace events before firstUnhiddenSeq are not shown, because the script hides them.
	firstUnhiddenSeq uint64
	// tables has the results that are shown as tables.
	tables []*session.Result
	// tableRowMarks has the marks of the rows of all tables, or is nil unless every table has
	// marks.
	tableRowMarks      []scene.Mark
	isDiagramRequested bool // a DIAGRAM statement has asked for the sequence diagram
	stepHasRunLoad     bool // the latest step has run a LOAD
}

func (t *transcript) closeTables() { t.tables, t.tableRowMarks = nil, nil }

// maybeBeginStep starts the transcript of a new "latest step" before the first statement of an
// action. It keeps the earlier results, but not their tables.
func (d *Driver) maybeBeginStep() {
	if d.needsNewStep {
		d.needsNewStep = false
		d.transcript = transcript{
			recentResults:    d.recentResults,
			stepStart:        d.nextSeq(),
			firstUnhiddenSeq: d.firstUnhiddenSeq,
		}
	}
}

// adoptResults makes the results of the plain prompt those of earlier steps. journalLens has the
// length of the journal after each, as far as it is known.
func (d *Driver) adoptResults(results []session.Result, journalLens []int) {
	for i := range results {
		journalLen := 0
		if i < len(journalLens) {
			journalLen = journalLens[i]
		}
		d.transcribe(&results[i], journalLen)
	}
	d.transcript = transcript{recentResults: d.recentResults, isFromPrompt: len(d.recentResults) > 0}
}

// transcribe adds a result to the transcript and to the result log. journalLen is the length of the
// journal after it.
func (d *Driver) transcribe(r *session.Result, journalLen int) {
	d.trackClusterInLog(r, journalLen)
	isTyped := r.File == typedFile
	switchesSession := isA[lang.Use](r.Stmt) && r.Error == nil
	isTypedError := isTyped && r.Error != nil
	switch {
	case isNarration(r.Stmt) && !isTypedError:
		// SAY, PAUSE, ASK and EXPECT have no result to show. An alarm reports an EXPECT that has failed.
		if d.isFailedExpectation(r) {
			d.logResult(r, journalLen)
		}
		return
	case switchesSession && !isTyped:
		// Every row names its session anyway.
		return
	case d.script.isRecordedResult(r):
		return
	case isBackOrNewCluster(r):
		d.transcript = transcript{stepStart: d.nextSeq()}
	case !isInspection(r.Stmt) && d.tableRowMarks != nil:
		// The statement may change the rows that the marks identify.
		d.closeTables()
	}
	n := len(d.recentResults)
	followsStepTimer := d.numStepResults > 0 && n > 0 &&
		isA[lang.StepTimer](d.recentResults[n-1].Stmt)
	if isTyped && isA[lang.StepTimer](r.Stmt) && followsStepTimer {
		// An election takes many STEP TIMER statements, and one row is enough.
		return
	}
	kept := *r
	// A syntax error may have no statement to show, only the typed line.
	if bad, isInvalid := r.Stmt.(lang.Invalid); isInvalid {
		kept.Statement = cmp.Or(r.Statement, d.typedText, bad.Err.Text)
	}
	d.rewordBusy(&kept)
	d.inheritWarnings(&kept)
	d.markIntervention(&kept)
	d.explainEmptyDiagram(&kept)
	d.countMessagesOfCommit(&kept)
	d.recentResults = appendResult(d.recentResults, &kept)
	d.logResult(&kept, journalLen)
	d.numStepResults++
	d.stepHasRunLoad = d.stepHasRunLoad || r.Load != nil
	// The chart of a LOAD is drawn as the picture, which no table may cover.
	isPicture := r.Load != nil
	switch st := r.Stmt.(type) {
	case lang.Diagram:
		// r.Subject is what DIAGRAM has drawn: "T4", or a range.
		isOfTxn := focus.ParseTxn(r.Subject) != 0
		// With a File, the diagram is written there instead.
		isPicture = r.Error == nil && st.File == "" && isOfTxn && !isEmptyDiagram(&kept)
		d.isDiagramRequested = isPicture
	case lang.Raft, lang.Timeline:
		// Text is the drawing, if there was anything to draw.
		isPicture = r.Text != ""
	}
	if isPicture {
		d.closeTables()
		if r.Load == nil && isTyped {
			// The chart of an earlier LOAD would cover the picture.
			d.chart = nil
		}
	} else if isTableResult(r) {
		d.addTable(&kept)
	}
}

// explainEmptyDiagram replaces the drawing of a DIAGRAM by the outcome of its transaction, if the trace
// has lost that transaction.
func (d *Driver) explainEmptyDiagram(r *session.Result) {
	if !isA[lang.Diagram](r.Stmt) || r.Text == "" || focus.ParseTxn(r.Subject) == 0 {
		return
	}
	if sentences := (Player{d}).DescribeIfLost(focus.ParseTxn(r.Subject)); sentences != nil {
		r.Text = ""
		r.Told = sentences
	}
}

// addTable shows a result as a table, after those that are shown.
func (d *Driver) addTable(r *session.Result) {
	marks := marksOf(r)
	// Marks need a caption that points to them.
	isExplained := r.File != typedFile && d.script.hasCaptions
	hasUnmarkedTable := len(d.tables) > 0 && d.tableRowMarks == nil
	if marks != nil && isExplained && !hasUnmarkedTable {
		d.tableRowMarks = slices.Concat(d.tableRowMarks, marks)
	} else {
		d.tableRowMarks = nil
	}
	d.tables = appendResult(d.tables, r)
}

// appendResult returns the last maxTranscript of results and r. It copies them, because undo
// entries share them.
func appendResult(results []*session.Result, r *session.Result) []*session.Result {
	return lastN(append(slices.Clip(results), r), maxTranscript)
}

func isBackOrNewCluster(r *session.Result) bool {
	return r.Error == nil && (lang.ReplaysRun(r.Stmt) || replacesCluster(r.Stmt))
}

// rewordBusy rewrites the error of a statement whose session is busy with one that the user has
// paused. The new message names the key that resumes it.
func (d *Driver) rewordBusy(r *session.Result) {
	if r.Error == nil || r.Error.Code != errcode.Busy || !d.active.isPromptLineOrClock() {
		return
	}
	if c := d.client(r.Session); len(c.Waits) > 0 && c.Waits[0].For.Reason == view.WaitStep {
		r.Error = &result.Error{
			Code:    errcode.Busy,
			Message: c.Waits[0].Statement + " is paused: space resumes it.",
		}
	}
}

// markIntervention adds a suffix such as "(during COMMIT)" to a fault that is typed in the middle
// of a statement. The fault's row precedes that of the statement, and would otherwise read as if
// the fault had come first.
func (d *Driver) markIntervention(r *session.Result) {
	if d.active == nil || d.active.is(clockStmt) || IsFault(d.active.st) {
		// The clock has no row, and if the active statement is a fault itself, it has already
		// struck.
		return
	}
	// DELIVER counts too, because it reorders messages.
	disturbs := IsFault(lang.Statement{Node: r.Stmt}) || isA[lang.Deliver](r.Stmt)
	if disturbs && r.File == typedFile && r.Error == nil {
		r.Statement += " (during " + lang.Keyword(d.active.st.Node) + ")"
	}
}

// isTableResult reports whether a result has more to show than fits beside its statement.
func isTableResult(r *session.Result) bool {
	switch r.Stmt.(type) {
	case lang.Step, lang.StepTimer, lang.StepPoint, lang.Run, lang.Advance, lang.Back, lang.Spread:
		// The picture shows their effect.
		return false
	case lang.Recover:
		// The node's card reports what recovery has found.
		return false
	case lang.KillClient:
		// The client's saga or transaction stays in view, and the notice says what becomes of it.
		return false
	case play.Stmt:
		// The schedule is in view.
		return false
	}
	hasRows := r.Rows != nil && len(r.Rows.Rows) > 0
	if r.Text != "" || len(r.Anomalies) > 0 || hasRows {
		return true
	}
	hasLongPairs := utf8.RuneCountInString(formatPairs(r.Pairs)) > maxTextLen
	hasLongValue := r.HasValue &&
		utf8.RuneCountInString(formatDataTo(r.Value.S, maxTextLen+1)) > maxTextLen
	// Told holds the sentences in which a statement reports what it did. In a script, the caption
	// says that.
	hasSeveralSentences := len(r.Told) > 1 && r.File == typedFile
	return hasLongPairs || hasLongValue || hasSeveralSentences
}

// marksOf identifies the rows of a result among the cards and arrows. It returns nil if they do not
// show that kind of result, or could not show so many rows.
func marksOf(r *session.Result) (marks []scene.Mark) {
	const maxRows = 24
	// The column identifies a row on its node.
	kind, column := scene.MarkKey, "key"
	switch r.Stmt.(type) {
	case lang.Versions:
	case lang.Locks:
		kind = scene.MarkLock
	case lang.Wal:
		kind, column = scene.MarkRecord, "lsn"
	case lang.Messages:
		kind, column = scene.MarkMessage, "message"
	default:
		return nil
	}
	if r.Rows == nil || len(r.Rows.Rows) > maxRows {
		return nil
	}
	for _, row := range r.Rows.Rows {
		m := scene.Mark{Kind: kind}
		for i, c := range r.Rows.Columns {
			switch {
			case c.Name == "node":
				m.Node = row[i].S
			case c.Name == column && c.Kind == result.Number:
				m.Name = fmt.Sprint(row[i].N)
			case c.Name == column:
				m.Name = formatData(row[i].S)
			}
		}
		marks = append(marks, m)
	}
	return marks
}
