package fuzz

import (
	"maps"
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

const (
	covDecided        = "a prepared transaction was decided"
	covPrepareUnknown = "PREPARE name or its decision had an unknown outcome"
)

// In this scenario one client prepares a transaction by name, and another client commits it or
// rolls it back.
var preparedScenario = &scenario{
	name: "prepared", events: []string{covDecided, covPrepareUnknown}, next: nextPrepared,
	setup: maybeReplicate,
	checkers: checkers{func() checker {
		j := preparedChecker{}
		return checker{onResult: j.onResult, onHealed: j.onHealed, onEnd: j.onEnd}
	}},
}

// nextPrepared returns a COMMIT PREPARED or ROLLBACK PREPARED, or a client statement with COMMIT
// replaced by PREPARE.
func nextPrepared(gen *generator) string {
	name := gen.oneOf("x", "y", "z")
	stuck := !slices.ContainsFunc(gen.txnClients,
		func(c *client) bool { return !gen.ledger.waiting[c.name] })
	stuck = stuck && !gen.manual
	all, down := gen.Cluster().Prepared(), nodes(gen.Cluster(), view.NodeDown)
	if stuck && len(down) > 0 { // waiting would only cost time
		return "RECOVER " + gen.oneOf(down...)
	}
	if len(all) > 0 && (stuck || gen.chance(120)) || gen.chance(10) {
		if len(all) > 0 && gen.chance(800) {
			name = all[gen.IntN(len(all))].Name
		}
		return gen.oneOf("dana", "dirk") + gen.oneOf(": COMMIT", ": COMMIT", ": ROLLBACK") +
			" PREPARED " + name
	}
	if !gen.chance(300) {
		return ""
	}
	line := gen.clientStatement()
	for _, c := range gen.txnClients {
		if line == c.name+": COMMIT" {
			return c.name + ": PREPARE " + name
		}
	}
	return line
}

// preparedChecker maps transactions, such as T7, to the names that PREPARE gave them. It holds
// those that are known to be prepared and that no client has tried to decide.
type preparedChecker map[string]string

// onResult updates the ledger (the record of what clients were told), which does not handle PREPARE
// name and its decisions itself.
func (c preparedChecker) onResult(sim *simulation, r *session.Result) {
	switch r.Stmt.(type) {
	case lang.Prepare, lang.CommitPrepared, lang.RollbackPrepared:
	default:
		return
	}
	l, code := &sim.ledger, ""
	if r.Error != nil {
		code = r.Error.Code
	}
	if r.Status == session.Waiting {
		l.waiting[r.Session] = true
		delete(c, r.Txn)
		return
	} else if r.Resumed {
		delete(l.waiting, r.Session)
	}
	sim.covered.countIf(covPrepareUnknown, code == errcode.OutcomeUnknown)
	t := l.byTxn[r.Txn]
	switch st, prepares := r.Stmt.(lang.Prepare); {
	// The statement was refused, and changed nothing.
	case t == nil || code == errcode.Busy || code == errcode.TxnOpen:
	case prepares && code == "":
		delete(l.open, r.Session)
		c[r.Txn] = st.Name
	case prepares:
		l.recordCommit(r)
	case r.Outcome != "":
		sim.covered[covDecided]++
		delete(c, r.Txn)
		t.reported, t.commitTS = reportedCommitted, r.CommitTS
		if r.Outcome != view.OutcomeCommitted {
			t.reported = reportedAborted
		}
	case code == errcode.OutcomeUnknown:
		delete(c, r.Txn)
	}
}

// onHealed checks that no prepared transaction was lost, and commits all of them. It repeats,
// because a PREPARE that was waiting for one of them then completes.
func (c preparedChecker) onHealed(sim *simulation) {
	for _, txn := range slices.Sorted(maps.Keys(c)) {
		if !slices.ContainsFunc(sim.Cluster().Prepared(), func(v engine.PreparedView) bool {
			return phrase.Txn(v.Txn) == txn && v.Name == c[txn]
		}) {
			sim.fail("prepared", "%s was prepared as %s and never decided, but is gone", txn, c[txn])
		}
	}
	for range maxFinishRounds {
		sim.commitOpen()
		if sim.engineFailed || len(sim.ledger.waiting)+len(sim.Cluster().Prepared()) == 0 {
			return
		}
		for _, v := range sim.Cluster().Prepared() {
			sim.exec("main: COMMIT PREPARED " + v.Name)
		}
		sim.exec("ADVANCE 5s")
	}
}

// onEnd checks that a restart does not bring back a decided transaction as prepared.
func (c preparedChecker) onEnd(sim *simulation) {
	for _, v := range sim.Cluster().Prepared() {
		sim.fail("prepared", "%s is prepared as %s after every transaction was decided",
			phrase.Txn(v.Txn), v.Name)
	}
}
