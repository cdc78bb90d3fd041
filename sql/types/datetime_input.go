package types

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// This file parses dates and times. PostgreSQL reads many more forms; a text that may be one of them
// is unsupported, and any other is invalid.

// timePattern matches a date, a time and a zone, each optional. The submatches are year, month and
// day (1-3, or without separators 4-6) or month, day and year (7-9); hour, minute and second (10-12);
// AM or PM (13); and the zone (14).
var timePattern = lazy.Regexp(`(?i)^(?:(\d{4})[-/.](\d\d?)[-/.](\d\d?)|(\d{4})(\d\d)(\d\d)|` +
	`(\d\d?)[-/.](\d\d?)[-/.](\d{4}))?` +
	`(?:(?:^|[T ]+)(\d\d?):(\d\d?)(?::(\d\d?(?:\.\d*)?))? *([AP]M\b)?)?` +
	` *([-+][\d:]+|[a-z][\w/:+-]*)?$`)

var hourAlone = lazy.Regexp(`^[Tt]\d\d?$`)

// parseTime parses a date, time or timestamp: in ISO order, as month/day/year, or with the name of
// the month.
func parseTime(s string, t Type, zone *time.Location) (Value, *sqlerr.Error) {
	if v, ok := ParseISO(s, t.Kind); ok && t.Len == 0 {
		return v, nil
	}
	short, ok := shortened(s)
	if !ok {
		return Value{}, invalid(s, t)
	}
	return parseTimeByPattern(short, t, zone)
}

// maxPatternInput bounds the text that a pattern gets. Package regexp is many times slower on a longer
// one, and PostgreSQL refuses a time or an interval whose fields have more than 256 bytes.
const maxPatternInput = 1000

// shortened returns a text of at most maxPatternInput bytes, or false. In a longer s, it replaces each
// run of spaces by one.
func shortened(s string) (string, bool) {
	if len(s) <= maxPatternInput {
		return s, true
	}
	var short []byte
	for i := 0; i < len(s) && len(short) <= maxPatternInput; i++ {
		if i == 0 || s[i] != ' ' || s[i-1] != ' ' {
			short = append(short, s[i])
		}
	}
	return string(short), len(short) <= maxPatternInput
}

func parseTimeByPattern(s string, t Type, zone *time.Location) (Value, *sqlerr.Error) {
	if t.Kind != Time {
		switch strings.ToLower(s) {
		case "infinity":
			return Value{Type: t.Kind, N: math.MaxInt64}, nil
		case "-infinity":
			return Value{Type: t.Kind, N: math.MinInt64}, nil
		case "epoch":
			s = "1970-01-01 00:00Z"
		}
	}
	m := timePattern().FindStringSubmatch(s)
	if m == nil {
		m = timePattern().FindStringSubmatch(withISODate(s))
	}
	if m == nil {
		return Value{}, errTimeForm(s, t)
	}
	hasDate := m[1] != "" || m[4] != "" || m[7] != ""
	hasClock := m[10] != ""
	zoneName := m[14]
	if !hasClock && hourAlone().MatchString(zoneName) { // it is no POSIX zone
		return Value{}, invalid(s, t)
	}
	lacksClock := t.Kind == Time && !hasClock
	lacksDate := t.Kind != Time && !hasDate
	if lacksClock || lacksDate {
		return Value{}, errTimeForm(s, t)
	}
	day, clock, ok := fieldsOf(m)
	if !ok {
		return Value{}, sqlerr.New(sqlerr.DatetimeOverflow, "a field of '%s' is out of range", s)
	}
	if zoneName != "" {
		var err *sqlerr.Error
		zone, err = zoneOfInput(zoneName)
		isRegion := strings.Contains(zoneName, "/") // as in Europe/Paris, whose offset depends on the date
		needsDate := err == nil && isRegion && !hasDate
		isUnknownAbbreviation := err != nil && err.State == sqlerr.InvalidParameter && !isRegion
		if needsDate || isUnknownAbbreviation {
			err = errTimeForm(s, t)
		}
		if err != nil {
			return Value{}, err
		}
	}
	switch t.Kind {
	case Date:
		return day, nil
	case Time: // it can be 24:00
		return castTime(Value{Type: Time, N: clock}, t, nil), nil
	}
	return CheckYear(castTime(Value{Type: Timestamp, N: day.N*Day + clock}, t, zone))
}

