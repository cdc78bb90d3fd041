package check

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

func fullAnomalies(h *History, level Level) []Anomaly { return checkerFor(h).newAnalysis(level).run() }

// reducedAnalysis returns an analysis that uses the reduced graph, however small the history is.
func reducedAnalysis(h *History, level Level, budget int64) *analysis {
	an := checkerFor(h).newAnalysis(level)
	gaps, _ := an.allGaps()
	an.gapIndex = an.newGapIndex(gaps)
	an.budget = budget
	return an
}

// Below the budget, the reduced graph gives the report of the full graph. Above it, the verdict is
// still the same, and a report that may differ says so.
func TestReducedGraphAgreesWithFullGraph(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(2000) {
		h := disorderlyScans(rand.New(rand.NewPCG(seed, 0)))
		for level := OwnLevel; level <= StrictSerializable; level++ {
			want := fullAnomalies(&h.History, level)
			for _, a := range want {
				seen[a.Name] = true
			}
			for _, budget := range []int64{gapEdgeBudget, 1} {
				got := reducedAnalysis(&h.History, level, budget).run()
				mayDiffer := budget == 1 && MayHaveOthers(got) && len(want) > 0
				if !mayDiffer && !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d, %v, budget %d:\ngot  %+v\nwant %+v", seed, level, budget, got, want)
				}
			}
		}
	}
	for _, name := range []string{G0, G1c, GSingle, GNonadjacent, G2, GSingle + realTime} {
		if !seen[name] {
			t.Errorf("no history had %s", name)
		}
	}
}

// addJobs inserts, finds and deletes each of the first n keys, one after the other.
func (h *scanHistory) addJobs(n int) {
	for key := range n {
		h.write(h.begin(Snapshot, 0), Write, key)
		worker := h.begin(Snapshot, 0)
		h.scan(worker, 0, n-1)
		h.write(worker, Delete, key)
	}
}

func TestQueueHasFewEdges(t *testing.T) {
	const jobs = 500
	h := newScanHistory(jobs)
	h.addJobs(jobs)
	an := reducedAnalysis(&h.History, StrictSerializable, 1)
	if found := an.run(); found != nil {
		t.Error(formatAnomalies(found))
	}
	if n := len(an.reduced.targets); n > 30*jobs || an.reduced.components() != nil {
		t.Errorf("%d edges, and the components %v", n, an.reduced.components())
	}
}

// addSkew adds n concurrent transactions. Each scans the n keys from first on, and inserts one.
func (h *scanHistory) addSkew(first, n int, filter Filter) {
	for i := range n {
		t := h.begin(Snapshot, i)
		h.scan(t, first, first+n-1).Filter = filter
		h.write(t, Write, first+i)
	}
}

// Snapshot isolation allows write skew, so that needs no expansion.
func TestAllowedCyclesFormNoComponent(t *testing.T) {
	h := newScanHistory(10)
	h.addSkew(0, 10, nil)
	an := reducedAnalysis(&h.History, Snapshot, 1)
	if found := an.run(); found != nil || an.reduced.components() != nil {
		t.Errorf("found %v, and the components %v", found, an.reduced.components())
	}
}

// A component whose cycles a filter removes uses up the budget. The retries must reach what follows.
func TestBudgetIsRaisedUntilThereIsAVerdict(t *testing.T) {
	h := newScanHistory(12)
	h.addSkew(0, 10, noValues{})
	if found := reducedAnalysis(&h.History, Serializable, 5).run(); found != nil {
		t.Errorf("without a cycle: %s", formatAnomalies(found))
	}
	h.addSkew(10, 2, nil)
	found := reducedAnalysis(&h.History, Serializable, 5).run()
	if len(found) != 1 || !slices.Equal(found[0].Txns, []uint64{11, 12}) || MayHaveOthers(found) {
		t.Errorf("with a cycle after the budget: %+v", found)
	}
}

// An old transaction joins a queue into one component, and all cycles pass through the last scan.
// One is found without expanding the other scans.
func TestCycleThroughOldTxnIsFoundWithinBudget(t *testing.T) {
	const jobs = 40
	h := newScanHistory(jobs + 1)
	h.addJobs(jobs)
	h.scan(h.begin(Snapshot, 0), 0, jobs)
	old := h.begin(Snapshot, len(h.Txns))
	h.scan(old, 0, 0)
	h.write(old, Write, jobs)
	found := reducedAnalysis(&h.History, Serializable, 30).run()
	if len(found) != 1 || found[0].Name != G2 || !MayHaveOthers(found) {
		t.Errorf("found %+v", found)
	}
}

// The filter of T6 skips the versions of T2 and T4, and T4 is not in the history.
func TestFilterSkipsVersionOfPriorWriter(t *testing.T) {
	h := newScanHistory(2)
	for range 2 {
		h.begin(Snapshot, 0)
		h.write(h.begin(Snapshot, 0), Write, 0)
	}
	writer := h.begin(Snapshot, 0)
	h.scan(writer, 1, 1)
	h.write(writer, Write, 0)
	reader := h.begin(Snapshot, 5)
	h.scan(reader, 0, 0).Filter = oddValues{}
	h.write(reader, Write, 1)
	h.Txns = slices.Delete(h.Txns, 3, 4)
	h.Partial = true
	found := reducedAnalysis(&h.History, Serializable, gapEdgeBudget).run()
	if len(found) != 1 || !slices.Equal(found[0].Txns, []uint64{5, 6}) {
		t.Errorf("found %+v", found)
	}
}
