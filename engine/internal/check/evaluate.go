package check

import (
	"slices"

	"conclave/engine/cycles"
	"conclave/engine/tooling"
)

// A filter with a tooling.Evaluator has a third answer: the effect of a version may be unknown.
// The first search takes such a version for a dependency. If one of its cycles has that edge, a
// second search leaves out all of them. An anomaly that only the first search finds is no failure,
// but a limit of the verdict.

// Evaluations are charged in rows. One may use maxEvaluationRows, and all of a search share a
// budget that grows with the history.
const (
	maxEvaluationRows   = 100_000
	minEvaluationBudget = 2_000_000
	evaluationRowsPerOp = 100
	// evaluationCost is charged for each evaluation, besides its rows.
	evaluationCost = 20
)

// evaluations is the part of a Checker that serves the reads with a tooling.Evaluator.
type evaluations struct {
	// evaluatedReads has those reads by their op.filter.
	evaluatedReads map[int32]*evaluatedRead
	// priorVersions has the versions of the final state that precede a partial history, by key and
	// oldest first. It is empty if there is no evaluated read.
	priorVersions []Item
	// lifetimes is nil until an evaluation needs it.
	lifetimes *lifetimes

	// evaluationBudget is the number of rows that the current search has left.
	evaluationBudget int64
	// ignoresUnknown is set during the second search.
	ignoresUnknown bool
	// unknownEdges has a read for each pair of transactions between which the current search has met
	// an unknown effect.
	unknownEdges map[readerAndWriter]*evaluatedRead
	// unevaluatedStatements is the result of UnevaluatedStatements.
	unevaluatedStatements []string
}

type readerAndWriter struct{ reader, writer int32 }

// evaluatedRead is a read whose filter has an Evaluator.
type evaluatedRead struct {
	tooling.Evaluator
	txn      int32
	snapshot uint64
	// ownWrites has the writes of the transaction that precede the read.
	ownWrites WriteSet
	// effects has, by key, the effects that hold for all versions.
	effects map[int32]tooling.Effect
}

// addEvaluatedReads notes the reads of the latest transaction that have an Evaluator. ops is all
// its operations, whose filters follow the first numFilters.
func (c *Checker) addEvaluatedReads(ops []Op, numFilters int32) {
	var writes WriteSet
	isFirst := true
	for i := range ops {
		if ops[i].Filter == nil {
			continue
		}
		numFilters++
		evaluator := tooling.EvaluatorOf(ops[i].Filter)
		if evaluator == nil {
			continue
		}
		if isFirst {
			writes = NewWriteSet(ops)
			isFirst = false
		}
		if c.evaluatedReads == nil {
			c.evaluatedReads = map[int32]*evaluatedRead{}
		}
		c.evaluatedReads[numFilters] = &evaluatedRead{
			Evaluator: evaluator, txn: int32(len(c.txns) - 1), snapshot: ops[i].At,
			ownWrites: writes.Before(i),
		}
	}
}

// versionMatters reports whether a read depends on a version of a key, whose value is other. filter
// is the op.filter of the read.
func (c *Checker) versionMatters(filter int32, version chainPosition, read, other *string) bool {
	if !c.matters(c.filters[filter-1], version.key, read, other) {
		return false
	}
	evaluated := c.evaluatedReads[filter]
	if evaluated == nil || c.isCancelled {
		return true
	}
	effect := c.evaluate(evaluated, version, read, other)
	if effect != tooling.UnknownEffect {
		return effect == tooling.HasEffect
	}
	// The edge of an earlier version begins at the transaction that has overwritten it.
	if int(version.at) < newestAt(c.chain(version.key), evaluated.snapshot) {
		version.at++
	}
	if writer, exists := c.writerAt(version); exists {
		c.unknownEdges[readerAndWriter{evaluated.txn, writer}] = evaluated
	}
	return !c.ignoresUnknown
}

func (c *Checker) evaluate(
	r *evaluatedRead, version chainPosition, read, other *string,
) tooling.Effect {
	if effect, isKnown := r.effects[version.key]; isKnown {
		return effect
	}
	allowed := min(maxEvaluationRows, c.evaluationBudget)
	work := &evaluationWork{rowsLeft: allowed - evaluationCost}
	rows := c.rowsWith(r, version, work)
	effect, isForAllVersions := r.Evaluate(c.keys[version.key], read, other, rows)
	c.evaluationBudget -= allowed - work.rowsLeft
	c.isCancelledAfter(int(allowed - work.rowsLeft))
	if isForAllVersions {
		if r.effects == nil {
			r.effects = map[int32]tooling.Effect{}
		}
		r.effects[version.key] = effect
	}
	return effect
}

// search runs the analysis that start returns, and a second one if an anomaly may need an unknown
// dependency. It returns the certain anomalies, and the first analysis.
func (c *Checker) search(start func() *analysis) (found []Anomaly, first *analysis) {
	c.unevaluatedStatements = nil
	first = start()
	found = first.run()
	unknown := map[string]*evaluatedRead{}
	for _, name := range reportOrder {
		if read := c.unknownReadIn(first.steps[name]); read != nil {
			unknown[name] = read
		}
	}
	if len(unknown) == 0 {
		return found, first
	}
	c.ignoresUnknown = true
	second := start()
	found = second.run()
	c.ignoresUnknown = false
	for _, name := range reportOrder {
		if unknown[name] == nil || second.steps[name] != nil {
			continue
		}
		if text := unknown[name].Statement(); !slices.Contains(c.unevaluatedStatements, text) {
			c.unevaluatedStatements = append(c.unevaluatedStatements, text)
		}
	}
	return found, first
}

// unknownReadIn returns the first read of a cycle whose edge may come from an unknown effect, or
// nil.
func (c *Checker) unknownReadIn(steps []step) *evaluatedRead {
	for _, s := range steps {
		pair := readerAndWriter{reader: s.From, writer: s.To}
		if s.Kind == cycles.WR {
			pair = readerAndWriter{reader: s.To, writer: s.From}
		} else if !s.Kind.Overtaken() {
			continue
		}
		if read := c.unknownEdges[pair]; read != nil {
			return read
		}
	}
	return nil
}

// UnevaluatedStatements returns the statements on whose unknown dependencies the anomalies rest
// that the latest check has not reported.
func (c *Checker) UnevaluatedStatements() []string { return c.unevaluatedStatements }
