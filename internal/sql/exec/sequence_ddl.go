package exec

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/internal/sql/lazymap"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/sqlerr"
	"conclave/internal/sql/types"
)

// A sequence belongs to a SERIAL or identity column, or is an object of its own. A default names one
// in a call of nextval, always with its schema.

// changeSequence runs ALTER SEQUENCE and DROP SEQUENCE.
func (d *definer) changeSequence(n parse.Name, o *parse.Object) {
	var e *edit
	owner, c := d.names().SequenceOwner(n)
	if owner != nil {
		if !owner.IsTable() {
			d.lockExclusive(owner.Name, true)
		}
		e = d.editObject(owner.Name)
	}
	if e == nil || e.before.Descriptor() != owner.Descriptor() {
		d.missing(parse.ClassSequence, sqlerr.UndefinedTable, n)
		return
	}
	if e.after == nil || e.after.Columns[c].Sequence == nil { // the statement names it twice
		return
	}
	switch col := &e.after.Columns[c]; {
	case o.Verb == "DROP":
		d.dropSequence(e, col)
		d.report("sequence", n.Is, "dropped")
		return
	case o.NewName != parse.Name{}:
		d.renameSequence(e, col, o.NewName)
	default:
		d.alterSequence(e, col, &o.Options)
	}
	d.report(owner.Noun(), owner.Name, "altered")
}

func (d *definer) dropSequence(e *edit, col *schema.Column) {
	if !e.before.IsTable() {
		e.after = nil
		return
	}
	name := e.after.SequenceName(col)
	if isIdentity(col) || !d.cascades() {
		d.fail(sqlerr.New(sqlerr.DependentObjects, "the column %s of %s needs the sequence %s",
			schema.FormatName(col.Name), d.names().format(e.name), schema.FormatName(name)))
	}
	col.Sequence = nil
	d.dropUses(e.before, name)
}

func (d *definer) renameSequence(e *edit, col *schema.Column, to parse.Name) {
	t, old := e.after, e.before.Qualified(e.after.SequenceName(col))
	switch other, _ := d.names().SequenceOwner(beside(t, to)); {
	case !t.IsTable():
		t = d.move(e, to)
		if !d.halted {
			d.Catalog.NoteRename(e.name, t.Name)
		}
	case to.Is == "":
		d.fail(sqlerr.Unsupported("moving the sequence of a column to another schema"))
	case other != nil:
		d.exists("relation", sqlerr.DuplicateTable, to)
	default:
		editSequence(col, func(s *schema.Sequence) { s.Name = to.Is })
	}
	if d.halted {
		return
	}
	name := t.Qualified(t.SequenceName(col))
	d.editSequenceUsers(t, old, func(user *edit) { schema.RenameSequence(user.after, old, name) })
}

// alterSequence applies options to the sequence of a column. The next value stays what it was,
// apart from RESTART and a new INCREMENT.
func (d *definer) alterSequence(e *edit, col *schema.Column, o *parse.SequenceOptions) {
	old := *col
	s := o.Applied(*col.Sequence)
	col.Sequence = &s
	if o.Type != nil && !e.after.IsTable() { // that of a column follows the column's type
		*col = schema.NewColumn(col.Name, o.Type.In(d.Env.Postgres))
		col.Sequence = &s
		// A bound that was the limit of the old type follows the type.
		was, is := old.Limit(), col.Limit()
		lowest, highest := old.Bounds()
		if o.Min == nil && s.HasMin && lowest == -was-1 {
			s.Min = -is - 1
		}
		if o.Max == nil && !o.NoMax && highest == was {
			s.Max, s.HasMax = is, s.HasMax || s.Step < 0
		}
	}
	s.Offset += old.Sequence.Start - s.Start
	d.fail(col.ValidateSequence())
	d.setOwner(e, o)
	onlySetsOwner := *o == parse.SequenceOptions{SetsOwner: true, Owner: o.Owner, OwnerColumn: o.OwnerColumn}
	switch {
	case d.halted:
	case o.Restarts:
		d.fail(e.restartAt(col, o.RestartAt))
	case d.Env.OwnsAlteredSequences() && !onlySetsOwner:
		d.resumeSequence(e, &old, col)
	case s.Step != old.Sequence.Step || old.Sequence.Cycles:
		count := d.latestCount(e.before.SequenceKey(&old))
		if last, ok := old.NthValue(count); count != 0 && ok {
			s.Offset = last - s.Start
			e.setCount(col, 1)
		}
	}
}

// resumeSequence lets an altered sequence go on after its last value, which must be within the new
// bounds. As in PostgreSQL, the transaction then owns the counter.
func (d *definer) resumeSequence(e *edit, old, col *schema.Column) {
	key := e.before.SequenceKey(old)
	if d.Txn.CanWriteCounter(key) { // no value must be drawn after the read
		d.lockTable(key, engine.Exclusive)
	}
	count := d.latestCount(key)
	last, isInBounds := old.NthValue(count)
	isDrawn := isInBounds && count != 0
	if !isDrawn {
		last, _ = old.NthValue(count + 1)
	}
	if lowest, highest := col.Bounds(); last < lowest || last > highest {
		d.fail(sqlerr.New(sqlerr.InvalidParameter, "the current value %d is not between %d and %d", last,
			lowest, highest))
	}
	col.Sequence.Offset = last - col.Sequence.Start
	e.setCount(col, types.OfBool(isDrawn).N)
}

