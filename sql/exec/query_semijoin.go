package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/plan"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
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
	probes    *probes
}

// probes tells CHECK on which rows of its table a semi-join depends. They are those on which the runs of
// the subquery would depend: for each value that was looked for, the first row with it, or else any.
type probes struct {
	keys []*bind.Expr
	// witnesses has the key of that first row, or noWitness. It is empty once there are too many.
	witnesses hashTable[string]
	count     int
}

const (
	// noWitness is no key of a row.
	noWitness = "/"
	// maxProbes limits the size of probes, because the history keeps them. With more, every row matters that
	// satisfies the subquery's other conditions.
	maxProbes = 2000
)

// evalSemiJoin returns the result of an EXISTS from a hash table, unless its subquery must run.
func (r *Executor) evalSemiJoin(q *bind.Query) (exists, isEvaluated bool) {
	j := r.semiJoins[q.From]
	if j == nil || j.hasFailed || r.halted {
		return false, false
	}
	// An evaluation that starts again after a halt must take the same course, or it would take the results of
	// another read. So the build goes on only before the subquery has started for this outer row.
	if !j.isBuilt && (r.hasSameOuter(q) || !r.subqueries[q.ID].done) {
		return false, false
	}
	if j.input == nil {
		if !j.isDue(r) {
			return false, false
		}
		if count, _ := r.evalLimit(&plan.Limit{Count: q.Limit}); count == 0 {
			return false, false
		}
		j.probes = &probes{keys: j.InnerKeys}
		j.input = r.openScan(j.Scan)
		j.input.reader.skipsKey = false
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
	j.probes.add(r, key, witness)
	return witness != "", true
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
	if j.HasLookups {
		j.input.setQuota(r, r.outerScan.growth())
	}
	// The rows of the input are not outer rows.
	defer func(outer *scan) { r.outerScan = outer }(r.outerScan)
	for r.nextOfSubquery(j.input) {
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
	j.isBuilt = !j.abandonOnError(r) && !r.halted && !j.input.isPaused
}

// abandonOnError reports whether a condition has failed on a row. It then clears the error and sets hasFailed.
func (j *semiJoin) abandonOnError(r *Executor) bool {
	if err, isSQL := r.err.(*sqlerr.Error); isSQL && IsErrorOfRow(err) {
		r.err, r.halted = nil, false
		j.hasFailed, j.probes = true, nil
	}
	return j.hasFailed
}

// add records that a key was looked for. witness is "" if it was not found.
func (p *probes) add(r *Executor, key types.Row, witness string) {
	if p.count > maxProbes || p.witnesses.get(r, key) != "" {
		return
	}
	if witness == "" {
		witness = noWitness
	}
	p.witnesses.set(r, key, witness)
	p.count++
	if p.count > maxProbes {
		p.witnesses = hashTable[string]{}
	}
}

// dependOn reports whether the result depends on the row in the slots, which has the given key and
// satisfies the scan's filter. p may be nil.
func (p *probes) dependOn(r *Executor, rowKey string) bool {
	if p == nil || p.count > maxProbes {
		return true
	}
	witness := p.witnesses.get(r, r.evalAll(p.keys))
	return witness == noWitness || witness == rowKey
}

// hasSemiJoin reports whether a semi-join will replace the repeated scans of a table, which then need no copy.
func (r *Executor) hasSemiJoin(table *bind.Relation) bool {
	j := r.semiJoins[table]
	return j != nil && !j.hasFailed
}

// probesOf returns the probes of the semi-join that reads a table, or nil.
func (r *Executor) probesOf(table *bind.Relation) *probes {
	if j := r.semiJoins[table]; j != nil {
		return j.probes
	}
	return nil
}
