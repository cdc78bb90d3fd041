package drive

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/resultlog"
	"conclave/tui/internal/scene"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// This file keeps state.resultLog, which has a row for each final result of the transcript. The
// transcript holds whole results, and so only the latest few.

// maxRowBytes limits the statement, the answer and the detail of a row together.
const maxRowBytes = 400

// Results returns the results that have not been undone, and that no script hides.
func (p Player) Results() resultlog.Log { return p.d.resultLog }

// FormatResult returns the row of a statement that a server's client has run.
func FormatResult(r *session.Result) resultlog.Row {
	var row scene.Result
	row.Session = sanitize(r.Session)
	// A client's SQL may have several lines, and be indented.
	head := firstRunes(r.Statement, 2*maxRowBytes)
	words := strings.Fields(head)
	row.Statement = sanitizeSentence(strings.Join(words, " "), maxRowBytes)
	row.Answer, row.Status = answerOf(r)
	row.Detail = answerDetail(r)
	row.IsTrivial = r.Begun != nil || isPlainSuccess(r)
	if focus.IsPartOfTxn(r.Stmt) {
		row.Txn = r.Txn
	}
	logged := logRowOf(row, r)
	logged.IsCut = logged.IsCut || len(head) < len(r.Statement)
	return logged
}

// DescribeIfLost gives the outcome of a transaction of which the trace has no event, and says how
// to keep more events. It returns nil for any other transaction.
func (p Player) DescribeIfLost(txn uint64) (sentences []string) {
	c := p.d.sess.Cluster()
	if slices.ContainsFunc(c.TraceOf(txn), func(e engine.TraceView) bool { return e.Txn == txn }) {
		return nil
	}
	// The logs and the nodes still know the outcome.
	status, _ := c.Status(txn)
	name := phrase.Txn(txn)
	return []string{
		name + " " + describeOutcome(&status) + ".",
		"The trace no longer has " + name + ", because it keeps only the latest events.",
		"SET trace keeps more events.",
	}
}

func describeOutcome(s *engine.StatusView) string {
	switch {
	case s.Split:
		return "committed on some participants only"
	case s.Outcome == view.OutcomeCommitted && s.CommitTS != 0:
		return "committed " + timestamp.Format(s.CommitTS)
	case s.Outcome == view.OutcomeCommitted, s.Outcome == view.OutcomeAborted:
		return s.Outcome
	case s.Outcome == view.OutcomeInDoubt:
		return "is in doubt"
	case s.Outcome == view.OutcomeActive:
		return "is unfinished"
	}
	return "has no known outcome"
}

func logRowOf(row scene.Result, r *session.Result) resultlog.Row {
	logged := resultlog.Row{Result: row, IsFailure: r.Error != nil}
	logged.Tone = row.Status.Tone()
	logged.Advice = ""
	if data := dataOf(r); data != "" {
		// The row may add words to the answer, such as ", after waiting".
		short, _ := answerOf(r)
		logged.Answer = strings.Replace(row.Answer, short, data, 1)
	}
	// A statement or an answer that was cut to maxRowBytes before is still too long here.
	isTooLong := len(logged.Statement)+len(logged.Answer)+len(logged.Detail) > maxRowBytes
	logged.IsCut = isTooLong || (row.Detail != "" && isDetailCut(r))
	shareBytes(maxRowBytes, &logged.Statement, &logged.Answer, &logged.Detail)
	if focus.IsPartOfTxn(r.Stmt) {
		logged.TxnID = focus.ParseTxn(r.Txn)
	}
	return logged
}

// isDetailCut reports whether answerDetail omits a part of its sentence.
func isDetailCut(r *session.Result) bool {
	switch {
	case r.Error != nil:
		return isSentenceCut(r.Error.Message, maxErrorLen)
	case isSQL(r):
		return isSentenceCut(r.Became.String(), maxDetailLen)
	}
	return len(r.Told) > 0 && isSentenceCut(r.Told[0], maxDetailLen)
}

