package phrase

import (
	"strconv"
	"strings"
)

// Tenths formats n tenths of a pixel as a decimal number.
func Tenths(n int) string {
	if n < 0 {
		return "-" + Tenths(-n)
	}
	s := strconv.Itoa(n / 10)
	if n%10 > 0 {
		s += "." + strconv.Itoa(n%10)
	}
	return s
}

var escaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;")

// XML escapes s for XML, and replaces the runes that XML forbids even when escaped.
func XML(s string) string {
	s = strings.Map(func(r rune) rune {
		if r < ' ' || r == 0xfffe || r == 0xffff {
			return 0xfffd
		}
		return r
	}, strings.ToValidUTF8(s, "\uFFFD"))
	return escaper.Replace(s)
}