// withISODate replaces a date with the name of the month, at the start of s, with its ISO form. The
// name of the weekday may precede it.
func withISODate(s string) string {
	words := strings.Fields(strings.ReplaceAll(s, ",", " "))
	if len(words) > 0 && len(words[0]) >= 3 {
		if _, err := time.Parse("Mon", words[0][:3]); err == nil {
			words = words[1:]
		}
	}
	for _, layout := range []string{"January 2 2006", "Jan 2 2006", "2 January 2006", "2 Jan 2006",
		"2-Jan-2006", "2-Jan-06", "2006-Jan-2"} {
		n := min(1+strings.Count(layout, " "), len(words))
		if day, err := time.Parse(layout, strings.Join(words[:n], " ")); err == nil {
			return day.Format(time.DateOnly) + " " + strings.Join(words[n:], " ")
		}
	}
	return s
}

// fieldsOf returns the date and the time of day that the submatches of timePattern give, and whether
// they exist.
func fieldsOf(m []string) (date Value, clock int64, ok bool) {
	number := func(s ...string) int {
		n, _ := strconv.Atoi(cmp.Or(s...)) // an absent field is 0
		return n
	}
	year, month := number(m[1], m[4], m[9], "2000"), number(m[2], m[5], m[7], "1")
	hour, minute := number(m[10]), number(m[11])
	seconds, _ := strconv.ParseFloat(m[12], 64)
	ok = year > 0 && minute < 60 && seconds < 61 && (m[13] == "" || hour <= 12)
	if m[13] != "" {
		hour %= 12
		if m[13][0]|0x20 == 'p' {
			hour += 12
		}
	}
	t := time.Date(year, time.Month(month), number(m[3], m[6], m[8], "1"), 0, 0, 0, 0, time.UTC)
	clock = int64(hour)*Hour + int64(minute)*Minute + int64(math.RoundToEven(seconds*1e6))
	return FromTime(t, Date), clock, ok && int(t.Month()) == month && clock <= Day
}

// offsetPattern matches a sign, and hours with optional minutes and seconds.
var offsetPattern = lazy.Regexp(`^([-+])(\d\d??)(?::?([0-5]\d))?(?::([0-5]\d))?$`)

// zoneOfInput returns the zone at the end of a timestamp. There an offset is east of Greenwich.
func zoneOfInput(name string) (*time.Location, *sqlerr.Error) {
	if name[0] != '+' && name[0] != '-' {
		if zone := ZoneNamed(name); zone != nil {
			return zone, nil
		}
		return nil, ErrZone(name)
	}
	if m := offsetPattern().FindStringSubmatch(name); m != nil {
		east, _ := time.ParseDuration(m[1] + m[2] + "h0" + m[3] + "m0" + m[4] + "s")
		if east.Abs() < maxZoneOffset {
			return time.FixedZone(name, int(east.Seconds())), nil
		}
	}
	return nil, sqlerr.New(sqlerr.InvalidZoneOffset, "the offset %.20s is out of range", name)
}

var (
	timeToken = lazy.Regexp(`[A-Za-z]+(?:/[\w/]+)?|\d+(?::\d+)*|[^\s,./:+-]`)

	relativeWords = strings.Fields("now today tomorrow yesterday allballs")
	// fillerWords can be part of a date, but give none of its fields.
	fillerWords = strings.Fields("t y m d h mm s am pm ad bc at on dst sun sunday mon monday tue " +
		"tues tuesday wed weds wednesday thu thur thurs thursday fri friday sat saturday")
)

// errTimeForm returns the error for a text that parseTime cannot read. It is unsupported if it has
// only known words, and enough fields for its type.
func errTimeForm(s string, t Type) *sqlerr.Error {
	fields := 0
	for _, token := range timeToken().FindAllString(strings.ToLower(s[:min(len(s), 200)]), -1) {
		_, isAbbreviation := abbreviations[token]
		switch isNumber := token[0] <= '9' && token[0] >= '0'; {
		case isNumber && strings.Contains(token, ":"):
		case isNumber && len(token) >= 6, slices.Contains(relativeWords, token), token == "j": // j starts a Julian day
			fields += 3
		case isNumber && len(token) == 3: // a day of the year
			fields += 2
		case isNumber, isMonth(token):
			fields++
		case !isAbbreviation && !slices.Contains(fillerWords, token) && !strings.Contains(token, "/") &&
			!slices.Contains(otherAbbreviations, token):
			return invalid(s, t)
		}
	}
	if fields < 3 {
		return invalid(s, t)
	}
	return sqlerr.Unsupported("this form of a " + t.Base().String()).WithCode(errcode.Type).
		Advise("Write it as in 2024-01-31 14:30:00+01, with a year from 1 to 9999.")
}

func isMonth(word string) bool {
	for m := time.January; m <= time.December; m++ {
		if len(word) >= 3 && strings.HasPrefix(strings.ToLower(m.String()), word) {
			return true
		}
	}
	return false
}
