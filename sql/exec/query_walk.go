package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// walker reads the rows of one span of an index in its order or in reverse, a page at a time.
//
// A store scans only forward. So to go in reverse, the walker reads a page from the start of a span.
// If there is more, it keeps that page for later, halves the rest of the span, and goes on with the
// upper half. No key is read twice, and the last ones are found after a logarithmic number of scans.
type walker struct {
	*plan.Order
	parts     []walkPart // not yet returned; the next is the last
	page      int
	returned  int // the number of pairs so far
	fetched   int // the number of rows that nextBatch has allowed so far
	isWaiting bool
	hasRead   bool          // a scan has found keys
	isLarge   bool          // a scan has filled its page
	stringAt  int           // with SortsStrings, the offset of the string in the keys
	ties      []engine.Pair // in reverse, the entries with the latest values, which may be incomplete

	// span is all that the walker reads. nulls is the span of the NULLs, if they must be moved.
	span, nulls schema.Span
	// given includes the entries of a secondary index that the reader has got most recently.
	given []engine.Pair
}

// walkPart is a span that is not yet read, or the pairs that were read from one.
type walkPart struct {
	span  schema.Span
	pairs []engine.Pair
	// unsortedFrom is 0 if the keys of the span sort as their values do. Otherwise it is the offset in
	// the keys from which on their strings may be out of order; see query_walk_strings.go.
	unsortedFrom int
}

// firstWalkPage is the number of keys in a walker's first page. In reverse, most of the later pages only
// lead to the end of the span, so they have minReversePage keys until many have been returned.
const firstWalkPage, minReversePage = 32, 2

// usualReverseParts is about how many parts a walker has when it reaches the end of a span.
const usualReverseParts = 16

// walk gives rd a walker of some spans, of which there is at most one. nulls starts with the span in
// which its first open column is NULL, if that matters.
func (rd *reader) walk(n *plan.Scan, spans, nulls []schema.Span) {
	w := &walker{Order: n.Order, page: firstWalkPage}
	if w.IsAny {
		w.page = 1
	}
	if w.IsReverse {
		w.parts = make([]walkPart, 0, usualReverseParts)
	}
	if len(spans) > 0 {
		w.span = spans[0]
		// The key of NULL sorts before those of all values, except for some strings.
		if len(nulls) > 0 && (w.NullsLast || w.SortsStrings || w.ByPrefix && len(w.Presorted) == 1) {
			w.nulls = nulls[0]
		}
		if w.SortsStrings { // see receiveWhole
			w.push(walkPart{span: w.span})
		} else {
			w.setParts(w.ascendingParts())
		}
	}
	rd.walker, rd.spans, rd.page = w, nil, w.page
}

// setParts gives the walker its parts, which are in ascending order.
func (w *walker) setParts(parts []walkPart) {
	w.push(parts...)
	if !w.IsReverse {
		slices.Reverse(w.parts)
	}
}

// ascendingParts divides the walker's whole span into parts in ascending order.
func (w *walker) ascendingParts() []walkPart {
	if w.nulls == (schema.Span{}) {
		return []walkPart{{span: w.span}}
	}
	return w.splitAtNulls(w.span, w.nulls)
}

// splitAtNulls divides a span into parts in ascending order, with the NULLs first or last.
func (w *walker) splitAtNulls(span, nulls schema.Span) []walkPart {
	before := walkPart{span: schema.Span{From: span.From, To: min(span.To, nulls.From)}}
	inside := walkPart{span: schema.Span{From: max(span.From, nulls.From), To: min(span.To, nulls.To)}}
	after := walkPart{span: schema.Span{From: max(span.From, nulls.To), To: span.To}}
	values := []walkPart{after}
	if w.SortsStrings {
		w.stringAt = len(nulls.From) - len(schema.WithPart("", null, false))
		values = walkPart{span: span, unsortedFrom: w.stringAt}.splitAt(nulls.From[:w.stringAt])
	} else if w.ByPrefix && len(w.Presorted) == 1 {
		values = []walkPart{before, after}
	}
	if w.NullsLast {
		return append(values, inside)
	}
	return append([]walkPart{inside}, values...)
}

// push adds the parts that are not empty.
func (w *walker) push(parts ...walkPart) {
	for _, part := range parts {
		if len(part.pairs) > 0 || part.span.From < part.span.To {
			w.parts = append(w.parts, part)
		}
	}
}

// fill gives rd its next rows or their keys. It returns false at the end, and if it halts the run.
func (w *walker) fill(r *Executor, rd *reader) bool {
	if w.isWaiting {
		w.receive(r)
	}
	if len(w.parts) == 0 {
		return w.give(rd, nil)
	}
	next := w.parts[len(w.parts)-1]
	if next.pairs != nil {
		w.parts = w.parts[:len(w.parts)-1]
		w.returned += len(next.pairs)
		rd.page = max(rd.page, min(w.returned/2, firstWalkPage))
		return w.give(rd, next.pairs) || w.fill(r, rd)
	}
	op := rd.readOp(r, next.span)
	if w.IsReverse && !r.Catalog.Shared && w.hasRead {
		w.page = min(minReversePage+2*w.returned, maxPageSize)
	}
	if !r.Catalog.Shared || !r.hasStatementSnapshots() { // there each page would have its own snapshot
		op.Limit = w.page
	}
	r.enqueue(op)
	w.isWaiting = true
	if rd.locking.Skip {
		r.skipping = rd.table
	}
	return false
}

