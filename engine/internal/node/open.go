package node

import (
	"cmp"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/wal"
)

// This file starts a cluster from its data folder. Every node recovers as it does after KILL
// (recover.go). What differs is that the state outside the nodes was lost too: the view of each
// Raft group, and the oracle's set of unfinished transactions. Both are rebuilt from the nodes.

// OpenWorld is NewWorld for a cluster with a Store. If stored is nil it creates the nodes' files.
// Otherwise it recovers the nodes, and shared must have the stored oracle and range directory.
func OpenWorld(
	seed uint64, nodes int, shared effect.Shared, c Client, r *trace.Recorder,
	store Store, stored *Metadata,
) (*World, error) {
	w := newWorld(seed, nodes, shared, c, r)
	if stored != nil {
		w.restoreMembership(stored)
		w.clock = stored.Clock
	}
	w.store, shared.Oracle.OnReserve = store, w.reserveTimestamps
	for _, n := range w.members {
		n.files = store.Files(n.ID, n.disk)
	}
	if stored != nil {
		return w, w.reopen(stored)
	}
	if err := w.format(); err != nil {
		return nil, err
	}
	return w, w.save()
}

// restoreMembership repeats the additions and removals of nodes. A node that was only draining is
// active again.
func (w *World) restoreMembership(stored *Metadata) {
	for range stored.AddedNodes {
		w.grow(w.newNode())
	}
	for _, id := range stored.RemovedNodes {
		n := w.Nodes[id]
		n.retire()
		wal.Create(n.disk) // its files are not read, so it appears to have checkpointed everything
		n.lastCheckpointTS = stored.LastTS
	}
}

func (w *World) reopen(stored *Metadata) error {
	for _, r := range stored.Ranges {
		if r.Voters != nil {
			w.groups.add(r.ID, r.Voters, r.Leader, r.Term)
		}
	}
	// All nodes are read before any file is changed, so that damage leaves the directory as it is.
	found, err := w.replayAll()
	if err != nil {
		return err
	}
	for _, n := range w.members {
		if err := n.repairFiles(); err != nil {
			return err
		}
		// The outcome of an earlier transaction may have been dropped with a checkpoint.
		n.lastCheckpointTS = stored.LastTS
	}
	// The repair comes first, because it may free the space that this needs.
	if err := w.save(); err != nil {
		return err
	}
	var replicas []*replication.Replica
	for _, n := range w.members {
		replicas = append(replicas, found[n.ID].state.replicas...)
	}
	for _, replica := range replicas {
		replica.Replaying = true
	}
	// No node takes a step before all are installed. Their first inquiries thus find each other,
	// and each group has seen the commit index of every replica before one can leave it.
	w.runExternal(func() {
		for _, n := range w.members {
			n.install(found[n.ID])
		}
		for _, n := range slices.Backward(w.members) { // the stack runs them in reverse
			n.restart()
		}
	})
	w.store.Parallel(len(replicas), func(i int) {
		replicas[i].Replaying = false
		replicas[i].State() // applies the entries that the restart has found to be committed
	})
	for _, n := range w.members {
		n.checkpointIfRestartedOften(found[n.ID].state)
	}
	return w.finishRecovery()
}

// replayAll replays the WALs of all nodes, and restores the Raft groups from their replicas. The
// result is indexed by node ID.
func (w *World) replayAll() (found []*recovery, err error) {
	nodes := w.members
	found = make([]*recovery, len(w.Nodes))
	for _, n := range nodes {
		found[n.ID], err = n.openLog()
		if err != nil {
			return nil, err
		}
	}
	if err := w.store.CheckStamps(); err != nil {
		return nil, err
	}
	errs := make([]error, len(nodes))
	w.store.Parallel(len(nodes), func(i int) { errs[i] = nodes[i].replay(found[nodes[i].ID]) })
	if err := cmp.Or(errs...); err != nil {
		return nil, err
	}
	for _, n := range nodes {
		for _, replica := range found[n.ID].state.replicas {
			g := w.groups.lookup(replica.Raft.Range)
			if g == nil {
				return nil, n.explain(errInvalidState)
			}
			g.Restore(replica.Raft)
		}
	}
	return found, nil
}

// maxRecoveryRounds bounds the virtual time of finishRecovery, in election timeouts.
const maxRecoveryRounds = 1000

// finishRecovery runs events until each range has a leader and the transactions that the crash
// interrupted have ended. No new transaction exists meanwhile, so no watermark advances (rule G2 in
// protocol.md). Afterwards only those of PREPARE name have to hold the watermark back.
func (w *World) finishRecovery() error {
	until, settings := w.Sim.Now(), w.Shared.Settings
	for range maxRecoveryRounds {
		w.resolvePercolatorLocks()
		for w.FireNext(until) {
		}
		w.Sim.Advance(until)
		for _, n := range w.members {
			if n.State == Down {
				return n.diskError()
			}
		}
		if w.Sim.Foreground() == 0 && w.isRecovered() {
			break
		}
		until += max(settings.ElectionTimeout, settings.Inquiry)
	}
	for _, n := range w.members {
		for _, t := range n.Coordinators() {
			w.Shared.Oracle.ResumeTxn(t.Start)
		}
	}
	w.TakeLeaderChanges() // the first leaders are no news
	return nil
}

// resolvePercolatorLocks makes every range that is served resolve its Percolator locks (rule E4).
func (w *World) resolvePercolatorLocks() {
	for _, h := range w.routes.byRange {
		switch {
		case h == nil || !h.participant.HasUnfinished():
		case h.replica != nil:
			h.deferParticipantStep((*participant.Participant).ResolveAll)
		default:
			h.deferStep(h.participant.ResolveAll)
		}
	}
	w.exec.runDeferred()
}

// isRecovered reports whether every range is served, and every unfinished transaction waits for a
// client's COMMIT PREPARED or ROLLBACK PREPARED.
func (w *World) isRecovered() bool {
	awaitsClient := func(n base.NodeID, id base.TxnID) bool {
		t := w.coordinator(n, id)
		return t != nil && t.AwaitsClient()
	}
	for _, n := range w.members {
		if slices.ContainsFunc(n.Coordinators(), func(t *Txn) bool { return !t.AwaitsClient() }) {
			return false
		}
	}
	for _, d := range w.Shared.Directory.All() {
		p := w.Serving(d.ID)
		if p == nil || p.HasTxnRecords() || p.IsForwarding() || slices.ContainsFunc(p.InDoubt(),
			func(t participant.InDoubtTxn) bool { return !awaitsClient(t.Coordinator, t.Txn) }) {
			return false
		}
	}
	return true
}
