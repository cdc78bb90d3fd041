package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/bind"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Usually the rows that a statement locks are all free. The server therefore first asks for many of them, with
// their guards, in one request that never waits. If that is refused, it has locked none, and goes on row by row.
// So a statement that waits for a row holds no later one, as in PostgreSQL.

// maxLockedRows is the number of rows in one such request.
const maxLockedRows = 256

// mayLockBatch reports whether the statement can lock rows of a table with such a request.
func (r *Executor) mayLockBatch(t *schema.Table) bool {
	return r.isOnServer() && r.hasStatementSnapshots() && !r.Catalog.Shared && !t.ByColumn
}

// enqueueLockBatch queues the request that locks some keys exclusively. The first numRows are those of rows,
// ascend, and are read too.
func (r *Executor) enqueueLockBatch(keys []string, numRows int) {
	op := view.BatchedRead(keys[:numRows])
	op.Lock = engine.Exclusive
	op.IfLocked, op.Part = engine.NoWait, engine.FirstPart
	r.enqueue(op)
	r.triesLock, r.lockedKeys = true, keys
}

// LockedKeys returns the keys with which the latest operation must be passed to engine.Tooling.LockBatch, or nil.
func (r *Executor) LockedKeys() []string { return r.lockedKeys }

// lockBatch is the latest attempt to lock several rows at once.
type lockBatch struct {
	isWaiting, isGranted bool
	// pairs has the latest versions of the rows, if the locks are granted.
	pairs []engine.Pair
}

// lock takes two calls. The first halts the run, unless there are too few rows for a batch.
func (b *lockBatch) lock(r *Executor, t *schema.Table, rows []types.Row, locksGuards bool) {
	if b.isWaiting {
		*b = lockBatch{isGranted: !r.wasRefused, pairs: r.pairs}
		r.wasRefused, r.pairs = false, r.inline.pairs[:0]
		return
	}
	*b = lockBatch{isWaiting: len(rows) > 1}
	if !b.isWaiting {
		return
	}
	keys := make([]string, len(rows), 2*len(rows))
	for i, row := range rows {
		keys[i] = t.RowKey(row)
	}
	slices.Sort(keys)
	keys = slices.Compact(keys) // a join can return a row twice
	numRows := len(keys)
	for i := 0; locksGuards && i < numRows; i++ {
		keys = append(keys, t.GuardOfRow(keys[i]))
	}
	r.enqueueLockBatch(keys, numRows)
}

// supply reports whether the batch has been granted. It then leaves the latest version of one of its rows for takeRow.
func (b *lockBatch) supply(r *Executor, t *schema.Table, row types.Row) bool {
	if !b.isGranted {
		return false
	}
	compareKey := func(p engine.Pair, key string) int { return strings.Compare(p.Key, key) }
	r.pairs = r.inline.pairs[:0]
	if i, exists := slices.BinarySearchFunc(b.pairs, t.RowKey(row), compareKey); exists {
		r.pairs = append(r.pairs, b.pairs[i])
	}
	return true
}

// lockAhead is the input of a lock that uses batches. It reads ahead, and tries to lock the rows before it returns them.
type lockAhead struct {
	lock  *lock
	input operator // nil once it is exhausted
	// saved has the slots of the rows of one batch. Its memory is reused for the next batch.
	saved []types.Row
	// pending has those of saved that are yet to be returned.
	pending []types.Row
	// rows has the locked table's part of each row that has been read for the next batch.
	rows []types.Row
	// err is the input's failure on a later row. It is raised after the rows before that one.
	err error
}

// mayLockAhead reports whether l takes every row of its input, and cannot wait for anything else between two rows.
func (l *lock) mayLockAhead(r *Executor) bool {
	q, main := l.Query, r.plan.Query
	expressions := q.Outputs
	if l.ForWrite && main.From.Write != nil {
		main, expressions = main.From.Write.Source, main.From.Write.Set
	}
	takesEveryRow := q == main && !l.picksByOrder
	isPlainExclusive := !l.Share && !l.KeyOnly && !l.NoWait && !l.Skip
	hasOneMode := len(l.Tables) == 1 && l.NewKey == nil
	if !takesEveryRow || !isPlainExclusive || !hasOneMode {
		return false
	}
	locksToo := func(other *bind.Query) bool { return other != q && other.Lock != nil }
	hasOtherLocks := r.plan.Effects != nil || slices.ContainsFunc(r.plan.Subqueries, locksToo)
	isVolatile := q.IsVolatile() || slices.ContainsFunc(l.Recheck, (*bind.Expr).IsVolatile)
	mayWait := hasOtherLocks || isVolatile || slices.ContainsFunc(expressions, needsRun)
	return !mayWait && r.mayLockBatch(l.Tables[0].Table)
}

func (a *lockAhead) next(r *Executor) bool {
	slots := r.row(a.lock.Slots)
	if len(a.pending) == 0 && !a.fill(r, slots) {
		r.failWith(a.err)
		return false
	}
	copy(slots, a.pending[0])
	a.pending = a.pending[1:]
	return true
}

// fill reads and locks the next batch, and reports whether it has a row. It can halt the run.
func (a *lockAhead) fill(r *Executor, slots []types.Value) bool {
	l, relation := a.lock, a.lock.Tables[0]
	for a.input != nil && len(a.rows) < maxLockedRows {
		if a.input.next(r) {
			if len(a.saved) == len(a.rows) {
				a.saved = append(a.saved, r.newRow(len(slots)))
			}
			saved := a.saved[len(a.rows)]
			copy(saved, slots)
			a.rows = append(a.rows, saved[relation.Lo-l.Slots.Lo:relation.Hi-l.Slots.Lo])
			continue
		}
		if err, isSQL := r.err.(*sqlerr.Error); isSQL && r.clearErrorOfRow() {
			a.err = err
		} else if r.halted {
			return false
		}
		a.input = nil
	}
	if l.batch.lock(r, relation.Table, a.rows, r.guardMode(l.Lock, relation.Table) != 0); r.halted {
		return false
	}
	if l.ForWrite {
		r.writes = slices.Grow(r.writes, len(a.rows))
	}
	a.pending = a.saved[:len(a.rows)]
	a.rows = a.rows[:0]
	return len(a.pending) > 0
}
