package phrase

import "strings"

// Width returns the width of s in terminal cells. It does not depend on the locale.
func Width(s string) (w int) {
	if isPrintableASCII(s) {
		return len(s)
	}
	for s != "" {
		// An ASCII character before another is a whole glyph, as most are in a text with an ellipsis.
		if len(s) > 1 && isPrintableASCII(s[:2]) {
			s = s[1:]
			w++
			continue
		}
		var g Glyph
		g, s = First(s)
		w += g.Width
	}
	return w
}

// isPrintableASCII reports whether s consists of printable ASCII, the common case.
func isPrintableASCII(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' || s[i] >= 0x7f {
			return false
		}
	}
	return true
}

// Cut truncates s to w cells, ending in an ellipsis if anything was removed.
func Cut(s string, w int) string {
	if len(s) <= w || Width(s) <= w { // no glyph takes more cells than bytes
		return s
	}
	if w <= 0 {
		return ""
	}
	return Head(s, w-1) + "…"
}

// Head returns the longest prefix of s that fits in w cells.
func Head(s string, w int) string {
	// The byte after the cut must be ASCII too, because a combining mark would belong before it.
	if w >= 0 && isPrintableASCII(s[:min(len(s)-1, w)+1]) {
		return s[:min(len(s), w)]
	}
	rest := s
	for rest != "" {
		g, after := First(rest)
		w -= g.Width
		if w < 0 {
			break
		}
		rest = after
	}
	return s[:len(s)-len(rest)]
}

// NonEmptyHead is like Head, for a loop that must advance. If the first glyph is wider than w, it
// returns as many of its runes as fit, and at least one.
func NonEmptyHead(s string, w int) string {
	if head := Head(s, w); head != "" {
		return head
	}
	first := s[:FirstLen(s)]
	for i, r := range first {
		w -= runeWidths.RuneWidth(r)
		if w < 0 && i > 0 {
			return first[:i]
		}
	}
	return first
}

// Tail returns the longest suffix of s that fits in w cells.
func Tail(s string, w int) string {
	if isPrintableASCII(s) {
		return s[len(s)-min(max(w, 0), len(s)):]
	}
	for over := Width(s) - w; over > 0 && s != ""; {
		var g Glyph
		g, s = First(s)
		over -= g.Width
	}
	return s
}

// Pad returns the spaces needed to extend s to w cells.
func Pad(s string, w int) string { return strings.Repeat(" ", max(w-Width(s), 0)) }

// Wrap word-wraps text into lines of at most w cells. A wider word gets its own line and is not
// split, so that a key can be copied in one piece.
func Wrap(text string, w int) []string { return Fill(strings.Fields(text), " ", w) }

// Hang returns head followed by text, word-wrapped to w cells in all with a hanging indent as wide
// as head. The text gets at least 20 cells.
func Hang(head, text string, w int) string {
	indent := Width(head)
	return head + strings.Join(Wrap(text, max(w-indent, 20)), "\n"+strings.Repeat(" ", indent))
}

// Fill packs items into lines of at most w cells, separated by between.
func Fill(items []string, between string, w int) (lines []string) {
	used, gap := 0, Width(between)
	for i, item := range items {
		n := Width(item)
		if i > 0 && used+gap+n <= w {
			lines[len(lines)-1] += between + item
			used += gap + n
		} else {
			lines, used = append(lines, item), n
		}
	}
	return lines
}

// Break is like Wrap, but splits words that are wider than a line.
func Break(text string, w int) (lines []string) {
	for _, line := range Wrap(text, w) {
		for Width(line) > w {
			head := NonEmptyHead(line, w)
			if Width(head) > w { // a wide character does not fit when w is 1
				return lines
			}
			lines, line = append(lines, head), line[len(head):]
		}
		lines = append(lines, line)
	}
	return lines
}

// Clip truncates a value or statement for use in a message.
func Clip(s string) string { return Cut(s, ClipWidth) }

// ClipWidth is the width to which Clip truncates.
const ClipWidth = 200
