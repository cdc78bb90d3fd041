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
type walker struct {
	*plan.Order
	parts     []walkPart // not yet returned; the next is the last
	limit     int        // of the latest scan; 0 for none
	returned  int        // the number of pairs so far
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

// firstWalkPage is the least number of keys in most pages of a walker; see pageSize.
const firstWalkPage = 32

// walk gives rd a walker of some spans, of which there is at most one. nulls starts with the span in
// which its first open column is NULL, if that matters.
func (rd *reader) walk(n *plan.Scan, spans, nulls []schema.Span) {
	w := &walker{Order: n.Order}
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
	rd.walker, rd.spans = w, nil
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
		return w.give(rd, next.pairs) || w.fill(r, rd)
	}
	op := rd.readOp(r, next.span)
	w.limit = w.pageSize(r, rd)
	op.Limit, op.Reverse = w.limit, w.IsReverse
	r.enqueue(op)
	w.isWaiting = true
	if rd.locking.Skip {
		r.skipping = rd.table
	}
	return false
}

// pageSize returns the limit of the next scan, or 0 for none.
func (w *walker) pageSize(r *Executor, rd *reader) int {
	n := rd.wanted(w.returned)
	// On PostgreSQL and etcd each page would have its own snapshot, unless one page is certain to be enough.
	if r.Catalog.Shared && r.hasStatementSnapshots() {
		if isEnough := rd.isExact && rd.hasCount() && n < maxPageSize; !isEnough || rd.index != &rd.table.Key {
			return 0
		}
		return n
	}
	// Only the next entry shows that the rows with one value are complete.
	if w.IsReverse && w.KeepsTies {
		n++
	}
	// The end of an index has the newest rows, which are the most likely to be uncommitted. A scan from there
	// asks only for what is wanted. Elsewhere a few more keys save a small table further scans.
	isSparing := w.IsAny || (w.IsReverse && rd.hasCount() && !w.SortsStrings)
	if isSparing {
		return n
	}
	return max(n, firstWalkPage)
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
	isFull := w.limit > 0 && len(pairs) >= w.limit
	w.isLarge = w.isLarge || isFull
	if w.IsReverse {
		slices.Reverse(pairs)
	}
	if w.SortsStrings && isFirstPage {
		w.receiveWhole(pairs)
		return
	}
	var rest []walkPart
	if isFull {
		pairs, rest = part.splitPage(pairs, w.IsReverse)
	}
	if part.unsortedFrom > 0 {
		sortByString(pairs, w.stringAt)
	}
	if w.IsReverse {
		slices.Reverse(pairs)
	} else {
		slices.Reverse(rest)
	}
	w.push(rest...)
	w.push(walkPart{pairs: pairs})
}

// splitPage returns the pairs of a full page that come before all unread keys in the walk, and the parts that
// remain. The page and both results are in ascending order.
func (part walkPart) splitPage(page []engine.Pair, isReverse bool) ([]engine.Pair, []walkPart) {
	switch {
	case part.unsortedFrom > 0 && isReverse:
		return part.splitBeforeStrings(page)
	case part.unsortedFrom > 0:
		return part.splitAfterStrings(page)
	case isReverse:
		part.span.To = page[0].Key
	default:
		part.span.From = page[len(page)-1].Key + "\x00"
	}
	return page, []walkPart{part}
}

// give passes pairs of the index to rd, or nil at the end, and reports whether that has anything now.
func (w *walker) give(rd *reader, pairs []engine.Pair) bool {
	if rd.index == &rd.table.Key {
		rd.pairs = pairs[rd.skip(len(pairs)):]
		return len(rd.pairs) > 0
	}
	isIndexOnly := rd.isIndexOnly(w.returned)
	w.given = pairs
	if len(w.ties) > 0 {
		w.given = slices.Concat(w.ties, pairs)
	}
	flush := func() {
		for _, p := range slices.Backward(w.ties[:len(w.ties)-rd.skip(len(w.ties))]) {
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
