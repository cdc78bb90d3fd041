package schedule

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/cycles"
	"conclave/repl/lang"
	"conclave/util/text/linear"
)

// edge says that one transaction must precede another, because of one step of each. A schedule of n
// steps can have n²/2 edges, so an edge holds no copies of the steps.
type edge struct {
	from, to *lang.Action
	why      string // for view-serializability: a format in which %[1]v and %[2]v are the steps
}

func (e edge) String() string {
	return fmt.Sprintf("T%d -%s-> T%d", e.from.Txn, e.to.Item, e.to.Txn)
}

// words is String for linear text: "T1 to T2, on A".
func (e edge) words() string {
	return linear.Edge(names([]int{e.from.Txn}), names([]int{e.to.Txn}), "on "+e.to.Item)
}

// graph is a precedence graph. It keeps the first edge for each pair of transactions and each item.
type graph struct {
	txns  []int // sorted
	edges []edge
	out   [][]int         // successors, as indexes into txns
	has   map[lock][]bool // by the transaction and item at which an edge ends, and the index of its start
	order []int           // a serial order, if there is no cycle
	cycle []edge          // otherwise a shortest cycle
}

func newGraph(txns []int) *graph {
	return &graph{txns: txns, out: make([][]int, len(txns)), has: map[lock][]bool{}}
}

func (g *graph) index(txn int) int {
	i, _ := slices.BinarySearch(g.txns, txn)
	return i
}

// add adds an edge, and reports whether it is new.
func (g *graph) add(e edge) bool {
	from, to := g.index(e.from.Txn), g.index(e.to.Txn)
	has := g.has[lockOf(*e.to)]
	if has == nil {
		has = make([]bool, len(g.txns))
		g.has[lockOf(*e.to)] = has
	}
	if from == to || has[from] {
		return false
	}
	has[from] = true
	g.out[from] = append(g.out[from], to)
	g.edges = append(g.edges, e)
	return true
}

// sort computes a topological order that prefers lower-numbered transactions, or else a cycle.
func (g *graph) sort() {
	inDegree := make([]int, len(g.txns)) // in-degree from unplaced transactions; -1 once placed
	for _, successors := range g.out {
		for _, to := range successors {
			inDegree[to]++
		}
	}
	for i := slices.Index(inDegree, 0); i >= 0; i = slices.Index(inDegree, 0) {
		g.order, inDegree[i] = append(g.order, g.txns[i]), -1
		for _, to := range g.out[i] {
			inDegree[to]--
		}
	}
	if len(g.order) < len(g.txns) {
		g.cycle = g.shortestCycle()
	}
}

// shortestCycle returns a shortest cycle, starting at its lowest-numbered transaction. The graph
// must have a cycle.
func (g *graph) shortestCycle() (cycle []edge) {
	// A precedence graph does not distinguish kinds of conflict, so every edge is given one kind,
	// and the rule cycles.All lets every cycle count. Key holds the edge's index in g.edges.
	edges := make([]cycles.Edge, len(g.edges))
	for i, e := range g.edges {
		from, to := g.index(e.from.Txn), g.index(e.to.Txn)
		edges[i] = cycles.Edge{From: int32(from), To: int32(to), Key: int32(i), Kind: cycles.WW}
	}
	all := func(int32) cycles.Rule { return cycles.All }
	for _, e := range cycles.New(edges, len(g.txns), all).Shortest()[0].Edges {
		cycle = append(cycle, g.edges[e.Key])
	}
	return cycle
}

// wordCycle is formatCycle for linear text.
func (g *graph) wordCycle() string {
	var edges []string
	for _, e := range g.cycle {
		edges = append(edges, e.words())
	}
	return strings.Join(edges, ", then ")
}

// formatCycle returns the cycle on one line: T1 -A-> T2 -B-> T1.
func (g *graph) formatCycle() string {
	text := fmt.Sprintf("T%d", g.cycle[0].from.Txn)
	for _, e := range g.cycle {
		text += fmt.Sprintf(" -%s-> T%d", e.to.Item, e.to.Txn)
	}
	return text
}

