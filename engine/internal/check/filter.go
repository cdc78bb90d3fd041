package check

// Filter describes a read whose result depends only on some of the values that it could return,
// such as a SQL scan with a WHERE. A dependency then involves only the versions that change that
// result, as Adya (1999, section 4.4) defines it for predicate reads.
type Filter interface {
	// Matters reports whether the result could differ if key had held other in place of read. A nil
	// value is absent.
	Matters(key string, read, other *string) bool
}

// A read is tested on freeFilterSteps versions in each direction from the one that it has returned.
// To test all versions takes quadratic time, so further tests draw on one budget for the whole
// check.
const (
	freeFilterSteps  = 100
	filterStepBudget = 2_000_000
)

// chainPosition identifies a version by its key and its position, which may be outside the chain.
type chainPosition struct{ key, at int32 }

var noVersion = chainPosition{at: notInChain}

// writerAt returns the writer of a version, or false if the position is outside its chain.
func (c *Checker) writerAt(p chainPosition) (t int32, exists bool) {
	if chain := c.chain(p.key); p.at >= 0 && int(p.at) < len(chain) {
		return chain[p.at].txn, true
	}
	return 0, false
}

// dependencies returns the version on which a read at position at depends, and the version that
// overwrites it. A version that is not in the scope counts as one that changes the read's result.
func (c *Checker) dependencies(
	s *observation, at int32, scope *filterScope,
) (from, next chainPosition) {
	from, next = chainPosition{s.key, at}, chainPosition{s.key, at + 1}
	if s.op.filter == 0 {
		return from, next
	}
	chain := c.chain(s.key)
	testsEarlier := func(i int32) bool { return i >= 0 && scope.hasEarlier(&chain[i]) }
	testsLater := func(i int32) bool { return int(i) < len(chain) && scope.hasLater(&chain[i]) }
	if !testsEarlier(at) && !testsLater(at+1) {
		return from, next
	}
	filter := c.filters[s.op.filter-1]
	if row, isEntry := c.rowOf(filter, s.key); isEntry {
		entry := entryRead{Checker: c, filter: s.op.filter, scope: scope, entry: s.key, row: row}
		if from, next, isJudged := entry.dependencies(s, at); isJudged {
			return from, next
		}
	}
	read, isKnown := c.valueRead(s, at)
	matters := func(i int32) bool {
		other, ok := c.valueAt(s.key, i)
		return !ok || !isKnown || c.versionMatters(s.op.filter, chainPosition{s.key, i}, read, other)
	}
	for steps := 0; testsEarlier(from.at) && !matters(from.at-1); from.at-- {
		if !c.takeStep(&steps) {
			from = c.giveUpAt(from, scope)
			break
		}
	}
	for steps := 0; testsLater(next.at) && !matters(next.at); next.at++ {
		if !c.takeStep(&steps) {
			return from, c.giveUpAt(next, scope)
		}
	}
	return from, next
}

// matters is Filter.Matters. It returns true once the check is cancelled, which ends a search.
func (c *Checker) matters(filter Filter, key int32, read, other *string) bool {
	return c.isCancelledAfter(1) || filter.Matters(c.keys[key], read, other)
}

// takeStep adds one to the steps of a search along a chain, and reports whether the budget allows
// that.
func (c *Checker) takeStep(steps *int) bool {
	*steps++
	if *steps <= freeFilterSteps {
		return true
	}
	c.filterBudget--
	return c.filterBudget >= 0
}

// giveUpAt returns the result of a search that has spent the budget at a version. An edge to that
// version would keep every path, but could close a false cycle.
func (c *Checker) giveUpAt(version chainPosition, scope *filterScope) chainPosition {
	if scope.keepsAllPaths {
		return version
	}
	c.hasUntestedVersions = true
	return noVersion
}

// HasUntestedVersions reports whether the latest check has spent its budget for the tests of
// filters, and so may have missed a dependency.
func (c *Checker) HasUntestedVersions() bool { return c.hasUntestedVersions }

// valueRead returns the value that a read at position at has seen, and whether it is known.
func (c *Checker) valueRead(s *observation, at int32) (*string, bool) {
	switch {
	case at != beforeFirst:
		return c.valueAt(s.key, at)
	case s.missing, s.none:
		return nil, true
	}
	return c.valueOf(s.key, s.TS) // its writer is older than the history
}

// findPriorVersions fills in priorTS from the reads of each key's first writer. Without it, a
// filter would take the first update of a row in a partial history for an insert.
func (c *Checker) findPriorVersions() {
	if !c.partial || c.filters == nil {
		return
	}
	c.priorTS = map[int32]uint64{}
	for t := range int32(len(c.txns)) {
		c.eachRead(t, func(obs *observation) {
			if chain := c.chain(obs.key); len(chain) == 0 || chain[0].txn != t {
				return
			}
			if obs.missing || obs.none {
				delete(c.priorTS, obs.key)
			} else {
				c.priorTS[obs.key] = obs.TS
			}
		}, nil)
	}
}

// valueAt returns the value at a position in a key's chain, and whether it is known.
func (c *Checker) valueAt(key, at int32) (*string, bool) {
	if at == beforeFirst {
		if ts, exists := c.priorTS[key]; exists {
			return c.valueOf(key, ts)
		}
		return nil, true
	}
	v := c.chain(key)[at]
	if v.tombstone {
		return nil, true
	}
	if c.chainValues == nil {
		c.chainValues = make([]*string, len(c.chains))
	}
	cached := &c.chainValues[c.chainStart[key]+at]
	if *cached == nil {
		value, isKnown := c.valueOf(key, v.ts)
		if !isKnown {
			return nil, false
		}
		*cached = value
	}
	return *cached, true
}

func (c *Checker) valueOf(key int32, ts uint64) (*string, bool) {
	value, ok := c.values[installID{c.keys[key], ts}]
	return &value, ok
}

// installID identifies an installed version.
type installID struct {
	key string
	ts  uint64
}

// keepValue records the value of a version for the filters.
func (c *Checker) keepValue(key string, ts uint64, value string) {
	c.values[installID{key, ts}] = value
}
