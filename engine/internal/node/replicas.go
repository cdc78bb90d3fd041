package node

import (
	"cmp"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
)

// This file manages the Raft replicas of one node.

// replicaOf returns the node's replica of a group, creating an uninitialized one if there is none.
func (n *Node) replicaOf(id base.RangeID) *host {
	if h := n.world.groups.byRange[id].hosts[n.ID]; h != nil {
		return h
	}
	return n.addReplica(replication.New(id, n.ID))
}

// addReplica installs a Raft replica on the node.
func (n *Node) addReplica(replica *replication.Replica) *host {
	g := n.world.groups.byRange[replica.Raft.Range]
	h := &host{node: n, machine: replica, replica: replica, Box: newOutbox}
	replica.Connect(raftHost{h, g}, g.Group, &n.world.memory.raftMessages)
	i, _ := slices.BinarySearchFunc(n.replicas, g.Range, func(h *host, id base.RangeID) int {
		return cmp.Compare(h.replica.Raft.Range, id)
	})
	n.replicas, g.hosts[n.ID] = slices.Insert(n.replicas, i, h), h
	return h
}

// convertToGroup turns an unreplicated range into a Raft group of one replica, so that it can be
// moved. As in any leader change, its locks, wait queues and held output are lost (rule L5).
func (n *Node) convertToGroup(old *host) {
	w, p := n.world, old.participant
	snapshot := &wal.Snapshot{
		Range: p.ID, Term: 1, Index: 1, Members: wal.Members{Voters: []base.NodeID{n.ID}},
		State: p.Snapshot(),
	}
	e := &effect.Effect{Record: snapshot, Decision: true}
	if n.crashIfDiskFails() || !n.appendRecord(&n.self, e) {
		return
	}
	p.Timers(func(_ uint8, _ uint64, t *effect.Timer) { old.StopTimer(t) })
	old.gone = true
	n.participants = slices.DeleteFunc(n.participants, func(h *host) bool { return h == old })
	w.routes.set(p.ID, nil)
	if w.groups.lookup(p.ID) == nil {
		w.groups.add(p.ID, snapshot.Members.Voters, n.ID, 1)
		w.metadataChanged()
	}
	replica := n.replicaOf(p.ID).replica
	replica.Bootstrap(snapshot.State, true)
	w.groups.rewind(replica.Raft) // the range may have been converted before
	n.syncNow()
}

// ensureGroup converts h's range into a Raft group, unless it is one already.
func (h *host) ensureGroup() {
	if !h.gone && h.replica == nil {
		h.node.convertToGroup(h)
	}
}

// dropReplicas discards the node's Raft replicas in a crash.
func (n *Node) dropReplicas() {
	w := n.world
	for _, h := range n.replicas {
		g := w.groups.byRange[h.replica.Raft.Range]
		h.gone, g.hosts[n.ID], g.statusAtCrash[n.ID] = true, nil, h.replica.Raft.Status()
		g.logAtCrash[n.ID] = h.replica.Raft.Log()
		w.routes.unset(g.Range, h)
	}
	n.replicas = nil
	w.groups.notifyAll()
}

// replayRaft passes a Raft record to its replica during recovery. The first such record of an
// unreplicated range replaces that range's participant with a replica.
func (s *durableState) replayRaft(rec wal.Record) error {
	id := rec.RangeID()
	byRange := func(c *replication.Replica, id base.RangeID) int {
		return cmp.Compare(c.Raft.Range, id)
	}
	i, found := slices.BinarySearchFunc(s.replicas, id, byRange)
	if !found {
		if s.node.world.groups.lookup(id) == nil {
			return errInvalidState
		}
		s.replicas = slices.Insert(s.replicas, i, replication.New(id, s.node.ID))
		s.participants = slices.DeleteFunc(s.participants, func(r *participant.Participant) bool {
			return r.ID == id
		})
	}
	return s.replicas[i].Raft.Replay(rec)
}

// restoreReplicas installs the recovered replicas on the node, as followers.
func (n *Node) restoreReplicas(state *durableState) {
	w := n.world
	for _, replica := range state.replicas {
		n.addReplica(replica).deferStep(replica.Raft.Restart)
		w.groups.rewind(replica.Raft)
	}
	for _, h := range n.participants {
		if w.groups.lookup(h.participant.ID) != nil { // the record of its conversion was lost (rule W2)
			w.exec.deferTask(h.ensureGroup)
		}
	}
	w.groups.notifyAll()
}

// CommittedStates iterates over the node's unreplicated participants and the committed states of
// its Raft replicas.
func (n *Node) CommittedStates(yield func(*participant.Participant) bool) {
	for _, h := range n.participants {
		if !yield(h.participant) {
			return
		}
	}
	for _, h := range n.replicas {
		if r := h.replica.State(); r != nil && !yield(r) {
			return
		}
	}
}

// deliverToReplica delivers a message to the node's Raft replica, and reports whether it was
// addressed to a Raft group.
func (n *Node) deliverToReplica(e *sim.Event) bool {
	w, id := n.world, e.Msg.Head().Range.Range
	if _, ok := e.Msg.(raft.Message); !ok && !e.Msg.ToParticipant() || w.groups.lookup(id) == nil {
		return false
	}
	h := n.replicaOf(id)
	l := h.beginStep()
	w.groups.duplicated = e.IsDuplicated()
	h.replica.Receive(e.Msg, l)
	w.groups.duplicated = false
	h.endStep(l)
	return true
}

// absorbRefusal handles a message that was returned undelivered, if that is no failure for its
// sender, and reports whether it did. There are two such cases: Raft has its own failure detection,
// and a request to a replicated range can be retried on another replica (rule Q9).
func (n *Node) absorbRefusal(e *sim.Event) bool {
	if _, ok := e.Msg.(raft.Message); ok {
		return true
	}
	if !e.Msg.ToParticipant() || !n.world.Shared.Settings.Replicated && !e.IsRejected() {
		return false
	}
	if t := n.world.coordinator(n.ID, e.Msg.Head().Txn); t != nil {
		t.HandleNoLeader(e.Msg)
	}
	return true
}
