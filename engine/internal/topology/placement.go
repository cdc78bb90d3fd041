package topology

import (
	"cmp"
	"slices"
	"sort"

	"conclave/engine/internal/base"
	"conclave/engine/view"
)

// placement indexes the replicas of all ranges by node.
type placement struct {
	ranges []rangePlacement // indexed by range
	nodes  [base.MaxNodes + 1]nodePlacement
	moving rangeSet // the ranges in which a move is in progress
}

// rangePlacement says where a range is.
type rangePlacement struct {
	holders  []base.NodeID // its voters, and the source and the target of a move in progress
	leader   base.NodeID
	isMoving bool
}

// nodePlacement lists the ranges of which a node holds a replica.
type nodePlacement struct{ led, followed rangeSet }

func (n *nodePlacement) replicas() int { return len(n.led) + len(n.followed) }

// rangeSet is a sorted set of ranges.
type rangeSet []base.RangeID

func (s *rangeSet) set(id base.RangeID, isMember bool) {
	switch i, found := slices.BinarySearch(*s, id); {
	case isMember && !found:
		*s = slices.Insert(*s, i, id)
	case !isMember && found && i == 0: // the usual case, which need not shift the others
		*s = (*s)[1:]
	case !isMember && found:
		*s = slices.Delete(*s, i, i+1)
	}
}

// step is a MOVE or a LEAD.
type step struct {
	action         string // view.ActionMove or view.ActionLead
	id             base.RangeID
	source, target base.NodeID
}

// set records where a range is now.
func (p *placement) set(id base.RangeID, now rangePlacement) {
	for int(id) >= len(p.ranges) {
		p.ranges = append(p.ranges, rangePlacement{})
	}
	for _, n := range slices.Concat(p.ranges[id].holders, now.holders) {
		holds := slices.Contains(now.holders, n)
		p.nodes[n].led.set(id, holds && n == now.leader)
		p.nodes[n].followed.set(id, holds && n != now.leader)
	}
	p.ranges[id] = now
	p.moving.set(id, now.isMoving)
}

func (p *placement) holds(n base.NodeID, id base.RangeID) bool {
	return slices.Contains(p.ranges[id].holders, n)
}

func (p *placement) byReplicas(a, b base.NodeID) int {
	return cmp.Compare(p.nodes[a].replicas(), p.nodes[b].replicas())
}

func (p *placement) byLeaders(a, b base.NodeID) int {
	return cmp.Compare(len(p.nodes[a].led), len(p.nodes[b].led))
}

// nextMove returns the move that evens out the replicas of the given nodes, which are in order
// (rule N2 in protocol.md). ok is false if no two differ by more than one.
func (p *placement) nextMove(nodes []base.NodeID) (s step, ok bool) {
	if len(nodes) == 0 {
		return s, false
	}
	source, target := slices.MaxFunc(nodes, p.byReplicas), slices.MinFunc(nodes, p.byReplicas)
	from := &p.nodes[source]
	if from.replicas() < p.nodes[target].replicas()+2 {
		return s, false
	}
	// Moving a follower leaves the leader and its locks in place.
	for _, candidates := range []rangeSet{from.followed, from.led} {
		for _, id := range candidates {
			if !p.holds(target, id) {
				return step{view.ActionMove, id, source, target}, true
			}
		}
	}
	return s, false
}

// nextLead returns the leadership transfer that evens out the leaders of the given nodes (rule N2).
// ok is false if no voter leads at least two ranges fewer than its leader.
func (p *placement) nextLead(nodes []base.NodeID) (s step, ok bool) {
	busiestFirst := slices.Clone(nodes)
	sort.SliceStable(busiestFirst, func(i, j int) bool {
		return p.byLeaders(busiestFirst[j], busiestFirst[i]) < 0
	})
	leads := func(n base.NodeID) int { return len(p.nodes[n].led) }
	for _, source := range busiestFirst {
		if leads(source) < leads(busiestFirst[len(nodes)-1])+2 {
			break
		}
		for _, id := range p.nodes[source].led {
			target := source
			for _, n := range p.ranges[id].holders {
				_, isCandidate := slices.BinarySearch(nodes, n)
				if isCandidate && cmp.Or(p.byLeaders(n, target), cmp.Compare(n, target)) < 0 {
					target = n
				}
			}
			if leads(source) >= leads(target)+2 {
				return step{view.ActionLead, id, source, target}, true
			}
		}
	}
	return s, false
}

// nextDrain returns the move of source's lowest range to the emptiest of nodes that lacks it. The
// target is 0 if there is no such node. ok is false if source has no replica.
func (p *placement) nextDrain(source base.NodeID, nodes []base.NodeID) (s step, ok bool) {
	s = step{action: view.ActionMove, source: source}
	for _, ids := range []rangeSet{p.nodes[source].led, p.nodes[source].followed} {
		if len(ids) > 0 && (s.id == 0 || ids[0] < s.id) {
			s.id = ids[0]
		}
	}
	if s.id == 0 {
		return s, false
	}
	for _, n := range nodes {
		if !p.holds(n, s.id) && (s.target == 0 || p.byReplicas(n, s.target) < 0) {
			s.target = n
		}
	}
	return s, true
}
