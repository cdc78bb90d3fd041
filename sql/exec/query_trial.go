package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/sql/plan"
	"conclave/sql/schema"
)

// A plan that suits a large table takes more operations than a plain scan of a small one. There are no
// statistics, so the plain scan runs first, with a limit on its reads. If they stay below the limit, they
// have returned what they would have without it, and the scan goes on. Otherwise it has overflowed: it
// discards them, and the plan for large tables takes its place.

// trialLimit is the usual number of keys at which a scan on trial overflows.
const trialLimit = 64

// trial is the state of a scan with such a limit. The trial ends at the scan's first row.
type trial struct {
	reader reader // as it was before the scan started
	// endsScan is set if the operator above replaces a scan that has overflowed. Otherwise the scan
	// chooses among its candidates.
	endsScan bool
	// isOptional is set if the statement may need none of the rows. The scan then reads them all before it
	// returns the first, and overflows where it would wait.
	isOptional bool
	maxKeys    int
	// limit is that of the queued scans of the index. It is 0 if there are none.
	limit    int
	numKeys  int // what the earlier scans of the index have returned
	numSpans int // those of the scan, each of which takes an operation
	reads    []*tooling.PartialRead
}

// openOnTrial opens a scan that ends without a row, and sets hasOverflowed, if it finds many keys. It returns
// nil if the scan runs repeatedly, or if the limit cannot be applied.
func (r *Executor) openOnTrial(n *plan.Scan) *scan {
	if n.IsRepeated || !canLimitReads(n) {
		return nil
	}
	s := r.openScan(n)
	s.trial = &trial{reader: s.reader, endsScan: true, maxKeys: trialLimit}
	return s
}

// canLimitReads reports whether all reads that a started scan queues before its first row are its own. The
// values of an alternative are evaluated only when its turn has come.
func canLimitReads(n *plan.Scan) bool {
	return n.Alternatives == nil || !slices.ContainsFunc(n.Filter, needsRun)
}

// readOnTrial is read for a scan that is on trial.
func (s *scan) readOnTrial(r *Executor) bool {
	t := s.trial
	if t.receive(r) {
		s.abandonTrial(r)
		return false
	}
	hasRow := s.read(r)
	if r.halted {
		t.limitReads(r, s.reader.index)
	} else {
		s.trial = nil
	}
	return hasRow
}

// limitReads applies the limit to the queued scans of an index.
func (t *trial) limitReads(r *Executor, index *schema.Index) {
	for i := range r.ops {
		op := &r.ops[i]
		if t.isOptional {
			// The refusal of a later part would release the locks that the statement has taken so far.
			op.IfLocked, op.Part = engine.NoWait, engine.FirstPart
			r.isCounting = true
		}
		if op.Kind != engine.OpScan || op.Keys != nil || !strings.HasPrefix(op.Key, index.Prefix()) {
			continue
		}
		if op.Limit == 0 || op.Limit > t.maxKeys {
			op.Limit = t.maxKeys
		}
		t.limit = op.Limit
		partial, isPartial := op.Filter.(*tooling.PartialRead)
		if !isPartial {
			partial = &tooling.PartialRead{Filter: op.Filter}
			op.Filter = partial
		}
		t.reads = append(t.reads, partial)
	}
}

// receive counts the keys that the queued scans have returned, and reports whether they are too many.
func (t *trial) receive(r *Executor) (hasOverflowed bool) {
	if t.isOptional && r.wasRefused {
		r.wasRefused = false
		return true
	}
	if t.limit == 0 {
		return t.numSpans >= t.maxKeys
	}
	t.numKeys += len(r.pairs)
	hasOverflowed = len(r.pairs) >= t.limit || t.numKeys >= t.maxKeys
	t.limit = 0
	return hasOverflowed
}

// abandonTrial discards what the scan has read, also for CHECK, and returns it to its start.
func (s *scan) abandonTrial(r *Executor) {
	t := s.trial
	demand, probes := s.demand, s.probes
	for _, read := range t.reads {
		*read = *unusedRead(schema.PrefixSpan(s.Table.Name))
	}
	r.pairs = r.inline.pairs[:0]
	*s = scan{Scan: s.Scan, reader: t.reader, lockCandidates: s.lockCandidates, unresolved: s.unresolved}
	s.hasOverflowed = true
	s.demand, s.probes = demand, probes
	// The scan's own access has been counted up to the first limit of a dive.
	s.dive = dive{limit: firstDiveLimit, position: 1}
}

// extremes returns the rows of a plan.Extremes.
type extremes struct {
	whole   *scan // nil once it has overflowed
	ends    []plan.Node
	current operator
}

func (e *extremes) next(r *Executor) bool {
	if e.whole != nil {
		if hasRow := e.whole.next(r); !e.whole.hasOverflowed {
			return hasRow
		}
		e.whole = nil
	}
	for e.current == nil || !e.current.next(r) {
		if r.halted || len(e.ends) == 0 {
			return false
		}
		e.current = r.open(e.ends[0])
		e.ends = e.ends[1:]
	}
	return true
}
