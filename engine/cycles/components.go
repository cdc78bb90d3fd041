package cycles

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

// tarjan calls done for each strongly connected component, in reverse topological order (Tarjan
// 1972). It uses an explicit stack, because a path can be as long as the history.
func (g *Graph) tarjan(next func(state int32, e *Edge) int32, done func(states []int32)) {
	n := 2 * g.txns()
	index, low := make([]int32, n), make([]int32, n)
	var stack []int32 // states whose component is not complete
	type visit struct{ state, edge int32 }
	var path []visit
	count := int32(0)
	enter := func(s int32) {
		count++
		index[s], low[s] = count, count
		stack = append(stack, s)
		path = append(path, visit{s, g.first[s/2]})
	}
	const finished = int32(1) << 30
	for root := range n {
		if index[root] == 0 {
			enter(root)
		}
		for len(path) > 0 {
			v := &path[len(path)-1]
			s := v.state
			if v.edge < g.first[s/2+1] {
				to := next(s, &g.edges[v.edge])
				v.edge++
				switch {
				case to < 0: // the edge does not count
				case index[to] == 0:
					enter(to)
				default:
					low[s] = min(low[s], index[to])
				}
				continue
			}
			path = path[:len(path)-1]
			if len(path) > 0 {
				parent := path[len(path)-1].state
				low[parent] = min(low[parent], low[s])
			}
			if low[s] != index[s] {
				continue
			}
			first := len(stack) - 1
			for stack[first] != s {
				first--
			}
			for _, state := range stack[first:] {
				index[state] = finished // so that later edges to it cannot lower a low-link
			}
			done(stack[first:])
			stack = stack[:first]
		}
	}
}
