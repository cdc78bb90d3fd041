package session

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/session/internal/journal"
)

// This file records how the steps and the transactions of PLAY end, and words their failures.

// trackResult records the result of a step in the queue, and for the EXPECTs of its session.
func (p player) trackResult(c *client, r *Result) {
	if !journal.KeepsLastResult(r.Stmt) {
		c.last = r
		c.lastEntry = p.sess.runningEntry
	}
	if txn := p.txnOf(c.Name); txn != nil && p.sess.play.isActive {
		p.sess.play.isReported = false
		p.updateQueue(txn, r)
		p.adviseAfterFailure(txn, r)
	}
	if r.Error != nil && !isPlayedVictim(r) {
		c.openErrors = append(c.openErrors, p.sess.newFailure(c, r, p.sess.runningEntry))
	}
}

// updateQueue records whether a step has succeeded or failed, and whether that has aborted its transaction.
func (p player) updateQueue(txn *playedTxn, r *Result) {
	queue := &p.sess.play.queue
	c := txn.client
	previousID := txn.id
	txn.id = 0
	if c.Txn != nil {
		txn.id = c.Txn.ID()
	}
	if r.Begun != nil {
		p.sess.play.ids = append(p.sess.play.ids, txn.id)
	}
	switch {
	case r.Status == Waiting:
	case r.Begun != nil && queue.Started(txn.number).Kind != play.Begin: // the implicit BEGIN of startNext
	case r.Error == nil, r.Outcome == view.OutcomeCommitted: // a commit can violate an INVARIANT
		e := queue.Started(txn.number)
		if e.Kind == play.Read {
			e.Result = valueText(r.Value)
			c.variables()[e.Variable()] = play.Variable{Value: r.Value.S}
		}
		if e.Kind != play.Assign {
			p.recordStep(e.Performed(), cmp.Or(txn.id, previousID))
		}
		queue.Succeed(txn.number)
	default:
		if e := queue.Started(txn.number); e != nil {
			e.Failure = describeFailure(r)
			p.sess.play.hasFailedByFault = !isPlayedVictim(r)
		}
		hasLostEnd := queue.Fail(txn.number) // its commit or abort has failed, or is skipped
		txn.needsRollback = hasLostEnd && c.Txn != nil
		hasEnded := previousID != 0 && c.Txn == nil
		switch {
		case r.Error.Code == errcode.OutcomeUnknown:
			txn.unknownID = previousID
		case txn.needsRollback, c.conn.HasFailed(), hasEnded && !r.Torn(): // a partial commit is not an abort
			p.recordEnd(play.Abort, txn.number, cmp.Or(txn.id, previousID))
			txn.abortedID = txn.id
		}
	}
}

// valueText returns a value as a script would write it.
func valueText(v result.Optional) string {
	if v.Null {
		return "NIL"
	}
	return lang.Quote(v.S)
}

// describeFailure says in a word or two what became of a step that has returned an error.
func describeFailure(r *Result) string {
	switch {
	case r.Torn():
		return "partial commit"
	case r.Error.Code == errcode.Deadlock && r.Error.Policy == engine.DetectDeadlocks:
		return "victim"
	}
	return r.Error.Label()
}

// adviseAfterFailure says in the error of a step what the schedule does next.
func (p player) adviseAfterFailure(txn *playedTxn, r *Result) {
	if r.Error == nil {
		return
	}
	c := txn.client
	if !txn.needsRollback && !c.conn.HasFailed() {
		return
	}
	dropAdvice(r.Error)
	if txn.needsRollback {
		r.Error.Advise("%s is rolled back, and its later steps are skipped.", ownTxnName(r))
	} else if !result.DiagnosisOf(r.Error).Plan.IsImpossible() {
		r.Error.Advise("%s.", adviseRetry(c.Name))
	}
}

// dropAdvice removes the advice from the message of e, so that other advice can replace it. The repair stays.
func dropAdvice(e *Error) {
	diagnosis := result.DiagnosisOf(e).Text()
	e.Message = strings.TrimSpace(strings.TrimSuffix(e.Message, e.Advice) + diagnosis)
	e.Advice = diagnosis
}

// adviseRetry says how to restart the failed transaction of a session.
func adviseRetry(session string) string {
	return fmt.Sprintf("To retry it, type `%s: ROLLBACK; BEGIN RETRY`", session)
}

// handleEarlyEnds deals with the first transaction that has ended or failed other than by its own commit
// or abort step. It reports whether there was one.
func (p player) handleEarlyEnds() bool {
	isAborted := p.abortedTxns()
	return slices.ContainsFunc(p.sess.play.txns, func(txn *playedTxn) bool { return p.handleEarlyEnd(txn, isAborted) })
}

// abortedTxns returns the set of the open transactions that the engine has aborted.
func (p player) abortedTxns() map[uint64]bool {
	isAborted := map[uint64]bool{}
	for _, v := range p.sess.cluster.TxnViews() {
		isAborted[v.Txn] = v.State == view.TxnFailed
	}
	return isAborted
}

// handleEarlyEnd is handleEarlyEnds for one transaction. isAborted has the IDs that the engine has aborted.
func (p player) handleEarlyEnd(txn *playedTxn, isAborted map[uint64]bool) bool {
	queue := &p.sess.play.queue
	c := txn.client
	p.recordLateOutcomes(txn)
	switch {
	case txn.id == 0, c.waiting() != nil:
		return false
	case txn.hasLeftSession():
		queue.Fail(txn.number)
		p.recordEndByUser(txn)
	// Fail skips the steps of a failed transaction. It is rolled back only if they include its commit or abort.
	case txn.needsRollback, c.conn.HasFailed() && queue.Fail(txn.number):
		p.sess.rollBackQuietly(c)
		c.clearTxn()
		p.recordAbort(txn)
		p.sess.deliverResumed(p.emit)
	case isAborted[txn.id] && !c.conn.HasFailed():
		p.reportAbort(txn)
		return true
	case c.conn.HasFailed() && c.Txn.State() != view.TxnActive: // also by a statement of the user
		p.recordAbort(txn)
		return false
	default:
		return false
	}
	txn.id = 0
	txn.needsRollback = false
	p.sess.play.isReported = false
	return true
}

// reportAbort reports why a transaction was aborted between two steps, as a wounded one is. Only its
// next operation would tell its client, so reportAbort submits a read, which fails at once
// whatever its key is.
func (p player) reportAbort(txn *playedTxn) {
	c := txn.client
	call := p.sess.newBackgroundCall(c, lang.Status{HasTxn: true, Txn: lang.TxnID(txn.id)}, p.sess.play.place, play.By)
	call.Result.Subject = play.Step{Kind: play.Abort, Txn: txn.number}.String()
	_, err := p.sess.takeResult(c, &call.Result, c.Txn.Submit(engine.Op{Kind: engine.OpGet, Key: c.Name}))
	call.finish(p.sess, err)
	p.sess.deliver(c, &call.Result, noJournalEntry, p.emit)
}
