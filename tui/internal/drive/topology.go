package drive

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
)

// This file shows where things are placed: replicas that move to another node, and the two services
// that can be placed on a node, which are the timestamp oracle and the directory of ranges.

// moveStages has the stages of a move in progress.
var moveStages = []string{view.MoveSnapshot, view.MoveCatchUp, view.MoveSwitch}

// numMoveStages also counts the removal of the old replica. The engine has no such stage, because
// the move is then over.
const numMoveStages = 4

// addMove says how far the move of a replica is.
func (list *alarmList) addMove(g *engine.GroupView) {
	list.add(diagram.Doubt, "%s moves from %s to %s, stage %d of %d: %s", g.Range, g.MovesFrom,
		g.MovesTo, slices.Index(moveStages, g.MoveStage)+1, numMoveStages, g.MoveStage)
}

// addTopology adds to s.Nodes their services, their stale routes (cached entries of the directory),
// and whether they are draining, which means that REMOVE NODE is moving their ranges away.
func (b *sceneBuilder) addTopology(s *scene.Scene) {
	active := b.c.ActiveNodes()
	oracle, directory := b.c.Services()
	stale := map[string]int{}
	// Nodes cache routes only if the directory is on a node.
	if directory != "" {
		const allNodes = ""
		routes, _ := b.c.Routes(allNodes)
		for _, r := range routes {
			if r.Stale {
				stale[r.Node]++
			}
		}
	}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		n.Draining, n.StaleRoutes = !slices.Contains(active, n.Name), stale[n.Name]
		if n.Name == oracle {
			n.Services = append(n.Services, "oracle")
		}
		if n.Name == directory {
			n.Services = append(n.Services, "directory")
		}
	}
}

// addServiceAlarms adds an alarm for each service whose node is down.
func addServiceAlarms(list *alarmList, nodes []scene.Node) {
	for i := range nodes {
		for _, service := range nodes[i].Services {
			if nodes[i].State == view.NodeDown {
				list.add(diagram.Bad, "the %s is down with %s", service, nodes[i].Name)
			}
		}
	}
}

// isMoving reports whether a Raft group is moving one of its replicas to another node.
func isMoving(g *engine.GroupView) bool { return g.MovesTo != "" }

func replicaMoves(c *engine.Cluster) []engine.GroupView {
	return slices.DeleteFunc(c.Groups(), func(g engine.GroupView) bool { return !isMoving(&g) })
}

// addReplicaMoveAlarms adds alarms for the moves that the last action has completed, and for those
// in progress on a cluster without replication, which forms a Raft group only to move a range, and
// which addRaftAlarms ignores.
func (b *sceneBuilder) addReplicaMoveAlarms(list *alarmList) {
	*list = append(*list, b.completedMoves()...)
	for _, g := range slices.Backward(b.c.Groups()) {
		if isMoving(&g) && b.c.Replicas() == 1 {
			list.addMove(&g)
		}
	}
}

// completedMoves announces the moves that the last action has completed.
func (b *sceneBuilder) completedMoves() (list alarmList) {
	if len(b.driver.replicaMovesBefore) == 0 {
		return nil
	}
	groups := b.c.Groups()
	for _, old := range slices.Backward(b.driver.replicaMovesBefore) {
		g := find(groups, func(g engine.GroupView) bool { return g.Range == old.Range })
		rangeExists := g.Range != ""
		// The next move may have begun already.
		hasEnded := rangeExists && g.MovesFrom != old.MovesFrom
		isOldReplica := func(r engine.ReplicaView) bool { return r.Node == old.MovesFrom }
		// If the old replica is still there, the move has failed.
		if hasEnded && !slices.ContainsFunc(g.Copies, isOldReplica) {
			list.add(diagram.Good, "%s has moved from %s to %s, stage %d of %d: old replica removed",
				old.Range, old.MovesFrom, old.MovesTo, numMoveStages, numMoveStages)
		}
	}
	return list
}
