package session

import (
	"slices"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
)

// recording is the script that SAVE writes for a run on an external store. SAVE normally
// obtains the results by replaying the journal, the list of statements run. A run on an external
// store cannot be replayed, so its results are recorded as they arrive.
type recording struct {
	script      scriptWriter
	interrupted *client // a session whose transaction was interrupted and is not yet ended
}

// begin is called before a statement runs on an external store. It first emits the results that
// arrived since the last statement, because real time passes in between. The caller passes the
// statement's results to capture, and then calls done.
func (rec *recording) begin(
	s *Sessions, st lang.Statement, emit func(*Result),
) (capture func(*Result), done func()) {
	var results []Result
	capture = func(r *Result) {
		results = append(results, *r)
		emit(r)
	}
	// An EXPECT that does not need the blocked statement's result must see the last result as it is.
	if s.external.waits.awaitBefore(st) || !journal.TraitsOf(st.Node).Has(journal.Expect) {
		s.deliverResumed(capture)
		rec.script.writeResumed(results, true)
		results = nil
	}
	isNewSession := st.Session != "" && !s.clients.has(st.Session)
	numWritten := rec.script.statements
	ensureSession := func() { // a later AWAIT may name it, even if this statement is omitted
		if isNewSession && rec.script.statements == numWritten {
			rec.script.write(sessionOpening(st.Session), nil)
		}
	}
	switch st.Node.(type) {
	case lang.Source, lang.Lesson:
		ensureSession()
		return emit, func() {} // the file's statements are recorded individually
	}
	entry := s.journal.Len()
	return capture, func() {
		if s.journal.Dropped {
			*rec = recording{} // SAVE is impossible without the journal
		} else if entry < s.journal.Len() {
			rec.record(s, s.journal.Entry(entry), results)
			ensureSession()
		}
	}
}

// record appends a statement that has just run. An interrupted transaction is written as a
// ROLLBACK, so the session's later statements in it are omitted, as are those that an external
// store does not support, unless their error has failed a transaction.
func (rec *recording) record(s *Sessions, e journal.Entry, results []Result) {
	w, c := &rec.script, s.clients.find(e.Statement.Session)
	w.source, w.scratch = s, s // there is no scratch cluster: the writer consults the live sessions
	omit := rec.interrupted == c && !journal.KeepsLastResult(e.Statement.Node)
	isUnsupported := func(r Result) bool { return r.Error != nil && r.Error.Code == CodeUnsupported }
	hasFailedTxn := c.conn.HasFailed() && isSQLOrData(e.Statement.Node)
	_, awaits := e.Statement.Node.(lang.Await)
	// Stops lists the points at which the user interrupted the statement.
	if len(e.Stops) > 0 && c.conn.HasFailed() && !awaits {
		rec.interrupted = c
	} else if rec.interrupted == c && c.Txn == nil {
		rec.interrupted = nil
	}
	var equivalent []lang.Statement
	switch {
	case omit, awaits && len(e.Stops) > 0:
	case slices.ContainsFunc(results, isUnsupported) && !hasFailedTxn:
	default:
		equivalent = w.equivalent(&e)
	}
	if len(equivalent) == 1 && equivalent[0].Canonical() == lang.StandIn {
		st := equivalent[0]
		w.write(st, []Result{{Stmt: st.Node, Status: Failed, Error: &Error{Code: errcode.Syntax}}})
		w.writeResumed(results, false)
		return
	}
	// The recorded results apply only if the equivalent is the same kind of statement.
	if len(equivalent) == 1 && lang.RowOf(equivalent[0].Node) == lang.RowOf(e.Statement.Node) {
		if !isOnlyBusy(results) {
			w.write(equivalent[0], results)
		}
		return
	}
	for _, st := range equivalent {
		w.write(st, nil)
	}
	w.writeResumed(results, false)
}

// writeResumed appends an EXPECT for each resumed result, that of a statement that had been
// blocked. If await is set, an AWAIT of its session precedes each.
func (w *scriptWriter) writeResumed(results []Result, await bool) {
	for i := range results {
		if r := &results[i]; r.Resumed {
			if await {
				w.line("AWAIT " + r.Session)
			}
			w.line(r.Session + ": " + r.Expectation("EXPECT"))
		}
	}
}

// writeRecording writes the script of a run on an external store.
func (w *scriptWriter) writeRecording(storeName string, rec *recording) *Error {
	if rec.script.hasLongLine {
		return errs.New(errcode.Limit, "a statement is too long for a line of a script.")
	}
	w.line(lang.SaveHeader(storeName))
	for _, st := range w.preamble() {
		w.write(st, nil)
	}
	w.text.WriteString(rec.script.text.String())
	w.statements += rec.script.statements
	w.attachments = rec.script.attachments
	w.notes = append(w.notes, rec.script.notes...)
	return nil
}
