package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/types"
	"conclave/util/text/linear"
)

// EXPLAIN walks the plan and lists the key operations that it would run. Where a key depends on the
// rows found, it shows a template with placeholders, such as accounts/<name>. A span is an interval
// of keys, and a range is a shard of the cluster. explain_text.go formats the result.

// unknownLimit is the limit of a scan in EXPLAIN, if it depends on rows.
const unknownLimit = -1

// plannedOp is an operation that a statement would run.
type plannedOp struct {
	op     engine.Op
	ranges []int // the indexes in Cluster.Ranges of those that can contain its key
	perRow bool  // it runs once per matching row
}

func (p *plannedOp) writes() bool { return operation.Of(p.op.Kind).Writes() }

// explainer builds the output of EXPLAIN. It borrows the Executor to evaluate constants and spans.
type explainer struct {
	exec       *Executor
	planned    []plannedOp
	sentences  []string
	clientWork []string // what the client does with the rows
	scans      map[*bind.Relation]*explainedScan
	// locks is the locking clause in effect.
	locks parse.Locking
	text  strings.Builder
	// pieces holds the parts of text, if that ends in a tree.
	pieces linear.Pieces
}

// explainedScan is a scan with its spans, as far as they are known without reading.
type explainedScan struct {
	*scan
	isTemplate bool
}

func (s *explainedScan) isReverse() bool { return s.Order != nil && s.Order.IsReverse }

// explainPlan ends the run with the output of EXPLAIN for a query or a write.
func explainPlan(r *Executor) {
	x := &explainer{exec: r}
	x.walkPlan()
	if len(x.sentences) == 0 {
		x.exec.ddl = &definer{notices: []string{"the statement names no table"}}
	}
	x.end()
}

func (x *explainer) walkPlan() {
	x.scans = map[*bind.Relation]*explainedScan{}
	p := &x.exec.plan
	for id, n := range p.Subplans {
		x.walk(n, nil)
		if id < len(p.Subqueries) && p.SemiJoins[p.Subqueries[id]] != nil {
			x.describeSemiJoin(p.SemiJoins[p.Subqueries[id]])
		}
	}
	x.walk(x.exec.plan.Root, nil)
}

// end stores the output in the run's Answer. A prepared statement also gets it as rows.
func (x *explainer) end() {
	if x.exec.halted {
		return
	}
	if x.exec.ddl != nil && len(x.sentences) == 0 {
		x.text.WriteString("No key is read or written: " +
			append(x.exec.ddl.notices, "the statement changes none")[0] + ".")
	} else {
		x.render()
	}
	*x.exec.Answer, x.exec.step = Answer{Text: strings.TrimRight(x.text.String(), "\n"), Tag: "EXPLAIN"}, nil
	x.exec.Answer.Pieces = x.pieces
	if x.exec.Call != nil {
		x.exec.Columns = PlanColumns
		for line := range strings.SplitSeq(x.exec.Text, "\n") {
			x.exec.Rows = append(x.exec.Rows, types.Row{types.OfText(line)})
		}
	}
}

// addClientWork records a verb for the sentence "The client filters and sorts the rows."
func (x *explainer) addClientWork(action string) {
	if !slices.Contains(x.clientWork, action) {
		x.clientWork = append(x.clientWork, action)
	}
}

// walk adds the operations of a node. lockNode is the lock that applies to its scan, or nil.
func (x *explainer) walk(n plan.Node, lockNode *plan.Lock) {
	switch n := n.(type) {
	case *plan.Scan:
		x.addScan(n, lockNode)
	case *plan.Filter:
		x.walk(n.Input, lockNode)
	case *plan.Project:
		x.walk(n.Input, lockNode)
	case *plan.Expand:
		x.walk(n.Input, lockNode)
	case *plan.Limit:
		x.walk(n.Input, lockNode)
	case *plan.Group:
		if n.Fallback != nil {
			x.walk(n.Fallback, lockNode)
		} else {
			x.walk(n.Input, lockNode)
		}
		x.addClientWork("aggregates")
	case *plan.Sort:
		x.walk(n.Input, lockNode)
		x.addClientWork("sorts")
	case *plan.Extremes:
		x.walk(n.Whole, lockNode)
	case *plan.Distinct:
		x.walk(n.Input, lockNode)
		x.addClientWork("deduplicates")
	case *plan.SetOp:
		x.walk(n.Inputs[0], nil)
		x.walk(n.Inputs[1], nil)
		x.addClientWork("combines")
	case *plan.Join:
		x.addJoin(n)
	case *plan.Lock:
		x.walk(n.Input, n)
		x.addLocks(n)
	case *plan.Write:
		x.walk(n.Input, nil)
		if n.Kind == parse.Insert {
			x.addInsert(n)
		} else {
			x.addUpdate(n.Write)
		}
	}
}

