package explore

import (
	"fmt"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// An example is a script that shows one result of the report, or a blocked state. It follows the
// first path on which a search found that (example_search.go), so it is short, and the same with any
// number of workers. Unlike a counterexample it must pass, so it is run while it is written: each error
// that it meets gets an expectation. Its caption comes last, so that a class can predict the result.

// witness is the place at which the search first found an answer.
type witness struct {
	state int32
	// next has the transitions from state that produce the answer. It is empty if state is a terminal
	// state in which the statement has no result.
	next []transition
}

// goal is what an example shows.
type goal struct {
	answer // zero if isBlocked
	// later is the outcome that STATUS reports after an OUTCOME_UNKNOWN and the repairs. It is "" if the
	// example ends with its answer.
	later     string
	isBlocked bool // this is the example of a blocked state
}

// example is a goal, and the path to it.
type example struct {
	goal
	path       []transition
	isTerminal bool       // the path leads to a terminal state, and produces no result to stop at
	runOptions runOptions // of the search that has found the path
}

func (s *search) newExample(g goal, w witness) example {
	return example{
		goal: g, path: append(s.path(w.state), w.next...), isTerminal: len(w.next) == 0, runOptions: s.runOptions,
	}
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
				list = append(list, s.newExample(goal{answer: a}, s.witnesses[a]))
			}
		}
	}
	return list
}

// exampleScript returns the script of an example.
func (r *Report) exampleScript(e example) (string, error) {
	p := r.program
	run := p.replay(e.runOptions, e.path[:1])
	w := p.newExampleWriter()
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
	rec.add(p.setupLines(run)...)
	rec.add("AUTO OFF")
	rec.add(w.lines...)
	// A script fails if one of its crash points has not fired at its end.
	if len(rec.sessions.Cluster().ArmedCrashPoints()) > 0 {
		rec.add(w.eventPrefix + "KILL CLEAR")
	}
	if e.later == "" {
		w.addEnding(rec, run, e, last)
	} else {
		w.addLaterOutcome(rec, e)
	}
	rec.add("SAY " + p.caption(run, e))
	return rec.finish()
}

func (p *Program) newExampleWriter() *scriptWriter {
	w := &scriptWriter{program: p, operator: p.operator()}
	// An event's statement would replace the last result of the current session.
	if p.mayRunInCurrentSession() {
		w.eventPrefix = w.operator + ": "
	}
	return w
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
	if e.isBlocked {
		var facts []string
		if run.firstBusy() >= 0 {
			facts = append(facts, phrase.Cut(lang.Escape(run.waiting()), width)+" waits")
		}
		for _, d := range run.doubts() {
			facts = append(facts, phrase.Txn(d.txn)+" is in doubt on "+phrase.And(d.nodes))
		}
		return "This run ends blocked: " + strings.Join(facts, ", and ") + "."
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
	case e.later != "":
		return subject + " returns " + e.text + ". Later, STATUS reports that the transaction has " + e.later + "."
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
		subject = phrase.Txn(run.doubts()[0].txn)
		w.expectDoubts(rec, run)
	case e.isBlocked:
		subject = threads[run.firstBusy()].session
		rec.expectLast(subject, isWaiting)
		w.expectDoubts(rec, run)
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

// expectDoubts adds a LOCKS that expects each transaction on each node on which it is in doubt.
func (w *scriptWriter) expectDoubts(rec *recorder, run *runner) {
	start := w.eventPrefix + "LOCKS => "
	for _, d := range run.doubts() {
		for _, node := range d.nodes {
			rec.add(fmt.Sprintf("%snode=%s txn=%s", start, node, phrase.Txn(d.txn)))
			start = w.eventPrefix + "EXPECT "
		}
	}
}
