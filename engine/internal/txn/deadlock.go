package txn

import (
	"math/bits"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/lock"
	"conclave/engine/internal/msg"
	"conclave/engine/protocol"
)

// Deadlocks are detected by edge chasing. A probe carries a path of waiting transactions, and
// travels from each waiter to the transactions that block it. A probe that returns to a transaction
// on its path has found a cycle. An exhaustive probe is always forwarded; see HandleHolderProbe for
// the others.

// handleWaiting handles a participant's notice that a request is queued. It restarts the request's
// timers (rule P5 in protocol.md), sends a deadlock probe (L3), and reports a confirmed wait
// to the client.
func (t *Txn) handleWaiting(m *msg.Waiting, out *effect.List) {
	r, arg := t.waitingRequest(m)
	if r == nil {
		return
	}
	isNew := r.waitID == 0
	if isNew {
		t.numWaits++
		r.waitID = t.numWaits
	}
	r.HasWaited = true
	t.wasProbed = t.wasProbed || m.Overtook // the overtaken requests now wait for this one (L10)
	r.restartTimers(arg, out)
	if s := &t.statement; r == &s.Request && s.op.noWait() {
		// Confirmed means that the participant has finished inquiring whether the holders have
		// ended.
		if m.Confirmed && len(m.Holders) > 0 {
			s.handleWouldBlock(m, out)
		}
		return
	}
	// Another transaction may already wait for this one if a probe has reached it, or if it has
	// waited before. The probe of a new wait must then be exhaustive.
	t.sendProbe(nil, isNew && (t.wasProbed || t.numWaits > 1), r, out)
	if m.Confirmed && len(m.Holders) > 0 {
		wait := Wait{Key: m.Key, Holder: m.Holders[0].Txn, InDoubt: m.InDoubt, UntilTTL: m.UntilTTL}
		if r.reported == nil || *r.reported != wait {
			r.reported = new(wait)
			t.Wait = wait
			t.startLockTimer(out)
			out.ReportWait(t.ID)
		}
	}
}

// waitingRequest returns the pending request that m refers to and its timer argument, or nil.
func (t *Txn) waitingRequest(m *msg.Waiting) (*Request, uint64) {
	// Only a statement's requests are numbered.
	if m.Seq != 0 {
		if t.statement.isCurrent(m.Seq) {
			return &t.statement.Request, statementArg
		}
	} else if p := t.FindPart(m.Range.Range); p != nil && p.Pending {
		return &p.Request, p.timerArg()
	}
	return nil, 0
}

// ResendProbes sends a probe along each of the transaction's waits. It is called after the
// transaction has acquired keys at one participant, which may close a cycle through a wait at
// another (L3).
func (t *Txn) ResendProbes(out *effect.List) {
	if t.numWaits > 0 {
		t.eachWait(func(r *Request) { t.sendProbe(nil, true, r, out) })
	}
}

// sendProbe extends path by one wait and sends it to the participant where that request is queued
// (L3). The probe must be exhaustive if another transaction may already wait for the path's first
// one, because the new wait may then close a cycle.
func (t *Txn) sendProbe(path lock.Path, exhaustive bool, r *Request, out *effect.List) {
	if out.Settings.Deadlock != base.DetectDeadlocks {
		return
	}
	step := lock.Step{Txn: t.ID, Wait: r.waitID, Coordinator: t.Node, Priority: t.Priority}
	m := &msg.Probe{Path: path.Extend(step), Exhaustive: exhaustive}
	m.Header = t.Head(r.Addr)
	out.Send(m)
}

// IsWaiting reports whether any request is blocked by another transaction.
func (t *Txn) IsWaiting() (waits bool) {
	t.eachWait(func(*Request) { waits = true })
	return waits
}

// eachWait calls fn for each blocked request, except a NOWAIT or SKIP LOCKED one.
func (t *Txn) eachWait(fn func(*Request)) {
	if t.statement.IsWaiting() && !t.statement.op.noWait() {
		fn(&t.statement.Request)
	}
	for i := range t.Parts {
		if p := &t.Parts[i]; p.IsWaiting() {
			fn(&p.Request)
		}
	}
}

// HandleHolderProbe handles a probe whose last transaction waits for t. If t is not on the path, it
// forwards the probe along each of t's waits. Otherwise there is a cycle, and it notifies the
// victim (see lock.Path.Victim). If t itself is the victim, it returns the Victim message instead
// of sending it.
//
// After probeDepth steps, a probe that is not exhaustive passes only through transactions that
// outrank its initiator. The probe of the lowest-ranked transaction in a cycle still completes it,
// and a chain of n waiters does not cost n² messages.
func (t *Txn) HandleHolderProbe(m *msg.HolderProbe, out *effect.List) *msg.Victim {
	t.wasProbed = true
	cycle, closed := m.Path.Cycle(t.ID)
	if !closed {
		if m.Exhaustive || len(m.Path) < probeDepth || outranks(t.ID, m.Path[0].Txn) {
			t.eachWait(func(r *Request) { t.sendProbe(m.Path, m.Exhaustive, r, out) })
		}
		return nil
	}
	v := cycle.Victim(out.Ages)
	notice := &msg.Victim{Wait: v.Wait, Cycle: cycle}
	notice.Header = msg.Header{Txn: v.Txn, Node: v.Coordinator}
	if v.Txn == t.ID {
		return notice
	}
	out.Send(notice)
	return nil
}

// probeDepth is the path length up to which every probe is forwarded. Most chains are shorter.
const probeDepth = 8

// outranks orders transactions by their bit-reversed IDs. This order looks random for a chain of
// waiters, whose IDs usually ascend or descend.
func outranks(a, b base.TxnID) bool { return bits.Reverse64(uint64(a)) > bits.Reverse64(uint64(b)) }

// HandleVictim checks whether the wait named in m is still current. If so, the caller must abort
// the transaction with the returned reason.
func (t *Txn) HandleVictim(m *msg.Victim, out *effect.List) (reason msg.Reason, current bool) {
	t.eachWait(func(r *Request) { current = current || r.waitID == m.Wait })
	reason = msg.Reason{Code: msg.Deadlock, Key: t.Wait.Key, Txn: nextInCycle(m.Cycle, t.ID)}
	isHigher := func(s lock.Step) bool { return s.Priority > t.Priority }
	reason.ByPriority = slices.ContainsFunc(m.Cycle, isHigher)
	if current {
		facts := base.Facts{Who: m.Cycle.Txns()}
		if reason.ByPriority {
			facts.Why = protocol.VictimByPriority
		}
		out.Trace(effect.Deadlocked, t.ID, facts)
	}
	return reason, current
}

// nextInCycle returns the transaction that id waits for in the cycle.
func nextInCycle(cycle lock.Path, id base.TxnID) base.TxnID {
	for i, s := range cycle {
		if s.Txn == id {
			return cycle[(i+1)%len(cycle)].Txn
		}
	}
	return 0
}
