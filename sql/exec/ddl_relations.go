package exec

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// In PostgreSQL the tables, indexes and sequences of a schema are relations, and share one namespace.
// A generated name is cut to maxName bytes, and gets a number if it is taken.
//
// The counter of a sequence is the key that stores how far the sequence has advanced; nextval
// increments it. Its name is made of those of the table and the column, such as orders#/id (see
// Table.CounterOf). A sequence keeps its counter when its table or column is renamed, so a later
// table that takes the old name must be given another counter.

const maxName = 63

// namespace holds what the objects that a statement leaves unchanged have taken.
type namespace struct {
	relations map[string]bool // by stored name
	counters  map[string]bool // by key
}

func (n namespace) add(t *schema.Table) {
	for _, name := range schema.RelationsOf(t) {
		n.relations[t.Prefix+name] = true
	}
	for i := range t.Columns {
		if col := &t.Columns[i]; col.Sequence != nil {
			n.counters[t.CounterOf(col)] = true
		}
	}
}

// editSequence changes a copy of the sequence of a column, if that has one.
func editSequence(col *schema.Column, change func(*schema.Sequence)) {
	if col.Sequence != nil {
		s := *col.Sequence
		change(&s)
		col.Sequence = &s
	}
}

// nameRelations settles the names and counters that the edits add.
func (d *definer) nameRelations() {
	addsNoName := d.Statement != nil && (d.Statement.Kind == parse.Truncate || d.Statement.Kind == parse.DropTable)
	if d.halted || len(d.edits) == 0 || addsNoName {
		return
	}
	others := d.otherNames()
	for _, e := range d.edits {
		// A detached sequence keeps the name and the counter that it had.
		if e.detached.table != nil {
			others.add(e.after)
		}
	}
	for _, e := range d.edits {
		t := e.after
		isInDatabase := t != nil && t.Database() == d.Env.Database && t.Class != parse.ClassDatabase
		if !isInDatabase || e.detached.table != nil {
			continue
		}
		d.placeCounters(e, others)
		if d.Catalog.Shared {
			continue
		}
		if e.after.IsTable() {
			d.fitGeneratedNames(e, others)
			d.numberSequences(e, others)
		}
		if !d.Env.Postgres {
			continue
		}
		relations := schema.RelationsOf(t)
		for _, name := range d.addedNames(e) {
			if !others.relations[t.Prefix+name] && countOf(relations, name) == 1 {
				d.freeNames = append(d.freeNames, catalog.NewName{Stored: t.Prefix + name})
				continue
			}
			why := "a table, an index or a sequence is already named " + schema.FormatName(name)
			if d.createsIfMissing(name) {
				d.skipStatement(why)
				return
			}
			d.fail(sqlerr.New(sqlerr.DuplicateTable, "%s", why))
		}
	}
}

// otherNames returns what the objects without an edit have taken. A shared store is not searched.
func (d *definer) otherNames() namespace {
	others := namespace{map[string]bool{}, map[string]bool{}}
	if d.Catalog.Shared {
		return others
	}
	for _, t := range d.allObjects() {
		if d.find(t.Name) == nil && t.Database() == d.Env.Database && d.sharesPrefix(t) {
			others.add(t)
		}
	}
	return others
}

// sharesPrefix reports whether the edits can collide with t. A counter can be that of another schema.
func (d *definer) sharesPrefix(t *schema.Table) bool {
	return slices.ContainsFunc(d.edits, func(e *edit) bool { return e.after != nil && e.after.Prefix == t.Prefix }) ||
		slices.ContainsFunc(t.Columns, func(c schema.Column) bool { return c.Sequence != nil && c.Sequence.Counter != "" })
}

// placeCounters lets each sequence keep its counter, whatever is renamed, and that of a column also its name. A
// new sequence avoids the counters that are kept.
func (d *definer) placeCounters(e *edit, others namespace) {
	t, source := e.after, e.source()
	var placed []*schema.Column
	for i := range t.Columns {
		col := &t.Columns[i]
		if col.Sequence == nil || col.Hidden {
			continue
		}
		old, isContinued := d.continuedSequence(e, col)
		switch {
		case isContinued && source.CounterOf(old.col()) == t.CounterOf(col):
		case isContinued:
			editSequence(col, func(s *schema.Sequence) {
				if t.IsTable() && !d.Catalog.Shared { // see followRename
					s.Name = old.name()
				}
				s.Counter = source.CounterOf(old.col())
			})
		default:
			placed = append(placed, col)
			continue
		}
		others.counters[t.CounterOf(col)] = true
	}
	for _, col := range placed {
		d.avoidCounters(t, col, others)
	}
}

// avoidCounters gives the sequence of a column of t a counter that is not taken.
func (d *definer) avoidCounters(t *schema.Table, col *schema.Column, others namespace) {
	isTaken := func(key string) bool { return others.counters[key] || (d.Catalog.Shared && d.storedCount(key) != "") }
	for isTaken(t.CounterOf(col)) { // no escaped name ends in %
		editSequence(col, func(s *schema.Sequence) { s.Counter = t.CounterOf(col) + "%" })
	}
}

// addedNames returns the names that an edit gives to relations.
func (d *definer) addedNames(e *edit) (added []string) {
	oldNames, names := schema.RelationsOf(e.before), schema.RelationsOf(e.after)
	for _, name := range names {
		if countOf(names, name) > countOf(oldNames, name) {
			added = append(added, name)
		}
	}
	return added
}

