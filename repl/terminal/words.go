package terminal

import "strings"

// wordStart returns the offset at which the last word of s starts. Words are separated by spaces and tabs.
func wordStart(s string) int { return strings.LastIndexAny(strings.TrimRight(s, " \t"), " \t") + 1 }

// wordEnd returns the offset at which the first word of s ends.
func wordEnd(s string) int {
	blanks := len(s) - len(strings.TrimLeft(s, " \t"))
	if n := strings.IndexAny(s[blanks:], " \t"); n >= 0 {
		return blanks + n
	}
	return len(s)
}
