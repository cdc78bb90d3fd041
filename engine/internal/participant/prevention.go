package participant

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
)

// Deadlock prevention lets a wait-for edge point in only one direction of age, so that no cycle can
// form (Rosenkrantz, Stearns and Lewis 1978; rules L14 to L17 in protocol.md):
//
//	the request is blocked by   wait-die              wound-wait
//	a younger transaction       waits                 wounds it, and waits until it has ended
//	an older transaction        dies: it is aborted   waits
//
// The participant compares the ages, and the loser's coordinator aborts it.

// compareAges applies the policy to the edges of w. Under wound-wait it sends the wounds. Under
// wait-die it returns an older transaction that blocks w, or 0.
func (w *waiter) compareAges(p *Participant, out *effect.List) (older base.TxnID) {
	policy, waiter := out.Settings.Deadlock, w.m.Head().Txn
	if policy == base.DetectDeadlocks || w.noWait() {
		return 0
	}
	p.locks.edges(w, func(id base.TxnID, coordinator base.NodeID) {
		switch {
		case policy == base.WaitDie && out.Ages.IsOlder(id, waiter) && older == 0:
			// An abandoned lock stays until a waiter has it resolved (E2), so the waiter must
			// outlive the inquiry. The ages are compared again when that ends.
			if !p.isResolving(id) {
				older = id
			}
		case policy == base.WoundWait && out.Ages.IsOlder(waiter, id):
			m := &msg.Wound{By: waiter, Key: w.at.Key}
			m.Header = p.head(id, coordinator)
			out.Send(m)
		}
	})
	return older
}

// compareQueue applies the policy again to the waiters of a key, except that of transaction skip,
// after the key got a new holder or its queue was reordered (L16).
func compareQueue(p *Participant, rec *record, skip base.TxnID, out *effect.List) {
	if out.Settings.Deadlock == base.DetectDeadlocks || rec == nil || entryOf(rec) == nil ||
		mutant.Active(mutant.NewHolderNotCompared) {
		return
	}
	for e := entryOf(rec).queue.Front(); e != nil; e = e.Next() {
		w, head := e.Value, e.Value.m.Head()
		isBlocked := w.IsReader || w.meetsPreparedTableLock() || p.locks.mustWait(rec, head, w.IsShared)
		if head.Txn == skip || !isBlocked {
			continue // it is about to be served
		}
		if older := w.compareAges(p, out); older != 0 {
			m := p.newWaiting(w)
			m.Older = older
			out.Send(m)
		}
	}
}

// outlivesWaiters reports whether the inquiry about a lock holder continues although no request
// waits. A split does not wait, nor does a younger request under wait-die, so the lock of an
// unreachable coordinator would never expire (L4).
func (l *lockHolder) outlivesWaiters(s *base.Settings) bool {
	return (s.Deadlock == base.WaitDie || l.blockedSplit) && l.lease.Running
}
