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
// have an entry for each row, and TRUNCATE must delete the entries of each index. The catalog therefore
// adds one rule:
//
//	DDL, TRUNCATE or LOCK TABLE conflicts with any concurrent write or change of that table, or of one
//	that a foreign key links, unless a real lock has ordered them.
//
// The first transaction to commit wins. A commit is concurrent if the statement's snapshot lacks it.
// docs/internals/schema-changes.md has the design.

// Effects is a set of things that a transaction does to a table.
type Effects uint8

// The effects.
const (
	WritesRows   Effects = 1 << iota // INSERT, UPDATE or DELETE; of a type or a schema: a new object uses it
	LocksTable                       // LOCK TABLE in conclave's dialect, for which no writer waits
	ChangesTable                     // DDL or TRUNCATE
	ChangesLink                      // LocksTable or ChangesTable on a table that a foreign key links

	// The other effects conflict with nothing. They tell a running statement what has become of its rows.

	ChangesKey   // an UPDATE of the primary key
	RewritesRows // ChangesTable stores each row anew, or removes it
	RemovesRows  // ChangesTable removes each row

	// DeletesRowByKey is the deletion of a row's key columns by a key-value statement. Unlike DELETE, that does not
	// write the row's NULL columns, so the store lets a concurrent UPDATE set one of them.
	DeletesRowByKey
)

// allConflicting has the effects of the rule.
const allConflicting = WritesRows | LocksTable | ChangesTable | ChangesLink

// conflictingWith returns the effects of a concurrent transaction that conflict with some effects.
func conflictingWith(effects Effects) (conflicting Effects) {
	if effects&(LocksTable|ChangesTable) != 0 {
		return allConflicting
	}
	if effects&WritesRows != 0 {
		conflicting |= LocksTable | ChangesTable | ChangesLink
	}
	if effects&ChangesLink != 0 {
		conflicting |= LocksTable | ChangesTable | WritesRows
	}
	return conflicting
}

// change is some effects of a transaction on a table.
type change struct {
	effects Effects
	// isLocked is set if the transaction has held the table locks that the effects need.
	isLocked bool
}

// committedChange is a change of a table, with the catalog clock at its latest commit.
type committedChange struct {
	change
	at uint64
	// timestamp is the highest timestamp of its commits. It is 0 unless timestamps come from clocks.
	timestamp uint64
}

// Changed records the effects of t on a table, in a statement with a snapshot at the catalog clock since.
// isLocked says that t holds the table locks that the effects need.
func (c *Catalog) Changed(t *Txn, table string, effects Effects, since uint64, isLocked bool) {
	a := access{kind: tableChange, name: table, change: change{effects, isLocked}, since: since}
	a.conflicting = conflictingWith(effects)
	if isLocked {
		a.ordered = allConflicting
		// A fixed snapshot can precede the lock, and then lacks the rows that the lock's earlier holders wrote.
		if effects&(LocksTable|ChangesTable) != 0 && !t.IsReadCommitted() {
			a.ordered = LocksTable | ChangesLink
		}
	}
	c.add(t, a)
}

// ChangedLinks records ChangesLink on the tables that foreign keys link to some schemas of one table. A schema may be
// nil. takesLocks says that t locks each linked table that its statement depends on.
func (c *Catalog) ChangedLinks(t *Txn, since uint64, takesLocks bool, schemas ...*schema.Table) {
	for _, table := range schemas {
		if table == nil {
			continue
		}
		linked := slices.Clone(table.Children)
		for i := range table.ForeignKeys {
			linked = append(linked, table.ForeignKeys[i].Parent)
		}
		for _, name := range linked {
			if name != table.Name {
				c.Changed(t, name, ChangesLink, since, takesLocks || t.LockOf(name) == engine.Exclusive)
			}
		}
	}
}

// DependsOn records that a statement of t has read a table at the catalog clock since, and conflicts with some
// later effects on it, whatever the locks.
func (c *Catalog) DependsOn(t *Txn, table string, conflicting Effects, since uint64) {
	c.add(t, access{kind: tableChange, name: table, conflicting: conflicting, since: since})
}

// Rewrote follows Changed with RewritesRows. Under two-phase locking at the level SNAPSHOT each statement has a new
// snapshot, and no lock keeps new rows out. An earlier statement that has copied the rows must have missed none.
func (c *Catalog) Rewrote(t *Txn, table string) {
	first := slices.IndexFunc(t.accesses, func(a access) bool { return a.kind == rowWrite || a.kind == schemaWrite })
	if first >= 0 && t.Options.Locking && t.Options.Isolation == engine.Snapshot {
		c.DependsOn(t, table, WritesRows, t.accesses[first].since)
	}
}

// SinceWait is Since for a statement that may have waited for a lock. The previous holder has then committed,
// although its client may not have learnt that yet.
func (c *Catalog) SinceWait(t *Txn) uint64 {
	if t.IsReadCommitted() {
		c.noteVisibleCommits()
	}
	return c.Since(t)
}

// noteVisibleCommits records the effects of the pending transactions that the store has committed.
func (c *Catalog) noteVisibleCommits() {
	for _, t := range c.pending {
		if !t.hasNotedEffects && !t.outcomeUnknown && c.Store.Outcome(t.ID) == Committed {
			c.clock++
			c.noteEffects(t)
		}
	}
}

