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

// moveAlarm says how far the move of a replica is.
func moveAlarm(g *engine.GroupView, stage string, tone diagram.Tone) scene.Alarm {
	text := fmt.Sprintf("%s moves from %s to %s, stage %d of %d: %s", g.Range, g.MovesFrom, g.MovesTo,
		slices.Index(moveStages, stage)+1, len(moveStages), stage)
	return scene.Alarm{Words: text, Tone: tone}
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

// movingGroups returns the groups in which a replica is moving.
func movingGroups(groups []engine.GroupView) (moving []engine.GroupView) {
	for _, g := range groups {
		if g.MovesTo != "" {
			moving = append(moving, g)
		}
	}
	return moving
}

// addMoves adds the alarms for moves that raftGroups leaves out: those of unreplicated ranges, and
// those that the last action has ended.
func (b *sceneBuilder) addMoves() {
	groups := b.c.Groups()
	b.driver.cache.moving = movingGroups(groups)
	for _, g := range b.driver.cache.moving {
		if b.c.Replicas() == 1 {
			b.raftAlarms = slices.Insert(b.raftAlarms, 0, moveAlarm(&g, g.MoveStage, diagram.Doubt))
		}
	}
	for _, old := range b.driver.movingBefore {
		g := find(groups, func(g engine.GroupView) bool { return g.Range == old.Range })
		hasSource := slices.ContainsFunc(g.Copies, func(r engine.ReplicaView) bool { return r.Node == old.MovesFrom })
		if g.Range != "" && g.MovesFrom != old.MovesFrom && !hasSource {
			b.raftAlarms = slices.Insert(b.raftAlarms, 0, moveAlarm(&old, stageRemoved, diagram.Good))
		}
	}
}
