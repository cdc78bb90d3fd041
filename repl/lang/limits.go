package lang

import (
	"fmt"
	"math"
	"reflect"
	"time"
	"unicode/utf8"

	"conclave/util/text/kvtext"
)

// Limits of the language.
const (
	MaxKey   = kvtext.MaxKey   // bytes; the minimum is 1
	MaxValue = kvtext.MaxValue // bytes
	MaxNodes = 99
	MinTrace = 1000                      // the smallest value of SET trace
	MaxTime  = 10 * 365 * 24 * time.Hour // the longest duration in a statement
)

// CheckLimits returns the message of the LIMIT error for the first key, value, number or duration
// of s that is out of range, or "". It is called when the statement runs, not by the parser. It
// does not check limits that depend on the cluster, such as a future timestamp, an LSN that is not
// in the log, or the number of split keys.
func CheckLimits(s Stmt) string {
	var l limits
	switch s := s.(type) {
	case Put: // the common case
		l.key(s.Key)
		l.value(s.Value)
		return l.message
	case Get:
		l.key(s.Key)
		return l.message
	case Select, Insert, Update, DeleteFrom, Commit:
		return ""
	}
	return checkAll(s)
}

// checkAll is the general path of CheckLimits. It allocates, because l escapes through an
// interface.
func checkAll(s Stmt) string {
	var l limits
	if s, is := syntaxOf(s).(limitChecker); is {
		s.limits(&l)
	}
	if r := RowOf(s); len(r.leaves) > 0 {
		v := reflect.ValueOf(s)
		for _, e := range r.leaves {
			if e.kind == aKey && omitsKey(s) {
				continue
			}
			if e.kind != nil && (e.flag == nil || v.FieldByIndex(e.flag).Bool()) {
				checkArgument(&l, r, e, v.FieldByIndex(e.field))
			}
		}
	}
	return l.message
}

// limitChecker is implemented by statements with limits that their form and field tags do not
// express.
type limitChecker interface{ limits(*limits) }

// limits records the first violated limit.
type limits struct{ message string }

func (l *limits) failf(format string, args ...any) {
	if l.message == "" {
		l.message = fmt.Sprintf(format, args...)
	}
}

// checkArgument checks one argument that is present. The error names a number after the keyword that
// precedes it, if there is one.
func checkArgument(l *limits, r *Row, e *element, v reflect.Value) {
	what := e.keyword
	if what == "" {
		what = "the " + e.kind.noun + " after " + r.Word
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
			l.num(what, v, e.min, e.max)
		case Dur:
			lowest := time.Duration(0)
			if e.min != math.MinInt64 {
				lowest = time.Duration(e.min)
			}
			l.dur(what, v, lowest)
		case NilOr:
			l.value(v.Value)
		}
	}
}

func (l *limits) key(k string) {
	if k == "" {
		l.failf("a key must have at least 1 byte")
	}
	l.prefix(k)
}

func (l *limits) prefix(k string) {
	if len(k) > MaxKey {
		l.failf("a key can have at most %d bytes, not %d", MaxKey, len(k))
	}
}

func (l *limits) value(v string) {
	if len(v) > MaxValue {
		l.failf("a value can have at most %d bytes (1 MiB), not %d", MaxValue, len(v))
	}
}

// maxReasonLen is the number of characters that the reason of a no vote can have.
const maxReasonLen = 60

// reason checks the reason of a no vote, which diagrams and sentences show in full.
func (l *limits) reason(text string) {
	if n := utf8.RuneCountInString(text); n > maxReasonLen {
		l.failf("a reason can have at most %d characters, not %d", maxReasonLen, n)
	}
	if kvtext.Escape(text) != text {
		l.failf("a reason must be one line of printable characters")
	}
}

func (l *limits) num(what string, n Num, lo, hi int64) {
	switch {
	case n.In(lo, hi):
	case hi < math.MaxInt64:
		l.failf("%s must be between %d and %d, not %s", what, lo, hi, clipNum(n.String()))
	case lo > math.MinInt64 && !n.Over || n.V < lo:
		l.failf("%s must be at least %d, not %s", what, lo, clipNum(n.String()))
	default:
		l.failf("%s must fit in 64 bits: %s does not", what, clipNum(n.String()))
	}
}

func (l *limits) dur(what string, d Dur, lo time.Duration) {
	switch {
	case d.In(lo, MaxTime):
	case d.D < lo:
		l.failf("%s must be at least %v, not %s", what, lo, clipNum(d.String()))
	default:
		l.failf("%s must be at most %v (ten years), not %s", what, MaxTime, clipNum(d.String()))
	}
}

// limits checks that min <= max.
func (s Latency) limits(l *limits) {
	if s.HasMax && s.Max.D < s.Min.D {
		l.failf("the maximum latency, %s, is below the minimum, %s", s.Max, s.Min)
	}
}

// clipNum truncates an overlong number for an error message.
func clipNum(s string) string {
	const maxLen = 40
	if len(s) > maxLen {
		return s[:maxLen] + "..."
	}
	return s
}
