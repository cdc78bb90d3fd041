package exec

// A hash table takes the place of the lookups of a join or an EXISTS. That pays if many outer rows remain, and
// costs a thousand times too much if they are few and the table is large. The size of the table is unknown until
// it is read, so its scan gets a quota: as many rows as cost what the remaining lookups are expected to. At the
// quota the scan pauses, and the lookups go on. In case more of them remain than was expected, a part of their
// work is added to the quota.

const (
	hashedRowCost = 2 // the work of reading a row into a hash table, in the unit of opCost
	pastWorkShare = 0.25
)

// unknownGrowth is the growth of an operator that cannot tell how many rows remain.
const unknownGrowth = 10

// growthOf estimates by what factor the number of rows that o has returned will have grown at its end.
func growthOf(o operator) float64 {
	switch o := o.(type) {
	case *scan:
		return o.growth()
	case *join:
		return growthOf(o.left)
	case *filter:
		return growthOf(o.input.operator)
	}
	return unknownGrowth
}

// growth is growthOf for a scan, which may be nil.
func (s *scan) growth() float64 {
	if s == nil {
		return unknownGrowth
	}
	in := &s.reader
	total := s.numFetched()
	if len(in.spans) > 0 || in.walker != nil || s.merge != nil {
		total *= 5 // the next page is four times as large
	}
	growth := float64(total) / float64(max(s.numTested, 1))
	if l := s.demand.by; l != nil && l.count >= 0 {
		growth = min(growth, 1+(float64(l.count)+float64(l.offset))/float64(max(l.numTaken, 1)))
	}
	return max(growth, 1)
}

// numFetched returns the number of rows that the scan has found so far, whether or not it has tested them.
func (s *scan) numFetched() int {
	in := &s.reader
	return s.numTested + len(in.pairs) + len(in.rowKeys) + len(in.entries) + len(s.fromCopy.rows)
}

// setQuota gives its quota to a scan that fills a hash table. growth is that of the outer rows.
func (s *scan) setQuota(r *Executor, growth float64) {
	otherWork := opCost*int(r.Became.n) + r.rowsExamined - s.numTested
	allowedWork := float64(otherWork) * (growth - 1 + pastWorkShare)
	s.quota = max(int(allowedWork/hashedRowCost), 1)
	s.isPaused = s.isPaused && s.numTested >= s.quota
}

// countTested counts a row that the filter has passed or rejected, and pauses the scan at its quota.
func (s *scan) countTested() {
	s.numTested++
	s.isPaused = s.quota > 0 && s.numTested >= s.quota
}
