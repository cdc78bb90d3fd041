package check

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"conclave/engine/cycles"
	"conclave/engine/internal/scc"
)

// reducedGraph has a path for every path of the serialization graph, but only O(log keys) edges for
// a gap. Auxiliary vertices stand for sets of transactions, and scans share them:
//
//	deleter of a ─┐       ┌─▶ scan 1 ─┐       ┌─▶ next writer of a
//	              ├─▶ ● ──┤           ├─▶ ● ──┤
//	deleter of b ─┘       └─▶ scan 2 ─┘       └─▶ next writer of b
//
// It ignores the filters of most gaps, and tests other filters on only some versions (scope.go). So
// it can have a cycle that the serialization graph lacks, and only selects the edges that the
// search for cycles needs (expand.go).
//
// Vertices 2t and 2t+1 belong to transaction t, and the auxiliary vertices follow.
type reducedGraph struct {
	an          *analysis
	numVertices int32
	// pending holds the edges while the graph is built.
	pending []reducedEdge
	// The edges from vertex v lead to targets[first[v]:first[v+1]].
	first, targets []int32
}

type reducedEdge struct{ from, to int32 }

// noVertex stands for an empty set of transactions.
const noVertex = int32(-1)

// reduce builds the reduced graph. scopeOf is that of edgeBuilder.
func (an *analysis) reduce(scopeOf func(reader int32) (filterScope, bool)) *reducedGraph {
	g := &reducedGraph{an: an, numVertices: 2 * int32(len(an.txns))}
	for t := range int32(len(an.txns)) {
		g.addEdge(g.entry(t), g.exit(t))
	}
	builder := edgeBuilder{scopeOf: scopeOf, emit: g.addDependency}
	if an.evaluatedReads != nil {
		builder.expandGap = func(b *edgeBuilder, keys gap) {
			if an.isAlwaysExpanded(keys) {
				b.addWholeGap(keys)
			}
		}
	}
	builder.run(an)
	g.bypassPriorWriters()
	g.addGaps()
	if an.level.IsStrict() {
		g.addRealTime()
	}
	g.sortEdges()
	return g
}

func (g *reducedGraph) addDependency(e cycles.Edge) {
	if !e.Kind.Overtaken() {
		g.addEdge(g.exit(e.From), g.entry(e.To))
	} else if g.an.rule(e.From) != cycles.None {
		g.addEdge(g.entry(e.From), g.exit(e.To))
	}
}

// entry returns the vertex at which a dependency reaches t, and from which an anti-dependency
// leaves.
func (g *reducedGraph) entry(t int32) int32 { return 2 * t }

// exit returns the vertex from which a dependency leaves t, and at which an anti-dependency
// arrives. It differs from the entry only under snapshot isolation, so that no path has two
// consecutive anti-dependencies there.
func (g *reducedGraph) exit(t int32) int32 {
	if g.an.rule(t) == cycles.Apart {
		return 2*t + 1
	}
	return 2 * t
}

// txnOf returns the transaction of a vertex, or false for an auxiliary vertex.
func (g *reducedGraph) txnOf(v int32) (int32, bool) { return v / 2, int(v/2) < len(g.an.txns) }

func (g *reducedGraph) addVertex() int32 {
	g.numVertices++
	return g.numVertices - 1
}

func (g *reducedGraph) addEdge(from, to int32) {
	edge := reducedEdge{from, to}
	// The neighbouring rows of a scan often have one writer.
	isRepeated := len(g.pending) > 0 && g.pending[len(g.pending)-1] == edge
	if from != to && from != noVertex && to != noVertex && !isRepeated {
		g.pending = appendDoubling(g.pending, edge)
	}
}

// bypassPriorWriters connects the writers on both sides of a version whose writer is not in the
// history. A read with a filter can depend on any version of a chain, so the chain must be a path.
func (g *reducedGraph) bypassPriorWriters() {
	for key := range int32(len(g.an.keys)) {
		chain := g.an.chain(key)
		for i := int32(1); int(i) < len(chain); i++ {
			if chain[i-1].txn == priorWriter && chain[i].txn != priorWriter {
				g.addEdge(g.nearestWriter(chain, i-1, -1), g.entry(chain[i].txn))
			}
		}
	}
}

// nearestWriter returns the exit of the first writer in the history that is found from position at
// of a chain, in the direction 1 or -1. It returns noVertex if there is none.
func (g *reducedGraph) nearestWriter(chain []chainEntry, at, direction int32) int32 {
	for ; at >= 0 && int(at) < len(chain); at += direction {
		if chain[at].txn != priorWriter {
			return g.exit(chain[at].txn)
		}
	}
	return noVertex
}

// absence summarizes the dependencies of a scan on a set of absent keys. Either vertex may be
// noVertex.
type absence struct {
	deleters    int32 // follows the transactions that deleted the keys
	nextWriters int32 // precedes the transactions that write them next
}

// maxAlwaysExpandedKeys is the size of the largest gap for which isAlwaysExpanded can hold.
const maxAlwaysExpandedKeys = 64

// isAlwaysExpanded reports whether a gap is tested with its filter even in the reduced graph. A
// locking scan that has waited for a row has a short gap with that row's newer index entries.
// Without the filter, each such wait would be a cycle, and a busy row one large component.
func (c *Checker) isAlwaysExpanded(g gap) bool {
	return g.to-g.from <= maxAlwaysExpandedKeys && c.evaluatedReads[c.ops[g.op].filter] != nil
}

