package check

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// historiesOfAllClasses returns the histories of the other tests' tables, and random ones.
func historiesOfAllClasses(t *testing.T) (all []*History) {
	for _, k := range knownHistories {
		all = append(all, parseHistory(t, k.history, Serializable))
	}
	for _, c := range finalStateCases {
		h := twoNodeHistory(c.outcome)
		c.change(h)
		all = append(all, h)
	}
	for seed := range uint64(300) {
		all = append(all, &disorderlyScans(rand.New(rand.NewPCG(seed, 0))).History)
	}
	return all
}

// The check at a cut is the last one that sees the dropped transactions. So it must find all that the
// check at the end of the run would.
func TestCutFindsEveryClassOfAnomaly(t *testing.T) {
	names := func(list []Anomaly) (names []string) {
		for _, a := range list {
			names = append(names, a.Name)
		}
		return names
	}
	isFound := map[string]bool{}
	for i, h := range historiesOfAllClasses(t) {
		for level := range StrictSerializable + 1 {
			want := Anomalies(h, level)
			got, _ := checkerFor(h).AnomaliesAtCut(level, h.Txns[len(h.Txns)-1].ID+1)
			if !slices.Equal(names(got), names(want)) {
				t.Fatalf("history %d at %v:\ngot  %s\nwant %s", i, level, formatAnomalies(got), formatAnomalies(want))
			}
			for _, a := range got {
				isFound[a.Name] = true
			}
		}
	}
	for _, name := range reportOrder {
		isRare := strings.HasSuffix(name, realTime) && name != GSingle+realTime
		if !isFound[name] && !isRare {
			t.Errorf("no history has %s", name)
		}
	}
}

// A commit that is in flight at a cut may have installed only some of its writes.
func TestOnlyACutExcusesAnOpenTxn(t *testing.T) {
	h := twoNodeHistory(Open)
	removeInstalls(h, "n2")
	if found, _ := checkerFor(h).AnomaliesAtCut(OwnLevel, 1); found != nil {
		t.Errorf("at a cut: %s", formatAnomalies(found))
	}
	if found := Anomalies(h, OwnLevel); len(found) != 1 || found[0].Name != Atomicity {
		t.Errorf("at the end: %q", formatAnomalies(found))
	}
}

func TestDroppedTxnSpansACutWhileItCanCommit(t *testing.T) {
	for _, c := range []struct {
		outcome   Outcome
		inDoubt   []uint64
		decisions []Decision
		spans     bool
	}{
		{outcome: Open, spans: true},
		{outcome: Unknown, inDoubt: []uint64{1}, spans: true},
		{outcome: Unknown},
		{outcome: Unknown, inDoubt: []uint64{1}, decisions: []Decision{{Node: "n1", Txn: 1}}},
		{outcome: Aborted, inDoubt: []uint64{1}},
		{outcome: Committed, inDoubt: []uint64{1}},
	} {
		h := twoNodeHistory(c.outcome)
		removeInstalls(h, "n1", "n2")
		h.Txns[0].Commit = 0
		h.State[1].InDoubt = c.inDoubt
		h.Decisions = c.decisions
		if _, spanning := checkerFor(h).AnomaliesAtCut(Serializable, 2); (spanning != nil) != c.spans {
			t.Errorf("%+v: %v span the cut", c, spanning)
		}
	}
}
