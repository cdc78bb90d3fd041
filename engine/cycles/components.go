package cycles

import "conclave/engine/internal/scc"

// The search runs on states, two for each transaction. State 2t+1 is transaction t reached by an
// anti-dependency (a read-write edge), and state 2t is t reached by any other edge. The distinction
// is needed for snapshot isolation (the rule Apart), which allows a cycle that has two consecutive
// anti-dependencies.

// canFollow reports whether a cycle that has reached state may continue along an edge of kind k,
// according to the Rule of the state's transaction.
func (g *Graph) canFollow(state int32, k Kind) bool {
	if !k.isAnti() {
		return true
	}
	switch g.rule(state / 2) {
	case All:
		return true
	case Apart:
		return state&1 == 0
	}
	return false
}

// next returns the state that an edge leads to from state, or -1 if the edge does not count there.
func (g *Graph) next(state int32, e *Edge) int32 {
	if !g.canFollow(state, e.Kind) {
		return -1
	}
	return e.target()
}

// target returns the state that an edge leads to.
func (e *Edge) target() int32 {
	if e.Kind.isAnti() {
		return 2*e.To + 1
	}
	return 2 * e.To
}

// components returns the strongly connected component of each state, or 0 for a state that is in no
// cycle.
func (g *Graph) components() (comp []int32, cyclic bool) {
	if len(g.edges) == 0 {
		return nil, false
	}
	comp = make([]int32, 2*g.txns())
	count := int32(0)
	g.tarjan(g.next, func(states []int32) {
		if len(states) > 1 {
			count++
			for _, s := range states {
				comp[s] = count
			}
		}
	})
	return comp, count > 0
}

// tarjan calls done for each strongly connected component of the states, in reverse topological
// order.
func (g *Graph) tarjan(next func(state int32, e *Edge) int32, done func(states []int32)) {
	scc.Each(scc.Graph{
		NumVertices: 2 * g.txns(),
		Edges:       func(state int32) (int32, int32) { return g.first[state/2], g.first[state/2+1] },
		Target:      func(state, edge int32) int32 { return next(state, &g.edges[edge]) },
	}, done)
}
