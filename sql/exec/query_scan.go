package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
)

// The operators that scan a table and lock its rows. query_operators.go has their contract.

// scan returns the rows of a table that match a filter.
type scan struct {
	*plan.Scan
	reader      reader
	isStarted   bool
	hasRow      bool // the slots hold a row that is not yet tested
	needsFilter bool // a row that is read can fail the filter
	inline      [1]schema.Span
	// lockCandidates is set if the rows that the statement selects are read again under a lock.
	lockCandidates *lockCandidates
	// unresolved has the terms of the filter that resolveSubqueries has yet to add.
	unresolved []*bind.Expr
	hasMatched bool
	probes     *probes // set if the scan is the inner side of a hash join or a semi-join
	demand     demand

	alternative int // the element of Alternatives that the reader reads
	dive        dive
	trial       *trial // if set, the scan has returned no row yet, and its reads are limited
	// hasOverflowed is set once a trial has found too many keys.
	hasOverflowed bool
	merge         *merge // if set, the rows come from several readers
	// fallback is read in place of an ordered candidate whose first rows all fail the filter.
	fallback *plan.Scan

	// numTested counts the rows that the filter has passed or rejected. At quota, unless that is 0, the scan
	// sets isPaused, and returns no row until setQuota raises that.
	numTested, quota int
	isPaused         bool

	copy      *tableCopy // if set, the rows are taken from memory
	fromCopy  rowList
	hasProbed bool // fromCopy is set
	isCopying bool // prefersCopy has queued its read
}

// openScan opens a scan. One that is opened many times, as in a correlated subquery, keeps the whole
// table in memory: see opensBeforeCopy.
func (r *Executor) openScan(n *plan.Scan) *scan {
	s := &r.inline.scan
	if r.spareScan != nil {
		s, r.spareScan = r.spareScan, nil
		*s = scan{}
	} else if s.Scan != nil {
		s = new(scan)
	}
	s.Scan, s.reader.table, s.reader.index = n, n.Table, n.Index
	s.reader.slots = n.Range
	if st := r.Statement; st != nil && st.Kind == parse.Select && !st.HasLocks && !st.Writes() {
		s.skipUnusedColumns(r)
	}
	s.lockCandidates = r.relocked[n.Relation]
	isOrdered := n.Order != nil && !n.Order.IsAny
	if r.root == nil || (isOrdered && !n.IsRepeated) || r.hasSemiJoin(n.Relation) {
		return s
	}
	c := r.copies[n]
	if c == nil {
		c = &tableCopy{opensBefore: opensBeforeCopy(n, r.Catalog.Shared)}
		lazymap.Set(&r.copies, n, c)
	}
	c.opens++
	if c.opensBefore > 0 && c.opens > c.opensBefore && !isOrdered {
		s.copy = c
	} else if usesIndex := n.Score() > 0 || n.Ordered() != nil; usesIndex && n.IsRepeated && !n.IsPointLookup() {
		s.reader.repeats = c
	}
	return s
}

func (s *scan) isRelocked() bool { return s.lockCandidates != nil }

func (s *scan) isOnOptionalTrial() bool { return s.trial != nil && s.trial.isOptional }

// skipUnusedColumns tells the reader which columns the statement does not read.
func (s *scan) skipUnusedColumns(r *Executor) {
	in, t := &s.reader, s.Table
	in.skipped = r.plan.Unused(s.Range)
	// Rows may be sorted by their primary key.
	for _, c := range t.Key.Columns {
		in.skipped &^= 1 << c
	}
	in.mayReadIndexOnly = !r.Catalog.Shared
	in.followsManyRows = r.rowsExamined >= manyRows
	areRowsValid := r.OwnsCluster && r.Catalog.HasOnlyValidRows()
	in.trustsRows = areRowsValid && in.skipped != 0 && !t.ByColumn
	if in.trustsRows {
		isUsed := func(column int) bool {
			return r.plan.Unused(bind.Range{Lo: s.Lo + column, Hi: s.Lo + column + 1}) == 0
		}
		in.numLeading = schema.NumLeading(t, isUsed)
		// A sort or a merge may use the primary key although no expression reads it: to break ties,
		// or to restore the order of a swapped join. A sorter is opened before the scans below it.
		mayBeSorted := r.hasSorter || s.Ordered() != nil
		in.skipsKey = !mayBeSorted && r.Observer == nil && !slices.ContainsFunc(t.Key.Columns, isUsed)
	}
}

