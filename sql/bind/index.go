package bind

import (
	"cmp"
	"slices"

	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// IndexRule holds the bound elements and predicate of an index. They expect the row in the slots
// from 0 on.
type IndexRule struct {
	Values []*Expr
	Where  *Expr // nil for all rows
	// ChangedIn is the version of the expressions before which the index had other keys, or 0.
	ChangedIn int
}

func rowScope(t *schema.Table, clause string) *scope {
	row := source{name: t.LocalName(), schema: t.Schema(), columns: t.Columns}
	return &scope{clause: clause, sources: []source{row}}
}

func (b *binder) indexRule(t *schema.Table, i *schema.Index) (rule IndexRule) {
	s := rowScope(t, "an index")
	for _, e := range t.ElementsOf(i) {
		if !e.IsIncluded {
			rule.Values = append(rule.Values, b.expr(e.Expr, s))
		}
	}
	rule.Where = b.condition(i.Where.Expr, s, "WHERE")
	for _, e := range append(rule.Values, rule.Where) {
		rule.ChangedIn = max(rule.ChangedIn, changedIn(e))
	}
	return rule
}

// BindIndex binds the elements and the predicate of an index.
func BindIndex(t *schema.Table, i *schema.Index, postgres bool) (_ IndexRule, err *sqlerr.Error) {
	defer catch(&err)
	return newRuleBinder(t, postgres).indexRule(t, i), nil
}

// Check fails unless the keys of an index depend on nothing but the row.
func (rule IndexRule) Check(i *schema.Index, env *builtin.Env) (err *sqlerr.Error) {
	defer catch(&err)
	for _, e := range rule.Values {
		if i.Method == "" {
			requireOrder(e)
		}
	}
	if slices.ContainsFunc(append(rule.Values, rule.Where), func(e *Expr) bool {
		return e.has(isMutable) || e.has(usesOutputFormat)
	}) {
		return sqlerr.New(sqlerr.InvalidObjectDef, "the expressions of an index must be immutable").
			Advise("They cannot depend on the clock, the time zone, a setting, a label or chance.")
	}
	return nil
}

// changedIn returns the latest version of schema.Table.ExpressionsVersion that has changed the value of e, or 0.
// e may be nil.
func changedIn(e *Expr) (version int) {
	switch {
	case e == nil:
		return 0
	case e.Op == Call:
		version = e.Func.ChangedIn
	case e.Op == Cast && hasLength(e.Type): // in conclave's dialect, it did not cut its string
		version = schema.ExpressionsV2
	}
	for _, arg := range e.Args {
		version = max(version, changedIn(arg))
	}
	return version
}

// hasLength reports whether t is CHAR(n) or VARCHAR(n), or an array of those.
func hasLength(t types.Type) bool { return t.Len != 0 && (t.Kind.IsString() || t.Elem.IsString()) }

// has reports whether test is true of a node of e, which may be nil.
func (e *Expr) has(test func(*Expr) bool) bool {
	return e != nil && (test(e) || slices.ContainsFunc(e.Args, func(arg *Expr) bool { return arg.has(test) }))
}

// isMutable reports whether a node depends on the clock, the time zone or chance.
func isMutable(e *Expr) bool {
	zones := 0 // the number of arguments with a time zone
	for _, arg := range e.Args {
		if hasZone(arg.Type) {
			zones++
		}
	}
	if e.Op != Call {
		return e.IsVolatile() || e.Op == Cast && (zones > 0) != hasZone(e.Type)
	}
	switch e.Source.Name {
	case "timezone", "pi", "make_interval":
		return false
	case "age":
		return len(e.Args) == 1
	case "to_timestamp":
		return len(e.Args) == 2
	case "current_timestamp", "localtimestamp", "localtime", "current_setting":
		return true
	}
	isDifference := e.Source.Op == parse.Sub && zones == 2
	return len(e.Args) == 0 || zones > 0 && !isDifference
}

// usesOutputFormat reports whether a node converts to or from a text that, in PostgreSQL, a setting or
// the label of an enum can change.
func usesOutputFormat(e *Expr) bool {
	if e.Op == Call {
		return e.Func.UsesOutputFormat
	} else if e.Op != Cast {
		return false
	}
	from, to := e.Args[0].Type.Kind, e.Type.Kind
	if from == types.Array && to == types.Array {
		from, to = e.Args[0].Type.Elem, e.Type.Elem
	}
	varies := []types.Kind{types.Date, types.Timestamp, types.Interval, types.Enum, types.Array}
	return to.IsString() && slices.Contains(varies, from) ||
		from.IsString() && (slices.Contains(varies, to) || to == types.Time)
}

// arbiters returns the unique indexes on which a duplicate triggers ON CONFLICT: those that match
// its target, or all of them if it has none.
func (b *binder) arbiters(clause *parse.OnConflict, t *schema.Table, table *source) []*schema.Index {
	rules := newRuleBinder(t, b.env.Postgres)
	var want IndexRule
	target := parse.TargetOf(clause)
	if target != nil {
		s := rowScope(t, "ON CONFLICT")
		s.sources[0].name, s.sources[0].schema = table.name, table.schema
		typed := newRuleBinder(t, b.env.Postgres)
		typed.env.Zone, typed.enums, typed.Params = b.env.Zone, b.enums, b.Params
		must(t.Resolve(clause.Columns...))
		for _, e := range target.Elements {
			want.Values = append(want.Values, typed.expr(e.Expr, s))
		}
		want.Where = typed.condition(target.Where.Expr, s, "WHERE")
	}
	matching := slices.DeleteFunc(t.AllIndexes(), func(i *schema.Index) bool {
		allowsDuplicates := !i.Unique && i.Deferral == parse.NotDeferrable
		isRowNumber, isConstraint := i == &t.Key && !t.HasKey(), i == &t.Key || i.Constraint
		switch {
		case allowsDuplicates, isRowNumber:
			return true
		case clause.Constraint.Is != "":
			return t.NameOf(i) != clause.Constraint.Is || !isConstraint
		}
		return target != nil && !want.infers(rules.indexRule(t, i))
	})
	switch {
	case slices.ContainsFunc(matching, func(i *schema.Index) bool { return !i.Unique }):
		fail(sqlerr.NotInPrerequisite, parse.Pos{}, "ON CONFLICT cannot use a deferrable constraint")
	case len(matching) > 0:
	case target != nil &&
		slices.ContainsFunc(t.AllIndexes(), func(i *schema.Index) bool {
			return i.Unique && i.Where.Expr != nil && want.mayInfer(rules.indexRule(t, i))
		}):
		panic(sqlerr.Unsupported("ON CONFLICT with a predicate other than that of the index").
			Advise("Repeat the WHERE of the index."))
	case t.HasRule(clause.Constraint.Is):
		fail(sqlerr.WrongObjectType, clause.Constraint.Pos, "ON CONFLICT needs a constraint with an index")
	case clause.Constraint.Is != "":
		fail(sqlerr.UndefinedObject, clause.Constraint.Pos, "%s has no unique constraint %s",
			schema.FormatTable(t), schema.FormatName(clause.Constraint.Is))
	case target != nil:
		list := target.Elements[0].Name.Is
		for _, e := range target.Elements[1:] {
			list += ", " + e.Name.Is
		}
		fail(sqlerr.InvalidColumnRef, target.Elements[0].Expr.Pos, "%s has no unique constraint on (%s)",
			schema.FormatTable(t), list)
	}
	return matching
}

// infers reports whether the target of ON CONFLICT selects an index: it has the same values in any
// order, and each term of the index's predicate.
func (target IndexRule) infers(index IndexRule) bool {
	return hasAll(target.Values, index.Values) && hasAll(index.Values, target.Values) &&
		hasAll(Terms(nil, target.Where), Terms(nil, index.Where))
}

// mayInfer reports whether the predicate of the target can imply that of an index with the same values:
// each term of that is on a column which the target's reads.
func (target IndexRule) mayInfer(index IndexRule) bool {
	var sharesColumn func(e *Expr) bool
	sharesColumn = func(e *Expr) bool {
		return e.Op == Slot && target.Where.Reads(Range{e.Slot, e.Slot + 1}) || slices.ContainsFunc(e.Args, sharesColumn)
	}
	return target.infers(IndexRule{Values: index.Values}) &&
		!slices.ContainsFunc(Terms(nil, index.Where), func(e *Expr) bool { return !sharesColumn(e) })
}

func hasAll(list, wanted []*Expr) bool {
	return !slices.ContainsFunc(wanted, func(w *Expr) bool {
		return !slices.ContainsFunc(list, func(e *Expr) bool { return equal(normalize(e), normalize(w)) })
	})
}

// normalize returns one form for the ways in which people and pg_dump write a condition.
func normalize(e *Expr) *Expr {
	n := *bare(e)
	if n.Op == Cast && n.Type.Kind.Class() == types.Int && n.Args[0].Type.Kind.Class() == types.Int {
		return normalize(n.Args[0]) // it changes no value that it accepts
	}
	n.Args = slices.Clone(n.Args)
	for i, arg := range n.Args {
		n.Args[i] = normalize(arg)
	}
	if n.Op == Any && n.Cmp == parse.Eq && n.Args[1].Op == MakeArray {
		n = Expr{Op: In, Args: append(n.Args[:1], n.Args[1].Args...)}
	}
	if n.Op == In && len(n.Args) == 2 {
		n.Op, n.Cmp = Compare, parse.Eq
	}
	if n.Op == Compare && n.Args[0].Op == Const {
		slices.Reverse(n.Args)
		n.Cmp = cmp.Or(Mirrored[n.Cmp], n.Cmp)
	}
	if n.Op != Compare || n.Cmp != parse.Eq {
		return &n
	}
	if c := n.Args[1]; c.Op == Const && c.Value.IsTrue() && c.Type == boolean {
		return n.Args[0]
	} else if c.Op == Const && c.Value == types.OfBool(false) {
		return &Expr{Op: Not, Args: n.Args[:1]}
	}
	return &n
}

// Terms appends the operands of the top-level ANDs of e, which may be nil, to terms.
func Terms(terms []*Expr, e *Expr) []*Expr {
	switch {
	case e == nil:
		return terms
	case e.Op == And:
		return Terms(Terms(terms, e.Args[0]), e.Args[1])
	}
	return append(terms, e)
}
