// Package keyspan describes a span of keys for people, who write a prefix and never see its end.
package keyspan

import "strings"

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
