package exec

import (
	"slices"

	"conclave/engine"
	"conclave/internal/sql/bind"
	"conclave/internal/sql/schema"
)

// sweep reads the rows of some spans of a secondary index, or else the whole table if that is cheaper.
//
// To get a row by its key costs as much as to scan several rows, and there are no statistics that tell
// how many rows match. So a sweep reads the index and the table in turns, until one of the two ends. If
// the index ends first, it gets the matching rows that lie after the scanned part of the table. Either
// way the rows come in the order of their keys, and the scan's filter rejects those that do not match.
type sweep struct {
	spans     []schema.Span // what remains of the index
	entries   []engine.Pair // the part that has been read
	rest      schema.Span   // what remains of the table
	scanned   int           // the number of rows before that
	matched   int           // how many of those have passed the filter
	limit     int           // of the queued scan; 0 if there is none
	isInTable bool          // that scan reads the table
}

const (
	minSweepEntries = 128 // an index with fewer matches is read without a look at the table
	// The table is scanned for rowsPerMatch rows with each match in it, which saves a GET, and for
	// rowsPerEntry rows with each entry of the index.
	rowsPerMatch, rowsPerEntry = 8, 4
	// An index-only scan needs no GET. To read and sort an entry costs as much as to scan two rows.
	indexOnlyRowsPerMatch, indexOnlyRowsPerEntry = 2, 1
)

// trySweep gives the reader a sweep, if a client's scan reads a secondary index.
func (s *scan) trySweep(r *Executor) {
	in, t := &s.reader, s.Table
	mayBeLarge := in.index != &t.Key && !s.IsPointLookup() && !t.ByColumn
	// Other rows of the table must have no effect on the statement.
	mayReadOthers := !in.locking.NoWait && !in.locking.Skip && !slices.ContainsFunc(s.Filter, (*bind.Expr).IsVolatile)
	if mayBeLarge && mayReadOthers && r.Env.PlansForLargeTables() && !r.Catalog.Shared && !r.Inspects() {
		in.sweep, in.spans = &sweep{spans: in.spans, rest: schema.PrefixSpan(t.Key.Prefix())}, nil
	}
}

// fill gives rd its next rows, or the keys of all that remain. It returns false if it halts the run.
func (w *sweep) fill(r *Executor, rd *reader) bool {
	if w.limit > 0 {
		w.receive(r, rd)
	}
	perMatch, perEntry := rowsPerMatch, rowsPerEntry
	isIndexOnly := len(w.entries) >= minIndexOnlyEntries && rd.isCovered()
	if isIndexOnly {
		perMatch, perEntry = indexOnlyRowsPerMatch, indexOnlyRowsPerEntry
	}
	unpaidRows := max(0, w.scanned-perMatch*w.matched)
	dueEntries := minSweepEntries + unpaidRows/perEntry
	switch {
	case len(rd.pairs) > 0:
		return true
	case len(w.spans) == 0 && isIndexOnly:
		rd.entries, rd.sweep = rd.inRowOrder(w.entries, w.rest.From), nil
		return true
	case len(w.spans) == 0:
		rd.addRowKeys(w.entries)
		unread, _ := slices.BinarySearch(rd.rowKeys, w.rest.From)
		rd.rowKeys, rd.sweep = rd.rowKeys[unread:], nil
		return true
	case len(w.entries) < dueEntries:
		w.limit, w.isInTable = dueEntries-len(w.entries), false
	default:
		w.limit, w.isInTable = min(rowsPerEntry*minSweepEntries+w.scanned, maxPageSize), true
	}
	op := rd.readOp(r, *w.span())
	op.Limit = w.limit
	r.enqueue(op)
	return false
}

// span returns the span that the latest scan reads.
func (w *sweep) span() *schema.Span {
	if w.isInTable {
		return &w.rest
	}
	return &w.spans[0]
}

// receive takes the result of the queued scan.
func (w *sweep) receive(r *Executor, rd *reader) {
	pairs := rd.takePairs(r)
	hasMore := len(pairs) == w.limit
	w.limit = 0
	if hasMore {
		w.span().From = pairs[len(pairs)-1].Key + "\x00"
	}
	switch {
	case !w.isInTable:
		w.entries = append(w.entries, pairs...)
		if !hasMore {
			w.spans = w.spans[1:]
		}
	case hasMore:
		rd.pairs, w.scanned = pairs, w.scanned+len(pairs)
	default:
		rd.pairs, w.spans, w.entries = pairs, nil, nil
	}
}
