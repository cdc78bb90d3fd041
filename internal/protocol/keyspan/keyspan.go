// Package keyspan describes a span of keys for people, who write a prefix and never see its end.
package keyspan

import (
	"strings"

	"conclave/internal/protocol"
)

// IsPrefix reports whether the keys from lo up to hi are those that start with lo.
func IsPrefix(lo, hi string) bool { return lo != "" && lo == prefixEndingAt(hi) }

// prefixEndingAt returns the prefix whose keys end just before hi, or "".
func prefixEndingAt(hi string) string {
	last := len(hi) - 1
	if last < 0 || hi[last] == 0 {
		return ""
	}
	return hi[:last] + string([]byte{hi[last] - 1})
}

// Describe describes the keys from lo up to, but not including, hi. "" is no bound.
func Describe(lo, hi string) string {
	switch prefix := prefixEndingAt(hi); {
	case lo == "" && hi == "":
		return "all"
	case lo == "":
		return "before " + hi
	case hi == "":
		return "from " + lo
	case hi == lo+"\x00":
		return lo
	case lo == prefix:
		return prefix + "*"
	case len(prefix) > 1 && strings.HasPrefix(lo, prefix):
		return prefix + "* from " + lo
	}
	return "from " + lo + ", before " + hi
}

// Rewrite applies Describe to each span that text has in the notation of protocol.FormatSpan.
func Rewrite(text string) string {
	start := strings.IndexByte(text, '[')
	end := start + 1 + strings.IndexByte(text[start+1:], ')')
	if start < 0 || end == start || !strings.Contains(text[start:end], ", ") {
		return text
	}
	lo, hi, _, _ := protocol.CutSpan(text[start : end+1])
	return text[:start] + Describe(lo, hi) + Rewrite(text[end+1:])
}
