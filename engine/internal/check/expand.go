package check

import (
	"cmp"
	"slices"

	"conclave/engine/cycles"
)

// To expand a gap is to build the edges of each of its keys. A cycle lies within one strongly
// connected component of the reduced graph, so a gap is expanded only at the keys that its
// component writes. A history without a cycle usually has no component.

// gapEdgeBudget bounds the edges of gaps in the first search for cycles. Real cycles can join a
// whole run into one component, which has a quadratic number of edges.
const gapEdgeBudget = 4_000_000

// filteredKeyCost is the number of edges as which a key counts if its scan has a filter. Evaluating
// the filter takes much longer than building the edges.
const filteredKeyCost = 4

// checkCycles reports the shortest cycle of each name. It returns false if it has left out edges,
// which it does only after it has found an anomaly.
func (an *analysis) checkCycles() (isComplete bool) {
	if an.gapIndex == nil {
		an.searchGraph(an.graph())
		return true
	}
	an.reduced = an.reduce(an.versionsUpToHorizon)
	components := an.reduced.components()
	if len(components) == 0 {
		return true
	}
	// The search of a closed walk expands fewer gaps, but needs the scopes of the whole components.
	scopeOf := an.versionsInComponents(components)
	search := func(vertexSets [][]int32, budget int64) (isComplete bool) {
		x := newExpansion(an, vertexSets, budget)
		an.searchGraph(an.graphOf(edgeBuilder{scopeOf: scopeOf, expandGap: x.addEdges}))
		return !x.isTruncated
	}
	if search(components, an.budget) {
		return true
	}
	if len(an.found) == 0 {
		// One long transaction can form a large component with only a few cycles, which the budget
		// has missed. Unless a filter removes one of its edges, a closed walk contains such a cycle.
		bySize := func(a, b []int32) int { return cmp.Compare(len(a), len(b)) }
		largest := slices.MaxFunc(components, bySize)
		search([][]int32{an.reduced.closedWalk(largest)}, an.budget)
	}
	for budget := 2 * an.budget; len(an.found) == 0; budget *= 2 {
		if search(components, budget) {
			return true
		}
	}
	return false
}

func (an *analysis) searchGraph(graph *cycles.Graph) {
	for _, cycle := range graph.Shortest() {
		an.reportCycle(cycle.Name, cycle.Edges)
	}
	if an.level.IsStrict() {
		an.checkRealTime(graph)
	}
}

// expansion expands gaps within components, until it has spent a budget.
type expansion struct {
	an *analysis
	// keysOf has, for each vertex of a transaction, the sorted keys that its component writes.
	keysOf map[int32]*[]int32
	// budget is the number of edges that remain. A key without an edge counts as one.
	budget      int64
	isTruncated bool
}

func newExpansion(an *analysis, components [][]int32, budget int64) *expansion {
	x := &expansion{an: an, keysOf: map[int32]*[]int32{}, budget: budget}
	for _, component := range components {
		keys := new([]int32)
		for _, v := range component {
			x.keysOf[v] = keys
		}
	}
	for key := range int32(len(an.keys)) {
		for _, version := range an.chain(key) {
			if version.txn != priorWriter {
				x.addKey(an.reduced.entry(version.txn), key)
				x.addKey(an.reduced.exit(version.txn), key)
			}
		}
	}
	return x
}

// addKey adds a key to the component of a vertex, if that has one. Keys must be added in order.
func (x *expansion) addKey(vertex, key int32) {
	keys := x.keysOf[vertex]
	if keys != nil && (len(*keys) == 0 || (*keys)[len(*keys)-1] != key) {
		*keys = append(*keys, key)
	}
}

// addEdges adds the edges of a gap. All edges of a read begin or end at the reader's entry.
func (x *expansion) addEdges(b *edgeBuilder, g gap) {
	keys := x.keysOf[x.an.reduced.entry(g.txn)]
	if keys == nil {
		return
	}
	// The edge of an index entry may bypass the entry's writer, which is then not in the component.
	if x.an.isAlwaysExpanded(g) {
		b.addWholeGap(g)
		return
	}
	from, _ := slices.BinarySearch(*keys, g.from)
	to, _ := slices.BinarySearch(*keys, g.to)
	minCost := int64(1)
	if x.an.ops[g.op].filter != 0 {
		minCost = filteredKeyCost
	}
	for _, key := range (*keys)[from:to] {
		if x.budget <= 0 {
			x.isTruncated = true
			break
		}
		numBefore := b.numEdges
		obs := x.an.absentKey(g, key)
		b.addRead(&obs)
		x.budget -= max(b.numEdges-numBefore, minCost)
	}
}
