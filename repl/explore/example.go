package explore

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// An example is a script that shows one result of the report, or a blocked state. It follows the
// first path on which a search found that (example_search.go), so it is short, and the same with any
// number of workers. It must pass, so it is run while it is written: each error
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
	answer // zero for a blocked state or a combination
	// later is the outcome that STATUS reports after an OUTCOME_UNKNOWN and the repairs. It is "" if the
	// example ends with its answer.
	later     string
	isBlocked bool // this is the example of a blocked state
	// combinationKey is set if this is the example of a combination of results (together.go).
	combinationKey string
}

// example is a goal, and the path to it.
type example struct {
	goal
	path       []transition
	isTerminal bool       // the path leads to a terminal state, and produces no result to stop at
	runOptions runOptions // of the search that has found the path
	// combination is set only in resultSets.combinations.
	combination *combination
	// short has a sequential path to the goal (example_short.go), or is nil.
	short *example
}

// numFaults returns the number of faults on the path.
func (e *example) numFaults() int {
	var used faultCounts
	for _, tr := range e.path {
		used.count(tr)
	}
	return used.total()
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
				list = append(list, s.firstRuns[answer{i, k, text}])
			}
		}
	}
	return list
}

// exampleScript returns the script of an example: the short one, if that has the same results.
func (r *Report) exampleScript(e example) (string, error) {
	if e.short != nil {
		for _, timers := range []timerStyle{duringStatement, byAdvance} {
			w := r.program.newExampleWriter()
			w.isAuto = true
			script, err := r.record(*e.short, w, &sequentialWriter{scriptWriter: w, timers: timers})
			if err == nil {
				return script, nil
			}
		}
	}
	w := r.program.newExampleWriter()
	return r.record(e, w, w)
}

// pathWriter adds the statements of a path to the lines of a scriptWriter.
type pathWriter interface {
	addTransition(run *runner, tr transition) // called before run applies tr
	addImmediate(run *runner)                 // called after that
}

// follow writes the path of an example up to its goal. It returns the run at that point, and the last transition.
func (p *Program) follow(e example, w pathWriter) (run *runner, last transition, err error) {
	run = p.replay(e.runOptions, e.path[:1])
	for _, last = range e.path[1:] {
		w.addTransition(run, last)
		if failure := run.tryApply(last); failure != "" {
			return run, last, errors.New(failure)
		}
		w.addImmediate(run)
		results := run.threads[e.thread].results
		if !e.isTerminal && e.index < len(results) && results[e.index] != "" {
			break
		}
	}
	return run, last, nil
}

// record runs the statements of an example, and returns them with their expectations.
func (r *Report) record(e example, w *scriptWriter, path pathWriter) (string, error) {
	p := r.program
	run, last, err := p.follow(e, path)
	if err != nil {
		return "", err
	}
	rec, err := newRecorder(p.base.Tooling.Exercises)
	if err != nil {
		return "", err
	}
	results := w.addSetup(rec, run)
	for _, line := range w.lines {
		rec.add(line)
		if e.combinationKey != "" {
			results.addExpectations(rec)
		}
	}
	rec.onResult = nil
	if w.isAuto && !results.match(run, e.isTerminal) {
		return "", errNotReproduced
	}
	w.clearCrashPoints(rec)
	switch {
	case e.combinationKey != "":
		w.addFinalValues(rec, run, finalValuesOf(run.cluster))
	case e.later != "":
		w.addLaterOutcome(rec, e)
	default:
		w.addEnding(rec, run, e, last)
	}
	rec.add("SAY " + r.caption(run, e))
	return rec.finish()
}

// clearCrashPoints disarms the crash points that have not fired, because a script fails if it ends with one.
func (w *scriptWriter) clearCrashPoints(rec *recorder) {
	if len(rec.sessions.Cluster().ArmedCrashPoints()) > 0 {
		rec.add(w.eventPrefix + "KILL CLEAR")
	}
}

// addSetup starts the script of a run. It returns where rec collects the results of the later statements.
func (w *scriptWriter) addSetup(rec *recorder, run *runner) *scriptResults {
	w.program.recordSetup(rec, run)
	if !w.isAuto {
		rec.add("AUTO OFF")
	}
	results := w.program.newScriptResults()
	rec.onResult = results.add
	return results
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
func (r *Report) caption(run *runner, e example) string {
	const width = 60 // of a statement or a result
	p := r.program
	if e.combinationKey != "" {
		return r.together.caption(e.combinationKey)
	}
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
	case e.isTerminal && run.isGated(e.thread):
		return subject + " is not run, because it was cancelled or never scheduled."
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
	// A statement that is not scheduled has no session in the script.
	case e.isTerminal && run.isGated(e.thread):
		return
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
		rec.expectLast(subject, func(r *session.Result) bool { return !w.isAuto || summarize(r) == e.text })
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
