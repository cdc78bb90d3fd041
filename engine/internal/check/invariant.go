package check

import (
	"math/big"
	"slices"
	"strconv"
)

// Invariant requires that the values of a set of keys add up to Sum. A missing key counts as 0.
type Invariant struct {
	Name  string
	Range Range // the keys, unless Keys is set
	Keys  []string
	Sum   int64
	// Skips, if not nil, reports whether a committed value is left out of the sum, as if its key
	// were missing.
	Skips func(CommittedValue) bool
}

// CommittedValue is the value that a transaction has committed for a key at a timestamp.
type CommittedValue struct {
	Txn, TS    uint64
	Key, Value string
	// IsRecovered means that an earlier run on the data folder has committed it.
	IsRecovered bool
}

func (inv *Invariant) covers(key string) bool {
	if inv.Keys != nil {
		return slices.Contains(inv.Keys, key)
	}
	return inv.Range.Contains(key)
}

// Monitor tracks an Invariant through the commits of a run. It keeps the current value of each key
// and a list of changes, so the cost of a commit is proportional to its writes. The sum at a
// timestamp is the current sum with the later changes undone.
type Monitor struct {
	Invariant
	Since    uint64 // FirstViolation ignores the commits up to this timestamp
	current  map[string]amount
	sum      *big.Int
	badCount int // number of keys whose value is not an integer
	changes  []change
	cache    struct { // the last result of lastBadKey
		key     string
		changes int
	}
}

// amount is the contribution of a key to the sum.
type amount struct {
	n   int64
	bad bool // the value is not a 64-bit integer
}

// change is a write to a key of the invariant. Monitor.changes is in timestamp order.
type change struct {
	ts, txn  uint64
	key      string
	from, to amount
}

// NewMonitor returns a monitor that has seen no commits.
func NewMonitor(v Invariant) *Monitor {
	return &Monitor{Invariant: v, current: map[string]amount{}, sum: new(big.Int)}
}

// AddWrite adds a write of a transaction that committed at ts. The writes of each key must be added
// in timestamp order; writes of different keys need not be.
func (m *Monitor) AddWrite(txn, ts uint64, key, value string, deleted bool) {
	m.addAt(ts, CommittedValue{Txn: txn, TS: ts, Key: key, Value: value}, deleted)
}

// AddRecoveredWrite is AddWrite for a write of an earlier run. It takes effect at timestamp 0,
// which spares the monitor sorting such writes.
func (m *Monitor) AddRecoveredWrite(txn, ts uint64, key, value string, deleted bool) {
	m.addAt(0, CommittedValue{Txn: txn, TS: ts, Key: key, Value: value, IsRecovered: true}, deleted)
}

func (m *Monitor) addAt(ts uint64, v CommittedValue, deleted bool) {
	if !m.covers(v.Key) {
		return
	}
	isSkipped := !deleted && m.Skips != nil && m.Skips(v)
	amount := amountOf(v.Value, deleted || isSkipped)
	c := change{ts: ts, txn: v.Txn, key: v.Key, from: m.current[v.Key], to: amount}
	// Unless it replaces a value that counts, a skipped value is no write of the invariant's keys.
	if isSkipped && c.from == c.to {
		return
	}
	m.current[v.Key] = c.to
	m.apply(c.from, c.to)
	i := len(m.changes)
	for i > 0 && m.changes[i-1].ts > ts {
		i--
	}
	if i < m.cache.changes {
		m.cache.changes = 0
	}
	m.changes = slices.Insert(m.changes, i, c)
}

func amountOf(value string, deleted bool) amount {
	if deleted {
		return amount{}
	}
	n, err := strconv.ParseInt(value, 10, 64)
	return amount{n, err != nil}
}

// apply updates the sum for a key whose amount changes.
func (m *Monitor) apply(from, to amount) {
	if from.bad {
		m.badCount--
	} else {
		m.sum.Sub(m.sum, big.NewInt(from.n))
	}
	if to.bad {
		m.badCount++
	} else {
		m.sum.Add(m.sum, big.NewInt(to.n))
	}
}

// WasWrittenBy reports whether the transaction that committed at ts wrote a key of the invariant.
func (m *Monitor) WasWrittenBy(txn, ts uint64) bool {
	for i := len(m.changes) - 1; i >= 0 && m.changes[i].ts >= ts; i-- {
		if m.changes[i].txn == txn {
			return true
		}
	}
	return false
}

// SumAt returns the sum at ts in decimal, and whether the invariant holds there. If a value is not
// an integer, badKey is its key.
func (m *Monitor) SumAt(ts uint64) (sum, badKey string, holds bool) {
	later := len(m.changes)
	for later > 0 && m.changes[later-1].ts > ts {
		later--
		m.apply(m.changes[later].to, m.changes[later].from)
	}
	sum, holds = m.sum.String(), m.badCount == 0 && m.sum.Cmp(big.NewInt(m.Sum)) == 0
	if m.badCount > 0 {
		badKey = m.lastBadKey(later)
	}
	for _, c := range m.changes[later:] {
		m.apply(c.from, c.to)
	}
	return sum, badKey, holds
}

// FirstViolation returns the first commit after Since that left the invariant violated, and its
// timestamp. If the parts of a transaction commit at different timestamps, only the last counts.
func (m *Monitor) FirstViolation() (txn, ts uint64, found bool) {
	want, seen := big.NewInt(m.Sum), map[uint64]bool{}
	holds, i := false, len(m.changes)
	for ; i > 0 && m.changes[i-1].ts > m.Since; i-- {
		c := &m.changes[i-1]
		if i == len(m.changes) || m.changes[i].ts > c.ts {
			holds = m.badCount == 0 && m.sum.Cmp(want) == 0
		}
		if !holds && !seen[c.txn] {
			txn, ts, found = c.txn, c.ts, true
		}
		seen[c.txn] = true
		m.apply(c.to, c.from)
	}
	for _, c := range m.changes[i:] {
		m.apply(c.from, c.to)
	}
	return txn, ts, found
}

// Compact drops the changes at or below ts; SumAt must not be called for an earlier timestamp
// afterwards. It keeps the changes that left a key with a non-integer value, because lastBadKey may
// return them.
func (m *Monitor) Compact(ts uint64) {
	m.Since = max(m.Since, ts)
	n := 0
	for n < len(m.changes) && m.changes[n].ts <= ts {
		n++
	}
	var kept []change
	seen := map[string]bool{}
	for i := n - 1; i >= 0; i-- {
		if c := m.changes[i]; !seen[c.key] {
			seen[c.key] = true
			if c.to.bad {
				kept = append(kept, c)
			}
		}
	}
	slices.Reverse(kept)
	m.changes = append(kept, m.changes[n:]...)
	m.cache.changes = 0
}

// lastBadKey returns the key that most recently got a non-integer value and still has it after the
// given number of changes. It examines only the changes since the last call, unless the key
// returned then has been corrected.
func (m *Monitor) lastBadKey(changes int) string {
	known := m.cache.changes
	if known > changes {
		known = 0
	}
	corrected := map[string]bool{}
	for i := changes - 1; i >= 0; i-- {
		c := &m.changes[i]
		if i < known && !corrected[m.cache.key] {
			break
		}
		if c.to.bad && !corrected[c.key] {
			m.cache.key = c.key
			break
		}
		corrected[c.key] = true
	}
	m.cache.changes = changes
	return m.cache.key
}
