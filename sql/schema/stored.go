package schema

import (
	"cmp"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/types"
)

// Defaults, checks and the expressions of indexes are stored as text, which must mean the same in
// every session. So it is respelled when it is defined, and when something that it names is renamed.
// It names an enum with its schema, unless that is public, and its times are read in UTC.

// Stored is an expression of an unsealed table.
type Stored struct {
	Text *string
	Expr **parse.Expr
	// Column is the column whose default it is. Index is the index that has it, as an element unless
	// it is the predicate. Both are nil for a check.
	Column    *Column
	Index     *Index
	IsElement bool
}

// StoredExprs returns the expressions of an unsealed table, for editing.
func StoredExprs(t *Table) (all []Stored) {
	t.Rules() // it unshares the elements
	for i := range t.Columns {
		if c := &t.Columns[i]; c.DefaultExpr != nil {
			all = append(all, Stored{Text: &c.DefaultText, Expr: &c.DefaultExpr, Column: c})
		}
	}
	for i := range t.Checks {
		all = append(all, Stored{Text: &t.Checks[i].Text, Expr: &t.Checks[i].Expr})
	}
	for _, i := range t.AllIndexes() {
		for k := range i.Elements {
			all = append(all, Stored{&i.Elements[k].Text, &i.Elements[k].Expr, nil, i, true})
		}
		if i.Where.Expr != nil {
			all = append(all, Stored{Text: &i.Where.Text, Expr: &i.Where.Expr, Index: i})
		}
	}
	return all
}

// Respell replaces some literals and names. choose gets the tree of the text, and adds the new
// spellings by their positions in it.
func (s Stored) Respell(choose func(tree *parse.Expr, spellings map[parse.Pos]string)) {
	spellings := map[parse.Pos]string{}
	if tree := parse.StoredExpr(*s.Text); tree != nil {
		choose(tree, spellings)
	}
	if text := parse.Respell(*s.Text, spellings); text != *s.Text {
		*s.Text, *s.Expr = text, parse.StoredExpr(text)
	}
}

// FindAll returns the nodes of e for which test is true.
func FindAll(e *parse.Expr, test func(*parse.Expr) bool) (all []*parse.Expr) {
	e.Find(func(e *parse.Expr) bool {
		if test(e) {
			all = append(all, e)
		}
		return false
	})
	return all
}

// IsCastToEnum reports whether e is a cast to a type that is not built in.
func IsCastToEnum(e *parse.Expr) bool { return e.Op == parse.Cast && e.To.Named.Is != "" }

// respellColumns renames the columns in the expressions of t, and removes the table before them.
func respellColumns(t *Table, rename func(string) string) {
	for _, s := range StoredExprs(t) {
		s.Respell(func(tree *parse.Expr, spellings map[parse.Pos]string) {
			for _, e := range FindAll(tree, (*parse.Expr).IsColumn) {
				if name := rename(e.Value.S); name != e.Value.S || e.Name != "" {
					spellings[e.Pos] = parse.QuoteName(name)
				}
			}
		})
	}
}

// SchemaOfEnum returns the name of the schema that an enum is in.
func SchemaOfEnum(enum types.Type) string {
	return (&Table{Prefix: strings.TrimSuffix(enum.Name(), enum.LocalName())}).Schema()
}

// SpellEnum returns the name of an enum in a stored expression.
func SpellEnum(enum types.Type) string {
	return strings.TrimPrefix(parse.QuoteName(SchemaOfEnum(enum))+".", "public.") +
		parse.QuoteName(enum.LocalName())
}

// SpellType returns a name of a type without modifiers that means the same in both dialects.
func SpellType(t types.Type) string {
	switch {
	case t.Kind == types.Array:
		return SpellType(t.Scalar()) + "[]"
	case t.IsEnum():
		return SpellEnum(t)
	}
	return strings.ToUpper(t.Kind.ShortName())
}

// EnumNamed returns the type of the column whose enum a stored expression names, or zero. Earlier
// releases stored the name as it was typed, so another schema will do.
func EnumNamed(columns []Column, name parse.Name) (enum types.Type) {
	for _, c := range columns {
		if c.Decl.IsEnum() && c.Decl.LocalName() == name.Is &&
			(!enum.IsEnum() || SchemaOfEnum(c.Decl) == cmp.Or(name.Schema, Public)) {
			enum = c.Decl
		}
	}
	return enum
}

// RenameType respells the casts to the enum that is stored as old. name is SQL text.
func (t *Table) RenameType(old, name string) {
	for _, s := range StoredExprs(t) {
		s.Respell(func(tree *parse.Expr, spellings map[parse.Pos]string) {
			for _, e := range FindAll(tree, IsCastToEnum) {
				if EnumNamed(t.Columns, e.To.Named).Name() == old {
					spellings[e.To.Named.Pos] = name
				}
			}
		})
	}
}

// RenameSequences gives a new name to the sequences in the expressions of t that isOld selects.
func RenameSequences(t *Table, isOld func(parse.Name) bool, name string) {
	for _, s := range StoredExprs(t) {
		s.renameSequences(isOld, name)
	}
}

func (s Stored) renameSequences(isOld func(parse.Name) bool, name string) {
	s.Respell(func(tree *parse.Expr, spellings map[parse.Pos]string) {
		for _, l := range SequencesIn(tree) {
			if isOld(ParseName(l.Value.S)) {
				spellings[l.Pos] = literal(name)
			}
		}
	})
}
