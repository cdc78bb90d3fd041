package lang

import (
	"strings"
	"unicode/utf8"

	"conclave/util/text/kvtext"
)

const hex = "0123456789abcdef"

// AppendJSON appends s as a JSON string. Control characters and bidi marks are escaped, so the JSON
// is as safe to print as the text output.
//
// JSON cannot hold invalid UTF-8, so such a byte is written as the four characters \xff. To keep
// that unambiguous in keys and values (data is true), a run of backslashes is doubled if it
// precedes an x or an invalid byte.
func AppendJSON(dst []byte, s string, data bool) []byte {
	dst = append(dst, '"')
	for i := 0; i < len(s); {
		c := s[i]
		switch {
		case c == '"':
			dst = append(dst, `\"`...)
		case c == '\\':
			run := len(s) - i - len(strings.TrimLeft(s[i:], `\`))
			i += run
			if data && isAmbiguousAfterBackslash(s[i:]) {
				run *= 2
			}
			for range run {
				dst = append(dst, `\\`...)
			}
			continue
		case c >= utf8.RuneSelf:
			r, size := utf8.DecodeRuneInString(s[i:])
			dst = appendRune(dst, s[i:i+size], r)
			i += size
			continue
		case c >= ' ' && c != 0x7f:
			dst = append(dst, c)
		default:
			dst = appendControl(dst, c)
		}
		i++
	}
	return append(dst, '"')
}

// isAmbiguousAfterBackslash reports whether a backslash before s could be mistaken for the start of
// \xff, because s starts with an x or an invalid byte.
func isAmbiguousAfterBackslash(s string) bool {
	r, size := utf8.DecodeRuneInString(s)
	return r == 'x' || r == utf8.RuneError && size == 1
}

func appendControl(dst []byte, c byte) []byte {
	switch c {
	case '\n':
		return append(dst, `\n`...)
	case '\r':
		return append(dst, `\r`...)
	case '\t':
		return append(dst, `\t`...)
	}
	return append(dst, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
}

// appendRune appends one non-ASCII character or one invalid byte.
func appendRune(dst []byte, s string, r rune) []byte {
	switch {
	case r == utf8.RuneError && len(s) == 1:
		return append(dst, '\\', '\\', 'x', hex[s[0]>>4], hex[s[0]&15])
	case kvtext.IsSafe(s):
		return append(dst, s...)
	}
	return append(dst, '\\', 'u', hex[r>>12&15], hex[r>>8&15], hex[r>>4&15], hex[r&15])
}
