package participant

import (
	"fmt"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/protocol"
)

// LiveTxns tells Leftovers which transactions may have state.
type LiveTxns struct {
	IDs map[base.TxnID]bool // the transactions that have a coordinator
	// MayHaveLostRelease is true after a fault. The locks and requests of a transaction that has ended
	// may then stay until another request meets them (rule L4 in protocol.md).
	MayHaveLostRelease bool
}

// Leftovers describes the state that has outlived its transaction. It must be called only when no
// inquiry or retransmission is pending.
func (p *Participant) Leftovers(live LiveTxns) []string {
	list := slices.Concat(p.DurableLeftovers(live), p.lockLeftovers(live))
	if p.IsForwarding() {
		list = append(list, "a decision to forward to a range that was split off")
	}
	return list
}

// DurableLeftovers is the part of Leftovers that also applies to the state that a replica builds
// from its log. That state has no locks, and does not learn that a forwarding has ended.
func (p *Participant) DurableLeftovers(live LiveTxns) []string {
	return append(p.txnLeftovers(live), p.keyLeftovers()...)
}

// txnLeftovers checks the transaction table and the decisions. The locks and the transaction record
// of a Percolator transaction may stay until a request meets the locks (E2).
func (p *Participant) txnLeftovers(live LiveTxns) (list []string) {
	numPrepared, numExpiring := 0, 0
	for _, t := range base.Values(&p.txns) {
		if t.phase == prepared {
			numPrepared++
		} else if t.start >= p.txnWatermark { // an older one may have had a heuristic decision (D7)
			numExpiring++
		}
		if t.phase == prepared && !live.IDs[t.id] && t.protocol != protocol.Percolator {
			list = append(list, fmt.Sprintf("%v in doubt", t.id))
		}
	}
	if numPrepared != p.inDoubt {
		list = append(list, fmt.Sprintf("%d in doubt, but counts %d", numPrepared, p.inDoubt))
	}
	if numExpiring > p.finished.Len() {
		list = append(list, "an outcome that will never be forgotten")
	}
	for _, rec := range base.Values(&p.txnRecords) {
		if !rec.isPercolator() {
			list = append(list, fmt.Sprintf("the transaction record of %v", rec.txn))
		}
	}
	for _, f := range base.Values(&p.forwardings) {
		if p.txns.Get(f.txn).contradicted {
			list = append(list, fmt.Sprintf("a commit of the aborted %v to forward", f.txn))
		}
	}
	return list
}

// lockLeftovers checks the lock table by transaction.
func (p *Participant) lockLeftovers(live LiveTxns) (list []string) {
	for _, intent := range p.locks.spanIntents {
		if intent.owner.phase != prepared {
			list = append(list, fmt.Sprintf("a read intent of %v on a span", intent.owner.id))
		}
	}
	if live.MayHaveLostRelease {
		return list
	}
	for _, holder := range base.Values(&p.locks.holders) {
		if !live.IDs[holder.id] {
			list = append(list, fmt.Sprintf("a lock of %v", holder.id))
		}
	}
	for _, w := range base.Values(&p.locks.waiters) {
		if id := w.m.Head().Txn; !live.IDs[id] {
			list = append(list, fmt.Sprintf("a queued request of %v", id))
		}
	}
	return list
}

// keyLeftovers checks the lock table by key, and that each record is needed.
func (p *Participant) keyLeftovers() (list []string) {
	hasEnded := func(t *txn) bool { return t != nil && t.phase != prepared }
	isReleased := func(h hold) bool { return p.locks.holders.Get(h.owner.id) != h.owner }
	p.keys.Ascend(base.Span{}, func(rec *record) bool {
		switch entry := entryOf(rec); {
		case entry == nil && !rec.HasVersion():
			list = append(list, fmt.Sprintf("an empty record of %q", rec.Key))
		case entry == nil:
		case entry.isUnused():
			list = append(list, fmt.Sprintf("an unused lock table entry of %q", rec.Key))
		case hasEnded(entry.intent), slices.ContainsFunc(entry.readers, hasEnded):
			list = append(list, fmt.Sprintf("an intent on %q of a transaction that has ended", rec.Key))
		case slices.ContainsFunc(entry.holds, isReleased):
			list = append(list, fmt.Sprintf("a lock on %q without a holder", rec.Key))
		}
		return true
	})
	return list
}

// HasAnchoredHeuristic reports whether an operator has decided the transaction that began at start,
// and its real decision is that of an anchor.
func (p *Participant) HasAnchoredHeuristic(start base.TS) bool {
	return slices.ContainsFunc(base.Values(&p.txns), func(t *txn) bool {
		return t.heuristic && t.start == start && t.protocol.Describe().UsesAnchor
	})
}
