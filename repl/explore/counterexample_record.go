package explore

import (
	"strings"

	"conclave/engine/errcode"
	"conclave/engine/protocol/anomaly"
	"conclave/repl/lang"
	"conclave/repl/result"
)

// A search stops in the first state that CHECK rejects. The damage is then inevitable, but often not yet done: a
// decision is not synced, or a participant has not heard of it. So a counterexample runs on, until every node is
// up and knows the outcome:
//
//	op: KILL n1 AT decision.logged
//	T1: COMMIT
//	T1: EXPECT ERROR OUTCOME_UNKNOWN
//	op: RECOVER n1
//	WHY T1
//	CHECK
//
// Like an example, it is run while it is written. The report takes its sentences from that run.

// counterexample is a script that fails on a violation.
type counterexample struct {
	violation string // one sentence, without its period
	account   string // see counterexample_account.go; may be ""
	lines     scriptLines
	length    int // the number of transitions to the violation
}

// script returns the counterexample as a file, whose first line is a comment on the violation.
func (c counterexample) script(violation string) string {
	return "# Found by conclave explore: " + lang.Escape(violation) + "\n" + c.lines.String() + "\n"
}

// lastingCounterexample returns the violation that s has found, as a script that runs on. It reports false if that
// script ends without a violation. The script of a sequential search may also miss it, because timers fire in
// another order.
func (s *search) lastingCounterexample() (c counterexample, isLasting bool) {
	const runsOn = true
	if !s.schedule.isSequential {
		w := s.newCounterexampleWriter()
		return s.record(w, w, runsOn)
	}
	for _, timers := range []timerStyle{duringStatement, byAdvance, byStep} {
		w := s.newCounterexampleWriter()
		w.isAuto = true
		c, isLasting = s.record(w, &sequentialWriter{scriptWriter: w, timers: timers}, runsOn)
		if isLasting {
			break
		}
	}
	return c, isLasting
}

// newCounterexampleWriter returns a writer that prefixes events only if an expectation may be the violation.
func (s *search) newCounterexampleWriter() *scriptWriter {
	w := s.program.newExampleWriter()
	if !s.expect {
		w.eventPrefix = ""
	}
	return w
}

// record runs the path to the violation as a script, and reports whether its last statement fails.
func (s *search) record(w *scriptWriter, path pathWriter, runsOn bool) (c counterexample, isReproduced bool) {
	p, e := s.program, s.violatingRun()
	c = counterexample{violation: s.violation, length: len(e.path) - 1}
	run, _, failure := p.follow(e, path)
	var ending []string
	if failure == nil {
		ending = s.finalChecks(run)
	} else {
		// The violation is that the last transition fails or panics.
		w.lines, ending = w.lines[:len(w.lines)-1], w.lines[len(w.lines)-1:]
	}
	rec, _ := newRecorder(p.base.Tooling.Exercises) // the default configuration is valid
	results := w.addSetup(rec, run)
	rec.add(w.lines...)
	rec.onResult = nil
	if failure != nil || ending == nil {
		c.lines = rec.lines.with(ending...)
		return c, false
	}
	hasSameResults := results.match(run, false)
	stmts, _ := lang.ParseLine(ending[0], 0)
	_, isCheck := stmts[0].Node.(lang.Check)
	if isCheck && runsOn {
		w.runOn(rec)
	}
	w.clearCrashPoints(rec)
	rec.expectWaits()
	endResults := rec.execute(strings.Join(ending, "\n"))
	last := &endResults[len(endResults)-1]
	var why string
	switch {
	case len(last.Anomalies) > 0:
		a := anomaly.CausesFirst(last.Anomalies, func(a result.Anomaly) string { return a.Name })[0]
		c.violation = describeAnomaly(a)
		c.account, why = rec.explainAnomaly(a.Source)
	case isCheck && last.Error != nil && last.Error.Code == errcode.Invariant:
		c.violation = strings.TrimSuffix(last.Error.Message, ".")
		c.account, why = rec.explainInvariant(run)
	case isCheck, !s.isViolationShownBy(last.Error), !hasSameResults:
		c.lines = rec.lines.with(ending...)
		return c, false
	case run.unexpected != nil:
		c.account = rec.explainExpectation(run)
	}
	c.account = strings.TrimSpace(rec.explainFailedWrites() + "\n" + c.account)
	if isCheck && !runsOn {
		c.account = strings.TrimSpace(c.account + "\nThis violation ends by itself if the run goes on without a fault.")
	}
	if why != "" {
		rec.lines = rec.lines.with(why)
	}
	c.lines = rec.lines.with(ending...)
	return c, rec.err == nil
}

// isViolationShownBy reports whether the error of a counterexample's last statement shows the violation. For a
// statement that never completes it must be BUSY: the final BEGIN fails in any open transaction.
func (s *search) isViolationShownBy(err *result.Error) bool {
	return err != nil && (s.stuck.session == "" || err.Code == errcode.Busy)
}

// runOn repairs the faults, and lets every message arrive.
func (w *scriptWriter) runOn(rec *recorder) {
	w.repair(rec.sessions, func(line string) { rec.add(line) })
	cluster := rec.sessions.Cluster()
	if !w.isAuto || len(cluster.Messages()) > 0 || len(cluster.InDoubt()) > 0 {
		rec.add(w.eventPrefix + "ADVANCE 1m")
	}
	// A Percolator lock stays until a request meets it.
	for _, lock := range cluster.PercolatorLocks() {
		rec.add(w.operator + ": " + lang.Canonical(lang.Get{Key: lock.Key}))
	}
}

// describeAnomaly returns a short sentence. It leaves the facts of a single commit to WHY.
func describeAnomaly(a result.Anomaly) string {
	if len(a.Source.FactEdges) > 0 {
		return a.Name + ": " + anomaly.Lookup(a.Name).Definition
	}
	return a.Name + ": " + strings.Join(a.Words, ", ")
}
