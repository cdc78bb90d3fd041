package repl

import (
	"bytes"
	"slices"

	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// The results of PLAY have a column for the step, and end with the order in which the steps ran:
//
//	w1(Y)   waiting       for Y: T2 holds it
//	w2(X)   DEADLOCK      ...
//	w1(Y)   ok            resumed
//	skipped       c2
//	order         r1(X) r2(Y) a2 w1(Y) c1

// stepColumn is the least width of the column for the step.
const stepColumn = 9

// isOfPlay reports whether r is the result of a step of PLAY, or of a PLAY that has ended.
func isOfPlay(r *session.Result) bool {
	_, isPlay := r.Stmt.(play.Stmt)
	return r.By == play.By || (isPlay && r.Status == session.OK)
}

// appendPlay appends a result for which isOfPlay is true. The result of a step is formatted like that
// of any statement, in the width that remains beside the step's column.
func (t *Text) appendPlay(dst []byte, r *session.Result) []byte {
	if _, isPlay := r.Stmt.(play.Stmt); isPlay {
		return t.appendOrder(dst, r)
	}
	// With By, appendResult would come back here. With Resumed, it would add a line that names the statement.
	plain := *r
	plain.By = ""
	plain.Resumed = false
	if r.Resumed {
		plain.Notes = slices.Concat([]string{"resumed"}, r.Notes)
	}
	switch st := r.Stmt.(type) {
	case lang.Begin:
		if r.Begun != nil && r.Txn != r.Session {
			plain.Txn = r.Session // as the schedule calls it
			plain.Notes = slices.Concat([]string{"its ID is " + r.Txn}, plain.Notes)
		}
	case lang.Rollback:
		plain.Txn = r.Session
	case lang.Put:
		if r.Status == session.OK && st.Value != r.Session {
			plain.Told = []string{st.Key + " = " + st.Value}
		}
	case lang.Say: // an assignment, which looks like a write and not like a caption
		plain.Stmt = lang.Put{}
		plain.Told = []string{st.Text}
	}
	step := lang.Escape(r.Subject)
	indent := max(stepColumn, phrase.Width(step)+2)
	narrow := *t
	narrow.Width = func() int { return min(t.width(), rightEdge) - indent }
	for line := range bytes.Lines(narrow.appendResult(nil, &plain)) {
		dst = append(pad(t.Style.paint(dst, accent, step), step, indent), line...)
		step = "" // only the first line names the step
	}
	return dst
}

// appendOrder appends the steps that have not run, and then the order of the others on one line.
func (t *Text) appendOrder(dst []byte, r *session.Result) []byte {
	dst = t.appendNotes(dst, t.notesFor(r))
	for _, state := range []play.State{play.Skipped, play.Waiting, play.Deferred} {
		var steps []byte
		for _, row := range r.Rows.Rows {
			step := row[0].S
			stepState := row[1].S
			if stepState == string(state) {
				steps = append(append(steps, ' '), step...)
			}
		}
		if steps != nil {
			dst = t.appendLine(dst, label{amber, string(state)}, lang.Escape(string(steps[1:])), nil)
		}
	}
	for _, values := range r.Told {
		dst = t.appendLine(dst, label{plain, "values"}, lang.Escape(values), nil)
	}
	order := lang.Escape(r.Value.S)
	if order == "" {
		order = "no step has run"
	}
	dst = pad(t.Style.paint(dst, green, "order"), "order", sentenceColumn)
	return append(append(dst, order...), '\n')
}
