package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/txn"
)

// TimerName identifies a timer for STEP and EXPLORE: its node, the setting that gave its duration,
// and its transaction.
type TimerName struct {
	Node    base.NodeID
	Timeout effect.Timeout
	Txn     base.TxnID
}

// EnabledTimers returns the timers that the model checker may fire now. A timer is enabled if what
// it waits for can no longer arrive, and firing it can have an effect:
//
//	vote-timeout   no message between coordinator and participant is in flight or held, and the
//	               request is not in a wait queue; or nothing is in flight and it is in a wait-for
//	               cycle, but its WAITING was lost, so that no probe passes the coordinator
//	inquiry        for an inquiry: it or its reply was lost; or none is pending, and the
//	               coordinator is unreachable or does not know the transaction, or a message
//	               between the two was lost; or a peer that knows the outcome has become reachable.
//	               For COMMIT: it or its ACK was lost.
//	               For a waiting request: its wait queue was lost; or nothing is in flight and it
//	               is in a wait-for cycle, so a deadlock probe was lost (rule P5)
//	lock-lease     the lock has a waiter, and the holder's coordinator is unreachable or does not
//	               know the transaction
//	lock-timeout   the statement is waiting
//
// In virtual time these timers can also fire earlier, which only causes a redundant message. The
// exception is three-phase commit, which treats a timeout as a crash. There a name is omitted while
// its first timer would give up on a reply that can still arrive.
func (w *World) EnabledTimers() []TimerName {
	if elections := w.electionTimers(); elections != nil {
		return elections
	}
	var names, premature []TimerName
	timers := w.nodeTimers(make([]*sim.Event, base.SmallTable))
	if len(timers) == 0 {
		return nil
	}
	inFlight := w.exchanges(make([]exchange, 0, 2*base.SmallTable))
	for _, e := range timers {
		h := e.Owner.(*host)
		enabled, early := false, false
		if h.participant != nil && e.TimerKind == participant.TimerNotify {
			enabled = w.anchorMustNotify(h, base.TxnID(e.Arg), inFlight)
		} else if h.participant != nil && e.TimerKind == participant.TimerForward {
			enabled = len(inFlight) == 0
		} else if h.participant != nil {
			id := base.TxnID(e.Arg)
			enabled = h.participant.TimerIsUseful(e.TimerKind, id, w.clusterView(h, id, inFlight))
			d, _ := h.participant.FindInDoubt(id)
			early = d.CanTerminate && d.InquiryPending
		} else {
			enabled = w.replyLost(h.coordinator, e, inFlight, w.routes.inWaitCycle)
			early = h.coordinator.Irrevocable()
		}
		switch name := timerName(e); {
		// An earlier timer with this name has settled whether the name is enabled.
		case slices.Contains(names, name), slices.Contains(premature, name):
		case enabled:
			names = append(names, name)
		case early:
			premature = append(premature, name)
		}
	}
	return names
}

// nodeTimers returns the running timers in order. It omits those of admin operations (LEAD, MOVE,
// SPLIT), which belong to no node, and those of routers.
func (w *World) nodeTimers(buf []*sim.Event) []*sim.Event {
	return slices.DeleteFunc(w.Sim.TimersIn(buf), func(e *sim.Event) bool {
		if e.To == 0 {
			return true
		}
		_, isRouter := e.Owner.(*host).machine.(*router)
		return isRouter
	})
}

// FireTimer fires the earliest timer with the given name, and reports whether there was one.
func (w *World) FireTimer(name TimerName) bool {
	for _, e := range w.nodeTimers(nil) {
		if timerName(e) == name {
			taken, _ := w.Sim.TakeTimer(e.Seq)
			w.Fire(taken)
			return true
		}
	}
	return false
}

// PostponeTimers extends every running timer to at least the duration that the current settings
// give a new one. It is called when replies have become slower than they were when the timers were
// set.
func (w *World) PostponeTimers() {
	s := w.Shared.Settings
	w.Sim.PostponeTimers(func(e *sim.Event) base.Time {
		if e.To == 0 { // an admin operation
			return s.VoteTimeout
		}
		switch timerName(e).Timeout {
		case effect.Inquiry:
			return s.Inquiry
		case effect.LockLease:
			return s.LockLease
		case effect.LockTimeout, effect.Election, effect.LockTTL, effect.MaxOffset, effect.LeaderLease:
			return 0 // these do not wait for a reply
		}
		return s.QueuedTimeout()
	})
}

// exchange identifies the transaction and the range of a message that is in flight or held.
type exchange struct {
	txn     base.TxnID
	rangeID base.RangeID
	inquiry bool // INQUIRE, ASK, OUTCOME
}

// exchanges appends an exchange for every message that is held in an outbox, or is in flight and
// not obsolete.
func (w *World) exchanges(list []exchange) []exchange {
	add := func(m msg.Message) {
		ex := exchange{txn: m.Head().Txn, rangeID: m.Head().Range.Range}
		switch m.(type) {
		case *msg.Inquire, *msg.Outcome, *msg.State:
			ex.inquiry = true
		}
		if asker := msg.Requester(m); asker != 0 { // between two participants
			list = append(list, exchange{ex.txn, asker, true})
		}
		list = append(list, ex)
	}
	for e := range w.Sim.EachPending {
		if e.Msg != nil && !w.IsObsolete(e.To, e.Msg) {
			add(e.Msg)
		}
	}
	for _, n := range w.Nodes[1:] {
		for _, h := range n.replicas {
			h.replica.EachHeld(add)
		}
	}
	worldView{w}.eachHeld(add)
	return list
}