// serialOrders returns the first few topological orders of a graph without a cycle, and their total number.
// For more than maxViewTxns transactions it returns one order, and 0. It skips an order unless allows is true
// of all its prefixes.
func (g *graph) serialOrders(allows func(prefix []int) bool) (orders []string, total int) {
	const maxListed = 6
	if len(g.txns) > maxViewTxns {
		return []string{names(g.order)}, 0
	}
	predecessors := make([]uint, len(g.txns)) // sets of indexes into g.txns, a bit for each
	for from, successors := range g.out {
		for _, to := range successors {
			predecessors[to] |= 1 << from
		}
	}
	var extend func(order []int, placed uint)
	extend = func(order []int, placed uint) {
		if len(order) == len(g.txns) {
			total++
			if total <= maxListed {
				orders = append(orders, names(order))
			}
		}
		for i, txn := range g.txns {
			if placed&(1<<i) == 0 && predecessors[i]&^placed == 0 && allows(append(order, txn)) {
				extend(append(order, txn), placed|1<<i)
			}
		}
	}
	extend(nil, 0)
	return orders, total
}

func anyOrder([]int) bool { return true }

func listOrders(orders []string, total int) string {
	list := strings.Join(orders, ", ")
	if total > len(orders) {
		list += fmt.Sprintf(" and %d more", total-len(orders))
	}
	return list
}

// describeOrders lists the serial orders that are equivalent to a graph without a cycle.
func (g *graph) describeOrders() string {
	orders, total := g.serialOrders(anyOrder)
	list := listOrders(orders, total)
	switch {
	case len(g.txns) == 0:
		return "No transaction commits."
	case total == 0:
		return "One of its serial orders is " + list + "."
	case total == 1:
		return "Its only serial order is " + list + "."
	}
	return fmt.Sprintf("It has %d serial orders: %s.", total, list)
}

// Graph is the precedence graph of the committed transactions, each of which is given by its number.
type Graph struct {
	Txns       []int // in a serial order, or else beginning with a shortest cycle
	CycleLen   int
	Edges      []Edge // one for each pair of transactions that conflict in that order
	Conclusion string // the cycle or the serial orders, for people
}

// Edge says that steps of the transaction From precede conflicting steps of the transaction To.
type Edge struct {
	From, To int
	Items    []string
}

// Graph returns the precedence graph.
func (s *Schedule) Graph() *Graph {
	g := new(Graph)
	if s.graph.cycle == nil {
		g.Txns = slices.Clone(s.graph.order)
		g.Conclusion = "no cycle. " + s.graph.describeOrders()
	} else {
		for _, e := range s.graph.cycle {
			g.Txns = append(g.Txns, e.from.Txn)
		}
		g.CycleLen = len(g.Txns)
		path := strings.ReplaceAll(names(append(g.Txns, g.Txns[0])), " ", " → ")
		g.Conclusion = "the cycle " + path + " allows no serial order."
		isInCycle := func(txn int) bool { return slices.Contains(g.Txns, txn) }
		g.Txns = append(g.Txns, slices.DeleteFunc(slices.Clone(s.committed), isInCycle)...)
	}
	g.Conclusion += s.describeAborted() + s.describeViewOrders()
	g.Edges = s.graph.mergeEdges()
	return g
}

// mergeEdges returns an Edge for each pair of transactions that has an edge.
func (g *graph) mergeEdges() (merged []Edge) {
	merged = slices.Grow(merged, len(g.edges))
	items := make([]string, len(g.edges))               // holds the first item of each Edge
	positions := make([]int32, len(g.txns)*len(g.txns)) // of each pair in merged, plus one
	for i, e := range g.edges {
		position := &positions[g.index(e.from.Txn)*len(g.txns)+g.index(e.to.Txn)]
		if *position == 0 {
			merged = append(merged, Edge{From: e.from.Txn, To: e.to.Txn, Items: items[i : i : i+1]})
			*position = int32(len(merged))
		}
		pair := &merged[*position-1]
		pair.Items = append(pair.Items, e.to.Item)
	}
	return merged
}
