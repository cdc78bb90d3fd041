package jepsen

import (
	"slices"

	"conclave/engine/cycles"
)

// Level is the isolation level that a history is checked against. It is an index in Levels.
type Level uint8

// The main levels, weakest first.
const (
	ReadCommitted Level = iota
	Snapshot
	Serializable
	StrictSerializable
)

// Levels holds the name of each Level: the main levels, followed by further consistency models of
// Elle.
var Levels = func() (names []string) {
	for _, m := range models {
		names = append(names, m.name)
	}
	return names
}()

// model defines a Level.
type model struct {
	name       string
	base       Level // the main level whose rules apply
	order      order
	dirtyReads bool // only the rules about writes apply
}

// order is the order that transactions must respect in addition to their dependencies.
type order uint8

const (
	anyOrder order = iota
	processOrder
	realTimeOrder
)

// models is indexed by Level. Repeatable read differs from serializable only for predicate reads,
// which these histories do not have.
var models = []model{
	{"read-committed", ReadCommitted, anyOrder, false},
	{"snapshot", Snapshot, anyOrder, false},
	{"serializable", Serializable, anyOrder, false},
	{"strict-serializable", Serializable, realTimeOrder, false},
	{"read-uncommitted", ReadCommitted, anyOrder, true},
	{"repeatable-read", Serializable, anyOrder, false},
	{"strong-session-read-uncommitted", ReadCommitted, processOrder, true},
	{"strong-session-read-committed", ReadCommitted, processOrder, false},
	{"strong-session-snapshot-isolation", Snapshot, processOrder, false},
	{"strong-session-serializable", Serializable, processOrder, false},
	{"strong-read-uncommitted", ReadCommitted, realTimeOrder, true},
	{"strong-read-committed", ReadCommitted, realTimeOrder, false},
	{"strong-snapshot-isolation", Snapshot, realTimeOrder, false},
}

// forbids reports whether the model forbids the anomaly of a rule.
func (m *model) forbids(r rule) bool {
	if m.dirtyReads {
		return r.name == cycles.G0 || r.name == duplicateElements
	}
	return m.base >= r.from
}

// newGraph returns the graph of edges, with the rule that says which cycles the model forbids:
// those without anti-dependencies (None), those in which no two are adjacent (Apart), or all.
func (ck *checker) newGraph(edges []cycles.Edge) *cycles.Graph {
	rule := [...]cycles.Rule{
		ReadCommitted: cycles.None, Snapshot: cycles.Apart, Serializable: cycles.All,
	}[ck.model.base]
	return cycles.New(edges, len(ck.txns), func(int32) cycles.Rule { return rule })
}

// findProcessCycles reports the cycles that need the order within a process. In the search, that
// order takes the form of write dependencies without a key.
func (ck *checker) findProcessCycles() {
	const noKey = -1
	edges, previous := slices.Clone(ck.edges), map[int32]int32{}
	for t, tx := range ck.txns {
		if tx.outcome == aborted || tx.process < 0 {
			continue
		}
		if from, ok := previous[tx.process]; ok {
			edges = append(edges, cycles.Edge{From: from, To: int32(t), Key: noKey, Kind: cycles.WW})
		}
		if tx.ended != never {
			previous[tx.process] = int32(t)
		}
	}
	for _, c := range ck.newGraph(edges).Gravest() {
		name := c.Name
		for i := range c.Edges {
			if e := &c.Edges[i]; e.Key == noKey {
				e.Key, e.Kind, name = 0, cycles.Before, c.Name+"-process"
			}
		}
		if name != c.Name && ck.found[c.Name] == nil {
			ck.reportCycle(name, c.Edges)
		}
	}
}
