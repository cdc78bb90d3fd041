package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/sql/internal/lazymap"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/tablelock"
)

// This file has the statements on databases, schemas, enum types and sequences.

func (d *definer) defineObjects(st *parse.Statement) {
	o := parse.ObjectOf(st)
	d.Tag = st.Command
	for _, name := range st.Names {
		switch {
		case d.halted:
		case o.Class == parse.ClassDatabase && o.Verb == "CREATE":
			d.createDatabase(name, o)
		case o.Class == parse.ClassDatabase:
			d.dropDatabase(name)
		case o.Class == parse.ClassSchema && o.Verb == "CREATE":
			d.createSchema(name, o)
		case o.Class == parse.ClassSchema:
			d.dropSchema(name)
		case o.Verb == "CREATE":
			d.createInSchema(name, o)
		case o.Class == parse.ClassType:
			d.changeEnum(name, o)
		default:
			d.changeSequence(name, o)
		}
	}
}

// use keeps an object that a new one depends on from being changed meanwhile.
func (d *definer) use(name string) *schema.Table {
	d.lockTable(name, engine.Shared)
	t := d.object(name)
	if t != nil {
		d.used = append(d.used, t)
	}
	return t
}

// creationPrefix returns the prefix of the schema in which an object named n is created.
func (d *definer) creationPrefix(n parse.Name) string {
	name, err := d.names().creationSchema(n)
	// PostgreSQL gives a position for the missing schema of a new table, but not of other objects.
	if st := d.Statement; st != nil && st.Kind == parse.CreateTable && st.Query == nil {
		sqlerr.ReportPosition(err)
	}
	d.fail(err)
	prefix := schema.PrefixOf(d.Env.Database, name)
	if err == nil && prefix != "" && d.use(prefix) == nil {
		d.fail(noSchema(name))
	}
	return prefix
}

// resolveType sets the labels of a type that is given by its name.
func (d *definer) resolveType(t *parse.TypeName) *sqlerr.Error {
	if t.Named.Is == "" {
		return nil
	}
	enum := d.use(d.names().locate(t.Named))
	if !enum.Is(parse.ClassType) {
		return d.names().noType(*t)
	}
	t.Type, t.Named = t.Type.WithEnum(enum.EnumType()), parse.Name{}
	return nil
}

// resolveParents returns constraints with the stored names of their parents. own is the table.
func (d *definer) resolveParents(list []parse.Constraint, own, prefix string) []parse.Constraint {
	list = slices.Clone(list)
	for i := range list {
		switch parent := &list[i].Parent; {
		case parent.Is == "":
		case parent.Schema == "" && prefix+parent.Is == own && d.names().wouldFind(*parent, prefix):
			*parent = stored(own)
		default:
			typed := *parent
			*parent = d.names().located(typed)
			lazymap.Set(&d.typedParents, parent.Is, typed)
		}
	}
	return list
}

// add records a new object, or one that replaces what its key has.
func (d *definer) add(t *schema.Table) *edit {
	e := d.editObject(t.Name)
	if e == nil {
		e = &edit{name: t.Name}
		d.edits = append(d.edits, e)
	}
	e.after = t
	return e
}

// missing reports an object that does not exist: as a notice with IF EXISTS, or else as an error.
func (d *definer) missing(class, state string, n parse.Name) {
	err := sqlerr.New(state, "%s %q does not exist", strings.ToLower(class), n.Is)
	if d.Statement.If && !d.halted {
		d.skip(strings.TrimSuffix(err.What, "."))
		return
	}
	if d.Tag == "ALTER SEQUENCE" {
		schema.WordAsNoRelation(err, n)
	} else {
		sqlerr.WithWireMessage(err, `%s "%s" does not exist`, strings.ToLower(class), n.Is)
	}
	d.fail(err.At(n.Pos).WithCode(errcode.NoSuchTable))
}

// requireObjects fails unless the schemas, types or databases that the statement names exist.
func (d *definer) requireObjects(class string) {
	for _, n := range d.Statement.Names {
		if class == parse.ClassType {
			_, err := d.names().Type(parse.TypeName{Named: n})
			d.fail(err)
		} else if class == parse.ClassDatabase {
			d.requireDatabase(n)
		} else if !d.names().hasSchema(n.Is) && !strings.HasPrefix(n.Is, "pg_") &&
			n.Is != "information_schema" {
			d.fail(noSchema(n.Is))
		}
	}
}

// exists is missing for an object that is in the way of CREATE.
func (d *definer) exists(noun, state string, n parse.Name) {
	err := sqlerr.New(state, "%s %q already exists", noun, n.Is)
	if d.Statement.If && !d.halted {
		d.skip(strings.TrimSuffix(err.What, "."))
		return
	}
	d.fail(err.At(n.Pos).WithCode(errcode.TableExists))
}

// requireCascade fails unless the statement may drop what depends on an object.
func (d *definer) requireCascade(t *schema.Table, dependent string) {
	if !d.cascades() {
		d.fail(sqlerr.New(sqlerr.DependentObjects, "cannot drop %s %s because %s depends on it", t.Noun(),
			schema.FormatName(t.LocalName()), schema.FormatName(dependent)).Advise("CASCADE drops that too."))
	}
}

// members locks and returns the objects that a test selects.
func (d *definer) members(test func(*schema.Table) bool) (list []*schema.Table) {
	for _, t := range d.allObjects() {
		if test(t) {
			d.lockTable(t.Name, engine.Exclusive)
			list = append(list, t)
		}
	}
	return list
}

