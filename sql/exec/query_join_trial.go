package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// A hash table of a small table costs less than a few dozen lookups. After its first lookups, a join or a
// semi-join therefore reads the inner table on trial (query_trial.go). That reads rows which the statement does
// not need, so it must have no effect but on speed: it gives up where it would wait or fail, and the lookups go on.
// Only the server makes the trial, because the steps and the virtual time of a saved run must not change.

const (
	lookupsBeforeTrial = 3
	// keysPerLookup is the number of keys that a trial may read for each lookup that it would save.
	keysPerLookup = 4
	// minTrialKeys is the smallest limit that is worth a trial.
	minTrialKeys = 32
)

// hashTrial is the state of the trials of one join or semi-join.
type hashTrial struct {
	// hasReachedTable is set once a lookup has sent a request, so that the statement needs the table's range.
	hasReachedTable bool
	isOnTrial       bool
	// maxKeys is the limit of the latest trial. Another follows only if the estimate grows fourfold.
	maxKeys int
}

// startTrial opens a scan of the inner table on trial, or returns nil if none is due. growth is that of the outer rows.
func (h *hashTrial) startTrial(r *Executor, n *plan.Scan, numLookups int, growth float64) *scan {
	// A full page would not show whether the table ends there.
	maxKeys := int(min(keysPerLookup*float64(numLookups)*(growth-1), serverPageSize))
	if !h.hasReachedTable || numLookups < lookupsBeforeTrial || maxKeys < max(minTrialKeys, 4*h.maxKeys) {
		return nil
	}
	h.maxKeys = maxKeys
	if !r.mayReadNeedlessly(n) {
		return nil
	}
	s := r.openOnTrial(n)
	if s != nil {
		h.isOnTrial = true
		s.trial.maxKeys, s.trial.isOptional = maxKeys, true
	}
	return s
}

// sizeProbes prepares p, which may be nil, for the lookups that the latest trial would save.
func (h *hashTrial) sizeProbes(p *probes) {
	if p != nil {
		p.witnesses.expectedSize = h.maxKeys / keysPerLookup
	}
}

// mayReadNeedlessly reports whether a scan can read further rows without an effect on any transaction.
func (r *Executor) mayReadNeedlessly(n *plan.Scan) bool {
	o := &r.Txn.Options
	protectsReads := o.Isolation == engine.Serializable || o.Locking
	if !r.isOnServer() || r.Catalog.Shared || protectsReads {
		return false
	}
	// Under LAYOUT COLUMNS, CHECK cannot tell which keys were probed. A walk reads its rows in several steps.
	if n.Table.ByColumn || n.Order != nil {
		return false
	}
	return r.Simulated == nil || isInOneRange(r.Simulated, n.Table)
}

// isInOneRange reports whether one range has the rows and the index entries of a table.
func isInOneRange(c *engine.Cluster, t *schema.Table) bool {
	keys := schema.PrefixSpan(t.Key.Prefix())
	for i := range t.Indexes {
		entries := schema.PrefixSpan(t.Indexes[i].Prefix())
		keys.From, keys.To = min(keys.From, entries.From), max(keys.To, entries.To)
	}
	return len((&Cluster{Ranges: c.RangeViews()}).rangesOf(keys)) == 1
}

// hasTrialOverflowed reports whether the scan of a trial has given up. The caller must then discard it.
func (h *hashTrial) hasTrialOverflowed(r *Executor, s *scan) bool {
	if !h.isOnTrial || !s.hasOverflowed {
		return false
	}
	h.isOnTrial = false
	delete(r.copies, s.Scan) // its next run does not count as a repetition
	return true
}

// clearErrorOfRow reports whether the run has failed on a row that lookups might not reach, and then clears the error.
func (r *Executor) clearErrorOfRow() bool {
	err, isSQL := r.err.(*sqlerr.Error)
	if !isSQL || (!IsErrorOfRow(err) && err.State != sqlerr.DataCorrupted) {
		return false
	}
	r.err, r.halted = nil, false
	return true
}

// maybeStartTrial opens the right side on trial, if that is due.
func (j *join) maybeStartTrial(r *Executor) {
	right, isScan := j.Right.(*plan.Scan)
	if !isScan || j.LeftKeys == nil || j.right != nil {
		return
	}
	lookup := j.Lookup.(*plan.Scan)
	if j.isBelowLimit() && j.demand.isUnpredictable {
		return
	}
	// The filter of a lookup has all conditions of the join.
	if slices.ContainsFunc(lookup.Filter, needsRun) {
		return
	}
	if s := j.startTrial(r, right, j.lookups, growthOf(j.left)); s != nil {
		j.setRight(r, s)
		j.sizeProbes(j.probes)
	}
}

// isBelowLimit reports whether a LIMIT may stop a lookup between two matches. CHECK then ignores the later ones, but
// it counts all the matches in a hash table.
func (j *join) isBelowLimit() bool {
	l := j.demand.by
	return l != nil && l.count >= 0 && !j.Lookup.(*plan.Scan).IsPointLookup()
}

// mayReachLimit reports whether the LIMIT may take its last row from the current left row, whose candidates in the hash
// table begin at first. A join on trial looks such a row up, so that CHECK counts what it would without the trial.
func (j *join) mayReachLimit(first int) bool {
	if !j.isOnTrial || !j.isBelowLimit() {
		return false
	}
	var numRows int64
	for i := first; i > 0; i = j.rows[i-1].next {
		numRows++
	}
	if j.Kind == "LEFT" {
		numRows = max(numRows, 1)
	}
	// A group is complete at the first row of the next, and all matches of a left row are in one group.
	if j.demand.isBelowGroup {
		numRows = min(numRows, 1)
	}
	l := j.demand.by
	return numRows-l.offset >= l.count
}
