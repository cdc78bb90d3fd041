package check

import (
	"math"
	"slices"

	"conclave/engine/cycles"
	"conclave/engine/view"
)

// The names of anomalies.
const (
	G0           = cycles.G0
	G1a          = "G1a"
	G1b          = "G1b"
	G1c          = cycles.G1c
	GSingle      = cycles.GSingle
	GNonadjacent = cycles.GNonadjacent
	G2Item       = cycles.G2Item
	G2           = cycles.G2
	Atomicity    = "atomicity"
	Durability   = "durability"
	Heuristic    = "heuristic"
)

// reportOrder lists all anomaly names in the order in which they are reported.
var reportOrder = []string{
	G0, G1a, G1b, G1c, GSingle, GNonadjacent, G2Item, G2,
	G0 + realTime, G1c + realTime, GSingle + realTime, GNonadjacent + realTime, G2Item + realTime,
	G2 + realTime, Atomicity, Durability, Heuristic,
}

// Anomaly is a violation found in a history. Keys appear in it unescaped.
type Anomaly struct {
	Name  string
	Txns  []uint64 // in the order of the cycle
	Cycle []string // the shortest witness, as edges such as "T1 -rw x-> T2"
	Words []string // one sentence for each edge
	// Edges is Cycle as data. It is empty for an anomaly of one transaction, such as a lost write.
	Edges []Edge `json:"-"`
	// FactEdges is Cycle as data for an anomaly of one transaction.
	FactEdges []FactEdge `json:"-"`

	// CommonName is "stale read" or "causal reverse" for such a cycle of a strict level, "write skew"
	// or "non-repeatable read" for such a cycle through a scan without a phantom, or "".
	CommonName string `json:"-"`

	// Raft is Cycle as data for a violation of one of Raft's properties, which a cluster finds
	// without its history. It is nil for any other anomaly.
	Raft *view.RaftViolation `json:"-"`

	mayHaveOthers bool
}

// MayHaveOthers reports whether the check that returned the anomalies has searched only a part of
// the dependencies of scans. A check that finds no anomaly has searched them all.
func MayHaveOthers(anomalies []Anomaly) bool {
	return len(anomalies) > 0 && anomalies[0].mayHaveOthers
}

// Edge is a dependency of one transaction on another.
type Edge struct {
	From, To uint64
	Label    string // the kind and key, such as "rw x", or "ts" for the order of timestamps

	// These describe an edge that concerns a key. Key is "" for any other.
	Kind cycles.Kind
	Key  string
	Scan string // for RWRange, what From did, such as "scanned a to b"
	// entry is set if the reader depends on the row Key through an index entry that it did not find.
	entry string

	// These describe an edge that is an order in time: cycles.Before, committedFirst or snapshotFirst.
	order        cycles.Kind
	fromTS, toTS uint64

	heuristic Decision // the heuristic commit without which the edge would not exist, if there is one
}

// Anomalies returns the anomalies of h, at most one of each name, in a fixed order. With OwnLevel
// each transaction is checked at its own level; otherwise all are checked at level. h is not
// modified.
func Anomalies(h *History, level Level) []Anomaly { return checkerFor(h).Anomalies(level) }

// checkerFor returns a Checker loaded with h.
func checkerFor(h *History) *Checker {
	c := NewChecker(len(h.Txns), h.Partial)
	for i := range h.Txns {
		c.AddTxn(&h.Txns[i])
	}
	for i := range h.Installs {
		c.AddInstall(&h.Installs[i])
	}
	for _, d := range h.Decisions {
		c.AddDecision(d)
	}
	for i := range h.State {
		c.AddRange(&h.State[i])
	}
	return c
}

// Anomalies checks the history that was added, like the function Anomalies. Nothing may be added
// afterwards.
func (c *Checker) Anomalies(level Level) []Anomaly {
	found, _ := c.search(func() *analysis { return c.newFastestAnalysis(level) })
	return c.withDropped(level, found)
}

// newFastestAnalysis returns an analysis that uses the reduced graph if that saves time.
func (c *Checker) newFastestAnalysis(level Level) *analysis {
	an := c.newAnalysis(level)
	gaps, numKeys := c.allGaps()
	switch {
	case numKeys > c.numOps()+fewGapKeys:
		an.gapIndex = c.newGapIndex(gaps)
	case c.filters != nil && c.numOps() > fewFilteredOps, c.numResults > fewResults:
		// The gaps have only a linear number of edges, so they need no budget.
		an.gapIndex = c.newGapIndex(gaps)
		an.budget = math.MaxInt64
	}
	return an
}

// fewFilteredOps is the number of operations up to which a history is checked without the reduced
// graph, although it has filters.
const fewFilteredOps = 1000

