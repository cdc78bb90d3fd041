package catalog

import (
	"cmp"
	"slices"
	"strconv"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/sql/lazymap"
	"conclave/internal/sql/schema"
)

// A value of a sequence is computed from two keys: the counter, which a side transaction advances,
// and the descriptor, which has the start and the increment. DDL changes both in its own transaction.
// This file has what keeps a count from being combined with the wrong descriptor, and a draw from
// being lost to DDL. On a simulated cluster it sends no message.

// counterState is what DDL has done to one counter.
type counterState struct {
	// numResets counts the commits that have written the counter.
	numResets uint64
	// numRedefinitions counts the statements, committed or not, that have moved the counter or changed
	// the values that its counts stand for.
	numRedefinitions uint64
	// redefiner is the transaction of the latest such statement. isLocked is set if it has locked
	// the counter.
	redefiner uint64
	isLocked  bool
	// floor is the highest count that an uncommitted transaction has drawn under a new name; see Floor.
	floor int64
}

// NumResets returns the number of committed transactions that have restarted, rewritten or deleted a
// counter. Counts that were drawn before the latest one must not be used any more.
func NumResets(c *Catalog, key string) uint64 {
	c.resolveCommitted() // a draw may have waited for a prepared transaction
	return c.counters[key].numResets
}

func (c *Catalog) countReset(key string) {
	state := c.counters[key]
	state.numResets++
	state.floor = 0
	lazymap.Set(&c.counters, key, state)
}

// Floor returns the count up to which draws must skip the values of a counter, or 0.
//
// A RENAME copies the counter to a new key, which its transaction advances with its own writes. If that rolls
// back, the old counter is in use again, and does not have those draws.
func Floor(c *Catalog, t *Txn, key string) int64 {
	if t.OwnsCounter(key) {
		return 0
	}
	return c.counters[key].floor
}

func (c *Catalog) setFloor(key string, floor int64) {
	if state := c.counters[key]; state.floor != floor {
		state.floor = floor
		lazymap.Set(&c.counters, key, state)
	}
}

// OriginOf returns the counter that the sequence with the given one has again if t rolls back. It returns ""
// if t has created or restarted the sequence.
func OriginOf(t *Txn, key string) string {
	for _, counter := range slices.Backward(t.counters) {
		if counter.Key == key {
			return counter.origin
		}
	}
	return key
}

// SetOrigin sets the result of OriginOf for the counter of t's latest ResetCounterTo.
func SetOrigin(t *Txn, origin string) { t.counters[len(t.counters)-1].origin = origin }

// AdvancedOwn records that t has moved a counter that it owns to count.
func AdvancedOwn(c *Catalog, t *Txn, key string, count int64) {
	if origin := OriginOf(t, key); origin != "" && !c.Shared {
		c.setFloor(origin, max(count, c.counters[origin].floor))
	}
}

// NumRedefinitions returns the number of calls of Redefined for a counter.
func NumRedefinitions(c *Catalog, key string) uint64 { return c.counters[key].numRedefinitions }

// Redefined records that t has written a counter in order to move it, or to change the values that its
// counts stand for.
func Redefined(c *Catalog, t *Txn, key string) {
	state := c.counters[key]
	state.numRedefinitions++
	state.redefiner = t.ID
	state.isLocked = t.Options.Pessimistic || t.Options.Locking
	lazymap.Set(&c.counters, key, state)
}

// IsBeingRedefined reports whether a write of a counter would wait for another transaction that has
// called Redefined.
func IsBeingRedefined(c *Catalog, t *Txn, key string) bool {
	state := c.counters[key]
	if c.Shared || state.redefiner == 0 || state.redefiner == t.ID {
		return false
	}
	blocksWrites := state.isLocked || c.committing(counterReset, key) != nil
	return blocksWrites && c.Store.Outcome(state.redefiner) == Undecided
}

// Continuation says where DDL lets a sequence go on. It is needed if other transactions can draw from
// the old definition between the read of the counter and the commit, and the store would not notice.
type Continuation struct {
	// Old and New are the column with the sequence before and after the statement.
	Old, New schema.Column
	// Seen is the count that the statement has read.
	Seen int64
	// Count is the count from which New goes on, under NewKey. It is nil if the counter is left as it is.
	Count  *int64
	NewKey string

	// own has the counts that the transaction has drawn with New, from a counter that others still use with Old.
	own []Block
}

// Continued records a continuation of the counter with the given key.
func Continued(t *Txn, key string, k *Continuation) {
	t.accesses = append(t.accesses, access{kind: counterContinued, name: key, continuation: k, isLocked: true})
}

// ContinuedAgain records that t has read a counter that it owns, and lets the sequence go on as in next. Other
// transactions still draw from the counter of its first continuation.
func ContinuedAgain(t *Txn, key string, next Continuation) {
	for i, a := range t.accesses {
		if a.kind != counterContinued || a.continuation.NewKey != key || t.isSuperseded(i) {
			continue
		}
		k := *a.continuation
		k.NewKey = next.NewKey
		// If t has drawn meanwhile, its first value remains the one that others must not reach.
		if k.Count != nil && next.Count != nil && *k.Count == next.Seen {
			k.New = next.New
			k.Count = next.Count
		}
		Continued(t, a.name, &k)
	}
}

