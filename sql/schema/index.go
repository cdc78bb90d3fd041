package schema

import (
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// An index on columns has an entry for every row, even if it is partial, so any query can read it.
// An index with an expression has no entries. If it is unique, either kind has a uniqueness key for
// each row that satisfies its predicate.

// The versions of Table.ExpressionsVersion. A change of the result of an immutable expression needs a new one.
const (
	// ExpressionsV2 has corrected regular expressions, to_char of a float, and casts to VARCHAR(n) and CHAR(n).
	ExpressionsV2 = 2
	// ExpressionsV3 has the letters and cases of Unicode 17.
	ExpressionsV3 = 3

	latestExpressions = ExpressionsV3
)

// Element is a column or an expression of an index, as it was written.
type Element struct {
	Check            // its text and its tree
	Collation, Class string
	Desc, NullsFirst bool
	IsIncluded       bool // it belongs to INCLUDE
}

// NewIndex returns the index that a CREATE INDEX on t defines.
func (t *Table) NewIndex(st *parse.Statement) (Index, *sqlerr.Error) {
	clause := parse.IndexOf(st)
	i := Index{Name: st.Index.Is, Unique: st.Unique, Method: clause.Method}
	columns, err := t.Resolve(slices.Concat(st.Columns, clause.Include)...)
	if err != nil {
		return i, err
	}
	i.Columns = columns[:len(st.Columns)]
	isPlain := clause.Include == nil
	for _, e := range clause.Elements {
		element := Element{Text: e.Name.Is, Expr: e.Expr, Collation: e.Collation,
			Class: e.Class, Desc: e.Desc, NullsFirst: e.NullsFirst}
		i.Elements = append(i.Elements, element)
		isPlain = isPlain && e.Expr.IsColumn() && element.options() == ""
		if !e.Expr.IsColumn() {
			i.Columns = Union(i.Columns, t.CheckColumns(element.Check))
		}
	}
	for _, name := range clause.Include {
		text := parse.QuoteName(name.Is)
		i.Elements = append(i.Elements,
			Element{Text: text, Expr: parse.StoredExpr(text), IsIncluded: true})
	}
	if isPlain {
		i.Elements = nil
	}
	if where := clause.Where; where.Expr != nil {
		i.Where = Check{Text: where.Name.Is, Expr: where.Expr}
	}
	return i, nil
}

// HasExpression reports whether an element of the index is not a column.
func (i *Index) HasExpression() bool {
	return slices.ContainsFunc(i.Elements, func(e Element) bool { return !e.Expr.IsColumn() })
}

// IsLegacyIndex reports whether equal values of the index's columns can have different keys, so that it
// cannot be searched. See Table.HasCanonicalKeys.
func IsLegacyIndex(i *Index) bool { return i.isLegacy }

// IsComputed reports whether the index has an expression or a predicate.
func (i *Index) IsComputed() bool { return i.Where.Expr != nil || i.HasExpression() }

// IsKey reports whether the values of the index's columns identify a row.
func (i *Index) IsKey() bool { return i.Unique && !i.IsComputed() }

// ElementsOf returns the elements of an index of t, those of INCLUDE last.
func (t *Table) ElementsOf(i *Index) []Element {
	if i.Elements != nil {
		return i.Elements
	}
	elements := make([]Element, len(i.Columns))
	for n, c := range i.Columns {
		name := t.Columns[c].Name
		elements[n].Text = parse.QuoteName(name)
		elements[n].Expr = &parse.Expr{Op: parse.Column, Value: types.Value{S: name}}
	}
	return elements
}

// DependsOn returns the columns that an index mentions anywhere.
func (t *Table) DependsOn(i *Index) []int {
	columns := i.Columns
	for _, e := range i.Elements {
		columns = Union(columns, t.CheckColumns(e.Check))
	}
	if i.Where.Expr != nil {
		columns = Union(columns, t.CheckColumns(i.Where))
	}
	return columns
}

// Operand returns the text of an element without its options, in parentheses if it needs them.
func (e *Element) Operand() string {
	if e.Expr.IsColumn() || e.Expr.Op == parse.Call && strings.HasPrefix(e.Text, e.Expr.Name+"(") {
		return e.Text
	}
	return "(" + e.Text + ")"
}

func (e *Element) options() (text string) {
	if e.Collation != "" {
		text += " COLLATE " + parse.QuoteName(e.Collation)
	}
	if e.Class != "" {
		text += " " + parse.QuoteName(e.Class)
	}
	if e.Desc {
		text += " DESC"
	}
	switch {
	case e.NullsFirst && !e.Desc:
		text += " NULLS FIRST"
	case e.Desc && !e.NullsFirst:
		text += " NULLS LAST"
	}
	return text
}

// ElementList returns the elements of an index in parentheses, and its INCLUDE.
func (t *Table) ElementList(i *Index) string {
	var keys, included []string
	for _, e := range t.ElementsOf(i) {
		if e.IsIncluded {
			included = append(included, e.Text)
		} else {
			keys = append(keys, e.Operand()+e.options())
		}
	}
	text := "(" + strings.Join(keys, ", ") + ")"
	if included != nil {
		text += " INCLUDE (" + strings.Join(included, ", ") + ")"
	}
	return text
}

// IndexText returns what follows the table in the CREATE INDEX of an index.
func (t *Table) IndexText(i *Index) string {
	text := t.ElementList(i)
	if i.Method != "" {
		text = "USING " + parse.QuoteName(i.Method) + " " + text
	}
	if i.Where.Expr != nil {
		text += " WHERE " + i.Where.Text
	}
	return text
}

// UniqueKeyOf returns the uniqueness key for the values of the elements of an index, or "" if one
// of them is NULL.
func (t *Table) UniqueKeyOf(i *Index, values []types.Value) string {
	b := []byte(t.UniquePrefix(i))
	for _, v := range values {
		if v.IsNull() {
			return ""
		}
		b = appendPart(b, t.keyValue(v), false)
	}
	return string(b[:len(b)-1])
}

// Rules returns the expressions of the checks and the indexes of an unsealed table, for editing.
func (t *Table) Rules() (all []*Check) {
	for i := range t.Checks {
		all = append(all, &t.Checks[i])
	}
	for n := range t.Indexes {
		i := &t.Indexes[n]
		i.Elements = slices.Clone(i.Elements)
		for k := range i.Elements {
			all = append(all, &i.Elements[k].Check)
		}
		if i.Where.Expr != nil {
			all = append(all, &i.Where)
		}
	}
	return all
}
