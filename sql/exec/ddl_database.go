package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// A name that was never created stands for the default database. A dropped database keeps a
// descriptor that says so, or its clients would reach the default one.

func (d *definer) createDatabase(n parse.Name, o *parse.Object) {
	key := schema.DatabaseKey(n.Is)
	d.Name = key
	switch old := d.editObject(key); {
	case old != nil && !old.before.IsDropped, isBuiltInDatabase(n.Is):
		d.exists("database", sqlerr.DuplicateDatabase, n)
		return
	case old == nil && d.isKeyTaken:
		d.failOccupied(key, key)
	}
	d.add(&schema.Table{Name: key, Class: parse.ClassDatabase})
	if o.Template != "" && o.Template != "default" && !isTemplate(o.Template) {
		d.copyDatabase(o.Template, key)
	}
	d.report("database", n.Is, "created")
}

func isTemplate(name string) bool { return name == "template0" || name == "template1" }

func isBuiltInDatabase(name string) bool { return name == "postgres" || isTemplate(name) }

// requireDatabase fails unless pg_database lists a name.
func (d *definer) requireDatabase(n parse.Name) {
	if n.Is != d.Env.DatabaseName && !isBuiltInDatabase(n.Is) &&
		!d.names().peek(schema.DatabaseKey(n.Is)).Is(parse.ClassDatabase) {
		d.missing(parse.ClassDatabase, sqlerr.InvalidCatalogName, n)
	}
}

// copyDatabase copies the objects and rows of a template to the database with the key to.
func (d *definer) copyDatabase(template, to string) {
	from := schema.DatabaseKey(template)
	switch t := d.names().peek(from); {
	case t == nil:
		from = ""
	case t.IsDropped:
		d.fail(sqlerr.New(sqlerr.InvalidCatalogName, "template database %q does not exist", template))
	}
	moved := func(name string) string { return to + name[len(from):] }
	sources := d.members(func(t *schema.Table) bool {
		return t.Database() == from && t.Class != parse.ClassDatabase
	})
	for _, t := range sources { // all locks first, because each makes the statement start again
		d.lockTable(moved(t.Name), engine.Exclusive)
	}
	for _, listed := range sources {
		source := d.object(listed.Name)
		if source == nil {
			continue
		}
		t := source.Clone()
		t.Name, t.Prefix, t.Children = moved(t.Name), moved(t.Prefix), nil
		for i := range t.ForeignKeys {
			t.ForeignKeys[i].Parent = moved(t.ForeignKeys[i].Parent)
		}
		for i := range t.Columns {
			editSequence(&t.Columns[i], func(s *schema.Sequence) { s.Counter = "" })
		}
		if t.Owner.Table != "" {
			t.Owner.Table = moved(t.Owner.Table)
		}
		moveEnums(t, moved)
		e := d.add(t)
		e.movedFrom, e.rewrites = source, t.IsTable()
	}
}

func (d *definer) dropDatabase(n parse.Name) {
	key := schema.DatabaseKey(n.Is)
	e := d.editObject(key)
	switch {
	case e == nil || !e.before.Is(parse.ClassDatabase):
		d.missing(parse.ClassDatabase, sqlerr.InvalidCatalogName, n)
		return
	case key == d.Env.Database:
		d.fail(sqlerr.New(sqlerr.ObjectInUse, "cannot drop the currently open database"))
	}
	e.after.IsDropped = true
	d.dropAll(func(t *schema.Table) bool { return t.Database() == key })
	d.report("database", n.Is, "dropped")
}

// DroppedDatabase returns the key of the database that a statement drops, or "".
func DroppedDatabase(st *parse.Statement) (key string, isForced bool) {
	o := parse.ObjectOf(st)
	if o == nil || !slices.Equal([]string{o.Verb, o.Class}, []string{"DROP", parse.ClassDatabase}) {
		return "", false
	}
	return schema.DatabaseKey(st.Table.Is), o.Force
}
