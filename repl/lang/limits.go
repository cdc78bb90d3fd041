package lang

import (
	"fmt"
	"math"
	"reflect"
	"time"
)

// The bounds that the language sets.
const (
	MaxKey   = 1024    // bytes; a key has at least one
	MaxValue = 1 << 20 // bytes
	MaxNodes = 99
	MinTrace = 1000                      // events that the trace keeps at least
	MaxTime  = 10 * 365 * 24 * time.Hour // the longest duration that a statement may say
)

// CheckLimits tells what of a statement is out of the bounds that the language sets: keys,
// values, numbers, durations. It is the message of the LIMIT error, or "". These are errors of
// the statement, not of the parse. What depends on the cluster (a timestamp not yet drawn, an LSN
// not on the log, the number of split keys) is not told here.
func CheckLimits(s Stmt) string {
	var l limits
	switch s := s.(type) {
	case Put: // as nearly always
		l.key(s.Key)
		l.value(s.Value)
		return l.message
	case Get:
		l.key(s.Key)
		return l.message
	}
	return checkAll(s)
}

// checkAll is CheckLimits of any statement. It allocates, for its limits pass an interface.
func checkAll(s Stmt) string {
	var l limits
	if s, is := s.(limited); is {
		s.limits(&l)
	}
	if r := RowOf(s); len(r.leaves) > 0 {
		v := reflect.ValueOf(s)
		for _, e := range r.leaves {
			if e.kind != nil && (e.flag == nil || v.FieldByIndex(e.flag).Bool()) {
				l.argument(r, e, v.FieldByIndex(e.set))
			}
		}
	}
	return l.message
}

// limited is a statement with bounds that its form does not tell.
type limited interface{ limits(*limits) }

// limits has the first thing that is out of bounds.
type limits struct{ message string }

func (l *limits) failf(format string, args ...any) {
	if l.message == "" {
		l.message = fmt.Sprintf(format, args...)
	}
}

// argument holds an argument that was said to its bounds. A number is named by the keyword before
// it.
func (l *limits) argument(r *Row, e *element, v reflect.Value) {
	what := e.of
	if what == "" {
		what = "the " + e.kind.noun + " that " + r.Word + " takes"
	}
	switch v.Kind() {
	case reflect.String:
		if e.kind.limit != nil {
			e.kind.limit(l, v.String())
		}
	case reflect.Slice:
		for i := 0; e.kind.limit != nil && i < v.Len(); i++ {
			e.kind.limit(l, v.Index(i).String())
		}
	default:
		switch v := v.Interface().(type) {
		case Num:
			l.num(what, v, e.least, e.most)
		case Dur:
			l.dur(what, v, 0)
		case NilOr:
			l.value(v.Value)
		}
	}
}

func (l *limits) key(k string) {
	if k == "" {
		l.failf("a key has at least 1 byte")
	}
	l.prefix(k)
}

func (l *limits) prefix(k string) {
	if len(k) > MaxKey {
		l.failf("a key has at most %d bytes, not %d", MaxKey, len(k))
	}
}

func (l *limits) value(v string) {
	if len(v) > MaxValue {
		l.failf("a value has at most %d bytes (1 MiB), not %d", MaxValue, len(v))
	}
}

func (l *limits) num(what string, n Num, lo, hi int64) {
	switch {
	case n.In(lo, hi):
	case hi < math.MaxInt64:
		l.failf("%s lies between %d and %d, not %s", what, lo, hi, clipNum(n.String()))
	case lo > math.MinInt64 && !n.Over || n.V < lo:
		l.failf("%s is at least %d, not %s", what, lo, clipNum(n.String()))
	default:
		l.failf("%s must fit 64 bits: %s does not", what, clipNum(n.String()))
	}
}

func (l *limits) dur(what string, d Dur, lo time.Duration) {
	switch {
	case d.In(lo, MaxTime):
	case d.D < lo:
		l.failf("%s is at least %v, not %s", what, lo, clipNum(d.String()))
	default:
		l.failf("%s is at most %v (ten years), not %s", what, MaxTime, clipNum(d.String()))
	}
}

// limits holds the two ends of a latency in order, those of a CLUSTER too.
func (s Latency) limits(l *limits) {
	if s.HasMax && s.Max.D < s.Min.D {
		l.failf("the largest latency, %s, is below the smallest, %s", s.Max, s.Min)
	}
}

// clipNum shortens a number that somebody leant on.
func clipNum(s string) string {
	const most = 40
	if len(s) > most {
		return s[:most] + "..."
	}
	return s
}
