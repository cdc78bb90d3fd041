package exec

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/sql/internal/lazymap"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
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
	if e == nil {
		d.missing(parse.ClassSequence, sqlerr.UndefinedTable, n)
		return
	}
	if e.before.Descriptor() != owner.Descriptor() {
		d.failChanged(owner.Name)
		return
	}
	if e.after == nil || e.after.Columns[c].Sequence == nil { // the statement names it twice
		return
	}
	s := sequenceRef{e.before, c}
	switch {
	case o.Verb == "DROP":
		d.dropSequence(e, s)
		d.report("sequence", n.Is, "dropped")
		return
	case o.NewName != parse.Name{}:
		d.renameSequence(e, c, o.NewName)
	case d.givesAway(s, &o.Options):
		schema.SetDrawAsDefault(&e.after.Columns[c], s.table.Qualified(s.name()))
		if detached := d.detach(s); detached != nil {
			d.alterSequence(detached, &detached.after.Columns[0], &o.Options)
		}
	default:
		d.alterSequence(e, &e.after.Columns[c], &o.Options)
	}
	d.report(owner.Noun(), owner.Name, "altered")
}

func (d *definer) dropSequence(e *edit, s sequenceRef) {
	if !e.before.IsTable() {
		e.after = nil
		return
	}
	col := &e.after.Columns[s.column]
	if isIdentity(col) || !d.cascades() {
		d.fail(sqlerr.New(sqlerr.DependentObjects, "the column %s of %s needs the sequence %s",
			schema.FormatName(col.Name), d.names().format(e.name), schema.FormatName(s.name())))
	}
	col.Sequence = nil
	lazymap.Set(&e.droppedSequences, col.Name, true)
	d.dropUses(s)
}

// renameSequence runs RENAME TO or SET SCHEMA on the sequence of column c.
func (d *definer) renameSequence(e *edit, c int, to parse.Name) {
	t, col := e.after, &e.after.Columns[c]
	other, _ := d.names().SequenceOwner(beside(t, to))
	switch {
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
	if !d.halted {
		d.respellUses(sequenceRef{e.before, c}, t, col)
	}
}

// alterSequence applies options to the sequence of a column. The next value stays what it was,
// apart from RESTART and a new INCREMENT.
func (d *definer) alterSequence(e *edit, col *schema.Column, o *parse.SequenceOptions) {
	old := *col
	if e.detached.table != nil {
		old = e.movedFrom.Columns[0]
	}
	s := o.Applied(*col.Sequence)
	col.Sequence = &s
	if o.Type != nil {
		d.setSequenceType(e.after, col, &old, o)
	}
	s.Offset += old.Sequence.Start - s.Start
	d.fail(col.ValidateSequence())
	d.setOwner(e, o)
	onlySetsOwner := *o == parse.SequenceOptions{SetsOwner: true, Owner: o.Owner, OwnerColumn: o.OwnerColumn}
	switch {
	case d.halted:
	case o.Restarts:
		d.fail(e.restartAt(col, o.RestartAt))
	case !onlySetsOwner:
		d.resumeSequence(e, &old, col)
	}
}

// setSequenceType runs AS on the sequence of a column of t. A bound that was the limit of the old type
// follows the type.
func (d *definer) setSequenceType(t *schema.Table, col, old *schema.Column, o *parse.SequenceOptions) {
	s, typ := col.Sequence, o.Type.In(d.Env.Postgres)
	switch {
	case typ.Kind.Class() != types.Int:
		d.fail(sqlerr.New(sqlerr.InvalidParameter, "a sequence must have an integer type"))
		return
	case !t.IsTable():
		col.Decl = typ
	case typ == col.Decl:
		parse.SetSequenceKind(s, 0)
	default:
		parse.SetSequenceKind(s, typ.Kind)
	}
	was, is := old.Limit(), col.Limit()
	lowest, highest := old.Bounds()
	if o.Min == nil && s.HasMin && lowest == -was-1 {
		s.Min = -is - 1
	}
	keepsMax := o.Max == nil && !o.NoMax
	if keepsMax && highest == was && was != is {
		s.Max = is
		s.HasMax = s.HasMax || s.Step < 0
	}
}

// resumeSequence lets an altered sequence go on after its last value, which must be within the new
// bounds. As in PostgreSQL, the transaction then owns the counter.
func (d *definer) resumeSequence(e *edit, old, col *schema.Column) {
	key := e.source().SequenceKey(old)
	if d.mayWriteCounter(e.source(), old) { // no value must be drawn after the read
		d.lockTable(key, engine.Exclusive)
	}
	last, isDrawn := schema.Position(old, d.latestCount(key))
	if lowest, highest := col.Bounds(); last < lowest || last > highest {
		d.fail(sqlerr.New(sqlerr.InvalidParameter, "the current value %d is not between %d and %d", last,
			lowest, highest))
	}
	e.resumeAt(col, last, isDrawn)
	lazymap.Set(&d.resumed, key, true)
}

// resumeAt makes value the last value of a column's sequence or, unless isDrawn is set, the next.
func (e *edit) resumeAt(col *schema.Column, value int64, isDrawn bool) {
	editSequence(col, func(s *schema.Sequence) { s.Offset = value - s.Start })
	e.setCount(col, types.OfBool(isDrawn).N)
}

// restartAll runs RESTART IDENTITY.
func (e *edit) restartAll() {
	for _, s := range sequencesOf(e.after) {
		e.resumeAt(s.col(), s.col().Sequence.Start, false)
	}
}

// drawsFromOwnSequence reports whether a default only calls nextval on the sequence of its column of t.
func (d *definer) drawsFromOwnSequence(value *parse.Expr, t *schema.Table, col *schema.Column) bool {
	name, isPlain := schema.PlainDraw(value)
	if !isPlain {
		return false
	}
	if owner, c := d.names().knownSequence(name); owner != nil {
		return owner.Name == t.Name && owner.Columns[c].Name == col.Name
	}
	// The statement may have added the column.
	return name.Is == t.SequenceName(col) && cmp.Or(name.Schema, t.Schema()) == t.Schema()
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
		schema.SetLifetime(e.after, parse.UntilDropped)
	default:
		t, err := d.names().Table(o.Owner)
		if err == nil {
			_, err = t.Resolve(o.OwnerColumn)
			e.after.Owner = schema.Owner{Table: t.Name, Column: o.OwnerColumn.Is}
		}
		d.fail(err)
		if schema.LifetimeOf(e.after) == parse.WhileUsed {
			schema.SetLifetime(e.after, parse.WhileOwned)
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
