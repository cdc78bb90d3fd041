package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// RENAME. The names of a table and its columns are part of its keys and values, so renaming one
// rewrites the rows. The sequences keep their counters.

// renameTable turns e into the edit that drops the table, and adds one that creates it again.
func (d *definer) renameTable(e *edit, name parse.Name) *sqlerr.Error {
	t := e.after
	prefix, local := t.Prefix, name.Is
	if local == "" { // SET SCHEMA
		prefix, local = d.creationPrefix(name), t.LocalName()
	}
	if prefix == t.Prefix && name.Is == "" && d.Env.Postgres {
		return nil
	}
	name.Is = prefix + local
	d.claimName(name)
	if d.halted {
		return nil
	}
	d.editOwned(e.name, func(string) bool { return true },
		func(sequence *edit) { sequence.after.Owner.Table = name.Is })
	if err := t.MoveTo(prefix, local); err != nil {
		return err
	}
	// linkParents adds the children again.
	e.after, t.Children = nil, nil
	moved := &edit{name: name.Is, after: t, movedFrom: e.before, rewrites: true}
	d.edits = append(d.edits, moved)
	d.editReferences(e.before, t, func(fk *schema.ForeignKey) { fk.Parent = name.Is })
	return nil
}

// claimName locks the name of a new table, and fails if a table or other data has it.
func (d *definer) claimName(name parse.Name) {
	d.Name = name.Is
	d.lockTable(name.Is, engine.Exclusive)
	if other := d.object(name.Is); other != nil {
		d.fail(sqlerr.New(sqlerr.DuplicateTable, "%s %s already exists", other.Noun(),
			d.names().format(name.Is)).At(name.Pos).
			Advise("Choose another name, or DROP %s it first.", strings.ToUpper(other.Noun())))
	} else if d.isKeyTaken {
		d.failOccupied(name.Is, name.Is)
	}
}

func (d *definer) renameColumn(e *edit, c int, a *parse.Action) *sqlerr.Error {
	if err := e.after.RenameColumn(c, a.NewName); err != nil {
		return err
	}
	e.rewrites, e.oldNames = true, map[string]string{a.NewName.Is: a.Name.Is}
	d.editOwned(e.name, func(column string) bool { return column == a.Name.Is },
		func(sequence *edit) { sequence.after.Owner.Column = a.NewName.Is })
	d.editReferences(e.before, e.after, func(fk *schema.ForeignKey) {
		if i := slices.Index(fk.ParentColumns, a.Name.Is); i >= 0 {
			fk.ParentColumns = slices.Clone(fk.ParentColumns)
			fk.ParentColumns[i] = a.NewName.Is
		}
	})
	return nil
}

// editReferences calls change for each foreign key that references parent. edited is the parent's
// new schema, which can reference itself.
func (d *definer) editReferences(parent, edited *schema.Table, change func(*schema.ForeignKey)) {
	for _, name := range parent.Children {
		child := edited
		if name != parent.Name {
			e := d.edit(name)
			if e == nil {
				continue
			}
			child = e.after
		}
		for i := range child.ForeignKeys {
			if fk := &child.ForeignKeys[i]; fk.Parent == parent.Name {
				change(fk)
			}
		}
	}
}

func (d *definer) failOccupied(key, table string) {
	err := sqlerr.New(sqlerr.DuplicateTable,
		"the key %s already exists where %s would store its data",
		kvtext.Quote(phrase.Cut(key, 80)), d.names().format(table)).
		Advise("Choose another name, or DELETE those keys first.")
	d.fail(sqlerr.WithWireHint(err, "Choose another name, or remove those keys with CONCLAVE DELETE."))
}
