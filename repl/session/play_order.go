package session

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/lang/play"
)

// The order of PLAY is that of the engine's trace events. The order of the results would not do,
// because a waiter can learn that it has a lock before the holder's client learns of its own end.

// recordStep adds to the order a step that transaction id has just completed.
// The step takes effect with the reply to its client.
func (p player) recordStep(step play.Step, id uint64) {
	cluster := p.sess.cluster
	effect := play.Effect{Step: step, TxnID: id, Event: cluster.TraceTotal()}
	isOfTxn := func(v *engine.TraceView) bool { return v.Txn == id }
	numRecent := int(effect.Event + 1 - p.sess.play.from)
	if reply := cluster.Tooling().FindClientEvent(numRecent, isOfTxn); reply != nil {
		effect.Event = reply.Seq
	}
	p.sess.play.queue.Order.Add(effect)
}

// recordEnd adds to the order a commit or an abort that is not the success of a step, such as the
// abort of a deadlock victim.
func (p player) recordEnd(kind byte, number int, id uint64) {
	p.sess.play.queue.Order.Add(play.Effect{
		Kind: kind, Txn: number, TxnID: id,
		Event: p.sess.cluster.TraceTotal(),
	})
	p.sess.play.isReported = false
}

// recordAbort adds the abort of the open transaction to the order, unless it is there.
func (p player) recordAbort(txn *playedTxn) {
	if txn.abortedID != txn.id {
		txn.abortedID = txn.id
		p.recordEnd(play.Abort, txn.number, txn.id)
	}
}

// recordOutcome adds to the order the outcome of a transaction that no step has reported. It returns
// false if STATUS does not know the outcome.
func (p player) recordOutcome(number int, id uint64) bool {
	status, _ := p.sess.store.Status(id)
	switch status.Outcome {
	case view.OutcomeCommitted, view.OutcomePartial:
		p.recordEnd(play.Commit, number, id)
	case view.OutcomeAborted:
		p.recordEnd(play.Abort, number, id)
	default:
		return false
	}
	p.sess.play.queue.ExplainCommit(number, status.Outcome)
	return true
}

// recordLateOutcomes adds to the order the outcomes that STATUS has learnt since txn's last step.
func (p player) recordLateOutcomes(txn *playedTxn) {
	if txn.unknownID != 0 && p.recordOutcome(txn.number, txn.unknownID) {
		txn.unknownID = 0
	}
	txn.detachedIDs = slices.DeleteFunc(txn.detachedIDs, func(id uint64) bool {
		return p.recordOutcome(txn.number, id)
	})
}

// recordEndByUser adds to the order the outcome of a transaction that has left its session, or else
// keeps its ID for recordLateOutcomes.
func (p player) recordEndByUser(txn *playedTxn) {
	if txn.abortedID != txn.id && !p.recordOutcome(txn.number, txn.id) {
		txn.detachedIDs = append(txn.detachedIDs, txn.id)
	}
}

// completeOrder adds late outcomes to the order of a PLAY that has no steps left.
func (p player) completeOrder() {
	for _, txn := range p.sess.play.txns {
		p.recordLateOutcomes(txn)
	}
	// The end of an open transaction has its own result, so it is no reason to report the order again.
	isReported := p.sess.play.isReported
	p.recordEndsOfOpenTxns()
	p.sess.play.isReported = isReported
	p.sess.play.queue.Order.Settle(p.endEvent)
}

// recordEndsOfOpenTxns adds to the order the ends of the transactions that PLAY has left open. Unlike
// handleEarlyEnds, it changes no session.
func (p player) recordEndsOfOpenTxns() {
	isAborted := p.abortedTxns()
	for _, txn := range p.sess.play.txns {
		switch {
		case txn.id == 0, txn.client.waiting() != nil:
		case txn.hasLeftSession():
			p.recordEndByUser(txn)
			txn.id = 0
		case isAborted[txn.id]:
			p.recordAbort(txn)
		}
	}
}

// endEvent returns the sequence number of the event that decided a commit or an abort. If the trace
// no longer has that event, it returns end.Event.
func (p player) endEvent(end play.Effect) uint64 {
	t := txntrace.Of(p.sess.cluster, end.TxnID)
	decision := t.Ending.Abort
	if end.Kind == play.Commit {
		decision = t.Ending.Commit
	}
	if decision == nil {
		return end.Event
	}
	// A participant with nothing to commit releases its locks during the commit, before the decision.
	if request := t.Coordinator.FirstRequest; request != nil {
		for _, e := range t.Events {
			if e.Seq > request.Seq && e.EventKind() == engine.TraceUnlock {
				return min(e.Seq, decision.Seq)
			}
		}
	}
	return decision.Seq
}
