package exec

import (
	"slices"
	"strconv"

	"conclave/engine"
	"conclave/sql/parse"
	"conclave/sql/schema"
)

// A user of a sequence is a table with a default or a check that names it. This file finds the users, and
// keeps their names valid when a schema change drops, moves or renames a sequence.

// sequenceRef identifies a sequence as it was before the statement: a column of a table, or the only
// column of a sequence that is an object.
type sequenceRef struct {
	table  *schema.Table
	column int
}

func (s sequenceRef) col() *schema.Column { return &s.table.Columns[s.column] }
func (s sequenceRef) name() string        { return s.table.SequenceName(s.col()) }
func (s sequenceRef) key() string         { return s.table.SequenceKey(s.col()) }

// sequencesOf returns the sequences of t, which may be nil, apart from that of a hidden column.
func sequencesOf(t *schema.Table) (list []sequenceRef) {
	for c := 0; t != nil && c < len(t.Columns); c++ {
		if t.Columns[c].Sequence != nil && !t.Columns[c].Hidden {
			list = append(list, sequenceRef{t, c})
		}
	}
	return list
}

// standsFor reports whether a name in the session's database stood for s before the statement.
func (d *definer) standsFor(name parse.Name, s sequenceRef) bool {
	if name.Is != s.name() && name.Is != s.col().Sequence.FirstName {
		return false
	}
	t, c := d.names().knownSequence(name)
	return t != nil && t.Name == s.table.Name && t.Columns[c].Name == s.col().Name
}

// callsIn returns the literals in e by which nextval names s.
func (d *definer) callsIn(e *parse.Expr, s sequenceRef) []*parse.Expr {
	return slices.DeleteFunc(schema.SequencesIn(e), func(l *parse.Expr) bool {
		return !d.standsFor(schema.ParseName(l.Value.S), s)
	})
}

// usersOf returns the tables, as the edits have left them so far, in which find selects a name of s.
func (d *definer) usersOf(s sequenceRef, find func(*parse.Expr) []*parse.Expr) (users []*schema.Table) {
	if d.sequenceUsers == nil && !d.halted {
		d.sequenceUsers = slices.DeleteFunc(append([]*schema.Table{}, d.allTables()...), func(t *schema.Table) bool {
			return schema.SequencesOf(t, schema.SequencesMentionedIn) == nil
		})
	}
	add := func(t *schema.Table) {
		namesIt := func(name parse.Name) bool { return d.standsFor(name, s) }
		if t.IsTable() && t.Database() == d.Env.Database && slices.ContainsFunc(schema.SequencesOf(t, find), namesIt) {
			users = append(users, t)
		}
	}
	for _, t := range d.sequenceUsers {
		if d.find(t.Name) == nil {
			add(t)
		}
	}
	for _, e := range d.edits {
		add(e.after)
	}
	return users
}

// editTables calls change with the edit of each table.
func (d *definer) editTables(tables []*schema.Table, change func(*edit)) {
	// All locks come first, because each makes the statement start again.
	for _, t := range tables {
		d.lockTable(t.Name, engine.Exclusive)
	}
	for _, t := range tables {
		if e := d.edit(t.Name); e != nil && e.after != nil {
			change(e)
		}
	}
}

// dropUses drops the defaults and checks that use a sequence.
func (d *definer) dropUses(s sequenceRef) {
	d.editTables(d.usersOf(s, schema.SequencesIn), func(e *edit) {
		d.requireCascade(&schema.Table{Name: s.name(), Class: parse.ClassSequence}, e.after.LocalName())
		e.after.Checks = slices.DeleteFunc(e.after.Checks, func(c schema.Check) bool {
			return len(d.callsIn(c.Expr, s)) > 0
		})
		for i := range e.after.Columns {
			if col := &e.after.Columns[i]; len(d.callsIn(col.DefaultExpr, s)) > 0 {
				col.DefaultExpr = nil
				col.DefaultText = ""
			}
		}
	})
}

// respellUses replaces each name of s to which it no longer answers. col of t is what s has become.
func (d *definer) respellUses(s sequenceRef, t *schema.Table, col *schema.Column) {
	name := t.SequenceName(col)
	isStale := func(old parse.Name) bool {
		isOwnFirstName := old.Is == col.Sequence.FirstName && !d.sharesFirstName(s, old.Is)
		// A new table on a shared store takes a first name even if that is in use; see nameRelations.
		isKept := old.Is == name || (isOwnFirstName && !d.Catalog.Shared)
		return (t.Prefix != s.table.Prefix || !isKept) && d.standsFor(old, s)
	}
	users := slices.DeleteFunc(d.usersOf(s, schema.SequencesIn), func(user *schema.Table) bool {
		return !slices.ContainsFunc(schema.SequencesOf(user, schema.SequencesIn), isStale)
	})
	d.editTables(users, func(user *edit) {
		user.follows = true
		schema.RenameSequences(user.after, isStale, t.Qualified(name))
	})
}

