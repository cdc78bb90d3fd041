package client

import (
	"fmt"
	"slices"
	"sort"

	"conclave/engine/internal/base"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// TxnViews returns, by ID, the transactions that have not finished on every node: those that their
// client has not ended, those whose decision is still being sent, and those that are in doubt while
// their coordinator is down.
func (c *Clients) TxnViews() []view.Txn {
	var views []view.Txn
	seen := map[base.TxnID]bool{}
	add := func(id base.TxnID, v view.Txn) {
		if !seen[id] {
			seen[id] = true
			v.Txn = uint64(id)
			views = append(views, v)
		}
	}
	for t := c.first; t != nil; t = t.next {
		add(t.id, t.txnView())
	}
	for _, n := range c.sched.World.Nodes[1:] {
		for _, t := range n.Coordinators() {
			v := view.Txn{State: view.TxnCommitting, Coordinator: n.Name(), StartTS: uint64(t.Start)}
			if owner, ok := t.Owner.(*Txn); ok {
				v = owner.txnView()
			}
			if t.AwaitsClient() {
				v.State = view.TxnInDoubt
			} else if t.IsAborting() {
				v.State = view.TxnFailed
			}
			add(t.ID, v)
		}
	}
	for _, n := range c.sched.World.Nodes[1:] {
		for _, r := range n.Participants() {
			for _, d := range r.InDoubt() {
				add(d.Txn, view.Txn{
					State: view.TxnInDoubt, Coordinator: c.sched.World.Name(d.Coordinator),
					StartTS: uint64(d.Start),
				})
			}
		}
	}
	for _, n := range c.sched.World.Nodes[1:] {
		for _, r := range n.Participants() {
			// A queued one-phase commit can still succeed without its coordinator. A PREPARE cannot.
			for _, w := range r.QueuedRequests() {
				switch w.Kind {
				case view.MsgOnePhase:
					add(w.Txn, view.Txn{
						State: view.TxnCommitting, Coordinator: c.sched.World.Name(w.Coordinator),
					})
				case view.MsgPrepare:
					add(w.Txn, view.Txn{State: view.TxnFailed, Coordinator: c.sched.World.Name(w.Coordinator)})
				}
			}
		}
	}
	sort.Slice(views, func(i, j int) bool { return views[i].Txn < views[j].Txn })
	return views
}

func (t *Txn) txnView() view.Txn {
	v := view.Txn{
		Txn: uint64(t.id), State: view.TxnActive, Isolation: t.options.Isolation.String(),
		Mode:        txn.Mode(t.options.Pessimistic, t.options.Locking),
		Coordinator: t.NodeName(), StartTS: uint64(t.start),
		ReadOnly: t.options.ReadOnly,
	}
	if t.options.Priority != base.PriorityNormal {
		v.Priority = t.options.Priority.String()
	}
	switch {
	case t.IsAborted():
		v.State = view.TxnFailed
	case t.coord.Phase != txn.Active:
		v.State = view.TxnCommitting
	}
	return v
}

// IsAborted reports whether a transaction that its client has not ended can no longer commit. The
// client may not have been told yet.
func (t *Txn) IsAborted() bool {
	return t.state == failed || t.lost || (t.coord != nil && t.coord.WasWoundedIdle())
}

// ReadCounters stores the cluster's progress counters in out.
func (c *Clients) ReadCounters(out *view.Counters) {
	out.Events, out.Now = c.sched.EventCount, int64(c.sched.World.Sim.Now())
	out.Messages, out.Records = int64(c.sched.World.Sim.MessageCount()), c.sched.World.Counters.Records
	out.Held, out.Resumed = c.sched.Paused, len(c.finished) > 0
	out.AllUp = !slices.ContainsFunc(c.sched.World.Members(), scheduler.IsDown)
	out.ForcedWrites = c.sched.World.Counters.ForcedWrites
	out.NonTxnMessages = c.sched.World.Counters.NonTxnMessages
	out.HasRetiredNode = c.sched.World.HasRetiredNode()
}

// Status returns the outcome of a transaction: the one reported to its client, or else what the
// logs, transaction tables and versions of the live nodes show.
func (c *Clients) Status(number uint64) (view.Status, error) {
	id := base.TxnID(number)
	if !c.hasBegun(id) {
		return view.Status{}, &view.Error{
			Kind: view.ErrNoSuchTxn, Txn: number, Message: fmt.Sprintf("transaction %v does not exist.", id),
		}
	}
	return c.History.Status(id, c.mayStillCommit(id)), nil
}

// Outcome is a cheaper Status; see history.Store.Outcome.
func (c *Clients) Outcome(id base.TxnID) string {
	if !c.hasBegun(id) {
		return view.OutcomeUnknown
	}
	return c.History.Outcome(id, c.mayStillCommit(id))
}

// mayStillCommit reports whether the transaction's client can still commit it.
func (c *Clients) mayStillCommit(id base.TxnID) bool {
	t := c.findOpen(id)
	return t != nil && t.isUsable() && t.coord.Phase != txn.Resolving
}
