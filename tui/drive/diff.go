package drive

import (
	"slices"

	"conclave/tui/internal/detail"
	"conclave/tui/scene"
)

// markChanges sets the Changed flags of s by comparing it with the scene before the last action.
// If before is nil, as for a new cluster, nothing is marked.
func markChanges(s, before *scene.Scene) {
	if before == nil {
		return
	}
	markReplicas(s, before)
	for i := range s.Nodes {
		n := &s.Nodes[i]
		old := find(before.Nodes, func(o scene.Node) bool { return o.Name == n.Name })
		if old.Name != "" {
			markNode(n, &old)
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
		isNewSession := old.Name == ""
		now.Changed = isNewSession || hasNewResult
	}
}

// markPhases marks the phases of the subject that are new on a node. If the two scenes have
// different subjects, their phases cannot be compared, and it marks none.
func markPhases(s, before *scene.Scene, node string) {
	phases := detail.FactsOf(&s.Step).Nodes[node].Phases
	oldPhases := detail.FactsOf(&before.Step).Nodes[node].Phases
	for i := range phases {
		now := &phases[i]
		hadPhase := slices.ContainsFunc(oldPhases, func(old detail.RolePhase) bool {
			return old.Role == now.Role && old.State == now.State && old.HasVoted == now.HasVoted
		})
		now.Changed = s.Step.Subject == before.Step.Subject && !hadPhase
	}
}

func markNode(n, before *scene.Node) {
	// A scene has the values of a node's own clock only if Shown is set.
	clock, old := &n.Clock, &before.Clock
	wasAdjusted := old.Shown && (clock.Offset != old.Offset || clock.Rate != old.Rate)
	// Jumped is the reading of a hybrid logical clock while a message's timestamp has put it ahead
	// of its physical clock. Without a message, it grows only by logical ticks.
	hasJumpedFurther := clock.Jumped-old.Jumped > minClockJump
	clock.Changed = wasAdjusted || hasJumpedFurther
	n.Changed = n.State != before.State || clock.Changed
	for i := range n.Roles {
		now := &n.Roles[i]
		now.Changed = !slices.ContainsFunc(before.Roles, func(old scene.Role) bool {
			// Compare all other fields.
			old.Changed = now.Changed
			return old == *now
		})
		n.Changed = n.Changed || now.Changed
	}
	for i := range n.Keys {
		now := &n.Keys[i]
		k := slices.IndexFunc(before.Keys, func(o scene.Key) bool { return o.Name == now.Name })
		if k < 0 {
			// The key is newly listed. If it has no data, that is only because it has come into
			// focus.
			now.Changed = len(now.Versions) > 0 || now.Intent != nil
		} else {
			now.Changed = !sameKey(now, &before.Keys[k])
		}
		n.Changed = n.Changed || now.Changed
	}
	for i := range n.Locks {
		now := &n.Locks[i]
		now.Changed = !slices.ContainsFunc(before.Locks, func(old scene.Lock) bool {
			return old.Key == now.Key && old.Holder == now.Holder && old.Mode == now.Mode &&
				slices.Equal(old.Waiters, now.Waiters)
		})
		n.Changed = n.Changed || now.Changed
	}
	for i := range n.Log {
		now := &n.Log[i]
		now.Changed = !slices.ContainsFunc(before.Log, func(old scene.Record) bool {
			return old.LSN == now.LSN && old.Type == now.Type && old.Synced == now.Synced &&
				old.Lost == now.Lost
		})
		n.Changed = n.Changed || now.Changed
	}
}

func sameKey(a, b *scene.Key) bool {
	bothHaveIntents := a.Intent != nil && b.Intent != nil
	sameIntent := a.Intent == b.Intent || (bothHaveIntents && *a.Intent == *b.Intent)
	return sameIntent && slices.Equal(a.Versions, b.Versions)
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
