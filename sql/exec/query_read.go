package exec

import (
	"cmp"
	"errors"
	"slices"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Reading rows from keys. A reader never waits: it queues GETs and SCANs, which halts the run, and
// finds their results in r.pairs when it is called again. A span is a key or an interval of keys.

// A span may be read in pages, each with a scan of its own. These are their numbers of keys.
const (
	pageSize        = 1000 // of the first page, if the other keys may not be needed
	serverPageSize  = 2048 // of the first page, if the only purpose is to yield between pages
	maxPageSize     = 16_000
	lockingPageSize = 256 // of every page of a locking scan, which sends a request for each key
)

// reader reads the rows in some spans of an index, in the order of their keys.
type reader struct {
	table   *schema.Table
	index   *schema.Index
	spans   []schema.Span // not yet read
	skipped uint64        // the columns that need not be decoded, as a bit set
	// ignored has further columns whose values do not matter, in the same form.
	ignored uint64
	// slots is where the statement's expressions read the rows. It is empty if they belong to no plan.
	slots bind.Range
	// trustsRows is set if the columns that are not needed are not validated either. The needed
	// ones are then among the first numLeading.
	trustsRows bool
	numLeading int
	skipsKey   bool // with trustsRows: the primary key is not needed
	// mayReadIndexOnly lets it take rows from the entries of an index that has all other columns.
	mayReadIndexOnly bool
	followsManyRows  bool // the statement had examined manyRows when the reader was opened
	isUnordered      bool // see plan.Scan
	skipsEntries     bool // no column of an entry is needed

	locking    parse.Locking // NOWAIT and SKIP LOCKED also apply to reads that take no lock
	takesLocks bool
	pagesLocks bool // page applies although its rows are locked
	// isAside reads outside the statement's transaction, and so sees the latest committed rows.
	isAside bool
	limit   int // of each scan; 0 for none
	page    int // if not 0, the only span is read in growing pages
	// merged has the original spans, if one scan that covers them all is read in their place.
	merged []schema.Span
	filter engine.RowFilter // tells the history which rows matter; may be nil

	// isWaiting is set while the results of queued reads are not yet taken.
	isWaiting bool
	rowKeys   []string // from a secondary index; not yet read
	// walkedKeys has the keys of the queued batch in the order of the walker, if there is one.
	walkedKeys []string
	numFetched int      // the rowKeys that have been read
	entries    []string // of an index-only scan; not yet decoded
	pairs      []engine.Pair
	inline     [1]engine.Pair
	last       engine.Pair // the first pair of the latest row; unset with trustsRows
	// lastKey is the key or the index entry from which the latest call of next has taken its row. It is
	// "" if that call has returned none.
	lastKey string
	// entrySpans has the original spans, if stop needs them: those of a secondary index whose entries
	// are in the order of their rows.
	entrySpans []schema.Span
	repeats    *tableCopy // if set, it counts the work of a repeated scan
	walker     *walker    // if set, it supplies pairs or rowKeys in place of spans
	// selectivity, if set, reads the entries in place of spans, and may change index to the table's.
	selectivity *selectivity

	wantedBy *limit // the LIMIT or OFFSET above; may be nil
	isExact  bool   // each key of spans is one row that wantedBy takes, in the same order
	maySkip  bool   // with isExact: the keys that OFFSET skips are dropped
}

// pageForServer makes a reader use pages if a server runs the statement, so that a large scan does
// not hold up other connections.
func (rd *reader) pageForServer(r *Executor) {
	switch {
	case !r.Env.IsClient || r.Catalog.Shared || rd.index != &rd.table.Key:
	case rd.takesLocks && !rd.locking.Skip:
		rd.page, rd.pagesLocks = lockingPageSize, true
	case !rd.takesLocks:
		rd.page, rd.pagesLocks = cmp.Or(rd.page, serverPageSize), true
	}
}

// next decodes the next row into row. It returns false at the end, and if it halts the run.
func (rd *reader) next(r *Executor, row types.Row) bool {
	rd.lastKey = ""
	if rd.isWaiting {
		rd.receive(r)
	}
	if rd.walker != nil && len(rd.pairs)+len(rd.rowKeys)+len(rd.entries) == 0 && !rd.walker.fill(r, rd) {
		return false
	}
	if rd.selectivity != nil && !rd.selectivity.choose(r, rd) {
		return false
	}
	if len(rd.entries) > 0 {
		return rd.decodeEntry(r, row)
	}
	if len(rd.pairs) == 0 {
		rd.queueReads(r)
		return false
	}
	if !r.tick() {
		return false
	}
	rd.countWork(1)
	rd.lastKey = rd.pairs[0].Key
	if rd.trustsRows {
		rd.decodeTrusted(r, row)
	} else {
		rd.last = rd.pairs[0]
		rd.pairs = rd.pairs[r.decode(rd.table, rd.pairs, row, rd.skipped):]
	}
	if rd.takesLocks && r.wasReplaced(rd.table, row) {
		return rd.next(r, row)
	}
	return !r.halted
}

// decodeTrusted consumes the next pair, and decodes only the columns that are needed.
func (rd *reader) decodeTrusted(r *Executor, row types.Row) {
	t, pair := rd.table, &rd.pairs[0]
	isValid := rd.skipsKey || schema.DecodeKey(t, pair.Key, row)
	if isValid && rd.numLeading > 0 {
		isValid = schema.DecodeLeading(t, pair.Value, row, rd.numLeading, rd.skipped)
	}
	if !isValid {
		r.failInvalidRow(t, pair.Key)
		return
	}
	rd.pairs = rd.pairs[1:]
}

func (rd *reader) countWork(n int) {
	if rd.repeats != nil {
		rd.repeats.work += n
	}
}

// decode fills row from the leading pairs, and returns how many it consumed. It may omit the
// columns in the bit set skipped.
func (r *Executor) decode(t *schema.Table, pairs []engine.Pair, row types.Row, skipped uint64) int {
	n, ok := t.DecodeColumns(pairs, row, skipped)
	if !ok {
		r.failInvalidRow(t, pairs[n].Key)
	}
	r.noteEscapes(&pairs[0])
	return n
}

func invalidRow(t *schema.Table, key string) *sqlerr.Error {
	err := sqlerr.New(sqlerr.DataCorrupted, "the key %s does not hold a valid row of %s",
		kvtext.Quote(phrase.Cut(key, 80)), schema.FormatTable(t)).
		Advise("GET shows it, and DELETE removes it.")
	return sqlerr.WithWireHint(err, "CONCLAVE GET shows it, and CONCLAVE DELETE removes it.")
}

// queueReads queues the next reads, if any remain.
func (rd *reader) queueReads(r *Executor) {
	switch {
	case len(rd.rowKeys) > 0:
		rd.queueRows(r)
	case len(rd.spans) > 0:
		r.ops, r.halted = rd.appendReads(r, r.ops, rd.spans), true
	default:
		return
	}
	rd.isWaiting = true
	r.inSideTxn = rd.isAside
	r.merged = rd.merged
	if rd.locking.Skip {
		r.skipping = rd.table
	}
}

// isPaged reports whether the reader's span is read in pages.
func (rd *reader) isPaged() bool {
	wantsPages := rd.page > 0 && rd.limit == 0
	if !wantsPages {
		return false
	}
	readsRowsByKey := rd.index == &rd.table.Key && !rd.table.ByColumn
	isOneScan := len(rd.spans) == 1 && rd.spans[0].To != ""
	locksAllAtOnce := rd.locking.For && !rd.pagesLocks
	return readsRowsByKey && isOneScan && !locksAllAtOnce
}

// setReadOptions completes a read. All reads of a statement share one snapshot, unless they lock. With
// NOWAIT or SKIP LOCKED they do not wait for uncommitted writes. (On PostgreSQL and etcd, for which
// Catalog.Shared is set, reads never wait.)
func (rd *reader) setReadOptions(r *Executor, op *engine.Op) {
	op.Filter = rd.filter
	rd.countWork(opCost)
	if !rd.isAside && !rd.takesLocks {
		op.SameSnapshot, op.SetsSnapshot, r.hasSnapshot = r.hasSnapshot, !r.hasSnapshot, true
	}
	if (rd.locking.NoWait || rd.locking.Skip) && !r.Catalog.Shared {
		op.IfLocked = engine.NoWait
	}
}

// readOp returns the read of a span.
func (rd *reader) readOp(r *Executor, span schema.Span) engine.Op {
	op := span.Read()
	rd.setReadOptions(r, &op)
	if rd.isPaged() {
		op.Limit = rd.page
	} else if op.Kind == engine.OpScan {
		op.Limit = rd.limit
	}
	if rd.takesLocks {
		applyLocking(&op, rd.locking, rd.table)
		// A GET also locks a key that has no value, but PostgreSQL locks only rows that exist. So
		// does a scan.
		if op.Kind == engine.OpGet && r.Env.Postgres {
			op.Kind, op.To = engine.OpScan, op.Key+"\x00"
		}
	}
	return op
}

// snapshotBeforeWait precedes a function that can wait for another transaction, or let one go on. Under READ
// COMMITTED the first read takes the statement's snapshot, but in PostgreSQL the snapshot is older than any such
// call. If no read has come yet, a key without a value is therefore read. It returns false if the run is halted.
func (r *Executor) snapshotBeforeWait() bool {
	if r.needsNoPin || r.halted {
		return !r.halted
	}
	r.needsNoPin = true
	o := &r.Txn.Options
	canPinSnapshot := o.Isolation == engine.ReadCommitted && !o.Locking && !r.Catalog.Shared
	if canPinSnapshot && !r.hasSnapshot && r.plan.Scanned != nil {
		r.hasSnapshot = true
		r.enqueue(engine.Op{Kind: engine.OpGet, Key: r.plan.Scanned.Name + "#snapshot", SetsSnapshot: true})
	}
	return !r.halted
}

// receive takes the results of the queued reads. Entries of a secondary index give the keys of the
// rows to read next. After a full page, the span continues with a larger one.
func (rd *reader) receive(r *Executor) {
	rd.isWaiting, rd.pairs = false, rd.takePairs(r)
	switch {
	case rd.walkedKeys != nil:
		rd.pairs, rd.walkedKeys = inWalkOrder(rd.pairs, rd.walkedKeys), nil
	case rd.index != &rd.table.Key && len(rd.spans) > 0:
		rd.setEntries(appendKeys(nil, rd.pairs))
		rd.pairs, rd.spans, rd.merged = nil, nil, nil
	case rd.isPaged() && len(rd.pairs) == rd.page:
		rd.spans[0].From = rd.pairs[rd.page-1].Key + "\x00"
		if !rd.takesLocks {
			rd.page = min(4*rd.page, maxPageSize)
		}
	default:
		rd.spans = nil
	}
	if rd.index == &rd.table.Key {
		rd.pairs = rd.pairs[rd.skip(len(rd.pairs)):]
	}
}

// takePairs returns what the latest batch has read.
func (rd *reader) takePairs(r *Executor) []engine.Pair {
	r.checkSchema(rd.table, rd.index, rd.skipped|rd.ignored, rd.slots)
	pairs := r.pairs
	r.pairs = r.inline.pairs[:0]
	if len(pairs) == 1 { // it may be in the run's inline buffer, which the next read overwrites
		rd.inline[0] = pairs[0]
		return rd.inline[:]
	}
	return pairs
}

func appendKeys(keys []string, pairs []engine.Pair) []string {
	keys = slices.Grow(keys, len(pairs))
	for i := range pairs {
		keys = append(keys, pairs[i].Key)
	}
	return keys
}

// setEntries notes the rows of all matching entries of a secondary index, to be returned in the order of
// their keys. It reuses the memory of entries.
func (rd *reader) setEntries(entries []string) {
	if rd.isIndexOnly(len(entries)) {
		if !rd.isUnordered {
			entries = inRowOrder(rd.index, entries)
		}
		rd.entries = entries[rd.skip(len(entries)):]
		return
	}
	for i, entry := range entries {
		entries[i] = rd.table.RowKeyOf(rd.index, entry)
	}
	slices.Sort(entries)
	rowKeys := slices.Compact(entries)
	rd.rowKeys = rowKeys[rd.skip(len(rowKeys)):]
}

// skipLocked implements SKIP LOCKED after op has failed on a locked row. A locking read gives up
// the rest of the queue, which belongs to that row. A plain scan is retried as two scans around the
// row, and a batched read without it.
func (r *Executor) skipLocked(op engine.Op, locked error) {
	var at *engine.Error
	op.SameSnapshot = true
	op.SetsSnapshot = false
	op.Limit = 0
	switch {
	case op.Lock != 0:
		r.next, r.pairs = len(r.ops), nil
	case op.Kind != engine.OpScan || !errors.As(locked, &at):
	case op.Keys != nil:
		keys := slices.DeleteFunc(slices.Clone(*op.Keys), func(key string) bool { return key == at.Key })
		if op.Keys = &keys; len(keys) > 0 {
			r.ops = slices.Insert(r.ops, r.next, op)
		}
	default:
		hole := r.skipping.SpanAround(at.Key)
		parts := []engine.Op{op, op}
		parts[0].To, parts[1].Key = hole.From, hole.To
		if op.Reverse {
			slices.Reverse(parts)
		}
		parts = slices.DeleteFunc(parts, func(part engine.Op) bool { return part.Key >= part.To })
		r.ops = slices.Insert(r.ops, r.next, parts...)
	}
}

// applyLocking applies a locking clause to a read of a row of t.
func applyLocking(op *engine.Op, l parse.Locking, t *schema.Table) {
	op.Lock = engine.Exclusive
	if l.Share {
		op.Lock = engine.Shared
	}
	switch {
	case l.NoWait, l.Skip && t.ByColumn: // a skipped column would look like NULL
		op.IfLocked = engine.NoWait
	case l.Skip:
		op.IfLocked = engine.SkipLocked
	}
}

// lockRow queues the reads that lock a row and return its latest version.
func (r *Executor) lockRow(t *schema.Table, key string, l parse.Locking) {
	for _, key := range t.KeysOf(key) {
		op := engine.Op{Kind: engine.OpGet, Key: key}
		applyLocking(&op, l, t)
		r.enqueue(op)
	}
}

// takeRow decodes the one row that the latest batch has read, and reports whether there is one.
// slots is as in checkSchema.
func (r *Executor) takeRow(t *schema.Table, row types.Row, slots bind.Range) bool {
	r.checkSchema(t, &t.Key, 0, slots)
	pairs := r.pairs
	r.pairs = r.inline.pairs[:0]
	if len(pairs) > 0 {
		r.decode(t, pairs, row, 0)
	}
	return len(pairs) > 0 && !r.halted
}
