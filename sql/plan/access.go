package plan

import (
	"slices"
	"strings"

	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// The choice of an index for a scan. A term is one operand of the top-level ANDs of a condition. An
// expression reads a column through its slot: its position in the statement's array of values.

// Access is the part of an index that contains every row that can match some conditions: given
// values in its leading columns, and optionally bounds on the next. It may contain other rows too.
type Access struct {
	Index *schema.Index
	// Equal has the possible values of each leading column. An expression whose Op is bind.Any
	// stands for all elements of its array or all rows of its subquery.
	Equal  [][]*bind.Expr
	Bounds []Bound
	Exact  bool // every row in it matches all the conditions
}

// Bound compares a column with a value. Op is an ordering, Like, or IsNull without a value.
type Bound struct {
	Op    parse.Op
	Value *bind.Expr
}

// IsPointLookup reports whether each combination of values selects at most one row.
func (a *Access) IsPointLookup() bool {
	return a.Index.IsKey() && len(a.Equal) == len(a.Index.Columns)
}

// IsOneSpan reports whether each leading column has one value.
func (a *Access) IsOneSpan() bool {
	return !slices.ContainsFunc(a.Equal, func(list []*bind.Expr) bool {
		return len(list) > 1 || list[0].Op == bind.Any
	})
}

// countSpans returns the number of combinations of values, or maxSpans if that is unknown.
func (a *Access) countSpans() int {
	n := 1
	for _, list := range a.Equal {
		if n *= len(list); list[0].Op == bind.Any {
			return maxSpans
		}
	}
	return n
}

// Score is higher for an access that is likely to read fewer rows, and 0 for the whole table.
func (a *Access) Score() int {
	if a.IsPointLookup() {
		return 1 << 20
	}
	// An equality counts for more than all bounds together.
	return 2*len(a.Equal) + min(len(a.Bounds), 1)
}

// IsKeyOrdered reports whether the rows of t come in the order of their primary key.
func (a *Access) IsKeyOrdered(t *schema.Table) bool {
	for n, c := range t.Key.Columns {
		given := a.Index == &t.Key && n < len(a.Equal) && a.IsOneSpan()
		if !given && !sortsAsKey(t.Columns[c].Type, t.IsLastPart(&t.Key, n)) {
			return false
		}
	}
	return true
}

// sortsAsKey reports whether a part of a key sorts as its values do. JSON and the kinds after it,
// such as arrays, never do. Nor does a string in the middle of a key: "a b/" sorts before "a/",
// although "a b" sorts after "a".
func sortsAsKey(k types.Kind, last bool) bool { return k < types.JSON && (last || !k.IsString()) }

// chooseAccess returns the access through the primary key, unless the terms constrain a secondary
// index more.
func chooseAccess(r *bind.Relation, terms []*bind.Expr) Access {
	t := r.Table
	best := AccessThrough(&t.Key, r, terms)
	for i := 0; i < len(t.Indexes) && !best.IsPointLookup(); i++ {
		if a := AccessThrough(&t.Indexes[i], r, terms); a.Score() > best.Score() &&
			!a.Index.HasExpression() {
			best = a
		}
	}
	return best
}

// maxSpans limits the cross product of IN lists on several columns.
const maxSpans = 10_000

// AccessThrough returns the access to a table through one index.
func AccessThrough(i *schema.Index, r *bind.Relation, terms []*bind.Expr) Access {
	if schema.IsLegacyIndex(i) {
		return Access{Index: i, Exact: len(terms) == 0}
	}
	a, spans := Access{Index: i}, 1
	for _, c := range i.Columns {
		var values []*bind.Expr
		for k := 0; k < len(terms) && values == nil; k++ {
			values = column{r, r.Lo + c}.equalValues(terms[k])
		}
		n := len(values)
		if n > 0 && values[0].Op == bind.Any {
			// The number of values is not known yet, so assume the most.
			n = maxSpans
		}
		if n == 0 || spans > 1 && n > 1 && spans*n > maxSpans {
			break
		}
		a.Equal, spans = append(a.Equal, values), spans*n
	}
	// exact counts the terms that every row in the access is certain to satisfy.
	exact := len(a.Equal)
	if n := len(a.Equal); n < len(i.Columns) {
		c := i.Columns[n]
		kind := r.Table.Columns[c].Type
		for _, term := range terms {
			if b, ok := (column{r, r.Lo + c}).bound(term); ok && kind < types.JSON {
				a.Bounds = append(a.Bounds, b)
				if b.Op != parse.Like && b.Op != parse.IsNull &&
					sortsAsKey(kind, r.Table.IsLastPart(i, n)) {
					exact++
				}
			}
		}
	}
	a.Exact = exact == len(terms)
	return a
}

// column is a column of a table in FROM.
type column struct {
	of   *bind.Relation
	slot int
}

func (c column) is(e *bind.Expr) bool { return e.Op == bind.Slot && e.Slot == c.slot }

// isKnown reports whether e can be evaluated before the table is read.
func (c column) isKnown(e *bind.Expr) bool {
	return e.Op == bind.Const || e.Op != bind.Any && !e.Reads(c.of.Range) && !e.IsVolatile()
}

// boolConstants has the lists (false) and (true), for the conditions NOT c and c.
var boolConstants = [2][]*bind.Expr{{{Value: types.OfBool(false)}}, {{Value: types.OfBool(true)}}}

// equalValues returns the values to which e restricts the column, or nil.
func (c column) equalValues(e *bind.Expr) []*bind.Expr {
	switch {
	case c.is(e):
		return boolConstants[1]
	case e.Op == bind.Not && c.is(e.Args[0]):
		return boolConstants[0]
	case e.Op == bind.Or:
		if left, right := c.equalValues(e.Args[0]), c.equalValues(e.Args[1]); left != nil &&
			right != nil {
			return slices.Concat(left, right)
		}
	case e.Op == bind.Compare && e.Cmp == parse.Eq && c.is(e.Args[1]) && c.isKnown(e.Args[0]):
		return e.Args[:1]
	// The remaining forms have the column on the left.
	case len(e.Args) == 0 || !c.is(e.Args[0]):
	case e.Op == bind.In || e.Op == bind.Compare && e.Cmp == parse.Eq:
		if !slices.ContainsFunc(e.Args[1:], func(e *bind.Expr) bool { return !c.isKnown(e) }) {
			return e.Args[1:]
		}
	case e.Op == bind.Any && e.Cmp == parse.Eq && e.Query == nil && c.isKnown(e.Args[1]),
		e.Op == bind.Any && e.Cmp == parse.Eq && len(e.Args) == 1 &&
			!slices.ContainsFunc(e.Query.Outer, c.of.Has):
		return []*bind.Expr{e}
	}
	return nil
}

// bound interprets e as a bound on the column.
func (c column) bound(e *bind.Expr) (Bound, bool) {
	switch {
	case e.Op == bind.IsNull:
		return Bound{Op: parse.IsNull}, c.is(e.Args[0])
	// LIKE, but not ILIKE, which has a Name. The pattern must not start with a special character.
	case e.Op == bind.Call && e.Source.Op == parse.Like && e.Source.Name == "":
		pattern := e.Args[1]
		hasPrefix := pattern.Op != bind.Const || strings.IndexAny(pattern.Value.S+"%", `%_\`) > 0
		return Bound{parse.Like, pattern},
			c.is(e.Args[0]) && e.Args[0].Type.Kind != types.Char && c.isKnown(pattern) && hasPrefix
	case e.Op != bind.Compare || bind.Mirrored[e.Cmp] == 0:
		return Bound{}, false
	case c.is(e.Args[0]):
		return Bound{e.Cmp, e.Args[1]}, c.isKnown(e.Args[1])
	}
	return Bound{bind.Mirrored[e.Cmp], e.Args[0]}, c.is(e.Args[1]) && c.isKnown(e.Args[0])
}
