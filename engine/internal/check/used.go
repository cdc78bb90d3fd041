package check

import (
	"slices"
	"sort"

	"conclave/engine/tooling"
)

// A SQL statement reads keys in pages, and a LIMIT can end it in the middle of one. The history has
// the whole page, as the trace does. The read's tooling.PartialRead says which keys the statement
// has not used, and no dependency involves those.

// UsedReads returns h with UsedOps in place of each transaction's operations. h is not modified.
func UsedReads(h *History) *History {
	used := *h
	used.Txns = slices.Clone(h.Txns)
	for i := range used.Txns {
		used.Txns[i].Ops = UsedOps(used.Txns[i].Ops)
	}
	return &used
}

// HasPartialRead reports whether UsedOps can change a list of operations.
func HasPartialRead(ops []Op) bool {
	for i := range ops {
		if _, isPartial := ops[i].Filter.(*tooling.PartialRead); isPartial {
			return true
		}
	}
	return false
}

// UsedOps returns ops without the keys that their statements have not used. A scan can become
// shorter, or become several scans, and any read can disappear. ops is not modified.
func UsedOps(ops []Op) []Op {
	if !HasPartialRead(ops) {
		return ops
	}
	used := make([]Op, 0, len(ops))
	for _, o := range ops {
		partial, isPartial := o.Filter.(*tooling.PartialRead)
		if !isPartial {
			used = append(used, o)
			continue
		}
		o.Filter = partial.Filter
		if o.Kind == Scan {
			used = appendUsedScans(used, o, partial.Unused)
		} else if next := spansFrom(partial.Unused, o.Key); len(next) == 0 || o.Key < next[0].From {
			used = append(used, o)
		}
	}
	return used
}

// appendUsedScans appends a scan for each part of a scan that lies between the unused spans.
func appendUsedScans(ops []Op, scan Op, unused []tooling.Span) []Op {
	rest := *scan.Range
	for _, span := range spansFrom(unused, rest.Lo) {
		if rest.Lo < span.From {
			if !rest.Contains(span.From) {
				break
			}
			ops = append(ops, scanWithin(scan, rest.Lo, span.From))
		}
		if !rest.Contains(span.To) {
			return ops
		}
		rest.Lo = span.To
	}
	return append(ops, scanWithin(scan, rest.Lo, rest.Hi))
}

// spansFrom returns those of some sorted spans that contain key or follow it.
func spansFrom(spans []tooling.Span, key string) []tooling.Span {
	return spans[sort.Search(len(spans), func(i int) bool { return spans[i].To > key }):]
}

// scanWithin returns the part of a scan that covers [lo, hi).
func scanWithin(scan Op, lo, hi string) Op {
	scan.Range = &Range{Lo: lo, Hi: hi}
	found := scan.Found
	found = found[sort.Search(len(found), func(i int) bool { return found[i].Key >= lo }):]
	end := sort.Search(len(found), func(i int) bool { return !scan.Range.Contains(found[i].Key) })
	scan.Found = found[:end]
	return scan
}
