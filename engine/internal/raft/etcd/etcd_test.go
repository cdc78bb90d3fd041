package etcd

import (
	"io"
	"log"
	"math"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"conclave/engine/internal/raft/rafttest"
)

// etcdGroup is a group of etcd's Raft. It starts like ours: n1 is the leader in term 1, and entry 1
// is committed.
type etcdGroup struct {
	nodes     []*node
	voters    pb.ConfState
	inFlight  []*pb.Message
	reaches   func(from, to uint64) bool
	state     string // the longest state that any node has reached
	snapshots int
}

type node struct {
	*raft.RawNode // nil while the node is down
	id            uint64
	disk          disk
	state         string
}

// disk supplies the initial voters, so that no configuration entry is needed.
type disk struct {
	*raft.MemoryStorage
	voters *pb.ConfState
}

func (d disk) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hard, _, err := d.MemoryStorage.InitialState()
	return hard, d.voters, err
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func newEtcdGroup(replicas int, reaches func(from, to uint64) bool) *etcdGroup {
	g := &etcdGroup{reaches: reaches}
	for id := range uint64(replicas) {
		g.voters.Voters = append(g.voters.Voters, id+1)
		g.nodes = append(g.nodes, &node{id: id + 1, disk: disk{raft.NewMemoryStorage(), &g.voters}})
	}
	for _, n := range g.nodes {
		n.recover()
	}
	check(g.nodes[0].Campaign())
	g.settle(nothing)
	return g
}

// recover starts a node whose election timer never fires, because the schedule decides which node
// campaigns.
func (n *node) recover() {
	if n.RawNode == nil {
		n.state = string(must(n.disk.Snapshot()).GetData())
		n.RawNode = must(raft.NewRawNode(&raft.Config{
			ID: n.id, Storage: n.disk, HeartbeatTick: 1, ElectionTick: 1 << 20, PreVote: true,
			MaxSizePerMsg: math.MaxUint64, MaxInflightMsgs: 1 << 10,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		}))
	}
}

func (n *node) checkpoint() {
	if at := n.BasicStatus().Applied; at >= must(n.disk.FirstIndex()) {
		must(n.disk.CreateSnapshot(at, n.disk.voters, []byte(n.state)))
		check(n.disk.Compact(at))
	}
}

// handleReady persists, sends and applies a node's pending Ready.
func (g *etcdGroup) handleReady(n *node) {
	for n.RawNode != nil && n.HasReady() {
		ready := n.Ready()
		if !raft.IsEmptySnap(ready.Snapshot) {
			check(n.disk.ApplySnapshot(ready.Snapshot))
			n.state = string(ready.Snapshot.GetData())
			g.snapshots++
		}
		if !raft.IsEmptyHardState(ready.HardState) {
			check(n.disk.SetHardState(ready.HardState))
		}
		check(n.disk.Append(ready.Entries))
		g.inFlight = append(g.inFlight, ready.Messages...)
		for _, e := range ready.CommittedEntries {
			if value, _ := strconv.Atoi(string(e.GetData())); e.GetIndex() > 1 {
				n.state += rafttest.StateToken(e.GetTerm(), value)
			}
		}
		if len(n.state) > len(g.state) {
			g.state = n.state
		}
		n.Advance(ready)
	}
}

func (g *etcdGroup) settle(lost loss) {
	for _, n := range g.nodes {
		g.handleReady(n)
	}
	for ; len(g.inFlight) > 0; g.inFlight = g.inFlight[1:] {
		m := g.inFlight[0]
		from, to := g.nodes[m.GetFrom()-1], g.nodes[m.GetTo()-1]
		if g.reaches(m.GetFrom(), m.GetTo()) && !lost.dropsEtcd(m, to.BasicStatus().GetTerm()) {
			// etcd ignores a whole append that starts before its commit index, and waits for the
			// next one.
			for len(m.Entries) > 0 && m.GetIndex() < to.BasicStatus().GetCommit() {
				m.Index, m.LogTerm, m.Entries = m.Entries[0].Index, m.Entries[0].Term, m.Entries[1:]
			}
			check(to.Step(m))
			g.handleReady(to)
		} else if m.GetType() == pb.MsgSnap && from.RawNode != nil {
			from.ReportSnapshot(m.GetTo(), raft.SnapshotFailure)
		}
	}
}

// dropsEtcd reports whether l drops m, whose recipient is in the given term.
func (l loss) dropsEtcd(m *pb.Message, term uint64) bool {
	switch m.GetType() {
	case pb.MsgApp, pb.MsgSnap:
		return l == entries
	case pb.MsgAppResp:
		return l != nothing && !m.GetReject() && m.GetTerm() == term
	}
	return false
}
