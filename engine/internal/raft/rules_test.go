package raft_test

import (
	"reflect"
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/raft/rafttest"
	"conclave/util/testutil/rulefile"
)

func TestRules(t *testing.T) {
	rulefile.Run(t, "testdata/rules.txt", func(*testing.T) rulefile.Machine { return &ruleGroup{rafttest.New(4, 3)} })
}

type ruleGroup struct{ *rafttest.Group }

// Handle reports the messages that an input sends.
func (g *ruleGroup) Handle(in rulefile.Input, out *rulefile.Output) {
	if in[0] == "show" {
		g.show(in[1], out)
		return
	}
	before := slices.Clone(g.InFlight)
	g.apply(in)
	for _, m := range g.InFlight {
		name := reflect.TypeOf(m).Elem().Name()
		if request, is := m.(*raft.RequestVote); is && request.PreVote {
			name = "PreVote"
		}
		if !slices.Contains(before, m) {
			out.AddFor(name+"("+raft.Arguments(m)+")", m.Env().Node)
		}
	}
	if g.Violation != "" {
		panic(g.Violation)
	}
}

func (g *ruleGroup) apply(in rulefile.Input) {
	var ids []base.NodeID
	for i := range in[1:] {
		ids = append(ids, base.NodeID(in.Number(i+1)))
	}
	n := g.Nodes[max(in.Number(1)-1, 0)]
	map[string]func(){
		"five-voters": func() { g.Group = rafttest.New(5, 5) },
		"partition":   func() { g.Partition(ids...) },
		"heal":        func() { g.Partition() },
		"settle":      func() { g.Settle(nil) },
		"lose-to":     func() { g.Settle(func(m raft.Message) bool { return slices.Contains(ids, m.Env().Node) }) },
		"receive":     func() { g.deliver(ids[0], ids[1]) },
		"deliver":     func() { g.deliver(ids[0], ids[1]); g.sync(ids[1]) },
		"duplicate":   func() { g.InFlight = append(g.InFlight, g.InFlight...) },
		"sync":        func() { g.sync(n.ID) },
		"put":         func() { n.Put(7) },
		"read":        n.Read,
		"timeout":     func() { n.Timeout() },
		"pre-vote":    func() { n.Do((*raft.Raft).PreCampaign) },
		"campaign":    n.Campaign,
		"resend":      func() { n.Do((*raft.Raft).Resend) },
		"crash":       func() { n.Crash(n.Unsynced()) },
		"recover":     n.Recover,
		"checkpoint":  n.Checkpoint,
		"disk-full":   func() { n.SetDiskFull(true) },
		"transfer":    func() { n.Do(func(r *raft.Raft, _ *effect.List) { r.TransferLeadership(ids[1]) }) },
		"move":        func() { g.Node(1).Do(func(r *raft.Raft, out *effect.List) { r.StartMove(n.ID, ids[1], out) }) },
	}[in[0]]()
}

func (g *ruleGroup) sync(id base.NodeID) { g.Node(id).Sync(g.Node(id).Unsynced()) }

// deliver delivers all messages on a link, in order.
func (g *ruleGroup) deliver(from, to base.NodeID) {
	isOnLink := func(m raft.Message) bool { return m.Env().From == from && m.Env().Node == to }
	for slices.ContainsFunc(g.InFlight, isOnLink) {
		g.Deliver(slices.IndexFunc(g.InFlight, isOnLink))
	}
}

// show reports a property of the nodes that are up.
func (g *ruleGroup) show(property string, out *rulefile.Output) {
	for _, n := range g.Nodes {
		switch {
		case n.Raft == nil || n.IsUninitialized():
		case property == "roles":
			out.AddFor(n.Status().Role.String(), n.ID)
		case property == "terms":
			out.Add("%d", n.Status().Term)
		case property == "commits":
			out.Add("%d", n.Status().CommitIndex)
		case property == "compacted":
			out.Add("%d", n.Log().Compacted.Index)
		case property == "confirmed" && n.IsLeader():
			out.Add("%d", n.ConfirmedRound())
		case property == "voters" && n.IsLeader():
			out.Add("%v", n.Members().Voters)
		}
	}
}
