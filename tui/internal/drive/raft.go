package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/rafttable"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// This file describes the Raft groups for the cards, the alarms and the Raft view, and runs their
// elections. In an engine.GroupView, Copies are the replicas, Majority is the live voters that
// reach each other (empty if they are no quorum), Leader and Term are those of the latest leader to
// have committed an entry, and Serves means that it is up and has not stepped down. A replica's
// Committed is its commit index, and Last the index of its last entry.

func (b *sceneBuilder) raftGroups() (groups []scene.Group) {
	for _, v := range replicatedGroups(b.c) {
		g := scene.Group{Name: v.Range}
		g.Keys, _ = formatSpan(v.From, v.To)
		for _, c := range v.Copies {
			g.Term = max(g.Term, c.Term)
			if c.Role == view.RoleLeader && c.Term < v.Term {
				c.Role = scene.StaleLeader
			} else if c.Role == view.RoleCandidate && b.isPreCandidate(&v, c.Node) {
				c.Role = view.RolePreCandidate
			}
			g.Copies = append(g.Copies, scene.Copy{
				Node: c.Node, Role: c.Role, Term: c.Term,
				Committed: c.Committed, Ahead: c.Last - min(c.Committed, c.Last),
			})
		}
		if len(v.Majority) == 0 {
			g.Tone = diagram.Bad
		} else if needsElection(v) || isMoving(&v) {
			g.Tone = diagram.Doubt
		}
		groups = append(groups, g)
	}
	return groups
}

// currentLeaders returns, for each replicated range, the running leader that has no successor, or "".
func currentLeaders(c *engine.Cluster) map[string]string {
	leaders := map[string]string{}
	for _, g := range replicatedGroups(c) {
		leader, term := "", g.Term
		for _, replica := range g.Copies {
			if replica.Role == view.RoleLeader && replica.Term >= term {
				leader = replica.Node
				term = replica.Term
			}
		}
		leaders[g.Range] = leader
	}
	return leaders
}

// raftReplicas returns the replicas of a group, in more detail than g has.
func (b *sceneBuilder) raftReplicas(g *engine.GroupView) []view.RaftReplica {
	const numEntries = 1
	isOfGroup := func(r engine.RaftView) bool { return r.Range == g.Range }
	return find(b.c.RaftViews(g.From, numEntries), isOfGroup).Replicas
}

// hasLease reports whether a leader of a group can still serve reads without a quorum.
func (b *sceneBuilder) hasLease(g *engine.GroupView) bool {
	return slices.ContainsFunc(b.raftReplicas(g), func(r view.RaftReplica) bool { return r.Lease > 0 })
}

// isPreCandidate reports whether a node's replica is in the PreVote phase. A GroupView reports such
// a replica as a candidate.
func (b *sceneBuilder) isPreCandidate(g *engine.GroupView, node string) bool {
	return slices.ContainsFunc(b.raftReplicas(g), func(r view.RaftReplica) bool {
		return r.Node == node && r.Role == view.RolePreCandidate
	})
}

// addRaftAlarms adds an alarm for each group that moves a replica, or is in focus and lacks a
// quorum or a leader. The first violation of one of Raft's properties comes before them.
func (b *sceneBuilder) addRaftAlarms(list *alarmList) {
	if found := b.c.Tooling().RaftAnomalies(); found != nil {
		list.add(diagram.Bad, "%s is violated: %s", found[0].Name, strings.Join(found[0].Words, ", and "))
	}
	for _, g := range replicatedGroups(b.c) {
		switch {
		case !isMoving(&g) && !b.isRangeInFocus(g.Range):
		case len(g.Majority) == 0 && b.hasLease(&g):
			list.add(diagram.Bad, "%s has no quorum: no writes, and reads only until its lease ends", g.Range)
		case len(g.Majority) == 0:
			list.add(diagram.Bad, "%s has no quorum: its keys cannot be read or written", g.Range)
		case needsElection(g) && b.c.Tooling().IsClockHeld():
			list.add(diagram.Doubt, "%s has no leader, and the clock is held until LEAD or RUN", g.Range)
		case needsElection(g):
			list.add(diagram.Doubt, "%s", describeElection(&g))
		case isMoving(&g):
			list.addMove(&g)
		}
	}
}

