package lang

import (
	"slices"
	"strings"

	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Quote returns s in a form that parses back as s in the conclave dialect: bare if possible, otherwise in
// double quotes. It also quotes s if it equals one of keywords, the keywords that are valid at that position.
// It is for keys and their values. In SQL its result would name a column, so use a parameter there.
func Quote(s string, keywords ...string) string {
	if kvtext.IsBare(s) && !foldIn(s, keywords) {
		return s
	}
	return kvtext.Quoted(s)
}

// quoteInStatement is Quote for a word of a statement's canonical text, which must parse in both dialects.
// In the postgres dialect, /* starts a comment.
func quoteInStatement(s string, keywords ...string) string {
	if strings.HasPrefix(s, "/*") {
		return kvtext.Quoted(s)
	}
	return Quote(s, keywords...)
}

// Escape makes s safe to print on a terminal. It replaces C0 and C1 control characters, DEL, bidi
// marks, invisible characters and invalid UTF-8 with Go escapes. Backslashes are left alone, so Escape is
// idempotent but not reversible; use Quote for text that must parse again.
func Escape(s string) string { return kvtext.Escape(s) }

// Nearest returns the word that s is most likely a misspelling of, or "".
func Nearest(s string, words []string) string { return phrase.Nearest(s, words) }

// foldIn reports whether words contains s, ignoring ASCII case.
func foldIn(s string, words []string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return fold(s, w) })
}

// fold reports whether a and b are equal, ignoring ASCII case. strings.EqualFold would also match
// the Kelvin sign with K.
func fold(a, b string) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range len(a) {
		if lower(a[i]) != lower(b[i]) {
			return false
		}
	}
	return true
}

// upper converts the ASCII letters of s to upper case.
func upper(s string) string {
	for i := range len(s) {
		if 'a' <= s[i] && s[i] <= 'z' {
			b := []byte(s)
			for ; i < len(b); i++ {
				if 'a' <= b[i] && b[i] <= 'z' {
					b[i] -= 'a' - 'A'
				}
			}
			return string(b)
		}
	}
	return s
}

// lowered converts the ASCII letters of s to lower case.
func lowered(s string) string {
	b := []byte(s)
	for i, c := range b {
		b[i] = lower(c)
	}
	return string(b)
}

func lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

// clip returns s quoted, escaped and truncated for an error message.
func clip(s string) string { return kvtext.Clip(s) }
