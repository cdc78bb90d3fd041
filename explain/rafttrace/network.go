package rafttrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// network has the faults that are in effect at one moment of a trace. It is never modified, so an event can keep it.
type network struct {
	down  []string
	sides view.List[view.List[string]]
	// dropping has the links with a DROP since the last HEAL. The trace does not show when one is used up.
	dropping []view.Link
}

// after returns the network after a fault or its repair.
func (n network) after(v *engine.TraceView) network {
	switch v.Event {
	case view.EventCrash:
		n.down = append(slices.Clip(n.down), v.Node)
	case view.EventRecover:
		n.down = slices.DeleteFunc(slices.Clone(n.down), func(node string) bool { return node == v.Node })
	case view.EventPartition:
		n.sides = v.Payload.Sides
	case view.EventDrop:
		n.dropping = append(slices.Clip(n.dropping), v.Payload.Link)
	case view.EventHeal:
		return network{down: n.down}
	}
	return n
}

// connects reports whether two nodes are sure to get each other's messages.
func (n network) connects(a, b string) bool {
	isDown := slices.Contains(n.down, a) || slices.Contains(n.down, b)
	isSeparating := func(side view.List[string]) bool {
		return slices.Contains(view.Items(side), a) != slices.Contains(view.Items(side), b)
	}
	isBetween := func(l view.Link) bool { return (l.From == a && l.To == b) || (l.From == b && l.To == a) }
	return !isDown && !slices.ContainsFunc(view.Items(n.sides), isSeparating) && !slices.ContainsFunc(n.dropping, isBetween)
}

// hasMajorityWithout reports whether a leader reaches a majority of a group that does not include a candidate.
func (n network) hasMajorityWithout(g *view.Raft, leader, candidate string) bool {
	numReached := 0
	for _, r := range g.Replicas {
		if !r.IsLearner && r.Node != candidate && n.connects(leader, r.Node) {
			numReached++
		}
	}
	return numReached >= g.Quorum
}
