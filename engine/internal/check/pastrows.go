package check

import (
	"iter"
	"slices"
	"sort"

	"conclave/engine/tooling"
)

// pastRows implements tooling.Rows from the version chains. Here a statement has read at 5, and is
// evaluated with the version of row that T8 wrote:
//
//	            3     5     7     8     9
//	row         a           T7    T8
//	partner     b           T7          T9
//
// It sees T8's row and T7's partner, because T8 follows T7. Concurrent adds the state at 9.
type pastRows struct {
	c    *Checker
	read *evaluatedRead
	work *evaluationWork
	// ts is the snapshot, or a timestamp of Concurrent. It is 0 if no key is known.
	ts      uint64
	version chainPosition
	// between has the versions of that key that lead from the snapshot to version. The writes of their
	// transactions are added, or with isEarlier, removed.
	between   []chainEntry
	isEarlier bool
	// ownWrites has the writes of the reader, of which the later sets take precedence.
	ownWrites []WriteSet
}

// evaluationWork is the state that the pastRows of one evaluation share.
type evaluationWork struct {
	rowsLeft int64
	// spansRead has the keys of the history that Read has covered.
	spansRead []keySpan
}

// keySpan is the indexes [from, to) in Checker.keys.
type keySpan struct{ from, to int32 }

// maxConcurrentStates limits the results of Concurrent.
const maxConcurrentStates = 20

func (c *Checker) rowsWith(
	read *evaluatedRead, version chainPosition, work *evaluationWork,
) *pastRows {
	if c.lifetimes == nil {
		c.lifetimes = c.newLifetimes()
	}
	rows := &pastRows{
		c: c, read: read, work: work, ts: read.snapshot, ownWrites: []WriteSet{read.ownWrites},
	}
	rows.setVersion(version)
	return rows
}

func (r *pastRows) setVersion(version chainPosition) {
	chain := r.c.chain(version.key)
	seen := int32(newestAt(chain, r.read.snapshot))
	r.version = version
	r.between = chain[min(seen, version.at)+1 : max(seen, version.at)+1]
	r.isEarlier = version.at < seen
}

// Spend implements tooling.Rows.
func (r *pastRows) Spend(rows int) bool {
	r.work.rowsLeft -= int64(rows)
	return r.work.rowsLeft >= 0
}

// WithVersion implements tooling.Rows.
func (r *pastRows) WithVersion(value string) tooling.Rows {
	rows := *r
	key := r.version.key
	chain := r.c.chain(key)
	for at := int32(newestAt(chain, r.read.snapshot)) + 1; int(at) < len(chain) && r.Spend(1); at++ {
		if other, _ := r.c.valueAt(key, at); other != nil && *other == value {
			rows.setVersion(chainPosition{key, at})
			return &rows
		}
	}
	rows.ts = 0
	return &rows
}

// Read implements tooling.Rows.
func (r *pastRows) Read(
	span tooling.Span, limit int, isReverse bool,
) (pairs []tooling.Pair, isKnown bool) {
	if r.ts == 0 || (r.c.partial && !r.c.hasFinalState(span)) {
		return nil, false
	}
	covered := Range{Lo: span.From, Hi: span.To}
	for key := range r.keysIn(span, isReverse) {
		value, isKnown := r.value(key)
		if !isKnown || !r.Spend(1+len(r.between)) {
			return nil, false
		}
		if value == nil {
			continue
		}
		pairs = append(pairs, tooling.Pair{Key: key, Value: *value})
		if len(pairs) != limit {
			continue
		}
		if isReverse {
			covered.Lo = key
		} else {
			covered.Hi = key + "\x00"
		}
		break
	}
	from, to := r.c.keysIn(&covered)
	r.work.spansRead = append(r.work.spansRead, keySpan{from, to})
	return pairs, r.Spend(1)
}

