package exec

import (
	"math"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/sql/bind"
	"conclave/sql/builtin"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// The engine records each transaction's reads, and the CHECK statement searches that history for
// isolation anomalies. A SQL statement reads more keys than its result depends on. The filters here
// say which changes of those keys would have mattered, so that CHECK reports no anomaly for others.

// predicate is the engine.RowFilter of a scan: a row matters only if it matches the terms.
type predicate struct {
	table *schema.Table
	row   bind.Range
	terms []*bind.Expr
	outer []slotValue // the other slots that the terms read, as they were when the scan began
	*statementInputs
	// subqueryTerms has the other terms of the scan, once their subqueries have run. It may be nil.
	subqueryTerms *resolvedTerms
	// candidates is set if the rows that the statement selects are read again under a lock.
	candidates *lockCandidates
	// probes is that of the scan, and may be nil.
	probes *probes
	// skippingStatement is the text of the statement, if mayBeSkipped is true of the scan. Otherwise it is "".
	skippingStatement string
}

// statementInputs is what all predicates of a statement share.
type statementInputs struct {
	args    []types.Value // the values of the parameters
	context builtin.Context
	// argsAllocation is the memory of args, and planAllocation that of the plan, which has the terms.
	argsAllocation tooling.Allocation
	planAllocation *tooling.Allocation
}

func (r *Executor) newStatementInputs() *statementInputs {
	in := &statementInputs{args: slices.Clone(r.args), context: r.context, planAllocation: r.plan.Allocation}
	in.context.Poller = noLongWork{}
	in.argsAllocation.Bytes = valueSize*len(r.args) + totalLength(r.args)
	// The arguments of a cached plan are literals, which can point into the statement's source.
	if r.cached != nil {
		in.argsAllocation.Bytes += len(r.Statement.Source)
	}
	return in
}

// Allocations implements tooling.SizedFilter.
func (in *statementInputs) Allocations() (parameters, plan *tooling.Allocation) {
	return &in.argsAllocation, in.planAllocation
}

type slotValue struct {
	slot  int
	value types.Value
}

// needsRowFilter reports whether the statement may read keys with the scan that do not matter.
func (s *scan) needsRowFilter(r *Executor) bool {
	return s.needsFilter || s.probes != nil || s.isRelocked() || r.mayBeSkipped(s)
}

// rowFilter returns the filter for the reads of a scan, or nil if all its keys matter.
func (r *Executor) rowFilter(s *scan) engine.RowFilter {
	terms := s.Filter
	var subqueryTerms *resolvedTerms
	if slices.ContainsFunc(terms, needsRun) {
		subqueryTerms = s.subqueryTerms(r)
		terms = slices.DeleteFunc(slices.Clone(terms), needsRun)
	}
	hasTerms := len(terms) > 0 || subqueryTerms != nil || s.probes != nil
	if !hasTerms && !s.isRelocked() && !r.mayBeSkipped(s) {
		return nil
	}
	p := r.newPredicate(s.Relation, terms)
	p.subqueryTerms = subqueryTerms
	if s.probes != nil {
		p.probes = s.probes
		p.outer = append(p.outer, s.probes.outer...) // so that a matcher has these slots
	}
	p.candidates = s.lockCandidates
	if r.mayBeSkipped(s) {
		p.skippingStatement = r.Statement.Text
	}
	return p
}

// mayBeSkipped reports whether a scan takes no locks, in a statement with SKIP LOCKED. Such a scan may read a
// row only on behalf of a job that the statement skips, so it is unknown which of its rows matter.
func (r *Executor) mayBeSkipped(s *scan) bool {
	skipsLocked := r.Statement != nil && r.Statement.SkipsLocked
	return skipsLocked && !s.reader.takesLocks && !s.isRelocked()
}

func (r *Executor) newPredicate(relation *bind.Relation, terms []*bind.Expr) *predicate {
	if r.inputs == nil {
		r.inputs = r.newStatementInputs()
	}
	p := &predicate{table: relation.Table, row: relation.Range, terms: terms, statementInputs: r.inputs}
	p.copyOuterSlots(r, terms)
	return p
}

// copyOuterSlots adds the slots of other rows that some expressions read to p.outer.
func (p *predicate) copyOuterSlots(r *Executor, list []*bind.Expr) {
	for _, e := range list {
		if e.Op == bind.Slot && !p.row.Has(e.Slot) {
			p.outer = append(p.outer, slotValue{e.Slot, r.slots[e.Slot]})
		}
		p.copyOuterSlots(r, e.Args)
	}
}

// needsRun reports whether e cannot be evaluated after its statement has ended.
func needsRun(e *bind.Expr) bool {
	return e.Query != nil || e.IsVolatile() || slices.ContainsFunc(e.Args, needsRun)
}

func readsOtherRows(e *bind.Expr, row bind.Range) bool {
	return e.Reads(bind.Range{Hi: row.Lo}) || e.Reads(bind.Range{Lo: row.Hi, Hi: math.MaxInt})
}

// isFunctionOfRow reports whether e can be computed from one row and the statement's parameters.
func isFunctionOfRow(e *bind.Expr, row bind.Range) bool {
	return !needsRun(e) && !readsOtherRows(e, row)
}

// Matters implements engine.RowFilter.
func (p *predicate) Matters(key string, read, other *string) bool {
	// A key that holds no whole row can belong to a matching row whenever it exists.
	if p.table.ByColumn || !p.table.IsRowKey(key) {
		if read != nil {
			return p.candidates == nil
		}
		return other != nil
	}
	m := matchers.Get().(*matcher)
	defer matchers.Put(m)
	// A row with a move is judged as an ordinary read, but not again by its absent index entries.
	if p.candidates != nil && (p.candidates.moves[key] == nil || read == nil) {
		return p.candidates.matters(m, p, key, read, other)
	}
	if _, wasMatch := m.testRead(p, key, read); wasMatch {
		return true
	}
	_, isMatch := m.test(p, key, other)
	return isMatch
}

// RowOf implements tooling.IndexFilter.
func (p *predicate) RowOf(entry string) (rowKey string, isEntry bool) {
	if p.table.ByColumn {
		return "", false
	}
	if index := indexWithEntry(p.table, entry); index != nil {
		return p.table.RowKeyOf(index, entry), true
	}
	return "", false
}

// indexWithEntry returns the secondary index among whose entries a key is, or nil.
func indexWithEntry(t *schema.Table, key string) *schema.Index {
	for i := range t.Indexes {
		if strings.HasPrefix(key, t.Indexes[i].Prefix()) {
			return &t.Indexes[i]
		}
	}
	return nil
}

// Matches reports whether a row satisfies the terms, or makes one of them fail.
func (p *predicate) Matches(row types.Row) bool {
	m := matchers.Get().(*matcher)
	defer matchers.Put(m)
	r := m.load(p, row)
	return r.allTrue(p.terms) || r.halted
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
