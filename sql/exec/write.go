package exec

import (
	"cmp"
	"errors"
	"slices"
	"sort"
	"strings"
	"sync"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/kvtext"
)

// The last steps of a statement: row changes become writes of keys, which are validated and then
// queued. A uniqueness key is the key that a row holds for its value in a unique index, so that two
// writers of that value conflict. With LAYOUT COLUMNS (Table.ByColumn), each column of a row has a
// key of its own. CPUT is a write that fails unless the key has an expected value.

// writeState holds the pending writes of a statement.
type writeState struct {
	writes       []write
	queued       int             // how far enqueueWrites has got
	tables       []*schema.Table // those whose rows it writes
	changes      []rowChange     // the changes that foreign keys must be checked for
	tasks        []referenceTask
	uniqueChecks []uniqueCheck
	deferred     []catalog.Deferred
	rowsWritten  map[string]bool // the rows and unique keys written, if one could recur
	hasSavepoint bool
	isRereading  bool   // a duplicate key is being read again under a lock
	taken        *write // the write whose key is a duplicate

	// rebuilds has the rebuilds of stale keys that the statement has begun. Only the last can be in progress.
	rebuilds []*keyRebuild
	// escapedValues has the values that noteEscapes has kept, by key.
	escapedValues map[string]string
	// mayMissRowsOf has the tables that noteDirectLocks has noted.
	mayMissRowsOf []string
	// checkedKeys has the foreign keys whose parents the statement has looked for.
	checkedKeys []*schema.ForeignKey
}

// write is the change of one key. existed and exists say whether it has a value before and after.
type write struct {
	key             string
	old, new        string
	existed, exists bool
	// unchecked means that the write need not fail if the key has changed since it was read. Either
	// the row is locked, or a concurrent writer of this key would also
	// conflict on another key of the statement.
	unchecked bool
	isCovered bool          // no other transaction can hold or want the key's lock; see NoLock
	isUnique  bool          // it is a uniqueness key
	isEntry   bool          // it is an index entry, whose key ends with that of its row
	unique    *schema.Index // the index that requires this key to be unused, or nil
	rowChange
}

// rowChange is the change of one row. before is nil for an insert, and after for a delete.
type rowChange struct {
	table         *schema.Table
	before, after types.Row
	n             int  // the number of the row in an imported file
	isBlind       bool // the row can be overwritten without a check of its current value
	isFresh       bool // its keys are known to be unused
	holdsGuard    bool // the statement has locked the guard of before's primary key exclusively
	// wasParent is set in a deferred check that the removal of a parent has caused.
	wasParent bool
}

// savepoint is the name of the savepoint set before a statement's writes. It hides a user's
// savepoint with the same name only until it is released.
const savepoint = "statement"

// checkRow fails if a new row violates NOT NULL or a CHECK.
func (r *Executor) checkRow(c *rowChange) { r.checkConstraints(c, nil) }

// checkConstraints is checkRow for the constraints whose columns are all known. If isKnown is nil, all are.
func (r *Executor) checkConstraints(c *rowChange, isKnown func(column int) bool) {
	isUnknown := func(column int) bool { return isKnown != nil && !isKnown(column) }
	t, row := c.table, c.after
	for i := range t.Columns {
		if col := &t.Columns[i]; col.NotNull && row[i].IsNull() && !isUnknown(i) {
			r.fail(r.File.Locate(r.notNullViolation(t, col, row), c.n, i))
			return
		}
	}
	for i := 0; i < len(t.Checks) && !r.halted; i++ {
		if isKnown != nil && slices.ContainsFunc(t.CheckColumns(t.Checks[i]), isUnknown) {
			continue
		}
		rules, err := bind.RulesOf(t, r.Env.Postgres)
		r.fail(err)
		if err != nil || r.ddl != nil && r.ddl.keepsCheck(t, t.Checks[i]) ||
			r.evalOn(rules.Checks[i], row) != sqlFalse {
			continue
		}
		columns := t.CheckColumns(t.Checks[i])
		err = r.checkViolation(t, t.Checks[i], row)
		r.fail(r.File.Locate(err, c.n, append(columns, 0)[0]))
	}
}

