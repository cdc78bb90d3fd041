package schema

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// A descriptor is a table's schema as stored under its name: CREATE TABLE, a CREATE INDEX for each
// index, and an ALTER TABLE ... REFERENCED BY for each table with a foreign key to it.
//
// It is always written in conclave's dialect, where INT has 64 bits and VARCHAR(n) is TEXT. The
// postgres dialect's types of those names are therefore written INT4 and CHARACTER VARYING(n).

// Seal ends the editing of t, and computes its descriptor. text is the CREATE TABLE as the user
// typed it, or "" for the one that t had before. The descriptor keeps that text if it still defines
// the same table, and otherwise has a generated one.
func (t *Table) Seal(text string) {
	t.derive()
	if !t.IsTable() {
		t.descriptor = t.renderObject()
		return
	}
	text = cmp.Or(text, t.create)
	t.create = t.render()
	if typed := Described(t.Name, text); typed != nil && typed.render() == t.create {
		t.create = text
	}
	t.descriptor = t.create
	name := parse.QuoteName(t.Name)
	for _, i := range t.Indexes {
		if !i.Constraint {
			kind := "INDEX"
			if i.Unique {
				kind = "UNIQUE INDEX"
			}
			t.descriptor += fmt.Sprintf("; CREATE %s %s ON %s %s", kind, parse.QuoteName(i.Name), name,
				t.IndexText(&i))
		}
	}
	if t.Comment != "" {
		t.descriptor += "; COMMENT ON TABLE " + name + " IS " + literal(t.Comment)
	}
	for _, c := range t.Columns {
		if c.Comment != "" {
			t.descriptor += "; COMMENT ON COLUMN " + name + "." + parse.QuoteName(c.Name) + " IS " +
				literal(c.Comment)
		}
	}
	for _, c := range t.partComments {
		t.descriptor += fmt.Sprintf("; COMMENT ON %s %s ON %s IS %s", c.Kind, parse.QuoteName(c.Name), name,
			literal(c.Text))
	}
	if t.SkipsForeignKeys {
		t.descriptor += "; ALTER TABLE " + name + " DISABLE TRIGGER ALL"
	}
	if t.HasCanonicalKeys {
		t.descriptor += "; ALTER TABLE " + name + " " + parse.ActionCanonicalKeys
	}
	if t.ExpressionsVersion != 0 {
		t.descriptor += fmt.Sprintf("; ALTER TABLE %s %s V%d", name, parse.ActionExpressions, t.ExpressionsVersion)
	}
	for _, child := range t.Children {
		t.descriptor += "; ALTER TABLE " + name + " REFERENCED BY " + parse.QuoteName(child)
	}
}

// render returns a CREATE TABLE with the columns and constraints of t.
func (t *Table) render() string {
	var parts []string
	for _, c := range t.Columns {
		if !c.Hidden {
			parts = append(parts, c.render())
		}
	}
	constraint := func(name, text string) {
		parts = append(parts, "CONSTRAINT "+parse.QuoteName(name)+" "+text)
	}
	if t.HasKey() {
		constraint(t.KeyName(), "PRIMARY KEY ("+t.ColumnList(t.Key.Columns)+")")
	}
	for _, i := range t.Indexes {
		if i.Constraint {
			constraint(i.Name, "UNIQUE ("+t.ColumnList(i.Columns)+")"+i.Deferral.String())
		}
	}
	for _, c := range t.Checks {
		constraint(c.Name, "CHECK ("+c.Text+")")
	}
	for _, fk := range t.ForeignKeys {
		constraint(fk.Name, "FOREIGN KEY ("+t.ColumnList(fk.Columns)+") "+fk.References()+fk.Deferral.String())
	}
	text := "TABLE " + t.renderName() + " (" + strings.Join(parts, ", ") + ")"
	if t.Storage.IsUnlogged {
		text = "UNLOGGED " + text
	}
	text = "CREATE " + text
	if t.Storage.Parameters != nil {
		text += " WITH " + literalList(t.Storage.Parameters)
	}
	if t.ByColumn {
		text += " LAYOUT COLUMNS"
	}
	return text
}

