package node

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
	"conclave/engine/safety"
)

// A state machine (participant, Raft replica or coordinator) performs no I/O. Each of its steps
// emits effects: append a record, send a message, set a timer. This file applies buffered effects,
// one at a time, on behalf of the machine's host, which ties it to a node and owns its outbox.

// pushEffects schedules the effects that a step of h has buffered in l. The executor applies them.
func (n *Node) pushEffects(h *host, l *effect.List) {
	f := n.world.exec.push(effectsFrame, n)
	f.holding, f.host, f.list, f.index = false, h, l, 0
}

// applyEffects applies the frame's effects in order, and reports whether all are done. It returns
// early after an effect that may have crashed the node, paused the cluster or pushed another frame.
// A message or an answer may not leave before earlier records are durable (rule W4 in
// protocol.md). If syncs take no time, the node syncs first. Otherwise the effect is held in
// the outbox. The later effects of the step, except timers, are held too: a trace event would
// wrongly show the message as sent, and a Forget would discard the outbox.
func (f *frame) applyEffects() (done bool) {
	n, h, l := f.node, f.host, f.list
	for f.index < len(l.Effects) {
		e := &l.Effects[f.index]
		// An effect is background work if no statement waits for it.
		l.Priority.Background = e.Background
		early := false // e need not wait for the records before it
		switch e.Kind {
		case effect.Append:
			f.index++
			if n.crashBeforeEffect() || !n.appendRecord(h, e) {
				return false
			}
			continue
		case effect.Send, effect.Answer, effect.ReportWait:
			// Nothing need be held if h's records are durable. A Raft replica holds its own output.
			if h.CanSend() || h.replica != nil || f.mutantSkipsHold() {
				break
			}
			if early = e.Kind == effect.Send && h.mayReplyEarly(e.Msg); early {
				break
			}
			if !h.AllDurable() && n.world.Shared.Settings.Sync == 0 && !n.world.SyncsInBackground() {
				// The sync may crash the node, or push frames that must run before this effect.
				if depth := len(n.world.exec.frames); !n.syncNow() || len(n.world.exec.frames) > depth {
					return false // retry this effect later
				}
			}
			f.holding = f.holding || !h.CanSend()
		}
		f.index++
		switch {
		case f.holding && !early && e.Kind != effect.SetTimer && e.Kind != effect.StopTimer:
			h.Hold(*e, 0)
		case n.crashBeforeEffect():
			return false
		case e.Kind == effect.Trace:
			n.applyTrace(e)
			return false
		case e.Kind == effect.Resume:
			n.resumeStep(h, e.Msg)
			return false
		default:
			n.apply(h, e)
			if n.world.points.hasStops && f.isWithinDecision() {
				n.pauseAtStop(crashpoint.None)
				return false
			}
		}
	}
	l.Priority.Background = f.background
	n.world.exec.lists.put(l)
	n.maybeSync()
	return true
}

// mutantSkipsHold implements a mutant (a deliberate bug that tests switch on), in which records of
// earlier steps do not hold back output.
func (f *frame) mutantSkipsHold() bool {
	appends := func(e effect.Effect) bool { return e.Kind == effect.Append }
	return mutant.Active(mutant.OutboxHoldsOwnStepOnly) &&
		!slices.ContainsFunc(f.list.Effects[:f.index], appends)
}

// appendRecord appends e's record to the WAL, and reports whether it succeeded. The state machine
// has already allowed for a full disk, so if the append still fails the node cannot keep its
// guarantees and crashes.
func (n *Node) appendRecord(h *host, e *effect.Effect) (ok bool) {
	if _, err := n.log.Append(e.Record, e.Decision); err != nil {
		n.Crash(crashpoint.ReasonDiskFull)
		return false
	}
	h.Appended++
	n.world.noteAppended(n, h, e.Record, e.Repair)
	record := h.lastRecord()
	record.unforced = unforcedAbort(e.Record)
	record.skipsSync = wal.IsForcedBy(n.world.Shared.Settings.UnforcingRule(), e.Record)
	if record.skipsSync && h.replica == nil {
		record.skippedTxn = e.Record.TxnID()
	}
	if n.files != nil {
		record.visible = visibilityOf(e.Record, n.world.Shared.Settings)
	}
	n.unsynced = append(n.unsynced, record)
	n.foregroundSync = n.foregroundSync || !n.world.exec.priority.Background
	return true
}

// noteAppended counts a record of h that n's WAL has accepted, and reports it to the trace and the
// decision log. repair may be nil.
func (w *World) noteAppended(n *Node, h *host, rec wal.Record, repair *base.Repair) {
	w.Counters.Records++
	if h.replica == nil {
		w.progress++
	}
	if w.DecisionLog != nil || w.Recorder != nil {
		n.observeRecord(rec, repair)
	}
}

// apply performs one effect that the outbox does not hold back.
func (n *Node) apply(h *host, e *effect.Effect) {
	w := n.world
	switch e.Kind {
	case effect.Send:
		n.send(e.Msg, e.Background)
	case effect.Answer:
		h.answer()
	case effect.ReportWait:
		w.clientReady = true
		w.Client.HandleWait(h.coordinator)
	case effect.SetTimer:
		h.SetTimer(e.Timer, e.TimerKind, e.Arg, e.Delay, e.Background)
	case effect.StopTimer:
		h.StopTimer(e.Timer)
	case effect.Trace: // released from the outbox
		n.applyTrace(e)
	case effect.Resume:
		n.resumeStep(h, e.Msg)
	case effect.Forget:
		h.forget()
	}
}

// resumeStep continues a step of h that ended early for a possible breakpoint.
func (n *Node) resumeStep(h *host, m msg.Message) {
	if h.gone {
		return
	}
	l := n.world.newList(n)
	switch {
	case h.replica != nil:
		h.replica.Resume(m, l)
	case h.participant != nil:
		h.participant.Resume(m, l)
	default:
		h.coordinator.Resume(l)
	}
	n.pushEffects(h, l)
}

// send routes m and puts it on the network.
func (n *Node) send(m msg.Message, background bool) {
	w := n.world
	head := m.Head()
	to := head.Node
	if m.ToParticipant() {
		to = n.route(head.Range.Range)
	} else if w.Nodes[to].Membership == Removed {
		to = n.standInFor(m, to)
	}
	if w.Services.anyPlaced() {
		to = n.destination(m, to)
		if to == 0 {
			return
		}
	}
	if to != n.ID {
		w.externalEffects++
	}
	if head.Txn == 0 {
		w.Counters.NonTxnMessages++
	}
	id, result := w.Sim.Send(n.ID, to, m, background)
	n.traceMessage(effect.Sent, m, id, to)
	if result == sim.Dropped {
		n.traceMessage(effect.Lost, m, id, to)
		w.groups.messageLost(m)
	}
}

// answer delivers the coordinator's reply to the client.
func (h *host) answer() {
	w := h.node.world
	w.externalEffects++
	if w.Recorder != nil {
		h.node.traceAnswer(h.coordinator)
	}
	h.coordinator.ReplyDelivered()
	if w.Client.HandleReply(h.coordinator) {
		w.clientReady = true
	}
}

// forget discards the coordinator.
func (h *host) forget() {
	h.gone = true
	h.node.coordinators.Delete(h.coordinator.ID)
	h.node.wakeDrain()
	// Without a rule, a participant may still refer to the writes of a finished commit.
	if h.coordinator.Reusable() && h.node.world.Shared.Settings.Omitted() == safety.Nothing {
		h.node.world.memory.retire(h.coordinator)
	}
}