// rowCheckers has the idle runs of CheckRow. To allocate one takes longer than most checks.
var rowCheckers = sync.Pool{New: func() any { return new(Run) }}

// CheckRow returns an error if a row that is written as keys violates NOT NULL or a CHECK. It skips the constraints
// on a column that is not known. The job has no statement, and runs no operation.
func CheckRow(j Job, t *schema.Table, row types.Row, isKnown func(column int) bool) *sqlerr.Error {
	run := rowCheckers.Get().(*Run)
	defer rowCheckers.Put(run)
	*run = Run{Job: j}
	run.Start()
	r := &run.Executor
	r.isCatalogOnly = true
	r.context.TxnStart = cmp.Or(j.Txn.Start, j.Now)
	r.checkConstraints(&rowChange{table: t, after: row}, isKnown)
	err, _ := r.err.(*sqlerr.Error)
	return err
}

// addChange checks the new row, and adds the writes of a change. columns are those that an update
// writes with LAYOUT COLUMNS.
func (r *Executor) addChange(c rowChange, columns []int) {
	t := c.table
	if c.after != nil {
		r.checkRow(&c)
		if !r.canCopy(c.after) {
			return
		}
	}
	if !slices.Contains(r.tables, t) {
		r.tables = append(r.tables, t)
	}
	hasLaterChecks := t.ForeignKeys != nil || t.Children != nil || hasDeferrableIndex(t)
	mayNeedGuardLock := r.Env.Postgres && c.before != nil && !c.isBlind // see guardRemovedKeys
	if hasLaterChecks || mayNeedGuardLock || hasLegacyIndex(r, t) {
		r.changes = append(r.changes, c)
	}
	isUpdate := c.before != nil && c.after != nil
	if isUpdate && changesIndex(&c, &t.Key) {
		// A change of the primary key deletes the old row, and inserts the new one.
		removal := c
		removal.after = nil
		c.before = nil
		r.addWrites(removal, nil)
		r.Catalog.Changed(r.Txn, t.Name, catalog.ChangesKey, r.since, false)
	}
	r.addWrites(c, columns)
}

func (r *Executor) addWrites(c rowChange, columns []int) {
	t := c.table
	w := write{existed: c.before != nil, exists: c.after != nil, unique: &t.Key, rowChange: c}
	w.unchecked = c.isFresh || c.isBlind && w.existed
	if w.exists {
		w.key = t.RowKey(c.after)
	} else {
		w.key = t.RowKey(c.before)
	}
	if t.ByColumn {
		r.addColumnWrites(w, columns)
	} else {
		// The statement has locked a row that it overwrites blindly. The key of a new row in a table
		// without a primary key has a row number that no other statement has drawn.
		if r.checksByWriting() && (w.existed && c.isBlind || !w.existed && !t.HasKey()) {
			w.unchecked, w.isCovered = true, true
		}
		w.new = t.EncodeValue(c.after)
		if r.hasStatementSnapshots() && !w.unchecked {
			w.old = cmp.Or(r.escapedValues[w.key], t.EncodeValue(c.before))
		}
		r.addWrite(w)
	}
	r.chargeMemory(0, writesSize(t)+len(w.new))
	for i := range t.Indexes {
		if i := &t.Indexes[i]; !w.existed || !w.exists || changesIndex(&c, i) {
			r.addIndexKeys(i, c.before, write{existed: true, rowChange: c})
			r.addIndexKeys(i, c.after, write{exists: true, rowChange: c})
		}
	}
}