func (x *explainer) describeSemiJoin(n *plan.SemiJoin) {
	outerRows := "several"
	if n.HasLookups {
		outerRows = "many"
	}
	x.addSentence("For %s outer rows, the table is read into a hash table instead (a semi-join).", outerRows)
}

func (x *explainer) addJoin(n *plan.Join) {
	switch x.walk(n.Left, nil); {
	case n.Lookup != nil:
		x.walk(n.Lookup, nil)
		x.addSentence("That is a lookup join: it is done for each row on the left.")
		if n.LeftKeys != nil {
			x.addSentence("With more than %d of them, the right side may be read into a hash table instead.",
				maxLookups)
		}
	case n.LeftKeys != nil:
		x.walk(n.Right, nil)
		x.addSentence("That is a hash join: the right side is read once, into a hash table.")
	default:
		x.walk(n.Right, nil)
		x.addSentence("The join has no equality, so each pair of rows is tested.")
	}
}

// add adds an operation. If its key is a template, within gives the spans that can contain it.
func (x *explainer) add(op engine.Op, within ...schema.Span) {
	p := plannedOp{op: op, perRow: within != nil}
	if !p.perRow && op.Keys == nil {
		within = []schema.Span{{From: op.Key, To: op.To}}
	}
	for _, key := range op.BatchKeys() {
		within = append(within, schema.Span{From: key})
	}
	for _, s := range within {
		p.ranges = schema.Union(p.ranges, x.exec.Cluster.rangesOf(s))
	}
	x.planned = append(x.planned, p)
}

// keyTemplate returns placeholders for some columns: <name>/<year>.
func keyTemplate(t *schema.Table, columns []int) string {
	return "<" + strings.ReplaceAll(t.ColumnList(columns), ", ", ">/<") + ">"
}

// anyRow returns the template of a row's key, and the span of all rows.
func anyRow(t *schema.Table) (string, schema.Span) {
	key := t.Key.Prefix() + keyTemplate(t, t.Key.Columns)
	if t.ByColumn {
		key += "/"
	}
	return key, schema.PrefixSpan(t.Key.Prefix())
}

// needsRows reports whether evaluating e needs a row, a subquery or a sequence.
func needsRows(e *bind.Expr) bool {
	if e == nil {
		return false
	}
	readsRows := e.Op == bind.Slot || e.Query != nil
	if readsRows || e.IsVolatile() {
		return true
	}
	usesSequence := e.Table != nil && e.Table.Columns[e.Slot].Sequence != nil
	return usesSequence || slices.ContainsFunc(e.Args, needsRows)
}

func (x *explainer) addScan(n *plan.Scan, lockNode *plan.Lock) {
	if n.Alternatives != nil && !x.exec.Catalog.Shared {
		for _, a := range n.Alternatives {
			a.Exact = false
			x.addScan(&plan.Scan{Relation: n.Relation, Access: a, Filter: n.Filter}, lockNode)
		}
		x.scans[n.Relation].isTemplate = true // its rows are not only those of the last one
		return
	}
	s := &explainedScan{scan: &scan{Scan: n, reader: reader{table: n.Table, index: n.Index}}}
	in, t := &s.reader, n.Table
	x.scans[n.Relation] = s
	if lockNode != nil {
		in.locking, in.takesLocks = x.exec.lockingOf(lockNode)
	}
	s.isTemplate = slices.ContainsFunc(slices.Concat(n.Equal...), needsRows) ||
		slices.ContainsFunc(n.Bounds, func(b plan.Bound) bool { return needsRows(b.Value) })
	if s.isTemplate {
		in.spans = []schema.Span{schema.PrefixSpan(n.Index.Prefix())}
		span := schema.Span{From: n.Index.Prefix() +
			keyTemplate(t, n.Index.Columns[:max(len(n.Equal), 1)])}
		if !t.IsLastPart(n.Index, len(n.Equal)-1) {
			span = schema.PrefixSpan(span.From + "/")
		}
		op := in.readOp(x.exec, span)
		op.Reverse = s.isReverse()
		x.add(op, in.spans...)
	} else {
		s.start(x.exec)
		// Show each span as one read, even if it would be read in pages.
		in.page = 0
		for _, op := range in.appendReads(x.exec, nil, in.spans) {
			op.Reverse = s.isReverse()
			x.add(op)
		}
	}
	if key, all := anyRow(t); n.Index != &t.Key && len(in.spans) > 0 {
		x.add(t.RowSpan(key).Read(), all)
	}
	x.describeScan(s)
	if !n.Exact {
		x.addClientWork("filters")
	}
}

