package types

import (
	"strconv"
	"strings"
	"time"
)

// Rows store dates and timestamps in the ISO form, and clients receive them in it. This file reads
// and writes that form digit by digit, which is many times faster than a pattern or a layout.

// ParseISO parses a date, a timestamp without a zone, or a timestamptz in UTC. It returns false for
// any other form, and for a field that is out of range.
func ParseISO(s string, kind Kind) (Value, bool) {
	days, rest, ok := cutISODate(s)
	if !ok || kind == Date {
		return Value{Type: Date, N: days}, ok && rest == ""
	}
	if rest == "" || (rest[0] != ' ' && rest[0] != 'T') {
		return Value{}, false
	}
	clock, zone, ok := cutISOClock(rest[1:])
	isUTC := zone == "+00" || zone == "+00:00"
	fitsKind := (kind == Timestamp && zone == "") || (kind == TimestampTZ && isUTC)
	return Value{Type: kind, N: days*Day + clock}, ok && fitsKind
}

// cutISODate reads yyyy-mm-dd at the start of s.
func cutISODate(s string) (days int64, rest string, ok bool) {
	if len(s) < len(time.DateOnly) || s[4] != '-' || s[7] != '-' {
		return 0, "", false
	}
	year, month, day := parseDigits(s[:4]), parseDigits(s[5:7]), parseDigits(s[8:10])
	if min(year, month, day) < 1 || month > 12 {
		return 0, "", false
	}
	const shortestMonth = 28
	days = daysTo(year, month) + day - 1
	isInMonth := day <= shortestMonth || days < daysTo(year+month/12, month%12+1)
	return days, s[len(time.DateOnly):], isInMonth
}

// daysTo returns the days from 2000-01-01 to the first day of a month, in a year from 1 on.
func daysTo(year, month int64) int64 {
	// Count years from March, so that a leap day ends its year. Five months then have 153 days.
	if month < 3 {
		year--
		month += 12
	}
	const from1MarchOfYear0 = 730_425
	return 365*year + year/4 - year/100 + year/400 + (153*(month-3)+2)/5 - from1MarchOfYear0
}

// cutISOClock reads hh:mm:ss and up to six fractional digits at the start of s.
func cutISOClock(s string) (micros int64, rest string, ok bool) {
	if len(s) < len(time.TimeOnly) || s[2] != ':' || s[5] != ':' {
		return 0, "", false
	}
	hour, minute, second := parseDigits(s[:2]), parseDigits(s[3:5]), parseDigits(s[6:8])
	if min(hour, minute, second) < 0 || hour > 23 || max(minute, second) > 59 {
		return 0, "", false
	}
	micros = hour*Hour + minute*Minute + second*Second
	rest, hasFraction := strings.CutPrefix(s[len(time.TimeOnly):], ".")
	if hasFraction {
		for unit := Second / 10; unit > 0 && rest != "" && rest[0]-'0' <= 9; unit /= 10 {
			micros += unit * int64(rest[0]-'0')
			rest = rest[1:]
		}
	}
	return micros, rest, true
}

// parseDigits returns the value of a few digits, or -1 if s has another character.
func parseDigits(s string) (n int64) {
	for i := range len(s) {
		digit := s[i] - '0'
		if digit > 9 {
			return -1
		}
		n = 10*n + int64(digit)
	}
	return n
}

// appendDate appends the date of t as yyyy-mm-dd.
func appendDate(b []byte, t time.Time) []byte {
	year, month, day := t.Date()
	if year < 0 || year > 9999 {
		return t.AppendFormat(b, time.DateOnly)
	}
	b = appendTwoDigits(appendTwoDigits(b, int64(year/100)), int64(year%100))
	b = appendTwoDigits(append(b, '-'), int64(month))
	return appendTwoDigits(append(b, '-'), int64(day))
}

// appendClock appends the magnitude of a number of microseconds as hh:mm:ss, with any fraction.
func appendClock(b []byte, n int64) []byte {
	b = appendHours(b, max(n/Hour, -(n/Hour)))
	n = max(n%Hour, -(n % Hour))
	b = appendTwoDigits(append(b, ':'), n/Minute)
	b = appendTwoDigits(append(b, ':'), n/Second%60)
	fraction := n % Second
	if fraction == 0 {
		return b
	}
	b = appendTwoDigits(append(b, '.'), fraction/10_000)
	b = appendTwoDigits(appendTwoDigits(b, fraction/100%100), fraction%100)
	for b[len(b)-1] == '0' {
		b = b[:len(b)-1]
	}
	return b
}

// appendOffset appends the offset of a zone as +hh, with its minutes and seconds if it has any.
func appendOffset(b []byte, seconds int64) []byte {
	sign := byte('+')
	if seconds < 0 {
		sign, seconds = '-', -seconds
	}
	b = appendHours(append(b, sign), seconds/3600)
	if seconds%3600 != 0 {
		b = appendTwoDigits(append(b, ':'), seconds/60%60)
	}
	if seconds%60 != 0 {
		b = appendTwoDigits(append(b, ':'), seconds%60)
	}
	return b
}

// appendHours appends a number that is not negative, with at least two digits.
func appendHours(b []byte, hours int64) []byte {
	if hours >= 100 {
		return strconv.AppendInt(b, hours, 10)
	}
	return appendTwoDigits(b, hours)
}

// appendTwoDigits appends a number from 0 to 99.
func appendTwoDigits(b []byte, n int64) []byte { return append(b, '0'+byte(n)/10, '0'+byte(n)%10) }
