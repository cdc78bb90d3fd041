package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/sim"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// Pending describes the events and timers that are left.
func (w *World) Pending() tooling.Pending {
	p := tooling.Pending{IsMidEvent: w.AtStop(), HasEvents: w.Paused() || !w.Sim.Idle()}
	if at := w.points.stoppedAt; p.IsMidEvent && w.exec.hasFrameOn(w.Nodes[at.Node]) {
		p.Node, p.Point = w.Name(at.Node), at.Point.String()
	}
	timers, inFlight, isDeadlocked := w.Sim.TimersIn(nil), w.exchanges(nil), w.routes.deadlockTest()
	for _, e := range timers {
		p.Timers = append(p.Timers, w.describeTimer(e, inFlight, isDeadlocked))
	}
	isEarlier := func(e *sim.Event) bool {
		return e.At < timers[0].At || e.At == timers[0].At && e.Seq < timers[0].Seq
	}
	p.IsTimerNext = len(timers) > 0 && !w.Paused() && w.Sim.Find(isEarlier) == nil
	return p
}

// timerPurposes has the usual purpose of the timers of each setting.
var timerPurposes = [effect.NumTimeouts]string{
	effect.VoteTimeout: tooling.VoteTimeout,
	effect.Inquiry:     tooling.Inquiry,
	effect.LockLease:   tooling.LockLease,
	effect.LockTimeout: tooling.LockTimeout,
	effect.LockTTL:     tooling.LockTTL,
	effect.Election:    tooling.Election,
	effect.LeaderLease: tooling.LeaderLease,
	effect.MaxOffset:   tooling.CommitWait,
}

// describeTimer names a timer. It counts as needed if the model checker would fire it (see
// EnabledTimers), and also if it retries a node that cannot be reached.
func (w *World) describeTimer(
	e *sim.Event, inFlight []exchange, isDeadlocked func(base.TxnID) bool,
) tooling.Timer {
	t := tooling.Timer{Deadline: int64(e.At), IsNeeded: true}
	if e.To == 0 {
		t.Purpose = tooling.AdminTimeout
		return t
	}
	h, name := e.Owner.(*host), timerName(e)
	t.Node, t.Txn = w.Name(e.To), uint64(name.Txn)
	t.Purpose = timerPurposes[name.Timeout]
	switch {
	case h.gone:
		t.IsNeeded = false
	case name.Timeout == effect.Election, name.Timeout == effect.LeaderLease:
		t.Txn, t.Range = 0, base.RangeID(name.Txn).String()
		if name.Timeout == effect.Election && h.replica.Raft.IsLeader() {
			t.Purpose = tooling.Heartbeat
		}
	case name.Timeout == effect.MaxOffset: // only time ends a commit wait
	case h.coordinator != nil:
		t.IsNeeded = w.replyLost(h.coordinator, e, inFlight, isDeadlocked) ||
			w.awaitsFaultyLink(h.coordinator, e)
		if name.Timeout == effect.Inquiry {
			t.Purpose = tooling.Resend
			t.IsNeeded = t.IsNeeded || h.coordinator.IsRetransmitting() && len(inFlight) == 0
		}
	case h.participant == nil: // a router's request to the directory
	case e.TimerKind == participant.TimerNotify, e.TimerKind == participant.TimerForward:
		t.Purpose = tooling.Resend
		t.IsNeeded = len(inFlight) == 0
	default:
		known := w.clusterView(h, name.Txn, inFlight)
		doubt, _ := h.participant.FindInDoubt(name.Txn)
		if doubt.Coordinator != 0 && !known.MessageInFlight && w.isDropping(e.To, doubt.Coordinator) {
			known.CoordinatorKnows = false // its answer would not arrive
		}
		t.IsNeeded = h.participant.TimerIsNeeded(e.TimerKind, name.Txn, known)
		if name.Timeout == effect.Inquiry && doubt.Stage == view.StageAskingCoordinator {
			t.Purpose = tooling.ReplyTimeout
		} else if name.Timeout == effect.Inquiry && doubt.InquiryPending {
			t.Purpose = tooling.PeerTimeout
		}
	}
	return t
}

// awaitsFaultyLink reports whether t's timer e belongs to a queued request whose resends
// would be lost.
func (w *World) awaitsFaultyLink(t *Txn, e *sim.Event) bool {
	resends := timerName(e).Timeout == effect.Inquiry
	return slices.ContainsFunc(t.AwaitedRanges(e.TimerKind, e.Arg), func(r base.RangeID) bool {
		peer := w.routes.lookup(r)
		if peer == nil || !peer.participant.IsQueued(t.ID) {
			return false
		}
		return w.Sim.Partitioned(e.To, peer.node.ID) || resends && w.isDropping(e.To, peer.node.ID)
	})
}

// isDropping reports whether the next message between two nodes, in either direction, will be lost.
func (w *World) isDropping(a, b base.NodeID) bool {
	return w.Sim.IsDropping(a, b) || w.Sim.IsDropping(b, a)
}

// deadlockTest returns a function that reports whether a transaction is on a wait-for cycle, or
// waits for one. All of its calls together visit each edge once.
func (rs *routes) deadlockTest() (isDeadlocked func(base.TxnID) bool) {
	waitsFor, verdicts := map[base.TxnID][]base.TxnID{}, map[base.TxnID]bool{}
	for _, h := range rs.byRange {
		if h == nil {
			continue
		}
		for _, r := range h.participant.QueuedRequests() {
			for _, holder := range r.Holders {
				waitsFor[r.Txn] = append(waitsFor[r.Txn], holder.Txn)
			}
		}
	}
	return func(id base.TxnID) bool {
		if _, isVisited := verdicts[id]; !isVisited {
			verdicts[id] = true // the answer if the search returns to id
			verdicts[id] = slices.ContainsFunc(waitsFor[id], isDeadlocked)
		}
		return verdicts[id]
	}
}
