package builtin

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file has the templates for dates and times. It knows every pattern of PostgreSQL, so that none
// is taken for literal text.

// datePatterns lists the patterns, each before those that are its prefixes. A pattern is written in
// upper or in lower case. The names of months and days can also be capitalized.
var datePatterns = strings.Fields(`A.D. A.M. AD AM B.C. BC CC DAY DDD DD DY D FF1 FF2 FF3 FF4 FF5 FF6
	FX HH24 HH12 HH IDDD ID IW IYYY IYY IY I J MI MM MONTH MON MS OF P.M. PM Q RM SSSSS SSSS SS TZH
	TZM TZ US WW W Y,YYY YYYY YYY YY Y`)

// datePart is a pattern of a template, or a piece of literal text.
type datePart struct {
	text    string
	pattern string // in upper case; "" for literal text
	isTrim  bool   // it follows FM
}

func patternAt(s string) string {
	for _, p := range datePatterns {
		isName := p == "MONTH" || p == "MON" || p == "DAY" || p == "DY"
		if text := s[:min(len(p), len(s))]; strings.EqualFold(text, p) && (text == p ||
			text == strings.ToLower(p) || isName && text == p[:1]+strings.ToLower(p[1:])) {
			return p
		}
	}
	return ""
}

// startsWithModifier reports whether s starts with one of some modifiers, in upper or lower case.
func startsWithModifier(s string, modifiers ...string) bool {
	return slices.ContainsFunc(modifiers, func(m string) bool {
		return strings.HasPrefix(s, m) || strings.HasPrefix(s, strings.ToLower(m))
	})
}

func unsupportedPattern(text string) *sqlerr.Error { return sqlerr.Unsupported("the pattern " + text) }

// splitTemplate splits the template of a date into its parts.
func splitTemplate(s string) (parts []datePart, err *sqlerr.Error) {
	for s != "" {
		part := datePart{isTrim: startsWithModifier(s, "FM")}
		if part.isTrim {
			s = s[len("FM"):]
		} else if startsWithModifier(s, "TM") {
			return nil, unsupportedPattern(s[:2])
		}
		part.pattern = patternAt(s)
		switch n := len(part.pattern); {
		case n > 0 && startsWithModifier(s[n:], "TH", "SP"):
			return nil, unsupportedPattern(s[n : n+2])
		case n > 0 || s == "":
			part.text, s = s[:n], s[n:]
		case s[0] == '"':
			for s = s[1:]; s != "" && s[0] != '"'; s = s[1:] {
				if s[0] == '\\' && len(s) > 1 {
					s = s[1:]
				}
				parts = append(parts, datePart{text: s[:1]})
			}
			s = strings.TrimPrefix(s, `"`)
			continue
		case strings.HasPrefix(s, `\"`):
			part.text, s = `"`, s[2:]
		default:
			part.text, s = s[:1], s[1:]
		}
		parts = append(parts, part)
	}
	return parts, nil
}

func toChar(c *Context, a []value) (value, *sqlerr.Error) {
	parts, err := splitTemplate(a[1].S)
	if err != nil || !a[0].IsFinite() || a[1].S == "" {
		return value{}, err
	}
	var b strings.Builder
	for _, part := range parts {
		s, ok := part.format(a[0], c.Zone)
		if !ok {
			return value{}, unsupportedPattern(part.text)
		}
		b.WriteString(s)
	}
	return text(b.String())
}

// format formats one part, or returns false if its pattern is not supported.
func (p datePart) format(v value, zone *time.Location) (string, bool) {
	t := v.AsTime(zone)
	n, width := clockNumber(p.pattern, t)
	switch {
	case p.pattern == "":
		return p.text, true
	case v.Type == types.Time && v.N == types.Day && (p.pattern == "HH24" || width == 1):
		return "", false
	case width == 0 && v.Type == types.Time && !strings.HasSuffix(strings.Trim(p.pattern, "."), "M"):
		return "", false
	case width == 0:
		n, width = dateNumber(p.pattern, t)
	}
	if isFraction := p.pattern[0] == 'F' || p.pattern == "MS" || p.pattern == "US"; width > 0 {
		if p.isTrim && !isFraction {
			width = 0
		}
		return fmt.Sprintf("%0*d", width, n), true
	}
	s, ok := p.name(t, v.Type == types.TimestampTZ)
	// A name follows the case of its pattern: MON gives JAN, and Mon gives Jan.
	if p.text == p.pattern {
		s = strings.ToUpper(s)
	} else if p.text == strings.ToLower(p.text) {
		s = strings.ToLower(s)
	}
	return s, ok
}