// setOwner runs OWNED BY.
func (d *definer) setOwner(e *edit, o *parse.SequenceOptions) {
	switch {
	case !o.SetsOwner:
	case e.after.IsTable():
		if d.names().locate(o.Owner) != e.name {
			d.fail(sqlerr.Unsupported("detaching the sequence of a SERIAL or identity column"))
		}
	case o.Owner.Is == "":
		e.after.Owner = schema.Owner{}
	default:
		t, err := d.names().Table(o.Owner)
		if err == nil {
			_, err = t.Resolve(o.OwnerColumn)
			e.after.Owner = schema.Owner{Table: t.Name, Column: o.OwnerColumn.Is}
		}
		d.fail(err)
	}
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

// dropOwned drops the sequences of the columns that an edit drops.
func (d *definer) dropOwned(e *edit) {
	isDropped := func(column string) bool {
		return e.after == nil || e.after.Column(column) < 0 && e.oldNames == nil
	}
	if slices.ContainsFunc(e.before.ColumnNames(), isDropped) {
		d.editOwned(e.name, isDropped, func(sequence *edit) { sequence.after = nil })
	}
}

// editSequenceUsers calls change for each table in the database of t that has a default or a check
// which names a sequence.
func (d *definer) editSequenceUsers(t *schema.Table, qualified string, change func(*edit)) {
	d.editUsers(func(user *schema.Table) bool {
		inDefault := func(c schema.Column) bool { return namesSequence(c.DefaultExpr, qualified) }
		inCheck := func(c schema.Check) bool { return namesSequence(c.Expr, qualified) }
		return user.Database() == t.Database() &&
			(slices.ContainsFunc(user.Columns, inDefault) || slices.ContainsFunc(user.Checks, inCheck))
	}, change)
}

func namesSequence(e *parse.Expr, qualified string) bool {
	return slices.ContainsFunc(schema.SequencesIn(e), func(l *parse.Expr) bool { return l.Value.S == qualified })
}

// dropUses drops the defaults and checks that use a sequence in the schema of t.
func (d *definer) dropUses(t *schema.Table, sequence string) {
	qualified := t.Qualified(sequence)
	d.editSequenceUsers(t, qualified, func(e *edit) {
		before := len(e.after.Checks)
		e.after.Checks = slices.DeleteFunc(e.after.Checks, func(c schema.Check) bool {
			return namesSequence(c.Expr, qualified)
		})
		isUser := len(e.after.Checks) < before
		for i := range e.after.Columns {
			if col := &e.after.Columns[i]; namesSequence(col.DefaultExpr, qualified) {
				col.DefaultExpr, col.DefaultText, isUser = nil, "", true
			}
		}
		if isUser { // the statement may have dropped the column itself
			d.requireCascade(&schema.Table{Name: sequence, Class: parse.ClassSequence}, e.after.LocalName())
		}
	})
}

// followSequences edits what names the sequence of a column that an edit drops, or moves to another
// schema.
func (d *definer) followSequences(e *edit) {
	old := e.source()
	if !d.Env.KeepsSequenceIdentity() || !old.IsTable() || d.isMoved(e) {
		return
	}
	for c := range old.Columns {
		if old.Columns[c].Sequence == nil {
			continue
		}
		name, t := old.SequenceName(&old.Columns[c]), e.after
		if t == nil || !slices.ContainsFunc(t.Columns, func(col schema.Column) bool { return e.sourceOf(&col) == c }) {
			d.dropUses(old, name)
		} else if from, to := old.Qualified(name), t.Qualified(name); from != to {
			schema.RenameSequence(t, from, to)
			d.editSequenceUsers(old, from, func(user *edit) { schema.RenameSequence(user.after, from, to) })
		}
	}
}

// setIdentity runs ADD GENERATED, SET GENERATED and DROP IDENTITY.
func (d *definer) setIdentity(e *edit, col *schema.Column, a *parse.Action) *sqlerr.Error {
	isAdded := a.Kind == parse.ActionAddIdentity
	switch {
	case isAdded && (col.Sequence != nil || col.DefaultExpr != nil || !col.NotNull):
		return sqlerr.New(sqlerr.NotInPrerequisite, "%s must be NOT NULL, and have no default or identity",
			schema.FormatName(col.Name))
	case isAdded && slices.Contains(e.added, col.Name):
		return sqlerr.Unsupported("ADD GENERATED on a column while it is added").
			Advise("Put GENERATED in the column's definition.")
	case isAdded:
		col.Sequence = a.Field.Sequence
		e.setCount(col, 0)
		return col.ValidateSequence()
	case !isIdentity(col) && a.If:
		d.skip(schema.FormatName(col.Name) + " is not an identity column")
	case !isIdentity(col):
		return sqlerr.New(sqlerr.NotInPrerequisite, "%s is not an identity column",
			schema.FormatName(col.Name))
	case a.Field.Sequence == nil:
		col.Sequence = nil
	default:
		editSequence(col, func(s *schema.Sequence) { s.Identity = a.Field.Sequence.Identity })
	}
	return nil
}

// setCount gives the counter of a column's sequence a new value.
func (e *edit) setCount(col *schema.Column, count int64) {
	lazymap.Set(&e.counts, col.Name, count)
}

// restartAt makes next, or else the start, the next value of a column's sequence.
func (e *edit) restartAt(col *schema.Column, next *int64) *sqlerr.Error {
	if col.Sequence == nil {
		return sqlerr.New(sqlerr.NotInPrerequisite, "%s has no sequence", schema.FormatName(col.Name))
	}
	value := *cmp.Or(next, &col.Sequence.Start)
	count, err := col.CountBefore(value)
	if err != nil && err.State == sqlerr.FeatureNotSupported || !e.after.IsTable() {
		editSequence(col, func(s *schema.Sequence) { s.Offset = value - s.Start })
		count, err = col.CountBefore(value)
	}
	if err != nil && err.State == sqlerr.OutOfRange { // the SQLSTATE of setval, not of RESTART
		err.State = sqlerr.InvalidParameter
	}
	e.setCount(col, count)
	return err
}
