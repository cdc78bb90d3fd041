package catalog

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/parse"
	"conclave/sql/schema"
)

// The store detects a conflict only between two writes of one key, and under READ COMMITTED not even
// that. A statement on a whole table also depends on keys that it does not write: a new index must
// have an entry for each row, and TRUNCATE must delete the entries of each index. So each access
// records its effects on a table, and which effects of other transactions would invalidate it. Of two
// transactions that conflict in this way, the first to commit wins, unless the data shows that the overlap
// is harmless (validation.go). docs/internals/schema-changes.md has the design.

// Effects is a set of things that a transaction does to a table.
type Effects uint32

// The effects. Those that change rows or keys count only if they concern at least one.
const (
	writesRows   Effects = 1 << iota // INSERT, UPDATE or DELETE
	writesSchema                     // it writes the descriptor
	claimsTable                      // TRUNCATE or LOCK TABLE

	DropsTable       // DROP TABLE or RENAME TO, even if an equal table takes the name
	ReplacesSequence // RESTART IDENTITY, or a SERIAL column is dropped and added again
	drawsValues      // it writes rows after it has drawn from the sequence of a column
	MovesCounter     // the sequence of a column continues under another counter
	RepeatsValues    // it writes values from a counter that another transaction has moved or dropped

	ScansRows     // a schema change reads all rows or index entries
	ReferencesKey // a new foreign key needs a unique constraint of the table
	DropsKey      // a unique constraint is dropped, or its columns get other names or types

	InsertsRows    // INSERT or COPY
	UpdatesRows    // UPDATE or DELETE
	changesKey     // an UPDATE of the primary key
	MayChangeKeys  // a statement that writes the table changes a primary key, perhaps that of another table
	ReferencesRows // the check of a foreign key has found its parents in the table
	RemovesRows    // TRUNCATE, DROP TABLE or RENAME TO
	RewritesRows   // a schema change stores each row anew, possibly with the same value
	ConvertsRows   // that rewrite changes values or their types
	WritesNulls    // that rewrite changes values to NULL
	ChecksRows     // the rows are checked against a new CHECK, foreign key or type
	ChecksNulls    // the rows are checked against a new NOT NULL
	MovesRows      // that rewrite, or a copy before DROP TABLE, gives rows or their index entries new keys
	AddsEntries    // a new index gets the entries of the existing rows
	RemovesEntries // the entries of an index are deleted
	MissesEntries  // rows may have been inserted between the scan of the old entries and that of the rows
	MissesChildren // parents are removed without the check of one of their foreign keys
	RemovesParents // values that a child can reference are removed without the locks on their guards
	ReplacesKey    // they are removed with their column, and the children are not locked or checked
	ChangesText    // the text that is stored under the name of a column changes

	validatesParents // the validation of a COMMIT has examined the table as a parent
)

// effectsOfWriter has the effects that INSERT, UPDATE and DELETE can have without a schema change.
const effectsOfWriter = writesRows | drawsValues | InsertsRows | UpdatesRows | changesKey | MayChangeKeys |
	ReferencesRows

// independentOfData has the effects whose conflicts no validation can excuse.
const independentOfData = writesRows | writesSchema | claimsTable

// replacesObject has the effects that invalidate a writer although the descriptor may end up as it was.
const replacesObject = DropsTable | ReplacesSequence

