// Package rafttest runs one Raft group without the rest of the engine. Nothing happens on its own:
// the test chooses which message is delivered, which record is synced and which timer fires.
// Records and messages pass through their encodings. Raft's safety properties are checked after
// every step (safety.go).
package rafttest

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/wal"
)

// Group is a set of nodes and the network between them. It performs the effects (sends, log
// appends, timers) that their replicas emit.
type Group struct {
	Nodes    []*Node        // n1 first
	InFlight []raft.Message // oldest first
	safety

	arena   raft.Arena
	list    *effect.List
	changed bool
}

// Node is a replica with its disk.
type Node struct {
	*raft.Raft // nil while the node is down
	ID         base.NodeID
	State      string // the state machine: one StateToken per applied entry

	group      *Group
	side       bool // which side of the partition the node is on
	diskFull   bool
	timer      *effect.Timer
	timerDelay base.Time
	reads      []pendingRead
	checkpoint []byte   // the encoded state at the last checkpoint
	records    [][]byte // WAL records after the checkpoint
	written    uint64   // records written since the node started
	synced     uint64
}

// New returns a cluster of the given number of nodes, of which the first replicas form the group.
// n1 is the leader in term 1.
func New(nodes, replicas int) *Group {
	shared := effect.Shared{Settings: &base.Settings{Replicated: true}}
	g := &Group{list: effect.NewList(shared), safety: newSafety()}
	for id := range base.NodeID(replicas) {
		g.Members.Voters = append(g.Members.Voters, id+1)
	}
	for id := range base.NodeID(nodes) {
		n := &Node{ID: id + 1, group: g}
		n.Raft = raft.New(1, n.ID, (*machine)(n))
		n.Connect((*network)(n), &g.arena)
		if g.Members.IsVoter(n.ID) {
			n.Bootstrap(g.Members.Voters, 1, 1, n.ID == 1)
		}
		n.saveCheckpoint()
		g.Nodes = append(g.Nodes, n)
	}
	return g
}

// Node returns the node with the given ID.
func (g *Group) Node(id base.NodeID) *Node { return g.Nodes[id-1] }

// Partition separates the given nodes from the others; without arguments it heals the network.
// Messages in flight are still delivered.
func (g *Group) Partition(isolated ...base.NodeID) {
	for _, n := range g.Nodes {
		n.side = slices.Contains(isolated, n.ID)
	}
	g.updateTimers()
}

// Deliver delivers InFlight[i].
func (g *Group) Deliver(i int) {
	m := g.InFlight[i]
	g.InFlight = slices.Delete(g.InFlight, i, i+1)
	g.Node(m.Env().Node).Do(func(r *raft.Raft, out *effect.List) { r.Receive(m, out) })
}

// Drop loses InFlight[i].
func (g *Group) Drop(i int) {
	g.InFlight = slices.Delete(g.InFlight, i, i+1)
	g.updateTimers()
}

// Settle syncs all records and delivers all messages until none is left. It loses the messages for
// which drop, if not nil, returns true.
func (g *Group) Settle(drop func(raft.Message) bool) {
	for range 10_000 {
		switch i := slices.IndexFunc(g.Nodes, func(n *Node) bool { return n.Unsynced() > 0 }); {
		case i >= 0:
			g.Nodes[i].Sync(g.Nodes[i].Unsynced())
		case len(g.InFlight) == 0:
			return
		case drop != nil && drop(g.InFlight[0]):
			g.Drop(0)
		default:
			g.Deliver(0)
		}
	}
	g.fail("the group never stops sending")
}

// updateTimers lets every replica react to a change in the group, as package replication does.
func (g *Group) updateTimers() {
	for again := true; again; again = g.changed {
		g.changed = false
		for _, n := range g.Nodes {
			n.step(func(r *raft.Raft, out *effect.List) {
				if !r.IsUninitialized() && !g.Members.Has(n.ID) && !r.TrackedByLeader() {
					r.LeaveGroup(out)
				}
				r.UpdateTimer(out)
			})
		}
	}
}

// Do runs one step of the replica, unless the node is down.
func (n *Node) Do(input func(*raft.Raft, *effect.List)) {
	n.step(input)
	if n.group.changed {
		n.group.updateTimers()
	}
}

func (n *Node) step(input func(*raft.Raft, *effect.List)) {
	g, out := n.group, n.group.list
	if n.Raft == nil || g.Violation != "" {
		return
	}
	out.DiskFull = n.diskFull
	input(n.Raft, out)
	n.Flush(out)
	for i := range out.Effects {
		switch e := &out.Effects[i]; e.Kind {
		case effect.Append:
			n.records = append(n.records, wal.AppendRecord([]byte{byte(e.Record.Type())}, e.Record))
			n.written++
		case effect.SetTimer:
			n.timer, n.timerDelay = e.Timer, e.Delay
		case effect.Send:
			if m := e.Msg.(raft.Message); n.Reaches(m.Env().Node) {
				d := codec.NewDecoder(raft.AppendMessage(nil, m))
				g.InFlight = append(g.InFlight, raft.DecodeMessage(d))
				g.must(d.Done())
			}
		}
	}
	out.Effects = out.Effects[:0]
	g.checkSafety(n)
}

// Reaches reports whether node id is up and on the same side of the partition.
func (n *Node) Reaches(id base.NodeID) bool {
	other := n.group.Node(id)
	return other.Raft != nil && other.side == n.side
}

// IsLeader reports whether the node is up and considers itself the leader.
func (n *Node) IsLeader() bool { return n.Raft != nil && n.Status().Role == raft.Leader }

// Put proposes a value if the node is a leader.
func (n *Node) Put(value int) {
	if n.IsLeader() {
		n.Do(func(r *raft.Raft, out *effect.List) { r.Propose(&wal.End{Txn: base.TxnID(value)}, out) })
	}
}

// Campaign makes a non-leader start an election without PreVote, as TimeoutNow does.
func (n *Node) Campaign() {
	if !n.IsLeader() {
		n.Do(func(r *raft.Raft, out *effect.List) {
			r.Receive(&raft.TimeoutNow{Term: r.Status().Term}, out)
		})
	}
}

// Timeout fires the replica's timer, and reports whether it was running.
func (n *Node) Timeout() bool {
	running := n.timer != nil && n.timer.Running
	if running {
		n.Do((*raft.Raft).HandleTimeout)
	}
	return running
}

// electionTimeout differs from the heartbeat interval, which is 0 here.
const electionTimeout = 1

// network implements raft.Network.
type network Node

func (n *network) GroupChanged()              { n.group.changed = true }
func (n *network) ElectionTimeout() base.Time { return electionTimeout }

func (n *network) IsDropping(base.NodeID) bool   { return false }
func (n *network) IsDroppingTo(base.NodeID) bool { return false }
func (n *network) IsPaperRaft() bool             { return false }

func (n *network) HasHealthyDisk(id base.NodeID) bool { return !n.group.Node(id).diskFull }

func (n *network) IsDown(id base.NodeID) bool {
	other := n.group.Node(id)
	return other.Raft == nil && other.side == n.side
}

func (n *network) Reachable(id base.NodeID) (*raft.Raft, bool) {
	if !(*Node)(n).Reaches(id) {
		return nil, false
	}
	return n.group.Node(id).Raft, true
}
