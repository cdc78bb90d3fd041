package inspect

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// Waits returns all requests that are queued at a key, by node and transaction.
func Waits(sched *scheduler.Scheduler) []view.Request {
	var views []view.Request
	for _, n := range sched.World.Nodes[1:] {
		for _, r := range n.Participants() {
			for _, w := range r.QueuedRequests() {
				views = append(views, requestView(sched, n.ID, &w))
			}
		}
	}
	return views
}

// WaitsOf is like Waits for one transaction. Its cost does not depend on the other waiting
// requests.
func WaitsOf(sched *scheduler.Scheduler, id uint64) []view.Request {
	var views []view.Request
	for _, n := range sched.World.Nodes[1:] {
		for _, r := range n.Participants() {
			if w, isQueued := r.FindQueuedRequest(base.TxnID(id)); isQueued {
				views = append(views, requestView(sched, n.ID, &w))
			}
		}
	}
	return views
}

func requestView(
	sched *scheduler.Scheduler, node base.NodeID, w *participant.QueuedRequest,
) view.Request {
	v := view.Request{Txn: uint64(w.Txn), Node: sched.World.Name(node), Key: w.Key, Request: w.Kind}
	v.Shared = w.IsShared
	v.Behind = uint64(w.QueuedBehind)
	for _, h := range w.Holders {
		v.Holders = append(v.Holders, view.Holder{
			Txn: uint64(h.Txn), Coordinator: sched.World.Name(h.Coordinator), Prepared: h.Prepared,
		})
	}
	return v
}

// nodesOf returns the nodes of some ranges. A node with several of them is listed once.
func nodesOf(sched *scheduler.Scheduler, ranges []base.RangeID) (nodes []string) {
	var seen []base.NodeID
	for _, r := range ranges {
		if id := sched.World.Shared.Directory.NodeOf(r); !slices.Contains(seen, id) {
			seen = append(seen, id)
			nodes = append(nodes, sched.World.Name(id))
		}
	}
	return nodes
}

// CommitProgress returns the state of a transaction's coordinator. It returns false if no live node
// is coordinating the transaction.
func CommitProgress(sched *scheduler.Scheduler, id uint64) (view.CommitProgress, bool) {
	for _, n := range sched.World.Nodes[1:] {
		t := n.Coordinator(base.TxnID(id))
		if t == nil || t.Phase == txn.Ended {
			continue
		}
		v := view.CommitProgress{Txn: id, Node: n.Name(), Phase: t.PhaseName()}
		if t.Phase == txn.Notifying {
			v.CommitTS = uint64(t.CommitTS())
		}
		v.Missing = nodesOf(sched, t.Unanswered())
		for _, r := range t.PendingRanges() {
			v.Ranges = append(v.Ranges, r.String())
		}
		// The anchor is the range that holds the transaction record, if ranges are replicated.
		if t.Anchor() != 0 {
			v.Anchor = t.Anchor().String()
		}
		return v, true
	}
	return view.CommitProgress{}, false
}