// conflictingWith returns the effects of a concurrent transaction that invalidate the effects of t.
func conflictingWith(effects Effects, t *Txn) (conflicting Effects) {
	// Under two-phase locking, the rows that t has read stay as they are until it ends.
	changesRows := UpdatesRows | ConvertsRows | WritesNulls | MovesRows | RemovesRows
	if t.Options.Locking {
		changesRows = 0
	}
	add := func(own, others Effects) {
		if effects&own != 0 {
			conflicting |= others
		}
	}
	add(writesRows, claimsTable|DropsTable)
	add(drawsValues, ReplacesSequence) // the new sequence would repeat the values
	add(ReplacesSequence, drawsValues)
	add(writesSchema|claimsTable|ScansRows, writesRows)
	add(ReferencesKey, DropsKey)
	add(DropsKey, ReferencesKey)
	add(ReferencesRows, RemovesParents)
	add(RemovesParents, ReferencesRows)
	add(RemovesRows|RemovesEntries|ConvertsRows, AddsEntries|(changesRows&MovesRows))
	add(RemovesRows, changesRows&UpdatesRows)
	add(AddsEntries, changesRows&^MovesRows)
	add(MovesRows, changesRows)
	add(ConvertsRows, ChecksRows)
	add(ChecksRows, changesRows&ConvertsRows)
	add(WritesNulls, ChecksNulls)
	add(ChecksNulls, changesRows&WritesNulls)
	// With a fixed snapshot, the store detects these as writes of the same keys.
	if t.IsReadCommitted() {
		add(RewritesRows, changesRows|RemovesEntries)
		add(MissesEntries, InsertsRows)
		add(RemovesParents, InsertsRows) // a new row may have a unique value that t also writes
	}
	return conflicting
}

// Change is some effects on some columns of a table.
type Change struct {
	Effects Effects
	// Columns has the names of the columns. It is nil for the whole table.
	Columns []string
}

// has reports whether ch has one of the effects on one of the columns, where nil stands for all.
func (ch Change) has(effects Effects, columns []string) bool {
	if ch.Effects&effects == 0 {
		return false
	}
	isShared := func(name string) bool { return slices.Contains(columns, name) }
	return ch.Columns == nil || columns == nil || slices.ContainsFunc(ch.Columns, isShared)
}

// committedChange is a change of a table, with the catalog clock at its latest commit.
type committedChange struct {
	Change
	at uint64
}

// Changed records a change that t has made to a table, in a statement with a snapshot at the catalog
// clock since. isLocked says that table locks have kept all conflicting changes out since then.
func Changed(c *Catalog, t *Txn, table string, ch Change, since uint64, isLocked bool) {
	c.add(t, access{kind: tableChange, name: table, change: ch, since: since, isLocked: isLocked})
}

// SinceOf returns the clock from which the changes of a table are news to a statement that has started at
// since, and has read the given schema. Under two-phase locking, that read may have waited for a commit.
func SinceOf(c *Catalog, t *Txn, table *schema.Table, since uint64) uint64 {
	if !t.Options.Locking {
		return since
	}
	c.resolveCommitted()
	if cached := c.tables[table.Name]; cached != nil && sameSchema(cached.table, table) {
		return max(since, cached.schemaChangedAt)
	}
	return since
}

// SinceOfWriter is SinceOf for a writer that has waited for the descriptor of its table, and has got the latest one.
// A TRUNCATE or a LOCK TABLE that it has waited for still conflicts with it.
func SinceOfWriter(c *Catalog, table string, since uint64) uint64 {
	c.resolveCommitted()
	if c.isInvalidatedByCommitted(&access{name: table, conflicting: claimsTable, since: since}) {
		return since
	}
	return c.clock
}

// HasMoved reports whether the rows of a table have got new keys since a catalog clock, as by RENAME TO.
func HasMoved(c *Catalog, table string, since uint64) bool {
	return c.hasChanged(table, MovesRows, since)
}

// HasConverted reports whether a schema change that has committed since a catalog clock has changed values of
// some columns, where nil stands for all.
func HasConverted(c *Catalog, table string, columns []string, since uint64) bool {
	a := &access{name: table, change: Change{Columns: columns}, conflicting: ChangesText, since: since}
	hasCommitted := func(t *Txn) bool { return a.isInvalidatedByTxn(t) && c.Store.Outcome(t.ID) == Committed }
	return c.isInvalidatedByCommitted(a) || slices.ContainsFunc(c.pending, hasCommitted)
}