// reopen is open for an operator that takes the place of old, whose memory it reuses. old may be nil.
func (r *Executor) reopen(old operator, n plan.Node) operator {
	r.spareScan = scanBelow(old)
	if p, is := old.(*project); is && p.Project == n {
		p.input, p.done = input{operator: r.open(p.Input)}, 0
		return p
	}
	return r.open(n)
}

// choose decides once between the copy and the candidates. It can halt the run.
func (s *scan) choose(r *Executor) {
	in := &s.reader
	hasChosen := s.dive.isDone || s.trial != nil || s.copy != nil
	if hasChosen || in.takesLocks || r.Inspects() {
		return
	}
	if c := in.repeats; c != nil && !in.locking.For && s.dive.limit == 0 {
		if s.prefersCopy(r, c) {
			s.copy = c
		}
		if r.halted || s.copy != nil {
			return
		}
		c.indexRuns++
	}
	if s.Candidates != nil && !r.Catalog.Shared {
		if s.dive.limit == 0 && canLimitReads(s.Scan) {
			s.trial = &trial{reader: *in, maxKeys: trialLimit}
			return
		}
		chosen := s.dive.choose(r, s)
		if chosen == nil {
			return
		}
		isQueue := in.locking.For && !s.IsOneSpan()
		if isQueue && chosen.Order != nil && s.Order == nil {
			s.fallback = s.Scan // a queue's finished rows pile up at the start of the order
		}
		s.Scan, in.index = chosen, chosen.Index
	}
	s.dive.isDone = true
}

// start evaluates the spans, and decides how they are read.
func (s *scan) start(r *Executor) {
	t, in := s.Table, &s.reader
	if s.Candidates != nil || in.repeats != nil {
		if s.choose(r); r.halted {
			return
		}
	}
	s.needsFilter = !s.IsPlain() || s.copy != nil
	if s.copy != nil {
		in.index, s.isStarted = &t.Key, true
		if !s.copy.isFull {
			in.spans = []schema.Span{schema.PrefixSpan(t.Key.Prefix())}
		}
		return
	}
	if s.Alternatives != nil && !r.Catalog.Shared {
		s.needsFilter, s.copy, in.filter = true, new(tableCopy), r.rowFilter(s)
		s.startAlternative(r)
		s.isStarted = !r.halted
		return
	}
	in.spans = r.spansOf(s.inline[:0], t, &s.Access)
	if s.trial != nil {
		s.trial.numSpans = len(in.spans)
	}
	if s.Order != nil {
		s.startWalk(r)
		return
	}
	isPlainRead := r.Reads() && !in.locking.For
	hasOwnSnapshots := r.Catalog.Shared && r.hasStatementSnapshots()
	if n := len(in.spans); n > 1 && isPlainRead && hasOwnSnapshots && !in.isBatch(r, in.spans) {
		// On PostgreSQL and etcd each read would get its own snapshot, but a statement must use
		// one. Read all spans with a single scan.
		last := in.spans[n-1]
		in.merged, s.needsFilter = in.spans, true
		in.spans = []schema.Span{{From: in.spans[0].From, To: max(last.To, last.From+"\x00")}}
	}
	returnsEveryRow := !s.needsFilter && (in.takesLocks || !in.locking.For)
	if s.Limit != nil && returnsEveryRow {
		s.pushDownLimit(r)
	}
	// Rows must come in primary key order. If the keys sort differently, sort a private copy.
	in.isUnordered = s.IsUnordered
	if !s.IsKeyOrdered(t) && !s.IsUnordered {
		s.copy = new(tableCopy)
	} else if s.StopsEarly && !r.Catalog.Shared && !s.isOnOptionalTrial() {
		in.page = pageSize
	}
	in.pageForServer(r)
	s.isStarted = !r.halted
	if !in.takesLocks && s.needsRowFilter(r) {
		in.filter = r.rowFilter(s)
	}
	in.allowStop(r, s.Scan)
	if s.copy == nil && in.merged == nil {
		s.applyDemand(r)
	}
	s.considerTable(r)
	if in.index != &t.Key && in.selectivity == nil && in.isCovered() && s.hasOnlyMatches() {
		s.needsFilter = false
		in.skipsEntries = s.IsCounted && r.Observer == nil
	}
}