// fewResults is the total length of the results of scans up to which a history is checked without
// the reduced graph. The whole graph has an edge for each key that a scan has found.
const fewResults = 100_000

// fewGapKeys is the number of keys in gaps, beyond one for each operation, up to which it is
// quicker to visit them all than to build a gapIndex.
const fewGapKeys = 1000

func (c *Checker) newAnalysis(level Level) *analysis {
	c.buildIndex()
	c.filterBudget = filterStepBudget
	c.hasUntestedVersions = false
	if c.evaluatedReads != nil {
		c.evaluationBudget = minEvaluationBudget + evaluationRowsPerOp*c.numOps()
		c.unknownEdges = map[readerAndWriter]*evaluatedRead{}
	}
	return &analysis{
		Checker: c, level: level, budget: gapEdgeBudget,
		found: map[string]*Anomaly{}, steps: map[string][]step{},
	}
}

func (an *analysis) run() []Anomaly {
	an.checkReads()
	an.checkTimestamps()
	isComplete := an.checkCycles()
	if an.isCancelled {
		return nil
	}
	if len(an.state) > 0 {
		an.checkFinalState()
	}
	an.attributeToHeuristics()
	var all []Anomaly
	for _, name := range reportOrder {
		if a := an.found[name]; a != nil {
			a.mayHaveOthers = !isComplete
			all = append(all, *a)
		}
	}
	return all
}

// analysis is the state of one call of Checker.Anomalies.
type analysis struct {
	*Checker
	level Level
	found map[string]*Anomaly
	steps map[string][]step // the edges of each anomaly in found that has a cycle

	// gapIndex and reduced are nil if the whole graph is built.
	gapIndex *gapIndex
	reduced  *reducedGraph
	budget   int64 // see gapEdgeBudget
	// isAtCut means that the history continues, so a commit may be in flight.
	isAtCut bool
	// hasTestedAllVersions means that spansCut has replaced reduced by a graph with the scope
	// versionsWithinBudget.
	hasTestedAllVersions bool
}

func (an *analysis) reportCycle(name string, edges []cycles.Edge) {
	steps := make([]step, len(edges))
	for i, e := range edges {
		steps[i].Edge = e
	}
	previous := an.found[name]
	an.report(name, steps...)
	if a := an.found[name]; a != previous {
		a.CommonName = an.nameWithoutPhantom(name, edges)
	}
}

// nameWithoutPhantom returns the common name of a cycle whose scans have missed only changes of
// values, or "".
func (an *analysis) nameWithoutPhantom(name string, edges []cycles.Edge) string {
	i := slices.IndexFunc(edges, func(e cycles.Edge) bool { return e.Kind == cycles.RWRange })
	if i < 0 || slices.ContainsFunc(edges, an.isPhantom) {
		return ""
	}
	hasEdgeAtKey := func(kind cycles.Kind) bool {
		return slices.ContainsFunc(edges, func(e cycles.Edge) bool {
			return e.Kind == kind && e.Key == edges[i].Key
		})
	}
	switch {
	case name == "G2":
		return "write skew"
	case name == "G-single" && hasEdgeAtKey(cycles.WR) && !hasEdgeAtKey(cycles.WW):
		return "non-repeatable read"
	}
	return ""
}

// isPhantom reports whether an edge leads from a scan to a write that has made a key appear or
// disappear.
func (an *analysis) isPhantom(e cycles.Edge) (isPhantom bool) {
	if e.Kind != cycles.RWRange {
		return false
	}
	writes, _ := an.opsOf(e.To)
	for _, o := range writes {
		if (o.Kind == Write || o.Kind == Delete) && o.key == e.Key {
			isPhantom = o.Kind == Delete
		}
	}
	for _, obs := range an.observationsOf(e.From, an.readKey(e)) {
		wasAbsent := obs.missing || obs.none
		isPhantom = isPhantom || (obs.op.Kind == Scan && wasAbsent)
	}
	return isPhantom
}

// report records an anomaly, unless one of that name with at most as many edges has been recorded.
func (an *analysis) report(name string, steps ...step) {
	if old := an.found[name]; old != nil && len(old.Cycle) <= len(steps) {
		return
	}
	a := &Anomaly{Name: name}
	for i := range steps {
		e := &steps[i]
		if id := an.txns[e.From].ID; len(a.Txns) == 0 || a.Txns[len(a.Txns)-1] != id {
			a.Txns = append(a.Txns, id)
		}
		edge := an.edgeOf(e)
		a.Edges, a.Cycle = append(a.Edges, edge), append(a.Cycle, edge.Format(txnName))
		a.Words = append(a.Words, edge.Explain(txnName))
	}
	an.found[name], an.steps[name] = a, slices.Clone(steps)
}