// clockNumber returns the number for a pattern of the time of day, and its width. That is 0 for any
// other pattern.
func clockNumber(pattern string, t time.Time) (n, width int) {
	switch pattern {
	case "HH24":
		return t.Hour(), 2
	case "HH12", "HH":
		return (t.Hour()+11)%12 + 1, 2
	case "MI":
		return t.Minute(), 2
	case "SS":
		return t.Second(), 2
	case "SSSS", "SSSSS":
		return t.Hour()*3600 + t.Minute()*60 + t.Second(), 1
	}
	width = fractionDigits(pattern)
	n, _ = strconv.Atoi(fmt.Sprintf("%09d", t.Nanosecond())[:width]) // 0 without digits
	return n, width
}

// fractionDigits returns the number of digits of a pattern for fractions of a second, or else 0.
func fractionDigits(pattern string) int {
	switch {
	case pattern == "MS":
		return 3
	case pattern == "US":
		return 6
	case strings.HasPrefix(pattern, "FF"):
		return int(pattern[2] - '0')
	}
	return 0
}

// dateNumber is clockNumber for the patterns of the date.
func dateNumber(pattern string, t time.Time) (n, width int) {
	isoYear, isoWeek := t.ISOWeek()
	switch pattern {
	case "YYYY":
		return t.Year(), 4
	case "YY":
		return t.Year() % 100, 2
	case "IYYY":
		return isoYear, 4
	case "Q":
		return (int(t.Month()) + 2) / 3, 1
	case "MM":
		return int(t.Month()), 2
	case "WW":
		return (t.YearDay() + 6) / 7, 2
	case "IW":
		return isoWeek, 2
	case "DDD":
		return t.YearDay(), 3
	case "DD":
		return t.Day(), 2
	case "D":
		return int(t.Weekday()) + 1, 1
	case "ID":
		return (int(t.Weekday())+6)%7 + 1, 1
	}
	return 0, 0
}

// name returns the text for a pattern that is no plain number, or false if that is not supported.
func (p datePart) name(t time.Time, hasZone bool) (string, bool) {
	width, offset := 9, t.Format("-07:00")
	if p.isTrim {
		width = 0
	}
	switch p.pattern {
	case "MONTH":
		return fmt.Sprintf("%-*s", width, t.Month()), true
	case "DAY":
		return fmt.Sprintf("%-*s", width, t.Weekday()), true
	case "MON":
		return t.Format("Jan"), true
	case "DY":
		return t.Format("Mon"), true
	case "AM", "PM":
		return t.Format("PM"), true
	case "A.M.", "P.M.":
		return t.Format("PM")[:1] + ".M.", true
	case "OF":
		return strings.TrimSuffix(offset, ":00"), !p.isTrim
	case "TZH":
		return offset[:3], true
	case "TZM":
		return offset[4:], true
	case "TZ":
		if !hasZone {
			return "", true
		}
		return zoneAbbreviation(t), true
	}
	return "", false
}

// zoneAbbreviation returns the name of t's offset. For a POSIX zone, such as <-07>+07 or GMT+2, that
// is the part before the number.
func zoneAbbreviation(t time.Time) string {
	name, _ := t.Zone()
	switch {
	case name != t.Location().String():
		return name
	case strings.HasPrefix(name, "<"):
		return name[1:strings.IndexByte(name, '>')]
	}
	return strings.TrimRight(name, "+-:0123456789")
}

// dateReader reads a text with a template.
type dateReader struct {
	rest string
	// fields has the values by pattern. MM stands for every pattern of the month, and so on.
	fields map[string]int64
	// skipped counts the spaces after the latest field. They can stand for literal text.
	skipped int
}

// readDate reads s with a template. The fields that s lacks at its end keep their defaults.
func readDate(s, template string, kind types.Kind, zone *time.Location) (value, *sqlerr.Error) {
	parts, err := splitTemplate(template)
	r := dateReader{rest: s, fields: map[string]int64{}}
	for i := 0; i < len(parts) && r.rest != "" && err == nil; i++ {
		if parts[i].pattern != "" || i == 0 {
			r.skipSpaces()
		}
		if parts[i].pattern == "" {
			r.skipLiteral(parts[i].text)
			continue
		}
		// Directly before another number, a number has the width of its pattern.
		isFixed := i+1 < len(parts) && !parts[i].isTrim && isNumberPattern(parts[i+1].pattern)
		err = r.readField(parts[i], isFixed)
		r.skipped = 0
		r.skipSpaces()
	}
	if err != nil {
		return value{}, err
	}
	v, err := r.result(kind, zone)
	if err != nil && err.State == sqlerr.DatetimeOverflow {
		return value{}, sqlerr.New(sqlerr.DatetimeOverflow, "a field of '%s' is out of range", s)
	}
	return v, err
}

