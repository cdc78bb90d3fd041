package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/independent"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/txn"
)

// Independent reports whether the pending event e commutes with everything that can happen before
// it, so that the model checker need not try other orders (package independent).
func (w *World) Independent(e *sim.Event, future independent.Future) bool {
	if !w.allowsIndependence() {
		return false
	}
	rules := independent.Rules{World: worldView{w}, Future: future}
	switch e.Kind {
	case sim.Deliver:
		if rules.MayResume(e.To, e.Msg) {
			return false
		}
		return (!future.Lossy && rules.DeliveryIndependent(e.From, e.To, e.Msg)) ||
			w.mayGoFirst(rules, e.Msg, false)
	case sim.SyncEnd:
		return w.Nodes[e.To].syncIndependent(rules)
	}
	return false
}

// OpIndependent is Independent for a client's next operation on t, or for its COMMIT if op is nil.
func (w *World) OpIndependent(t *Txn, op *txn.Op, future independent.Future) bool {
	rules := independent.Rules{World: worldView{w}, Future: future}
	return w.allowsIndependence() && !future.PreventsDeadlocks && rules.StaysUp(t.Node) &&
		rules.StepIndependent(t.ID, t.Node, t.OpFootprint(op))
}

// allowsIndependence reports whether transactions affect each other only in the ways that package
// independent knows of.
func (w *World) allowsIndependence() bool {
	if !w.groups.isEmpty() { // with replication, any crash affects every range
		return false
	}
	// An armed no vote hits the first writer that reaches its node, whatever the keys.
	return w.Reductions.OneWriter || !slices.ContainsFunc(w.Nodes[1:], (*Node).HasNoVote)
}

// syncIndependent reports whether the completion of the sync in flight is independent. It may
// release only messages to other nodes and client answers, whose recipients can handle them at any
// later time.
func (n *Node) syncIndependent(rules independent.Rules) bool {
	if rules.MayCancel || !rules.StaysUp(n.ID) || len(n.splits) > 0 || n.checkpoint.unsynced {
		return false
	}
	// The START record of a recovery holds back output like any other record, so the same test
	// applies. Only a reduced search uses that.
	if !n.self.AllDurable() && !n.world.Reductions.On {
		return false
	}
	for _, u := range n.unsynced {
		if u.lsn <= n.sync.Last() && !u.host.durableIndependent(u.position, rules) {
			return false
		}
	}
	return true
}

// durableIndependent reports whether the consequences of h's records becoming durable up to
// position upTo are independent.
func (h *host) durableIndependent(upTo uint64, rules independent.Rules) bool {
	for _, held := range h.HeldItems() {
		if held.Position > upTo {
			break
		}
		switch e := &held.Item; e.Kind {
		case effect.Send:
			// A local message arrives in the same transition.
			if to := rules.RecipientOf(e.Msg); to == h.node.ID && rules.MayResume(to, e.Msg) {
				return false
			}
			if !rules.SendIndependent(h.node.ID, e.Msg) && !h.node.releaseMayGoFirst(rules, e.Msg) {
				return false
			}
		case effect.Answer:
			// The client may retry a failed autocommit statement, which starts a new transaction.
			if t := h.coordinator; (t.Autocommit && !t.Reply.Committed) || rules.IsCompound(t.ID) {
				return false
			}
		// These do not affect any other event.
		case effect.Trace, effect.ReportWait:
		default:
			return false
		}
	}
	t := h.coordinator
	if t == nil || !t.AwaitsDurable() {
		return true
	}
	// The argument below holds only for COMMIT, and not for what its answer starts.
	if t.BasicRecord() != nil || rules.IsCompound(t.ID) {
		return false
	}
	// Without a remote participant no message can delay the end of the transaction. It then ends
	// with the sync of the participant's record, which must precede that of all later records.
	ends := !slices.ContainsFunc(t.Parts, func(p txn.Participant) bool {
		return rules.NodeOf(p.Addr.Range) != h.node.ID
	})
	return rules.ConflictFree(t.ID, t) &&
		rules.StepIndependent(t.ID, h.node.ID, independent.Footprint{Known: true, Ends: ends})
}

// worldView implements independent.World.
type worldView struct{ w *World }

func (v worldView) IsUp(n base.NodeID) bool           { return v.w.Nodes[n].State == Up }
func (v worldView) NodeOf(r base.RangeID) base.NodeID { return v.w.Shared.Directory.NodeOf(r) }
func (v worldView) UnfinishedTxns() int               { return v.w.Shared.Oracle.UnfinishedCount() }

func (v worldView) Locate(key string) (id base.RangeID, end string) {
	d := v.w.Shared.Directory.Locate(key)
	return d.ID, d.Span.Hi
}

// HasCompetingMessage reports whether a duplicate of m, or another message of the same transaction,
// range and direction, is in flight or held in an outbox. A reply competes with a LOCK or a PREPARE
// too, because it can make the coordinator send a message that overtakes this copy.
func (v worldView) HasCompetingMessage(m msg.Message) (found bool) {
	head, duplicates := m.Head(), 0
	_, isLock := m.(*msg.Lock)
	_, isPrepare := m.(*msg.Prepare)
	competes := func(other msg.Message) bool {
		if other == m {
			duplicates++
			return false
		}
		h := other.Head()
		return h.Txn == head.Txn && h.Range.Range == head.Range.Range &&
			(other.ToParticipant() == m.ToParticipant() || isLock || isPrepare)
	}
	for e := range v.w.Sim.EachPending {
		found = found || e.Msg != nil && competes(e.Msg) && !v.w.IsObsolete(e.To, e.Msg)
	}
	v.eachHeld(func(other msg.Message) { found = found || competes(other) })
	return found || duplicates > 1
}

func (v worldView) LogDurable(n base.NodeID) bool {
	return !v.w.Nodes[n].syncing && len(v.w.Nodes[n].unsynced) == 0
}

func (v worldView) Messages(fn func(m msg.Message)) {
	for e := range v.w.Sim.EachPending {
		if e.Msg != nil {
			fn(e.Msg)
		}
	}
	v.eachHeld(fn)
}

func (v worldView) eachHeld(fn func(m msg.Message)) {
	v.eachHost(func(h *host) {
		for _, held := range h.HeldItems() {
			if held.Item.Kind == effect.Send {
				fn(held.Item.Msg)
			}
		}
	})
}

func (v worldView) Txn(n base.NodeID, id base.TxnID) independent.Txn {
	if t := v.w.coordinator(n, id); t != nil {
		return t
	}
	return nil
}

func (v worldView) Txns(fn func(id base.TxnID, t independent.Txn)) {
	v.eachHost(func(h *host) {
		if t := h.coordinator; t != nil {
			fn(t.ID, t)
		}
	})
}

func (v worldView) Range(r base.RangeID) independent.Range {
	if h := v.w.routes.lookup(r); h != nil {
		return h.participant
	}
	return nil
}

func (v worldView) Ranges(fn func(independent.Range)) {
	v.eachHost(func(h *host) {
		if h.participant != nil {
			fn(h.participant)
		}
	})
}

func (v worldView) eachHost(fn func(*host)) {
	for _, n := range v.w.Nodes[1:] {
		n.eachHost(fn)
	}
}