// HasNewRows reports whether rows have been inserted into a table since a catalog clock, or are being committed.
func HasNewRows(c *Catalog, table string, since uint64) bool {
	return c.hasChanged(table, InsertsRows, since)
}

// HasLostRows reports whether a table has been truncated or dropped since a catalog clock.
func HasLostRows(c *Catalog, table string, since uint64) bool {
	return c.isInvalidatedByCommitted(&access{name: table, conflicting: RemovesRows, since: since})
}

// HasSameText reports whether a table still has the rows that it had at a catalog clock, with the same
// stored text in some columns.
func HasSameText(c *Catalog, table string, columns []string, since uint64) bool {
	const changesRows = writesRows | RemovesRows | ChangesText
	return !c.isInvalidated(&access{name: table, change: Change{Columns: columns}, conflicting: changesRows, since: since})
}

// HasSameKeys reports whether no schema change has given rows new keys, or removed index entries, since a
// catalog clock.
func HasSameKeys(c *Catalog, table string, since uint64) bool {
	return !c.hasChanged(table, MovesRows|RemovesEntries, since)
}

// HasEffect reports whether t has one of the effects on a table.
func HasEffect(t *Txn, table string, effects Effects) bool { return t.effectsOn(table)&effects != 0 }

func (t *Txn) effectsOn(table string) (effects Effects) {
	for i := range t.accesses {
		if a := &t.accesses[i]; a.name == table {
			effects |= a.change.Effects
		}
	}
	return effects
}

// noteCommit records a change, in place of an earlier one that differs only in its clock.
func (e *cacheEntry) noteCommit(ch committedChange) {
	for i, old := range e.changes {
		if old.Effects == ch.Effects && slices.Equal(old.Columns, ch.Columns) {
			e.changes[i] = ch
			return
		}
	}
	e.changes = append(e.changes, ch)
}

// isInvalidatedBy reports whether an access of another transaction may invalidate a.
func (a *access) isInvalidatedBy(other *access) bool {
	return other.change.has(a.conflicting, a.change.Columns) && other.name == a.name
}

// isInvalidated reports whether a is invalidated by a transaction that has committed after its snapshot, or
// is committing.
func (c *Catalog) isInvalidated(a *access) bool {
	return c.isInvalidatedByCommitted(a) || slices.ContainsFunc(c.pending, a.isInvalidatedByTxn)
}

func (c *Catalog) isInvalidatedByCommitted(a *access) bool {
	cached := c.tables[a.name]
	for i := 0; cached != nil && i < len(cached.changes); i++ {
		if ch := &cached.changes[i]; ch.at > a.since && ch.has(a.conflicting, a.change.Columns) {
			return true
		}
	}
	return false
}

func (a *access) isInvalidatedByTxn(t *Txn) bool {
	for i := range t.accesses {
		if a.isInvalidatedBy(&t.accesses[i]) {
			return true
		}
	}
	return false
}

// hasChanged reports whether a transaction that has committed after the clock since, or is committing,
// has one of the effects on a table.
func (c *Catalog) hasChanged(table string, effects Effects, since uint64) bool {
	return c.isInvalidated(&access{name: table, conflicting: effects, since: since})
}

// mayConflict reports whether a concurrent transaction has committed, or is committing, an access to
// the same table whose effects conflict with those of a. It leaves out the cases of certainlyConflicts.
func (c *Catalog) mayConflict(a *access) bool {
	// In conclave's dialect, a schema change meets a table lock only in its COMMIT, after it has been checked.
	if a.isLocked && a.kind == rowWrite {
		return c.invalidatesPending(a)
	}
	if a.change.Effects == MissesChildren {
		return true
	}
	if a.isLocked || a.change.Effects == 0 {
		return c.hasReplacedKeys && a.change.Effects == ReferencesRows && c.hasChanged(a.name, ReplacesKey, a.since)
	}
	return (a.change.Effects&independentOfData == 0 && c.isInvalidated(a)) || c.invalidatesPending(a)
}

