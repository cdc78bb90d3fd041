package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// Equal arrays can have different texts, as {1.5} and {1.50} do. A table with an index on such arrays has
// their canonical text in its keys, and its descriptor says so (Table.HasCanonicalKeys).
//
// A stored table without that mark has each array in its keys as it was written. Such a legacy index cannot
// find a value, and may hold duplicates although it is unique. Its keys are kept up to date, but queries do
// not use it, and constraints scan the table instead. A schema change that rewrites the table converts it.

// isLegacyIndex is schema.IsLegacyIndex, but also knows the types of the expressions of an index.
func isLegacyIndex(r *Executor, t *schema.Table, i *schema.Index) bool {
	if t.HasCanonicalKeys || !i.HasExpression() {
		return schema.IsLegacyIndex(i)
	}
	rules, err := bind.RulesOf(t, r.Env.Postgres)
	isAmbiguous := func(e *bind.Expr) bool { return types.HasSeveralTexts(e.Type.Elem) }
	return err == nil && i.Unique && slices.ContainsFunc(rules.Indexes[i.Name].Values, isAmbiguous)
}

func hasLegacyIndex(r *Executor, t *schema.Table) bool {
	for i := range t.Indexes {
		if isLegacyIndex(r, t, &t.Indexes[i]) {
			return true
		}
	}
	return schema.IsLegacyIndex(&t.Key)
}

// useCanonicalKeys marks a sealed table that needs canonical keys, unless the edit keeps its legacy keys.
func (d *definer) useCanonicalKeys(e *edit) {
	t := e.after
	if !hasLegacyIndex(d.Executor, t) {
		return
	}
	if old := e.source(); old != nil && hasLegacyIndex(d.Executor, old) {
		if e.movedFrom != nil || d.onlyRenames() { // these must not fail on a duplicate
			return
		}
		isLegacy := func(i schema.Index) bool { return isLegacyIndex(d.Executor, t, &i) }
		e.rewrites = e.rewrites || slices.ContainsFunc(e.newIndexes(), isLegacy)
		if !e.rewrites && !e.truncates {
			return
		}
	}
	t.HasCanonicalKeys = true
	t.Seal("")
}

// uniqueValues returns the values of a row in a unique index, or nil if it cannot conflict with another row.
func uniqueValues(r *Executor, t *schema.Table, i *schema.Index, row types.Row) types.Row {
	if row == nil {
		return nil
	}
	values := valuesOf(row, i.Columns)
	if i.IsComputed() {
		values = indexValues(r, t, i, row)
	}
	if slices.ContainsFunc(values, types.Value.IsNull) {
		return nil
	}
	return values
}

// canonicalKey returns a text that is the same for equal lists of values.
func canonicalKey(values types.Row) (key string) {
	for _, v := range values {
		key = schema.WithPart(key, v, false)
	}
	return key
}

// legacyScan finds rows by their values in a unique legacy index.
type legacyScan struct {
	reader   *reader
	rows     map[string][]types.Row // by canonicalKey
	isLoaded bool
}

// readAll returns a reader of all rows of t, whose reads are no dependencies for CHECK.
func readAll(t *schema.Table) *reader {
	all := []schema.Span{schema.PrefixSpan(t.Key.Prefix())}
	return &reader{table: t, index: &t.Key, spans: all, filter: irrelevant{}}
}

// load reads the table once, and reports whether that is done. Until then it halts the run.
func (s *legacyScan) load(r *Executor, t *schema.Table, i *schema.Index) bool {
	if s.isLoaded {
		return true
	}
	if s.reader == nil {
		s.reader = readAll(t)
		s.rows = map[string][]types.Row{}
	}
	row := make(types.Row, len(t.Columns))
	for s.reader.next(r, row) {
		key := canonicalKey(uniqueValues(r, t, i, row))
		s.rows[key] = append(s.rows[key], r.save(row))
	}
	s.isLoaded = !r.halted
	return s.isLoaded
}

// asStored returns the row whose key in the index i stands for the values of row. That is row itself, unless i
// is a legacy index, and the table or an earlier call has a row with equal values. It can halt the run.
func (s *legacyScan) asStored(r *Executor, t *schema.Table, i *schema.Index, row types.Row) types.Row {
	if !isLegacyIndex(r, t, i) || !s.load(r, t, i) {
		return row
	}
	key := canonicalKey(uniqueValues(r, t, i, row))
	if s.rows[key] == nil {
		s.rows[key] = []types.Row{r.save(row)}
	}
	return s.rows[key][0]
}

// addLegacyChecks schedules a check of the values that the run's changes add to unique legacy indexes.
func addLegacyChecks(r *Executor) {
	for _, t := range r.tables {
		if r.ddl != nil || !hasLegacyIndex(r, t) {
			continue
		}
		for _, i := range t.AllIndexes() {
			if !i.Unique || !isLegacyIndex(r, t, i) {
				continue
			}
			if keys := addedValues(r, t, i); keys != nil {
				r.uniqueChecks = append(r.uniqueChecks, uniqueCheck{table: t, index: i, keys: keys})
			}
		}
	}
}

// addedValues returns the values that the run's changes add to a unique index.
func addedValues(r *Executor, t *schema.Table, i *schema.Index) (added []types.Row) {
	for _, c := range r.changes {
		if c.table != t {
			continue
		}
		before, after := uniqueValues(r, t, i, c.before), uniqueValues(r, t, i, c.after)
		if after != nil && canonicalKey(after) != canonicalKey(before) {
			added = append(added, after)
		}
	}
	return added
}

// runLegacy is run for a legacy index. Two writers of equal values conflict on a marker, which no row has as
// its uniqueness key, because % is escaped there.
func (u *uniqueCheck) runLegacy(r *Executor) {
	t := u.table
	if u.batches == 1 {
		for _, key := range u.keys {
			marker := t.UniquePrefix(u.index) + "%equal/" + canonicalKey(key)
			if !r.Catalog.Lockless {
				r.enqueue(engine.Op{Kind: engine.OpLock, Key: marker, Lock: engine.Exclusive})
			}
			r.enqueue(engine.Op{Kind: engine.OpDelete, Key: marker})
		}
		r.hasSnapshot = false // under READ COMMITTED, the scan must see what commits during a wait
		return
	}
	if !u.scan.load(r, t, u.index) {
		return
	}
	for _, key := range u.keys {
		if rows := u.scan.rows[canonicalKey(key)]; len(rows) > 1 {
			r.fail(r.duplicate(&write{unique: u.index, table: t, after: rows[0]}, alreadyHas))
		}
	}
}
