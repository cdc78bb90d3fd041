package exec

import (
	"math"
	"slices"
	"strings"

	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// Turns a plan.Access, the conditions on the leading columns of an index, into the spans of keys to
// read. A key is the index's prefix followed by one part for each column. Each part but the last is
// escaped and ends in a slash.

// spansOf evaluates an access to t, and appends its spans in key order to spans, which is empty.
func (r *Executor) spansOf(spans []schema.Span, t *schema.Table, a *plan.Access) []schema.Span {
	spans = append(spans, schema.Span{From: a.Index.Prefix()})
	for n, list := range a.Equal {
		last := t.IsLastPart(a.Index, n)
		if len(list) == 1 && list[0].Op != bind.Any {
			v := r.eval(list[0])
			if v.IsNull() {
				spans = spans[:0]
			}
			for i := range spans {
				spans[i].From = schema.WithPart(spans[i].From, v, last)
			}
			continue
		}
		values := r.valuesOf(list)
		product := make([]schema.Span, 0, len(spans)*len(values))
		for _, before := range spans {
			for _, v := range values {
				product = append(product, schema.Span{From: schema.WithPart(before.From, v, last)})
			}
		}
		spans = sortSpans(product)
	}
	// If the equalities give whole keys, each span is a single key.
	if t.IsLastPart(a.Index, len(a.Equal)-1) {
		return spans
	}
	for i := range spans {
		b := boundedSpan{schema.PrefixSpan(spans[i].From), spans[i].From,
			t.IsLastPart(a.Index, len(a.Equal))}
		for _, bound := range a.Bounds {
			if bound.Op == parse.IsNull {
				b.intersect(schema.PrefixSpan(schema.WithPart(b.prefix, null, false)))
			} else {
				b.narrow(bound.Op, r.eval(bound.Value))
			}
		}
		spans[i] = b.Span
	}
	return slices.DeleteFunc(spans, func(s schema.Span) bool { return s.From >= s.To })
}

func sortSpans(spans []schema.Span) []schema.Span {
	slices.SortFunc(spans, func(a, b schema.Span) int { return strings.Compare(a.From, b.From) })
	return slices.Compact(spans)
}

// valuesOf returns the values of an element of Access.Equal, except NULL.
func (r *Executor) valuesOf(list []*bind.Expr) (values []types.Value) {
	for _, e := range list {
		if e.Op != bind.Any {
			values = append(values, r.eval(e))
		} else if s := r.anyOperand(e); s != nil {
			for _, row := range s.rows {
				values = append(values, row[0])
			}
		}
	}
	return slices.DeleteFunc(values, types.Value.IsNull)
}

// boundedSpan is a span within the keys that consist of prefix followed by a column value.
type boundedSpan struct {
	schema.Span
	prefix string
	last   bool // the value is the last part of the key
}

func (b *boundedSpan) intersect(s schema.Span) {
	b.From, b.To = max(b.From, s.From), min(b.To, s.To)
}

// narrow restricts the span to the keys whose column can satisfy "column op v". For LIKE, that is
// the keys that start with the pattern's text before its first special character.
func (b *boundedSpan) narrow(op parse.Op, v types.Value) {
	switch {
	case v.IsNull():
		b.To = b.From
		return
	case op == parse.Like:
		start := v.S[:strings.IndexAny(v.S+"%", `%_\`)]
		if !b.last {
			start = schema.Escape(start)
		}
		b.intersect(schema.PrefixSpan(b.prefix + start))
		return
	case op == parse.Gt && v.Type == types.Int && v.N < math.MaxInt64:
		op, v.N = parse.Ge, v.N+1 // gives a more readable key
	}
	at := schema.WithPart(b.prefix, v, b.last)
	same := schema.Span{From: at, To: at + "\x00"} // the keys that have this value
	if !b.last {
		same = schema.PrefixSpan(at)
	}
	// Of a string in the middle of a key only a prefix is a valid bound. '0' follows '/'.
	if !b.last && v.Type.IsString() {
		at = b.prefix + schema.OrderedPrefix(v.S)
		same = schema.Span{From: at, To: at + "0"}
	} else if op == parse.Gt || op == parse.Lt {
		// A strict bound excludes the keys that have this value.
		same.From, same.To = same.To, same.From
	}
	if op == parse.Gt || op == parse.Ge {
		b.From = max(b.From, same.From)
	} else {
		b.To = min(b.To, same.To)
	}
}