// isSuperseded reports whether a later statement has written the counter of the continuation with the index i. That
// has restarted or dropped the sequence, or has called ContinuedAgain. The values that t has drawn before still count.
func (t *Txn) isSuperseded(i int) bool {
	k, counters := t.accesses[i].continuation, t.counters
	for _, a := range t.accesses[:i] {
		if a.kind == counterReset {
			counters = counters[1:]
		}
	}
	hasKey := func(c Counter) bool { return c.Key == k.NewKey }
	own := slices.IndexFunc(counters, hasKey)
	return k.Count != nil && own >= 0 && !counters[own].isChanged && slices.ContainsFunc(counters[own+1:], hasKey)
}

// isOwn reports whether the transaction has drawn a count.
func (k *Continuation) isOwn(count int64) bool {
	i, _ := slices.BinarySearchFunc(k.own, count, func(b Block, n int64) int { return cmp.Compare(b.Last, n) })
	return i < len(k.own) && k.own[i].Next <= count
}

// mayRepeat reports whether the new definition may give a value again, if the old one has reached count.
// With INCREMENT 10 after the value 3, the next is 13. So other transactions may draw 4 to 12.
func (k *Continuation) mayRepeat(count int64) bool {
	lastOfOthers := count
	if n := len(k.own); n > 0 && k.own[n-1].Last == count {
		lastOfOthers = k.own[n-1].Next - 1
	}
	if lastOfOthers == k.Seen {
		return false
	}
	isAscending := k.Old.Sequence.Step > 0
	if isAscending != (k.New.Sequence.Step > 0) || k.sharesValue(lastOfOthers) {
		return true
	}
	last, _ := k.Old.NthValue(lastOfOthers)
	if k.Count != nil {
		count = *k.Count
	}
	next, _ := k.New.NthValue(count + 1)
	if isAscending {
		return next <= last
	}
	return next >= last
}

// sharesValue reports whether the transaction has drawn a value that others have drawn too, up to count.
func (k *Continuation) sharesValue(count int64) bool {
	for _, b := range k.own {
		for n := b.Next; n <= b.Last; n++ {
			value, _ := k.New.NthValue(n)
			before, err := k.Old.CountBefore(value)
			if err == nil && before < count && !k.isOwn(before+1) {
				return true
			}
		}
	}
	return false
}

// Advanced records that a side transaction of t has moved a counter from one count to another. It
// returns a conflict if it is too late to stop DDL that will give those values again.
func Advanced(c *Catalog, t *Txn, key string, from, to int64) error {
	if i := t.last(counterContinued, key); i >= 0 && from < to {
		k := t.accesses[i].continuation
		if n := len(k.own); n > 0 && k.own[n-1].Last == from {
			k.own[n-1].Last = to
		} else {
			k.own = append(k.own, Block{Next: from + 1, Last: to})
		}
	}
	for _, other := range c.pending {
		i := other.last(counterContinued, key)
		if i >= 0 && other.accesses[i].continuation.mayRepeat(to) && c.Store.Outcome(other.ID) == Undecided {
			return view.Errorf(engine.ErrConflict, "another transaction is committing a change of the sequence.")
		}
	}
	return nil
}

// Assigned is Advanced for setval, which replaces whatever count there was.
func Assigned(c *Catalog, t *Txn, key string, count int64) error {
	c.setFloor(key, 0)
	if i := t.last(counterContinued, key); i >= 0 {
		k := t.accesses[i].continuation
		k.Seen = count
		k.own = nil
	}
	return Advanced(c, t, key, count, count)
}

// latestCount returns the committed value of a counter, and whether it has one.
func (c *Catalog) latestCount(key string) (count int64, exists bool, err error) {
	value := c.Store.Newest(key)
	if store, mustRead := c.Store.(Previewer); mustRead {
		values, err := store.Preview(key, key+"\x00", nil)
		if err != nil {
			return 0, false, PreviewError("the counters of the sequences that it changes", err)
		}
		value = values[key]
	}
	count, parseErr := strconv.ParseInt(value, 10, 64)
	return count, parseErr == nil, nil
}

// CatchUpCounters precedes a COMMIT. If t has moved a sequence to a new counter, from which it has not drawn, that
// takes over the draws that others have made from the old one since. It reports whether t must write a counter.
func CatchUpCounters(c *Catalog, t *Txn) (mustWrite bool) {
	for i := 0; t.counters != nil && i < len(t.accesses); i++ {
		a := &t.accesses[i]
		if a.kind != counterContinued || t.isSuperseded(i) {
			continue
		}
		k, moved := a.continuation, t.successorOf(a.name)
		if moved == nil || k.Count == nil || moved.Count != *k.Count {
			continue
		}
		// checkContinuations reports an error.
		if count, exists, _ := c.latestCount(a.name); exists && k.mayRepeat(count) {
			t.SetCount(moved.Key, count)
			t.hasRolledBackCounters = true
			k.Seen = count
			mustWrite = true
		}
	}
	return mustWrite
}

// successorOf returns the counter to which t has moved another, or nil if there is none or t has restarted it.
func (t *Txn) successorOf(key string) *Counter {
	for i, counter := range slices.Backward(t.counters) {
		if counter.origin == key && OriginOf(t, counter.Key) == key {
			return &t.counters[i]
		}
	}
	return nil
}

// checkContinuations fails if others have drawn values that t would let a sequence give again.
func (c *Catalog) checkContinuations(t *Txn) error {
	for i, a := range t.accesses {
		if a.kind != counterContinued || t.isSuperseded(i) {
			continue
		}
		count, exists, err := c.latestCount(a.name)
		if err != nil {
			return err
		}
		if exists && a.continuation.mayRepeat(count) {
			return view.Errorf(engine.ErrConflict,
				"another transaction drew from a sequence, or restarted it, while this one was changing it.")
		}
	}
	return nil
}
