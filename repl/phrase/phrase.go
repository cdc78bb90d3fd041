// Package phrase formats counts, lists and durations for people, and measures text in the cells of
// a terminal.
//
// Deprecated: this package only forwards its released names to internal/text/phrase, and gets no new
// ones. Use a general library, such as github.com/charmbracelet/x/ansi for widths.
package phrase

import (
	"time"

	"conclave/internal/text/phrase"
)

// Number formats an integer with thousands separators: "1,234,567".
func Number[N ~int | ~int64](n N) string { return phrase.Number(n) }

// Count returns "1 message" or "3 messages". many is the plural, if it is irregular.
func Count[N ~int | ~int64](n N, one string, many ...string) string {
	return phrase.Count(n, one, many...)
}

// Form returns the singular if n is 1, and the plural otherwise.
func Form[N ~int | ~int64](n N, one string, many ...string) string {
	return phrase.Form(n, one, many...)
}

// Next returns "the next message" or "the next 3 messages".
func Next[N ~int | ~int64](n N, one string) string { return phrase.Next(n, one) }

// And returns "n1", "n1 and n2", or "n1, n2 and n3".
func And(names []string) string { return phrase.And(names) }

// Or returns "n1, n2 or n3".
func Or(names []string) string { return phrase.Or(names) }

// Who returns the names followed by the matching verb form: "n1 waits", "n1 and n2 wait".
func Who(names []string, one, many string) string { return phrase.Who(names, one, many) }

// Phases returns "no phase", "one phase", "two phases" or "three phases".
func Phases(n int) string { return phrase.Phases(n) }

// Txn returns the name of a transaction, such as "T4", or "" for 0.
func Txn(id uint64) string { return phrase.Txn(id) }

// Duration formats d with about three significant digits: "12.4ms", "1.25s", "0".
func Duration(d time.Duration) string { return phrase.Duration(d) }

// Glyph is a grapheme cluster and its width in terminal cells.
type Glyph = phrase.Glyph

// First splits a non-empty string into its first glyph and the rest.
func First(s string) (Glyph, string) { return phrase.First(s) }

// Tenths formats n tenths of a pixel as a decimal number.
func Tenths(n int) string { return phrase.Tenths(n) }

// XML escapes s for XML, and replaces the runes that XML forbids even when escaped.
func XML(s string) string { return phrase.XML(s) }

// Width returns the width of s in terminal cells. It does not depend on the locale.
func Width(s string) (w int) { return phrase.Width(s) }

// Cut truncates s to w cells, ending in an ellipsis if anything was removed.
func Cut(s string, w int) string { return phrase.Cut(s, w) }

// Head returns the longest prefix of s that fits in w cells.
func Head(s string, w int) string { return phrase.Head(s, w) }

// Tail returns the longest suffix of s that fits in w cells.
func Tail(s string, w int) string { return phrase.Tail(s, w) }

// Pad returns the spaces needed to extend s to w cells.
func Pad(s string, w int) string { return phrase.Pad(s, w) }

// Wrap word-wraps text into lines of at most w cells. A wider word gets its own line and is not
// split, so that a key can be copied in one piece.
func Wrap(text string, w int) []string { return phrase.Wrap(text, w) }

// Fill packs items into lines of at most w cells, separated by between.
func Fill(items []string, between string, w int) (lines []string) {
	return phrase.Fill(items, between, w)
}

// Break is like Wrap, but splits words that are wider than a line.
func Break(text string, w int) (lines []string) { return phrase.Break(text, w) }

// Clip truncates a value or statement for use in a message.
func Clip(s string) string { return phrase.Clip(s) }

// ClipWidth is the width to which Clip truncates.
const ClipWidth = phrase.ClipWidth