// keysIn yields the keys of a span that may have a value.
func (r *pastRows) keysIn(span tooling.Span, isReverse bool) iter.Seq[string] {
	return func(yield func(string) bool) {
		if isReverse {
			for key := r.lastKey(span.From, span.To); key != "" && yield(key); {
				key = r.lastKey(span.From, key)
			}
			return
		}
		for key := r.firstKey(span.From, span.To); key < span.To && yield(key); {
			key = r.firstKey(key+"\x00", span.To)
		}
	}
}

// timestamps returns the interval from which the versions of the rows come.
func (r *pastRows) timestamps() interval {
	if n := len(r.between); n > 0 {
		return interval{min(r.ts, r.between[0].ts), max(r.ts, r.between[n-1].ts)}
	}
	return interval{r.ts, r.ts}
}

// lastKey returns the last key in [from, to) that may have a value, or else "".
func (r *pastRows) lastKey(from, to string) (last string) {
	c := r.c
	if n := len(c.priorVersions) - len(c.priorVersionsFrom(to)); n > 0 {
		last = c.priorVersions[n-1].Key
	}
	for _, writes := range r.ownWrites {
		last = max(last, writes.keyBefore(to))
	}
	first, end := c.keysIn(&Range{Lo: max(from, last), Hi: to})
	key, steps := c.lifetimes.last(first, end, r.timestamps())
	r.Spend(steps)
	if key >= first {
		return c.keys[key]
	}
	if last < from {
		return ""
	}
	return last
}

// firstKey returns the first key in [from, to) that may have a value, or else to.
func (r *pastRows) firstKey(from, to string) string {
	c := r.c
	if prior := c.priorVersionsFrom(from); len(prior) > 0 {
		to = min(to, prior[0].Key)
	}
	for _, writes := range r.ownWrites {
		to = writes.firstKey(from, to)
	}
	first, end := c.keysIn(&Range{Lo: from, Hi: to})
	key, steps := c.lifetimes.first(first, end, r.timestamps())
	r.Spend(steps)
	if key < end {
		return c.keys[key]
	}
	return to
}

// value returns the value of a key, which is nil if it is absent.
func (r *pastRows) value(name string) (value *string, isKnown bool) {
	for _, writes := range slices.Backward(r.ownWrites) {
		if value, isWritten := writes.value(name); isWritten {
			return value, true
		}
	}
	c := r.c
	key, isInHistory := c.findKey(name)
	if !isInHistory || len(c.chain(key)) == 0 {
		value, _ = c.priorValue(name, r.ts)
		return value, true
	}
	chain := c.chain(key)
	at := r.positionIn(chain)
	if at != beforeFirst || !c.partial {
		return c.valueAt(key, at)
	}
	if value, exists := c.priorValue(name, chain[0].ts-1); exists {
		return value, true
	}
	// Garbage collection may have removed the prior version. Only a read of it then has its value.
	_, wasRead := c.priorTS[key]
	mayBeRemoved := c.rangeOf(name).Cut >= chain[0].ts
	if !wasRead && mayBeRemoved && (chain[0].tombstone || chain[0].txn == priorWriter) {
		return nil, false
	}
	return c.valueAt(key, beforeFirst)
}

// positionIn returns the position of the visible version in a chain.
func (r *pastRows) positionIn(chain []chainEntry) int32 {
	at := newestAt(chain, r.ts)
	for _, v := range r.between {
		i := newestAt(chain, v.ts)
		isOfSameWriter := i >= 0 && chain[i].ts == v.ts && chain[i].txn == v.txn
		switch {
		case !isOfSameWriter || v.txn == r.read.txn:
		case r.isEarlier:
			at = min(at, i-1)
		default:
			at = max(at, i)
		}
	}
	return int32(at)
}

