package node

import (
	"fmt"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/txn"
)

// Leftovers describes the state that has outlived its transaction, for the test harnesses and the
// simulation tests. Such state changes no result at first, but holds a watermark back, blocks a
// later transaction, or takes memory for ever.
//
// There must be none once all nodes are up and connected, and all retransmissions and inquiries
// have ended. Transactions may still be open, waiting or prepared.
func (w *World) Leftovers() (list []string) {
	live := participant.LiveTxns{
		IDs: map[base.TxnID]bool{},
		// A RELEASE is never resent, and a Raft leader may reject it (rules L4, L6 in protocol.md).
		MayHaveLostRelease: w.Counters.Crashes > 0 || w.Counters.LostMessages > 0 || !w.groups.isEmpty(),
	}
	var coordinators []*Txn
	for _, n := range w.members {
		list = append(list, n.leftovers()...)
		for _, t := range n.Coordinators() {
			live.IDs[t.ID] = true
			coordinators = append(coordinators, t)
		}
	}
	for _, d := range w.Shared.Directory.All() {
		list = append(list, w.rangeLeftovers(d.ID, live)...)
	}
	return append(list, w.oracleLeftovers(coordinators)...)
}

// rangeLeftovers checks the participant that serves a range. In a Raft group it also checks the
// committed state, from which the next leader and the next checkpoint start.
func (w *World) rangeLeftovers(id base.RangeID, live participant.LiveTxns) (list []string) {
	serving := w.Serving(id)
	if serving == nil {
		return nil
	}
	for _, what := range serving.Leftovers(live) {
		list = append(list, fmt.Sprintf("%v has %s", id, what))
	}
	committed := w.CommittedState(id)
	if committed == nil || committed == serving {
		return list
	}
	for _, what := range committed.DurableLeftovers(live) {
		list = append(list, fmt.Sprintf("the committed state of %v has %s", id, what))
	}
	if committed.HasTxnRecords() && !serving.HasTxnRecords() {
		list = append(list, fmt.Sprintf("the committed state of %v has an ended transaction record", id))
	}
	return list
}

// leftovers describes the work that the node should have finished.
func (n *Node) leftovers() (list []string) {
	for _, t := range n.Coordinators() {
		if t.Phase != txn.Active && t.Phase != txn.Preparing {
			list = append(list, fmt.Sprintf("the coordinator of %v on %v is %v", t.ID, n.Name(), t.Phase))
		}
	}
	for _, o := range n.orphans {
		list = append(list, fmt.Sprintf("%v has not ended %v after its crash", n.Name(), o.txn))
	}
	if len(n.unsynced) > 0 || len(n.splits) > 0 {
		list = append(list, fmt.Sprintf("%v has a record that is not synced", n.Name()))
	}
	return list
}

// oracleLeftovers compares the oracle with the coordinators, in both directions: it must hold back
// the watermarks for their transactions, and for no other (rules G1, G2).
func (w *World) oracleLeftovers(coordinators []*Txn) (list []string) {
	snapshots, pinned, unfinished := w.Shared.Oracle.Registered()
	for _, t := range coordinators {
		hasStart := t.Start != 0 // a placed oracle is asked only by the first statement
		hasSnapshot := !hasStart
		if t.AsOf != 0 {
			hasSnapshot = removeOne(&pinned, t.AsOf)
		} else if hasStart && !t.AwaitsClient() {
			hasSnapshot = removeOne(&snapshots, t.Start)
		}
		if !hasSnapshot && t.Phase == txn.Active {
			list = append(list, fmt.Sprintf("the oracle has closed the snapshot of the open %v", t.ID))
		}
		if hasStart && !removeOne(&unfinished, t.Start) {
			list = append(list, fmt.Sprintf("the oracle has ended the unfinished %v", t.ID))
		}
	}
	for _, ts := range snapshots {
		list = append(list, fmt.Sprintf("the oracle has an open snapshot %v of no transaction", ts))
	}
	if len(pinned) != w.numKeptSnapshots {
		numFeeds := w.numKeptSnapshots
		list = append(list, fmt.Sprintf("the oracle has pinned %v for %d feeds", pinned, numFeeds))
	}
	for _, start := range slices.DeleteFunc(unfinished, w.awaitsAnchorAfterHeuristic) {
		list = append(list, fmt.Sprintf("the oracle has not ended the transaction that began %v", start))
	}
	return list
}

// awaitsAnchorAfterHeuristic reports whether the transaction that began at start may be the one
// case that holds the transaction watermark back for ever (rule Q8a).
func (w *World) awaitsAnchorAfterHeuristic(start base.TS) bool {
	return slices.ContainsFunc(w.routes.byRange, func(h *host) bool {
		return h != nil && h.participant.HasAnchoredHeuristic(start)
	})
}

// removeOne removes one occurrence of ts from a list, and reports whether there was one.
func removeOne(list *[]base.TS, ts base.TS) bool {
	i := slices.Index(*list, ts)
	if i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	return i >= 0
}
