package cycles

import "slices"

// This file finds the shortest cycle for each of Adya's anomaly names. It runs on the states that
// components.go defines.

// The anomaly names of cycles.
const (
	G0           = "G0"
	G1c          = "G1c"
	GSingle      = "G-single"
	GNonadjacent = "G-nonadjacent"
	G2Item       = "G2-item"
	G2           = "G2"
)

// Cycle is a cycle with its anomaly name. Each edge begins where the previous one ends.
type Cycle struct {
	Name  string
	Edges []Edge
}

// pattern describes the cycles that have one name.
type pattern struct {
	name  string
	first func(Kind) bool // accepts the first edge
	rest  func(Kind) bool // accepts the remaining edges
	// nonadjacent forbids two consecutive anti-dependencies. adjacent requires the first two edges
	// to be anti-dependencies.
	nonadjacent, adjacent bool
	// required, if not nil, must accept at least one of the remaining edges (of all edges, if
	// adjacent is set).
	required func(Kind) bool
}

func isWW(k Kind) bool      { return k == WW }
func isWR(k Kind) bool      { return k == WR }
func isNotAnti(k Kind) bool { return !k.isAnti() }
func isItem(k Kind) bool    { return k != RWRange }
func isRange(k Kind) bool   { return k == RWRange }
func isAny(Kind) bool       { return true }

// patterns lists the anomalies, most severe first.
var patterns = []pattern{
	{name: G0, first: isWW, rest: isWW},
	{name: G1c, first: isWR, rest: isNotAnti},
	{name: GSingle, first: Kind.isAnti, rest: isNotAnti},
	{name: GNonadjacent, first: Kind.isAnti, rest: isAny, nonadjacent: true,
		required: Kind.isAnti},
	{name: G2Item, first: isItem, rest: isItem, adjacent: true},
	{name: G2, first: isAny, rest: isAny, adjacent: true, required: isRange},
}

// searchEffort bounds the edges examined in the search for one name. When it runs out, the shortest
// cycle so far is returned. Only components with thousands of transactions come near it.
const searchEffort = 1 << 22

// search is a breadth-first search for cycles within components. A search node is 2*state, plus one
// if the path already has the pattern's required edge.
type search struct {
	*Graph
	comp    []int32        // the component of each state
	skip    map[int32]bool // components to skip
	seen    []int32        // by node: the last round that visited it
	viaEdge []int32        // by node: the edge that led to it
	from    []int32        // by node: its predecessor, or -1 at the start
	// lowestAnti has, for each transaction, the lowest transaction to which it has an anti-dependency.
	lowestAnti []int32

	round  int32 // numbers the breadth-first searches, so that seen need not be cleared
	effort int   // edges that may still be examined
	queue  []int32
	best   []Edge
}

// Shortest returns the shortest cycle of each name, most severe first.
func (g *Graph) Shortest() []Cycle { return g.shortest(false) }

// Gravest is like Shortest but omits implied names: a component that has a cycle of one name is not
// searched for the names that it implies.
func (g *Graph) Gravest() []Cycle { return g.shortest(true) }

func (g *Graph) shortest(gravest bool) (all []Cycle) {
	comp, cyclic := g.components()
	if !cyclic {
		return nil
	}
	s := newSearch(g)
	s.comp = comp
	s.lowestAnti = slices.Repeat([]int32{g.txns()}, int(g.txns()))
	for _, e := range g.edges {
		if e.Kind.isAnti() {
			s.lowestAnti[e.From] = min(s.lowestAnti[e.From], e.To)
		}
	}
	for i := range patterns {
		p := &patterns[i]
		s.skip = map[int32]bool{}
		for _, c := range all {
			if gravest && implies(c.Name, p.name) {
				s.skip[comp[c.Edges[0].target()]] = true
			}
		}
		if cycle := s.shortest(p); cycle != nil {
			all = append(all, Cycle{p.name, cycle})
		}
	}
	return all
}

func newSearch(g *Graph) *search {
	// Each transaction has two states, and each state two search nodes.
	n := 4 * g.txns()
	return &search{
		Graph: g, seen: make([]int32, n), viaEdge: make([]int32, n), from: make([]int32, n),
	}
}

// shortest returns the shortest cycle that matches a pattern, or nil.
func (s *search) shortest(p *pattern) []Edge {
	s.best, s.effort = nil, searchEffort
	for t := range s.txns() {
		for i := s.first[t]; i < s.first[t+1]; i++ {
			e := &s.edges[i]
			if !p.first(e.Kind) || p.adjacent && !e.Kind.isAnti() || s.skip[s.comp[e.target()]] {
				continue
			}
			if p.adjacent {
				s.fromPair(p, e)
			} else {
				s.fromEdge(p, e)
			}
			// No cycle is shorter than two edges.
			if len(s.best) == 2 || s.effort <= 0 {
				return s.best
			}
		}
	}
	return s.best
}

