package drive

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/diagram"
	"conclave/tui/scene"
)

// stageRemoved follows the engine's stages of a move. It is shown for the action that ends it.
const stageRemoved = "old replica removed"

var moveStages = []string{view.MoveSnapshot, view.MoveCatchUp, view.MoveSwitch, stageRemoved}

// describeMove says how far the move of a replica is.
func describeMove(group, from, to, stage string) string {
	return fmt.Sprintf("%s moves from %s to %s, stage %d of %d: %s", group, from, to,
		slices.Index(moveStages, stage)+1, len(moveStages), stage)
}

// addTopology adds the draining nodes, the placed services, the stale routes, and the moves that
// the last action has ended.
func (b *sceneBuilder) addTopology(s *scene.Scene) {
	active := b.c.ActiveNodes()
	oracle, directory := b.c.Services()
	stale := map[string]int{}
	if directory != "" {
		routes, _ := b.c.Routes("")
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
			b.addService(n, "oracle")
		}
		if n.Name == directory {
			b.addService(n, "directory")
		}
	}
	b.addMoves()
}

// addService lists a service on its node's card. If the node is down, an alarm says so.
func (b *sceneBuilder) addService(n *scene.Node, service string) {
	n.Services = append(n.Services, service)
	if n.State == view.NodeDown {
		text := fmt.Sprintf("the %s is down with %s", service, n.Name)
		b.raftAlarms = append(b.raftAlarms, scene.Alarm{Words: text, Tone: diagram.Bad})
	}
}

// addMoves adds the alarms for moves that groupAlarm leaves out: those of unreplicated ranges, and
// those that the last action has ended.
func (b *sceneBuilder) addMoves() {
	add := func(g *engine.GroupView, stage string, tone diagram.Tone) {
		text := describeMove(g.Range, g.MovesFrom, g.MovesTo, stage)
		b.raftAlarms = slices.Insert(b.raftAlarms, 0, scene.Alarm{Words: text, Tone: tone})
	}
	groups := b.c.Groups()
	b.driver.cache.moves = nil
	for _, g := range groups {
		if g.MovesTo != "" {
			b.driver.cache.moves = append(b.driver.cache.moves, g)
		}
		if g.MovesTo != "" && b.c.Replicas() == 1 {
			add(&g, g.MoveStage, diagram.Doubt)
		}
	}
	for _, old := range b.driver.cache.movesBefore {
		isSource := func(r engine.ReplicaView) bool { return r.Node == old.MovesFrom }
		if slices.ContainsFunc(groups, func(g engine.GroupView) bool {
			return g.Range == old.Range && g.MovesFrom != old.MovesFrom &&
				!slices.ContainsFunc(g.Copies, isSource)
		}) {
			add(&old, stageRemoved, diagram.Good)
		}
	}
}
