package jepsen

import (
	"slices"

	"conclave/engine/cycles"
)

// The names of the anomalies that are not cycles.
const (
	g1a               = "G1a"
	g1b               = "G1b"
	internal          = "internal"
	futureRead        = "future-read"
	lostUpdate        = "lost-update"
	dirtyUpdate       = "dirty-update"
	duplicateElements = "duplicate-elements"
	incompatibleOrder = "incompatible-order"
)

// rule describes an anomaly and gives the weakest level that forbids it.
type rule struct {
	name       string
	commonName string // or ""
	definition string
	from       Level
}

// rules lists all anomalies, in report order.
var rules = []rule{
	{duplicateElements, "", "an element appears twice in a list", ReadCommitted},
	{incompatibleOrder, "", "two reads of a list, neither a prefix of the other", ReadCommitted},
	{cycles.G0, "dirty write", "a cycle of write dependencies", ReadCommitted},
	{g1a, "aborted read", "a read of an aborted write", ReadCommitted},
	{g1b, "intermediate read", "a read of a value that its writer later changed", ReadCommitted},
	{dirtyUpdate, "", "a committed write follows an aborted one", ReadCommitted},
	{futureRead, "", "a read of a value that the same transaction wrote only later", ReadCommitted},
	{cycles.G1c, "circular information flow", "a cycle of ww and wr dependencies", ReadCommitted},
	{internal, "", "a read that contradicts its own transaction", Snapshot},
	{lostUpdate, "", "two transactions read the same version and both wrote the key", Snapshot},
	{cycles.GSingle, "read skew", "a cycle with one anti-dependency", Snapshot},
	{cycles.GNonadjacent, "", "a cycle with several anti-dependencies, none adjacent", Snapshot},
	{cycles.G2Item, "write skew", "a cycle with adjacent anti-dependencies", Serializable},
}

// Summary describes the anomaly with this name, or returns "" if the name is unknown.
func Summary(name string) string {
	commonName, definition := describe(name)
	if commonName == "" {
		return definition
	}
	return commonName + ": " + definition
}

// Definition is like Summary, but does not begin with the anomaly's common name.
func Definition(name string) string {
	_, definition := describe(name)
	return definition
}

func describe(name string) (commonName, definition string) {
	for _, r := range rules {
		switch name {
		case r.name:
			return r.commonName, r.definition
		case r.name + "-realtime":
			return r.commonName, r.definition + ", closed by real-time order"
		case r.name + "-process":
			return r.commonName, r.definition + ", closed by the order within a process"
		}
	}
	return "", ""
}

// Verdict is the result of checking a history.
type Verdict struct {
	Found []Anomaly
	// Unknown lists, in sentences, what could not be checked. Blind means that nothing could: no
	// dependency between any two transactions was inferred.
	Unknown []string
	Blind   bool
	// IsIncomplete means that some reads were left out. An unknown order of writes alone is no such
	// case, because Elle's rules accept it.
	IsIncomplete bool
}

// Anomaly is one violation of the isolation level.
type Anomaly struct {
	Name  string
	Cycle []string // the shortest witness, as edges ("T1 -rw x-> T2") or transaction names
	Words []string // the same in sentences
	Txns  []Txn    // the transactions involved

	TextbookName string `json:"-"` // of a cycle, such as "lost update", or ""

	// LinearCycle is Cycle without arrows. It is nil unless the anomaly is a cycle.
	LinearCycle []string `json:"-"`
}

// Txn is a transaction involved in an anomaly.
type Txn struct {
	Name    string
	Line    int
	Process string
	Ops     string // as in the file, with long lists abbreviated
}

// checker holds the state of checking one history.
type checker struct {
	*History
	model *model
	edges []cycles.Edge
	found map[string]*Anomaly

	// writes that repeat a key's value; reads of values never written
	duplicateWrites, unwrittenReads int
	// keys with no total version order; keys with too many pairs to compare
	unorderedKeys, truncatedKeys int
}

