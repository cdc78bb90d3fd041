package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// A LIMIT or an EXISTS takes only the first rows of a scan, although the reader has fetched a whole page.
// The result does not depend on the keys after the last row that was taken, so CHECK must find no
// dependency on them. A reader that may be stopped therefore gives its reads a tooling.PartialRead, and
// lists those keys in it when it is stopped. Until then every key counts. A reader that has reached its
// end, as below a sort, lists none.

// unusedRead returns the filter of a read on which the statement's result does not depend at all.
func unusedRead(span schema.Span) *tooling.PartialRead {
	keys := tooling.Span{From: span.From, To: max(span.To, span.From+"\x00")}
	return &tooling.PartialRead{Filter: irrelevant{}, Unused: []tooling.Span{keys}}
}

// stopReading tells the readers below o that no further row will be taken from o, which may be nil.
func stopReading(o operator) {
	switch o := o.(type) {
	case *scan:
		o.stop()
	case *filter:
		stopReading(o.input.operator)
	case *project:
		stopReading(o.input.operator)
	case *lock:
		stopReading(o.input.operator)
	case *group:
		stopReading(o.input.operator)
	case *expand:
		stopReading(o.input.operator)
	case *sorter:
		stopReading(o.input)
	case *distinct:
		stopReading(o.input)
	case *limit:
		stopReading(o.input)
	case *extremes:
		stopReading(o.current)
	case *recursiveUnion:
		stopReading(o.input)
	case *join:
		stopReading(o.left)
		stopReading(o.lookup)
	case *setOp:
		stopReading(o.inputs[0])
		stopReading(o.inputs[1])
	}
}

func (s *scan) stop() {
	moved := s.lockCandidates.rowsMovedPastScan()
	if s.merge == nil {
		s.reader.stop(true, moved)
		return
	}
	for _, in := range s.merge.pending {
		in.stop(true, moved)
	}
	// The rows of the other inputs have only lost a comparison, which any later row would lose too.
	for _, in := range s.merge.heads {
		in.stop(false, moved)
	}
}

// allowStop prepares a reader for stop, if its statement may stop it. The reader must have its spans and
// its filter.
func (rd *reader) allowStop(r *Executor, n *plan.Scan) {
	readsOneRow := n.IsPointLookup() && n.IsOneSpan()
	if !r.mayStopEarly || r.halted || readsOneRow || rd.takesLocks {
		return
	}
	rd.filter = &tooling.PartialRead{Filter: rd.filter}
	fixesAllColumns := rd.index != &rd.table.Key && len(n.Equal) == len(rd.index.Columns)
	if fixesAllColumns && n.Order == nil {
		rd.entrySpans = slices.Clone(rd.spans)
	}
}

// stop marks the keys after the reader's latest row as unused. Unless usesLastRow is set, it marks those
// of that row too. The rows in moved were changed before they were locked, and the keys up to their new
// positions in the index stay in use.
func (rd *reader) stop(usesLastRow bool, moved []types.Row) {
	partial, mayStop := rd.filter.(*tooling.PartialRead)
	if !mayStop || rd.lastKey == "" {
		return
	}
	var unused []schema.Span
	if rd.walker == nil {
		unused = rd.spansAfterRow()
	} else {
		unused = rd.spansAfterWalk(usesLastRow)
	}
	if rd.walker != nil && rd.index != &rd.table.Key {
		for _, row := range moved {
			entry := rd.table.IndexEntry(rd.index, row)
			unused = intersectSpans(unused, rd.walker.spansAfter(entry, rd.valuesOf(entry)))
		}
	}
	partial.Unused = make([]tooling.Span, 0, len(unused))
	for _, span := range unused {
		if span.From < span.To {
			partial.Unused = append(partial.Unused, tooling.Span(span))
		}
	}
	slices.SortFunc(partial.Unused, func(a, b tooling.Span) int { return strings.Compare(a.From, b.From) })
}

// intersectSpans returns the keys that are in both lists.
func intersectSpans(first, second []schema.Span) (both []schema.Span) {
	for _, a := range first {
		for _, b := range second {
			if span := (schema.Span{From: max(a.From, b.From), To: min(a.To, b.To)}); span.From < span.To {
				both = append(both, span)
			}
		}
	}
	return both
}

// spansAfterRow returns the keys after the latest row of a reader that returns rows in the order of their
// primary key. If it has had to sort the entries of an index for that, all those entries count.
func (rd *reader) spansAfterRow() []schema.Span {
	t, key := rd.table, rd.lastKey
	if !t.IsRowKey(key) {
		key = t.RowKeyOf(rd.index, key)
	}
	row, prefix := t.SpanAround(key), t.Key.Prefix()
	spans := []schema.Span{{From: row.To, To: schema.PrefixEnd(prefix)}}
	for _, entries := range rd.entrySpans {
		spans = append(spans, schema.Span{From: entries.From + row.To[len(prefix):], To: entries.To})
	}
	return spans
}

// spansAfterWalk returns the keys after the latest row of a reader that has a walker.
func (rd *reader) spansAfterWalk(usesLastRow bool) (spans []schema.Span) {
	t, w := rd.table, rd.walker
	last := rd.lastKey
	if !usesLastRow {
		spans = append(spans, t.SpanAround(last))
	}
	if rd.index == &t.Key {
		return append(spans, w.spansAfter(last, last)...)
	}
	// These rows have been fetched ahead.
	for _, pair := range rd.pairs {
		spans = append(spans, t.SpanAround(pair.Key))
	}
	if t.IsRowKey(last) {
		rowKey := last[len(t.Key.Prefix()):]
		isOfRow := func(entry engine.Pair) bool { return schema.KeyOfEntry(rd.index, entry.Key) == rowKey }
		last = w.given[slices.IndexFunc(w.given, isOfRow)].Key
		if !usesLastRow {
			spans = append(spans, t.SpanAround(last))
		}
	}
	return append(spans, w.spansAfter(last, rd.valuesOf(last))...)
}

// spansAfter returns the keys of the index that the walk passes after key. values is the start of key
// that ties share.
func (w *walker) spansAfter(key, values string) []schema.Span {
	lower, own, higher := w.partition(key)
	switch {
	case !w.IsReverse:
		return append(higher, schema.Span{From: key + "\x00", To: own.To})
	case w.KeepsTies:
		laterTies := schema.Span{From: key + "\x00", To: schema.PrefixEnd(values)}
		return append(lower, schema.Span{From: own.From, To: values}, laterTies)
	}
	return append(lower, schema.Span{From: own.From, To: key})
}

// partition divides the walker's span by the order of values. own contains key, and its keys sort as their
// values do. The other spans have only lower values, and only higher ones.
func (w *walker) partition(key string) (lower []schema.Span, own schema.Span, higher []schema.Span) {
	hasKey := func(part walkPart) bool { return part.span.From <= key && key < part.span.To }
	for parts := w.ascendingParts(); ; {
		at := slices.IndexFunc(parts, hasKey)
		// A key that was not written through SQL need not be in any part.
		if at < 0 {
			return nil, schema.Span{From: key, To: key}, nil
		}
		for i, part := range parts {
			if i < at {
				lower = append(lower, part.span)
			} else if i > at {
				higher = append(higher, part.span)
			}
		}
		part := parts[at]
		if part.unsortedFrom == 0 {
			return lower, part.span, higher
		}
		prefix := part.orderedPrefix(key)
		lower = append(lower, schema.Span{From: part.span.From, To: prefix})
		parts = part.splitAt(prefix)
	}
}
