package node

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
)

// fastPath is the state of the step that is running on the fast path. A step is one input to a
// state machine, and emits effects such as appending a record or sending a message.
//
// Usually nothing can interrupt a step: no crash point is armed, no breakpoint is set, and syncs
// take no time. The state machine's host then acts as its effect.Sink and applies each effect as it
// is emitted. The general path (apply.go) buffers the effects instead, which makes a transfer, with
// its 45 effects, about 70 % slower.
//
// A message may leave only when the records appended before it are durable (rule W4 in
// protocol.md). The fast path syncs on the spot, where the general path would hold the message
// in an outbox. It never syncs real files: a step leaves it to append a record, or to send a
// message that must wait.
type fastPath struct {
	enabled bool         // nothing can interrupt a step
	instant bool         // messages are not traced, and arrive at the instant they are sent
	list    *effect.List // used by every step, with the step's host as its Sink
	pending followUp     // what to do when the step ends
}

// selectPath decides whether the fast path applies. It is called at the start of each client
// operation and each event.
func (w *World) selectPath() {
	w.fast.enabled = w.exec.isIdle() && !w.exec.paused && !w.mayInterrupt() &&
		!w.Services.anyPlaced()
	w.fast.instant = w.Recorder == nil && w.Sim.IsInstant()
}

// canUseFastPath reports whether h's effects can be applied as they are emitted: a sync of its node
// will succeed, and will cover only h's records. With instant syncs no other host has unsynced
// records, unless a sync is still in flight from before the setting changed.
func (h *host) canUseFastPath() bool {
	n := h.node
	if h.gone || n.crashCountdown != 0 || n.disk.Mode() != sim.DiskOK {
		return false
	}
	if n.files != nil {
		return h.replica == nil && (h.participant != nil || h.CanSend())
	}
	return !n.syncing
}

// renewList takes a new list for the fast path from the pool.
func (p *fastPath) renewList(w *World) {
	l := w.exec.lists.get()
	l.NothingPending, l.DiskFull, l.HasBreakpoints = true, false, false
	l.Tracing, l.EmitPoints = w.Recorder != nil, w.Recorder != nil
	p.list = l
}

// begin returns the list for a step of h, which must be able to use the fast path.
func (p *fastPath) begin(h *host) *effect.List {
	p.list.Sink = h
	return p.list
}

// hasFollowUp reports whether a step of h has left postponed actions or unsynced records.
func (p *fastPath) hasFollowUp(h *host) bool { return p.pending != 0 || h.mustSync() }

// mustSync reports whether h has records that the fast path has appended, and not yet synced.
func (h *host) mustSync() bool { return !h.AllDurable() && h.node.files == nil }

// leave switches the rest of h's step, including the postponed actions, to the general path, and
// returns the sink that buffers it.
func (p *fastPath) leave(h *host) effect.Sink {
	s := p.list.StartBuffering().Sink
	if p.pending&followAnswer != 0 {
		s.Answer(h.coordinator.ID)
	}
	if p.pending&followForget != 0 {
		s.Forget(h.coordinator.ID)
	}
	p.pending = followBuffered
	return s
}

// beginStep returns the effect list for a step of h, on the fast path if possible.
func (h *host) beginStep() *effect.List {
	w := h.node.world
	if w.fast.enabled && h.canUseFastPath() {
		return w.fast.begin(h)
	}
	w.fast.pending = followBuffered
	return w.newList(h.node)
}

// followUp is a set of actions that the fast path postpones to the end of a step, because the
// client and the coordinator are in use until then.
type followUp uint8

const (
	followAnswer     followUp = 1 << iota // deliver the answer to the client
	followForget                          // discard the coordinator
	followCheckpoint                      // a checkpoint is due
	followBuffered                        // the rest of the step is buffered, for the general path
)

// endStep ends a step that beginStep started.
func (h *host) endStep(l *effect.List) {
	if h.node.world.fast.hasFollowUp(h) {
		h.finishStep(l)
	}
}

// finishStep syncs h's records (rule W4) and performs the postponed actions. If h waits for the
// sync, it takes another step. Buffered effects are handed to the general path.
func (h *host) finishStep(l *effect.List) {
	n := h.node
	w := n.world
	for w.fast.pending != followBuffered {
		dirty := h.mustSync()
		if dirty {
			h.syncNow()
		}
		pending := w.fast.pending
		w.fast.pending = 0
		if pending&followAnswer != 0 {
			h.answer()
		}
		if pending&followForget != 0 {
			h.forget()
		}
		if !dirty || !h.awaitsDurable() {
			return
		}
		l.Sink = h
		h.handleDurable(l)
	}
	w.fast.pending = 0
	if l == w.fast.list { // it becomes an ordinary list
		w.fast.renewList(w)
		if h.mustSync() {
			n.unsynced = append(n.unsynced, h.lastRecord())
		}
	}
	n.pushEffects(h, l)
}

