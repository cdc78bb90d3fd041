package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/tablelock"
	"conclave/sql/types"
)

// The descriptor of a table repeats the labels of its enums, so a change of a type edits the tables
// that use it. A row stores the label, so only RENAME VALUE rewrites rows.

// changeEnum runs ALTER TYPE and DROP TYPE.
func (d *definer) changeEnum(n parse.Name, o *parse.Object) {
	e := d.editObject(d.names().locate(n))
	if e == nil || !e.before.Is(parse.ClassType) {
		d.missing(parse.ClassType, sqlerr.UndefinedObject, n)
		return
	}
	if o.Verb == "DROP" {
		e.after = nil
		d.report("type", n.Is, "dropped")
		return
	}
	t, labels := e.after, e.before.EnumType().Labels()
	if o.Label != nil {
		labels = d.changeLabels(labels, o.Label)
	} else {
		t = d.move(e, o.NewName)
	}
	if d.halted {
		return
	}
	if t.Name != e.name {
		d.Catalog.NoteRename(e.name, t.Name)
	}
	if len(labels) > len(e.before.EnumType().Labels()) {
		e.addedLabel = &o.Label.New
	}
	d.fail(t.SetLabels(labels))
	d.editUsers(usesEnum(e.name), func(user *edit) {
		if o.Label == nil {
			user.after.RenameType(e.name, schema.SpellEnum(t.EnumType()))
		} else if o.Label.Place == "TO" {
			user.relabel(e.name, o.Label)
		}
		for i := range user.after.Columns {
			if col := &user.after.Columns[i]; col.UsesEnum(e.name) {
				col.Decl = col.Decl.WithEnum(t.EnumType())
			}
		}
	})
	d.report("type", n.Is, "altered")
}

// CheckLabel implements bind.Catalog.
func (c resolver) CheckLabel(enum types.Type, label string) *sqlerr.Error {
	if !c.exec.Txn.HasAddedLabel(enum.Name(), label) {
		return nil
	}
	return sqlerr.New(sqlerr.UnsafeNewEnumValue, "unsafe use of new value %q of enum type %s", label,
		enum.LocalName()).Advise("New enum values must be committed before they can be used.")
}

func usesEnum(name string) func(*schema.Table) bool {
	return func(t *schema.Table) bool {
		return slices.ContainsFunc(t.Columns, func(c schema.Column) bool { return c.UsesEnum(name) })
	}
}

func (d *definer) changeLabels(labels []string, change *parse.LabelChange) []string {
	at := slices.Index(labels, change.Other)
	switch {
	case slices.Contains(labels, change.New) && change.IfNotExists:
		d.skip("the label " + types.OfText(change.New).Literal() + " already exists")
	case slices.Contains(labels, change.New):
		d.fail(sqlerr.New(sqlerr.DuplicateObject, "enum label %q already exists", change.New))
	case change.Place == "":
		return append(labels, change.New)
	case at < 0:
		d.fail(sqlerr.New(sqlerr.InvalidParameter, "%q is not an existing enum label", change.Other))
	case change.Place == "TO":
		labels[at] = change.New
	case change.Place == "AFTER":
		return slices.Insert(labels, at+1, change.New)
	default:
		return slices.Insert(labels, at, change.New)
	}
	return labels
}

// relabel has a table's rows and expressions follow RENAME VALUE.
func (e *edit) relabel(enum string, change *parse.LabelChange) {
	e.rewrites, e.relabeled = true, &relabeling{enum, change.Other, change.New}
	for _, s := range schema.StoredExprs(e.after) {
		respellLiterals(s, e.before, func(_ *parse.Expr, l *bind.Expr) string {
			if !l.Type.IsEnum() || l.Type.Name() != enum {
				return ""
			}
			return types.OfText(e.relabeled.apply(l.Value).Text(nil)).Literal()
		})
	}
}

// castLostEnumsToText replaces a default's casts to an enum that no column has after the edit. A
// descriptor can name only the enums of its columns, and the text of a value is its label.
func (e *edit) castLostEnumsToText(s schema.Stored) {
	s.Respell(func(tree *parse.Expr, spellings map[parse.Pos]string) {
		for _, cast := range schema.FindAll(tree, schema.IsCastToEnum) {
			if enum := schema.EnumNamed(e.before.Columns, cast.To.Named); !usesEnum(enum.Name())(e.after) {
				spellings[cast.To.Named.Pos] = "TEXT"
			}
		}
	})
}

// relabeling is the RENAME VALUE of an enum.
type relabeling struct{ enum, old, new string }

// apply returns a value of the enum, or an array of them, with the new label.
func (l *relabeling) apply(v types.Value) types.Value {
	if v.Type == types.Array {
		elements := v.Elements()
		for i := range elements {
			elements[i] = l.apply(elements[i])
		}
		return types.OfArray(types.Enum, elements)
	}
	if !v.IsNull() && v.S == l.old {
		v.S = l.new
	}
	return v
}

// dropColumnsOfType drops the columns of a type that is dropped.
func (d *definer) dropColumnsOfType(enum *schema.Table) {
	d.editUsers(usesEnum(enum.Name), func(e *edit) {
		d.requireCascade(enum, e.after.LocalName())
		d.lockAmongClients(e.name, tablelock.AccessExclusive)
		for c := len(e.after.Columns) - 1; c >= 0; c-- {
			if e.after.Columns[c].UsesEnum(enum.Name) {
				e.after.DropColumn(c)
			}
		}
		e.rewrites = true
		if len(e.after.Visible()) == 0 {
			d.fail(sqlerr.Unsupported("tables without columns"))
		}
	})
}

// moveEnums changes the stored names of the enums in the columns of t.
func moveEnums(t *schema.Table, moved func(string) string) {
	for i := range t.Columns {
		if old := t.Columns[i].Decl; old.IsEnum() {
			t.Columns[i].Decl = old.WithEnum(types.EnumOf(moved(old.Name()), old.LocalName(), old.Labels()))
		}
	}
}
