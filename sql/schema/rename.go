package schema

import (
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// Renaming a table, a column or a constraint. These functions change one unsealed table; the caller
// updates the foreign keys that reference it.

// Rename gives t another name. As in PostgreSQL, its constraints and indexes keep theirs.
func (t *Table) Rename(name string) *sqlerr.Error { return t.MoveTo(t.Prefix, name) }

// MoveTo is Rename into the schema with the given prefix.
func (t *Table) MoveTo(prefix, name string) *sqlerr.Error {
	if t.HasKey() {
		t.keyName = t.KeyName()
	}
	respellColumns(t, func(column string) string { return column })
	t.Name, t.Prefix = prefix+name, prefix
	return checkTableName(t.Name)
}

// RenameColumn changes the name of column c, also in the CHECK constraints.
func (t *Table) RenameColumn(c int, name parse.Name) *sqlerr.Error {
	if t.Column(name.Is) >= 0 {
		return sqlerr.New(sqlerr.DuplicateColumn, "%s already has a column %s", FormatTable(t),
			FormatName(name.Is)).At(name.Pos)
	}
	respellColumns(t, replacing(t.Columns[c].Name, name.Is))
	t.Columns[c].Name = name.Is
	return nil
}

// RenameConstraint changes the name of a constraint or, if there is none with the old name, an index.
func (t *Table) RenameConstraint(old, name parse.Name) *sqlerr.Error {
	switch {
	case !t.HasConstraint(old.Is):
		return NoConstraint(t, old)
	case !t.HasRule(old.Is):
		return t.RenameIndex(old, name)
	case t.IsConstraint(name.Is):
		return t.errConstraintExists(name)
	}
	t.mapRuleNames(replacing(old.Is, name.Is))
	t.moveComment(ConstraintComment, old.Is, name.Is)
	return nil
}

// RenameIndex changes the name of an index or of the primary key, and of its constraint.
func (t *Table) RenameIndex(old, name parse.Name) *sqlerr.Error {
	isConstraint := t.Index(old.Is) == nil || t.Index(old.Is).Constraint
	if t.hasIndex(name.Is) || isConstraint && t.HasRule(name.Is) {
		return t.errConstraintExists(name)
	}
	t.mapIndexNames(replacing(old.Is, name.Is))
	t.moveComment(IndexComment, old.Is, name.Is)
	if isConstraint {
		t.moveComment(ConstraintComment, old.Is, name.Is)
	}
	return nil
}

func (t *Table) errConstraintExists(name parse.Name) *sqlerr.Error {
	return sqlerr.New(sqlerr.DuplicateObject, "%s already has a constraint %s", FormatTable(t),
		FormatName(name.Is)).At(name.Pos)
}

func replacing(old, name string) func(string) string {
	return func(s string) string {
		if s == old {
			return name
		}
		return s
	}
}

// MapNames replaces the name of each constraint and index.
func (t *Table) MapNames(replace func(string) string) {
	t.mapIndexNames(replace)
	t.mapRuleNames(replace)
}

func (t *Table) mapIndexNames(replace func(string) string) {
	if t.HasKey() {
		t.keyName = replace(t.KeyName())
	}
	for i := range t.Indexes {
		t.Indexes[i].Name = replace(t.Indexes[i].Name)
	}
}

func (t *Table) mapRuleNames(replace func(string) string) {
	for i := range t.Checks {
		t.Checks[i].Name = replace(t.Checks[i].Name)
	}
	for i := range t.ForeignKeys {
		t.ForeignKeys[i].Name = replace(t.ForeignKeys[i].Name)
	}
}
