package exec

import (
	"cmp"
	"slices"

	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/plan"
)

// semiJoin is the state of a plan.SemiJoin.
type semiJoin struct {
	*plan.SemiJoin
	runs    int // of the subquery itself, each for other values of the outer row
	input   *scan
	isBuilt bool
	// hasFailed is set if a condition has failed on a row. The subquery need not reach that row, so it
	// goes on running for each outer row.
	hasFailed bool
	// witnesses has the key of the first row with each value of InnerKeys.
	witnesses hashTable[string]
	hashTrial
}

// evalSemiJoin returns the result of an EXISTS from a hash table, unless its subquery must run.
func (r *Executor) evalSemiJoin(q *bind.Query) (exists, isEvaluated bool) {
	j := r.semiJoins[q.From]
	if j == nil || j.hasFailed || r.halted {
		return false, false
	}
	// An evaluation that starts again after a halt must take the same course, or it would take the results of
	// another read. So the build goes on only before the subquery has started for this outer row.
	if !j.isBuilt && (r.hasSameOuter(q) || !r.subqueries[q.ID].done) {
		j.hasReachedTable = j.hasReachedTable || !r.subqueries[q.ID].done
		return false, false
	}
	if j.input == nil && !j.openInput(r, q) {
		return false, false
	}
	if !j.isBuilt {
		j.build(r)
	}
	if !j.isBuilt {
		return false, r.halted
	}
	if !r.allTrue(j.OuterTerms) {
		return false, !j.abandonOnError(r)
	}
	key := r.evalAll(j.OuterKeys)
	if r.halted || slices.Contains(key, null) {
		return false, true
	}
	witness := j.witnesses.get(r, key)
	j.input.probes.add(r, key, cmp.Or(witness, noWitness))
	if r.Observer != nil && witness != "" {
		r.observeRow(j.Scan.Table, witness)
	}
	return witness != "", true
}

// openInput opens the scan that fills the hash table, and reports whether the time for that has come.
func (j *semiJoin) openInput(r *Executor, q *bind.Query) bool {
	if count, _ := r.evalLimit(&plan.Limit{Count: q.Limit}); count == 0 {
		return false
	}
	if j.isDue(r) {
		j.input = r.openScan(j.Scan)
	} else if j.input = j.startTrial(r, j.Scan, j.runs, r.outerScan.growth()); j.input == nil {
		return false
	}
	j.input.probes = &probes{keys: j.InnerKeys}
	j.sizeProbes(j.input.probes)
	j.input.reader.skipsKey = false
	return true
}

// isDue reports whether it is time to start on the hash table.
func (j *semiJoin) isDue(r *Executor) bool {
	if !j.HasLookups || j.runs >= maxLookups {
		return true
	}
	return j.runs >= minLookups && float64(j.runs)*r.outerScan.growth() >= manyLookups
}

// countRun notes that a subquery starts to run for an outer row.
func (r *Executor) countRun(q *bind.Query) {
	n := r.plan.SemiJoins[q]
	if n == nil {
		return
	}
	if r.semiJoins[q.From] == nil {
		lazymap.Set(&r.semiJoins, q.From, &semiJoin{SemiJoin: n})
	}
	r.semiJoins[q.From].runs++
}

// build fills the hash table as far as the quota of its scan allows. It can halt the run.
func (j *semiJoin) build(r *Executor) {
	if j.HasLookups && !j.isOnTrial {
		j.input.setQuota(r, r.outerScan.growth())
	}
	// The rows of the input are not outer rows.
	defer func(outer *scan) { r.outerScan = outer }(r.outerScan)
	for r.nextOfSubquery(j.input) {
		j.witnesses.expectedSize = j.input.numFetched()
		key := r.evalAll(j.InnerKeys)
		if !r.halted && !slices.Contains(key, null) && j.witnesses.get(r, key) == "" {
			witness := j.Scan.Table.RowKey(r.row(j.Scan.Range))
			j.witnesses.set(r, key, witness)
			r.chargeMemory(1, valueSize+totalLength(key)+len(witness))
		}
		if r.halted {
			break
		}
	}
	if j.hasTrialOverflowed(r, j.input) {
		j.input = nil
		return
	}
	j.isBuilt = !j.abandonOnError(r) && !r.halted && !j.input.isPaused
}

// abandonOnError reports whether a condition has failed on a row. It then clears the error and sets hasFailed.
func (j *semiJoin) abandonOnError(r *Executor) bool {
	j.hasFailed = j.hasFailed || r.clearErrorOfRow()
	return j.hasFailed
}

// hasSemiJoin reports whether a semi-join will replace the repeated scans of a table, which then need no copy.
func (r *Executor) hasSemiJoin(table *bind.Relation) bool {
	j := r.semiJoins[table]
	return j != nil && !j.hasFailed
}
