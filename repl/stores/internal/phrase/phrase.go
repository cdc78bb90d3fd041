// Package phrase formats counts and lists for messages. This module cannot import conclave's
// internal package of that name.
package phrase

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

// Number formats an integer with thousands separators.
func Number[N ~int | ~int64](n N) string { return message.NewPrinter(language.English).Sprint(n) }

// Count returns "1 key" or "3 keys".
func Count[N ~int | ~int64](n N, noun string) string {
	return Number(n) + " " + Form(n, noun, noun+"s")
}

// Form returns the singular if n is 1, and the plural otherwise.
func Form[N ~int | ~int64](n N, singular, plural string) string {
	if n == 1 {
		return singular
	}
	return plural
}

// And returns "a", "a and b", or "a, b and c".
func And(names []string) string {
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}

// Who returns the names with the matching form of a verb: "a is", "a and b are".
func Who(names []string, singular, plural string) string {
	return And(names) + " " + Form(len(names), singular, plural)
}

// Cut truncates s to a number of terminal cells, and marks the cut with an ellipsis.
func Cut(s string, cells int) string { return ansi.Truncate(s, cells, "…") }
