package catalog

import (
	"strconv"

	"conclave/sql/internal/lazymap"
)

// A value of a sequence is computed from two keys: the counter, which a side transaction advances,
// and the descriptor, which has the start and the increment. DDL changes both in its own transaction.
// This file has what keeps a count from being combined with the wrong descriptor, and continuation.go
// what keeps a draw from being lost to DDL. On a simulated cluster neither sends a message.
//
// Together with restarts.go, they give these results:
//
//   - A renamed sequence goes on after the values that others draw until the COMMIT.
//   - A transaction that alters a sequence, or draws from one that it has renamed, either makes other draws wait,
//     or fails with CONFLICT if it would repeat their values. If it has begun to commit, the draw fails instead.
//   - A RESTART at a later value than the first fails if a concurrent change would make it give another.
//   - A writer fails if the counter of its SERIAL has been dropped, or moved by a script's RENAME, since its
//     snapshot, or if it draws a key that it still sees after TRUNCATE RESTART IDENTITY.
//   - If waiting draws and locks form a cycle, the statement that closes it fails with DEADLOCK.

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
	gap   gap
}

// gap spans the values that others have drawn ahead of a sequence's last value, beside a change of its increment.
// The new increment skips them, but a later one might not.
type gap struct{ after, through int64 }

func (c *Catalog) setGap(key string, g gap) {
	if state := c.counters[key]; state.gap != g {
		state.gap = g
		lazymap.Set(&c.counters, key, state)
	}
}

// SkipGap returns the value after which a sequence must continue with a new increment, if its counter says that
// it has reached last.
func SkipGap(c *Catalog, key string, last, step int64) int64 {
	g := c.counters[key].gap
	isAhead := !isBeyond(g.after, last, step) && isBeyond(g.through, last, step)
	if isAhead && !isBeyond(last+step, g.through, step) {
		return g.through
	}
	return last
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
	// The holder of a table lock can reserve row numbers from the old counter while the COMMIT waits for it.
	if reserved := c.rowIDs[key]; reserved != nil {
		if count, _, _ := c.latestCount(key); count < reserved.Last {
			delete(c.rowIDs, key)
		}
	}
}

// Floor returns the count up to which draws must skip the values of a counter, or 0.
//
// A RENAME copies the counter to a new key, which its transaction advances with its own writes. If that rolls
// back, the old counter is in use again, and does not have those draws.
func Floor(c *Catalog, t *Txn, key string) int64 {
	floor := c.counters[key].floor
	if floor == 0 || t.OwnsCounter(key) {
		return 0
	}
	// A draw that has waited for the RENAME can go on before End is called.
	if renamer := c.committer(counterReset, key); renamer != nil && c.Store.Outcome(renamer.ID) == Committed {
		return 0
	}
	return floor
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
	if counter := t.counterOf(key); counter != nil {
		return counter.origin
	}
	return key
}

// SetOrigin sets the result of OriginOf for the counter of t's latest ResetCounterTo.
func SetOrigin(t *Txn, origin string) { t.counters[len(t.counters)-1].origin = origin }

// raiseFloor records that t has moved a counter to count with a write of its own.
func (c *Catalog) raiseFloor(t *Txn, key string, count int64) {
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