// takeIndexName notes that the statement has found no index with a name in the schema of t.
func (d *definer) takeIndexName(t *schema.Table, name parse.Name) {
	if name.Is != "" {
		d.freeNames = append(d.freeNames, catalog.NewName{Stored: t.Prefix + name.Is, IsAmongIndexes: true})
	}
}

// skipStatement makes a CREATE ... IF NOT EXISTS do nothing but give a notice. It discards the edits
// with all else that the definer has collected, and the query of a CREATE TABLE AS.
func (d *definer) skipStatement(notice string) {
	if d.root != nil {
		d.Tag = "CREATE TABLE AS"
		d.root = nil
	}
	*d = definer{Executor: d.Executor, notices: []string{notice}}
}

// createsIfMissing reports whether the statement is CREATE ... IF NOT EXISTS of a name.
func (d *definer) createsIfMissing(name string) bool {
	st := d.Statement
	return st != nil && st.If && strings.HasPrefix(st.Command, "CREATE") && cmp.Or(st.Index.Is, st.Table.Is) == name
}

func countOf(names []string, name string) (n int) {
	for _, other := range names {
		if other == name {
			n++
		}
	}
	return n
}

// isGiven reports whether the statement spells out a name.
func (d *definer) isGiven(name string) bool {
	st := d.Statement
	if st == nil {
		return false
	}
	names := func(c parse.Constraint) bool { return c.Name.Is == name }
	return st.Kind == parse.CreateTable && st.Table.Is == name || st.Index.Is == name ||
		slices.ContainsFunc(st.Constraints, names) ||
		slices.ContainsFunc(st.Actions, func(a parse.Action) bool {
			return a.NewName.Is == name || slices.ContainsFunc(a.Constraints, names)
		})
}

// fitGeneratedNames gives the unnamed constraints, indexes and sequences of an edit PostgreSQL's names.
func (d *definer) fitGeneratedNames(e *edit, others namespace) {
	t, source := e.after, e.source()
	fit := func(name string) string {
		rest, hasTable := strings.CutPrefix(name, t.LocalName()+"_")
		if !hasTable || d.isGiven(name) {
			return name
		}
		at := strings.LastIndexByte(rest, '_')
		columns, label := rest[:max(at, 0)], strings.TrimRight(rest[at+1:], "0123456789")
		for n := 0; ; n++ {
			fitted := shortName(t.LocalName(), columns, label+strings.TrimPrefix(strconv.Itoa(n), "0"))
			uses := countOf(schema.RelationsOf(t), fitted)
			isFreeInTable := fitted == name && uses <= 1 || uses == 0 && !t.HasConstraint(fitted)
			if isFreeInTable && !others.relations[t.Prefix+fitted] {
				return fitted
			}
		}
	}
	t.MapNames(func(name string) string {
		if source != nil && source.HasConstraint(name) {
			return name
		}
		return fit(name)
	})
	for i := range t.Columns {
		col := &t.Columns[i]
		if col.Sequence == nil || col.Hidden || col.Sequence.Name != "" {
			continue
		}
		if _, isContinued := d.continuedSequence(e, col); !isContinued {
			if name := fit(t.SequenceName(col)); name != t.SequenceName(col) {
				editSequence(col, func(s *schema.Sequence) { s.Name = name })
			}
		}
	}
}

// shortName joins the parts of a generated name, as in orders_customer_id_fkey. columns is empty in a
// name such as orders_pkey. While the name is longer than maxName, the longer of table and columns
// loses its last byte.
func shortName(table, columns, label string) string {
	tableLen, columnsLen := len(table), len(columns)
	nameLen := func() int {
		numUnderscores := 1
		if columnsLen > 0 {
			numUnderscores = 2
		}
		return tableLen + columnsLen + len(label) + numUnderscores
	}
	for nameLen() > maxName && tableLen+columnsLen > 0 {
		if tableLen > columnsLen {
			tableLen--
		} else {
			columnsLen--
		}
	}
	name := strings.ToValidUTF8(table[:tableLen], "") + "_"
	if columnsLen > 0 {
		name += strings.ToValidUTF8(columns[:columnsLen], "") + "_"
	}
	return name + label
}

// withoutRepeatedKeys drops each UNIQUE of a CREATE TABLE that repeats the primary key or an earlier
// one, as PostgreSQL does. That one takes over the name if it has none.
func withoutRepeatedKeys(list []parse.Constraint) []parse.Constraint {
	for i := 0; i < len(list); i++ {
		c := list[i]
		isSame := func(kind string) func(parse.Constraint) bool {
			return func(o parse.Constraint) bool {
				return o.Kind == kind && o.Deferral == c.Deferral &&
					slices.EqualFunc(o.Columns, c.Columns, func(a, b parse.Name) bool { return a.Is == b.Is })
			}
		}
		kept := slices.IndexFunc(list, isSame("PRIMARY"))
		if kept < 0 {
			kept = slices.IndexFunc(list[:i], isSame("UNIQUE"))
		}
		if c.Kind != "UNIQUE" || kept < 0 {
			continue
		}
		if list[kept].Name.Is == "" {
			list[kept].Name = c.Name
		}
		list, i = slices.Delete(list, i, i+1), i-1
	}
	return list
}
