package drive

import (
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/resultlog"
)

// This file keeps state.resultLog, which has a row for each final result of the transcript. The
// transcript holds whole results, and so only the latest few.

// maxRowBytes limits the statement, the answer and the detail of a row together.
const maxRowBytes = 400

// Results implements player.ResultLister.
func (p linePlayer) Results() resultlog.Log { return p.d.resultLog }

// FormatResult implements player.ResultLister.
func (linePlayer) FormatResult(r *session.Result) resultlog.Row {
	var row resultRow
	row.Session = sanitize(r.Session)
	// A client's SQL may have several lines, and be indented.
	words := strings.Fields(firstRunes(r.Statement, 2*maxRowBytes))
	row.Statement = sanitizeSentence(strings.Join(words, " "), maxDetailLen)
	row.Answer, row.status = answerOf(r)
	row.Detail = answerDetail(r)
	row.IsTrivial = r.Begun != nil || isPlainSuccess(r)
	if focus.IsPartOfTxn(r.Stmt) {
		row.Txn = r.Txn
	}
	return logRowOf(row, r)
}

func logRowOf(row resultRow, r *session.Result) resultlog.Row {
	logged := resultlog.Row{Result: row.Result, Status: row.status, IsFailure: r.Error != nil}
	logged.Tone = row.status.Tone()
	logged.Advice = ""
	// The statement and the detail share what the answer leaves. Either gets at least half of that.
	logged.Answer = cutToBytes(row.Answer, maxRowBytes/4)
	room := maxRowBytes - len(logged.Answer)
	logged.Statement = cutToBytes(row.Statement, max(room-len(row.Detail), room/2))
	logged.Detail = cutToBytes(row.Detail, room-len(logged.Statement))
	if focus.IsPartOfTxn(r.Stmt) {
		logged.TxnID = focus.ParseTxn(r.Txn)
	}
	return logged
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

// logResult adds a row for r, which is the last of the transcript.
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
	row := logRowOf(b.resultRow(r, isNew), r)
	if row.IsTrivial && r.Text != "" {
		// The text is not kept, and so not "shown above".
		row.Answer, _ = answerOf(r)
	}
	if row.Txn != "" && focus.ParseTxn(r.Session) != 0 {
		// The session is named like a transaction, as in a textbook's schedule.
		row.Txn = b.name(row.TxnID)
	}
	d.resultLog = d.resultLog.Add(&row, journalLen)
}
