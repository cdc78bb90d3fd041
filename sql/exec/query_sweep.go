package exec

import (
	"math"
	"slices"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/schema"
)

// sweep reads the rows of some spans of a secondary index, or else the whole table if that is cheaper.
//
// To get a row by its key costs as much as to scan several rows, and there are no statistics that tell
// how many rows match. So a sweep reads the index and the table in turns, until one of the two ends. If
// the index ends first, it has given the keys of the remaining matches. The reader scans for these rows
// while they lie close together, and gets the others. Either way the rows come in the order of their
// keys, and the scan's filter rejects those that do not match.
type sweep struct {
	spans     []schema.Span // what remains of the index
	entries   []string      // the part that has been read
	rest      schema.Span   // what remains of the table
	scanned   int           // the number of rows in the latest page of the table
	matched   int           // how many of those have passed the filter
	unpaid    int           // the rows of the earlier pages that their matches have not paid for
	limit     int           // of the queued scan; 0 if there is none
	isInTable bool          // that scan reads the table
}

const (
	minSweepEntries = 128 // an index with fewer matches is read without a look at the table
	sweepPageSize   = 512 // rows
	// The table is scanned for one row with each entry of the index, and for rowsPerMatch rows with each
	// match in it, which saves a GET. In an index-only scan, a match saves only reading and sorting an entry.
	rowsPerMatch, indexOnlyRowsPerMatch = 8, 2
	// A GET costs as much as to scan this many rows without decoding them.
	skippedRowsPerGet = 32
)

// trySweep gives the reader a sweep, if the scan reads a secondary index.
func (s *scan) trySweep(r *Executor) {
	in, t := &s.reader, s.Table
	mayBeLarge := in.index != &t.Key && !s.IsPointLookup() && !t.ByColumn
	// Other rows of the table must have no effect on the statement.
	mayReadOthers := !in.locking.NoWait && !in.locking.Skip && !slices.ContainsFunc(s.Filter, (*bind.Expr).IsVolatile)
	if mayBeLarge && mayReadOthers && !r.Catalog.Shared && !r.Inspects() {
		in.sweep, in.spans = &sweep{spans: in.spans, rest: schema.PrefixSpan(t.Key.Prefix())}, nil
	}
}

// fill gives rd its next rows, or the keys of all that remain. It returns false if it halts the run.
func (w *sweep) fill(r *Executor, rd *reader) bool {
	if w.limit > 0 {
		w.receive(r, rd)
	}
	if len(rd.pairs) > 0 {
		return true
	}
	perMatch := rowsPerMatch
	isIndexOnly := len(w.entries) >= minIndexOnlyEntries && rd.isCovered()
	if isIndexOnly {
		perMatch = indexOnlyRowsPerMatch
	}
	w.unpaid += max(0, w.scanned-perMatch*w.matched)
	w.scanned, w.matched = 0, 0
	dueEntries := minSweepEntries + w.unpaid
	switch {
	case len(w.spans) == 0 && isIndexOnly:
		rd.entries, rd.sweep = rd.inRowOrder(w.entries, w.rest.From), nil
		return true
	case len(w.spans) == 0:
		rd.setRowKeys(w.entries)
		unread, _ := slices.BinarySearch(rd.rowKeys, w.rest.From)
		rd.rowKeys, rd.sweep = rd.rowKeys[unread:], nil
		if len(rd.rowKeys) >= minSweepEntries {
			rd.densePage = minSweepEntries
		}
		return true
	case len(w.entries) < dueEntries:
		w.limit, w.isInTable = dueEntries-len(w.entries), false
	default:
		w.limit, w.isInTable = sweepPageSize, true
	}
	op := rd.readOp(r, *w.span())
	op.Limit = w.limit
	if !w.isInTable && !r.Env.IsClient { // a script reads each span of the index with one plain scan
		w.limit, op.Limit = math.MaxInt, 0
	}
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
		w.entries = appendKeys(w.entries, pairs)
		if !hasMore {
			w.spans = w.spans[1:]
		}
	case hasMore:
		rd.pairs, w.scanned = pairs, len(pairs)
	default:
		rd.pairs, w.spans, w.entries = pairs, nil, nil
	}
}

// densePageOp returns the scan of a page of the table that starts at the first of rowKeys.
func (rd *reader) densePageOp(r *Executor) engine.Op {
	op := rd.readOp(r, schema.Span{From: rd.rowKeys[0], To: rd.rowKeys[len(rd.rowKeys)-1] + "\x00"})
	op.Limit = rd.densePage
	return op
}

// receiveDensePage keeps the pairs of that page that are among rowKeys. If they are too few to be worth
// a scan, the remaining rows are read with GETs.
func (rd *reader) receiveDensePage() {
	page := rd.pairs
	rd.pairs = make([]engine.Pair, 0, min(len(page), len(rd.rowKeys)))
	for _, p := range page {
		for len(rd.rowKeys) > 0 && rd.rowKeys[0] <= p.Key {
			if rd.rowKeys[0] == p.Key {
				rd.pairs = append(rd.pairs, p)
			}
			rd.rowKeys = rd.rowKeys[1:]
		}
	}
	if len(rd.rowKeys) > 0 && len(rd.pairs)*skippedRowsPerGet >= rd.densePage {
		rd.densePage = min(2*rd.densePage, sweepPageSize)
	} else {
		rd.densePage = 0
	}
}