// nextBatch returns how many rows to get next, of those whose keys are available. A LIMIT may need
// only the first, so in a large index the batches start with one row, and grow with the number that have
// been needed.
func (w *walker) nextBatch(available int) int {
	if !w.isLarge {
		return available
	}
	n := min(available, 1+w.fetched/2)
	w.fetched += n
	return n
}

// receive replaces the span that has been scanned by its page and by what remains of it.
func (w *walker) receive(r *Executor) {
	part, pairs := w.parts[len(w.parts)-1], r.pairs
	// A single pair may be in the run's inline buffer, and only the server gives up its results.
	if len(pairs) == 1 || !r.isOnServer() {
		pairs = slices.Clone(pairs)
	}
	w.parts, w.isWaiting, r.pairs = w.parts[:len(w.parts)-1], false, r.inline.pairs[:0]
	if len(pairs) == 0 {
		return
	}
	isFirstPage := !w.hasRead
	w.hasRead = true
	w.isLarge = w.isLarge || len(pairs) >= w.page
	if w.SortsStrings && isFirstPage {
		w.receiveWhole(pairs)
		return
	}
	rest := make([]walkPart, 0, 2) // in ascending order
	switch {
	case len(pairs) < w.page:
	case part.unsortedFrom > 0:
		pairs, rest = part.splitPage(pairs)
	default:
		unread := schema.Span{From: pairs[len(pairs)-1].Key + "\x00", To: part.span.To}
		rest = append(rest, walkPart{span: unread})
	}
	if part.unsortedFrom > 0 {
		sortByString(pairs, w.stringAt)
	}
	if w.IsReverse {
		slices.Reverse(pairs)
		w.push(walkPart{pairs: pairs})
		w.push(w.halveLast(r, rest)...)
		return
	}
	slices.Reverse(rest)
	w.push(append(rest, walkPart{pairs: pairs})...)
	w.page = min(4*w.page, maxPageSize)
	if w.SortsStrings { // it scans many parts that have few keys
		w.page = min(w.page, firstWalkPage+3*(w.returned+len(pairs)))
	}
}

// halveLast splits the last of some parts in two.
func (w *walker) halveLast(r *Executor, parts []walkPart) []walkPart {
	if len(parts) == 0 {
		return nil
	}
	lower := &parts[len(parts)-1]
	switch {
	case lower.span.From >= lower.span.To:
		return parts
	case r.Catalog.Shared: // a round trip costs more than many keys
		w.page = maxPageSize
		return parts
	}
	upper, middle := *lower, min(lower.orderedPrefix(schema.Midpoint(lower.span)), lower.span.To)
	lower.span.To, upper.span.From = middle, middle
	return append(parts, upper)
}

// give passes pairs of the index to rd, or nil at the end, and reports whether that has anything now.
func (w *walker) give(rd *reader, pairs []engine.Pair) bool {
	if rd.index == &rd.table.Key {
		rd.pairs = pairs
		return pairs != nil
	}
	isIndexOnly := w.returned >= minIndexOnlyEntries && rd.isCovered()
	w.given = pairs
	if len(w.ties) > 0 {
		w.given = slices.Concat(w.ties, pairs)
	}
	flush := func() {
		for _, p := range slices.Backward(w.ties) {
			if isIndexOnly {
				rd.entries = append(rd.entries, p.Key)
			} else {
				rd.rowKeys = append(rd.rowKeys, rd.table.RowKeyOf(rd.index, p.Key))
			}
		}
		w.ties = w.ties[:0]
	}
	keepsTies := w.IsReverse && w.KeepsTies
	for _, p := range pairs {
		if len(w.ties) > 0 && (!keepsTies || rd.valuesOf(w.ties[0].Key) != rd.valuesOf(p.Key)) {
			flush()
		}
		w.ties = append(w.ties, p)
	}
	if !keepsTies || pairs == nil {
		flush()
	}
	return len(rd.rowKeys)+len(rd.entries) > 0
}

// valuesOf returns an entry of the reader's secondary index without the key of its row.
func (rd *reader) valuesOf(entry string) string {
	return entry[:len(entry)-len(schema.KeyOfEntry(rd.index, entry))]
}

// merge returns the rows of several spans in one order.
type merge struct {
	keys    []bind.SortKey
	heads   []*mergeInput // sorted by their rows
	pending []*mergeInput // those whose next row must be read
}

type mergeInput struct {
	reader
	row types.Row
}

// newMerge returns a merge of the spans of a scan. nulls has the span of the NULLs for each.
func newMerge(r *Executor, s *scan, nulls []schema.Span) *merge {
	m := &merge{keys: s.Order.MergeKeys}
	for i := range s.reader.spans {
		in := &mergeInput{s.reader, r.newRow(len(s.Table.Columns))}
		in.allowStop(r, s.Scan)
		in.walk(s.Scan, s.reader.spans[i:i+1], nulls[i:])
		m.pending = append(m.pending, in)
	}
	return m
}

func (m *merge) next(r *Executor, row types.Row) bool {
	compare := func(a, b *mergeInput) int { return compareByKeys(a.row, b.row, m.keys) }
	for ; len(m.pending) > 0; m.pending = m.pending[1:] {
		if in := m.pending[0]; in.next(r, in.row) {
			at, _ := slices.BinarySearchFunc(m.heads, in, compare)
			m.heads = slices.Insert(m.heads, at, in)
		} else if r.halted {
			return false
		}
	}
	if len(m.heads) == 0 {
		return false
	}
	copy(row, m.heads[0].row)
	m.pending, m.heads = append(m.pending, m.heads[0]), m.heads[1:]
	return true
}
