package explore

import (
	"fmt"
	"slices"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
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
	rec, err := newRecorder(p.base.Tooling.Exercises)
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
	threads := w.program.threads
	isWaiting := func(r *session.Result) bool { return r.Status == session.Waiting }
	isAny := func(*session.Result) bool { return true }
	subject := threads[e.thread].session
	switch {
	case e.isBlocked && run.firstBusy() < 0:
		lock, _ := run.inDoubtLock()
		subject = phrase.Txn(lock.Txn)
		rec.add(fmt.Sprintf("LOCKS => node=%s txn=%s", lock.Node, subject))
	case e.isBlocked:
		subject = threads[run.firstBusy()].session
		rec.expectLast(subject, isWaiting)
	case e.isTerminal:
		rec.expectLast(subject, isWaiting)
	// A cancelled statement has no result, so the expectation is that of the ROLLBACK or KILL.
	case e.text == cancelled && last.kind == runStatement:
		rec.expectLast(threads[last.thread].session, isAny)
	// The operator has run the statement, which in a script also waits for the inquiries that it starts.
	case waitsForInquiries(threads[e.thread].stmts[e.index].Node):
		subject = w.operator
		if isWaiting(rec.last[subject]) {
			rec.add("RUN")
		}
		rec.expectLast(subject, isAny)
	default:
		rec.expectLast(subject, func(r *session.Result) bool { return summarize(r) == e.text })
	}
	rec.addWhy(subject)
}