// pushDownLimit lets the store stop after the rows that LIMIT and OFFSET need.
func (s *scan) pushDownLimit(r *Executor) {
	in := &s.reader
	if r.Inspects() && (needsRows(s.Limit.Count) || needsRows(s.Limit.Offset)) {
		in.limit = unknownLimit
	} else if count, offset := r.evalLimit(s.Limit); count == 0 {
		in.spans = nil
	} else if count > 0 {
		const maxLimit = 1 << 30 // the sum must not overflow
		rows := min(count, maxLimit) + min(offset, maxLimit)
		in.limit = int(min(rows, maxLimit))
	}
}

// startAlternative points the reader at the current element of Alternatives.
func (s *scan) startAlternative(r *Executor) {
	a := &s.Alternatives[s.alternative]
	s.reader.index, s.reader.spans = a.Index, r.spansOf(nil, s.Table, a)
}

// startWalk hands each span to a walker.
func (s *scan) startWalk(r *Executor) {
	in := &s.reader
	var nulls []schema.Span
	if !s.Order.IsAny {
		nulls = r.spansOf(nil, s.Table, &plan.Access{Index: s.Index, Equal: s.Equal,
			Bounds: []plan.Bound{{Op: parse.IsNull}}})
	}
	s.isStarted = !r.halted
	if r.halted || r.Inspects() {
		return
	}
	if s.needsRowFilter(r) {
		in.filter = r.rowFilter(s)
	}
	s.applyDemand(r)
	if len(in.spans) > 1 {
		in.isExact = false
		s.merge = newMerge(r, s, nulls)
	} else {
		in.allowStop(r, s.Scan)
		in.walk(s.Scan, in.spans, nulls)
	}
}

func (s *scan) next(r *Executor) bool {
	if s.isPaused {
		return false
	}
	if !s.isStarted {
		s.copy, s.reader.merged = s.sharedCopy(), nil
		s.start(r)
		if r.halted {
			return false
		}
	}
	if t := s.trial; t != nil {
		s.hasRow = s.readOnTrial(r)
		if s.hasOverflowed {
			return !t.endsScan && s.next(r)
		} else if !s.hasRow {
			s.resolveSubqueries(r)
			return false
		}
	}
	for s.hasRow || s.read(r) {
		if r.plan.SemiJoins != nil && !s.IsRepeated {
			r.outerScan = s
		}
		matches := !s.needsFilter || r.allTrue(s.Filter)
		if s.hasRow = r.halted; !r.halted {
			s.countTested()
		}
		if r.Observer != nil && matches && !r.halted {
			s.observeMatch(r)
		}
		if matches || r.halted {
			s.fallback = nil
			if !s.hasMatched && !r.halted {
				s.hasMatched = true
				s.resolveSubqueries(r)
			}
			return matches
		}
		if s.isPaused {
			return false
		}
		if s.numTested > orderedDiveLimit && s.fallback != nil {
			s.resolveSubqueries(r)
			in := reader{table: s.Table, index: s.fallback.Index, locking: s.reader.locking}
			*s = scan{Scan: s.fallback, reader: in, lockCandidates: s.lockCandidates, dive: s.dive, demand: s.demand}
			return s.next(r)
		}
	}
	s.resolveSubqueries(r)
	return false
}

