// Package diagnose connects the planner of package repair to the nodes. It shows the planner their
// state, and appends the plan to the errors of the engine. It changes nothing. It reads a log only
// to find out whether a node that is down knows the outcome of a transaction, and then once per
// crash.
package diagnose

import (
	"strconv"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol/repair"
)

// cluster implements repair.Cluster.
type cluster struct{ world *node.World }

// Plan returns the present obstacles to a need.
func Plan(w *node.World, need repair.Need) repair.Plan {
	if need.IsTxn {
		need = withServices(w, need)
	}
	return withElections(w, need, repair.PlanFor(cluster{w}, need))
}

// RangeNames returns the names of ranges.
func RangeNames(ids ...base.RangeID) []string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = id.String()
	}
	return names
}

// rangeID returns the ID in a name such as r7, or 0 for "".
func rangeID(name string) base.RangeID {
	if name == "" {
		return 0
	}
	number, _ := strconv.Atoi(name[1:])
	return base.RangeID(number)
}

func (c cluster) Node(name string) repair.Node {
	n := c.world.Nodes[c.world.NodeID(name)]
	// WHY does not know the coordinator of a transaction whose beginning the trace has lost.
	if n == nil {
		return repair.Node{}
	}
	lsn, isCorrupt := n.Corruption()
	return repair.Node{
		Number:         int(n.ID),
		IsDown:         n.State == node.Down,
		IsRemoved:      n.Membership == node.Removed,
		IsCorrupt:      isCorrupt,
		CorruptLSN:     uint64(lsn),
		HasFailingDisk: n.Disk().Mode() == sim.DiskFail,
		HasFullDisk:    n.DiskFull(),
		HasUsedReserve: n.State == node.Down && n.DownReason() == crashpoint.ReasonDiskFull,
	}
}

func (c cluster) Range(name string) (r repair.Range) {
	w := c.world
	id := rangeID(name)
	home := w.Shared.Directory.NodeOf(id)
	if home == 0 {
		return r
	}
	if leader := w.Leader(id); leader != 0 {
		r.Leader = w.Name(leader)
	}
	if w.Group(id) == nil {
		r.Voters = w.Names(home)
	} else {
		r.Voters = w.Names(w.Voters(id)...)
	}
	if HasLostRange(w, id) {
		r.LostBy = w.Name(home)
	}
	return r
}

// HasLostRange reports whether the node of a range is up, but does not have the range as the
// directory describes it. Recovery truncates a corrupt last record as if it were torn (rule W2 in
// protocol.md), and that record can be a SPLIT, or the last configuration of a MOVE.
func HasLostRange(w *node.World, id base.RangeID) bool {
	d := w.Shared.Directory.ByID(id)
	if w.Nodes[d.Node].State != node.Up {
		return false
	}
	if serving := w.Serving(id); serving != nil {
		return serving.Epoch < d.Epoch
	}
	g := w.Group(id)
	if g == nil {
		return true
	}
	// Raft restores a lost entry from the other voters.
	if len(g.Members.Voters) > 1 || g.Members.To != 0 {
		return false
	}
	replica, _ := w.Replica(id, d.Node)
	if replica == nil || replica.Raft.IsUninitialized() {
		return !hasUnappliedSplit(w, d.Node, id)
	}
	// The replica waits for the source of a finished move, which has left the group.
	return replica.Raft.Members().To == d.Node
}

// hasUnappliedSplit reports whether a node has yet to apply the SPLIT that creates a range. A
// restart forgets the commit index, so the range may have no replica until that entry is applied.
func hasUnappliedSplit(w *node.World, at base.NodeID, right base.RangeID) bool {
	for _, d := range w.Shared.Directory.All() {
		if w.Group(d.ID) == nil {
			continue
		}
		replica, status := w.Replica(d.ID, at)
		if replica == nil {
			continue
		}
		for _, entry := range replica.Raft.Log().Entries {
			split, isSplit := entry.Record.(*wal.Split)
			if isSplit && split.Right == right && entry.Index > status.CommitIndex {
				return true
			}
		}
	}
	return false
}

// maxRoundTrips bounds the round trips within one timeout, which a MOVE or an election needs.
const maxRoundTrips = 16

func (c cluster) Link(a, b string) repair.Obstacle {
	network := c.world.Sim
	if !network.HasNetworkFaults() || a == "" || b == "" {
		return repair.Obstacle{}
	}
	from, to := c.world.NodeID(a), c.world.NodeID(b)
	switch {
	case network.Partitioned(from, to):
		return repair.Obstacle{Kind: repair.Partitioned, Node: a, Peer: b}
	case network.IsDropping(from, to):
		return repair.Obstacle{Kind: repair.Dropping, Node: a, Peer: b}
	case network.IsDropping(to, from):
		return repair.Obstacle{Kind: repair.Dropping, Node: b, Peer: a}
	}
	there, back := network.DelayOf(from, to), network.DelayOf(to, from)
	if back > there {
		a, b = b, a
	}
	return repair.Obstacle{Kind: c.kindOfDelay(there, back), Node: a, Peer: b}
}

// kindOfDelay says whether the delays of a link can make a request time out.
func (c cluster) kindOfDelay(there, back base.Time) repair.Kind {
	settings := c.world.Shared.Settings
	timeout := settings.VoteTimeout
	if settings.Replicated {
		timeout = min(timeout, 2*settings.ElectionTimeout)
	}
	switch {
	case there == 0 && back == 0:
		return repair.None
	case there >= settings.VoteTimeout-2*settings.LatencyMax-2*settings.Sync-back:
		return repair.Delayed
	case there >= timeout/maxRoundTrips-back:
		return repair.Slow
	}
	return repair.None
}

func (c cluster) ActiveNodes() (names []string) {
	for _, n := range c.world.Members() {
		if n.Membership == node.Active {
			names = append(names, n.Name())
		}
	}
	return names
}
