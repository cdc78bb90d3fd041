package explore

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/result"
	"conclave/repl/session"
)

// errNotReproduced reports that the statements of a path do not lead to the result of the search.
var errNotReproduced = errors.New("its run cannot be written as a script")

// recorder writes a script, and runs each line on a cluster of its own.
type recorder struct {
	sessions *session.Sessions
	lines    scriptLines
	last     map[string]*session.Result // the latest result of each session
	// waits has the statements that are waiting, and whose wait the script does not expect yet.
	waits []wait
	// onResult, if not nil, receives each result that becomes the latest of its session.
	onResult  func(*session.Result)
	exercises session.Exercises
	err       error
	// format is that of the next lines.
	format saveformat.Number
	// failedWrites is in the order of the errors.
	failedWrites []failedWrite
}

// scriptLine is a statement of a script, with any USE that must precede it.
type scriptLine struct {
	text       string
	isDelivery bool
}

// scriptLines is a script.
type scriptLines []scriptLine

// with returns a copy of the script with further lines.
func (s scriptLines) with(texts ...string) scriptLines {
	s = slices.Clip(s)
	for _, text := range texts {
		s = append(s, scriptLine{text: text})
	}
	return s
}

// String returns the text of the script, without a final newline.
func (s scriptLines) String() string {
	texts := make([]string, len(s))
	for i, line := range s {
		texts[i] = line.text
	}
	return strings.Join(texts, "\n")
}

// wait is a statement that began to wait during a line of the script.
type wait struct {
	session, statement string
	line               int // index in recorder.lines
}

func newRecorder(exercises session.Exercises) (*recorder, error) {
	s, err := session.New(session.Config{
		Policy: session.KeepGoing, ReadFile: noFile, Tooling: session.ToolingConfig{Exercises: exercises},
	})
	return &recorder{sessions: s, last: map[string]*session.Result{}, exercises: exercises, format: saveformat.Latest}, err
}

// add runs and writes lines, and an EXPECT for each error that they cause.
func (rec *recorder) add(lines ...string) {
	for _, line := range lines {
		line = lang.Ended(line)
		rec.lines = append(rec.lines, scriptLine{text: line})
		index := len(rec.lines) - 1
		for _, r := range rec.execute(line) {
			rec.trackWait(&r, index)
			if _, isDelivery := r.Stmt.(lang.Deliver); isDelivery {
				rec.lines[index].isDelivery = true
			}
			if _, isExpect := r.Stmt.(lang.Expect); isExpect || r.By != "" {
				continue
			}
			rec.last[r.Session] = &r
			rec.trackFailedWrites(&r)
			if rec.onResult != nil {
				rec.onResult(&r)
			}
			if r.Error != nil {
				rec.add(r.Session + ": " + r.Expectation("EXPECT"))
			}
		}
	}
}

// useFormat makes the next lines follow the rules of a format of saved runs.
func (rec *recorder) useFormat(format saveformat.Number) {
	format = cmp.Or(format, saveformat.Latest)
	if format != rec.format {
		rec.format = format
		rec.lines = rec.lines.with(lang.RulesComment(format))
	}
}

// trackWait updates rec.waits with a result of the given line.
func (rec *recorder) trackWait(r *session.Result, line int) {
	switch {
	case r.Resumed && r.Status != session.Waiting:
		rec.forgetWait(r)
	case !r.Resumed && r.Status == session.Waiting:
		rec.waits = append(rec.waits, wait{r.Session, r.Statement, line})
	}
}

func (rec *recorder) forgetWait(r *session.Result) {
	i := slices.IndexFunc(rec.waits, func(w wait) bool { return w.session == r.Session && w.statement == r.Statement })
	if i >= 0 {
		rec.waits = slices.Delete(rec.waits, i, i+1)
	}
}

func (rec *recorder) execute(line string) (results []session.Result) {
	stmts, errs := lang.ParseFileFor("example", []byte(line), rec.sessions.Tooling().Names())
	if len(errs) > 0 {
		rec.err = errs[0]
	}
	for _, st := range stmts {
		st.Format = rec.format
		results = append(results, rec.sessions.Execute(st, session.Place{File: "example"})...)
	}
	return results
}

// expectLast adds the expectation of a session's latest result, which must be the wanted one.
func (rec *recorder) expectLast(name string, isWanted func(*session.Result) bool) {
	r := rec.last[name]
	if r == nil || !isWanted(r) {
		rec.err = errNotReproduced
		return
	}
	if r.Status == session.Waiting {
		rec.forgetWait(r)
	}
	for _, expectation := range expectationsOf(r) {
		if line := name + ": " + expectation; line != rec.lines[len(rec.lines)-1].text {
			rec.add(line)
		}
	}
}

// expectationsOf returns the EXPECT statements that describe a result. One statement can describe only
// one row of a table, so a query gets one for its number of rows, and one for each of its first rows.
func expectationsOf(r *session.Result) []string {
	const maxRows = 20
	if r.Error != nil || r.Became == nil || r.Rows == nil || len(r.Rows.Columns) == 0 {
		if line := "EXPECT " + r.Answer(); len(line) < lang.MaxLine/2 {
			return []string{line}
		}
		return []string{r.Expectation("EXPECT")} // it leaves out a long value
	}
	rows := r.Rows.Rows
	list := []string{fmt.Sprintf("EXPECT ROWS %d", len(rows))}
	for i := range min(len(rows), maxRows) {
		oneRow := session.Result{Rows: &result.Table{Columns: r.Rows.Columns, Rows: rows[i : i+1]}}
		line := oneRow.Expectation("EXPECT")
		// It may not hold if two columns have the same name.
		stmts, _ := lang.ParseLine(line, 0)
		if expect, is := stmts[0].Node.(lang.Expect); is && slices.ContainsFunc(expect.Alternatives, r.Fits) {
			list = append(list, line)
		}
	}
	return list
}

// addWhy adds a WHY if there is something to explain.
func (rec *recorder) addWhy(subject string) {
	stmts, _ := lang.ParseLine("WHY "+subject, 0)
	if r := rec.sessions.Look(stmts[0].Node); r.Error == nil {
		rec.add("WHY " + subject)
	}
}

// expectWaits adds an expectation for each statement that is still waiting. A script fails if it ends during a
// wait that it does not expect.
func (rec *recorder) expectWaits() {
	for _, w := range slices.Backward(rec.waits) {
		rec.lines = slices.Insert(rec.lines, w.line+1, scriptLine{text: w.session + ": EXPECT WAITING"})
	}
}

// finish returns the script, or an error if it does not pass when it runs again.
func (rec *recorder) finish() (string, error) {
	if rec.err != nil {
		return "", rec.err
	}
	rec.expectWaits()
	script := rec.lines.String() + "\n"
	trial, err := newRecorder(rec.exercises)
	if err != nil {
		return "", err
	}
	trial.sessions.Tooling().FailOnWaits()
	trial.execute(script)
	trial.sessions.End()
	if trial.err == nil && len(trial.sessions.Failures()) > 0 {
		return "", errNotReproduced
	}
	return script, trial.err
}
