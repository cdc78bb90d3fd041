package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/plan"
)

// A LIMIT tells the scan below it how many rows it still wants. The scan then asks for no more, and so
// does not wait for uncommitted rows beyond them. If each key that the scan reads is one row of the LIMIT's
// input, it also drops the keys that OFFSET skips, without reading their rows.

// minSkippedRows is the OFFSET from which keys are dropped. A smaller one gets its rows, so that the trace and
// the history of a small table show which rows were read.
const minSkippedRows = 32

// demand links a scan or a join to the limit above it. Its zero value knows of none.
type demand struct {
	by *limit
	// isDirect is set if the operators in between pass each row on, and compute nothing that can fail.
	isDirect bool
	// isBelowSort is set if one of them sorts, unless the scan's Order makes that needless.
	isBelowSort bool
	// isUnpredictable is set if the rows that the LIMIT still wants do not show when it stops its input: one of
	// the operators holds rows back or makes several of one, or a further LIMIT is above it.
	isUnpredictable bool
	// isBelowGroup is set if the LIMIT counts groups of rows.
	isBelowGroup bool
}

// passDemand passes d down to the scan that supplies o with rows, if o takes them only as it needs them.
func passDemand(o operator, d demand) {
	indirect := demand{by: d.by, isUnpredictable: d.isUnpredictable, isBelowGroup: d.isBelowGroup}
	switch o := o.(type) {
	case *scan:
		o.demand = d
	case *project:
		isComputed := func(output int) bool { return o.Query.Outputs[output].Op != bind.Slot }
		d.isDirect = d.isDirect && !slices.ContainsFunc(o.Outputs, isComputed)
		passDemand(o.input.operator, d)
	case *sorter:
		d.isBelowSort, d.isUnpredictable = true, true
		if o.FollowsScan {
			passDemand(o.input, d)
		}
	case *group:
		if o.isStreaming {
			indirect.isUnpredictable = d.isUnpredictable || d.isBelowGroup
			indirect.isBelowGroup = true
			passDemand(o.input.operator, indirect)
		}
	case *filter:
		passDemand(o.input.operator, indirect)
	case *lock:
		passDemand(o.input.operator, indirect)
	case *distinct:
		passDemand(o.input, indirect)
	case *limit:
		o.isBelowLimit = true
	case *join:
		o.demand = indirect
		// All rows that come of one left row are in one group, however many they are.
		indirect.isUnpredictable = d.isUnpredictable || !d.isBelowGroup
		passDemand(o.left, indirect)
	}
}

// applyDemand gives the scan's reader the limit above it. A scan on trial may start again, so it ignores that.
func (s *scan) applyDemand(r *Executor) {
	in, d := &s.reader, s.demand
	if d.by == nil || s.trial != nil {
		return
	}
	hasOrder := s.Order != nil && s.Order.Presorted == nil
	keepsOrder := hasOrder || (s.Order == nil && !d.isBelowSort)
	in.wantedBy = d.by
	isEachKeyARow := s.hasOnlyMatches() && !s.Table.ByColumn && !in.locking.For
	in.isExact = d.isDirect && keepsOrder && isEachKeyARow
	// A row of the table that is dropped is not validated.
	isValid := in.index != &s.Table.Key || r.Catalog.HasOnlyValidRows()
	in.maySkip = isValid && d.by.offset >= minSkippedRows
}

// hasOnlyMatches reports whether every key in the scan's spans is that of a row that passes its filter.
func (s *scan) hasOnlyMatches() bool {
	if !s.Exact || len(s.Bounds) == 0 {
		return s.Exact
	}
	// The entries of NULL come first, so only a lower bound excludes them.
	isLower := func(b plan.Bound) bool { return b.Op == parse.Gt || b.Op == parse.Ge }
	return s.Table.Columns[s.Index.Columns[len(s.Equal)]].NotNull || slices.ContainsFunc(s.Bounds, isLower)
}

// hasCount reports whether a LIMIT bounds the rows that are taken from the reader.
func (rd *reader) hasCount() bool { return rd.wantedBy != nil && rd.wantedBy.count >= 0 }

// wanted returns how many keys to ask for after numRead: the rows that are still wanted, or else one. Keys that
// have given no row so far add three times their number, so that a selective filter takes few requests.
func (rd *reader) wanted(numRead int) int {
	rows, unused := 1, numRead
	if l := rd.wantedBy; rd.hasCount() {
		rows = int(min(l.count, maxPageSize) + min(l.offset, maxPageSize))
		unused = max(0, numRead-l.numTaken)
	}
	return min(rows+3*unused, maxPageSize)
}

// skip returns how many of the reader's next n rows OFFSET skips. The caller must drop them.
func (rd *reader) skip(n int) int {
	if !rd.isExact || !rd.maySkip {
		return 0
	}
	l := rd.wantedBy
	n = int(min(int64(n), l.offset))
	l.offset -= int64(n)
	l.numTaken += n
	return n
}
