// Package phrase has the text formatting helpers that the prompt, the reports and the dashboard
// share: counts, lists, durations and display width.
//
//	Count(3, "message")              3 messages
//	And([]string{"n1", "n2"})        n1 and n2
//	Who(waiters, "waits", "wait")    alice and carol wait
//	Duration(d)                      12.4ms
//	Width(s), Cut(s, w), Wrap(s, w)  measure, truncate and wrap text in terminal cells
//	XML(s), Tenths(n)                text and coordinates for SVG
//
// User keys and values must first pass through lang.Escape (for display) or lang.Quote (as they
// would be typed).
//
// # Display width
//
// Terminals disagree about the width of some grapheme clusters. Some measure the cluster as a whole
// (a family emoji takes two cells), and others add up its code points (six cells). A cluster on
// which both methods agree, such as Latin, Greek, Cyrillic, Hebrew or Chinese text and accented
// letters, becomes a Glyph unchanged. Any other is reduced to its first code point, or to � if that
// cannot be displayed. Borders and columns therefore line up on every terminal.
package phrase