// Judge returns the anomalies that level forbids, at most one of each name.
func (h *History) Judge(level Level) *Verdict {
	ck := &checker{History: h, model: &models[level], found: map[string]*Anomaly{}}
	ck.edges = make([]cycles.Edge, 0, len(h.ops))
	ck.reportBadReads()
	ops, first := ck.opsByKey()
	for k := range h.keys {
		switch keyOps := ops[first[k]:first[k+1]]; {
		case h.isLists:
			ck.inferList(int32(k), keyOps)
		case h.versioned:
			ck.inferVersioned(int32(k), keyOps)
		default:
			ck.inferRegister(int32(k), keyOps)
		}
	}
	ck.findCycles()
	v := &Verdict{Unknown: ck.caveats()}
	for _, r := range rules {
		for _, suffix := range []string{"", "-process", "-realtime"} {
			if a := ck.found[r.name+suffix]; a != nil && ck.model.forbids(r) {
				v.Found = append(v.Found, *a)
			}
		}
	}
	v.IsIncomplete = ck.duplicateWrites+ck.unwrittenReads+ck.truncatedKeys > 0
	v.Blind = len(v.Found) == 0 && len(ck.edges) == 0 && len(h.txns) > 1
	return v
}

// opsByKey returns operation indexes grouped by key, and within a key by transaction. Those of key
// k are ops[first[k]:first[k+1]].
func (ck *checker) opsByKey() (ops, first []int32) {
	first = make([]int32, len(ck.keys)+1)
	each := func(fn func(i, key int32)) {
		for t := range ck.txns {
			from := ck.txns[t].ops
			for i := from; i < from+ck.txns[t].count; i++ {
				fn(i, ck.ops[i].key)
			}
		}
	}
	each(func(_, key int32) { first[key+1]++ })
	for k := range ck.keys {
		first[k+1] += first[k]
	}
	ops = make([]int32, first[len(ck.keys)])
	next := slices.Clone(first)
	each(func(i, key int32) {
		ops[next[key]] = i
		next[key]++
	})
	return ops, first
}

// findCycles reports the shortest cycle of each name. Graph.Gravest finds the cycles of
// dependencies alone, and Graph.Past those that are closed by real-time order.
func (ck *checker) findCycles() {
	g := ck.newGraph(ck.edges)
	found := g.Gravest()
	for _, c := range found {
		ck.reportCycle(c.Name, c.Edges)
	}
	if ck.model.order == processOrder {
		ck.findProcessCycles()
	}
	if ck.model.order != realTimeOrder {
		return
	}
	began, ended := make([]int32, len(ck.txns)), make([]int32, len(ck.txns))
	for t := range ck.txns {
		began[t], ended[t] = ck.txns[t].began, ck.txns[t].ended
	}
	for _, c := range g.Past(began, ended, found) {
		last := c.Edges[len(c.Edges)-1]
		suffix := "-realtime"
		if ck.txns[last.From].process == ck.txns[last.To].process {
			suffix = "-process"
		}
		ck.reportCycle(c.Name+suffix, c.Edges)
	}
}

// addEdge adds an edge, unless it is a self-loop.
func (ck *checker) addEdge(from, to, key int32, kind cycles.Kind) {
	if from != to {
		ck.edges = append(ck.edges, cycles.Edge{From: from, To: to, Key: key, Kind: kind})
	}
}

// addAntiDependencies adds an RW edge from each reader of a version to each writer of a later one.
// The number of pairs is quadratic. Beyond a budget of 1024 edges plus 8 per transaction, it keeps
// only the writers that ended first, and counts the key as truncated.
func (ck *checker) addAntiDependencies(readers, writers []int32, key int32) {
	if len(readers) == 0 {
		return
	}
	if limit := 1024 + 8*(len(readers)+len(writers)); len(readers)*len(writers) > limit {
		slices.SortStableFunc(writers, func(a, b int32) int {
			return int(ck.txns[a].ended) - int(ck.txns[b].ended)
		})
		writers = writers[:max(2, limit/len(readers))]
		ck.truncatedKeys++
	}
	for _, r := range readers {
		for _, w := range writers {
			ck.addEdge(r, w, key, cycles.RW)
		}
	}
}
