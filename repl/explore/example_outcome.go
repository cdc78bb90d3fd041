package explore

import (
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// OUTCOME_UNKNOWN leaves open whether the transaction has committed. To find out, a search for examples
// repairs the faults at once, and asks STATUS. The example then ends with the same statements:
//
//	T1: EXPECT ERROR OUTCOME_UNKNOWN
//	AUTO ON
//	op: RECOVER n1
//	op: STATUS T1 => COMMITTED

// unknownResult is a statement that has returned OUTCOME_UNKNOWN, with its transaction.
type unknownResult struct {
	answer
	txn string
}

// openUnknownResults returns the OUTCOME_UNKNOWN results of the runner's last transition tr for which the search
// still lacks a later outcome. It omits a crash that unsynced records survive, because a reader of the script
// could not tell that they do.
func (x *expander) openUnknownResults(tr transition) (list []unknownResult) {
	if x.goals == nil || tr.tails > 0 {
		return nil
	}
	run := x.runner
	for i := range run.results {
		r := &run.results[i]
		k := run.program.threadIndex(r.Session)
		isUnknown := r.Error != nil && r.Error.Code == errcode.OutcomeUnknown
		if !isUnknown || r.By != "" || r.Txn == "" || k < 0 {
			continue
		}
		errors := run.threads[k].errors
		a := answer{k, errors[len(errors)-1].index, errcode.OutcomeUnknown}
		if slices.ContainsFunc(goal{answer: a}.laterGoals(), func(g goal) bool { return x.goals.open[g] }) {
			list = append(list, unknownResult{a, r.Txn})
		}
	}
	return list
}

// laterOutcomeOf applies tr again, and returns the goal that the transaction of u reaches after the repairs.
func (x *expander) laterOutcomeOf(tr transition, u unknownResult) goal {
	x.restore()
	run := x.runner
	if err := run.apply(tr); err != nil {
		panic("explore: replay diverged: " + err.Error())
	}
	outcome := run.program.newExampleWriter().resolve(run.sessions, u.txn, func(line string) {
		stmts, _ := lang.ParseLine(line, 0)
		for _, st := range stmts {
			run.sessions.Execute(st, session.Place{File: run.program.Name})
		}
	})
	return goal{answer: u.answer, later: outcome}
}

// repair ends the faults of a run. It passes each statement to execute, which must run it on s.
func (w *scriptWriter) repair(s *session.Sessions, execute func(line string)) {
	cluster := s.Cluster()
	if len(cluster.ArmedCrashPoints()) > 0 {
		execute(w.eventPrefix + "KILL CLEAR")
	}
	if !w.isAuto {
		execute(w.eventPrefix + "AUTO ON")
	}
	if groups, _ := cluster.Network(); len(groups) > 0 {
		execute(w.operator + ": HEAL")
	}
	live := cluster.LiveNodes()
	down := slices.DeleteFunc(cluster.NodeNames(), func(node string) bool { return slices.Contains(live, node) })
	if len(down) > 0 {
		execute(w.operator + ": RECOVER " + strings.Join(down, " "))
	}
}

// resolve is like repair, and returns the outcome that STATUS then reports for a transaction.
func (w *scriptWriter) resolve(s *session.Sessions, txn string, execute func(line string)) (outcome string) {
	w.repair(s, execute)
	stmts, _ := lang.ParseLine("STATUS "+txn, 0)
	status := stmts[0].Node
	if !slices.Contains(laterOutcomes, s.Look(status).Outcome) {
		execute(w.eventPrefix + "ADVANCE 1m")
	}
	return s.Look(status).Outcome
}

// addLaterOutcome continues an example that has reached its OUTCOME_UNKNOWN, until STATUS reports the outcome.
func (w *scriptWriter) addLaterOutcome(rec *recorder, e example) {
	name := w.program.threads[e.thread].session
	rec.expectLast(name, func(r *session.Result) bool { return summarize(r) == e.text })
	if rec.err != nil {
		return
	}
	txn := rec.last[name].Txn
	if w.resolve(rec.sessions, txn, func(line string) { rec.add(line) }) != e.later {
		rec.err = errNotReproduced
	}
	rec.add(w.operator + ": STATUS " + txn + " => " + strings.ToUpper(e.later))
	rec.addWhy(txn)
}
