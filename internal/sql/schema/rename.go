package schema

import (
	"slices"
	"strings"

	"conclave/internal/sql/parse"
	"conclave/internal/sql/sqlerr"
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
	for _, rule := range t.Rules() {
		rule.unqualify(t.LocalName())
	}
	t.Name, t.Prefix = prefix+name, prefix
	return checkTableName(t.Name)
}

// unqualify removes the name of the table, and of its schema, from the columns in c.
func (c *Check) unqualify(table string) {
	tokens, _ := parse.Tokens(c.Text)
	text := c.Text
	for i := len(tokens) - 3; i >= 0; i-- {
		isCall := strings.HasPrefix(c.Text[tokens[i+2].Offset:], tokens[i+2].Text+"(")
		if dot := tokens[i+1]; dot.Class == parse.Sign && dot.Text == "." && !isCall &&
			(tokens[i].Text == table || tokens[i].Text == "public") {
			text = text[:tokens[i].Offset] + text[tokens[i+2].Offset:]
		}
	}
	if e := parse.StoredExpr(text); e != nil {
		c.Text, c.Expr = text, e
	}
}

// RenameColumn changes the name of column c, also in the CHECK constraints.
func (t *Table) RenameColumn(c int, name parse.Name) *sqlerr.Error {
	if t.Column(name.Is) >= 0 {
		return sqlerr.New(sqlerr.DuplicateColumn, "%s already has a column %s", FormatName(t.Name),
			FormatName(name.Is)).At(name.Pos)
	}
	for _, rule := range t.Rules() {
		if !rule.renameColumn(t.Columns[c].Name, name.Is) {
			return sqlerr.Unsupported("renaming a column whose name is also a keyword in a CHECK").
				Advise("Drop the constraint %s first.", FormatName(rule.Name))
		}
	}
	t.Columns[c].Name = name.Is
	return nil
}

// renameColumn replaces a column in the text of c, and parses that again. It fails if the tokens
// with that name are not exactly the references to the column.
func (c *Check) renameColumn(old, name string) bool {
	references := 0
	c.Expr.Find(func(e *parse.Expr) bool {
		if e.IsColumn() && e.Value.S == old {
			references++
		}
		return false
	})
	if references == 0 {
		return true
	}
	// The text is canonical, so a name has one spelling, and keywords are in upper case.
	text, spelling := c.Text, parse.QuoteName(old)
	tokens, _ := parse.Tokens(text)
	for _, t := range slices.Backward(tokens) {
		rest, found := strings.CutPrefix(text[t.Offset:], spelling)
		if found && t.Text == old && !strings.HasPrefix(rest, "(") &&
			!strings.HasPrefix(rest, ".") {
			text = text[:t.Offset] + parse.QuoteName(name) + rest
			references--
		}
	}
	e := parse.StoredExpr(text)
	if e == nil || references != 0 {
		return false
	}
	c.Text, c.Expr = text, e
	return true
}

// RenameConstraint changes the name of a constraint or, if there is none with the old name, an index.
func (t *Table) RenameConstraint(old, name parse.Name) *sqlerr.Error {
	switch {
	case !t.HasConstraint(old.Is):
		return sqlerr.New(sqlerr.UndefinedObject, "%s has no constraint %s", FormatName(t.Name),
			FormatName(old.Is)).At(old.Pos)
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
	return sqlerr.New(sqlerr.DuplicateObject, "%s already has a constraint %s", FormatName(t.Name),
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

// RenameType replaces the name of an enum in the casts of t's defaults, checks and indexes.
func (t *Table) RenameType(old, name string) {
	rename := func(text *string, tree **parse.Expr) {
		tokens, _ := parse.Tokens(*text)
		for i, token := range slices.Backward(tokens) {
			rest, found := strings.CutPrefix((*text)[token.Offset:], parse.QuoteName(old))
			isType := i > 0 && tokens[i-1].Text == "::" || i > 2 && tokens[i-3].Text == "::" &&
				tokens[i-1].Text == "."
			if found && token.Text == old && isType {
				*text = (*text)[:token.Offset] + parse.QuoteName(name) + rest
				*tree = parse.StoredExpr(*text)
			}
		}
	}
	for _, rule := range t.Rules() {
		rename(&rule.Text, &rule.Expr)
	}
	for i := range t.Columns {
		rename(&t.Columns[i].DefaultText, &t.Columns[i].DefaultExpr)
	}
}

// ReplaceInDefault replaces a string literal in the default of c.
func (c *Column) ReplaceInDefault(old, value string) {
	if text := strings.ReplaceAll(c.DefaultText, literal(old), literal(value)); text != c.DefaultText {
		c.DefaultText, c.DefaultExpr = text, parse.StoredExpr(text)
	}
}
