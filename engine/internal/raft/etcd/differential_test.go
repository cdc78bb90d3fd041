// Package etcd is a differential test of conclave's Raft against go.etcd.io/raft. It is a separate
// module, so that conclave does not depend on etcd.
//
// Both implementations run the same schedule of elections, proposals, partitions, message loss and
// crashes. They batch and retransmit differently, so loss applies to a whole kind of message, and
// each step runs until no message is in flight. Both must then have the same leaders, terms and
// last entries, and must have applied the same entries in the same order.
//
// The test does not cover timers, reads or configuration changes, which in etcd take effect only
// when they are applied.
package etcd

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"conclave/engine/enginetest"
	"conclave/engine/internal/base"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/raft/rafttest"
)

var seeds = flag.Uint64("seeds", 300, "how many schedules")

// loss is the kind of message that the network drops during a step.
type loss int

const (
	nothing loss = iota
	entries      // acknowledgements are dropped too
	acknowledgements
)

// pair is one group of each implementation.
type pair struct {
	*rand.Rand
	ours     *rafttest.Group
	theirs   *etcdGroup
	compacts bool
	values   int
	schedule []string
}

func (p *pair) settle(lost loss) {
	p.theirs.settle(lost)
	p.ours.Settle(func(m raft.Message) bool {
		term := p.ours.Node(m.Env().Node).Status().Term
		switch m := m.(type) {
		case *raft.AppendEntries:
			if lost == entries {
				// leaves the equivalent of an etcd heartbeat
				m.Entries, m.PrevLog = nil, raft.EntryID{}
			}
		case *raft.InstallSnapshot:
			if lost == entries {
				p.ours.InFlight[0] = &raft.AppendEntries{Envelope: m.Envelope}
			}
		case *raft.AppendEntriesReply:
			return lost != nothing && !m.Reject && m.Term == term
		case *raft.RequestVote:
			return !m.PreVote && m.Term < term // etcd does not reply to it
		}
		return false
	})
}

// heartbeat makes every leader send a heartbeat and retransmit unacknowledged entries.
func (p *pair) heartbeat(lost loss) {
	for i, n := range p.ours.Nodes {
		if n.Raft != nil {
			n.Do((*raft.Raft).Resend)
			p.theirs.nodes[i].Tick()
			p.settle(lost)
		}
	}
}

// step applies one random action to the same node of both groups, and returns its description.
func (p *pair) step(a *rafttest.Node, b *node, lost loss) (what string) {
	switch k := p.IntN(20); {
	case a.Raft == nil:
		a.Recover()
		b.recover()
		return "recovers"
	case k < 2:
		other := base.NodeID(1 + p.IntN(len(p.ours.Nodes)))
		p.ours.Partition(a.ID, other)
		return "is partitioned off with " + other.String()
	case k < 4:
		p.ours.Partition()
		return "heals"
	case k < 6:
		if p.heartbeat(nothing); a.IsLeader() { // crash with an entry sent but not synced
			p.put(a, b)
			p.theirs.inFlight = b.Ready().Messages
		}
		a.Crash(a.Unsynced())
		b.RawNode = nil
		p.settle(nothing)
		return "crashes"
	case k < 9 && p.compacts:
		a.Checkpoint()
		b.checkpoint()
		return "checkpoints"
	case a.IsLeader():
		p.put(a, b)
		p.settle(lost)
		return "proposes"
	case p.leaderless(a):
		a.Do((*raft.Raft).PreCampaign)
		check(b.Campaign())
		return "campaigns with PreVote"
	case k < 11 && b.BasicStatus().RaftState == etcd.StateFollower:
		a.Campaign()
		check(b.Step(&pb.Message{Type: new(pb.MsgTimeoutNow), Term: b.BasicStatus().Term}))
		return "campaigns without PreVote"
	}
	return "waits"
}

func (p *pair) put(a *rafttest.Node, b *node) {
	p.values++
	a.Put(p.values)
	check(b.Propose([]byte(strconv.Itoa(p.values))))
}

