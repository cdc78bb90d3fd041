package screen

import (
	"slices"
	"strings"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// This file has the lines of which overlays, lists and the results consist, and wraps plain text
// into such lines.

// displayLine is a line of an overlay, of a list or of the results.
type displayLine struct {
	spans
	mark     span     // replaces the change mark in an overlay, unless it is zero
	entry    *entryID // what the line shows of a log, of the keys or of the events, or nil
	isPinned bool     // a heading, which does not scroll
	// isChanged is true if the line has the change mark in its margin.
	isChanged bool
}

func newLine(text ...span) displayLine { return displayLine{spans: text} }

func newLines(texts []spans) (lines []displayLine) {
	for _, text := range texts {
		lines = append(lines, newLine(text...))
	}
	return lines
}

// dimLine returns a line of secondary text.
func dimLine(text string) displayLine { return newLine(span{text, style.Dim}) }

const (
	changeMark   = "▸" // the last step changed this row
	listedMark   = "▶" // a statement such as LOCKS has just listed this row
	decidingMark = "◆" // the commit point in the diagram, and its record in a log
)

func drawChangeMark(a canvas.Area, y int, isChanged bool) {
	if isChanged {
		a.Put(0, y, changeMark, style.Accent)
	}
}

// drawLines draws lines from the top of a, each after its change mark.
func drawLines(a canvas.Area, lines []displayLine) {
	for y, l := range lines {
		drawChangeMark(a, y, l.isChanged)
		l.put(a, changeMarkWidth, y)
	}
}

// textLines wraps a text of prose and tables to width w.
func textLines(text []string, w int) (lines []displayLine) {
	for _, t := range joinParagraphs(text, w) {
		for _, l := range wrapLine(t, w) {
			lines = append(lines, newLine(span{l, style.Text}))
		}
	}
	return lines
}

// columnGap separates the columns of a table, and does not occur in prose.
const columnGap = "  "

// joinParagraphs rejoins prose that was wrapped for a wider screen. Tables, and text that already
// fits in w, are unchanged.
func joinParagraphs(text []string, w int) []string {
	if !slices.ContainsFunc(text, func(t string) bool { return phrase.Width(t) > w }) {
		return text
	}
	var out []string
	followsProse := false
	for _, t := range text {
		isProse := t != "" && !strings.HasPrefix(t, " ") && !strings.Contains(t, columnGap)
		if isProse && followsProse {
			out[len(out)-1] += " " + t
		} else {
			out = append(out, t)
		}
		followsProse = isProse
	}
	return out
}

// wrapLine wraps t to width w. In a table row, only the last column is wrapped, with a hanging
// indent; if that column gets less than half of w, the row is truncated. A row with a long key or
// value goes on in further lines instead, because the cut could make it look like another row.
func wrapLine(t string, w int) (lines []string) {
	if phrase.Width(t) <= w {
		return []string{t}
	}
	gap := strings.LastIndex(strings.TrimRight(t, " "), columnGap)
	// An indent is not a column.
	hasColumns := gap >= 0 && strings.TrimSpace(t[:gap]) != ""
	if !hasColumns {
		return phrase.Break(t, w)
	}
	head := t[:gap+len(columnGap)]
	available := w - phrase.Width(head)
	if available < w/2 && slices.Collect(keyfit.LongWords(t)) != nil {
		for _, line := range (spans{{t, style.Text}}).breakInto(w, len(columnGap)) {
			lines = append(lines, line.text())
		}
		return lines
	}
	if available < w/2 {
		return []string{phrase.Cut(t, w)}
	}
	lines = phrase.Break(t[len(head):], available)
	for i := range lines {
		lines[i] = head + lines[i]
		head = strings.Repeat(" ", phrase.Width(head))
	}
	return lines
}
