package explore

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"conclave/internal/text/phrase"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// An example is a script that shows one result of the report, or a blocked state. It follows the
// first path on which the search found that, so it is short, and the same with any number of workers.
// Unlike a counterexample it must pass, so it is run while it is written: each error that it meets
// gets an expectation.

// witness is the place at which the search first found an answer.
type witness struct {
	state int32
	// next has the transitions from state that produce the answer. It is empty if state is a terminal
	// state in which the statement has no result.
	next []transition
}

// example is what an example script shows, and the path to that.
type example struct {
	answer     // unused if isBlocked
	path       []transition
	isTerminal bool // the path leads to a terminal state, and produces no result to stop at
	isBlocked  bool // this is the example of a blocked state
}

// listExamples returns an example for each result that the report lists.
func (s *search) listExamples() (list []example) {
	for i, thread := range s.answers {
		for k, set := range thread {
			if !s.answers.isListed(s.program, i, k) {
				continue
			}
			for _, text := range set {
				a := answer{i, k, text}
				w := s.witnesses[a]
				list = append(list, example{
					answer: a, path: append(s.path(w.state), w.next...), isTerminal: len(w.next) == 0,
				})
			}
		}
	}
	return list
}

// errNotReproduced reports that the statements of a path do not lead to the result of the search.
var errNotReproduced = errors.New("its run cannot be written as a script")

// exampleScript returns the script of an example.
func (r *Report) exampleScript(e example) (string, error) {
	p := r.program
	run := p.replay(r.runOptions, e.path[:1])
	w := &scriptWriter{program: p, operator: p.operator()}
	// An event's statement would replace the last result of the current session.
	if p.mayRunInCurrentSession() {
		w.eventPrefix = w.operator + ": "
	}
	var last transition
	for _, last = range e.path[1:] {
		w.addTransition(run, last)
		if err := run.apply(last); err != nil {
			return "", err
		}
		w.addImmediate(run)
		results := run.threads[e.thread].results
		if !e.isTerminal && e.index < len(results) && results[e.index] != "" {
			break
		}
	}
	rec, err := newRecorder()
	if err != nil {
		return "", err
	}
	rec.add("SAY " + p.caption(run, e))
	rec.add(p.setupLines(run)...)
	rec.add("AUTO OFF")
	rec.add(w.lines...)
	// A script fails if one of its crash points has not fired at its end.
	if len(rec.sessions.Cluster().ArmedCrashPoints()) > 0 {
		rec.add(w.eventPrefix + "KILL CLEAR")
	}
	w.addEnding(rec, run, e, last)
	return rec.finish()
}

// mayRunInCurrentSession reports whether a thread's session may be the one that runs the statements
// without a prefix.
func (p *Program) mayRunInCurrentSession() bool {
	isUse := func(st lang.Stmt) bool { return lang.Keyword(st) == "USE" }
	hasUse := func(t *thread) bool { return len(t.useStatements()) > 0 }
	return p.threadIndex(mainSession) >= 0 || p.contains(isUse) || slices.ContainsFunc(p.threads, hasUse)
}

// caption says what an example shows. run is at its end.
func (p *Program) caption(run *runner, e example) string {
	const width = 60 // of a statement or a result
	if e.isBlocked && run.firstBusy() < 0 {
		return "This run ends blocked: " + run.inDoubt() + "."
	}
	if e.isBlocked {
		return "This run ends blocked: " + phrase.Cut(lang.Escape(run.waiting()), width) + " waits."
	}
	t := p.threads[e.thread]
	subject := "In this run, " + t.session + "'s " + phrase.Cut(p.statementLabel(e.thread, e.index), width)
	switch {
	case e.isTerminal && e.text == waits:
		return subject + " waits."
	case e.isTerminal:
		return subject + " is not run, because an earlier statement waits."
	case e.text == cancelled:
		return subject + " is cancelled."
	}
	return subject + " returns " + phrase.Cut(lang.Escape(e.text), width) + "."
}

// addEnding adds the expectation of what an example shows, and a WHY. last is the final transition.
func (w *scriptWriter) addEnding(rec *recorder, run *runner, e example, last transition) {
	thread := e.thread
	switch {
	case e.isBlocked && run.firstBusy() < 0:
		lock, _ := run.inDoubtLock()
		txn := phrase.Txn(lock.Txn)
		rec.add(fmt.Sprintf("LOCKS => node=%s txn=%s", lock.Node, txn))
		rec.addWhy(txn)
		return
	case e.isBlocked:
		thread = run.firstBusy()
	case e.text == cancelled && last.kind == runStatement:
		thread = int(last.thread) // the result is that of the ROLLBACK or KILL
	}
	name := w.program.threads[thread].session
	switch {
	case e.isTerminal:
		rec.expectLast(name, func(r *session.Result) bool { return r.Status == session.Waiting })
	case waitsForInquiries(w.program.threads[e.thread].stmts[e.index].Node):
		name = w.operator
		rec.expectLast(name, func(*session.Result) bool { return true })
	default:
		rec.expectLast(name, func(r *session.Result) bool { return e.text == cancelled || summarize(r) == e.text })
	}
	rec.addWhy(name)
}

// recorder writes a script, and runs each line on a cluster of its own.
type recorder struct {
	sessions *session.Sessions
	lines    []string
	last     map[string]*session.Result // the latest result of each session
	err      error
}

func newRecorder() (*recorder, error) {
	s, err := session.New(session.Config{Policy: session.KeepGoing, ReadFile: noFile})
	return &recorder{sessions: s, last: map[string]*session.Result{}}, err
}

// add runs and writes lines, and an EXPECT for each error that they cause.
func (rec *recorder) add(lines ...string) {
	for _, line := range lines {
		line = lang.Ended(line)
		rec.lines = append(rec.lines, line)
		for _, r := range rec.execute(line) {
			if _, isExpect := r.Stmt.(lang.Expect); isExpect || r.By != "" {
				continue
			}
			rec.last[r.Session] = &r
			if r.Error != nil {
				rec.add(r.Session + ": " + r.Expectation("EXPECT"))
			}
		}
	}
}

func (rec *recorder) execute(line string) (results []session.Result) {
	stmts, errs := lang.ParseFile("example", []byte(line))
	if len(errs) > 0 {
		rec.err = errs[0]
	}
	for _, st := range stmts {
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
	if line := name + ": " + r.Expectation("EXPECT"); line != rec.lines[len(rec.lines)-1] {
		rec.add(line)
	}
}

// addWhy adds a WHY if there is something to explain.
func (rec *recorder) addWhy(subject string) {
	stmts, _ := lang.ParseLine("WHY "+subject, 0)
	if r := rec.sessions.Look(stmts[0].Node); r.Error == nil {
		rec.add("WHY " + subject)
	}
}

// finish returns the script, or an error if it does not pass.
func (rec *recorder) finish() (string, error) {
	rec.sessions.End()
	if rec.err == nil && len(rec.sessions.Failures()) > 0 {
		rec.err = errNotReproduced
	}
	return strings.Join(rec.lines, "\n") + "\n", rec.err
}