// fromEdge looks for a cycle that begins with an edge.
func (s *search) fromEdge(p *pattern, e *Edge) {
	// Try both states of the edge's source.
	for viaAnti := range int32(2) {
		start := 2*e.From + viaAnti
		if s.comp[start] != 0 && s.comp[start] == s.comp[e.target()] && s.canFollow(start, e.Kind) {
			s.extend(p, []Edge{*e}, false)
			return
		}
	}
}

// fromPair looks for a cycle that begins with two consecutive anti-dependencies.
func (s *search) fromPair(p *pattern, e *Edge) {
	if s.comp[e.target()] == 0 || !s.canFollow(e.target(), RW) {
		return
	}
	// Only a cycle of two edges can still be shorter, and that needs an anti-dependency back.
	if len(s.best) == 3 && s.lowestAnti[e.To] > e.From {
		return
	}
	for i := s.first[e.To]; i < s.first[e.To+1]; i++ {
		next := &s.edges[i]
		if !next.Kind.isAnti() || !p.rest(next.Kind) || s.comp[next.target()] != s.comp[e.target()] {
			continue
		}
		hasRequired := p.required != nil && (p.required(e.Kind) || p.required(next.Kind))
		s.extend(p, []Edge{*e, *next}, hasRequired)
	}
}

// extend looks for the shortest path that closes the edges in prefix into a cycle shorter than the
// best so far.
func (s *search) extend(p *pattern, prefix []Edge, hasRequired bool) {
	start, last := &prefix[0], &prefix[len(prefix)-1]
	origin := start.From
	component := s.comp[last.target()]
	if last.To == origin {
		if s.closes(p, start, last.target(), hasRequired) {
			s.record(slices.Clone(prefix))
		}
		return
	}
	s.round++
	s.queue = s.queue[:0]
	s.visit(nodeOf(last.target(), hasRequired), -1, -1)
	depth := len(prefix)
	levelEnd := 1 // the index in the queue at which the next level of the breadth-first search begins
	for i := 0; i < len(s.queue); i++ {
		if i == levelEnd {
			depth++
			levelEnd = len(s.queue)
		}
		if s.best != nil && depth+1 >= len(s.best) {
			return
		}
		node := s.queue[i]
		state := node / 2
		pathHasRequired := node&1 == 1
		followsAnti := state&1 == 1
		for k := s.first[state/2]; k < s.first[state/2+1]; k++ {
			e := &s.edges[k]
			s.effort--
			if !p.rest(e.Kind) || !s.canFollow(state, e.Kind) || s.comp[e.target()] != component {
				continue
			}
			if p.nonadjacent && followsAnti && e.Kind.isAnti() {
				continue
			}
			hasRequired := pathHasRequired || (p.required != nil && p.required(e.Kind))
			if e.To != origin {
				s.visit(nodeOf(e.target(), hasRequired), k, node)
				continue
			}
			if s.closes(p, start, e.target(), hasRequired) &&
				s.record(slices.Concat(prefix, s.pathTo(node), []Edge{*e})) {
				return
			}
		}
	}
}

// closes reports whether a path that has returned to its first transaction matches the pattern.
func (s *search) closes(p *pattern, start *Edge, state int32, hasRequired bool) bool {
	if p.required != nil && !hasRequired || !s.canFollow(state, start.Kind) {
		return false
	}
	return !(p.nonadjacent && state&1 == 1 && start.Kind.isAnti())
}

func nodeOf(state int32, hasRequired bool) int32 {
	if hasRequired {
		return 2*state + 1
	}
	return 2 * state
}

// visit enqueues a node the first time that the current round reaches it.
func (s *search) visit(node, edge, from int32) {
	if s.seen[node] != s.round {
		s.seen[node], s.viaEdge[node], s.from[node] = s.round, edge, from
		s.queue = append(s.queue, node)
	}
}

// pathTo returns the edges by which the current round has reached a node.
func (s *search) pathTo(node int32) (path []Edge) {
	for ; s.from[node] >= 0; node = s.from[node] {
		path = append(path, s.edges[s.viaEdge[node]])
	}
	slices.Reverse(path)
	return path
}

// record keeps a cycle if it is the shortest so far. It returns false if the cycle visits a
// transaction twice.
func (s *search) record(cycle []Edge) bool {
	visited := map[int32]bool{}
	for _, e := range cycle {
		if visited[e.From] {
			return false
		}
		visited[e.From] = true
	}
	if s.best == nil || len(cycle) < len(s.best) {
		s.best = cycle
	}
	return true
}
