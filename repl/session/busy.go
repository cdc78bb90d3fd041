package session

import (
	"conclave/engine/view"
	"conclave/internal/engineapi/errcode"
	"conclave/repl/internal/warning"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
)

// busyError returns the BUSY error for a session that is blocked in w. It says what ends the wait, and
// what a ROLLBACK would cancel, which is not the transaction that blocks it.
func (w *wait) busyError(s *Sessions) *Error {
	on := w.waitsFor()
	err := errs.New(errcode.Busy, "%s is still waiting %s.", w.result.Statement, w.describe(s.cluster))
	if stmt.IsPaused(*on) {
		return err
	}
	cancelled := "only that " + lang.Keyword(w.result.Stmt)
	if w.client.Txn != nil {
		cancelled = "that " + lang.Keyword(w.result.Stmt) + " and " + w.client.TxnName()
	}
	if w.isAdmin() {
		cancelled = "the wait"
	}
	if on.Reason == view.WaitInDoubt {
		err.Fix = s.offer(w.client, s.repairOfDoubt(on.Txn))
	}
	if err.Fix != "" {
		return err.Advise("%s ends the wait. ROLLBACK cancels %s.", err.Fix, cancelled)
	}
	return err.Advise("ROLLBACK cancels %s; AWAIT %s advances time.", cancelled, w.client.Name)
}

// repairOfDoubt returns the fix after which the participants of a transaction learn its outcome, or
// nil if no fault keeps them from that, or if it awaits a COMMIT PREPARED.
func (s *Sessions) repairOfDoubt(txn uint64) *warning.Fix {
	if _, decision := decisionAdvice(s, txn, "COMMIT"); decision != "" {
		return nil
	}
	return warning.Next(s.repairs()...)
}