// eachHost calls fn for the node's unreplicated participants, its coordinators and its own host, in
// that order.
func (n *Node) eachHost(fn func(*host)) {
	if n.State == Down {
		return
	}
	for _, h := range n.participants {
		fn(h)
	}
	for _, h := range base.ValuesInto(&n.coordinators, make([]*host, base.SmallTable)) {
		fn(h)
	}
	fn(&n.self)
}

// clusterView describes to participant h what the rest of the cluster knows about a transaction.
func (w *World) clusterView(
	h *host, id base.TxnID, inFlight []exchange,
) (known participant.ClusterView) {
	r := h.participant
	for _, ex := range inFlight {
		if ex.txn == id && ex.rangeID == r.ID {
			known.MessageInFlight, known.InquiryInFlight = true, known.InquiryInFlight || ex.inquiry
		}
	}
	doubt, _ := r.FindInDoubt(id)
	coordNode := doubt.Coordinator
	if coordNode == 0 {
		coordNode = r.LockHolderNode(id)
	}
	reachable := func(n base.NodeID) bool {
		return w.Nodes[n].State == Up && !w.Sim.Partitioned(h.node.ID, n)
	}
	if coordNode == 0 {
		return known
	}
	known.CoordinatorUp = reachable(coordNode)
	if c := w.Nodes[coordNode].coordinators.Get(id); known.CoordinatorUp && c != nil {
		known.CoordinatorKnows = true
		known.CoordinatorWaits = slices.Contains(c.coordinator.Unanswered(), r.ID)
	}
	if anchor := w.routes.lookup(doubt.Anchor); anchor != nil {
		known.AnchorUp = reachable(anchor.node.ID)
	}
	for _, o := range doubt.Others {
		peer := w.routes.lookup(o.Range)
		if peer == nil || !reachable(peer.node.ID) {
			known.PeerUnreachable = true
			continue
		}
		d, inDoubt := peer.participant.FindInDoubt(id)
		known.PeerKnows = known.PeerKnows || (!inDoubt && !w.Shared.Settings.NoPeerInquiry)
		known.PeerInquiring = known.PeerInquiring || d.InquiryPending
	}
	return known
}

// replyLost reports whether the reply that t's timer e waits for can no longer arrive.
func (w *World) replyLost(
	t *Txn, e *sim.Event, inFlight []exchange, isDeadlocked func(base.TxnID) bool,
) bool {
	if timerName(e).Timeout == effect.LockTimeout {
		return t.IsWaiting()
	}
	resends := t.IsRetransmitting()
	for _, r := range t.AwaitedRanges(e.TimerKind, e.Arg) {
		peer := w.routes.lookup(r)
		withPeer := func(x exchange) bool { return x.txn == t.ID && x.rangeID == r }
		switch {
		// The request or its reply is still in flight.
		case slices.ContainsFunc(inFlight, withPeer):
		// A participant that is down inquires when it recovers.
		case resends && peer == nil:
		// A resend across a partition is lost again, while those to the other participants would
		// pile up without bound. So it waits until none of the transaction's messages is in flight.
		case resends && w.Sim.Partitioned(t.host.node.ID, peer.node.ID):
			if !slices.ContainsFunc(inFlight, func(x exchange) bool { return x.txn == t.ID }) {
				return true
			}
		case resends:
			return true
		case peer == nil || !peer.participant.IsQueued(t.ID):
			return true
		// A resend repeats a lost probe. A coordinator that has missed the WAITING resends nothing, and
		// times out.
		case len(inFlight) == 0 && isDeadlocked(t.ID):
			knowsWait := t.WaitsAt(func(at base.RangeID) bool { return at == r })
			if timerName(e).Timeout == effect.Inquiry || !knowsWait {
				return true
			}
		}
	}
	return false
}

// inWaitCycle reports whether a transaction is on a cycle of the wait-for graph.
func (rs *routes) inWaitCycle(id base.TxnID) bool {
	var requests []participant.QueuedRequest
	for _, h := range rs.byRange {
		if h != nil {
			requests = append(requests, h.participant.QueuedRequests()...)
		}
	}
	reached := []base.TxnID{id} // followed by the transactions that it waits for, directly or not
	for i := 0; i < len(reached); i++ {
		for _, r := range requests {
			for _, holder := range r.Holders {
				if r.Txn == reached[i] && !slices.Contains(reached[1:], holder.Txn) {
					reached = append(reached, holder.Txn)
				}
			}
		}
	}
	return slices.Contains(reached[1:], id)
}

// Idle reports whether nothing on the node is waiting for a record to become durable.
func (n *Node) Idle() (idle bool) {
	idle = len(n.splits) == 0 && n.self.AllDurable()
	n.eachHost(func(h *host) {
		idle = idle && !h.HasHeld()
		if t := h.coordinator; t != nil && (t.Phase == txn.Deciding || t.IsLoggingParticipants()) {
			idle = false
		}
	})
	// A range that has been moved is a Raft group of one, whose own outbox holds its replies.
	for _, h := range n.replicas {
		h.replica.EachHeld(func(msg.Message) { idle = false })
	}
	return idle
}
