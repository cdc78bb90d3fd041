package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
)

// groups is the table of Raft groups. In a replicated cluster every range is a Raft group;
// otherwise only a range that has been moved is.
type groups struct {
	world             *World
	byRange           []*group       // indexed by range; nil for an unreplicated range
	random            *sim.Rand      // for election timeouts
	duplicated        bool           // the message being delivered is one that arrives twice
	awaitingInquiries bool           // RECOVER or HEAL is waiting for inquiries to be answered
	leaderChanges     []base.RangeID // ranges with a new leader since the last TakeLeaderChanges
	active            []base.RangeID // includes every group whose leader has an unfinished transaction
}

// group is a Raft group. Its slices are indexed by node.
type group struct {
	*replication.Group
	hosts         []*host       // nil if the node is down or has never had a replica
	statusAtCrash []raft.Status // each replica's status when its node last crashed
	logAtCrash    []raft.Log    // and its log
	leaderTerm    uint64        // the term of the leader in the range directory
	highestTerm   uint64        // the highest term that any replica has reached
	moveTerm      uint64        // the term of the latest leader that took over in a move, or 0
	campaigns     campaigns     // the latest series of elections
	notifyPending bool          // notify has scheduled a task that has not run yet
	leaderChanged bool          // the group is in groups.leaderChanges
	isActive      bool          // the group is in groups.active
}

// lookup returns the group of range id, or nil if the range is unreplicated.
func (gs *groups) lookup(id base.RangeID) *group {
	if int(id) >= len(gs.byRange) {
		return nil
	}
	return gs.byRange[id]
}

// HasMovedSince reports whether a move has taken a range from its leader since a term. Term 0
// precedes the range's first term.
func HasMovedSince(w *World, id base.RangeID, term uint64) bool {
	g := w.groups.lookup(id)
	return g != nil && g.moveTerm > term
}

// isEmpty reports whether all ranges are unreplicated.
func (gs *groups) isEmpty() bool { return gs.byRange == nil }

// add creates a group without replicas.
func (gs *groups) add(id base.RangeID, voters []base.NodeID, leader base.NodeID, term uint64) {
	w := gs.world
	for int(id) >= len(gs.byRange) {
		gs.byRange = append(gs.byRange, nil)
	}
	gs.byRange[id] = &group{
		Group: replication.NewGroup(id, voters, leader, term), leaderTerm: term, highestTerm: term,
		hosts: make([]*host, len(w.Nodes)), statusAtCrash: make([]raft.Status, len(w.Nodes)),
		logAtCrash: make([]raft.Log, len(w.Nodes)),
	}
}

// bootstrap creates the replicas of a new cluster. Each range is placed on its own node and the
// following ones.
func (gs *groups) bootstrap() {
	w := gs.world
	dir := w.Shared.Directory
	first := int(dir.FirstDataNode)
	for _, d := range dir.All() {
		voters := make([]base.NodeID, dir.Replicas)
		for i := range voters {
			// Node IDs run from first to len(w.Nodes)-1, and wrap around.
			voters[i] = base.NodeID(first + (int(d.Node)-first+i)%(len(w.Nodes)-first))
		}
		gs.add(d.ID, voters, d.Node, 1)
		state := w.newParticipant(d, 0).Snapshot()
		for _, n := range voters {
			w.Nodes[n].replicaOf(d.ID).replica.Bootstrap(state, n == d.Node)
		}
	}
}

// rewind is [replication.Group.Rewind]. The replica may have lost its latest terms too, and must be
// able to serve when it reaches them again.
func (gs *groups) rewind(r *raft.Raft) {
	if g := gs.byRange[r.Range]; g.Rewind(r) {
		term := r.Status().Term
		g.leaderTerm = min(g.leaderTerm, term)
		g.highestTerm = min(g.highestTerm, term)
		g.moveTerm = min(g.moveTerm, term)
	}
}

// Group returns the Raft group of a range, or nil if the range is unreplicated.
func (gs *groups) Group(id base.RangeID) *replication.Group {
	if g := gs.lookup(id); g != nil {
		return g.Group
	}
	return nil
}

// LeaderTerm returns the term of the latest leader that has served a group, or 0 if none has since
// LOGS.
func (gs *groups) LeaderTerm(id base.RangeID) uint64 { return gs.byRange[id].leaderTerm }

// ViolatedGroups returns the groups that have violated one of Raft's properties.
func (gs *groups) ViolatedGroups() (violated []*replication.Group) {
	for _, g := range gs.byRange {
		if g != nil && g.Violations != nil {
			violated = append(violated, g.Group)
		}
	}
	return violated
}

