package schema

import (
	"slices"

	"conclave/sql/parse"
	"conclave/sql/types"
)

// The sequence of a SERIAL or identity column is part of its table's descriptor, and is the column's
// default. Once it must exist apart from that default, it is detached: it becomes an object of its own,
// with the same name and the same counter.
//
//	t          CREATE TABLE t (id INT NOT NULL DEFAULT nextval('public.t_id_seq') * 10)
//	t_id_seq   CREATE SEQUENCE t_id_seq AS INT START 1 ... COUNTER 't#/id' OWNED BY t.id WHILE USED

// Detached returns the sequence of a column as an unsealed object, which that column owns.
func Detached(t *Table, col *Column) *Table {
	s := *col.Sequence
	s.Identity = ""
	s.Name = ""
	s.Counter = t.CounterOf(col)
	parse.SetSequenceKind(&s, 0)
	value := NewColumn("value", SequenceType(col))
	value.Sequence = &s
	return &Table{
		Name: t.Prefix + t.SequenceName(col), Prefix: t.Prefix, Class: parse.ClassSequence,
		Columns: []Column{value}, Owner: Owner{t.Name, col.Name}, lifetime: parse.WhileUsed,
	}
}

// LifetimeOf returns the lifetime of a sequence that is an object.
func LifetimeOf(sequence *Table) parse.Lifetime { return sequence.lifetime }

// SetLifetime changes the lifetime of an unsealed sequence.
func SetLifetime(sequence *Table, l parse.Lifetime) { sequence.lifetime = l }

// SequencesOf returns the names of the sequences that find selects in the defaults and checks of t. find
// is SequencesIn or SequencesMentionedIn.
func SequencesOf(t *Table, find func(*parse.Expr) []*parse.Expr) (names []parse.Name) {
	add := func(e *parse.Expr) {
		for _, l := range find(e) {
			names = append(names, ParseName(l.Value.S))
		}
	}
	for i := range t.Columns {
		add(t.Columns[i].DefaultExpr)
	}
	for _, check := range t.Checks {
		add(check.Expr)
	}
	return names
}

// SequencesMentionedIn is SequencesIn with the names that are looked up only when a call runs: those that
// are cast to text, and those of currval and setval.
func SequencesMentionedIn(e *parse.Expr) (literals []*parse.Expr) {
	for _, call := range FindAll(e, func(e *parse.Expr) bool { return e.Op == parse.Call && len(e.List) > 0 }) {
		if l := quotedName(call.List[0]); l != nil && slices.Contains(sequenceFunctions, call.Name) {
			literals = append(literals, l)
		}
	}
	return literals
}

var sequenceFunctions = []string{"nextval", "currval", "setval"}

// quotedName returns the 's' of 's'::text::regclass, or nil if e is more than a literal and casts.
func quotedName(e *parse.Expr) *parse.Expr {
	switch {
	case e.Op == parse.Literal:
		return e
	case e.Op == parse.Cast:
		return quotedName(e.L)
	case e.Op == parse.Call && e.Name == "regclass" && len(e.List) == 1:
		return quotedName(e.List[0])
	}
	return nil
}

// PlainDraw returns the name of the sequence if e, which may be nil, is only a call of nextval. The call
// may be cast to an integer type.
func PlainDraw(e *parse.Expr) (name parse.Name, isPlain bool) {
	if e != nil && e.Op == parse.Cast && e.To.Type.Kind.Class() == types.Int {
		e = e.L
	}
	isNextval := e != nil && e.Op == parse.Call && e.Name == "nextval"
	if !isNextval || len(e.List) != 1 || quotedName(e.List[0]) == nil {
		return name, false
	}
	return ParseName(quotedName(e.List[0]).Value.S), true
}

// SetDrawAsDefault replaces the sequence of a column with a default that draws from the named one.
func SetDrawAsDefault(col *Column, qualified string) {
	col.Sequence = nil
	col.DefaultText = "nextval(" + literal(qualified) + ")"
	col.DefaultExpr = parse.StoredExpr(col.DefaultText)
}
