package admin

import (
	"slices"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
)

// This file remembers why a crash point has not fired, for the advice on a RECOVER that finds its node up.

// MissedCommit is a commit that has not reached a crash point. It has the facts of a warning.Miss.
type MissedCommit struct {
	Place           stmt.Place
	Reason          string
	Setting         string
	NeedsNewCluster bool
	// NodesInRole has the nodes that had the role of the point, with the coordinator last. It is nil if the node
	// of the crash point is among them, or if the commit has the point on no node.
	NodesInRole []string

	numParticipants int
}

// MissedCrash is a crash point that is still armed on a node that is up.
type MissedCrash struct {
	Node, Point string
	// Place is that of the KILL, and KillNodes has all nodes on which that has armed the point.
	Place     stmt.Place
	KillNodes []string
	// The KILL waits for the node to reach the point NumNeeded times, and it has done so NumReached times.
	NumNeeded, NumReached int
	// Commit is zero if no commit since the KILL explains the miss.
	Commit MissedCommit
	// OtherNode is a node that could crash at the point in Commit instead, or "".
	OtherNode string
}

// armedByKill returns the armed crash points that have an entry in a.crashPoints. The model checker arms others
// without a statement.
func (a *Admin) armedByKill() []engine.ArmedCrashPointView {
	return slices.DeleteFunc(a.cluster.ArmedCrashPoints(), func(armed engine.ArmedCrashPointView) bool {
		return armed.Number > len(a.crashPoints)
	})
}

// recordMisses records the commit with result r in each armed crash point that it cannot have reached. It keeps an
// earlier commit that had as many participants, because a script is about its widest commit.
func (a *Admin) recordMisses(r *result.Result, coordinator string) {
	if len(a.crashPoints) == 0 {
		return
	}
	for _, armed := range a.armedByKill() {
		recorded := &a.crashPoints[armed.Number-1].missedBy
		if len(r.Participants) <= recorded.numParticipants {
			continue
		}
		t := warning.Trigger{Node: armed.Node, Point: armed.Point}
		miss := a.checkPoint(t, r, coordinator)
		if miss.Reason == "" {
			miss = a.checkParticipant(t, r)
		}
		if miss.Reason == "" {
			continue
		}
		*recorded = MissedCommit{
			Place: stmt.Place{File: r.File, Line: r.Line}, Reason: miss.Reason,
			Setting: miss.Setting, NeedsNewCluster: miss.NeedsNewCluster, numParticipants: len(r.Participants),
		}
		if nodes := a.nodesInRole(armed.Point, r, coordinator); !slices.Contains(nodes, armed.Node) {
			recorded.NodesInRole = nodes
		}
	}
}

// nodesInRole returns the nodes that had the role of a point in the commit with result r. The coordinator is last,
// because its crash would hide what a participant's crash does. It returns nil if no setting gives the commit
// that point.
func (a *Admin) nodesInRole(name string, r *result.Result, coordinator string) (nodes []string) {
	point := crashpoint.Lookup(name).Describe()
	switch {
	case point.Protocol == crashpoint.OnePhase && r.Phases != 1:
	case point.Protocol == crashpoint.ThreePhase && a.replicated:
	case point.Role == crashpoint.Coordinator:
		nodes = []string{coordinator}
	case point.Role == crashpoint.Participant:
		for _, p := range r.Participants {
			if p.Node != coordinator {
				nodes = append(nodes, p.Node)
			}
		}
		if len(nodes) < len(r.Participants) {
			nodes = append(nodes, coordinator)
		}
	}
	return nodes
}

// MissedCrashOf returns the first crash point that is still armed on one of the nodes of a RECOVER, if that node is up.
func (a *Admin) MissedCrashOf(recovered []string) (_ MissedCrash, exists bool) {
	if len(a.crashPoints) == 0 {
		return MissedCrash{}, false
	}
	down := a.downNodes()
	for _, armed := range a.armedByKill() {
		if !slices.Contains(recovered, armed.Node) || slices.Contains(down, armed.Node) {
			continue
		}
		p := a.crashPoints[armed.Number-1]
		m := MissedCrash{
			Node: armed.Node, Point: armed.Point, Place: p.at, KillNodes: a.nodesArmedWith(p),
			NumNeeded: p.count, NumReached: p.count - armed.Count, Commit: p.missedBy,
		}
		taken := slices.Concat(m.KillNodes, recovered, down)
		isFree := func(node string) bool { return !slices.Contains(taken, node) }
		if i := slices.IndexFunc(m.Commit.NodesInRole, isFree); i >= 0 {
			m.OtherNode = m.Commit.NodesInRole[i]
		}
		return m, true
	}
	return MissedCrash{}, false
}

// nodesArmedWith returns the nodes on which the KILL of p has armed its point.
func (a *Admin) nodesArmedWith(p crashPoint) (nodes []string) {
	for _, other := range a.crashPoints {
		if other.at == p.at && other.statement == p.statement && !slices.Contains(nodes, other.node) {
			nodes = append(nodes, other.node)
		}
	}
	return nodes
}