// StageLogs gives each voter of a group, in node order, the entries that follow the group's first,
// and holds the clock. The voters must be up, and the group must be idle and have no data.
func (gs *groups) StageLogs(id base.RangeID, logs [][]*wal.RaftEntry) {
	w, g := gs.world, gs.byRange[id]
	// The logs are durable at once, so that no crash can lose a part of them.
	settings := w.Shared.Settings
	defer func(sync base.Time) { settings.Sync = sync }(settings.Sync)
	settings.Sync = 0

	term := uint64(1)
	for _, e := range slices.Concat(logs...) {
		term = max(term, e.Term)
	}
	g.Stage()
	g.leaderTerm = 0
	g.highestTerm = term
	g.campaigns = campaigns{}
	for i, n := range slices.Sorted(slices.Values(g.Members.Voters)) {
		h := g.hosts[n]
		h.deferStep(func(l *effect.List) { h.replica.Stage(logs[i], term, l) })
	}
	w.exec.runDeferred()
	w.IsClockHeld = true
}

// Replica returns the replica of group id on node at, and its status. The replica is nil if the
// node has none or is down; the status is then the last one before the crash.
func (gs *groups) Replica(id base.RangeID, at base.NodeID) (*replication.Replica, raft.Status) {
	g := gs.byRange[id]
	if h := g.hosts[at]; h != nil {
		return h.replica, h.replica.Raft.Status()
	}
	return nil, g.statusAtCrash[at]
}

// ReplicaLog returns the log of the replica that Replica describes.
func (gs *groups) ReplicaLog(id base.RangeID, at base.NodeID) raft.Log {
	if r, _ := gs.Replica(id, at); r != nil {
		return r.Raft.Log()
	}
	return gs.byRange[id].logAtCrash[at]
}

// CommittedState returns a participant on a running node that holds exactly the committed state of
// a range, or nil if there is none.
func (gs *groups) CommittedState(id base.RangeID) *participant.Participant {
	w := gs.world
	g := gs.lookup(id)
	if g == nil {
		if h := w.routes.lookup(id); h != nil && h.node.State == Up {
			return h.participant
		}
		return nil
	}
	for _, h := range append([]*host{w.routes.lookup(id)}, g.hosts...) {
		if h != nil && h.replica != nil && !h.replica.Raft.IsUninitialized() &&
			h.replica.Raft.Status().CommitIndex == g.CommitIndex {
			return h.replica.State()
		}
	}
	return nil
}

// DivergedState returns the state of a running replica that has the same commit index as its group
// but has committed different entries (rule W2), or nil if there is none.
func (gs *groups) DivergedState(id base.RangeID) *participant.Participant {
	if g := gs.lookup(id); g != nil {
		for _, n := range g.DivergedNodes {
			c, s := gs.Replica(id, n)
			if c != nil && !c.Raft.IsUninitialized() && s.CommitIndex == g.CommitIndex {
				return c.State()
			}
		}
	}
	return nil
}

// Leader returns the running node that is leader of a range in the highest term, or 0 if there is
// none.
func (gs *groups) Leader(id base.RangeID) (leader base.NodeID) {
	g, term := gs.lookup(id), uint64(0)
	if g == nil {
		if h := gs.world.routes.lookup(id); h != nil {
			leader = h.node.ID
		}
		return leader
	}
	for _, h := range g.hosts {
		if h == nil {
			continue
		}
		if s := h.replica.Raft.Status(); s.Role == raft.Leader && s.Term > term {
			leader, term = h.node.ID, s.Term
		}
	}
	return leader
}

// TakeLeaderChanges returns the ranges whose leader has changed since the last call.
func (gs *groups) TakeLeaderChanges() []base.RangeID {
	list := gs.leaderChanges
	gs.leaderChanges = nil
	for _, id := range list {
		gs.byRange[id].leaderChanged = false
	}
	return list
}

// markActive records that g's leader may have an unfinished transaction, because it is new or has
// committed an entry.
func (gs *groups) markActive(g *group) {
	if !g.isActive {
		g.isActive, gs.active = true, append(gs.active, g.Range)
	}
}

// leadersWithUnfinished returns the serving leaders that have an unfinished transaction, in range
// order. Its cost does not depend on the number of idle ranges.
func (gs *groups) leadersWithUnfinished() (leaders []*host) {
	slices.Sort(gs.active)
	kept := gs.active[:0]
	for _, id := range gs.active {
		g, h := gs.byRange[id], gs.world.routes.lookup(id)
		g.isActive = h != nil && h.replica != nil && h.participant.HasUnfinished()
		if g.isActive {
			kept, leaders = append(kept, id), append(leaders, h)
		}
	}
	gs.active = kept
	return leaders
}

