package session

import (
	"fmt"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// handlePrepare runs PREPARE name, the first phase of two-phase commit. If the session has no
// transaction, or a failed one, PREPARE gives the same error as COMMIT would.
func handlePrepare(s *Sessions, call *callState, st lang.Prepare) *Error {
	if call.client.Txn == nil || call.client.conn.HasFailed() {
		return handleCommit(s, call, lang.Commit{})
	}
	if len(call.client.enlisted) > 0 {
		return errs.New(CodeUnsupported, "PREPARE cannot detach a transaction after ENLIST.").
			Advise("%s is still open: COMMIT or ROLLBACK it.", call.client.TxnID())
	}
	s.incomplete.track(call.client)
	// For the operations in this file, Op.Key holds the name of the prepared transaction.
	return s.submit(call, s.submitCommit(call.client, engine.Op{Kind: engine.OpPrepare, Key: st.Name}))
}

func handleCommitPrepared(s *Sessions, call *callState, st lang.CommitPrepared) *Error {
	return s.decide(call, engine.Op{Kind: engine.OpCommitPrepared, Key: st.Name})
}

func handleRollbackPrepared(s *Sessions, call *callState, st lang.RollbackPrepared) *Error {
	return s.decide(call, engine.Op{Kind: engine.OpRollbackPrepared, Key: st.Name})
}

// decide commits or rolls back a prepared transaction. The session's open transaction is not
// affected.
func (s *Sessions) decide(call *callState, op engine.Op) *Error {
	// The ticket is the handle of the submitted operation, which may finish later.
	ticket := s.store.SubmitAuto(engine.TxnOptions{}, op)
	if t := ticket.Txn(); t != nil {
		call.Result.Txn = phrase.Txn(t.ID())
		if call.client.Txn == nil {
			call.client.LastTxn, call.client.LastNode = t.ID(), t.Node()
		}
	}
	return s.submit(call, ticket)
}

// preparedAdvice returns how to end the latest transaction that session c has prepared, or "" if
// there is none. keyword is COMMIT or ROLLBACK.
func preparedAdvice(s *Sessions, c *client, keyword string) (advice string) {
	if s.cluster == nil {
		return ""
	}
	var latest uint64
	for _, p := range s.cluster.Prepared() {
		if p.Txn > latest && s.Owner(p.Txn) == c.Name {
			latest = p.Txn
			advice = fmt.Sprintf("%s is prepared: %s PREPARED %s ends it.", phrase.Txn(p.Txn), keyword, lang.Quote(p.Name))
		}
	}
	return advice
}

// decisionAdvice returns how to end a transaction that the user has called by its ID, or "" if it is
// not prepared. keyword is COMMIT or ROLLBACK, and decision is the statement in the advice.
func decisionAdvice(s *Sessions, txn uint64, keyword string) (advice, decision string) {
	if s.cluster == nil {
		return "", ""
	}
	for _, p := range s.cluster.Prepared() {
		if p.Txn == txn {
			name := lang.Quote(p.Name)
			decision = keyword + " PREPARED " + name
			return fmt.Sprintf("%s is prepared as %s, so write %s", phrase.Txn(txn), name, decision), decision
		}
	}
	return "", ""
}

// isDecision reports whether st is COMMIT PREPARED or ROLLBACK PREPARED.
func isDecision(st lang.Stmt) bool {
	switch st.(type) {
	case lang.CommitPrepared, lang.RollbackPrepared:
		return true
	}
	return false
}

// applyPreparedResult applies the outcome of PREPARE name, COMMIT PREPARED or ROLLBACK PREPARED.
func applyPreparedResult(s *Sessions, c *client, r *Result, outcome *engine.Result, err *Error) {
	switch st := r.Stmt.(type) {
	case lang.CommitPrepared:
		stmt.FillCommit(r, outcome, err)
	case lang.RollbackPrepared:
		if err == nil {
			reportRollback(s, r)
		}
	case lang.Prepare:
		// The session lets go of its transaction, which is now prepared or has ended. The
		// exceptions are TXN_OPEN (the name is in use) and LIMIT: they reject the statement before
		// any PREPARE message is sent, so the transaction stays open.
		if err == nil || err.Code != errcode.TxnOpen && err.Code != errcode.Limit {
			c.endTxn(err == nil)
		}
		r.Participants = outcome.Commit.Participants
		if err == nil {
			r.Told = describePrepared(r, lang.Quote(st.Name))
		}
	}
}

// describePrepared returns the sentences for a successful PREPARE: the votes, and how to end it.
func describePrepared(r *Result, name string) []string {
	var votes []string
	for _, p := range r.Participants {
		votes = append(votes, p.Replica+" "+p.Vote)
	}
	if votes == nil {
		votes = []string{"nothing written"}
	}
	return []string{
		r.Mentions.Sprintf("%s is prepared as %s: %s", txnname.ID(r.Txn), name, strings.Join(votes, ", ")),
		fmt.Sprintf("COMMIT PREPARED %s or ROLLBACK PREPARED %s ends it.", name, name),
	}
}

// reportRollback completes the result of a rollback of a transaction that participants may have prepared.
func reportRollback(s *Sessions, r *Result) {
	r.Outcome = stmt.RolledBack
	mayPredateRun := false
	if isDecision(r.Stmt) {
		id, _ := phrase.ParseTxn(r.Txn)
		mayPredateRun = s.Owner(id) == ""
	}
	if remaining := s.admin.RemainingWrites(r, mayPredateRun); remaining != "" {
		r.Told = []string{remaining}
	}
}