// leaderless reports whether n reaches neither a leader nor a node in a higher term. Otherwise the
// reply to a PreVote depends on timers, and on choices that Raft leaves to the implementation.
func (p *pair) leaderless(n *rafttest.Node) bool {
	return !slices.ContainsFunc(p.ours.Nodes, func(o *rafttest.Node) bool {
		return n.Reaches(o.ID) && (o.IsLeader() || o.Status().Term > n.Status().Term)
	})
}

// difference describes how the groups differ, or returns "". Raft does not specify when a follower
// learns of a commit, so a node's state is compared only if nothing was lost and it reaches a
// serving leader.
func (p *pair) difference(lost loss) string {
	if p.ours.State() != p.theirs.state {
		return fmt.Sprintf("conclave applied%s, etcd%s", p.ours.State(), p.theirs.state)
	}
	for i, a := range p.ours.Nodes {
		if a.Raft == nil {
			continue
		}
		b := p.theirs.nodes[i]
		status, last := b.BasicStatus(), must(b.disk.LastIndex())
		const form = "leader %v, term %d, last #%d of term %d"
		ours := fmt.Sprintf(form, a.IsLeader(), a.Status().Term, a.LastLog().Index, a.LastLog().Term)
		theirs := fmt.Sprintf(form, status.RaftState == etcd.StateLeader, status.GetTerm(),
			last, must(b.disk.Term(last)))
		serves := func(o *rafttest.Node) bool { return a.Reaches(o.ID) && o.CanServe() }
		if lost == nothing && slices.ContainsFunc(p.ours.Nodes, serves) {
			ours, theirs = ours+a.State, theirs+b.state
		}
		if ours != theirs {
			return fmt.Sprintf("%v in conclave: %s; in etcd: %s", a.ID, ours, theirs)
		}
	}
	return ""
}

func runSeed(seed uint64) (p *pair, difference string) {
	replicas := 3 + 2*int(seed%2)
	p = &pair{
		Rand: rand.New(rand.NewPCG(seed, 1)), ours: rafttest.New(replicas, replicas),
		compacts: seed%4 < 2,
	}
	p.theirs = newEtcdGroup(replicas, func(from, to uint64) bool {
		return p.ours.Node(base.NodeID(from)).Reaches(base.NodeID(to))
	})
	for len(p.schedule) < 200 && difference == "" {
		i, lost := p.IntN(replicas), loss(p.IntN(4)%3)
		// recovery from an unacknowledged snapshot is unspecified
		if p.compacts && lost == acknowledgements {
			lost = entries
		}
		what := p.step(p.ours.Nodes[i], p.theirs.nodes[i], lost)
		p.schedule = append(p.schedule, fmt.Sprintf("n%d %s, loss %d", i+1, what, lost))
		p.settle(entries) // let the leaders of earlier terms step down first
		p.heartbeat(entries)
		p.heartbeat(lost)
		difference = p.difference(lost)
	}
	return p, difference
}

func TestMatchesEtcd(t *testing.T) {
	var applied, proposed, kept, snapshots int
	for seed := range *seeds {
		p, difference := runSeed(seed)
		if problem := difference + p.ours.Violation; problem != "" {
			t.Fatalf("seed %d:\n%s\n%s", seed, strings.Join(p.schedule, "\n"), problem)
		}
		all := strings.Count(p.theirs.state, ":")
		applied, kept = applied+all, kept+all-strings.Count(p.theirs.state, ":0")
		proposed, snapshots = proposed+p.values, snapshots+p.theirs.snapshots
	}
	t.Logf("%d entries applied, %d of %d values lost, %d snapshots",
		applied, proposed-kept, proposed, snapshots)
	if n := int(*seeds); kept < 10*n || proposed-kept < n || snapshots < n/4 {
		t.Error("coverage too low")
	}
}

func TestMutantsDifferFromEtcd(t *testing.T) {
	enginetest.NeedMutants(t)
	for _, m := range []enginetest.Mutant{
		mutant.VoteTwice, mutant.VoteIgnoresLog, mutant.KeepConflictingEntry,
	} {
		t.Run(m.String(), func(t *testing.T) {
			defer enginetest.Activate(m)()
			for seed := range *seeds {
				if _, difference := runSeed(seed); difference != "" {
					return
				}
			}
			t.Error("the mutant is not detected")
		})
	}
}