// syncNow makes h's records durable on the fast path.
func (h *host) syncNow() {
	n := h.node
	w := n.world
	if err := n.disk.Sync(); err != nil { // unlike Log.Sync, this is inlined
		panic(err) // canUseFastPath has checked the disk
	}
	n.log.MarkSynced()
	w.Counters.Syncs++
	h.Durable = h.Appended
	if n.checkpointDue() {
		w.fast.pending |= followCheckpoint
	}
	if w.Recorder != nil {
		n.traceSync()
	}
}

// Append implements effect.Sink. If the WAL rejects the record, the general path handles the
// failure.
func (h *host) Append(rec wal.Record, decision bool) {
	n := h.node
	if n.files != nil {
		n.world.fast.leave(h).Append(rec, decision)
		return
	}
	if _, err := n.log.Append(rec, decision); err != nil {
		h.node.world.fast.leave(h).Append(rec, decision)
		return
	}
	h.Appended++
	n.world.noteAppended(n, h, rec, nil)
}

// AppendRepair implements effect.Sink. Repairs are rare, so they take the general path.
func (h *host) AppendRepair(rec wal.Record, repair *base.Repair) {
	h.node.world.fast.leave(h).AppendRepair(rec, repair)
}

// Send implements effect.Sink. A state machine that waits for its records to become durable is
// notified before m leaves. A participant only emits trace events then, so it is notified on the
// spot; a coordinator takes the general path.
func (h *host) Send(m msg.Message) {
	// A Raft replica holds its own output (rules Q1, Q2).
	if !h.CanSend() && h.replica == nil {
		hasDataFolder := h.node.files != nil
		isCoordinator := h.participant == nil
		switch {
		case hasDataFolder && h.mayReplyEarly(m):
		case hasDataFolder, isCoordinator && h.awaitsDurable():
			h.node.world.fast.leave(h).Send(m) // the general path syncs and sends
			return
		default:
			h.syncNow()
			if h.awaitsDurable() { // the sender has asked to be notified
				h.handleDurable(h.node.world.fast.list)
			}
		}
	}
	n := h.node
	w := n.world
	var to *host
	head, kind := m.Route()
	switch kind { // as in recipient, which is too large to inline
	case msg.ForParticipant:
		to = w.routes.lookup(head.Range.Range)
	case msg.ForCoordinator:
		to = w.Nodes[head.Node].coordinators.Get(head.Txn)
	default:
		to = w.groups.byRange[head.Range.Range].hosts[head.Node]
	}
	// The shortcut below bypasses the simulated network, so it needs a known recipient and instant,
	// untraced delivery.
	if to == nil || !w.fast.instant || w.Sim.ReadyQueueFull() {
		n.send(m, w.exec.priority.Background)
		return
	}
	if to.node != n {
		w.externalEffects++
	}
	if head.Txn == 0 {
		w.Counters.NonTxnMessages++
	}
	e := w.Sim.SendNow(w.exec.priority.Background)
	e.From, e.To, e.Incarnation = n.ID, to.node.ID, to.node.incarnation
	e.Msg, e.Owner = m, to
}

// Answer implements effect.Sink. The answer is delivered at the end of the step, but its place in
// the trace is reserved now.
func (h *host) Answer(base.TxnID) {
	w := h.node.world
	w.fast.pending |= followAnswer
	if w.Recorder != nil {
		if !h.CanSend() {
			h.syncNow()
		}
		w.Recorder.ReserveReply()
	}
}

// ReportWait implements effect.Sink.
func (h *host) ReportWait(txn base.TxnID) { h.node.world.fast.leave(h).ReportWait(txn) }

// Forget implements effect.Sink.
func (h *host) Forget(base.TxnID) { h.node.world.fast.pending |= followForget }

// ReachPoint implements effect.Sink.
func (h *host) ReachPoint(p crashpoint.ID, txn base.TxnID) { h.node.tracePoint(p, txn) }

// ReachEntryCommit implements effect.Sink.
func (h *host) ReachEntryCommit(txn base.TxnID, id base.RangeID, index uint64) {
	h.node.traceEntryCommit(txn, id, index)
}

// Trace implements effect.Sink.
func (h *host) Trace(what effect.What, txn base.TxnID, f *base.Facts) {
	h.node.world.trace(h.node.ID, what, txn, f)
}

// SetTimer implements effect.Sink.
func (h *host) SetTimer(
	t *effect.Timer, kind uint8, arg uint64, after base.Time, background bool,
) {
	n := h.node
	s := n.world.Sim
	if t.Handle != 0 {
		s.StopTimer(t.Handle)
	}
	if s.TimerBufferFull() {
		s.FlushTimers()
	}
	e := s.NewTimer(after)
	e.To, e.Incarnation, e.Owner = n.ID, n.incarnation, h
	e.TimerKind, e.Arg, e.Background = kind, arg, background
	t.Handle = e.ID
}

// StopTimer implements effect.Sink.
func (h *host) StopTimer(t *effect.Timer) {
	h.node.world.Sim.StopTimer(t.Handle)
	t.Handle = 0
}
