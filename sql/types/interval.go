package types

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
)

// An interval has separate months, days and microseconds, because months and days vary in length. A
// Value keeps the microseconds in N, and packs the months and days into the eight bytes of S.

// OfInterval returns an interval value.
func OfInterval(months, days int32, micros int64) Value {
	b := binary.BigEndian.AppendUint64(nil, uint64(uint32(months))<<32|uint64(uint32(days)))
	return Value{Type: Interval, N: micros, S: string(b)}
}

// Interval returns the fields of an interval.
func (v Value) Interval() (months, days int32, micros int64) {
	n := binary.BigEndian.Uint64([]byte(v.S))
	return int32(n >> 32), int32(n), v.N
}

// Span returns the length of an interval in microseconds, with 30 days to a month.
func (v Value) Span() int64 {
	months, days, micros := v.Interval()
	return (int64(months)*30+int64(days))*Day + micros
}

// MakeInterval returns an interval. Fractions of months and days pass to the next smaller field.
func MakeInterval(months, days, micros float64) (Value, *sqlerr.Error) {
	round := func(f float64) float64 { return math.Round(f*1e6) / 1e6 }
	months, rest := math.Modf(months)
	moreDays, restOfMonths := math.Modf(round(rest * 30))
	days, rest = math.Modf(days)
	carry, seconds := math.Modf(round((rest+restOfMonths)*86400) / 86400)
	days, micros = days+moreDays+carry, math.RoundToEven(micros+round(seconds*86400)*1e6)
	// The bounds keep Span within an int64. The negated form also rejects NaN.
	if !(math.Abs(months) < 1e6 && math.Abs(days) < 3e7 && math.Abs(micros) < 3e18) {
		if max(math.Abs(months), math.Abs(days)) <= -math.MinInt32 && math.Abs(micros) <= -math.MinInt64 {
			return Value{}, sqlerr.Unsupported("intervals of more than 80,000 years").WithCode(errcode.Type)
		}
		return Value{}, sqlerr.New(sqlerr.DatetimeOverflow, "the interval is out of range")
	}
	return OfInterval(int32(months), int32(days), int64(micros)), nil
}

// appendInterval appends a form such as "1 year 2 mons -3 days +04:05:06". A positive field has a
// sign only after a negative one.
func (v Value) appendInterval(b []byte) []byte {
	months, days, micros := v.Interval()
	start, afterNegative := len(b), false
	sign := func(n int64) {
		if len(b) > start {
			b = append(b, ' ')
		}
		if n < 0 {
			b = append(b, '-')
		} else if afterNegative {
			b = append(b, '+')
		}
		afterNegative = n < 0
	}
	for i, n := range []int32{months / 12, months % 12, days} {
		if n == 0 {
			continue
		}
		sign(int64(n))
		if b = fmt.Append(b, max(n, -n), [...]string{" year", " mon", " day"}[i]); n != 1 {
			b = append(b, 's')
		}
	}
	if micros != 0 || len(b) == start {
		sign(micros)
		b = appendClock(b, micros)
	}
	return b
}

// WithISOIntervals returns an interval, or an array of them, as text in the format of ISO 8601. It
// returns any other value as it is.
func (v Value) WithISOIntervals() Value {
	if v.Type == Array && Kind(v.N) == Interval {
		elements := v.Elements()
		for i := range elements {
			elements[i] = elements[i].WithISOIntervals()
		}
		return OfArray(Text, elements)
	} else if v.Type != Interval {
		return v
	}
	part := func(n float64, unit string) string {
		if n == 0 {
			return ""
		}
		return strconv.FormatFloat(n, 'f', -1, 64) + unit
	}
	months, days, micros := v.Interval()
	date := part(float64(months/12), "Y") + part(float64(months%12), "M") + part(float64(days), "D")
	clock := part(float64(micros/Hour), "H") + part(float64(micros%Hour/Minute), "M") +
		part(float64(micros%Minute)/1e6, "S")
	if clock == "" && date != "" {
		return OfText("P" + date)
	}
	return OfText("P" + date + "T" + cmp.Or(clock, "0S"))
}