// isRangeInFocus reports whether the latest step is about the named range, or about none in
// particular. A Raft view is about its own range only.
func (b *sceneBuilder) isRangeInFocus(name string) bool {
	shown := b.driver.currentView()
	switch shown {
	case viewNodes, viewSaga, viewTimeline:
		return len(b.focus.Ranges) == 0 || slices.Contains(b.focus.Ranges, name)
	default:
		// The Raft view of a range has that range's name.
		return shown == name
	}
}

// needsElection reports whether a group needs a new leader and has a quorum to elect one.
func needsElection(g engine.GroupView) bool {
	return len(g.Majority) > 0 && !(g.Serves && slices.Contains(g.Majority, g.Leader))
}

// Electing reports whether a Raft group is about to elect a leader. It also reports true while a
// heartbeat is in flight, because that is how the other replicas learn of a new leader. After
// LOGS, the election waits for the user.
func (d *Driver) Electing() bool {
	c := d.sess.Cluster()
	if c.Tooling().IsClockHeld() {
		return false
	}
	isHeartbeat := func(m engine.MessageView) bool { return m.Kind == view.MsgHeartbeat }
	return slices.ContainsFunc(c.Groups(), needsElection) ||
		slices.ContainsFunc(c.Messages(), isHeartbeat)
}

var fireTimer = lang.Statement{Node: lang.StepTimer{}}

// runElection fires timers until the pending elections have ended.
func (d *Driver) runElection() {
	// A fault may keep an election from ever ending.
	const maxTimers = 200
	d.pushUndoAtStepStart()
	for range maxTimers {
		d.execute(fireTimer, standaloneStmt)
		if !d.Electing() || d.atBreakpoint() || d.interrupted.Load() {
			break
		}
	}
}

// stepElection fires the next timer, and leaves the events that follow from it to later steps.
func (d *Driver) stepElection() {
	d.pushUndoAtStepStart()
	if d.runsEventsAutomatically() {
		d.startStepwise(&activeStmt{st: fireTimer, kind: standaloneStmt})
	} else {
		d.execute(fireTimer, standaloneStmt)
	}
}

func describeElection(g *engine.GroupView) string {
	var candidates []string
	leader := g.Leader
	leaderState := "cannot reach a quorum"
	// A successor may have won, and not have served yet.
	for _, c := range g.Copies {
		if c.Role == view.RoleLeader && c.Term > g.Term {
			leader = c.Node
		}
	}
	for _, c := range g.Copies {
		inQuorum := slices.Contains(g.Majority, c.Node)
		switch {
		case c.Role == view.RoleLeader && inQuorum && c.Committed == c.Last:
			// Only a read lease can delay it now.
			return fmt.Sprintf("%s won term %d of %s: it waits for the old leader's lease",
				c.Node, c.Term, g.Range)
		case c.Role == view.RoleLeader && inQuorum:
			return fmt.Sprintf("%s won term %d of %s: its no-op entry is not committed yet",
				c.Node, c.Term, g.Range)
		case c.Role == view.RoleCandidate && inQuorum:
			candidates = append(candidates, c.Node)
		case c.Node == leader && c.Role == view.RoleDown:
			leaderState = "is down"
		case c.Node == leader && inQuorum:
			leaderState = "stepped down"
		}
	}
	if candidates != nil {
		return g.Range + " has no leader: " + phrase.Who(candidates, "campaigns", "campaign")
	}
	if g.Term == 0 { // LOGS has staged the group
		return g.Range + " has no leader"
	}
	return fmt.Sprintf("%s's leader %s %s", g.Range, leader, leaderState)
}

// A cluster without replication moves a range by making it a Raft group, first of two replicas and
// then of one. That is a detail of the move, so the dashboard shows no Raft on such a cluster,
// apart from the snapshot and the handover. WAL and TRACE still list every record and message.

// replicatedGroups returns the Raft groups, or none if the cluster has no replication.
func replicatedGroups(c *engine.Cluster) []engine.GroupView {
	if c.Replicas() == 1 {
		return nil
	}
	return c.Groups()
}

// isRaftRecord reports whether a record is about Raft itself: a term, a no-op entry or a change of
// members.
func isRaftRecord(r *engine.RecordView) bool {
	return r.Type == view.RecordTerm || r.Type == view.RecordNoOp || r.Type == "MEMBERS"
}

