package raft_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine/enginetest"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/raft/rafttest"
)

var seeds = flag.Uint64("seeds", 500, "number of simulation runs")

// run is a group that is driven by random actions.
type run struct {
	*rafttest.Group
	*rand.Rand
	replicas, values int
}

// action is something that can happen to a node, with a maximum weight. Each seed scales the
// weights differently.
type action struct {
	weight int
	apply  func(*run, *rafttest.Node)
}

var actions = []action{
	{200, func(r *run, _ *rafttest.Node) { r.pickMessage(2, r.Deliver) }},
	{200, func(r *run, _ *rafttest.Node) { r.pickMessage(100, r.Deliver) }},
	{20, func(r *run, _ *rafttest.Node) { r.pickMessage(100, r.Drop) }},
	{20, func(r *run, _ *rafttest.Node) {
		r.pickMessage(100, func(i int) { r.InFlight = append(r.InFlight, r.InFlight[i]) })
	}},
	{200, func(_ *run, n *rafttest.Node) { n.Sync(min(1, n.Unsynced())) }},
	{200, func(_ *run, n *rafttest.Node) { n.Sync(n.Unsynced()) }},
	{4, func(r *run, _ *rafttest.Node) { r.Settle(nil) }},
	{40, func(_ *run, n *rafttest.Node) { n.Timeout() }},
	{10, func(_ *run, n *rafttest.Node) { n.Campaign() }},
	{30, func(r *run, n *rafttest.Node) { r.values++; n.Put(r.values) }},
	{30, func(_ *run, n *rafttest.Node) { n.Read() }},
	{5, func(r *run, n *rafttest.Node) { n.Crash(r.IntN(n.Unsynced() + 1)) }},
	{10, func(_ *run, n *rafttest.Node) { n.Crash(n.Unsynced()); n.Recover() }},
	{30, func(_ *run, n *rafttest.Node) { n.Recover() }},
	{10, func(_ *run, n *rafttest.Node) { n.Checkpoint() }},
	{6, func(r *run, n *rafttest.Node) { r.Partition(n.ID, r.anyNode()) }},
	{6, func(r *run, _ *rafttest.Node) { r.Partition() }},
	{5, func(r *run, n *rafttest.Node) {
		n.Do(func(c *raft.Raft, _ *effect.List) { c.TransferLeadership(r.anyNode()) })
	}},
	{60, func(r *run, n *rafttest.Node) {
		n.Do(func(c *raft.Raft, out *effect.List) {
			from, to, m := r.anyNode(), r.anyNode(), c.Members()
			if c.CanServe() && !c.IsMoving() && m.IsVoter(from) && !m.Has(to) {
				c.StartMove(from, to, out)
			}
		})
	}},
}

func (r *run) anyNode() base.NodeID { return base.NodeID(1 + r.IntN(len(r.Nodes))) }

// pickMessage calls do with the index of a random message among the given number of oldest ones.
func (r *run) pickMessage(oldest int, do func(int)) {
	if len(r.InFlight) > 0 {
		do(r.IntN(min(oldest, len(r.InFlight))))
	}
}

func runSeed(seed uint64, extra ...action) *run {
	actions := slices.Concat(actions, extra)
	r := &run{Rand: rand.New(rand.NewPCG(seed, 1)), replicas: []int{1, 3, 3, 3, 5}[seed%5]}
	r.Group = rafttest.New(r.replicas+r.IntN(3), r.replicas)
	// Each action appears in mix as often as its weight, divided by 1, 2, 4 or 8.
	var mix []int
	for i, h := range actions {
		for range h.weight >> r.IntN(4) {
			mix = append(mix, i)
		}
	}
	for i := 0; i < 2000 && r.Violation == ""; i++ {
		actions[mix[r.IntN(len(mix))]].apply(r, r.Node(r.anyNode()))
	}
	return r
}

// heal repairs all faults and runs the group until no timer is left (rule Q12). It returns a
// description of what has not converged, or "".
func (r *run) heal() string {
	r.Partition()
	for _, n := range r.Nodes {
		n.Recover()
	}
	for round, busy := 0, true; busy && r.Violation == ""; round++ {
		busy = false
		if round == 100 {
			return "the timers never stop"
		}
		for _, n := range r.Nodes {
			r.Settle(nil)
			busy = n.Timeout() || busy
		}
	}
	serving := 0
	for _, id := range r.Members.Voters {
		n := r.Node(id)
		if r.Violation == "" && (n.State != r.State() || n.LastLog().Index != n.Status().CommitIndex) {
			return fmt.Sprintf("%v has not caught up: %+v", id, n.Status())
		} else if n.CanServe() {
			serving++
		}
	}
	if r.Violation == "" && (serving != 1 || r.Members.To != 0 ||
		len(r.Members.Voters) != r.replicas) {
		return fmt.Sprintf("%d serving leaders in %+v", serving, r.Members)
	}
	return r.Violation
}

func TestRandomFaultsSafetyAndLiveness(t *testing.T) {
	var entries, reads, moved uint64
	for seed := range *seeds {
		r := runSeed(seed)
		if problem := r.heal(); problem != "" {
			t.Errorf("seed %d: %s", seed, problem)
		}
		entries, reads = entries+uint64(strings.Count(r.State(), ":")), reads+uint64(r.Reads)
		if !r.Members.IsVoter(1) {
			moved++
		}
	}
	t.Log(entries, "entries,", reads, "reads")
	if entries < 10**seeds || reads < *seeds || moved < *seeds/20 {
		t.Errorf("coverage too low: %d entries, %d reads, n1 left %d groups", entries, reads, moved)
	}
}

// Once the other faults are healed, the leader has a full disk only if all voters do (rule Q13).
func TestRandomFullDisks(t *testing.T) {
	for seed := range *seeds / 4 {
		full := map[base.NodeID]bool{}
		r := runSeed(seed, action{20, func(_ *run, n *rafttest.Node) {
			full[n.ID] = !full[n.ID]
			n.SetDiskFull(full[n.ID])
		}})
		r.heal()
		for _, n := range r.Nodes {
			n.Do((*raft.Raft).Resend)
		}
		if problem := r.heal(); problem != "" {
			t.Fatalf("seed %d: %s", seed, problem)
		}
		anyHealthy := slices.ContainsFunc(r.Members.Voters, func(n base.NodeID) bool { return !full[n] })
		for _, n := range r.Nodes {
			if n.IsLeader() && full[n.ID] && anyHealthy {
				t.Errorf("seed %d: %v leads %v, with full disks %v", seed, n.ID, r.Members.Voters, full)
			}
		}
	}
}

func TestRandomFaultsDetectMutants(t *testing.T) {
	enginetest.NeedMutants(t)
	for _, m := range []enginetest.Mutant{ // figure8_test.go covers CommitPriorTerm
		mutant.VoteBeforeSync, mutant.VoteTwice, mutant.VoteIgnoresLog, mutant.ServeBeforeNoOp,
		mutant.KeepConflictingEntry, mutant.TwoMemberConfChange,
	} {
		t.Run(m.String(), func(t *testing.T) {
			defer enginetest.Activate(m)()
			for seed := range uint64(3000) {
				if r := runSeed(seed); r.Violation != "" {
					t.Logf("seed %d: %.80s", seed, r.Violation)
					return
				}
			}
			t.Error("not found")
		})
	}
}
