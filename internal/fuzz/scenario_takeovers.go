package fuzz

import (
	"fmt"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// In this scenario three clients compete for one saga. They begin, continue, end and cancel it
// whether they hold it or not, and its runs expire. Whatever a client is told has succeeded must be in
// the data, and a CANCEL must undo only its own client's run.

var takeoverScenario = &scenario{
	name: "takeovers", isExtra: true, next: nextTakeoverStatement,
	checkers: checkers{func() checker {
		c := &takeoverChecker{steps: map[string][]string{}}
		return checker{onResult: c.onResult, onHealed: finishSagas, onEnd: c.onEnd}
	}},
}

const sharedSaga = "order"

func nextTakeoverStatement(gen *generator) string {
	if !gen.chance(500) {
		return ""
	}
	name := gen.oneOf("sam", "sue", "sid")
	begin := name + ": SAGA " + sharedSaga + gen.oneOf("", " TIMEOUT 300ms", " TIMEOUT 3s", " TIMEOUT 3s")
	key := gen.letter() + "/" + gen.freshValue()
	do := fmt.Sprintf("%s: DO INCR %s UNDO INCR %s", name, key, key+undoneSuffix)
	switch gen.IntN(8) {
	case 0, 1:
		gen.queue = append(gen.queue, do)
		return begin
	case 2: // the SAGA reads the record, but cannot write it
		record, exists := gen.sessions.Cluster().NewestVersion(saga.Key(sharedSaga))
		if !exists {
			return begin
		}
		gen.queue = append(gen.queue, "DISK "+record.Node+" FULL", begin, "DISK "+record.Node+" OK")
		return "ADVANCE " + gen.oneOf("1ms", "4s")
	case 3:
		return gen.oneOf("STEP SAGA "+sharedSaga, "KILL "+name, name+": ROLLBACK", do)
	}
	return name + ": " + gen.oneOf("SAGA END", "SAGA CANCEL", "SAGA CANCEL")
}

// takeoverChecker records what the clients were told about each step, identified by its key.
type takeoverChecker struct {
	// steps has, for each client, its steps since it last tried to acquire the saga.
	steps                  map[string][]string
	done, ended, cancelled []string
}

func (c *takeoverChecker) onResult(sim *simulation, r *session.Result) {
	// A SAGA that fails, or is rolled back, may still have taken over another run's compensation (rule
	// J5). A later CANCEL is then about that run.
	if _, isSaga := r.Stmt.(lang.Saga); isSaga && !isRejectedUnstarted(r) {
		c.steps[r.Session] = nil
	}
	if r.Status != session.OK || sim.ledger.heuristicUsed {
		return
	}
	switch st := r.Stmt.(type) {
	case lang.Do:
		key := st.Writes.Keys()[0]
		c.steps[r.Session] = append(c.steps[r.Session], key)
		c.done = append(c.done, key)
	case lang.SagaEnd:
		checkSagaOwner(sim, r)
		c.ended = append(c.ended, c.steps[r.Session]...)
	case lang.SagaCancel:
		checkSagaOwner(sim, r)
		c.cancelled = append(c.cancelled, c.steps[r.Session]...)
	}
}

// isRejectedUnstarted reports whether a statement has not started because its session has other work.
func isRejectedUnstarted(r *session.Result) bool {
	return r.Error != nil && (r.Error.Code == errcode.Busy || r.Error.Code == errcode.TxnOpen)
}

// checkSagaOwner checks that a statement has written no record of another client.
func checkSagaOwner(sim *simulation, r *session.Result) {
	for _, v := range sim.Cluster().VersionViews(saga.Key(sharedSaga)) {
		if record, _ := saga.Parse(v.Value); phrase.Txn(v.Txn) == r.Txn && record.Owner != r.Session {
			sim.fail("saga", "%s of %s has changed the saga of %s", r.Statement, r.Session, record.Owner)
		}
	}
}

func (c *takeoverChecker) onEnd(sim *simulation) {
	if sim.ledger.heuristicUsed {
		return
	}
	for _, key := range c.done {
		sim.expectValue("step lost", key, "1")
		sim.expectValue("compensation twice", key+undoneSuffix, "NIL", "1")
	}
	for _, key := range c.ended {
		sim.expectValue("compensation", key+undoneSuffix, "NIL")
	}
	for _, key := range c.cancelled {
		sim.expectValue("compensation", key+undoneSuffix, "1")
	}
	if v := sagaNamed(sim, sharedSaga); v.Timeout > 0 && !v.State.Over() {
		sim.fail("saga", "after healing, saga %s is %s past its deadline", v.Name, v.State)
	}
}