// isRaftEvent reports whether a trace event is about Raft itself, and not about a transaction.
func isRaftEvent(v *engine.TraceView) bool {
	hasRaftArguments, hasTxn := v.Raft != "", v.Txn != 0
	return hasRaftArguments && !hasTxn
}

// maxRaftEntries is how many entries of each log a scene holds.
const maxRaftEntries = 64

// shownGroup returns the Raft group in the current view, or nil.
func (d *Driver) shownGroup() *engine.RaftView {
	name, c := d.currentView(), d.sess.Cluster()
	r := find(c.RangeViews(), func(r engine.RangeView) bool { return r.Range == name })
	if r.Range == "" {
		return nil
	}
	// The smallest key is "\x00", because "" would select all ranges.
	key := cmp.Or(r.From, "\x00")
	if groups := c.RaftViews(key, maxRaftEntries); len(groups) > 0 && groups[0].Range == name {
		return &groups[0]
	}
	return nil
}

// addRaftView adds the Raft view to a scene, unless another view is shown.
func (b *sceneBuilder) addRaftView(s *scene.Scene) {
	g := b.driver.shownGroup()
	cache := &b.driver.cache
	if g == nil {
		return
	}
	// An action without events, such as a caption, keeps the marks of the action before it.
	if b.actionHasEvents() {
		cache.raftViewAction = b.driver.action
	}
	b.refitRaftKeys(g)
	s.Raft = &scene.Raft{Table: rafttable.Table{Raft: *g, Now: time.Duration(b.now)}}
	s.Raft.IsOfEarlierStep = !b.actionHasEvents()
	before := cache.raftViewAction.before
	if before != nil && before.Raft != nil && before.Raft.Table.Range == g.Range {
		s.Raft.Table.Before = &before.Raft.Table.Raft
	}
	isOfGroup := func(e *engine.TraceView) bool { return e.Range == g.Range }
	for _, end := range finishedMessages(b.traceFrom(cache.raftViewAction.firstSeq), isOfGroup) {
		m := b.message(end)
		m.IsRejection = isRaftRejection(end)
		s.Raft.Finished = append(s.Raft.Finished, m)
	}
	elections := cache.derived.elections.get(g.Range, b.electionDiagrams)
	// A pinned transaction keeps its own diagram.
	if len(elections) > 0 && !b.driver.hasPinnedTxn() {
		s.Diagram = elections[len(elections)-1]
	}
}

func (b *sceneBuilder) electionDiagrams(group string) []*diagram.Diagram {
	return diagram.OfRange(b.trace, b.c.NodeNames(), group)
}

// maybeAdvanceElectionTimers lets one heartbeat interval pass, if the Raft view shows a running
// election timer and the run is waiting for time to pass. The user thus sees the timers run down
// over several steps; running the next event would jump straight to the first expiry. It reports
// whether time has passed.
func (d *Driver) maybeAdvanceElectionTimers() bool {
	c := d.sess.Cluster()
	// The driver is idle only if the script has succeeded, or if there is no script.
	isIdle := d.Ended() && d.failed == nil && !d.hasPendingEvents()
	isAtBreakpoint := c.Paused()
	// A step through a statement such as KILL must not release the clock that LOGS holds.
	isWaiting := d.active != nil && !c.Tooling().IsClockHeld()
	mayPassTime := (isIdle || isWaiting) && !isAtBreakpoint
	if !mayPassTime {
		return false
	}
	g := d.shownGroup()
	hasElectionTimer := func(r view.RaftReplica) bool { return r.Deadline != 0 }
	if g == nil || !slices.ContainsFunc(g.Replicas, hasElectionTimer) {
		return false
	}
	var st lang.Stmt = lang.Advance{By: lang.D(g.Heartbeat)}
	if isEventDue := time.Duration(c.NextEventAt()-c.Now()) <= g.Heartbeat; isEventDue {
		if !isIdle || d.Electing() {
			// The caller runs that event.
			return false
		}
		// No election is pending, so the event is an isolated replica's timer, which nothing else
		// fires.
		st = lang.StepTimer{}
	}
	// This action is a step of its own, unless it is a part of the active statement.
	if isIdle {
		d.pushUndoAtStepStart()
		d.execute(lang.Statement{Node: st}, standaloneStmt)
	} else {
		d.pushUndo()
		d.executeControl(st)
	}
	return true
}