// rowsOf returns the keys of the rows that the scan of a table finds. If they are templates, within
// has the spans that can contain them.
func (x *explainer) rowsOf(rel *bind.Relation) (keys []string, within []schema.Span) {
	s := x.scans[rel]
	key, all := anyRow(rel.Table)
	switch spans := s.reader.spans; {
	case len(spans) == 0:
		return nil, nil
	case s.Index != &rel.Table.Key || s.isTemplate:
		return []string{key}, []schema.Span{all}
	case !s.IsPointLookup():
		return []string{key}, spans
	}
	for _, span := range s.reader.spans {
		keys = append(keys, span.From)
	}
	return keys, nil
}

func (x *explainer) addLocks(n *plan.Lock) {
	locking, isDirect := x.exec.lockingOf(n)
	if locking.For {
		x.locks = locking
	}
	for i := 0; locking.For && !isDirect && i < len(n.Tables); i++ {
		t := n.Tables[i].Table
		keys, within := x.rowsOf(n.Tables[i])
		for _, row := range keys {
			for _, key := range t.KeysOf(row) {
				op := schema.Span{From: key}.Read()
				applyLocking(&op, locking, t)
				x.add(op, within...)
			}
		}
	}
}

func (x *explainer) addUpdate(w *bind.Write) {
	t := w.Table
	keys, within := x.rowsOf(w.Source.Lock.Tables[0])
	if keys == nil {
		return
	}
	// A row moves if its primary key changes: it is deleted, and inserted under the new key.
	moves, written := schema.Overlap(w.Columns, t.Key.Columns), WrittenColumns(t, w.Columns)
	for _, key := range keys {
		x.addRowWrites(t, write{key: key, existed: true, exists: w.Set != nil &&
			!moves, unchecked: x.exec.isBlind()}, written, within...)
	}
	if key, all := anyRow(t); moves {
		key = strings.ReplaceAll(key, "<", "<new-")
		x.add(schema.Span{From: t.KeysOf(key)[0]}.Read(), all)
		x.addRowWrites(t, write{key: key, exists: true}, nil, all)
	}
	for i := range t.Indexes {
		if i := &t.Indexes[i]; w.Set == nil || moves || schema.Overlap(w.Columns, i.Columns) {
			x.addIndexWrites(t, i, keyTemplate(t, t.Key.Columns),
				write{existed: true})
			if w.Set != nil {
				x.addIndexWrites(t, i, keyTemplate(t, t.Key.Columns), write{exists: true})
			}
		}
	}
	x.describeReferences(t, w.Columns, w.Set == nil)
}

// addInsert adds the operations of an INSERT. If its rows are known, so are their keys.
func (x *explainer) addInsert(n *plan.Write) {
	t := n.Table
	x.addSentence("A row is stored under its primary key. " +
		"Each key that must be unique is read first, to check that it is unused.")
	defer x.describeReferences(t, t.Visible(), false)
	for c, col := range t.Columns {
		if col.Sequence != nil && !slices.Contains(n.Columns, c) {
			x.addSentence("INCR %s, in a transaction of its own, gives %s.", t.SequenceKey(&col),
				t.ColumnList([]int{c}))
		}
	}
	if !x.insertsConstantRows(n) {
		key, all := anyRow(t)
		x.add(schema.Span{From: t.KeysOf(key)[0]}.Read(), all)
		x.addRowWrites(t, write{key: key, exists: true}, nil, all)
		for i := range t.Indexes {
			x.addIndexWrites(t, &t.Indexes[i], keyTemplate(t, t.Key.Columns), write{exists: true})
		}
		return
	}
	// The rows are constants. Run the real INSERT as far as queueing its operations, and list those
	// without submitting them.
	x.exec.open(n).next(x.exec)
	if !x.exec.halted {
		x.exec.validate()
	}
	if x.exec.err == nil {
		x.exec.enqueueWrites()
		for _, op := range x.exec.ops {
			x.add(op)
		}
		x.exec.ops = x.exec.ops[:0]
		x.exec.halted = false
	}
}

