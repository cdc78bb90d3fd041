package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// The sequence of a column is detached (see schema.Detached) when OWNED BY gives it to another column, or
// when its column stops drawing from it directly. The sequence of a SERIAL is then always kept,
// as in PostgreSQL. Any other sequence stays only while a default or a check names it. This file decides
// when a sequence is detached, and when a sequence that is an object goes with its owner or its last user.

// detach adds the edit that creates the sequence of a column as an object. It returns nil if the run
// is halted.
func (d *definer) detach(s sequenceRef) *edit {
	t := schema.Detached(s.table, s.col())
	d.Name = t.Name
	d.lockTable(t.Name, engine.Exclusive)
	if d.object(t.Name) != nil {
		d.fail(sqlerr.New(sqlerr.DuplicateTable, "the sequence %s is still needed, but another object has its name",
			schema.FormatName(s.name())).Advise("Rename it first, with ALTER SEQUENCE."))
	} else if d.isKeyTaken {
		d.failOccupied(t.Name, t.Name)
	}
	if d.halted {
		return nil
	}
	e := &edit{name: t.Name, movedFrom: t, after: t.Clone(), detached: s}
	d.edits = append(d.edits, e)
	return e
}

// detachmentOf returns the edit that detaches a sequence, or nil.
func (d *definer) detachmentOf(s sequenceRef) *edit {
	e := d.find(s.table.Prefix + s.name())
	if e == nil || e.detached.table == nil {
		return nil
	}
	if e.detached.table.Name != s.table.Name || e.detached.column != s.column {
		return nil
	}
	return e
}

// givesAway reports whether OWNED BY names another column of the table of a SERIAL.
func (d *definer) givesAway(s sequenceRef, o *parse.SequenceOptions) bool {
	if !o.SetsOwner || !s.table.IsTable() || isIdentity(s.col()) {
		return false
	}
	return d.names().locate(o.Owner) == s.table.Name && o.OwnerColumn.Is != s.col().Name
}

// detachSequences detaches each sequence that loses its place as its column's default, and is still
// needed.
func (d *definer) detachSequences() {
	for _, e := range slices.Clone(d.edits) {
		if !e.before.IsTable() || d.isMoved(e) {
			continue
		}
		for _, s := range sequencesOf(e.before) {
			col := e.successorOf(s.column)
			switch {
			case d.halted || d.detachmentOf(s) != nil || e.droppedSequences[s.col().Name]:
			case col != nil && d.staysWithColumn(s, col):
				if detached := d.detach(s); detached != nil {
					schema.SetLifetime(detached.after, parse.WhileOwned)
				}
			case col != nil && col.Sequence == nil && d.usersOf(s, schema.SequencesMentionedIn) != nil:
				d.detach(s)
			}
		}
	}
}

// staysWithColumn reports whether the statement has taken the default of a SERIAL away. col is what the
// column has become, and may be an identity column by now.
func (d *definer) staysWithColumn(s sequenceRef, col *schema.Column) bool {
	if isIdentity(s.col()) {
		return false
	}
	hasLostDefault := col.Sequence == nil || isIdentity(col)
	// A type, or a table of conclave's dialect, can have the name that the sequence would need as an object.
	return hasLostDefault && d.names().peek(s.table.Prefix+s.name()) == nil
}

// continuedSequence returns the sequence that a column of an edit had before the statement, and still has.
func (d *definer) continuedSequence(e *edit, col *schema.Column) (old sequenceRef, exists bool) {
	old = sequenceRef{e.source(), e.sourceOf(col)}
	if old.column < 0 || old.col().Sequence == nil || d.detachmentOf(old) != nil {
		return sequenceRef{}, false
	}
	return old, true
}

// mayOutliveOwner reports whether a sequence has users, and the statement does not ask to drop those.
func (d *definer) mayOutliveOwner(s sequenceRef) bool {
	return !d.cascades() && d.usersOf(s, schema.SequencesIn) != nil
}

// editOwned calls change with the edit of each sequence that a column of a table owns.
func (d *definer) editOwned(table string, test func(column string) bool, change func(*edit)) {
	if !d.Catalog.HasObjects() && !d.Catalog.Shared {
		return
	}
	for _, t := range d.members(func(t *schema.Table) bool {
		return t.Owner.Table == table && test(t.Owner.Column)
	}) {
		if e := d.editObject(t.Name); e != nil && e.after != nil {
			change(e)
		}
	}
}

// dropOwned drops the sequences of the columns that an edit drops, unless they outlive their owners.
func (d *definer) dropOwned(e *edit) {
	isDropped := func(column string) bool {
		c := e.before.Column(column)
		return e.after == nil || (c >= 0 && e.successorOf(c) == nil)
	}
	if !slices.ContainsFunc(e.before.ColumnNames(), isDropped) {
		return
	}
	d.editOwned(e.name, isDropped, func(sequence *edit) {
		if !d.outlivesOwner(sequence.before, e.before) {
			sequence.after = nil
			return
		}
		sequence.after.Owner = schema.Owner{}
		schema.SetLifetime(sequence.after, parse.WhileUsed)
	})
}

// outlivesOwner reports whether a sequence stays for its users when its owner, a column of table, is
// dropped. Only a detached one can. The column must also have had no more to do with the
// sequence than to be its first owner.
func (d *definer) outlivesOwner(sequence, table *schema.Table) bool {
	s := sequenceRef{sequence, 0}
	lifetime := schema.LifetimeOf(sequence)
	if lifetime == parse.UntilDropped {
		return false
	}
	if c := table.Column(sequence.Owner.Column); c >= 0 {
		if lifetime == parse.WhileOwned || len(d.callsIn(table.Columns[c].DefaultExpr, s)) > 0 {
			return false
		}
	}
	return d.mayOutliveOwner(s)
}

// dropUnused drops the detached sequences that lose their last user with the edit of a table.
func (d *definer) dropUnused(e *edit) {
	if e.before.Database() != d.Env.Database || e.follows {
		return
	}
	var kept []parse.Name
	if e.after != nil {
		kept = schema.SequencesOf(e.after, schema.SequencesMentionedIn)
	}
	for _, name := range schema.SequencesOf(e.before, schema.SequencesMentionedIn) {
		// On a shared store the lookup is a read, which could conflict with a change of the sequence.
		if d.Catalog.Shared && slices.Contains(kept, name) {
			continue
		}
		t, _ := d.names().knownSequence(name)
		if !t.Is(parse.ClassSequence) {
			continue
		}
		lifetime := schema.LifetimeOf(t)
		if edited := d.find(t.Name); edited != nil && edited.after != nil {
			lifetime = schema.LifetimeOf(edited.after)
		}
		if lifetime != parse.WhileUsed || d.usersOf(sequenceRef{t, 0}, schema.SequencesMentionedIn) != nil {
			continue
		}
		if sequence := d.editObject(t.Name); sequence != nil {
			sequence.after = nil
		}
	}
}

// moveDetached moves the detached sequences that a table owns to the table's new schema.
func (d *definer) moveDetached(t *schema.Table) {
	for _, e := range slices.Clone(d.edits) {
		isOwned := e.before != nil && e.after.Is(parse.ClassSequence) && e.after.Owner.Table == t.Name
		if isOwned && schema.LifetimeOf(e.after) != parse.UntilDropped && e.after.Prefix != t.Prefix {
			d.renameSequence(e, 0, parse.Name{Schema: t.Schema()})
		}
	}
}
