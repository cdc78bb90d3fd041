package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/commit"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/sim"
)

// This file turns each event of package sim into a step of the state machine that it is for.

// Fire runs an event and all its immediate consequences, unless a breakpoint pauses them.
func (w *World) Fire(e sim.Event) { w.fire(&e) }

// FireNext runs the earliest event or timer due by until, and reports whether there was one.
func (w *World) FireNext(until base.Time) bool {
	e := w.Sim.TakeNext(until)
	if e == nil {
		return false
	}
	w.fire(e)
	return true
}

// FireDue is the event loop of the fast path, which applies the state machines' outputs without
// buffering them. It runs events due at the current instant until no foreground event (one that a
// statement waits for) is left, a client must act, or limit events have run, and returns their
// number. It returns 0, leaving the events to FireNext, if the trace is recorded or the fast path
// is off.
func (w *World) FireDue(limit int) (fired int) {
	w.selectPath()
	if !w.fast.enabled || w.Recorder != nil {
		return 0
	}
	for w.clientReady = false; fired < limit && !w.clientReady && w.Sim.CanTakeReady(); fired++ {
		e := w.Sim.TakeReady()
		h, known := e.Owner.(*host)
		if !known || !h.canUseFastPath() {
			w.dispatch(e)
			continue
		}
		w.exec.priority.Background = e.Background
		h.machine.Receive(e.Msg, w.fast.begin(h))
		if w.fast.hasFollowUp(h) {
			h.finishStep(w.fast.list)
			if !w.exec.isIdle() || h.node.checkpointDue() {
				w.finishEvent(h.node)
			}
		}
		if w.exec.deferred != nil {
			w.finishEvent(h.node)
		}
	}
	if w.terminating {
		w.endTerminatedOrphans()
	}
	w.exec.priority.Background = false
	if w.Sim.Idle() {
		w.reclaim()
	}
	return fired
}

func (w *World) fire(e *sim.Event) {
	w.selectPath()
	w.dispatch(e)
	if w.Sim.Idle() {
		w.reclaim()
	}
}

// dispatch runs an event and its immediate consequences.
func (w *World) dispatch(e *sim.Event) {
	n := w.Nodes[e.To]
	// Nodes is indexed by node ID, from 1. An event for node 0 is the timeout of an admin
	// operation.
	if n == nil {
		w.adminOps.finish(e.Owner.(*AdminOp), AdminTimedOut)
		return
	}
	// The node has crashed since the event was scheduled.
	if n.State == Down || n.incarnation != e.Incarnation {
		return
	}
	w.exec.priority.Background = e.Background
	switch e.Kind {
	case sim.Deliver:
		n.deliver(e)
	case sim.Refuse:
		n.handleRefused(e)
	case sim.SyncEnd:
		n.handleSyncEnd()
	case sim.Timeout:
		if w.Recorder != nil {
			w.Recorder.NoteWait()
		}
		n.handleTimer(e)
	case sim.CheckpointStep:
		n.runCheckpointStep(e.Arg)
	}
	w.finishEvent(n)
}

// finishEvent runs the work that an event on n has left: frames, deferred tasks, and a checkpoint
// if one is due.
func (w *World) finishEvent(n *Node) {
	if !w.exec.isIdle() {
		w.exec.run(0)
	}
	if w.exec.deferred != nil {
		w.exec.runDeferred()
	}
	if w.terminating {
		w.endTerminatedOrphans()
	}
	w.exec.priority.Background = false
	if n.checkpointDue() {
		n.maybeCheckpoint(false)
	}
}

// deliver passes a message to its recipient.
func (n *Node) deliver(e *sim.Event) {
	n.traceMessage(effect.Delivered, e.Msg, e.ID, e.From)
	n.receiveClock(e)
	if n.world.Services.anyPlaced() && n.deliverToService(e) {
		return
	}
	if !n.world.groups.isEmpty() && n.deliverToReplica(e) {
		return
	}
	h, known := e.Owner.(*host)
	if !known || h.gone {
		h = n.world.recipient(e.Msg.Head(), e.Msg.ToParticipant())
	}
	if h != nil && h.node != n {
		h = nil
	}
	if h != nil && n.world.fast.enabled && h.canUseFastPath() {
		h.machine.Receive(e.Msg, n.world.fast.begin(h))
		h.endStep(n.world.fast.list)
		return
	}
	l := n.world.newList(n)
	switch {
	case h == nil && e.Msg.ToParticipant(): // the range is no longer on this node
	case h == nil:
		h = &n.self
		commit.HandleUnknownTxn(e.Msg, l)
	default:
		h.machine.Receive(e.Msg, l)
	}
	n.pushEffects(h, l)
}

// handleRefused returns a refused message to its sender.
func (n *Node) handleRefused(e *sim.Event) {
	if !e.IsRejected() { // a rejection is already traced as NOT_LEADER
		n.traceMessage(effect.Refused, e.Msg, e.ID, e.From)
	}
	if n.refuseToRouter(e) || n.absorbRefusal(e) {
		return
	}
	l := n.world.newList(n)
	h := n.sender(e.Msg)
	if h != nil {
		h.machine.HandleRefused(e.Msg, l)
	}
	n.pushEffects(h, l)
}

// handleTimer notifies a state machine that its timer has fired.
func (n *Node) handleTimer(e *sim.Event) {
	h := e.Owner.(*host)
	if h.gone {
		return
	}
	l := h.beginStep()
	h.machine.HandleTimer(e.TimerKind, e.Arg, l)
	h.endStep(l)
}

// DropMessage removes a message from the network.
func (w *World) DropMessage(e sim.Event) {
	if e, ok := w.Sim.Take(e.Seq); ok {
		w.Nodes[e.From].traceMessage(effect.Lost, e.Msg, e.ID, e.To)
		w.groups.messageLost(e.Msg)
		w.exec.runDeferred()
	}
}

// Resend makes all running nodes send their pending retransmissions and inquiries now, for RECOVER
// and HEAL. It skips except, which may be nil.
func (w *World) Resend(except *Node) {
	w.runExternal(func() {
		for _, n := range slices.Backward(w.Nodes[1:]) { // the stack runs them in reverse
			if n.State == Up && n != except {
				n.resend()
			}
		}
	})
}

// resend makes every state machine on the node retransmit now: participants in range order, then
// coordinators in transaction order, then Raft replicas.
func (n *Node) resend() {
	for _, h := range n.replicas {
		h.deferStep(h.replica.Resend)
	}
	for _, h := range slices.Backward(slices.Concat(n.participants, n.coordinatorHosts())) {
		n.world.exec.push(callFrame, n).fn = func() { h.runStep(h.machine.Resend) }
	}
}
