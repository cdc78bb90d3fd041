package exec

import (
	"slices"
	"sync"

	"conclave/engine"
	"conclave/internal/sql/bind"
	"conclave/internal/sql/builtin"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/types"
)

// The engine records each transaction's reads, and the CHECK statement searches that history for
// isolation anomalies. A SQL statement reads more keys than its result depends on. The filters here
// say which changes of those keys would have mattered, so that CHECK reports no anomaly for others.

// predicate is the engine.RowFilter of a scan: a row matters only if it matches the terms.
type predicate struct {
	table      *schema.Table
	row        bind.Range
	terms      []*bind.Expr
	slots      []types.Value // as they were when the scan began; nil if the terms read only row
	args       []types.Value // of its parameters
	context    builtin.Context
	isRelocked bool // a matching row is read again under a lock, and only that read counts
}

// rowFilter returns the filter for the reads of a scan, or nil if all its keys matter.
func (r *Executor) rowFilter(s *scan) engine.RowFilter {
	terms := s.Filter
	if slices.ContainsFunc(terms, needsRun) { // without these terms, more rows match
		terms = slices.DeleteFunc(slices.Clone(terms), needsRun)
	}
	if len(terms) == 0 && !s.isRelocked {
		return nil
	}
	context := r.context
	context.Poller = noLongWork{}
	// The history keeps the filter, so it gets a copy of the slots only if it needs one.
	var slots []types.Value
	before, after := bind.Range{Hi: s.Lo}, bind.Range{Lo: s.Hi, Hi: len(r.slots)}
	readsOtherRows := func(e *bind.Expr) bool { return e.Reads(before) || e.Reads(after) }
	if slices.ContainsFunc(terms, readsOtherRows) {
		slots = slices.Clone(r.slots)
	}
	return &predicate{s.Table, s.Range, terms, slots, slices.Clone(r.args), context, s.isRelocked}
}

// needsRun reports whether e cannot be evaluated after its statement has ended.
func needsRun(e *bind.Expr) bool {
	return e.Query != nil || e.IsVolatile() || slices.ContainsFunc(e.Args, needsRun)
}

// Matters implements engine.RowFilter.
func (p *predicate) Matters(key string, read, other *string) bool {
	m := matchers.Get().(*matcher)
	defer matchers.Put(m)
	if m.matchesRead(p, key, read) {
		return !p.isRelocked
	}
	return m.matches(p, key, other)
}

// matcher evaluates predicates, whose statements may have ended, in an Executor of its own.
type matcher struct {
	job      Job
	executor Executor
	// CHECK compares one version that was read with many others, so the latest answer for such a
	// version is kept.
	latestRead    versionTest
	isLatestMatch bool
}

// versionTest identifies the test of a predicate on a version of a key.
type versionTest struct {
	predicate  *predicate
	key, value string
}

// matchers has the idle matchers. To allocate an Executor takes longer than most tests.
var matchers = sync.Pool{New: func() any { return new(matcher) }}

// matchesRead is matches for the version that was read.
func (m *matcher) matchesRead(p *predicate, key string, value *string) bool {
	if value == nil {
		return false
	}
	if test := (versionTest{p, key, *value}); test != m.latestRead {
		m.isLatestMatch = m.matches(p, key, value)
		m.latestRead = test
	}
	return m.isLatestMatch
}

// matches reports whether a version of a key can belong to a matching row. If in doubt it returns
// true: for a key that holds no whole row, and if decoding or evaluation fails.
func (m *matcher) matches(p *predicate, key string, value *string) bool {
	if value == nil {
		return false
	}
	if p.table.ByColumn || !p.table.IsRowKey(key) {
		return true
	}
	r := m.resetFor(p)
	r.decode(p.table, []engine.Pair{{Key: key, Value: *value}}, r.row(p.row), 0)
	// An error sets the flag halted.
	return r.halted || r.allTrue(p.terms) || r.halted
}

// resetFor returns the executor, with nothing left of earlier tests but its buffers.
func (m *matcher) resetFor(p *predicate) *Executor {
	r := &m.executor
	m.job.Env = p.context.Env
	r.Job = &m.job
	r.halted = false
	r.err = nil
	numSlots := max(len(p.slots), p.row.Hi)
	slots := slices.Grow(r.slots[:0], numSlots)[:numSlots]
	clear(slots[copy(slots, p.slots):])
	r.evalState = evalState{context: p.context, args: p.args, slots: slots, stack: r.stack[:0]}
	return r
}

// existence is the engine.RowFilter of a read that only asks whether a key exists.
type existence struct{}

// Matters implements engine.RowFilter.
func (existence) Matters(_ string, read, other *string) bool {
	return (read == nil) != (other == nil)
}

// irrelevant is the engine.RowFilter of a read that cannot cause an anomaly: the read of a table's
// schema, which the catalog checks for conflicts, or a read that is repeated under a lock.
type irrelevant struct{}

// Matters implements engine.RowFilter.
func (irrelevant) Matters(string, *string, *string) bool { return false }
