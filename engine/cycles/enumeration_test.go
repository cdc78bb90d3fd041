package cycles

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// classify returns Adya's name of a cycle, or "" if the rule of a transaction excludes the cycle.
func classify(cycle []Edge, rules []Rule) string {
	var count [Other]int
	hasAdjacent := false
	previous := cycle[len(cycle)-1]
	for _, e := range cycle {
		count[e.Kind]++
		isSecond := e.Kind.isAnti() && previous.Kind.isAnti()
		if e.From != previous.To || (isSecond && rules[e.From] == Apart) ||
			(e.Kind.isAnti() && rules[e.From] == None) {
			return ""
		}
		hasAdjacent = hasAdjacent || isSecond
		previous = e
	}
	if hasAdjacent {
		return []string{G2Item, G2}[min(count[RWRange], 1)]
	}
	withoutAnti := []string{G0, G1c}[min(count[WR], 1)]
	return []string{withoutAnti, GSingle, GNonadjacent}[min(count[RW]+count[RWRange], 2)]
}

// eachCycle calls fn for each way to extend a path to a simple cycle.
func eachCycle(edges, path []Edge, fn func([]Edge)) {
	at := path[len(path)-1].To
	if at == path[0].From {
		fn(path)
	}
	for _, e := range path {
		if e.From == at {
			return
		}
	}
	for _, e := range edges {
		if e.From == at {
			eachCycle(edges, append(path, e), fn)
		}
	}
}

// compareWithEnumeration checks that each cycle found is the shortest of its name that begins with
// one of starts, and that none of the required names is missed.
func compareWithEnumeration(
	t *testing.T, found []Cycle, starts, edges []Edge, rules []Rule, required ...string,
) {
	t.Helper()
	shortest := map[string]int{}
	for _, start := range starts {
		eachCycle(edges, []Edge{start}, func(cycle []Edge) {
			name := classify(cycle, rules)
			if n, seen := shortest[name]; name != "" && (!seen || len(cycle) < n) {
				shortest[name] = len(cycle)
			}
		})
	}
	for _, c := range found {
		if classify(c.Edges, rules) != c.Name || len(c.Edges) != shortest[c.Name] {
			t.Fatalf("%v with rules %v: found %v, want lengths %v", edges, rules, c, shortest)
		}
		delete(shortest, c.Name)
	}
	for name := range shortest {
		if len(found) == 0 || slices.Contains(required, name) {
			t.Fatalf("%v with rules %v: found %v, but no %s", edges, rules, found, name)
		}
	}
}

func TestShortestCyclesMatchEnumeration(t *testing.T) {
	const txns = 7
	r := rand.New(rand.NewPCG(1, 1))
	for round := range 1500 {
		var edges, realTime []Edge
		for range 4 + round%10 {
			from := r.Int32N(txns)
			to := (from + 1 + r.Int32N(txns-1)) % txns
			edges = append(edges, Edge{From: from, To: to, Kind: Kind(r.IntN(int(Before)))})
		}
		rules := make([]Rule, txns)
		began, ended := make([]int32, txns), make([]int32, txns)
		for i := range txns {
			rules[i] = min(Rule(r.IntN(6)), All)
			began[i] = 1 + r.Int32N(9)
			ended[i] = began[i] + 1 + r.Int32N(9)
		}
		g := New(edges, txns, func(txn int32) Rule { return rules[txn] })
		compareWithEnumeration(t, g.Shortest(), edges, edges, rules, G0, G1c, GSingle)

		for from := range int32(txns) {
			rules[from] = Rule(round % 3)
			for to := range int32(txns) {
				if ended[from] < began[to] {
					realTime = append(realTime, Edge{From: from, To: to, Kind: Before})
				}
			}
		}
		compareWithEnumeration(t, g.Past(began, ended, nil), realTime, edges, rules, G0)
	}
}
