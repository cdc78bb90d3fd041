package bind

import (
	"cmp"
	"slices"

	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// This file binds INSERT, UPDATE and DELETE. Each becomes a Write, whose Source query produces the
// rows to insert or change.

// write binds an INSERT, UPDATE or DELETE as the query q, whose select list is RETURNING.
func (b *binder) write(st *parse.Statement, q *Query, s *scope) {
	t := b.table(st.Table)
	w := &Write{Kind: st.Kind, Table: t, Row: b.allocate(len(t.Columns)),
		Returns: st.Returning != nil}
	target := &Relation{Range: w.Row, Name: cmp.Or(st.Alias.Is, t.LocalName()), Table: t}
	s.add(source{name: target.Name, columns: t.Columns, base: target.Lo, relation: target,
		schema: schemaOf(target, "", st.Alias)}, st.Table.Pos)
	if st.Kind == parse.Insert {
		b.insert(st, w, s)
	} else {
		w.Source = &Query{Range: w.Row, Lock: &Lock{Tables: []*Relation{target}, ForWrite: true}}
		w.Source.From = b.from(target, st.From, s)
		s.clause = "WHERE"
		w.Source.Where = b.condition(st.Where, s, "WHERE")
		w.Source.Hi, s.clause = w.Source.From.Hi, "SET"
		w.Columns, w.Set = b.assignments(st.Items, t, s)
		// An UPDATE that assigns no primary key column locks like FOR NO KEY UPDATE.
		w.Source.Lock.NoKey = st.Kind == parse.Update && !schema.Overlap(w.Columns, t.Key.Columns)
		w.Source.Lock.NewKey = newKey(w)
		w.Source.Lock.Assigned = w.Columns
	}
	q.From, s.clause = &Relation{Range: Range{w.Row.Lo, b.Slots}, Write: w}, "RETURNING"
	earlier := b.sequences
	b.selectList(st.Returning, q, s)
	b.resolveReturnedReads(st, w, earlier)
}

// newKey returns Lock.NewKey for a write.
func newKey(w *Write) (key []KeyValue) {
	for i, c := range w.Columns {
		if !slices.Contains(w.Table.Key.Columns, c) {
			continue
		}
		if !isRepeatable(w.Set[i]) {
			return nil
		}
		key = append(key, KeyValue{w.Row.Lo + c, w.Set[i]})
	}
	return key
}

// isRepeatable reports whether e can be evaluated twice with the same result and without a read.
func isRepeatable(e *Expr) bool {
	return e.Query == nil && e.Table == nil && !e.IsVolatile() &&
		!slices.ContainsFunc(e.Args, func(arg *Expr) bool { return !isRepeatable(arg) })
}

// value binds the new value of a column. e is nil for DEFAULT.
func (b *binder) value(e *parse.Expr, t *schema.Table, c int, s *scope) *Expr {
	if e != nil {
		value := b.assign(b.expr(e, s), &t.Columns[c])
		// A constant under a cast is one that could not be converted. PostgreSQL reports that even
		// if no row is written.
		if value.Op == Cast && value.Args[0].Op == Const && b.env.Postgres {
			if _, err := builtin.Cast(b.env, value.Args[0].Value, value.Type, value.Explicit); err != nil {
				panic(evaluationError{err.At(value.Pos())})
			}
		}
		return value
	}
	value := b.node(Default, t.Columns[c].Decl, nil)
	value.Table, value.Slot = t, c
	if t.Columns[c].Sequence != nil {
		b.sequences.draws = append(b.sequences.draws, value)
	}
	return value
}

// rejectGenerated fails if a statement must not give the column a value.
func rejectGenerated(col *schema.Column) {
	if col.Sequence != nil && col.Sequence.Identity == "ALWAYS" {
		panic(sqlerr.New(sqlerr.GeneratedAlways, "%s is GENERATED ALWAYS, so it takes only DEFAULT",
			schema.FormatName(col.Name)).Advise("INSERT can use OVERRIDING SYSTEM VALUE."))
	}
}

func (b *binder) assignments(items []parse.Item, t *schema.Table, s *scope) (columns []int,
	values []*Expr) {
	earlier := b.sequences
	for _, item := range items {
		c := must(t.Resolve(item.Name))[0]
		if item.Expr != nil {
			rejectGenerated(&t.Columns[c])
		}
		columns, values = append(columns, c), append(values, b.value(item.Expr, t, c, s))
	}
	orderAssignments(columns, values, b.sequences.since(earlier))
	return columns, values
}

func (b *binder) insert(st *parse.Statement, w *Write, s *scope) {
	t := w.Table
	w.Columns = must(t.Resolve(st.Columns...))
	if st.Columns == nil {
		w.Columns = t.Visible()
	}
	// fit checks that n values suit the columns. Without a column list, the last columns can be
	// left out.
	fit := func(n int) {
		if n > len(w.Columns) || n < len(st.Columns) {
			err := sqlerr.New(sqlerr.SyntaxError, "%s has %s, but %d values were given",
				schema.FormatTable(t), phrase.Count(len(w.Columns), "column"), n).At(st.Table.Pos)
			sqlerr.WithWireMessage(err, "each row needs one value for each column: %d, not %d", len(w.Columns), n)
			panic(schema.Suggest(sqlerr.WithPosition(err, firstUnpaired(st, w, n)), "", t.ColumnNames()))
		}
		w.Columns = w.Columns[:n]
	}
	earlier := b.sequences
	if st.Query != nil {
		w.Source = b.statement(parse.WithoutParentheses(st.Query), s.parent)
		fit(len(w.Source.Columns))
		columns := make([]schema.Column, len(w.Columns))
		for i, c := range w.Columns {
			columns[i] = t.Columns[c]
			if !st.Overriding {
				rejectGenerated(&columns[i])
			}
		}
		w.Source = b.convertQuery(w.Source, columns, types.Assignment)
	} else {
		fit(len(st.Rows[0]))
		w.Source = b.insertedValues(st, w, &scope{parent: s.parent, clause: "VALUES"})
	}
	b.orderDraws(st, w, earlier)
	if st.Conflict != nil {
		w.Conflict = b.conflict(st.Conflict, t, s.forClause("ON CONFLICT"))
	}
}

// firstUnpaired returns the position of an INSERT's first column without a value, or of its first
// value without a column.
func firstUnpaired(st *parse.Statement, w *Write, numValues int) parse.Pos {
	numColumns := len(w.Columns)
	switch {
	case numValues < numColumns:
		return st.Columns[numValues].Pos
	case st.Query != nil:
		return w.Source.Outputs[numColumns].Pos()
	case st.Rows[0][numColumns] != nil:
		return st.Rows[0][numColumns].Pos
	}
	// The value is DEFAULT, which has no node.
	return st.Table.Pos
}

// insertedValues binds the VALUES of an INSERT as a query, in the types of the columns.
func (b *binder) insertedValues(st *parse.Statement, w *Write, s *scope) *Query {
	n := len(w.Columns)
	slots, rows := b.allocate(n), make([][]*Expr, len(st.Rows))
	requireEvenRows(st)
	all := make([]*Expr, 0, n*len(st.Rows))
	for i, row := range st.Rows {
		for k, e := range row {
			if e != nil && !st.Overriding {
				rejectGenerated(&w.Table.Columns[w.Columns[k]])
			}
			all = append(all, b.value(e, w.Table, w.Columns[k], s))
		}
		rows[i] = all[i*n : (i+1)*n]
	}
	return valuesQuery(slots, rows)
}

// requireEvenRows rejects an INSERT whose rows differ in length. For a client of the server, the
// parser has not compared them, because the first row may be the one that does not suit the table.
func requireEvenRows(st *parse.Statement) {
	firstLen := len(st.Rows[0])
	for _, row := range st.Rows {
		if len(row) == firstLen {
			continue
		}
		err := sqlerr.New(sqlerr.SyntaxError, "%s", parse.DescribeUnevenRows(firstLen, len(row)))
		// DEFAULT has no node, and so no position.
		if i := slices.IndexFunc(row, func(e *parse.Expr) bool { return e != nil }); i >= 0 {
			err = sqlerr.WithPosition(err, row[i].Pos)
		}
		panic(err)
	}
}

// valuesQuery returns a query that puts each of some rows into the slots.
func valuesQuery(slots Range, rows [][]*Expr) *Query {
	q := &Query{Range: slots, From: &Relation{Range: slots, Values: rows},
		Out: make([]int, slots.Hi-slots.Lo)}
	for i := range q.Out {
		q.Out[i] = slots.Lo + i
	}
	return q
}

// conflict binds ON CONFLICT.
func (b *binder) conflict(clause *parse.OnConflict, t *schema.Table, s *scope) *Conflict {
	c := &Conflict{Excluded: b.allocate(len(t.Columns))}
	c.Arbiters = b.arbiters(clause, t, &s.sources[0])
	s.sources = append(slices.Clip(s.sources),
		source{name: "excluded", columns: t.Columns, base: c.Excluded.Lo})
	c.Columns, c.Set = b.assignments(clause.Set, t, s)
	c.Where = b.condition(clause.Where, s, "WHERE")
	return c
}