// Concurrent implements tooling.Rows.
func (r *pastRows) Concurrent() iter.Seq[tooling.Rows] {
	return func(yield func(tooling.Rows) bool) {
		rest := r.concurrentInterval()
		for n := 0; r.ts != 0; n++ {
			rows := *r
			ts, exists := r.firstChange(rest)
			switch {
			case !r.Spend(1) || (exists && n == maxConcurrentStates):
				rows.ts = 0
				yield(&rows)
				return
			case !exists:
				return
			}
			rest.first = ts + 1
			rows.ts = ts
			// The state before a change is the one that differs from a later snapshot.
			if ts <= r.read.snapshot {
				rows.ts = ts - 1
			}
			if !yield(&rows) {
				return
			}
		}
	}
}

// concurrentInterval returns the timestamps of the changes that Concurrent considers. They lie
// between the snapshot and an earlier version. For a later version they follow the snapshot, until
// the version is overwritten, or both its writer and the reader have committed.
func (r *pastRows) concurrentInterval() interval {
	chain, at := r.c.chain(r.version.key), r.version.at
	if r.isEarlier || at == beforeFirst {
		during := interval{last: r.read.snapshot}
		if at != beforeFirst {
			during.first = chain[at].ts + 1
		}
		return during
	}
	during := interval{r.read.snapshot + 1, max(chain[at].ts, r.c.endOf(r.read.txn))}
	if int(at)+1 < len(chain) {
		during.last = min(during.last, chain[at+1].ts-1)
	}
	return during
}

// firstChange returns the first timestamp in an interval at which a key that has been read is
// written, other than by the reader or by a transaction of between.
func (r *pastRows) firstChange(during interval) (ts uint64, exists bool) {
	c := r.c
	for _, span := range r.work.spansRead {
		for key := span.from; key < span.to && r.Spend(1); key++ {
			next, steps := c.lifetimes.first(key, span.to, during)
			r.Spend(steps)
			if key = next; key == span.to {
				break
			}
			chain := c.chain(key)
			i := sort.Search(len(chain), func(i int) bool { return chain[i].ts >= during.first })
			for i < len(chain) && chain[i].ts <= during.last && r.isFixed(&chain[i]) {
				i++
			}
			if i < len(chain) && chain[i].ts <= during.last {
				during.last = chain[i].ts
				exists = true
			}
		}
	}
	return during.last, exists
}

// isFixed reports whether a version is visible in all results of Concurrent, or in none.
func (r *pastRows) isFixed(v *chainEntry) bool {
	i := newestAt(r.between, v.ts)
	return v.txn == r.read.txn || (i >= 0 && r.between[i].ts == v.ts && r.between[i].txn == v.txn)
}

// endOf returns the latest timestamp of a transaction. A read-only one may have no commit
// timestamp.
func (c *Checker) endOf(t int32) uint64 {
	end := c.txns[t].Commit
	ops, _ := c.opsOf(t)
	for i := range ops {
		end = max(end, ops[i].At)
	}
	return end
}

// hasFinalState reports whether the final state has all keys of a span.
func (c *Checker) hasFinalState(span tooling.Span) bool {
	for key := span.From; ; {
		r := c.rangeOf(key)
		if r == nil || r.Down {
			return false
		}
		if r.Hi == "" || r.Hi >= span.To {
			return true
		}
		key = r.Hi
	}
}

// priorVersionsFrom returns the priorVersions of a key and of all later keys.
func (c *Checker) priorVersionsFrom(key string) []Item {
	all := c.priorVersions
	return all[sort.Search(len(all), func(i int) bool { return all[i].Key >= key }):]
}

// priorValue returns the newest of a key's priorVersions up to a timestamp. The value of a
// tombstone is nil.
func (c *Checker) priorValue(key string, ts uint64) (value *string, exists bool) {
	versions := c.priorVersionsFrom(key)
	i := sort.Search(len(versions), func(i int) bool {
		return versions[i].Key != key || versions[i].TS > ts
	})
	if i == 0 || versions[i-1].None {
		return nil, i > 0
	}
	return &versions[i-1].Value, true
}
