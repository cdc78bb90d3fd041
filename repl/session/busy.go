package session

import (
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/background"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
)

// busyError returns the BUSY error for a session that is blocked in w. It says what ends the wait, and
// what a ROLLBACK would cancel, which is not the transaction that blocks it.
func (w *wait) busyError(s *Sessions) *Error {
	on := w.waitsFor()
	err := errs.New(errcode.Busy, "%s is still waiting %v.", w.result.Statement, w.cause(s.cluster))
	if stmt.IsPaused(*on) {
		return err
	}
	cancelled := "only that " + lang.Keyword(w.result.Stmt)
	if w.client.Txn != nil {
		cancelled = err.Mentions.Sprintf("that %s and %s", lang.Keyword(w.result.Stmt), w.client.TxnID())
	}
	if w.isAdmin() {
		cancelled = "the wait"
	}
	plan := w.plan(s.cluster)
	if on.Reason == view.WaitInDoubt && plan.IsImpossible() {
		return err.Advise("%s No repair ends the wait, but RESOLVE makes a heuristic decision. ROLLBACK cancels %s.",
			plan.Faults(repair.None), cancelled)
	}
	if on.Reason == view.WaitInDoubt && len(plan) > 0 {
		err.Fix = s.offer(w.client, warning.Next(plan.Statements()...))
		if p, isPrepared := s.cluster.PreparedByID(on.Txn); isPrepared {
			return err.Advise("After %s, COMMIT PREPARED %s in another session ends the wait. ROLLBACK cancels %s.",
				plan.Line(), lang.Quote(p.Name), cancelled)
		}
		return err.Advise("%s ends the wait. ROLLBACK cancels %s.", err.Fix, cancelled)
	}
	return err.Advise("ROLLBACK cancels %s; AWAIT %s advances time.", cancelled, w.client.Name)
}

// plan returns the faults that keep a wait from ending. cluster is nil on an external store.
func (w *wait) plan(cluster *engine.Cluster) repair.Plan {
	if cluster == nil {
		return nil
	}
	if run, isSaga := w.ticket.(*background.SagaRun); isSaga && run.InFlight() == nil {
		if plan := run.Obstacles(); len(plan) > 0 {
			return plan
		}
	}
	if on := w.waitsFor(); on.Reason == view.WaitInDoubt {
		return cluster.Tooling().PlanForWait(*on)
	}
	return nil
}

// PlanOfWait returns the faults that keep the statement of a session waiting.
func (t Tooling) PlanOfWait(name string) repair.Plan {
	if w := t.sessions.clients.findOrIdle(name).waiting(); w != nil {
		return w.plan(t.sessions.cluster)
	}
	return nil
}

// describeOutage says what a saga waits for between two attempts, or returns "" if no fault is in its way.
func describeOutage(plan repair.Plan) string {
	switch {
	case len(plan) == 0:
		return ""
	case plan.IsImpossible():
		return "for the deadline of the saga: " + strings.TrimSuffix(plan.Faults(repair.None), ".")
	}
	return "for " + plan.Line() + ": the saga retries"
}