func isNumberPattern(pattern string) bool {
	_, clockWidth := clockNumber(pattern, time.Time{})
	_, dateWidth := dateNumber(pattern, time.Time{})
	return clockWidth+dateWidth > 0
}

func (r *dateReader) skipSpaces() {
	rest := strings.TrimLeftFunc(r.rest, unicode.IsSpace)
	r.rest, r.skipped = rest, r.skipped+len(r.rest)-len(rest)
}

// skipLiteral skips what a byte of literal text stands for. A separator matches any separator or
// none, and another character matches any character.
func (r *dateReader) skipLiteral(text string) {
	isSeparator := func(s string) bool {
		return s != "" && s[0] < 0x80 && !unicode.IsLetter(rune(s[0])) && !unicode.IsDigit(rune(s[0]))
	}
	switch {
	case text == "" || r.rest == "":
	case isSeparator(text) && isSeparator(r.rest):
		r.rest = r.rest[1:]
	case isSeparator(text), r.skipped > 0:
		r.skipped--
	default:
		r.rest = r.rest[1:]
	}
}

func (r *dateReader) errInvalid(p datePart) *sqlerr.Error {
	return sqlerr.New(sqlerr.InvalidDatetime, "%.20q is not a valid %s", r.rest, p.text)
}

// set gives a field its value. It fails if the field has another.
func (r *dateReader) set(p datePart, field string, n int64) *sqlerr.Error {
	if old := r.fields[field]; old != 0 && old != n {
		return sqlerr.New(sqlerr.InvalidDatetime, "the text has conflicting values for %s", p.text)
	}
	r.fields[field] = n
	return nil
}

func (r *dateReader) readField(p datePart, isFixed bool) *sqlerr.Error {
	var field string
	names := []string{"AM", "PM"}
	switch p.pattern {
	case "YYYY", "YY", "MM", "DD", "HH24", "HH12", "HH", "MI", "SS":
		return r.readNumber(p, isFixed)
	case "AM", "PM":
		field = "PM"
	case "A.M.", "P.M.":
		field, names = "PM", []string{"A.M.", "P.M."}
	case "MONTH", "MON":
		field, names = "MM", nil
		for m := time.January; m <= time.December; m++ {
			names = append(names, m.String())
			if p.pattern == "MON" {
				names[m-1] = m.String()[:3]
			}
		}
	default:
		return unsupportedPattern(p.text + " in input")
	}
	for i, name := range names {
		if strings.EqualFold(r.rest[:min(len(name), len(r.rest))], name) {
			r.rest = r.rest[len(name):]
			return r.set(p, field, int64(i+1))
		}
	}
	return r.errInvalid(p)
}

func (r *dateReader) readNumber(p datePart, isFixed bool) *sqlerr.Error {
	field, width := p.pattern[:2], 2 // the first two letters tell the fields apart
	if p.pattern == "YYYY" {
		width = 4
	}
	unsigned := strings.TrimPrefix(strings.TrimPrefix(r.rest, "-"), "+")
	end := len(r.rest) - len(strings.TrimLeft(unsigned, "0123456789"))
	if isFixed && end < width {
		return r.errInvalid(p)
	} else if isFixed {
		end = width
	}
	n, err := strconv.ParseInt(r.rest[:end], 10, 32)
	if err != nil && end > len("-999999999") {
		return sqlerr.New(sqlerr.DatetimeOverflow, "the value of %s is out of range", p.text)
	} else if err != nil {
		return r.errInvalid(p)
	}
	r.rest = r.rest[end:]
	switch {
	case p.pattern == "HH12", p.pattern == "HH":
		r.fields["HH12"] = 1
	case p.pattern != "YY" || end >= 4 || n < 0:
	case n < 70, 100 <= n && n < 520: // the year nearest to 2020
		n += 2000
	case n < 100:
		n += 1900
	default:
		n += 1000
	}
	return r.set(p, field, n)
}

func (r *dateReader) result(kind types.Kind, zone *time.Location) (value, *sqlerr.Error) {
	f := r.fields
	if f["HH12"] != 0 || f["PM"] != 0 {
		if f["HH"] < 1 || f["HH"] > 12 {
			return value{}, sqlerr.New(sqlerr.InvalidDatetime, "%d is no hour of the 12-hour clock", f["HH"])
		}
		f["HH"] = f["HH"]%12 + 12*max(f["PM"]-1, 0)
	}
	if f["HH"] > 23 || f["SS"] > 59 {
		return value{}, errFieldOverflow()
	}
	// A missing year is 1 BC, and a missing month or day is the first.
	fields := [5]int64{cmp.Or(f["YY"], -1), cmp.Or(f["MM"], 1), cmp.Or(f["DD"], 1), f["HH"], f["MI"]}
	return makeTimestamp(kind, fields, float64(f["SS"]), zone)
}
