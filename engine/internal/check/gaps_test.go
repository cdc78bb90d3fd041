package check

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// oddValues is the filter of a scan that selects the values that end in an odd digit.
type oddValues struct{}

func (oddValues) Matters(_ string, read, other *string) bool {
	isOdd := func(value *string) bool { return value != nil && *value != "" && (*value)[len(*value)-1]%2 == 1 }
	return isOdd(read) || isOdd(other)
}

// scanHistory builds a history in which transaction n commits at timestamp 2n, and reads the state
// of an earlier timestamp.
type scanHistory struct {
	History
	keys []string // sorted
}

func newScanHistory(numKeys int) *scanHistory {
	h := new(scanHistory)
	for i := range numKeys {
		h.keys = append(h.keys, fmt.Sprintf("k%05d", i))
	}
	return h
}

// begin adds a committed transaction that overlaps the given number of earlier ones.
func (h *scanHistory) begin(level Level, overlap int) *Txn {
	id := len(h.Txns) + 1
	start, commit := uint64(max(2*(id-overlap)-1, 1)), uint64(2*id)
	h.Txns = append(h.Txns, Txn{
		ID: uint64(id), Level: level, Answer: Committed, Start: start, Commit: commit, Began: start, Ended: commit,
	})
	return &h.Txns[id-1]
}

func (h *scanHistory) write(t *Txn, kind Kind, key int) {
	item := Item{Key: h.keys[key], Value: fmt.Sprint(t.ID), None: kind == Delete, Version: Version{t.ID, t.Commit}}
	t.Ops = append(t.Ops, Op{Kind: kind, Key: item.Key, Value: item.Value})
	h.Installs = append(h.Installs, Install{"n1", item})
}

// scan adds a scan of the keys from first to last.
func (h *scanHistory) scan(t *Txn, first, last int) *Op {
	visible := map[string]Item{}
	for _, v := range h.Installs {
		if v.TS <= t.Start || v.Txn == t.ID {
			visible[v.Key] = v.Item
		}
	}
	op := Op{Kind: Scan, At: t.Start, Range: &Range{Lo: h.keys[first], Hi: h.keys[last] + "\x00"}}
	for _, key := range h.keys[first : last+1] {
		if item, exists := visible[key]; exists && !item.None {
			op.Found = append(op.Found, item)
		}
	}
	t.Ops = append(t.Ops, op)
	return &t.Ops[len(t.Ops)-1]
}

// randomScans returns a history of overlapping scans, writes and deletes.
func randomScans(r *rand.Rand) *scanHistory {
	h := newScanHistory(2 + r.IntN(12))
	for range 3 + r.IntN(10) {
		t := h.begin(ReadCommitted+Level(r.IntN(4)), r.IntN(4))
		for _, key := range r.Perm(len(h.keys))[:2] {
			if r.IntN(2) == 0 {
				first := r.IntN(len(h.keys))
				op := h.scan(t, first, first+r.IntN(len(h.keys)-first))
				if r.IntN(3) == 0 {
					op.Filter = oddValues{}
				}
			}
			if r.IntN(2) == 0 {
				h.write(t, Write+Kind(r.IntN(2)), key)
			}
		}
	}
	return h
}

// damage makes one change that a faulty store or an incomplete record could cause.
func (h *scanHistory) damage(r *rand.Rand) {
	i := r.IntN(len(h.Txns))
	t := &h.Txns[i]
	switch r.IntN(7) {
	case 0: // a stale snapshot
		t.Began = t.Ended - 1
	case 1:
		t.Start = 1
	case 2:
		t.Answer = Aborted
	case 3:
		h.Txns = slices.Delete(h.Txns, i, i+1)
		h.Partial = true
	case 4:
		slices.Reverse(h.Installs[r.IntN(len(h.Installs)+1):])
	case 5:
		for k := range t.Ops {
			t.Ops[k].Found = nil
		}
	case 6:
		for k := range t.Ops {
			t.Ops[k].At = 0
		}
	}
}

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
		r := rand.New(rand.NewPCG(seed, 0))
		h := randomScans(r)
		for range r.IntN(3) {
			h.damage(r)
		}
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

// noValues is a filter that selects nothing.
type noValues struct{}

func (noValues) Matters(string, *string, *string) bool { return false }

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