// noteEscapes keeps the stored value of a row for its CPUT, if EncodeValue may spell that differently. A release with
// an older Unicode has escaped the characters that it did not know.
func (r *Executor) noteEscapes(row *engine.Pair) {
	mayNeedCPut := r.hasStatementSnapshots() && !r.Txn.Options.Pessimistic && !r.Reads()
	if mayNeedCPut && (r.escapedValues[row.Key] != "" || strings.Contains(row.Value, `\`)) {
		lazymap.Set(&r.escapedValues, row.Key, row.Value)
	}
}

// writesSize estimates the bytes of the writes for one row of t, without its value. An index can
// need two writes: a removal and an addition.
func writesSize(t *schema.Table) int { return 256 * (1 + 2*len(t.Indexes)) }

func (r *Executor) addWrite(w write) { r.writes = appendDoubling(r.writes, w) }

// appendDoubling is append for a list that may become long. That grows one by only a quarter, and so
// allocates five times its final size.
func appendDoubling[T any](list []T, v T) []T {
	if len(list) == cap(list) {
		list = slices.Grow(list, len(list))
	}
	return append(list, v)
}

// addColumnWrites writes a row with LAYOUT COLUMNS, where a NULL column has no key. Deleting a row
// also deletes its NULL columns, in order to conflict with a concurrent writer that sets them.
func (r *Executor) addColumnWrites(whole write, columns []int) {
	t := whole.table
	for c := range t.Columns {
		w := write{key: whole.key + t.Columns[c].Name, rowChange: whole.rowChange}
		w.existed = whole.existed && !w.before[c].IsNull()
		if w.existed {
			w.old = w.before[c].String()
		}
		w.exists = whole.exists && !w.after[c].IsNull()
		if w.exists {
			w.new = w.after[c].String()
		}
		if c == t.Key.Columns[0] {
			w.unique = &t.Key
		}
		w.unchecked = w.isFresh || w.isBlind && (w.existed || w.unique == nil)
		// A delete writes every column, an insert those that are not NULL, and an update the given
		// ones.
		if !whole.exists || !whole.existed && w.exists ||
			whole.existed && slices.Contains(columns, c) {
			r.writes = append(r.writes, w)
		}
	}
}

// WrittenColumns returns the columns that an UPDATE writes with LAYOUT COLUMNS, given those that it
// sets. Writers of different columns do not conflict. They must conflict if a constraint or an
// index covers both columns, so each then writes all the covered columns.
func WrittenColumns(t *schema.Table, set []int) []int {
	if !t.ByColumn {
		return nil
	}
	written := set
	together := func(columns []int) {
		if schema.Overlap(columns, set) {
			written = schema.Union(written, columns)
		}
	}
	for _, check := range t.Checks {
		together(t.CheckColumns(check))
	}
	for _, i := range t.Indexes {
		together(t.DependsOn(&i))
	}
	for _, fk := range t.ForeignKeys {
		together(fk.Columns)
	}
	return written
}

// addIndexKeys adds the writes of a row's keys in an index. row may be nil.
func (r *Executor) addIndexKeys(i *schema.Index, row types.Row, w write) {
	if row == nil {
		return
	}
	t := w.table
	if !i.HasExpression() {
		entry := w
		entry.key = t.IndexEntry(i, row)
		entry.unchecked, entry.isEntry = true, true
		r.addWrite(entry)
	}
	if w.exists && !i.Unique && i.IsComputed() {
		indexValues(r, t, i, row) // only for its errors
	}
	w.key = ownedKey(r, t, i, row)
	if w.key != "" {
		w.new, w.unchecked, w.unique, w.isUnique = t.RowKey(row), w.existed || w.isFresh, i, true
		r.addWrite(w)
	}
}

// writesByKey sorts writes by key, and those of one key by the position of their rows.
type writesByKey []write

func (s writesByKey) Len() int      { return len(s) }
func (s writesByKey) Swap(i, j int) { s[i], s[j] = s[j], s[i] }

func (s writesByKey) Less(i, j int) bool {
	return cmp.Or(strings.Compare(s[i].key, s[j].key), s[i].n-s[j].n) < 0
}

// mergeWrites sorts the writes by key and combines those with the same key, because one row may
// take over a key that another gives up.
func (r *Executor) mergeWrites() {
	if len(r.writes) < 2 {
		return
	}
	// slices.SortFunc would copy two large structs for each comparison.
	sort.Sort(writesByKey(r.writes))
	merged := r.writes[:0]
	for i := range r.writes {
		w := &r.writes[i]
		if len(merged) == 0 || merged[len(merged)-1].key != w.key {
			merged = append(merged, *w)
			continue
		}
		first := &merged[len(merged)-1]
		if first.exists && w.exists {
			r.fail(r.duplicate(w, "two rows of %s would have %s"))
			return
		}
		if w.exists {
			first.exists, first.new, first.rowChange = true, w.new, w.rowChange
		}
		if w.existed {
			first.existed, first.old, first.unchecked = true, w.old, w.unchecked
			first.isCovered = w.isCovered
		}
	}
	r.writes = merged
}

// writeOf returns the write of a key, or nil. The writes must be merged.
func (r *Executor) writeOf(key string) *write {
	i, found := slices.BinarySearchFunc(r.writes, key, func(w write, key string) int {
		return strings.Compare(w.key, key)
	})
	if !found {
		return nil
	}
	return &r.writes[i]
}

// mustBeUnused reports whether the write fails if its key exists.
func (w *write) mustBeUnused() bool {
	return w.unique != nil && w.exists && !w.existed && !w.isFresh
}

// checksByWriting reports whether a CPUT alone checks that a key is unused. It waits for the key's
// lock, and then reads the latest version.
func (r *Executor) checksByWriting() bool {
	return r.Env.Postgres && r.hasStatementSnapshots() && r.Txn.Options.Pessimistic &&
		!r.Catalog.Shared
}

// lostUniqueKey reports whether op failed because another transaction has taken a unique key.
func (r *Executor) lostUniqueKey(op *engine.Op, err error) bool {
	isWrite := op.Kind == engine.OpCPut || op.Kind == engine.OpPut
	if !isWrite || !r.Env.Postgres || !r.Txn.Options.Pessimistic {
		return false
	}
	w := r.writeOf(op.Key)
	if w == nil || !w.claimsUniqueKey() {
		return false
	}
	isConflict := errors.Is(err, engine.ErrConflict) && r.Txn.Options.Isolation == engine.Snapshot
	return errors.Is(err, engine.ErrConditionFailed) || (isConflict && r.isStillTaken(w))
}

func (w *write) claimsUniqueKey() bool { return w.mustBeUnused() || w.isColumnOfNewRow() }

// isColumnOfNewRow reports whether w is one column of an inserted row with LAYOUT COLUMNS. It may be
// written before the column of the primary key, and its key exists only if the row does.
func (w *write) isColumnOfNewRow() bool {
	return w.table != nil && w.table.ByColumn && w.before == nil && !w.existed && !w.isFresh
}

// validate checks the size limits, and queues reads of the new keys that must be unused.
func (r *Executor) validate() {
	if r.failIfOutdated() {
		return
	}
	r.mergeWrites()
	for i := 0; i < len(r.writes) && !r.halted; i++ {
		if w := &r.writes[i]; len(w.key) > kvtext.MaxKey || len(w.new) > kvtext.MaxValue {
			what, limit, size := "key", kvtext.MaxKey, len(w.key)
			if size <= limit {
				what, limit, size = "value", kvtext.MaxValue, len(w.new)
			}
			err := sqlerr.New(sqlerr.ProgramLimitExceeded, "a %s can have at most %d bytes, not %d",
				what, limit, size)
			r.fail(r.File.Locate(err, w.n, -1).
				Advise("A row is stored as one value, " +
					"and its primary key and indexed columns are part of keys."))
		}
	}
	for i := 0; i < len(r.writes) && r.err == nil && !r.checksByWriting(); i++ {
		if w := &r.writes[i]; w.mustBeUnused() {
			r.enqueue(engine.Op{Kind: engine.OpGet, Key: w.key, Filter: existence{}})
		}
	}
	r.step, r.isRereading = (*Executor).apply, false
}

// apply queues the writes, unless one of the unique keys already exists. r.pairs has the keys that
// the reads of validate have found.
func (r *Executor) apply() {
	// PostgreSQL reports a duplicate in the primary key first. Row keys sort after uniqueness keys.
	if i := slices.IndexFunc(r.pairs, func(p engine.Pair) bool {
		return r.Env.Postgres && !r.writeOf(p.Key).isUnique
	}); i > 0 {
		r.pairs = r.pairs[i:]
	}
	switch {
	case len(r.pairs) > 0 && r.Txn.Options.Pessimistic && !r.isRereading:
		// An open transaction may be removing the key. Wait for it.
		r.isRereading = true
		r.lockUpdatedRow(r.writeOf(r.pairs[0].Key))
		r.enqueue(engine.Op{Kind: engine.OpGet, Key: r.pairs[0].Key, Lock: engine.Shared})
	case len(r.pairs) > 0:
		r.taken, r.step = r.writeOf(r.pairs[0].Key), (*Executor).reportDuplicate
		r.failIfRestarted(r.taken)
		if !r.halted && !r.readLatest(r.taken.key) {
			r.reportDuplicate()
		}
	case r.isRereading:
		// The duplicate was removed during the wait, so check all keys again.
		r.step = (*Executor).validate
	case len(r.writes) == 0 && r.changes == nil:
		r.step = (*Executor).enforceReferences
	default:
		// A statement that fails after some of its writes must undo them with a savepoint. That can
		// happen if writes lock or check their keys, or if foreign keys are checked afterwards.
		// With autocommit (Own) and in the postgres dialect, a failure ends the whole transaction
		// anyway.
		canFail := r.Txn.Options.Pessimistic || r.hasStatementSnapshots() || r.Catalog.Shared
		if canFail = canFail && len(r.writes) > 1 || r.changes != nil; canFail && !r.hasSavepoint &&
			!r.isAutocommit() && !r.Env.Postgres {
			r.enqueue(engine.Op{Kind: engine.OpSavepoint, Key: savepoint})
		}
		r.guardRemovedKeys()
		r.queued, r.step = 0, (*Executor).enqueueWrites
		r.enqueueWrites()
	}
}

// lockUpdatedRow queues a lock on the row whose update needs the unique key of w. PostgreSQL writes
// a row before its index entries, so it holds the row while it waits for a duplicate.
func (r *Executor) lockUpdatedRow(w *write) {
	t := w.table
	if !r.Env.Postgres || r.ddl != nil || t.ByColumn {
		return
	}
	// If the primary key changes, w has only the new row.
	for _, c := range r.changes {
		isUpdate := c.table == t && c.before != nil && c.after != nil
		if isUpdate && schema.CompareColumns(t.Key.Columns, c.after, w.after) == 0 {
			r.enqueue(engine.Op{Kind: engine.OpLock, Key: t.RowKey(c.before), Lock: engine.Exclusive})
		}
	}
}

// writeBatch is the number of writes that are queued at a time.
const writeBatch = 64

// enqueueWrites queues the next batch of writes. It makes two passes, to write rows first although
// uniqueness keys sort before them. A transaction that waits for a row must not hold its index
// keys, or it would deadlock with the row's holder.
func (r *Executor) enqueueWrites() {
	n := len(r.writes)
	r.ops = slices.Grow(r.ops, min(n, writeBatch))
	mayCoverEntries := r.mayCoverEntries()
	for end := len(r.ops) + writeBatch; r.queued < 2*n && len(r.ops) < end; r.queued++ {
		w, isSecondPass := &r.writes[r.queued%n], r.queued >= n
		if (w.isUnique && r.ddl == nil) != isSecondPass {
			continue
		}
		op := r.opFor(w)
		isCoveredEntry := w.isEntry && mayCoverEntries && r.hasCoveringLock(w.table)
		op.NoLock = w.isCovered || isCoveredEntry || r.isBulkWrite(w)
		op.SameSnapshot = op.NoLock && op.Kind != engine.OpCPut // it reads nothing
		r.enqueue(op)
	}
	if r.queued == 2*n {
		if r.ddl == nil {
			r.recordRemovals()
		}
		r.step = (*Executor).enforceReferences
	}
}

// mayCoverEntries reports whether the statement can write index entries without locking them. An
// entry belongs to one row, and a server's connection locks that row or its table before it writes the
// entry. So two connections never meet at an entry.
func (r *Executor) mayCoverEntries() bool {
	peers, isOnServer := r.Poller.(Peers)
	return isOnServer && r.checksByWriting() && !peers.MayHoldEntries()
}

// hasCoveringLock reports whether the statement holds such a lock for the entries that it writes in t.
// A schema change locks no row.
func (r *Executor) hasCoveringLock(t *schema.Table) bool {
	if r.ddl != nil {
		return r.Txn.LockOf(t.Name) == engine.Exclusive
	}
	return !t.ByColumn
}

// minBulkWrites is the number of writes from which a statement relies on an exclusive table lock.
const minBulkWrites = 1000

// isBulkWrite reports whether w is one of many writes to a table that the transaction has locked
// exclusively, as a schema change or TRUNCATE does. That keeps all writers out, so the keys need no
// locks. A locking read takes no table lock, though: if one holds a row, the COMMIT waits for it
// in place of the statement, and cannot be cancelled. So a small statement locks its keys anyway.
func (r *Executor) isBulkWrite(w *write) bool {
	return len(r.writes) >= minBulkWrites && w.table != nil && r.checksByWriting() &&
		r.Txn.LockOf(w.table.Name) == engine.Exclusive
}

// opFor returns the operation for a write. READ COMMITTED does not check a PUT for conflicts, so
// there a write that depends on an earlier read becomes a CPUT.
func (r *Executor) opFor(w *write) engine.Op {
	op := engine.Op{Kind: engine.OpDelete, Key: w.key}
	switch {
	case r.hasStatementSnapshots() && !w.unchecked:
		op.Kind = engine.OpCPut
		if w.existed {
			op.Old = &w.old
		}
		if w.exists {
			op.New = &w.new
		}
	case w.exists:
		op.Kind, op.Value = engine.OpPut, w.new
		if w.claimsUniqueKey() && r.mayRecoverFromDuplicate() {
			op.Filter = tooling.UniqueClaim{}
		}
	}
	return op
}

// mayRecoverFromDuplicate reports whether a connection can return to a savepoint after lostUniqueKey. Without
// a savepoint, the write conflict may as well abort the transaction.
func (r *Executor) mayRecoverFromDuplicate() bool {
	return r.Env.IsClient && r.Txn.Options.Isolation == engine.Snapshot && r.Txn.HasSavepoint()
}

// finish is the last step: it reports the writes to the catalog.
func (r *Executor) finish() {
	if r.failIfOutdated() || r.storeAssigned() {
		return
	}
	if r.hasSavepoint {
		r.hasSavepoint = false
		r.enqueue(engine.Op{Kind: engine.OpRelease, Key: savepoint})
		return
	}
	r.step = nil
	deferrer{r}.record()
	r.noteSnapshot()
	if r.ddl != nil {
		r.ddl.record()
	} else {
		r.recordWrites()
	}
	r.recordParents()
}