// Quorum returns a majority of a group's voters that are up and in the same partition, or nil if
// there is none.
func (gs *groups) Quorum(id base.RangeID) []base.NodeID {
	w := gs.world
	voters := gs.byRange[id].Members.Voters
	for _, voter := range voters {
		reachable := slices.DeleteFunc(slices.Clone(voters), func(n base.NodeID) bool {
			return w.Nodes[n].State != Up || w.Sim.Partitioned(voter, n)
		})
		if 2*len(reachable) > len(voters) {
			return reachable
		}
	}
	return nil
}

// Voters returns the voters of a group, including one that is being added. A configuration applies
// as soon as it is in a log, even if it then cannot commit (rule Q11).
func (gs *groups) Voters(id base.RangeID) []base.NodeID {
	committed := gs.Group(id).Members.Voters
	for _, voter := range committed {
		if r, _ := gs.Replica(id, voter); r != nil && len(r.Raft.Members().Voters) > len(committed) {
			return r.Raft.Members().Voters
		}
	}
	return committed
}

// MissingVoters returns the voters of a range that are down, if the others are too few for a
// quorum. Otherwise, and for an unreplicated range, it returns nil.
func (gs *groups) MissingVoters(id base.RangeID) []base.NodeID {
	if gs.Group(id) == nil {
		return nil
	}
	voters := gs.Voters(id)
	down := slices.DeleteFunc(slices.Sorted(slices.Values(voters)), func(n base.NodeID) bool {
		return gs.world.Nodes[n].State == Up
	})
	if 2*len(down) < len(voters) {
		return nil
	}
	return down
}

// SetAwaitingInquiries records whether a statement is waiting for the nodes' inquiries to be
// answered.
func (gs *groups) SetAwaitingInquiries(awaiting bool) { gs.awaitingInquiries = awaiting }

// awaitsLeader reports whether g has no leader but can elect one, and that leader will have
// unfinished transactions to resolve or requests to answer.
func (gs *groups) awaitsLeader(g *group) bool {
	w := gs.world
	if g == nil || w.routes.lookup(g.Range) != nil || gs.Quorum(g.Range) == nil {
		return false
	}
	if r := gs.CommittedState(g.Range); r != nil && r.HasUnfinished() {
		return true
	}
	waits := func(t *Txn) bool { return slices.Contains(t.PendingRanges(), g.Range) }
	return slices.ContainsFunc(w.Nodes[1:], func(n *Node) bool {
		return slices.ContainsFunc(n.Coordinators(), waits)
	})
}

// anyAwaitsLeader reports whether awaitsLeader is true for any group.
func (gs *groups) anyAwaitsLeader() bool { return slices.ContainsFunc(gs.byRange, gs.awaitsLeader) }

// PreCampaign makes the replica of range id on node at start an election now.
func (gs *groups) PreCampaign(id base.RangeID, at base.NodeID) {
	w := gs.world
	h := w.Nodes[at].replicaOf(id)
	h.deferStep(h.replica.Raft.PreCampaign)
	w.exec.runDeferred()
}

// TopologyChanged notifies all Raft groups of a crash or a network change that happened outside an
// event.
func (gs *groups) TopologyChanged() {
	gs.notifyAll()
	gs.world.exec.runDeferred()
}

// FaultsChanged makes every leader react to a link that drops messages (rule Q4), and to a change
// in the state of a disk (rule Q13).
func (gs *groups) FaultsChanged() {
	if gs.world.Shared.Settings.PaperRaft { // the followers react too
		gs.notifyAll()
	}
	for _, n := range gs.world.Nodes[1:] {
		for _, h := range n.replicas {
			if r := h.replica.Raft; r.IsLeader() {
				h.deferStep(func(*effect.List) { r.UpdateLinks() })
			}
		}
	}
	gs.world.exec.runDeferred()
}

func (gs *groups) notifyAll() {
	for _, g := range gs.byRange {
		if g != nil {
			gs.notify(g)
		}
	}
}

// notify schedules the replicas of g to update their timers (rule Q12), and the admin operations to
// advance.
func (gs *groups) notify(g *group) {
	w := gs.world
	if g.notifyPending {
		return
	}
	g.notifyPending = true
	w.exec.deferTask(func() {
		g.notifyPending = false
		for _, h := range g.hosts {
			if h != nil {
				h.deferStep(h.replica.HandleGroupChange)
			}
		}
		w.adminOps.advanceAll()
	})
}

// messageLost is called for every lost message. If it was a Raft message, the next heartbeat
// matters, so the group updates its timers.
func (gs *groups) messageLost(m msg.Message) {
	gs.world.Counters.LostMessages++
	if _, ok := m.(raft.Message); ok {
		gs.notify(gs.byRange[m.Head().Range.Range])
	}
}
