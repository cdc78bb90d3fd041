package explore

import (
	"maps"
	"slices"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// scriptResults assigns the results of an example's script to the statements of the program.
type scriptResults struct {
	program *Program
	results outcome // "" for a statement that has started and has no result
	// unexpected has the results that belong to a combination, until the script has their expectations.
	unexpected []*session.Result
}

func (p *Program) newScriptResults() *scriptResults {
	return &scriptResults{program: p, results: make(outcome, len(p.threads))}
}

// add records a result.
func (s *scriptResults) add(r *session.Result) {
	i := s.program.threadIndex(r.Session)
	if _, isUse := r.Stmt.(lang.Use); isUse || i < 0 {
		return
	}
	stmts := s.program.threads[i].stmts
	index := -1
	if r.Resumed {
		for k, text := range s.results[i] {
			// The statement of a step can depend on the run.
			mayMatch := stmts[k].Canonical() == r.Statement || stmts[k].played.Kind != 0
			if text == "" && mayMatch {
				index = k
			}
		}
	} else {
		// The operator runs a thread's RECOVER and HEAL.
		for len(s.results[i]) < len(stmts) && waitsForInquiries(stmts[len(s.results[i])].Node) {
			s.results[i] = append(s.results[i], "")
		}
		// A ROLLBACK can take the place of the remaining steps of a transaction (see finishStep).
		if _, isRollback := r.Stmt.(lang.Rollback); isRollback {
			for end := s.program.threads[i].endOfTxn(len(s.results[i])); len(s.results[i]) < end; {
				s.results[i] = append(s.results[i], "")
			}
		}
		if len(s.results[i]) < len(stmts) {
			index = len(s.results[i])
			s.results[i] = append(s.results[i], "")
		}
	}
	if index < 0 || r.Status == session.Waiting {
		return
	}
	s.results[i][index] = summarize(r)
	if stmts[index].role != omitted && r.Error == nil {
		s.unexpected = append(s.unexpected, r)
	}
}

// match reports whether the script has had the results of run. Unless run is in a terminal state, the script
// may have completed statements that still wait in run.
func (s *scriptResults) match(run *runner, isTerminal bool) bool {
	for i := range run.threads {
		for k, want := range run.threads[i].results {
			if (want == "" && !isTerminal) || waitsForInquiries(s.program.threads[i].stmts[k].Node) {
				continue
			}
			if want == cancelled {
				want = ""
			}
			if got := s.results[i]; k >= len(got) || got[k] != want {
				return false
			}
		}
	}
	return true
}

// addExpectations adds an expectation for each new result that belongs to a combination.
func (s *scriptResults) addExpectations(rec *recorder) {
	for _, r := range s.unexpected {
		if rec.last[r.Session] == r {
			rec.expectLast(r.Session, func(*session.Result) bool { return true })
		}
	}
	s.unexpected = nil
}

// addFinalValues ends the example of a combination with a read of each final value. It adds none if a node is
// down, or a transaction is unfinished or has left a lock, because the reads could then fail, wait, or end that transaction.
func (w *scriptWriter) addFinalValues(rec *recorder, run *runner, want finalValues) {
	if !finalValuesOf(rec.sessions.Cluster()).equal(want) {
		rec.err = errNotReproduced
	}
	isUnfinished := slices.ContainsFunc(run.threads, func(t threadState) bool { return t.open || t.busy })
	hasFault := len(run.cluster.LiveNodes()) < len(run.cluster.NodeNames()) || w.program.hasOwnFaults()
	locks, _ := run.cluster.LockViews("")
	if isUnfinished || hasFault || len(locks) > 0 {
		return
	}
	if !w.isAuto {
		rec.add(w.eventPrefix + "AUTO ON")
	}
	for _, key := range slices.Sorted(maps.Keys(want.values)) {
		if value := want.values[key]; len(value) < lang.MaxLine/4 {
			get := lang.Get{Key: key}
			rec.add(w.operator + ": " + lang.Canonical(get))
			rec.expectLast(w.operator, func(r *session.Result) bool {
				return r.HasValue && formatValue(r.Value.S, r.Value.Null) == value
			})
		}
	}
}