// dataOf returns the values that r has read, as far as a row can hold them, or "" if its answer is
// no data. answerOf cuts them to the width of the main screen.
func dataOf(r *session.Result) string {
	switch {
	case r.Error != nil, isPlayResult(r), isScheduleAnalysis(r), isSQL(r) && r.HasValue:
		return ""
	case isSQL(r) && r.Rows != nil && len(r.Rows.Rows) == 1:
		return sanitizeTo(kvtext.Requote(r.Selected(1)), maxRowBytes)
	case r.HasValue && !r.Value.Null:
		return formatDataTo(r.Value.S, maxRowBytes)
	}
	var pairs []string
	for i, size := 0, 0; i < len(r.Pairs) && size <= maxRowBytes; i++ {
		pairs = append(pairs, formatData(r.Pairs[i].Key)+"="+formatDataTo(r.Pairs[i].Value, maxRowBytes))
		size += len(pairs[i])
	}
	return strings.Join(pairs, " ")
}

// shareBytes cuts texts to n bytes in all. Each gets an equal share, and the longer ones share what
// the shorter ones leave.
func shareBytes(n int, texts ...*string) {
	slices.SortStableFunc(texts, func(a, b *string) int { return len(*a) - len(*b) })
	for i, text := range texts {
		*text = cutToBytes(*text, n/(len(texts)-i))
		n -= len(*text)
	}
}

// cutToBytes returns at most n bytes of text, including an ellipsis if it is cut.
func cutToBytes(text string, n int) string {
	const ellipsis = "…"
	if len(text) <= n {
		return text
	}
	return strings.ToValidUTF8(text[:n-len(ellipsis)], "") + ellipsis
}

// trackClusterInLog applies a BACK or a new cluster to the log. journalLen is the length of the
// journal after r.
func (d *Driver) trackClusterInLog(r *session.Result, journalLen int) {
	switch {
	case r.Error != nil:
	case isA[lang.Back](r.Stmt):
		d.resultLog = d.resultLog.Truncate(journalLen)
	case replacesCluster(r.Stmt):
		d.resultLog = d.resultLog.StartCluster(journalLen)
	}
}

// isFailedExpectation reports whether r is an EXPECT that has failed, and that the list may show.
// After the user has intervened, the expectations of the script need not hold.
func (d *Driver) isFailedExpectation(r *session.Result) bool {
	if !isA[lang.Expect](r.Stmt) || r.Error == nil {
		return false
	}
	isOfScript := r.File == d.script.Name && r.File != ""
	return !isOfScript || (!d.intervened && !d.script.isLineHidden(r.Line))
}

// logResult adds a row for r. If r has resumed, it is the last of the transcript.
func (d *Driver) logResult(r *session.Result, journalLen int) {
	if r.Status == session.Waiting || d.isRunningHidden {
		return
	}
	b := &sceneBuilder{driver: d, c: d.sess.Cluster()}
	if r.Resumed {
		// The trace tells whether another transaction has blocked the statement.
		b = d.newSceneBuilder(Room{})
	}
	// The list has no divider or picture that would explain a result.
	b.subject = &subject{txnModel: b.model(0)}
	const isNew = false
	shown := b.resultRow(r, isNew)
	if !isPlayResult(r) && !isScheduleAnalysis(r) && !isScheduleStep(r) {
		// The main screen keeps less of a statement. Those of a schedule have a short form.
		shown.Statement = sanitizeSentence(strings.ReplaceAll(r.Statement, "\n", " "), maxRowBytes)
	}
	row := logRowOf(shown, r)
	if row.Txn != "" && focus.ParseTxn(r.Session) != 0 {
		// The session is named like a transaction, as in a textbook's schedule.
		row.Txn = b.name(row.TxnID)
	}
	d.resultLog = d.resultLog.Add(&row, journalLen)
}