func (s *scan) read(r *Executor) bool {
	row, c := r.row(s.Range), s.copy
	if s.merge != nil {
		return s.merge.next(r, row)
	} else if c == nil {
		return s.reader.next(r, row)
	}
	if !c.isFull {
		s.fillCopy(r)
	}
	if !s.hasProbed && !r.halted {
		if rows := s.candidates(r); !r.halted {
			s.fromCopy, s.hasProbed = rowList{s.Range, rows}, true
		}
	}
	return !r.halted && s.fromCopy.next(r)
}

// lock locks each row of its input, and tests it again if it has changed since it was read.
type lock struct {
	*plan.Lock
	locking   parse.Locking
	input     input
	locked    int // the number of tables whose current row is locked
	isWaiting bool
	recheck
	keyShare
	lockOrder
	batch lockBatch // see lockAhead

	recorders []lockRecorder
	// picksByOrder is set if a LIMIT or an OFFSET may select rows by their position in the input.
	picksByOrder bool
}

// lockingOf returns the locks that n takes in this transaction, and whether its scan takes them.
func (r *Executor) lockingOf(n *plan.Lock) (l parse.Locking, isDirect bool) {
	if l = n.Locking; n.ForWrite {
		// Under pessimistic READ COMMITTED, a writer locks each row and then uses its latest
		// version.
		l.For = r.hasStatementSnapshots() && r.Txn.Options.Pessimistic
	}
	return l, l.For && n.Direct != nil && r.guardMode(n, n.Direct.Table) == 0 &&
		r.mayLockDirectly(n)
}

// mayLockDirectly reports whether a locking scan returns the right rows for n. Under READ COMMITTED
// such a scan searches again after a wait, and so finds rows that are not in the statement's
// snapshot. Other reads of the statement would contradict those, and PostgreSQL returns none.
func (r *Executor) mayLockDirectly(n *plan.Lock) bool {
	if !r.hasStatementSnapshots() || r.Catalog.Shared || n.NoWait || n.Skip {
		return true
	}
	return r.plan.ReadsOnly(n) && (!r.Env.Postgres || n.Direct.IsPointLookup() && n.Direct.IsOneSpan())
}

// guardMode returns the mode in which n locks the guard of a row of t, or 0 for no lock. The guard
// is a key whose lock protects only the row's primary key, for foreign keys and FOR KEY SHARE.
func (r *Executor) guardMode(n *plan.Lock, t *schema.Table) engine.LockMode {
	switch {
	// Conclave's dialect uses guards only in referenced tables, for FOR KEY SHARE and for writes.
	case !r.Env.Postgres && (t.Children == nil || !n.KeyOnly && !n.ForWrite):
	case n.KeyOnly:
		return engine.Shared
	case !n.NoKey && !n.Skip:
		return engine.Exclusive
	}
	return 0
}

func (r *Executor) openLock(n *plan.Lock) operator {
	in := r.open(n.Input)
	locking, isDirect := r.lockingOf(n)
	if !locking.For {
		return in
	}
	s := scanBelow(in)
	if s != nil {
		s.reader.locking = locking
		s.reader.takesLocks = isDirect
		if isDirect {
			r.needsNoPin = r.needsNoPin || r.plan.ReadsOnly(n)
			return in
		}
	}
	l := &lock{Lock: n, locking: locking, input: input{operator: in}}
	// SKIP LOCKED does not promise the first rows.
	l.picksByOrder = (r.mayStopEarly || n.Query.Offset != nil) && !n.Skip
	l.recordInput(r, in, nil, false)
	l.recordJoinedTables(r)
	if s == nil {
		// The input is a join, which keeps its current rows in the slots. Locking reads newer
		// versions into the same slots, so let the join finish first.
		l.input.operator = &buffer{input: in, slots: n.Slots}
	}
	hasOneRow := s != nil && s.IsPointLookup() && s.IsOneSpan()
	if !hasOneRow && l.mayLockAhead(r) {
		l.input.operator = &lockAhead{lock: l, input: l.input.operator}
	}
	return l
}

