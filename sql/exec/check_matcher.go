package exec

import (
	"slices"
	"sync"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// matcher evaluates predicates, whose statements may have ended, in an Executor of its own.
type matcher struct {
	job      Job
	executor Executor
	// loaded is the predicate for which the executor was last reset.
	loaded *predicate
	// rows has recently decoded versions, because CHECK tests a version with the predicates of many
	// statements. rowBytes is their size.
	rows     map[storedRow]types.Row
	rowBytes int
	// latestRead is kept because CHECK compares one version that was read with many others.
	latestRead testedRow
}

// storedRow is a version of a row, as the store has it.
type storedRow struct {
	table      *schema.Table
	key, value string
}

// testedRow is the result of testing a version of a row with a predicate.
type testedRow struct {
	predicate *predicate
	stored    storedRow
	// row is nil if the version cannot be decoded.
	row     types.Row
	isMatch bool
}

// maxMatcherBytes limits matcher.rowBytes.
const maxMatcherBytes = 4 << 20

// matchers has the idle matchers. To allocate an Executor takes longer than most tests.
var matchers = sync.Pool{New: func() any { return &matcher{rows: map[storedRow]types.Row{}} }}

// testRead is test for the version that was read.
func (m *matcher) testRead(p *predicate, key string, value *string) (row types.Row, isMatch bool) {
	if value == nil {
		return nil, false
	}
	stored := storedRow{p.table, key, *value}
	if m.latestRead.predicate != p || m.latestRead.stored != stored {
		row, isMatch = m.test(p, key, value)
		m.latestRead = testedRow{p, stored, row, isMatch}
	}
	return m.latestRead.row, m.latestRead.isMatch
}

// test decodes a version of a row, and reports whether it can match. An absent version cannot. If
// decoding or evaluation fails, the version counts as a match. The caller must not modify the row.
func (m *matcher) test(p *predicate, key string, value *string) (row types.Row, isMatch bool) {
	if value == nil {
		return nil, false
	}
	row = m.decode(storedRow{p.table, key, *value})
	if row == nil {
		return nil, true
	}
	r := m.load(p, row)
	isMatch = p.probes.dependOn(r, key) && r.allTrue(p.terms) && p.subqueryTerms.allTrue(r)
	if isMatch && p.candidates != nil {
		isMatch = p.candidates.joinTerms.allTrue(r)
	}
	// An error sets the flag halted.
	return row, isMatch || r.halted
}

// decode returns the columns of a version, or nil if it is no valid row of its table.
func (m *matcher) decode(stored storedRow) types.Row {
	if row, isCached := m.rows[stored]; isCached {
		return row
	}
	row := make(types.Row, len(stored.table.Columns))
	pairs := []engine.Pair{{Key: stored.key, Value: stored.value}}
	if _, isValid := stored.table.DecodeColumns(pairs, row, 0); !isValid {
		return nil
	}
	if m.rowBytes > maxMatcherBytes {
		clear(m.rows)
		m.rowBytes = 0
	}
	m.rows[stored] = row
	m.rowBytes += valueSize*len(row) + len(stored.value)
	return row
}

// eval returns the value of an expression for a row, or false if that is an error.
func (m *matcher) eval(p *predicate, e *bind.Expr, row types.Row) (types.Value, bool) {
	if e.Op == bind.Slot {
		return row[e.Slot-p.row.Lo], true
	}
	r := m.load(p, row)
	value := r.eval(e)
	return value, !r.halted
}

// load returns the executor, ready to evaluate the expressions of a predicate on a row.
func (m *matcher) load(p *predicate, row types.Row) *Executor {
	r := &m.executor
	// Earlier tests must not count toward the limits of a statement.
	hasUsedResources := r.heldBytes != 0 || r.heldRows != 0 || r.rowsExamined != 0
	if m.loaded != p || r.halted || hasUsedResources {
		m.resetFor(p)
	}
	r.context = p.context
	copy(r.row(p.row), row)
	return r
}

// resetFor leaves nothing of earlier tests in the executor but its buffers.
func (m *matcher) resetFor(p *predicate) {
	r := &m.executor
	m.loaded = p
	m.job.Env = p.context.Env
	r.Job = &m.job
	r.halted = false
	r.err = nil
	numSlots := p.row.Hi
	for _, outer := range p.outer {
		numSlots = max(numSlots, outer.slot+1)
	}
	slots := slices.Grow(r.slots[:0], numSlots)[:numSlots]
	clear(slots)
	for _, outer := range p.outer {
		slots[outer.slot] = outer.value
	}
	r.evalState = evalState{args: p.args, slots: slots, stack: r.stack[:0]}
}
