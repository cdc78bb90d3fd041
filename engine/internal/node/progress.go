package node

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/replication"
)

// This file tells a cluster that makes progress from one that only holds elections.

// Progress counts the WAL records that are not Raft's, and the committed Raft entries other than
// no-ops. Elections do not change it.
func (w *World) Progress() uint64 { return w.progress }

// MoveToBackground makes background work of all pending events, and of the syncs that will follow
// them.
func (w *World) MoveToBackground() {
	w.Sim.DemoteAll()
	for _, n := range w.Nodes[1:] {
		n.foregroundSync = false
	}
}

// LongestElection returns how long the timers of node n can keep it from serving a range that has
// lost its leader: the longest election timeout, and the wait for the old leader's lease.
func (w *World) LongestElection(n base.NodeID) base.Time {
	settings := w.Shared.Settings
	return w.Shared.Clocks.Duration(n, 2*settings.ElectionTimeout+settings.LeaseWait())
}

// campaigns is a series of elections of a range without a leader. Each has begun within
// `vote-timeout` of the one before.
type campaigns struct {
	count  int
	latest base.Time
}

// minEndlessCampaigns is the length of a series from which elections count as failing.
const minEndlessCampaigns = 3

// noteCampaign records that a replica of g has begun an election.
func (gs *groups) noteCampaign(g *group) {
	w := gs.world
	w.IsClockHeld = false
	// A follower behind a slow link campaigns too, but does not disturb the leader (rule Q4).
	if w.routes.lookup(g.Range) != nil {
		return
	}
	if !gs.isCampaigning(g) {
		g.campaigns.count = 0
	}
	g.campaigns.count++
	g.campaigns.latest = w.Sim.Now()
}

func (gs *groups) isCampaigning(g *group) bool {
	return gs.world.Sim.Now()-g.campaigns.latest <= gs.world.Shared.Settings.VoteTimeout
}

// KeepsElecting reports whether a range has just held several elections in a row.
func (gs *groups) KeepsElecting(id base.RangeID) bool {
	g := gs.lookup(id)
	return g != nil && g.campaigns.count >= minEndlessCampaigns && gs.isCampaigning(g)
}

// LatestRaftTimer returns the time left until the last of a range's Raft timers and lease waits
// expires. It returns 0 if none is running, and if no clock has ever been slow.
func (w *World) LatestRaftTimer(id base.RangeID) (left base.Time) {
	if !w.hasHadSlowClock {
		return 0
	}
	for _, e := range w.Sim.TimersIn(nil) {
		isRaft := e.TimerKind == raft.TimerKind || e.TimerKind == replication.TimerLeaseWait
		if e.To != 0 && isRaft && base.RangeID(e.Arg) == id {
			left = max(left, e.At-w.Sim.Now())
		}
	}
	return left
}
