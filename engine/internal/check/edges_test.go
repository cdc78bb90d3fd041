package check

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine/cycles"
)

// Few random histories have a cycle that depends on one particular edge. So these tests compare the edges
// themselves.

// edgesOf returns the edges of the whole serialization graph.
func edgesOf(an *analysis) (edges []cycles.Edge) {
	builder := edgeBuilder{scopeOf: allVersions, expandGap: (*edgeBuilder).addWholeGap}
	builder.emit = func(e cycles.Edge) { edges = append(edges, e) }
	builder.run(an)
	return edges
}

// namedEdge is an edge with the IDs of its transactions, and its key.
type namedEdge struct {
	from, to uint64
	kind     cycles.Kind
	key      string
}

func namedEdgesOf(h *History, level Level) map[namedEdge]bool {
	an, edges := checkerFor(h).newAnalysis(level), map[namedEdge]bool{}
	for _, e := range edgesOf(an) {
		edges[namedEdge{an.txns[e.From].ID, an.txns[e.To].ID, e.Kind, an.keys[e.Key]}] = true
	}
	return edges
}

// A shortened history knows less of the earlier versions, but its transactions have the same dependencies
// among themselves.
func TestShortenedHistoryKeepsItsEdges(t *testing.T) {
	for seed := range uint64(1000) {
		r := rand.New(rand.NewPCG(seed, 0))
		h := randomScans(r)
		h.numberByBegin(r)
		want := namedEdgesOf(&h.History, Serializable)
		for n := 1; n < len(h.Txns)-1; n++ {
			maps.DeleteFunc(want, func(e namedEdge, _ bool) bool { return min(e.from, e.to) <= uint64(n) })
			short := h.shortened(n)
			if got := namedEdgesOf(&short, Serializable); !maps.Equal(got, want) {
				t.Fatalf("seed %d, without %d transactions:\ngot  %v\nwant %v", seed, n, got, want)
			}
		}
	}
}

// The reduced graph has a path for each dependency, and from each transaction to all that began after it.
func TestReducedGraphHasEveryPath(t *testing.T) {
	for seed := range uint64(500) {
		h := disorderlyScans(rand.New(rand.NewPCG(seed, 0)))
		for _, level := range []Level{OwnLevel, StrictSnapshot} {
			an := reducedAnalysis(&h.History, level, gapEdgeBudget)
			g := an.reduce(an.versionsUpToHorizon)
			hasPath := func(from, to int32) bool {
				return g.shortestPath([]int32{from}, func(v int32) bool { return v == to }) != nil
			}
			for _, e := range edgesOf(an) {
				from, to := g.exit(e.From), g.entry(e.To)
				if e.Kind.Overtaken() {
					from, to = g.entry(e.From), g.exit(e.To)
				}
				counts := !e.Kind.Overtaken() || an.rule(e.From) != cycles.None
				if counts && !hasPath(from, to) {
					t.Fatalf("seed %d, %v: no path for %+v", seed, level, e)
				}
			}
			for a, first := range h.Txns {
				for b, second := range h.Txns {
					isBefore := level.IsStrict() && first.Answer == Committed && first.Ended < second.Began
					if isBefore && !hasPath(g.exit(int32(a)), g.entry(int32(b))) {
						t.Fatalf("seed %d: no path from T%d to the later T%d", seed, first.ID, second.ID)
					}
				}
			}
		}
	}
}

// Whatever the budget leaves out, each reported cycle consists of real dependencies.
func TestCyclesAboveTheBudgetAreReal(t *testing.T) {
	for seed := range uint64(2000) {
		h := randomScans(rand.New(rand.NewPCG(seed, 0)))
		edges := namedEdgesOf(&h.History, Serializable)
		an := reducedAnalysis(&h.History, Serializable, 1)
		an.checkCycles()
		for _, a := range an.found {
			for _, e := range a.Edges {
				if !edges[namedEdge{e.From, e.To, e.Kind, e.Key}] {
					t.Fatalf("seed %d: %s has the false edge %s", seed, a.Name, e.Format(txnName))
				}
			}
		}
	}
}

// Beyond freeFilterSteps, a search along a chain draws on the budget. It then finds the edge, or says
// that it has given up.
func TestFilterDrawsOnTheBudget(t *testing.T) {
	const distance = 2 * freeFilterSteps
	h := newScanHistory(1)
	for range 2 * distance {
		h.write(h.begin(Snapshot, 0), Write, 0)
	}
	h.write(h.begin(Snapshot, 0), Delete, 0)
	reader := h.begin(Snapshot, distance+1)
	h.read(reader, 0, reader.Start).Filter = existence{}
	for budget, want := range map[int64]int{0: 0, freeFilterSteps: 1, 2 * freeFilterSteps: 2} {
		an := checkerFor(&h.History).newAnalysis(Serializable)
		an.filterBudget = budget
		edges := slices.DeleteFunc(edgesOf(an), func(e cycles.Edge) bool { return e.Kind == cycles.WW })
		if len(edges) != want || an.HasUntestedVersions() != (want < 2) {
			t.Errorf("budget %d: the edges are %+v, untested versions: %v", budget, edges, an.HasUntestedVersions())
		}
	}
	// The search for a path across a cut keeps an edge instead.
	an := reducedAnalysis(&h.History, Serializable, gapEdgeBudget)
	an.filterBudget = 0
	g := an.reduce(versionsWithinBudget)
	last := int32(len(h.Txns) - 1)
	isDeleter := func(v int32) bool { return v == g.exit(last-1) }
	if g.shortestPath([]int32{g.entry(last)}, isDeleter) == nil || an.HasUntestedVersions() {
		t.Error("the reduced graph has lost the path from the reader to the deleter")
	}
}

// A version whose timestamp was corrected has no known value, so no filter can reject it.
func TestFilterCannotRejectUnknownValue(t *testing.T) {
	for install := range 2 {
		h := newScanHistory(1)
		for range 2 {
			h.write(h.begin(Snapshot, 0), Write, 0)
		}
		reader := h.begin(Snapshot, 1)
		h.scan(reader, 0, 0).Filter = noValues{}
		c := checkerFor(&h.History)
		c.Retimestamp(install, h.Installs[install].TS+1)
		if edges := edgesOf(c.newAnalysis(Serializable)); edges[len(edges)-1].Kind != cycles.RWRange {
			t.Errorf("install %d: the edges are %+v", install, edges)
		}
	}
}

// A version that is installed twice is read at its first place, so the version between the two overwrites it.
func TestReadOfVersionInstalledTwice(t *testing.T) {
	h := newScanHistory(1)
	for range 2 {
		h.write(h.begin(Snapshot, 0), Write, 0)
	}
	reader := h.begin(Snapshot, 1)
	h.read(reader, 0, reader.Start)
	h.Installs = append(h.Installs, h.Installs[0])
	if edges := namedEdgesOf(&h.History, Serializable); !edges[namedEdge{3, 2, cycles.RW, h.keys[0]}] {
		t.Errorf("the edges are %v", edges)
	}
}