// addGaps adds the dependencies of the committed scans on their gaps.
func (g *reducedGraph) addGaps() {
	an := g.an
	s := sweep[absence]{
		timestampOf: func(keys gap) (uint64, bool) {
			isSummarized := an.txns[keys.txn].committed && !an.isAlwaysExpanded(keys)
			return cmp.Or(an.ops[keys.op].At, math.MaxUint64), isSummarized
		},
		leaf: func(key int32, ts uint64) absence {
			chain := an.chain(key)
			at := tombstoneAt(chain, ts)
			return absence{g.nearestWriter(chain, at, -1), g.nearestWriter(chain, at+1, 1)}
		},
		join: g.joinAbsences,
		visit: func(keys gap, a absence) {
			if an.ops[keys.op].At != 0 {
				g.addEdge(a.deleters, g.entry(keys.txn))
			}
			if an.forbidsPhantoms(keys.txn) {
				g.addEdge(g.entry(keys.txn), a.nextWriters)
			}
		},
	}
	s.run(an.gapIndex)
}

func (g *reducedGraph) joinAbsences(left, right absence) absence {
	both := absence{
		deleters:    g.union(left.deleters, right.deleters),
		nextWriters: g.union(left.nextWriters, right.nextWriters),
	}
	for _, half := range []absence{left, right} {
		g.addEdge(half.deleters, both.deleters)
		g.addEdge(both.nextWriters, half.nextWriters)
	}
	return both
}

// union returns a vertex for the transactions of both a and b. The caller adds its edges.
func (g *reducedGraph) union(a, b int32) int32 {
	switch {
	case a == noVertex:
		return b
	case b == noVertex, a == b:
		return a
	}
	return g.addVertex()
}

// addRealTime adds a path from each transaction to all that began after it had ended, through a
// chain of one vertex for each end time.
func (g *reducedGraph) addRealTime() {
	began, ended := g.an.realTimes()
	byEnd := make([]int32, len(ended))
	for t := range byEnd {
		byEnd[t] = int32(t)
	}
	slices.SortFunc(byEnd, func(a, b int32) int { return cmp.Compare(ended[a], ended[b]) })
	firstEnd := g.numVertices
	previous := noVertex
	for _, t := range byEnd {
		end := g.addVertex()
		g.addEdge(g.exit(t), end)
		g.addEdge(previous, end)
		previous = end
	}
	for t := range int32(len(began)) {
		numEarlier := sort.Search(len(byEnd), func(i int) bool { return ended[byEnd[i]] >= began[t] })
		if numEarlier > 0 {
			g.addEdge(firstEnd+int32(numEarlier)-1, g.entry(t))
		}
	}
}

// sortEdges groups the pending edges by their source, with a counting sort.
func (g *reducedGraph) sortEdges() {
	g.first = make([]int32, g.numVertices+1)
	for _, e := range g.pending {
		g.first[e.from]++
	}
	for v := range g.numVertices {
		g.first[v+1] += g.first[v]
	}
	g.targets = make([]int32, len(g.pending))
	for _, e := range g.pending {
		g.first[e.from]--
		g.targets[g.first[e.from]] = e.to
	}
	g.pending = nil
}

// components returns the strongly connected components that have at least two transactions, each as
// the sorted list of its transactions' vertices.
func (g *reducedGraph) components() (all [][]int32) {
	graph := scc.Graph{
		NumVertices: g.numVertices,
		Edges:       func(v int32) (int32, int32) { return g.first[v], g.first[v+1] },
		Target:      func(_, edge int32) int32 { return g.targets[edge] },
	}
	scc.Each(graph, func(vertices []int32) {
		if len(vertices) == 1 {
			return
		}
		// The auxiliary vertices alone have no cycle, so there is a member.
		members := g.txnVertices(vertices)
		first, _ := g.txnOf(members[0])
		last, _ := g.txnOf(members[len(members)-1])
		if first != last {
			all = append(all, members)
		}
	})
	return all
}

// txnVertices returns the vertices that belong to transactions, sorted.
func (g *reducedGraph) txnVertices(vertices []int32) (members []int32) {
	for _, v := range vertices {
		if _, isTxn := g.txnOf(v); isTxn {
			members = append(members, v)
		}
	}
	slices.Sort(members)
	return members
}

// closedWalk returns the transactions' vertices on a shortest walk from the first vertex of a
// component to the last one and back.
func (g *reducedGraph) closedWalk(component []int32) []int32 {
	first, last := component[0], component[len(component)-1]
	there := g.shortestPath([]int32{first}, func(v int32) bool { return v == last })
	back := g.shortestPath([]int32{last}, func(v int32) bool { return v == first })
	return g.txnVertices(append(there, back...))
}

// shortestPath returns the vertices of a shortest path from a source to a goal, beginning with the
// goal. It returns nil if there is no path.
func (g *reducedGraph) shortestPath(sources []int32, isGoal func(v int32) bool) (path []int32) {
	const unvisited = noVertex - 1
	parent := slices.Repeat([]int32{unvisited}, int(g.numVertices))
	for _, v := range sources {
		parent[v] = noVertex
	}
	for queue := slices.Clone(sources); len(queue) > 0; queue = queue[1:] {
		v := queue[0]
		if isGoal(v) {
			for ; v != noVertex; v = parent[v] {
				path = append(path, v)
			}
			return path
		}
		for _, to := range g.targets[g.first[v]:g.first[v+1]] {
			if parent[to] == unvisited {
				parent[to] = v
				queue = append(queue, to)
			}
		}
	}
	return nil
}
