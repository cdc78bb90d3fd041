package node

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
)

// raftHost implements replication.Host for the host of a Raft replica.
type raftHost struct {
	*host
	group *group
}

func (rh raftHost) IsDown(n base.NodeID) bool {
	w := rh.node.world
	return w.Nodes[n].Membership == Removed ||
		w.Nodes[n].State == Down && !w.Sim.Partitioned(rh.node.ID, n)
}

func (rh raftHost) Reachable(n base.NodeID) (peer *raft.Raft, reachable bool) {
	w := rh.node.world
	reachable = w.Nodes[n].State != Down && !w.Sim.Partitioned(rh.node.ID, n)
	if h := rh.group.hosts[n]; reachable && h != nil {
		peer = h.replica.Raft
	}
	return peer, reachable
}

func (rh raftHost) IsDropping(n base.NodeID) bool {
	return rh.node.world.isDropping(rh.node.ID, n)
}

func (rh raftHost) IsDroppingTo(n base.NodeID) bool {
	return rh.node.world.Sim.IsDropping(rh.node.ID, n)
}

func (rh raftHost) IsPaperRaft() bool { return rh.node.world.Shared.Settings.PaperRaft }

func (rh raftHost) HasHealthyDisk(n base.NodeID) bool {
	return rh.node.world.Nodes[n].disk.Mode() == sim.DiskOK
}

func (rh raftHost) ElectionTimeout() base.Time {
	w := rh.node.world
	shortest := w.Shared.Settings.ElectionTimeout
	step := min(base.Millisecond, shortest/100+1) // whole milliseconds are easier to read
	timeout := shortest + step*w.groups.random.Between(0, shortest/step)
	return w.Shared.Clocks.Duration(rh.node.ID, timeout)
}

func (rh raftHost) ReplicaOf(id base.RangeID) *replication.Replica {
	if rh.node.world.groups.lookup(id) == nil {
		return nil
	}
	return rh.node.replicaOf(id).replica
}

// GroupChanged also reports a new leader to the group, and notifies the coordinators of a new term,
// so that they wait for the election (rule Q9).
func (rh raftHost) GroupChanged() {
	w, g := rh.node.world, rh.group
	w.groups.notify(g)
	status := rh.replica.Raft.Status()
	switch {
	case status.Role == raft.PreCandidate, status.Role == raft.Candidate && rh.IsPaperRaft():
		w.groups.noteCampaign(g)
	case rh.replica.Raft.HasJustWon():
		g.RecordLeader(rh.replica.Raft)
	}
	if status.Term > g.highestTerm {
		g.highestTerm = status.Term
		w.notifyCoordinators(func(t *Txn, l *effect.List) { t.HandleNewTerm(g.Range, l) })
	}
}

// SetServing records that r is the participant that serves on this replica, or nil for none. If the
// replica is the newest leader, it publishes that in the range directory, and makes the
// coordinators and participants that wait for the range retransmit (rule Q9).
func (rh raftHost) SetServing(r *participant.Participant) {
	w, g, term := rh.node.world, rh.group, rh.replica.Raft.Status().Term
	rh.participant = r
	if r == nil {
		w.routes.unset(g.Range, rh.host)
	}
	if r == nil || term < g.leaderTerm {
		return
	}
	if term > g.leaderTerm {
		f := base.Facts{Who: g.Range.String(), Count: term, Index: rh.replica.Raft.Status().CommitIndex}
		w.exec.deferTask(func() { w.trace(rh.node.ID, effect.LeaderReady, 0, &f) })
		if !g.leaderChanged {
			g.leaderChanged = true
			w.groups.leaderChanges = append(w.groups.leaderChanges, g.Range)
		}
	}
	_, move := rh.replica.Raft.Committed()
	if move.From == w.Shared.Directory.NodeOf(g.Range) && move.To == rh.node.ID {
		g.moveTerm = term
	}
	g.leaderTerm = term
	w.routes.set(g.Range, rh.host)
	w.Shared.Directory.SetLeader(g.Range, rh.node.ID)
	w.placementChanged(g.Range)
	w.groups.notify(g)
	if w.groups.awaitingInquiries { // RECOVER or HEAL waits for the retransmissions
		w.exec.priority.Background = false
	}
	w.notifyCoordinators(func(t *Txn, l *effect.List) { t.HandleNewLeader(g.Range, l) })
	w.groups.markActive(g)
	for _, h := range w.groups.leadersWithUnfinished() {
		if h != rh.host {
			h.deferParticipantStep(func(r *participant.Participant, l *effect.List) {
				r.HandleNewLeader(g.Range, l)
			})
		}
	}
}

func (w *World) notifyCoordinators(step func(*Txn, *effect.List)) {
	for _, n := range w.Nodes[1:] {
		for _, h := range n.coordinatorHosts() {
			h.deferStep(func(l *effect.List) { step(h.coordinator, l) })
		}
	}
}

// OnCommit reports a committed entry to the range directory, the oracle (rule Q8a) and the decision
// log. The rest of the step runs in the foreground (as work that a statement waits for), unless the
// entry is a no-op.
func (rh raftHost) OnCommit(e *wal.RaftEntry) {
	w := rh.node.world
	w.groups.markActive(rh.group)
	switch rec := e.Record.(type) {
	case *wal.NoOp:
		return
	case *wal.Split:
		// After a restart of the whole cluster, the entry can be committed a second time.
		if w.groups.lookup(rec.Right) == nil {
			w.groups.add(rec.Right, rh.group.Members.Voters, rec.To, e.Term)
		}
		rh.node.publishSplit(rec)
	case *wal.Members:
		// A new leader can remove its predecessor before it serves requests (Q15).
		if dir, g := w.Shared.Directory, rh.group; !g.Members.Has(dir.NodeOf(g.Range)) {
			dir.SetLeader(g.Range, rh.node.ID)
		}
		w.placementChanged(rh.group.Range)
	case *wal.AnchorEnd:
		w.Shared.Oracle.EndTxn(rec.StartTS)
	case *wal.Aborted:
		if rec.IsDecision {
			w.Shared.Oracle.EndTxn(rec.StartTS)
		}
	}
	w.progress++
	w.exec.priority.Background = false
	if w.DecisionLog != nil {
		w.DecisionLog.AddCommitted(rh.node.ID, e.Record)
	}
}

// RejectNotLeader traces NOT_LEADER, and returns a commit request to its sender. The sender takes
// that as proof that the request had no effect. A duplicated message is therefore not returned: a
// leader may have accepted the other copy.
func (rh raftHost) RejectNotLeader(m msg.Message) {
	w, head := rh.node.world, m.Head()
	w.trace(rh.node.ID, effect.NotLeader, head.Txn, &base.Facts{Who: rh.group.Range.String()})
	switch m.(type) {
	case *msg.OnePhase, *msg.Decide:
		if _, reachable := rh.Reachable(head.Node); reachable && !w.groups.duplicated {
			w.Sim.Reject(rh.node.ID, head.Node, m, w.exec.priority.Background)
		}
	}
}
