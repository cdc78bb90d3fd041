package types

import (
	"cmp"
	"math"
	"time"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
)

// A Value's field N counts days since 2000-01-01 for a date, microseconds since then for a
// timestamp, and microseconds since midnight for a time. The largest and smallest int64 stand for
// infinity and -infinity.

// Durations in microseconds.
const (
	Second int64 = 1_000_000
	Minute       = 60 * Second
	Hour         = 60 * Minute
	Day          = 24 * Hour
)

// epoch is 2000-01-01 in microseconds since 1970.
const epoch = 946_684_800 * Second

// OfTime returns a timestamptz value.
func OfTime(t time.Time) Value { return Value{Type: TimestampTZ, N: t.UnixMicro() - epoch} }

// AsTime returns a date, time or timestamp as a time.Time: in zone for a timestamptz, else in UTC.
func (v Value) AsTime(zone *time.Location) time.Time {
	n := v.N
	if v.Type == Date {
		n *= Day
	}
	if v.Type != TimestampTZ || zone == nil {
		zone = time.UTC
	}
	return time.UnixMicro(n + epoch).In(zone)
}

// FromTime returns t as a value of the given kind. All but a timestamptz take its local fields.
func FromTime(t time.Time, kind Kind) Value {
	n := OfTime(t).N
	if kind != TimestampTZ {
		_, offset := t.Zone()
		n += int64(offset) * Second
	}
	switch clock := (n%Day + Day) % Day; kind {
	case Date:
		n = (n - clock) / Day
	case Time:
		n = clock
	}
	return Value{Type: kind, N: n}
}

// CheckYear fails unless a date or timestamp is within the years 1 to 9999. PostgreSQL has those
// from 4714 BC to at least 294276.
func CheckYear(v Value) (Value, *sqlerr.Error) {
	days := v.N
	if v.Type != Date {
		days = FromTime(v.AsTime(nil), Date).N
	}
	switch {
	case !v.IsFinite() || -730_119 <= days && days <= 2_921_939: // 0001-01-01 and 9999-12-31
		return v, nil
	case -2_451_545 <= days && days < 106_751_983:
		return Value{}, errYear()
	}
	return Value{}, sqlerr.New(sqlerr.DatetimeOverflow, "the date is out of range")
}

func errYear() *sqlerr.Error {
	return sqlerr.Unsupported("dates outside the years 1 to 9999").WithCode(errcode.Type)
}

func castTime(v Value, to Type, zone *time.Location) Value {
	switch {
	case !v.IsFinite():
		return Value{Type: to.Kind, N: v.N}
	case v.Type == to.Kind:
	case to.Kind == TimestampTZ:
		v = OfTime(InZone(v.AsTime(nil), zone))
	default:
		v = FromTime(v.AsTime(zone), to.Kind)
	}
	if to.Len > 0 { // the number of fractional digits plus 1; a half is rounded away from zero
		unit := int64(math.Pow10(7 - int(to.Len)))
		v.N = (v.N + int64(cmp.Compare(v.N, 0))*unit/2) / unit * unit
	}
	return v
}

func (v Value) appendTime(b []byte, zone *time.Location) []byte {
	switch {
	case v.N == math.MaxInt64:
		return append(b, "infinity"...)
	case v.N == math.MinInt64:
		return append(b, "-infinity"...)
	case v.Type == Date:
		return appendDate(b, v.AsTime(nil))
	case v.Type == Time:
		return appendClock(b, v.N)
	}
	t := v.AsTime(zone)
	_, offset := t.Zone()
	local := v.N + int64(offset)*Second
	b = appendClock(append(appendDate(b, t), ' '), (local%Day+Day)%Day)
	if v.Type == TimestampTZ {
		b = appendOffset(b, int64(offset))
	}
	return b
}

// AddInterval returns a timestamp or time plus an interval. Months and days are those of zone.
func AddInterval(v, by Value, zone *time.Location) (Value, *sqlerr.Error) {
	months, days, micros := by.Interval()
	switch {
	case v.Type == Time:
		return Value{Type: Time, N: ((v.N+micros%Day)%Day + Day) % Day}, nil
	case !v.IsFinite():
		return v, nil
	case max(months, -months) > 120_000 || max(days, -days) > 4_000_000 ||
		max(micros, -micros) > 1<<60:
		return Value{}, errYear() // the interval exceeds 10,000 years
	}
	// Months and then days move the local time. Each step ends at a time that exists in the zone.
	for _, step := range [][2]int32{{months, 0}, {0, days}} {
		if step == [2]int32{} {
			continue
		}
		t := v.AsTime(zone)
		month := t.Month() + time.Month(step[0])
		// Day 0 of the next month is the last of this one. A later day is clamped to it.
		last := time.Date(t.Year(), month+1, 0, 0, 0, 0, 0, time.UTC).Day()
		local := time.Date(t.Year(), month, min(t.Day(), last)+int(step[1]), t.Hour(), t.Minute(),
			t.Second(), t.Nanosecond(), time.UTC)
		v = FromTime(InZone(local, t.Location()), v.Type)
	}
	v.N += micros
	return CheckYear(v)
}
