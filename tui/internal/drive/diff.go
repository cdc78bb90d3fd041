package drive

import (
	"slices"

	"conclave/repl/session"
	"conclave/tui/internal/scene"
)

// markChanges sets the Changed flags of s by comparing it with the scene before the last action.
// If before is nil, as for a new cluster, nothing is marked.
func (b *sceneBuilder) markChanges(s, before *scene.Scene) {
	if before == nil {
		return
	}
	markReplicas(s, before)
	for i := range s.Nodes {
		n := &s.Nodes[i]
		old := slices.IndexFunc(before.Nodes, func(o scene.Node) bool { return o.Name == n.Name })
		if old >= 0 {
			diff := cardDiff{b: b, now: cardStateOf(s, i), old: cardStateOf(before, old)}
			diff.markCard()
			markPhases(s, before, n.Name)
		} else {
			// The node has just been added.
			n.Changed = true
		}
	}
	for i := range s.Sessions {
		now := &s.Sessions[i]
		old := find(before.Sessions, func(o scene.Session) bool { return o.Name == now.Name })
		hasNewResult := old.Statement != now.Statement || old.Answer != now.Answer ||
			old.Txn != now.Txn
		isSame := func(c session.ClientView) bool { return c.Name == now.Name }
		isNewRow := old.Name == ""
		// A scene lists only the latest sessions, so an earlier one appears when another closes.
		wasOmitted := isNewRow && !now.Saga && slices.ContainsFunc(sourceOf(before).clients, isSame)
		now.Changed = (isNewRow || hasNewResult) && !wasOmitted
	}
}

// markPhases marks the phases of the subject that are new on a node. If the two scenes have
// different subjects, their phases cannot be compared, and it marks none.
func markPhases(s, before *scene.Scene, node string) {
	phases := s.Step.Facts.Nodes[node].Phases
	oldPhases := before.Step.Facts.Nodes[node].Phases
	for i := range phases {
		now := &phases[i]
		hadPhase := slices.ContainsFunc(oldPhases, func(old scene.RolePhase) bool {
			return old.Role == now.Role && old.State == now.State && old.HasVoted == now.HasVoted
		})
		now.Changed = s.Step.Subject == before.Step.Subject && !hadPhase
	}
}

func (d *cardDiff) markCard() {
	n, before := d.now.Node, d.old.Node
	// A scene has the values of a node's own clock only if Shown is set.
	clock, old := &n.Clock, &before.Clock
	wasAdjusted := old.Shown && (clock.Offset != old.Offset || clock.Rate != old.Rate)
	// Jumped is the reading of a hybrid logical clock while a message's timestamp has put it ahead
	// of its physical clock. Without a message, it grows only by logical ticks.
	hasJumpedFurther := clock.Jumped-old.Jumped > minClockJump
	clock.Changed = wasAdjusted || hasJumpedFurther
	n.Changed = n.State != before.State || clock.Changed
	for i := range n.Roles {
		n.Roles[i].Changed = d.hasRoleChanged(n.Roles[i])
		n.Changed = n.Changed || n.Roles[i].Changed
	}
	for i := range n.Keys {
		n.Keys[i].Changed = d.hasKeyChanged(i)
		n.Changed = n.Changed || n.Keys[i].Changed
	}
	for i := range n.Locks {
		n.Locks[i].Changed = d.hasLockChanged(i)
		n.Changed = n.Changed || n.Locks[i].Changed
	}
	for i := range n.Log {
		n.Log[i].Changed = d.hasRecordChanged(&n.Log[i])
		n.Changed = n.Changed || n.Log[i].Changed
	}
}

// markReplicas marks the replicas whose role or term differs from that in the scene before.
func markReplicas(s, before *scene.Scene) {
	for _, g := range s.Groups {
		oldGroup := find(before.Groups, func(o scene.Group) bool { return o.Name == g.Name })
		if isNewGroup := oldGroup.Name == ""; isNewGroup {
			continue
		}
		for i := range g.Copies {
			c := &g.Copies[i]
			old := oldGroup.On(c.Node)
			c.Changed = old == nil || old.Role != c.Role || old.Term != c.Term
		}
	}
}