// sharesFirstName reports whether a name is the first name of another sequence in the schema of s.
func (d *definer) sharesFirstName(s sequenceRef, name string) bool {
	return slices.ContainsFunc(d.allObjects(), func(t *schema.Table) bool {
		return t.Prefix == s.table.Prefix && slices.ContainsFunc(sequencesOf(t), func(other sequenceRef) bool {
			isOther := t.Name != s.table.Name || other.column != s.column
			return isOther && other.col().Sequence.FirstName == name
		})
	})
}

// followSequences edits the users of each sequence whose column an edit drops, renames or moves.
func (d *definer) followSequences(e *edit) {
	if !e.source().IsTable() || d.isMoved(e) || e.copiesDatabase() {
		return
	}
	for _, s := range sequencesOf(e.source()) {
		col := e.successorOf(s.column)
		switch {
		case d.detachmentOf(s) != nil:
		case col == nil:
			d.dropUses(s)
		case col.Sequence == nil:
		case e.after.Prefix != s.table.Prefix:
			d.followMove(s, e.after, col)
		case e.movedFrom != nil || e.oldNames != nil:
			d.followRename(s, e.after, col)
		}
	}
	if e.movedFrom != nil && e.after.Prefix != e.movedFrom.Prefix {
		d.moveDetached(e.after)
	}
}

// successorOf returns what a column of the edit's source has become, or nil if it is dropped.
func (e *edit) successorOf(c int) *schema.Column {
	for i := 0; e.after != nil && i < len(e.after.Columns); i++ {
		if col := &e.after.Columns[i]; e.sourceOf(col) == c {
			return col
		}
	}
	return nil
}

// followMove follows a sequence to the new schema of its table, where its first name may be another's.
func (d *definer) followMove(s sequenceRef, t *schema.Table, col *schema.Column) {
	if first := col.Sequence.FirstName; first != "" && d.isNameInUse(beside(t, parse.Name{Is: first}), s) {
		editSequence(col, func(moved *schema.Sequence) { moved.FirstName = "" })
	}
	d.respellUses(s, t, col)
}

// followRename keeps the old name of a sequence valid that a shared store renames with its table or
// column, because nameRelations does not search such a store.
// Conclave's dialect does so only if a user has that name.
func (d *definer) followRename(s sequenceRef, t *schema.Table, col *schema.Column) {
	if t.SequenceName(col) == s.name() {
		return
	}
	if col.Sequence.FirstName == "" && (d.Env.Postgres || d.usersOf(s, schema.SequencesMentionedIn) != nil) {
		editSequence(col, func(renamed *schema.Sequence) { renamed.FirstName = s.name() })
	}
	d.respellUses(s, t, col)
}

// numberSequences appends a number to the name that an edit generates for a sequence, if another sequence
// still needs that name. fitGeneratedNames has already avoided all but first names.
func (d *definer) numberSequences(e *edit, others namespace) {
	for _, s := range sequencesOf(e.after) {
		old, isContinued := d.continuedSequence(e, s.col())
		isGenerated := !isContinued && s.col().Sequence.Name == ""
		name := s.name()
		for n := 1; isGenerated && d.isNameInUse(beside(s.table, parse.Name{Is: s.name()}), old); n++ {
			editSequence(s.col(), func(numbered *schema.Sequence) { numbered.Name = name + strconv.Itoa(n) })
		}
		// The other sequence may have had this counter until a RENAME in the same transaction. A draw
		// that waits for that counter must not get a value of this sequence.
		if s.name() != name {
			others.counters[s.table.CounterOf(s.col())] = true
			d.avoidCounters(s.table, s.col(), others)
		}
	}
}

// isNameInUse reports whether a sequence other than own outlasts the statement, and has a name: as its
// present name, or as a first name that has a user.
func (d *definer) isNameInUse(name parse.Name, own sequenceRef) bool {
	t, c := d.names().knownSequence(name)
	if t == nil || (own.table != nil && d.standsFor(name, own)) {
		return false
	}
	other := sequenceRef{t, c}
	if e := d.find(t.Name); e != nil && d.detachmentOf(other) == nil {
		if col := e.successorOf(c); col == nil || col.Sequence == nil {
			return false
		}
	}
	return other.name() == name.Is || d.usersOf(other, schema.SequencesMentionedIn) != nil
}
