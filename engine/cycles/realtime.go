package cycles

import "slices"

// family restricts the edges of a cycle, apart from its closing real-time edge. It returns the
// state that an edge leads to, or -1 if the edge is not allowed. A state is twice a transaction's
// index, plus one bit about the path to it; see components.go.
type family func(state int32, e *Edge) int32

// families are ordered from most to least severe: G0, G1c, G-single, any. In the third, the low bit
// of the state records whether the path already has an anti-dependency.
var families = []family{
	func(_ int32, e *Edge) int32 { return onlyIf(e.Kind == WW, 2*e.To) },
	func(_ int32, e *Edge) int32 { return onlyIf(!e.Kind.isAnti(), 2*e.To) },
	func(state int32, e *Edge) int32 {
		if e.Kind.isAnti() {
			return onlyIf(state&1 == 0, 2*e.To+1)
		}
		return 2*e.To + state&1
	},
	func(_ int32, e *Edge) int32 { return e.target() },
}

func onlyIf(allowed bool, state int32) int32 {
	if allowed {
		return state
	}
	return -1
}

// Past finds real-time cycles, which violate strict serializability: for each anomaly, the shortest
// cycle that a Before edge closes. began and ended hold each transaction's start and end time; one
// that never ended must have the largest end time. Names implied by a cycle in known, or by another
// result, are omitted. The graph's rule must be the same for all transactions.
func (g *Graph) Past(began, ended []int32, known []Cycle) (all []Cycle) {
	if g.shortestRealTime(g.next, began, ended) == nil {
		return nil // no family has a cycle
	}
	for _, next := range families {
		cycle := g.shortestRealTime(func(state int32, e *Edge) int32 {
			return onlyIf(g.canFollow(state, e.Kind), next(state, e))
		}, began, ended)
		if cycle == nil {
			continue
		}
		name := nameOf(cycle)
		implied := func(c Cycle) bool { return implies(c.Name, name) }
		if !slices.ContainsFunc(known, implied) && !slices.ContainsFunc(all, implied) {
			all = append(all, Cycle{name, cycle})
		}
	}
	return all
}

// implies reports whether the anomaly name is a special case of the anomaly other.
func implies(name, other string) bool {
	withoutAnti, withAnti := []string{G0, G1c}, []string{GSingle, GNonadjacent, G2Item, G2}
	for _, names := range [][]string{withoutAnti, withAnti} {
		if i := slices.Index(names, name); i >= 0 && slices.Index(names, other) >= i {
			return true
		}
	}
	return false
}

// nameOf classifies a cycle.
func nameOf(cycle []Edge) string {
	numAnti, adjacent, hasRange, hasWR := 0, false, false, false
	for i, e := range cycle {
		hasWR = hasWR || e.Kind == WR
		hasRange = hasRange || e.Kind == RWRange
		if e.Kind.isAnti() {
			numAnti++
			adjacent = adjacent || cycle[(i+1)%len(cycle)].Kind.isAnti()
		}
	}
	switch {
	case numAnti == 0 && !hasWR:
		return G0
	case numAnti == 0:
		return G1c
	case numAnti == 1:
		return GSingle
	case !adjacent:
		return GNonadjacent
	case hasRange:
		return G2
	}
	return G2Item
}

// shortestRealTime returns the shortest real-time cycle of a family, or nil.
func (g *Graph) shortestRealTime(next family, began, ended []int32) []Edge {
	for i := range g.edges { // fast path: most such cycles have two edges
		if e := &g.edges[i]; ended[e.To] < began[e.From] && next(2*e.From, e) >= 0 {
			return []Edge{*e, {From: e.To, To: e.From, Kind: Before}}
		}
	}
	// earliestEnd is, for each state, the earliest end time among the transactions that it reaches.
	earliestEnd := make([]int32, 2*g.txns())
	g.tarjan(next, func(states []int32) {
		first := ended[states[0]/2]
		for _, s := range states {
			first = min(first, ended[s/2])
			for k := g.first[s/2]; k < g.first[s/2+1]; k++ {
				if to := next(s, &g.edges[k]); to >= 0 && earliestEnd[to] != 0 {
					first = min(first, earliestEnd[to])
				}
			}
		}
		for _, s := range states {
			earliestEnd[s] = first
		}
	})
	var s *search
	for t := range g.txns() {
		if earliestEnd[2*t] >= began[t] {
			continue
		}
		if s == nil {
			s = newSearch(g)
			s.effort = searchEffort
		}
		// Cycles of two edges were ruled out above, so none can be shorter than three.
		s.searchRealTime(next, t, began[t], ended)
		if s.effort <= 0 || len(s.best) == 3 {
			break
		}
	}
	if s == nil {
		return nil
	}
	return s.best
}

// searchRealTime looks for the shortest path from t to a transaction that ended before t began.
func (s *search) searchRealTime(next family, t, began int32, ended []int32) {
	s.round++
	s.queue = s.queue[:0]
	s.visit(2*t, -1, -1)
	// end is the index in the queue at which the next level of the breadth-first search begins.
	for i, depth, end := 0, 1, 1; i < len(s.queue); i++ {
		if i == end {
			depth, end = depth+1, len(s.queue)
		}
		if s.best != nil && depth+1 >= len(s.best) {
			return
		}
		state := s.queue[i]
		for k := s.first[state/2]; k < s.first[state/2+1]; k++ {
			s.effort--
			to := next(state, &s.edges[k])
			if to < 0 {
				continue
			}
			s.visit(to, k, state)
			if ended[to/2] < began {
				s.best = append(s.pathTo(to), Edge{From: to / 2, To: t, Kind: Before})
				return
			}
		}
	}
}
