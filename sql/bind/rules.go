package bind

import (
	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file binds the expressions of a table's definition.

// Rules holds the bound defaults and CHECK constraints of a table. They expect the row's columns in
// the slots from 0 on.
type Rules struct {
	Defaults []*Expr // nil for a column without one
	Checks   []*Expr
	Indexes  map[string]IndexRule // of the partial indexes, and those with expressions
}

// compiledRules is the value of Table.Compiled. The dialects differ in the types of literals and
// casts, and so in what overflows.
type compiledRules struct{ conclave, postgres *Rules }

// RulesOf returns the rules of a table in a dialect. If the postgres dialect rejects those of a
// table that was made in conclave's, they keep the meaning that they have there.
func RulesOf(t *schema.Table, postgres bool) (*Rules, *sqlerr.Error) {
	compiled, _ := t.Compiled.(compiledRules)
	rules := &compiled.conclave
	if postgres {
		rules = &compiled.postgres
	}
	var err *sqlerr.Error
	if *rules == nil {
		*rules, err = BindRules(t, postgres)
		if err != nil && postgres {
			*rules, err = BindRules(t, false)
		}
		t.Compiled = compiled
	}
	return *rules, err
}

// BindRules binds the rules of a table anew.
func BindRules(t *schema.Table, postgres bool) (_ *Rules, err *sqlerr.Error) {
	defer catch(&err)
	b := newRuleBinder(t, postgres)
	rules := &Rules{Defaults: make([]*Expr, len(t.Columns)), Indexes: map[string]IndexRule{}}
	for _, i := range t.AllIndexes() {
		if i.Unique && i.IsComputed() || i.HasExpression() {
			rules.Indexes[i.Name] = b.indexRule(t, i)
		} else if i.IsComputed() { // conclave's dialect stores such a predicate unchecked
			rules.Indexes[i.Name], _ = BindIndex(t, i, postgres)
		}
	}
	for c := range t.Columns {
		if col := &t.Columns[c]; col.DefaultExpr != nil {
			rules.Defaults[c] = b.rule(col.DefaultExpr, t, col)
		}
	}
	for _, check := range t.Checks {
		rules.Checks = append(rules.Checks, b.rule(check.Expr, t, nil))
	}
	return rules, nil
}

func newRuleBinder(t *schema.Table, postgres bool) *binder {
	return &binder{env: &builtin.Env{Postgres: postgres}, columns: t.Columns}
}

// rule binds the default of col or, if that is nil, a condition on the rows of t.
func (b *binder) rule(e *parse.Expr, t *schema.Table, col *schema.Column) *Expr {
	if col != nil {
		return b.require(b.expr(e, &scope{clause: "DEFAULT"}), col.Decl, types.Assignment, col.Name)
	}
	return b.condition(e, rowScope(t, "CHECK"), "CHECK")
}

// Literals binds e in the place of s, an expression of t, and returns its quoted literals with their
// types. enums is nil unless the expression is new.
func Literals(e *parse.Expr, s schema.Stored, t *schema.Table, env *builtin.Env,
	enums Catalog) (_ []*Expr, err *sqlerr.Error) {
	defer catch(&err)
	b := newRuleBinder(t, env.Postgres)
	b.env.Zone, b.enums = env.Zone, enums
	b.stored(e, s, t)
	return b.literals, nil
}

// stored binds e in the place of s, an expression of t.
func (b *binder) stored(e *parse.Expr, s schema.Stored, t *schema.Table) *Expr {
	switch {
	case s.IsElement:
		return b.expr(e, rowScope(t, "an index"))
	case s.Index != nil:
		return b.condition(e, rowScope(t, "an index"), "WHERE")
	}
	return b.rule(e, t, s.Column)
}

// ImplicitTypes binds e as Literals does. It returns the literals and columns to which their context
// gives a type, with that type. The conversion of a default to its column counts only if the default is
// a quoted literal.
func ImplicitTypes(e *parse.Expr, s schema.Stored, t *schema.Table,
	postgres bool) (found map[*parse.Expr]types.Type, err *sqlerr.Error) {
	defer catch(&err)
	b, found := newRuleBinder(t, postgres), map[*parse.Expr]types.Type{}
	if s.Column == nil || e.Op == parse.Literal && e.Value.Type == types.Text {
		addImplicitTypes(found, b.stored(e, s, t), &Expr{})
	} else {
		addImplicitTypes(found, b.expr(e, &scope{clause: "DEFAULT"}), &Expr{})
	}
	for _, cast := range schema.FindAll(e, func(e *parse.Expr) bool { return e.Op == parse.Cast }) {
		delete(found, cast.L)
	}
	return found, nil
}

func addImplicitTypes(found map[*parse.Expr]types.Type, e, parent *Expr) {
	from, t := e.Source, e.Type.Base()
	switch {
	case from == nil || t.Kind == types.Null:
	case from.Op == parse.Literal:
		isQuoted := from.Value.Type == types.Text
		isConverted := from.Value.Type != t.Kind.Class() && !from.Value.IsNull()
		if (isQuoted || isConverted) && !mayBeAddedByParser(e, parent) {
			found[from] = t
		}
		return
	case from.IsColumn() && e.Op == Cast:
		found[from] = t
	case from.IsColumn() && t.Kind == types.Varchar: // PostgreSQL has its operators only for text
		found[from] = text
	}
	for _, arg := range e.Args {
		addImplicitTypes(found, arg, e)
	}
}

// mayBeAddedByParser reports whether a literal may have no token of its own, as the field of extract and the
// zero that stands for the sign +.
func mayBeAddedByParser(literal, parent *Expr) bool {
	isAtParent := parent.Source != nil && parent.Source != literal.Source && parent.Pos() == literal.Pos()
	return parent.Op == Call && literal.Type == text || isAtParent && literal.Source.Value == types.OfInt(0)
}

// Conversion binds e as a value for the column to, or for a parameter. If t is not nil, e can use
// the columns of t, whose row starts at slot 0.
func Conversion(e *parse.Expr, t *schema.Table, to *schema.Column, env *builtin.Env,
	enums Catalog) (_ *Expr, err *sqlerr.Error) {
	defer catch(&err)
	b, s := &binder{env: env, enums: enums}, new(scope)
	if t != nil {
		s = rowScope(t, "")
	}
	return b.require(b.expr(e, s), to.Decl, types.Assignment, to.Name), nil
}

// CheckDefault fails unless the default of a column can be assigned to its new type. USING does not
// apply to the default.
func CheckDefault(t *schema.Table, col *schema.Column, to types.Type) (err *sqlerr.Error) {
	defer catch(&err)
	from := bigint // of a sequence
	if e := col.DefaultExpr; e != nil && (e.Op != parse.Literal || !e.Value.IsNull()) {
		from = newRuleBinder(t, true).expr(e, &scope{clause: "DEFAULT"}).Type
	} else if col.Sequence == nil || col.Sequence.Identity != "" {
		return nil
	}
	if from.Kind == types.Null {
		from = col.Decl
	}
	if types.CoercionOf(from, to) > types.Assignment {
		return sqlerr.New(sqlerr.DatatypeMismatch, "the default of %s cannot be cast automatically to %s",
			schema.FormatName(col.Name), to).Advise("DROP the DEFAULT first, and SET it afterwards.")
	}
	return nil
}
