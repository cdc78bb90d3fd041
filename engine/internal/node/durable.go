package node

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/outbox"
	"conclave/engine/internal/participant"
)

// Each host has an outbox that holds its output until its records are durable (rule W4 in
// protocol.md). This file tells the outboxes which records a sync has covered, and releases
// their output.

// newOutbox is the initial outbox of a host. An outbox holds back a state machine's effects
// (outputs such as messages) until the records before them are durable. Position 1 stands for the
// node's START record, which is normally durable already; see holdUntilStarted.
var newOutbox = outbox.Box[effect.Effect]{Appended: 1, Durable: 1}

// unsyncedRecord is a WAL record that is not durable yet, with its host and its position in that
// host's outbox.
type unsyncedRecord struct {
	lsn      base.LSN
	host     *host
	position uint64
	visible  visibility // set only with real files (early_reply.go)
	unforced base.TxnID // the transaction of an ABORTED record that is not forced, or 0
	// skipsSync is set if only the missing rule would force the record. skippedTxn is then its
	// transaction, unless it is a Raft entry.
	skipsSync  bool
	skippedTxn base.TxnID
}

// lastRecord describes the record that h has just appended.
func (h *host) lastRecord() unsyncedRecord {
	return unsyncedRecord{lsn: h.node.log.LastLSN(), host: h, position: h.Appended}
}

// takeDurable removes the records up to LSN upTo from n.unsynced, advances their outboxes, and
// returns those whose hosts must be notified. Most hosts are participants that need no
// notification.
func (n *Node) takeDurable(upTo base.LSN) []unsyncedRecord {
	ready := n.scratch[:0]
	n.scratch = nil // taken until the notifications are done
	k := 0
	for ; k < len(n.unsynced) && n.unsynced[k].lsn <= upTo; k++ {
		record := &n.unsynced[k]
		record.host.Durable = max(record.host.Durable, record.position)
		if record.host.awaitsDurable() {
			ready = append(ready, *record)
		}
	}
	n.unsynced = n.unsynced[:copy(n.unsynced, n.unsynced[k:])]
	return ready
}

// awaitsDurable reports whether h needs a notification when its records become durable, or holds
// output until then.
func (h *host) awaitsDurable() bool {
	switch {
	case h.HasHeld(), h.replica != nil:
		return true
	case h.participant != nil:
		return h.participant.AwaitsDurable()
	}
	return h.coordinator != nil && h.coordinator.AwaitsDurable()
}

// handleDurable notifies h's state machine that its records are durable.
func (h *host) handleDurable(l *effect.List) {
	switch {
	// An earlier step of the replica still has effects to apply, so this one waits for them.
	case h.replica != nil && h.node.world.exec.hasStepOf(h): // keep its entries in order in the WAL
		h.deferStep(h.handleDurable)
	case h.replica != nil:
		// Outbox positions count the node's START record, and state machines do not.
		h.replica.HandleDurable(h.Durable-1, l)
	case h.participant != nil:
		h.participant.HandleDurable(h.Durable-1, l)
	// A coordinator waits for its last record, and may have appended it before the previous one, or
	// the node's START, was durable.
	case h.coordinator != nil && h.AllDurable():
		h.coordinator.HandleDurable(l)
	}
}

// notifyNext notifies the frame's next host that its records are durable, schedules the release of
// its held output, and reports whether the frame is done. Each host is notified once, for its last
// record.
func (f *frame) notifyNext() (done bool) {
	n := f.node
	for ; f.index < len(f.ready); f.index++ {
		r := f.ready[f.index]
		// Skip all but the host's last durable record.
		if r.position != r.host.Durable || r.host.gone {
			continue
		}
		f.index++
		l := n.world.newList(n)
		r.host.handleDurable(l)
		n.world.exec.push(releaseFrame, n).host = r.host // the push invalidates f
		n.pushEffects(r.host, l)
		return false
	}
	n.scratch = f.ready[:0]
	return true
}

// releaseNext applies the next held effect that may leave, and reports whether there was none.
func (f *frame) releaseNext() (done bool) {
	first := f.host.Release()
	if first == nil {
		return true
	}
	if e := first.Item; !f.node.crashBeforeEffect() {
		priority := &f.node.world.exec.priority
		// Background work is work that no statement waits for.
		wasBackground := priority.Background
		priority.Background = e.Background
		f.node.apply(f.host, &e)
		priority.Background = wasBackground
	}
	return false
}

// holdUntilStarted holds h's output until the node's START record is durable. Otherwise a lock
// granted by this incarnation could be mistaken for one granted by the next.
func (n *Node) holdUntilStarted(h *host) {
	if !n.self.AllDurable() {
		h.Durable = 0
		n.unsynced = append(n.unsynced, unsyncedRecord{lsn: n.unsynced[0].lsn, host: h, position: 1})
	}
}

// ReadableState returns the participant that serves a range, or nil. It also returns the
// transactions whose state in that participant's memory may not be durable yet (rule W4).
func (w *World) ReadableState(id base.RangeID) (*participant.Participant, []base.TxnID) {
	if h := w.routes.lookup(id); h != nil && h.node.State == Up {
		return h.participant, h.volatileTxns()
	}
	return nil, nil
}

// volatileTxns returns the transactions with messages held in h's outbox, or with records in a
// paused step of h that are not durable.
func (h *host) volatileTxns() (list []base.TxnID) {
	for _, held := range h.HeldItems() {
		if held.Item.Kind == effect.Send && held.Position > h.Durable {
			list = append(list, held.Item.Msg.Head().Txn)
		}
	}
	for _, f := range h.node.world.exec.frames {
		if f.kind != effectsFrame || f.host != h {
			continue
		}
		for i, e := range f.list.Effects {
			if e.Kind == effect.Append && (i >= f.index || !h.AllDurable()) {
				list = append(list, e.Record.TxnID())
			}
		}
	}
	return list
}