// References returns the REFERENCES clause of a foreign key.
func (fk *ForeignKey) References() string {
	text := "REFERENCES " + parse.QuoteName(fk.Parent) + " ("
	for _, name := range fk.ParentColumns {
		text += parse.QuoteName(name) + ", "
	}
	if text = strings.TrimSuffix(text, ", ") + ")"; fk.OnDelete != "" {
		text += " ON DELETE " + fk.OnDelete
	}
	if fk.OnUpdate != "" {
		text += " ON UPDATE " + fk.OnUpdate
	}
	return text
}

// TypeText returns the name of the column's type in conclave's dialect.
func (c *Column) TypeText() string {
	if c.Decl.IsEnum() {
		return c.Decl.String()
	}
	switch c.Decl.Kind {
	case types.Int, types.Text, types.Bool, types.Int4:
		return c.Decl.Kind.String()
	}
	if c.Decl == types.ArrayOf(types.Char) { // CHARACTER[] would have the length 1
		return "BPCHAR[]"
	}
	return strings.ToUpper(strings.TrimSuffix(c.Decl.String(), " without time zone"))
}

func (c *Column) render() string {
	text := parse.QuoteName(c.Name) + " " + c.TypeText()
	if t := c.Decl; t.IsEnum() {
		text = fmt.Sprintf("%s ENUM %s %s %s%s", parse.QuoteName(c.Name), literal(t.Name()),
			literal(t.LocalName()), literalList(t.Labels()), strings.TrimPrefix(t.String(), t.LocalName()))
	}
	if c.NotNull {
		text += " NOT NULL"
	}
	switch s := c.Sequence; {
	case s == nil && c.DefaultExpr != nil:
		return text + " DEFAULT " + c.DefaultText
	case s == nil:
		return text
	case s.Identity == "":
		text += " AUTO_INCREMENT"
	default:
		text += " GENERATED " + s.Identity + " AS IDENTITY"
	}
	if s := c.Sequence; *s != (Sequence{Identity: s.Identity, Start: 1, Step: 1}) {
		text += " (" + renderOptions(s) + ")"
	}
	return text
}

// Described parses a key and its value as a table's descriptor. It returns nil if they are other
// data.
func Described(key, value string) (t *Table) {
	if !strings.HasPrefix(value, "CREATE ") {
		return nil
	}
	for rest := value + ";"; rest != ""; {
		// n is the offset of the semicolon that ends the next statement, or -1.
		n := new(parse.End).In(rest)
		st, syntaxErr := parse.Descriptor(rest[:max(n, 0)])
		var err *sqlerr.Error
		switch {
		case syntaxErr != nil || st.Table.Is != key || st.Definition != nil && !isPrefixOf(st, key):
			return nil
		case t == nil && parse.ObjectOf(st) != nil:
			t, err = NewObject(key, st.Prefix, parse.ObjectOf(st), false)
		case t == nil && st.Kind != parse.CreateTable:
			return nil
		case t == nil:
			if t, err = New(st, false); err == nil {
				t.create = st.Text
			}
		case st.Kind == parse.CreateIndex:
			var i Index
			i, err = t.NewIndex(st)
			t.Indexes = append(t.Indexes, i)
		case st.Definition == nil || len(st.Actions) != 1:
			return nil
		case st.Actions[0].Kind == parse.ActionComment:
			err = t.SetComment(&st.Actions[0])
		case st.Actions[0].Kind == parse.ActionDisableTriggers:
			t.SkipsForeignKeys = true
		case st.Actions[0].Kind == parse.ActionCanonicalKeys:
			t.HasCanonicalKeys = true
		case st.Actions[0].Kind == parse.ActionExpressions:
			t.ExpressionsVersion, _ = strconv.Atoi(strings.TrimPrefix(st.Actions[0].Name.Is, "v"))
		default:
			t.Children = append(t.Children, st.Actions[0].Name.Is)
		}
		if rest = rest[n+1:]; err != nil || t.ExpressionsVersion > latestExpressions {
			return nil
		}
	}
	t.derive()
	t.descriptor = value
	return t
}

// isPrefixOf reports whether a key starts with the prefix of a statement, and has a name after it.
func isPrefixOf(st *parse.Statement, key string) bool {
	return len(key) > len(st.Prefix) && strings.HasPrefix(key, st.Prefix)
}
