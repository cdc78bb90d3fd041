package check

// Filter describes a read whose result depends only on some of the values that it could return,
// such as a SQL scan with a WHERE. A dependency then involves only the versions that change that
// result, as Adya (1999, section 4.4) defines it for predicate reads.
type Filter interface {
	// Matters reports whether the result could differ if key had held other in place of read. A nil
	// value is absent.
	Matters(key string, read, other *string) bool
}

// maxFilterSteps limits how many versions are tested in each direction from the one that was read.
const maxFilterSteps = 100

// dependencyRange returns the positions of the version on which a read at position at depends, and
// of the version that overwrites it. Either may be outside the chain. A version that is not in the
// scope counts as one that changes the read's result.
func (c *Checker) dependencyRange(s *observation, at int32, scope *filterScope) (from, next int32) {
	if s.op.filter == 0 {
		return at, at + 1
	}
	chain := c.chain(s.key)
	testsEarlier := func(i int32) bool { return i >= 0 && scope.hasEarlier(&chain[i]) }
	testsLater := func(i int32) bool { return int(i) < len(chain) && scope.hasLater(&chain[i]) }
	if !testsEarlier(at) && !testsLater(at+1) {
		return at, at + 1
	}
	filter := c.filters[s.op.filter-1]
	read, isKnown := c.valueRead(s, at)
	matters := func(i int32) bool {
		other, ok := c.valueAt(s.key, i)
		return !ok || !isKnown || c.isCancelledAfter(1) || filter.Matters(c.keys[s.key], read, other)
	}
	for from = at; testsEarlier(from) && !matters(from-1); from-- {
		if at-from == maxFilterSteps {
			from = beforeFirst
			break
		}
	}
	for next = at + 1; testsLater(next) && !matters(next); next++ {
		if next-at == maxFilterSteps {
			return from, int32(len(chain))
		}
	}
	return from, next
}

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
