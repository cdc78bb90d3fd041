package bind

import (
	"slices"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file binds nextval, setval, currval and lastval.
//
// PostgreSQL takes an INSERT through one row at a time, from its source over its defaults to
// RETURNING. The executor finishes each of those stages for all rows first. The difference shows if
// a statement uses one sequence in several places, so such a call is either rewritten or refused.

// sequenceUse lists the uses of sequences that have been bound so far.
type sequenceUse struct {
	draws []*Expr // NextValue, and Default of a column with a sequence
	reads []*Expr // LastValue
}

func (b *binder) setval(e *parse.Expr, s *scope) *Expr {
	args := append(b.exprs(e.List[1:], s), b.constant(types.OfBool(true), boolean, e))
	result := b.sequenceCall(e, s)
	result.Op, result.Args = SetValue, append([]*Expr{b.require(args[0], bigint, types.Implicit,
		"setval"),
		b.require(args[1], boolean, types.Implicit, "setval")}, result.Args...)
	return result
}

// sequenceCall binds nextval, currval or lastval, and the sequence of setval.
func (b *binder) sequenceCall(e *parse.Expr, s *scope) *Expr {
	result := b.node(LastValue, bigint, e)
	b.markVolatile(result)
	b.IsPrivate = true
	switch e.Name {
	case "nextval":
		result.Op, b.sequences.draws = NextValue, append(b.sequences.draws, result)
	case "currval", "lastval":
		b.sequences.reads = append(b.sequences.reads, result)
	}
	if e.Name == "lastval" {
		return result
	}
	name := withoutCasts(e.List[0])
	if name.Op != parse.Literal || name.Value.IsNull() || b.catalog == nil {
		result.Args = []*Expr{b.require(b.displayed(b.expr(name, s)), text, types.Implicit, e.Name)}
		return result
	}
	sequence := schema.ParseName(name.Value.S)
	result.Table, result.Slot = b.catalog.SequenceOwner(sequence)
	if result.Table == nil {
		panic(schema.NoRelation("sequence", sequence).At(name.Pos))
	}
	b.uses(parse.Name{Is: result.Table.Name, Schema: parse.StoredName}, result.Table)
	return result
}

// withoutCasts returns the 's' of 's'::text::regclass.
func withoutCasts(e *parse.Expr) *parse.Expr {
	switch {
	case e.Op == parse.Cast && e.L.Op == parse.Literal:
		return e.L
	case e.Op == parse.Call && e.Name == "regclass" && len(e.List) == 1:
		if name := withoutCasts(e.List[0]); name.Op == parse.Literal || name.Op == parse.Param {
			return name
		}
	}
	return e
}

// observes reports whether a call of currval or lastval sees the values drawn for a column.
func observes(read *Expr, t *schema.Table, c int) bool {
	return read.Table == nil || t == nil || read.Table.Name == t.Name && read.Slot == c
}

// drawnFor returns the last of the columns that an INSERT omits whose sequence read observes, or -1.
func drawnFor(w *Write, read *Expr) int {
	for c, col := range slices.Backward(w.Table.Columns) {
		if col.Sequence != nil && !col.Hidden && !slices.Contains(w.Columns, c) &&
			observes(read, w.Table, c) {
			return c
		}
	}
	return -1
}

// drawnInto returns the column to which each row of a write assigns the only value that it draws
// from the sequence that read observes, or -1. isDrawn reports whether the statement draws any.
func (u *sequenceUse) drawnInto(w *Write, read *Expr) (column int, isDrawn bool) {
	draws := map[*Expr]bool{}
	for _, e := range u.draws {
		if observes(read, e.Table, e.Slot) {
			draws[e] = true
		}
	}
	rows := [][]*Expr{w.Set}
	if w.Kind == parse.Insert && w.Source.From != nil && w.Source.From.Values != nil {
		rows = w.Source.From.Values
	}
	for i := 0; len(draws) == len(rows) && i < len(rows[0]); i++ {
		hasOtherValue := slices.ContainsFunc(rows, func(row []*Expr) bool {
			return !draws[row[i]] && (row[i].Op != Cast || !draws[row[i].Args[0]])
		})
		if !hasOtherValue && w.Table.Columns[w.Columns[i]].Type == types.Int {
			return w.Columns[i], true
		}
	}
	return -1, len(draws) > 0
}

func rejectUse(call *Expr) {
	panic(sqlerr.Unsupported(call.Source.Name + " here, in a statement that draws several values").
		At(call.Pos()).Advise("Write one row at a time, or use the column in RETURNING."))
}

func insertsOneRow(st *parse.Statement) bool { return st.Kind == parse.Insert && len(st.Rows) == 1 }

// since returns the uses that have been added to an earlier state.
func (u *sequenceUse) since(earlier sequenceUse) sequenceUse {
	return sequenceUse{u.draws[len(earlier.draws):], u.reads[len(earlier.reads):]}
}

// orderAssignments sorts the new values of a row by their columns if they use sequences, because
// PostgreSQL computes them in that order.
func orderAssignments(columns []int, values []*Expr, used sequenceUse) {
	isCall := func(e *Expr) bool { return e.Op == NextValue }
	if len(used.reads) == 0 && !slices.ContainsFunc(used.draws, isCall) {
		return
	}
	given, unsorted := slices.Clone(columns), slices.Clone(values)
	slices.Sort(columns)
	for i, c := range columns {
		values[i] = unsorted[slices.Index(given, c)]
	}
}

// orderDraws handles the sequences that the source of an INSERT uses. If one is also that of an
// omitted column, a single row gets DEFAULT for those columns, in their order.
func (b *binder) orderDraws(st *parse.Statement, w *Write, earlier sequenceUse) {
	used := b.sequences.since(earlier)
	if len(used.draws)+len(used.reads) == 0 {
		return
	}
	shared := slices.DeleteFunc(slices.Concat(used.reads, used.draws), func(e *Expr) bool {
		return drawnFor(w, e) < 0
	})
	if !insertsOneRow(st) {
		if len(shared) > 0 {
			rejectUse(shared[0])
		}
		return
	}
	row := &w.Source.From.Values[0]
	if len(shared) > 0 {
		for c, col := range w.Table.Columns {
			if col.Sequence != nil && !col.Hidden && !slices.Contains(w.Columns, c) {
				w.Columns, *row = append(w.Columns, c), append(*row, b.value(nil, w.Table, c, nil))
			}
		}
		w.Source = valuesQuery(b.allocate(len(*row)), [][]*Expr{*row})
	}
	orderAssignments(w.Columns, *row, b.sequences.since(earlier))
}

// resolveReturnedReads handles the calls of currval and lastval in RETURNING. If the value was
// drawn for a column of the row, the call reads that column.
func (b *binder) resolveReturnedReads(st *parse.Statement, w *Write, earlier sequenceUse) {
	for _, read := range b.sequences.reads[len(earlier.reads):] {
		c, isDrawn := earlier.drawnInto(w, read)
		if st.Kind == parse.Insert && drawnFor(w, read) >= 0 {
			c = drawnFor(w, read)
		}
		switch {
		case insertsOneRow(st):
		case c >= 0 && (w.Conflict == nil || w.Conflict.Set == nil):
			read.Op, read.Slot, read.Table = Slot, w.Row.Lo+c, nil
		case c >= 0 || isDrawn:
			rejectUse(read)
		}
	}
}