// dropAll drops the objects that a test selects.
func (d *definer) dropAll(test func(*schema.Table) bool) {
	for _, t := range d.allObjects() {
		if test(t) {
			d.lockAmongClients(t.Name, tablelock.AccessExclusive)
		}
	}
	for _, t := range d.members(test) {
		if e := d.editObject(t.Name); e != nil {
			e.after = nil
		}
	}
}

func (d *definer) createSchema(n parse.Name, o *parse.Object) {
	key := schema.SchemaKey(d.Env.Database, n.Is)
	d.Name = key
	old := d.editObject(key)
	switch {
	case strings.HasPrefix(n.Is, "pg_") || n.Is == "information_schema":
		d.fail(sqlerr.New(sqlerr.ReservedName, "the name %q is reserved for system schemas", n.Is))
	case n.Is == schema.Public && old != nil:
		old.after = nil
	case n.Is == schema.Public || old != nil:
		d.exists("schema", sqlerr.DuplicateSchema, n)
		return
	case d.isKeyTaken:
		d.failOccupied(key, key)
	default:
		t, _ := schema.NewObject(key, d.Env.Database, o, d.Env.Postgres) // a schema has nothing to check
		d.add(t)
	}
	d.report("schema", n.Is, "created")
}

func (d *definer) dropSchema(n parse.Name) {
	database := d.Env.Database
	key, prefix := schema.SchemaKey(database, n.Is), schema.PrefixOf(database, n.Is)
	e := d.editObject(key)
	switch {
	case d.halted:
	case n.Is == schema.Public && e == nil:
		d.add(&schema.Table{Name: key, Prefix: database, Class: parse.ClassSchema, IsDropped: true})
	case e == nil || !e.before.Is(parse.ClassSchema):
		d.missing(parse.ClassSchema, sqlerr.InvalidSchemaName, n)
		return
	default:
		e.after = nil
	}
	d.dropAll(func(t *schema.Table) bool {
		isInside := t.Prefix == prefix && t.Class != parse.ClassSchema && t.Class != parse.ClassDatabase
		if isInside {
			d.requireCascade(&schema.Table{Name: key, Prefix: database, Class: parse.ClassSchema},
				t.LocalName())
		}
		return isInside
	})
	d.report("schema", n.Is, "dropped")
}

// createInSchema creates an enum type or a sequence.
func (d *definer) createInSchema(n parse.Name, o *parse.Object) {
	prefix := d.creationPrefix(n)
	t, err := schema.NewObject(prefix+n.Is, prefix, o, d.Env.Postgres)
	d.fail(err)
	if !d.claim(t, n) {
		return
	}
	e := d.add(t)
	if t.Class == parse.ClassSequence {
		t.Owner = schema.Owner{}
		d.setOwner(e, &o.Options)
		d.fail(t.Columns[0].ValidateSequence())
		if o.Options.Restarts {
			d.fail(e.restartAt(&t.Columns[0], o.Options.RestartAt))
		}
	}
	d.report(t.Noun(), n.Is, "created")
}

// claim locks the name of a new type or sequence, and reports whether it is free.
func (d *definer) claim(t *schema.Table, n parse.Name) bool {
	d.Name = t.Name
	d.lockTable(t.Name, engine.Exclusive)
	owner, _ := d.names().SequenceOwner(beside(t, n))
	switch old := d.object(t.Name); {
	case old != nil && t.Class == parse.ClassType:
		d.exists("type", sqlerr.DuplicateObject, n)
	case old != nil || owner != nil && t.Class == parse.ClassSequence:
		d.exists("relation", sqlerr.DuplicateTable, n)
	case d.isKeyTaken:
		d.failOccupied(t.Name, t.Name)
	default:
		return !d.halted
	}
	return false
}

// move runs RENAME TO or SET SCHEMA on a type or a sequence, and returns it under its new name.
func (d *definer) move(e *edit, to parse.Name) *schema.Table {
	t := e.after
	if to.Is == "" {
		to.Is, t.Prefix = t.LocalName(), d.creationPrefix(to)
	}
	t.Name = t.Prefix + to.Is
	if !d.claim(t, to) {
		return nil
	}
	e.after = nil
	d.add(t).movedFrom = e.before
	return t
}

// followDependencies completes an edit with those of the objects that depend on it.
func (d *definer) followDependencies(e *edit) {
	d.followSequences(e)
	switch t := e.before; {
	case t == nil || d.isMoved(e):
	case t.Class == parse.ClassType && e.after == nil:
		d.dropColumnsOfType(t)
	case t.Class == parse.ClassSequence && e.after == nil:
		d.dropUses(sequenceRef{t, 0})
	case t.IsTable():
		d.dropOwned(e)
		d.dropUnused(e)
	}
}

// isMoved reports whether an edit removes an object only to create it under another name.
func (d *definer) isMoved(e *edit) bool {
	return e.after == nil && slices.ContainsFunc(d.edits,
		func(o *edit) bool { return o.movedFrom == e.before })
}

// editUsers calls change with the edit of each table that a test selects and that is not dropped.
func (d *definer) editUsers(test func(*schema.Table) bool, change func(*edit)) {
	for _, t := range d.members(func(t *schema.Table) bool { return t.IsTable() && test(t) }) {
		if e := d.edit(t.Name); e != nil && e.after != nil {
			e.follows = true
			change(e)
		}
	}
}
