package check

import (
	"math"
	"slices"

	"conclave/engine/cycles"
)

// The strict levels add an edge from each transaction to all that began after it had ended (Herlihy
// and Wing 1990; Adya 1999, §4.1). Two cycles with such an edge have common names:
//
//	stale read       T2 -rw x-> T1 -before-> T2               T2 missed a write that had ended
//	causal reverse   T3 -rw x-> T1 -before-> T2 -wr y-> T3    T3 saw the later of two writes only

// realTime is the suffix of the name of a cycle with a real-time edge.
const realTime = "-realtime"

// period is when a transaction began and ended, in logical time. Either is 0 if the transaction has
// no real-time edge at that end.
type period struct{ began, ended uint64 }

func periodOf(t *Txn) (p period) {
	if !t.AsOf {
		p.began = t.Began
	}
	if t.Answer == Committed { // after an unknown outcome it may commit at any time
		p.ended = t.Ended
	}
	return p
}

// realTimes returns when each transaction began and ended, as cycles.Graph.Past takes them.
func (an *analysis) realTimes() (began, ended []int32) {
	origin := uint64(math.MaxUint64) // the times are counted from 1 at the earliest, to fit in int32
	for _, p := range an.periods {
		origin = min(origin, p.began-1, p.ended-1) // 0 wraps around
	}
	began, ended = make([]int32, len(an.txns)), make([]int32, len(an.txns))
	for i, p := range an.periods {
		ended[i] = math.MaxInt32
		if p.began != 0 {
			began[i] = int32(min(p.began-origin, math.MaxInt32))
		}
		if p.ended != 0 {
			ended[i] = int32(min(p.ended-origin, math.MaxInt32))
		}
	}
	return began, ended
}

// checkRealTime reports the cycles that need a real-time edge.
func (an *analysis) checkRealTime(graph *cycles.Graph) {
	began, ended := an.realTimes()
	var known []cycles.Cycle
	for _, name := range reportOrder {
		if an.found[name] != nil {
			known = append(known, cycles.Cycle{Name: name})
		}
	}
	for _, cycle := range graph.Past(began, ended, known) {
		an.reportCycle(cycle.Name+realTime, cycle.Edges)
		an.found[cycle.Name+realTime].CommonName = an.commonName(cycle.Edges)
	}
}

// commonName returns the common name of a cycle with a real-time edge, or "".
func (an *analysis) commonName(edges []cycles.Edge) string {
	isBefore := func(e cycles.Edge) bool { return e.Kind == cycles.Before }
	before := edges[slices.IndexFunc(edges, isBefore)]
	isAnti := func(e cycles.Edge) bool { return e.Kind.Overtaken() }
	switch {
	case len(edges) == 2 && slices.ContainsFunc(edges, isAnti):
		return "stale read"
	case len(an.writesOf(before.From)) > 0 && len(an.writesOf(before.To)) > 0:
		return "causal reverse"
	}
	return ""
}