// noteEffects records that the effects of t are committed at the present clock, unless it has done so before.
func (c *Catalog) noteEffects(t *Txn) {
	if t.hasNotedEffects {
		return
	}
	t.hasNotedEffects = true
	timestamp := c.commitTimestamp(t)
	for i := range t.accesses {
		if a := &t.accesses[i]; a.effects != 0 {
			c.tables[a.name].noteCommit(committedChange{a.change, c.clock, timestamp})
		}
	}
}

// noteCommit records a change, in place of an earlier one that differs only in its time.
func (e *cacheEntry) noteCommit(ch committedChange) {
	for i, old := range e.changes {
		if old.change == ch.change {
			ch.timestamp = max(ch.timestamp, old.timestamp)
			e.changes[i] = ch
			return
		}
	}
	e.changes = append(e.changes, ch)
}

// SinceOf returns the clock from which the changes of a table are news to a statement that has started at
// since, and has read the given schema. Under two-phase locking, that read may have waited for a commit.
func (c *Catalog) SinceOf(t *Txn, table *schema.Table, since uint64) uint64 {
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
func (c *Catalog) SinceOfWriter() uint64 {
	c.resolveCommitted()
	c.noteVisibleCommits()
	return c.clock
}

// HasChanged reports whether a transaction with one of the effects on a table has committed since a catalog clock.
func (c *Catalog) HasChanged(table string, effects Effects, since uint64) bool {
	isNewer := func(ch committedChange) bool { return ch.at > since && ch.effects&effects != 0 }
	if cached := c.tables[table]; cached != nil && slices.ContainsFunc(cached.changes, isNewer) {
		return true
	}
	return slices.ContainsFunc(c.pending, func(t *Txn) bool {
		return !t.hasNotedEffects && t.HasEffect(table, effects) && c.Store.Outcome(t.ID) == Committed
	})
}

// HasKeyChanged reports whether a transaction with the effect ChangesKey has committed after the clock
// since, or is committing.
func (c *Catalog) HasKeyChanged(table string, since uint64) bool {
	return c.conflictsOf(&access{name: table, conflicting: ChangesKey, since: since}) != 0
}

// HasEffect reports whether t has one of the effects on a table.
func (t *Txn) HasEffect(table string, effects Effects) bool {
	for i := range t.accesses {
		if a := &t.accesses[i]; a.effects&effects != 0 && a.name == table {
			return true
		}
	}
	return false
}

// conflictsWith returns the effects of a concurrent change of the same table that conflict with a.
func (a *access) conflictsWith(other change) Effects {
	if other.isLocked {
		return other.effects & a.conflicting &^ a.ordered
	}
	return other.effects & a.conflicting
}

// conflictsOf returns the effects of the transactions that conflict with a, and have committed after its snapshot
// or are committing.
func (c *Catalog) conflictsOf(a *access) (found Effects) {
	cached := c.tables[a.name]
	if a.conflicting == 0 || cached == nil {
		return 0
	}
	for _, ch := range cached.changes {
		if ch.at > a.since {
			found |= a.conflictsWith(ch.change)
		}
	}
	for _, t := range c.pending {
		for i := 0; i < len(t.accesses) && !t.hasNotedEffects; i++ {
			other := &t.accesses[i]
			if effects := a.conflictsWith(other.change); effects != 0 && other.name == a.name {
				found |= effects
			}
		}
	}
	return found
}

// checkAccess fails if a conflicts with a concurrent transaction.
func (c *Catalog) checkAccess(a *access) error {
	if others := c.conflictsOf(a); others != 0 {
		return c.conflictError(a, others)
	}
	if c.missesEarlierCommit(a) {
		return skewError()
	}
	return nil
}

// CheckTable is called when t has found a key that is no row of a table. It returns a conflict if t has
// written that table or its schema, and a concurrent transaction has written it too, or if a skewed clock has
// hidden a schema change from t.
func (c *Catalog) CheckTable(t *Txn, table string) error {
	for i := range t.accesses {
		if a := &t.accesses[i]; a.name == table {
			if err := c.checkAccess(a); err != nil {
				return err
			}
		}
	}
	if c.missesSchemaChange(t, table) {
		return skewError()
	}
	return nil
}

// conflictError returns the error of a transaction whose access a conflicts with the effects of others.
func (c *Catalog) conflictError(a *access, others Effects) error {
	object := cmp.Or(c.lookCommitted(a.name), a.table)
	isTable := object == nil || object.IsTable()
	var format string
	switch {
	case !isTable && a.kind == rowWrite:
		format = "another transaction dropped or altered %s while this one was using it."
	case !isTable && others == WritesRows:
		format = "another transaction began to use the " + object.Noun() + " %s while this one was altering or dropping it."
	case !isTable:
		format = "another transaction changed the " + object.Noun() + " %s while this one was altering or dropping it."
	case a.effects == 0 && others != WritesRows:
		format = "another transaction truncated, dropped or altered %s after this one had checked a foreign key there."
	case a.effects == ChangesLink:
		format = "another transaction wrote, changed or locked %s while this one was changing or locking a table that a " +
			"foreign key links to it."
	case others == ChangesLink:
		format = "another transaction changed or locked a table that a foreign key links to %s, which this one has " +
			"written, changed or locked."
	case a.kind == rowWrite:
		format = "another transaction dropped, altered or locked %s while this one was writing its rows."
	case others&WritesRows != 0:
		format = "another transaction wrote rows of %s that this change of the table did not see."
	default:
		format = "another transaction changed or locked %s while this one was changing or locking it."
	}
	name := c.FormatStored(a.name)
	if object.Is(parse.ClassSchema) {
		name = schema.FormatName(object.LocalName())
	}
	return view.Errorf(engine.ErrConflict, format, name)
}
