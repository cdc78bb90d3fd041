package builtin

import (
	"strconv"
	"strings"

	"github.com/cockroachdb/apd/v3"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file has the functions that take a template: to_char, to_date and to_timestamp. A template
// is text with patterns such as YYYY or 999. The prefix FM suppresses padding.

func (r registry) defineFormats() {
	for _, t := range []string{"timestamptz", "timestamp", "time"} {
		r.def("to_char", t+" text > text", toChar, usesOutputFormat).lacks("interval text")
	}
	r.def("to_char", "numeric text > text", numberToChar, usesOutputFormat)
	r.def("to_char", "float8 text > text", numberToChar, usesOutputFormat, changedInV2)
	r.def("to_char", "int8 text > text", numberToChar, usesOutputFormat)
	for name, kind := range map[string]types.Kind{
		"to_date": types.Date, "to_timestamp": types.TimestampTZ,
	} {
		r.def(name, "text text > "+kind.ShortName(), func(c *Context, a []value) (value, *sqlerr.Error) {
			return readDate(a[0].S, a[1].S, kind, c.Zone)
		}, usesOutputFormat)
	}
}

// numberToChar formats a number. In the template, 9 is a digit, and 0 is one that is kept as a
// leading or trailing zero. D and G stand for the point and the comma. The sign is put directly
// before the first digit, and a number that does not fit is shown as #.
func numberToChar(c *Context, a []value) (value, *sqlerr.Error) {
	template, isTrim := strings.CutPrefix(a[1].S, "FM")
	if !isTrim {
		template, isTrim = strings.CutPrefix(template, "fm")
	}
	if strings.Trim(template, "90.,DG$% ") != "" || len(template) > 1000 {
		return value{}, sqlerr.Unsupported("patterns for numbers other than 9 0 . , D G and FM")
	}
	if strings.Count(template, ".")+strings.Count(template, "D") > 1 {
		return value{}, sqlerr.New(sqlerr.SyntaxError, "the template has several decimal points")
	}
	if template == "" {
		return text("")
	}
	template = strings.NewReplacer("D", ".", "G", ",").Replace(template)
	before, after, hasPoint := strings.Cut(template, ".")
	if f := a[0]; f.Type.IsFloat() && f.IsFinite() { // it is rounded in binary, to at most 15 digits
		digits := strconv.FormatFloat(f.Float(), 'f', countDigits(after), 64)
		if len(strings.TrimPrefix(digits, "-")) > len(".")+15 && after != "" {
			return value{}, sqlerr.Unsupported("to_char of a float with more than 15 digits")
		}
		a = []value{types.OfText(digits)}
	}
	v, err := types.Cast(a[0], types.Of(types.Numeric), true, nil)
	if err == nil {
		v, err = types.Round(v.Decimal(), int32(countDigits(after)), apd.RoundHalfUp)
	}
	if err != nil {
		return value{}, err
	}
	digits, isNegative := strings.CutPrefix(v.S, "-")
	whole, fraction, _ := strings.Cut(digits, ".")
	if isTrim { // drop the zeros after the last 0 of the template
		keep := countDigits(after[:strings.LastIndexByte(after, '0')+1])
		fraction = fraction[:max(keep, len(strings.TrimRight(fraction, "0")))]
	}
	if whole == "0" && fraction != "" && countDigits(before) > 0 {
		whole = ""
	}
	if first := strings.IndexByte(before, '0'); first >= 0 {
		whole = strings.Repeat("0", max(countDigits(before[first:])-len(whole), 0)) + whole
	}
	if n := countDigits(before); len(whole) > n {
		whole, fraction = strings.Repeat("#", n), strings.Repeat("#", countDigits(after))
	}
	blank, sign := " ", " "
	if isTrim {
		blank, sign = "", ""
	}
	if isNegative {
		sign = "-"
	}
	// Cut the template where the number starts. Digits and commas before that become blanks.
	start := len(before)
	for countDigits(before[start:]) < len(whole) {
		start--
	}
	s := strings.NewReplacer("9", blank, ",", blank).Replace(before[:start]) + sign +
		fillDigits(before[start:], whole)
	if hasPoint && after != "" {
		s += "." + fillDigits(after, fraction)
	}
	return text(s)
}

func countDigits(template string) int {
	return strings.Count(template, "9") + strings.Count(template, "0")
}

// fillDigits replaces each 9 and 0 of a template with the next digit, or with nothing at their end.
func fillDigits(template, digits string) string {
	return strings.Map(func(r rune) rune {
		if r != '9' && r != '0' {
			return r
		} else if digits == "" {
			return -1
		}
		r, digits = rune(digits[0]), digits[1:]
		return r
	}, template)
}
