package check

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// until returns the history as it was at a timestamp.
func (h *scanHistory) until(ts uint64) *History {
	part := new(History)
	for _, t := range h.Txns {
		if t.Commit > ts {
			t = Txn{ID: t.ID, Level: t.Level, Start: t.Start, Began: t.Began}
		}
		if t.Began <= ts {
			part.Txns = append(part.Txns, t)
		}
	}
	slices.SortStableFunc(part.Txns, func(a, b Txn) int { return int(a.Began) - int(b.Began) })
	part.Installs = slices.DeleteFunc(slices.Clone(h.Installs), func(v Install) bool { return v.TS > ts })
	return part
}

// from returns the history without the transactions before first.
func (h *scanHistory) from(first uint64) *History {
	installs := slices.DeleteFunc(slices.Clone(h.Installs), func(v Install) bool { return v.Txn < first })
	return &History{Txns: h.Txns[first-1:], Installs: installs, Partial: true}
}

// Two parts have an anomaly only if the whole has one. They miss one only if a transaction spans the cut.
func TestCutLosesNoAnomalySilently(t *testing.T) {
	numMissed, numComplete := 0, 0
	for seed := range uint64(5000) {
		r := rand.New(rand.NewPCG(seed, 0))
		h := randomScans(r)
		lastEnded := 1 + r.Uint64N(uint64(len(h.Txns)))
		firstKept := 1 + r.Uint64N(lastEnded)
		inParts, spanning := checkerFor(h.until(2*lastEnded)).AnomaliesAtCut(Serializable, firstKept)
		inParts = append(inParts, Anomalies(h.from(firstKept), Serializable)...)
		inWhole := Anomalies(&h.History, Serializable)
		switch {
		case inWhole != nil && inParts == nil && spanning != nil:
			numMissed++
		case (inWhole == nil) != (inParts == nil):
			t.Fatalf("seed %d: the whole has %v, and its parts have %v", seed, inWhole, inParts)
		case spanning == nil && firstKept > 1:
			numComplete++
		}
	}
	if numMissed == 0 || numComplete < 1000 {
		t.Errorf("%d cuts hid an anomaly, and %d were complete", numMissed, numComplete)
	}
}

// T4 overlaps the open T5, and has missed a write of T2. T3 has missed a write of the dropped T1. So T5
// spans the cut if T2 precedes T3. That is so if the filter of T2 selects what T3 has written, which the
// reduced graph has not tested.
func TestUntestedVersionDoesNotSpanACut(t *testing.T) {
	for filter, want := range map[Filter]bool{noValues{}: false, oddValues{}: true} {
		h := newScanHistory(3)
		h.write(h.begin(Snapshot, 0), Write, 0)
		second := h.begin(Snapshot, 0)
		h.read(second, 1, second.Start).Filter = filter
		h.write(second, Write, 2)
		third := h.begin(Snapshot, 2)
		h.read(third, 0, third.Start)
		h.write(third, Write, 1)
		fourth := h.begin(Snapshot, 2)
		h.read(fourth, 2, fourth.Start)
		h.begin(Snapshot, 1)
		if _, spanning := checkerFor(h.until(8)).AnomaliesAtCut(Serializable, 2); (spanning != nil) != want {
			t.Errorf("with the filter %T, the result is %v", filter, spanning)
		}
	}
}

// T3 overlaps T2, which changes a key that T1 has inserted. T3 misses one of T2's writes, and then
// asks whether the key exists. That is a cycle if T2 has deleted the key, with or without T1.
func TestFilterKnowsTheVersionBeforeACut(t *testing.T) {
	for kind, want := range map[Kind]int{Write: 0, Delete: 1} {
		h := newScanHistory(2)
		h.write(h.begin(ReadCommitted, 0), Write, 0)
		writer := h.begin(ReadCommitted, 0)
		h.scan(writer, 0, 0).Filter = noValues{}
		h.write(writer, kind, 0)
		h.write(writer, Write, 1)
		reader := h.begin(ReadCommitted, 1)
		h.scan(reader, 1, 1)
		reader.Start = reader.Commit - 1
		h.scan(reader, 0, 0).Filter = existence{}
		for _, history := range []*History{&h.History, h.from(2)} {
			if found := Anomalies(history, Serializable); len(found) != want {
				t.Errorf("kind %d, partial %v: found %v", kind, history.Partial, found)
			}
		}
	}
}

// T1 idles through the whole history. T3 overlaps the dropped T2, and T5 only the kept T4.
func TestCutNamesEachSpanningTxn(t *testing.T) {
	committed := func(id, began, ended uint64) Txn {
		return Txn{ID: id, Start: began, Began: began, Commit: ended, Ended: ended, Answer: Committed}
	}
	open := func(id, began uint64) Txn { return Txn{ID: id, Start: began, Began: began} }
	h := &History{Txns: []Txn{open(1, 1), committed(2, 2, 4), open(3, 3), committed(4, 5, 7), open(5, 6)}}
	if _, spanning := checkerFor(h).AnomaliesAtCut(Serializable, 3); !slices.Equal(spanning, []uint64{1, 3}) {
		t.Errorf("%v span the cut, want 1 and 3", spanning)
	}
}
