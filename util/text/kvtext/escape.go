package kvtext

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Escape prepares s for a reader. It replaces C0 and C1 control characters, DEL, bidi marks, invisible
// characters and invalid UTF-8 with Go escapes. Backslashes are left alone, so Escape is idempotent but
// not reversible; use Quote for text that must parse again.
func Escape(s string) string {
	if ClassesOf(s)&NotPlainASCII == 0 {
		return s
	}
	return EscapeUnsafe(escapeInvisible(s))
}

// EscapeUnsafe is like Escape, but keeps invisible characters. It is for input, and for output that
// a program reads.
func EscapeUnsafe(s string) string {
	if IsSafe(s) {
		return s
	}
	var b strings.Builder
	for i := 0; i < len(s); {
		r, size := utf8.DecodeRuneInString(s[i:])
		if IsUnsafe(r, size) {
			b.WriteString(EscapeRune(r, size, s[i]))
		} else {
			b.WriteString(s[i : i+size])
		}
		i += size
	}
	return b.String()
}

// IsSafe reports whether s needs no escapes.
func IsSafe(s string) bool {
	if all := ClassesOf(s); all&NotPlainASCII == 0 {
		return true
	}
	for i := 0; i < len(s); {
		r, size := utf8.DecodeRuneInString(s[i:])
		if IsUnsafe(r, size) {
			return false
		}
		i += size
	}
	return true
}

// IsUnsafe reports whether a decoded rune must be escaped before it reaches a terminal.
func IsUnsafe(r rune, size int) bool {
	return IsControl(r) || IsBidi(r) || r == utf8.RuneError && size == 1
}

// IsControl reports whether r is a C0 or C1 control character, or DEL.
func IsControl(r rune) bool { return r < ' ' || r >= 0x7f && r <= 0x9f }

// IsBidi reports whether r is a bidirectional formatting mark, which reorders displayed text.
func IsBidi(r rune) bool {
	isMark := r == 0x61c || r == 0x200e || r == 0x200f
	isEmbeddingOrOverride := r >= 0x202a && r <= 0x202e
	isIsolate := r >= 0x2066 && r <= 0x2069
	return isMark || isEmbeddingOrOverride || isIsolate
}

// EscapeRune returns the Go escape of r. first is its first byte, used if r is invalid UTF-8.
func EscapeRune(r rune, size int, first byte) string {
	switch {
	case r == utf8.RuneError && size == 1:
		return fmt.Sprintf(`\x%02x`, first)
	case r == '\n':
		return `\n`
	case r == '\r':
		return `\r`
	case r == '\t':
		return `\t`
	case r < 0x80:
		return fmt.Sprintf(`\x%02x`, r)
	case r > 0xffff:
		return fmt.Sprintf(`\U%08x`, r)
	default:
		return fmt.Sprintf(`\u%04x`, r)
	}
}

// Clip returns s quoted, escaped and truncated for an error message.
func Clip(s string) string {
	const maxLen = 40
	if n := 0; len(s) > maxLen {
		for i := range s {
			if n == maxLen {
				return Quoted(s[:i] + "...")
			}
			n++
		}
	}
	return Quoted(s)
}