// certainlyConflicts reports whether a has a conflict that holds whatever the data: that between a writer
// of rows and a transaction that claims or drops their table, or changes its descriptor.
func (c *Catalog) certainlyConflicts(a *access) bool {
	switch {
	case a.change.Effects&RepeatsValues != 0:
		return true
	// In conclave's dialect, a change that writes no descriptor does not wait for a table lock.
	case a.isLocked && a.conflicting&ReplacesSequence != 0:
		return c.hasChanged(a.name, ReplacesSequence, a.since)
	case a.isLocked || a.change.Effects&independentOfData == 0:
		return false
	case c.isInvalidated(a):
		return true
	case a.kind != rowWrite:
		return false
	}
	// Rows stay valid under a schema that has been written again with the same text.
	cached, next := c.tables[a.name], c.committing(schemaWrite, a.name)
	return (cached.schemaChangedAt > a.since && !sameSchema(cached.table, a.table)) ||
		(next != nil && !sameSchema(next.table, a.table))
}

// invalidatesPending reports whether a would invalidate a transaction whose COMMIT is in flight. That one
// has passed its check, but may be waiting for a lock, and so commit later. A prepared transaction has
// its intents, and comes first.
func (c *Catalog) invalidatesPending(a *access) bool {
	for _, pending := range c.pending {
		for i := 0; i < len(pending.accesses) && !pending.outcomeUnknown; i++ {
			if other := &pending.accesses[i]; !other.isLocked && other.isInvalidatedBy(a) {
				return true
			}
		}
	}
	return false
}

// CheckTable is called when t has found a key that is no row of a table. It returns a conflict if t has
// written that table or its schema, and a concurrent transaction has written it too, or if a skewed clock may have
// hidden a schema change from t.
func CheckTable(c *Catalog, t *Txn, table string) error {
	for i := range t.accesses {
		a := &t.accesses[i]
		if a.name != table {
			continue
		}
		isOverwritten := a.kind == schemaWrite && c.hasChanged(table, writesSchema, a.since)
		if isOverwritten || c.certainlyConflicts(a) || c.mayConflict(a) {
			return c.conflictError(a)
		}
	}
	if c.mayMissSchemaChange(t, table) {
		return skewError()
	}
	return nil
}

// conflictError returns the error of a transaction whose access a conflicts.
func (c *Catalog) conflictError(a *access) error {
	format := "another transaction changed %s, or referenced it, while this one was changing the table."
	object := cmp.Or(c.lookCommitted(a.name), a.table)
	isObjectChange := a.kind == schemaWrite && object != nil && !object.IsTable()
	switch {
	// A statement that makes an object depend on a type or a schema has the effect writesRows on that.
	case isObjectChange && c.hasChanged(a.name, writesRows, a.since):
		format = "another transaction began to use the " + object.Noun() + " %s while this one was altering or dropping it."
	case isObjectChange:
		format = "another transaction changed the " + object.Noun() + " %s while this one was altering or dropping it."
	case c.overlapsValidation(a):
	case a.change.Effects == MissesChildren:
		format = "another transaction added or changed a foreign key that references a row of %s that this one removes."
	case a.kind == rowWrite && !a.table.IsTable():
		format = "another transaction dropped or altered %s while this one was using it."
	case a.kind == rowWrite:
		format = "another transaction dropped, altered or locked %s while this one was writing its rows."
	case a.change.Effects == ReferencesRows || a.change.Effects == ReferencesKey:
		format = "another transaction truncated, dropped or altered %s while this one was referencing it."
	case c.hasChanged(a.name, a.conflicting&(writesRows|UpdatesRows), a.since):
		format = "another transaction wrote rows of %s that this change of the table did not see."
	}
	name := FormatStored(c, a.name)
	if object.Is(parse.ClassSchema) {
		name = schema.FormatName(object.LocalName())
	}
	return view.Errorf(engine.ErrConflict, format, name)
}
