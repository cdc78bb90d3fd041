// Package kvtext has the rules for keys and values as text: their limits, how the key-value
// language quotes them, and how they are made safe to print. The language and SQL share them.
package kvtext

import (
	"strings"
	"unicode/utf8"
)

// The largest key and value, in bytes.
const (
	MaxKey   = 1024
	MaxValue = 1 << 20
)

// Quote returns s in a form that parses back as s: bare if possible, otherwise in double quotes.
func Quote(s string) string {
	if IsBare(s) {
		return s
	}
	return Quoted(s)
}

// IsBare reports whether s parses as itself without quotes.
func IsBare(s string) bool {
	switch {
	case s == "", s == "|", s == "=", s == "=>", s[0] == '#', strings.HasPrefix(s, "--"), CurlyQuote(s) != "":
		return false
	}
	return IsBareTail(s)
}

// IsBareTail is IsBare for text that is not at the start of a token.
func IsBareTail(s string) bool {
	all := ClassesOf(s)
	return all&EndsBare == 0 &&
		(all&NotPlainASCII == 0 || (Escape(s) == s && !strings.ContainsFunc(s, isUnicodeSpace)))
}

// Quoted returns s in double quotes, escaping only what is needed to parse it and to print it
// safely.
func Quoted(s string) string { return `"` + Escape(quoteEscaper.Replace(s)) + `"` }

var quoteEscaper = strings.NewReplacer(`"`, `\"`, `\`, `\\`)

// UnicodeSpaceLen returns the length in bytes of the non-ASCII space at the start of s, or 0.
func UnicodeSpaceLen(s string) int {
	if r, size := utf8.DecodeRuneInString(s); isUnicodeSpace(r) {
		return size
	}
	return 0
}

// isUnicodeSpace reports whether r is a non-ASCII space.
func isUnicodeSpace(r rune) bool {
	switch r {
	case 0xa0, 0x202f, 0x2060, 0xfeff: // no-break spaces, and the word joiner
		return true
	case 0x2028, 0x2029: // the line and paragraph separators
		return true
	case 0x1680, 0x205f, 0x3000: // the Ogham, mathematical and ideographic spaces
		return true
	}
	return r >= 0x2000 && r <= 0x200b // from the en quad to the zero-width space
}

// CurlyQuote returns the typographic quotation mark at the start of s, or "".
func CurlyQuote(s string) string {
	r, size := utf8.DecodeRuneInString(s)
	if strings.ContainsRune("“”„‟‘’‚‛«»‹›＂＇", r) && size > 1 {
		return s[:size]
	}
	return ""
}