// insertsConstantRows reports whether the rows of an INSERT are known without reading anything.
func (x *explainer) insertsConstantRows(n *plan.Write) bool {
	isPlainInsert := x.exec.Statement.Kind == parse.Insert && n.Conflict == nil && x.exec.plan.Effects == nil
	from := n.Source.From
	hasValues := from != nil && from.Values != nil
	if !isPlainInsert || !hasValues || slices.ContainsFunc(slices.Concat(from.Values...), needsRows) {
		return false
	}
	for c, col := range n.Table.Columns {
		hasConstantDefault := col.Sequence == nil && (col.DefaultExpr == nil || col.DefaultExpr.Op == parse.Literal)
		if !slices.Contains(n.Columns, c) && !hasConstantDefault {
			return false
		}
	}
	return true
}

// addRowWrites adds the writes of a row. In a write, existed and exists say whether the key has a
// value before and after. written has the columns that an UPDATE writes with LAYOUT COLUMNS.
func (x *explainer) addRowWrites(t *schema.Table, w write, written []int, within ...schema.Span) {
	prefix := w.key
	for _, w.key = range t.KeysOf(prefix) {
		if !t.ByColumn || w.existed != w.exists ||
			slices.Contains(written, t.Column(w.key[len(prefix):])) {
			x.add(x.exec.opFor(&w), within...)
		}
	}
}

// addIndexWrites adds the writes that remove a row from an index or add it.
func (x *explainer) addIndexWrites(t *schema.Table, i *schema.Index, key string, w write) {
	w.key, w.unchecked = i.Prefix()+keyTemplate(t, i.Columns)+"/"+key, true
	x.add(x.exec.opFor(&w), schema.PrefixSpan(i.Prefix()))
	if !i.Unique {
		return
	}
	w.key, w.unchecked = t.UniquePrefix(i)+keyTemplate(t, i.Columns), w.existed || w.isFresh
	if w.exists && !w.isFresh {
		x.add(schema.Span{From: w.key}.Read(), schema.PrefixSpan(t.UniquePrefix(i)))
	}
	x.add(x.exec.opFor(&w), schema.PrefixSpan(t.UniquePrefix(i)))
}

// explainDefinition ends the run with the output of EXPLAIN for a change of the schema.
func explainDefinition(r *Executor) {
	x, fresh := &explainer{exec: r}, write{exists: true, isFresh: true}
	if r.root != nil { // CREATE TABLE AS
		x.walkPlan()
	}
	for _, e := range r.ddl.edits {
		if e.before == nil {
			x.add(schema.Span{From: e.name}.Read())
		}
		for _, op := range slices.Concat(e.probes(), e.listings()) {
			x.add(op)
		}
		if e.visitsRows() && !e.rewrites {
			x.add(schema.PrefixSpan(e.before.Key.Prefix()).Read())
		}
		if w := e.descriptorWrite(); e.changesDescriptor() {
			x.add(x.exec.opFor(&w))
		}
		for _, op := range e.listings() {
			x.add(engine.Op{Kind: engine.OpDelete, Key: op.Key + "<key>"},
				schema.Span{From: op.Key, To: op.To})
		}
		indexes := e.newIndexes()
		if e.rewrites || r.root != nil {
			var all schema.Span
			fresh.key, all = anyRow(e.after)
			fresh.unchecked, indexes = true, e.after.Indexes
			x.addRowWrites(e.after, fresh, nil, all)
		}
		for i := 0; i < len(indexes) && e.before != nil; i++ {
			x.addIndexWrites(e.after, &indexes[i], "<key>", fresh)
		}
	}
	if x.planned != nil {
		x.addSentence("%s", definitionPlans[r.Statement.Kind])
	}
	x.end()
}

// participants returns the ranges that would participate in COMMIT. sure is false if that depends
// on the rows.
func (x *explainer) participants() (ranges []int, sure bool) {
	var certain []int
	for _, p := range x.planned {
		if p.writes() || p.op.Lock != 0 || x.exec.Txn.Options.Isolation == engine.Serializable {
			// A range is certain unless the operation depends on which rows are found and could go
			// to another range.
			if ranges = schema.Union(ranges, p.ranges); !p.perRow && p.op.Lock == 0 ||
				len(p.ranges) == 1 {
				certain = schema.Union(certain, p.ranges)
			}
		}
	}
	slices.Sort(ranges)
	return ranges, len(certain) == len(ranges)
}
