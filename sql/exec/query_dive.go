package exec

import (
	"conclave/sql/plan"
	"conclave/sql/schema"
)

// There are no statistics. A scan with several candidates therefore counts the entries that each would
// read, up to a limit that grows until one stays below it (an index dive).

const (
	firstDiveLimit = 64
	// Past this many entries, a candidate that can stop early is likely to be faster.
	orderedDiveLimit = 1024
	maxDiveLimit     = 16_384
)

// dive is the progress of the choice among the candidates of a scan.
type dive struct {
	limit     int
	position  int // 0 for the scan's own access, and else the number of the candidate
	isWaiting bool
	isDone    bool
}

// choose returns the scan to run in place of s.Scan, which may be that one. It returns nil if it halts
// the run.
func (d *dive) choose(r *Executor, s *scan) *plan.Scan {
	for d.limit = max(d.limit, firstDiveLimit); d.limit <= maxDiveLimit; d.limit, d.position = 4*d.limit, 0 {
		for ; d.position <= len(s.Candidates); d.position++ {
			c := s.Scan
			if d.position > 0 {
				c = s.Candidates[d.position-1]
			}
			// An ordered candidate stops early, however many entries it has.
			if c.Order != nil && (!c.Order.IsAny || c != s.Scan && c.Index == s.Index) {
				continue
			}
			if n := d.count(r, &s.reader, c); r.halted {
				return nil
			} else if n < d.limit {
				return c
			}
		}
		if ordered := s.Ordered(); ordered != nil && d.limit >= orderedDiveLimit {
			return ordered
		}
	}
	return s.Scan
}

// count returns the number of entries that c reads, or any number from the limit on. It takes two calls
// if it has to read, of which the first halts the run.
func (d *dive) count(r *Executor, rd *reader, c *plan.Scan) (n int) {
	if d.isWaiting {
		n, d.isWaiting, r.pairs = len(r.pairs), false, r.inline.pairs[:0]
		rd.countWork(n)
		return n
	}
	accesses := c.Alternatives
	if accesses == nil {
		accesses = []plan.Access{c.Access}
	}
	var spans []schema.Span
	for i := range accesses {
		spans = append(spans, r.spansOf(nil, c.Table, &accesses[i])...)
	}
	if r.halted || len(spans) == 0 || len(spans) >= d.limit {
		return len(spans)
	}
	for _, span := range spans {
		op := rd.readOp(r, span)
		op.Filter = unusedRead(span)
		if span.To != "" {
			op.Limit = d.limit
		}
		r.enqueue(op)
	}
	if d.isWaiting = true; rd.locking.Skip {
		r.skipping = rd.table
	}
	return 0
}