// scanBelow returns the scan that is the only source of o, or nil.
func scanBelow(o operator) *scan {
	switch o := o.(type) {
	case *scan:
		return o
	case *project:
		return scanBelow(o.input.operator)
	case *sorter:
		return scanBelow(o.input)
	}
	return nil
}

// peek is input.peek, and tells the recorders of each new row and of the end.
func (l *lock) peek(r *Executor) bool {
	if l.input.hasRow {
		return true
	}
	hasRow := l.input.peek(r)
	for i := range l.recorders {
		if hasRow {
			l.recorders[i].recordRow(r)
		} else if !r.halted {
			l.recorders[i].recordEnd(r)
		}
	}
	return hasRow
}

func (l *lock) next(r *Executor) bool {
	for l.peek(r) {
		exists := true
		for ; exists && l.locked < len(l.Tables); l.locked++ {
			exists = l.lockCurrentRow(r, l.Tables[l.locked])
			if r.halted {
				return false
			}
		}
		matches := exists && (l.changed == nil || r.stillJoins(l.Joins) && l.stillMatches(r, l.Recheck))
		if !l.input.consume(r) {
			return false
		}
		for i := range l.recorders {
			l.recorders[i].recordRejoin(r, l, matches)
			if l.picksByOrder {
				l.recorders[i].recordOutcome(r, l, matches)
			}
		}
		l.locked, l.recheck = 0, recheck{}
		if matches {
			return true
		}
	}
	return false
}

// lockCurrentRow locks the current row of one table. It takes two calls: the first queues the reads
// and halts the run, and the second reports whether the row still exists.
func (l *lock) lockCurrentRow(r *Executor, rel *bind.Relation) bool {
	t, row := rel.Table, r.row(rel.Range)
	isGranted := l.batch.supply(r, t, row) || (l.isWaiting && !l.mustAskAgain(r))
	l.isWaiting = !isGranted
	if isGranted {
		// Copy the row into the spare capacity of the stack, to avoid an allocation.
		r.stack = slices.Grow(r.stack, len(row))
		before := append(r.stack, row...)[len(r.stack):]
		exists := r.takeRow(t, row, rel.Range) && !r.wasReplaced(t, row)
		if !exists || l.KeyOnly {
			l.adjust(r, t, row, before, exists)
		}
		if !exists || !slices.Equal(before, row) {
			r.restartIfRewritten(t)
		}
		if !slices.Equal(before, row) {
			l.changed = append(l.changed, rowVersion{rel.Range, slices.Clone(before)})
		}
		return exists
	}
	mode := r.guardMode(l.Lock, t)
	if mode != 0 && !r.keepsKey(l.NewKey) {
		op := engine.Op{Kind: engine.OpLock, Key: r.guardKey(t, &t.Key, row), Lock: mode}
		if l.NoWait || l.Skip {
			op.IfLocked = engine.NoWait
		} else if mode == engine.Exclusive && !t.ByColumn && !r.Catalog.Shared {
			l.lockBoth(r, t, op, t.RowKey(row))
			return false
		}
		r.enqueue(op)
	}
	if mode == engine.Shared {
		l.keyShare = keyShare{keepsRow: r.isOutdated(t, row)}
		r.enqueue(t.RowSpan(t.RowKey(row)).Read())
	} else {
		r.lockRow(t, t.RowKey(row), l.locking)
	}
	if l.Skip {
		r.skipping = t
	}
	return false
}
