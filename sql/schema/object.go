package schema

import (
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// A database, a schema, an enum type and a sequence are each a Table with a Class. They have a
// descriptor and no rows, so they are cached, locked, rolled back and recovered as tables are. An
// enum type and a sequence have one column, which holds the type and the options.

// IsTable reports whether t is a table, and not another object. t may be nil.
func (t *Table) IsTable() bool { return t != nil && t.Class == "" }

// Is reports whether t, which may be nil, is an object of the class that has not been dropped.
func (t *Table) Is(class string) bool { return t != nil && t.Class == class && !t.IsDropped }

// Noun returns what t is, for messages.
func (t *Table) Noun() string {
	if t.IsTable() {
		return "table"
	}
	return strings.ToLower(t.Class)
}

// NewObject builds an unsealed object from its CREATE statement.
func NewObject(name, prefix string, o *parse.Object, postgres bool) (*Table, *sqlerr.Error) {
	t := &Table{Name: name, Prefix: prefix, Class: o.Class, IsDropped: o.IsDropped}
	switch o.Class {
	case parse.ClassType:
		return t, t.SetLabels(o.Labels)
	case parse.ClassSequence:
		c := NewColumn("value", types.Of(types.Int))
		if o.Options.Type != nil {
			c = NewColumn(c.Name, o.Options.Type.In(postgres))
		}
		c.Sequence = o.Options.NewSequence("")
		t.Columns, t.Owner = []Column{c}, Owner{o.Options.Owner.Is, o.Options.OwnerColumn.Is}
		t.lifetime = o.Options.Lifetime
	}
	return t, nil
}

// Owner is the column with which a sequence is dropped. It is zero if there is none.
type Owner struct{ Table, Column string }

// EnumType returns the type that an enum's descriptor defines.
func (t *Table) EnumType() types.Type { return t.Columns[0].Decl }

// SetLabels gives an enum its labels, under its present name.
func (t *Table) SetLabels(labels []string) *sqlerr.Error {
	t.Columns = []Column{NewColumn("value", types.EnumOf(t.Name, t.LocalName(), labels))}
	if sorted := slices.Sorted(slices.Values(labels)); len(slices.Compact(sorted)) < len(labels) {
		return sqlerr.New(sqlerr.DuplicateObject, "%s has a label twice", FormatName(t.LocalName()))
	}
	return nil
}

// UsesEnum reports whether a column has the named enum as its type, or an array of it.
func (c *Column) UsesEnum(name string) bool { return c.Decl.IsEnum() && c.Decl.Name() == name }

func literal(s string) string { return types.OfText(s).Literal() }

func literalList(texts []string) string {
	literals := make([]string, len(texts))
	for i, text := range texts {
		literals[i] = literal(text)
	}
	return "(" + strings.Join(literals, ", ") + ")"
}

// renderName returns the name in the CREATE statement of a descriptor.
func (t *Table) renderName() string {
	if t.Prefix == "" {
		return parse.QuoteName(t.Name)
	}
	return parse.QuoteName(t.Name) + " PREFIX " + literal(t.Prefix)
}

func (t *Table) renderObject() string {
	text := "CREATE " + t.Class + " " + t.renderName()
	switch {
	case t.IsDropped:
		text += " DROPPED"
	case t.Class == parse.ClassType:
		text += " AS ENUM " + literalList(t.EnumType().Labels())
	case t.Class == parse.ClassSequence:
		text += " AS " + t.Columns[0].TypeText() + " " + renderOptions(t.Columns[0].Sequence)
		if t.Owner.Table != "" {
			text += " OWNED BY " + parse.QuoteName(t.Owner.Table) + "." + parse.QuoteName(t.Owner.Column)
		}
		if t.lifetime != parse.UntilDropped {
			text += " WHILE " + string(t.lifetime)
		}
	}
	return text
}
