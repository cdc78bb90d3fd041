package catalog

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/schema"
)

// DDL that changes or moves a sequence reads its counter, and lets the sequence continue from there. Unless the
// store excludes them, other transactions draw from the old definition until the commit:
//
//	before the change     1 2 3
//	other transactions          4 5
//	after INCREMENT 10                13 23
//
// The change can commit if it has drawn none of their values, and will draw none from its next value on. The steps
// by which it has arrived at its last definition do not matter.

// concurrentDraws is the values that a sequence has given since a transaction first changed it. ROLLBACK TO does
// not take them back.
type concurrentDraws struct {
	// key and old are the counter and the definition that other transactions use.
	key string
	old *schema.Column
	// others has the values that other transactions have drawn until that counter reached seen.
	others []progression
	seen   int64
	// own has the values that the transaction has drawn itself.
	own []progression
}

// ofOthers returns the values that other transactions have drawn if their counter has reached count.
func (d *concurrentDraws) ofOthers(count int64) []progression {
	return appendValues(slices.Clip(d.others), d.old, d.seen, count)
}

// continuation says which sequence a counter stands for in the view of a transaction that has changed it.
type continuation struct {
	*concurrentDraws
	// column has the transaction's definition. It is nil if the sequence does not continue under this counter,
	// because the transaction has moved, restarted or dropped it.
	column *schema.Column
}

// continuationOf returns the continuation that a counter has now, or nil.
func (t *Txn) continuationOf(key string) *continuation {
	if i := t.last(counterContinued, key); i >= 0 && t.accesses[i].continuation.column != nil {
		return t.accesses[i].continuation
	}
	return nil
}

func (t *Txn) setContinuation(key string, draws *concurrentDraws, column *schema.Column) {
	k := &continuation{concurrentDraws: draws, column: column}
	t.accesses = append(t.accesses, access{kind: counterContinued, name: key, continuation: k, isLocked: true})
}

// ReadCounter records that DDL has read count from the counter of col, from which others can go on drawing.
func ReadCounter(t *Txn, key string, col *schema.Column, count int64) {
	if !t.OwnsCounter(key) && t.continuationOf(key) == nil {
		t.setContinuation(key, &concurrentDraws{key: key, old: col, seen: count}, col)
	}
}

// Continued records that the sequence with the counter key continues under newKey, with the definition of col.
func Continued(c *Catalog, t *Txn, key, newKey string, col *schema.Column) {
	c.setGap(newKey, c.counters[key].gap)
	if k := t.continuationOf(key); k != nil {
		if newKey != key {
			t.setContinuation(key, k.concurrentDraws, nil)
		}
		t.setContinuation(newKey, k.concurrentDraws, col)
	}
}

// Discontinued records that t has restarted or dropped a sequence, so that its next value needs no check.
func Discontinued(c *Catalog, t *Txn, key string) {
	c.setGap(key, gap{})
	if k := t.continuationOf(key); k != nil {
		t.setContinuation(key, k.concurrentDraws, nil)
	}
}

// Advanced records that t has drawn the counts after from, up to to. It returns a conflict if it is too late to
// stop DDL that will give those values again.
func Advanced(c *Catalog, t *Txn, key string, from, to int64) error {
	k := t.continuationOf(key)
	if k != nil {
		k.own = appendValues(k.own, k.column, from, to)
	}
	if AdvancesCounter(t, key) {
		c.raiseFloor(t, key, to)
		return nil
	}
	if k != nil {
		k.others = appendValues(k.others, k.old, k.seen, from)
		k.seen = to
	}
	return c.checkPendingContinuations(key, to)
}

// Assigned is Advanced for setval, which replaces whatever count there was.
func Assigned(c *Catalog, t *Txn, key string, count int64) error {
	if t.OwnsCounter(key) {
		Discontinued(c, t, key)
		return nil
	}
	c.setFloor(key, 0)
	c.setGap(key, gap{})
	if k := t.continuationOf(key); k != nil {
		*k.concurrentDraws = concurrentDraws{key: key, old: k.old, seen: count}
	}
	return c.checkPendingContinuations(key, count)
}

// checkPendingContinuations fails if a counter must not reach count, because of a transaction that is committing.
func (c *Catalog) checkPendingContinuations(key string, count int64) error {
	for _, other := range c.pending {
		for i := range other.accesses {
			a := &other.accesses[i]
			isAffected := a.kind == counterContinued && a.continuation.key == key
			mayCommit := isAffected && c.Store.Outcome(other.ID) == Undecided && !c.isAbandoned(other)
			if mayCommit && !c.admitDraws(other, a, count) {
				return view.Errorf(engine.ErrConflict, "another transaction is committing a change of the sequence.")
			}
		}
	}
	return nil
}

// checkContinuations fails if others have drawn values that t would let a sequence give again.
func (c *Catalog) checkContinuations(t *Txn) error {
	for i := range t.accesses {
		a := &t.accesses[i]
		if a.kind != counterContinued {
			continue
		}
		count, exists, err := c.latestCount(a.continuation.key)
		if err != nil {
			return err
		}
		if exists && !c.admitDraws(t, a, count) {
			return view.Errorf(engine.ErrConflict,
				"another transaction drew from a sequence, or restarted it, while this one was changing it.")
		}
	}
	return nil
}

// admitDraws reports whether a continuation of t stays valid if the counter that others use has reached count.
// If their values lie ahead of its last value, it records that gap.
func (c *Catalog) admitDraws(t *Txn, a *access, count int64) bool {
	k := a.continuation
	others := k.ofOthers(count)
	for _, values := range others {
		if slices.ContainsFunc(k.own, values.intersects) {
			return false
		}
	}
	if k != t.continuationOf(a.name) {
		return true
	}
	if own := t.counterOf(a.name); own != nil {
		count = own.Count
	}
	step := k.column.Sequence.Step
	last, _ := k.column.NthValue(count)
	next, _ := k.column.NthValue(count + 1)
	for _, values := range others {
		end := values.end(step)
		if future, exists := newProgression(next, end, step); exists && future.intersects(values) {
			return false
		}
		if isBeyond(end, last, step) {
			c.setGap(a.name, gap{after: last, through: end})
		}
	}
	return true
}

// CatchUpCounters precedes a COMMIT. If t has only moved a sequence to a new counter, that takes over the draws
// that others have made from the old one since. It reports whether t must write a counter.
func CatchUpCounters(c *Catalog, t *Txn) (mustWrite bool) {
	for i := 0; t.counters != nil && i < len(t.accesses); i++ {
		a := &t.accesses[i]
		k := a.continuation
		if k == nil || k != t.continuationOf(a.name) {
			continue
		}
		isOnlyMoved := t.OwnsCounter(a.name) && k.own == nil && schema.HaveSameValues(k.old, k.column)
		if !isOnlyMoved {
			continue
		}
		// checkContinuations reports an error of the read.
		if count, exists, _ := c.latestCount(k.key); exists && !c.admitDraws(t, a, count) {
			t.SetCount(a.name, count)
			t.hasRolledBackCounters = true
			mustWrite = true
		}
	}
	return mustWrite
}
