package pasted

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"conclave/util/text/phrase"
)

// Unread is a line, or the parts of one, from which no step of a schedule was taken.
type Unread struct {
	Line int
	Text string
}

// unread returns all text that is not in a schedule. It is valid after read.
func (r *reader) unread() (all []Unread) {
	for _, l := range r.lines {
		if text := l.unread(); strings.ContainsFunc(text, unicode.IsLetter) {
			all = append(all, Unread{Line: l.number, Text: text})
		}
	}
	return all
}

func (l *line) unread() string {
	isUsed := func(t *token) bool { return t.isUsed || t.isLabel() }
	if !slices.ContainsFunc(l.tokens, isUsed) {
		return oneLine(l.text)
	}
	var parts []string
	for _, part := range cut(l.tokens, func(a, b *token) bool { return isUsed(a) != isUsed(b) }) {
		if !isUsed(part[0]) {
			parts = append(parts, strings.TrimRight(sentence(part).String(), " |"))
		}
	}
	return strings.Join(append(parts, l.remarks...), " … ")
}

// summarize returns the notes and the unread text in about three rows of a terminal. It names
// every unread line, and quotes as much of each as fits.
func summarize(notes []string, unread []Unread) string {
	const width, minQuoteWidth = 215, 16
	if len(unread) == 0 {
		return strings.Join(notes, "; ")
	}
	text := strings.Join(append(notes, "not read as steps, "+lineRanges(unread)+":"), "; ")
	limit := width
	for limit > minQuoteWidth && phrase.Width(text+quote(unread, limit)) > width {
		limit--
	}
	return text + quote(unread, limit)
}

// quote returns the first few unread lines, each cut to a width and after a space.
func quote(unread []Unread, width int) (text string) {
	const maxQuotes = 12
	for _, u := range unread[:min(len(unread), maxQuotes)] {
		text += ` "` + phrase.Cut(u.Text, width) + `"`
	}
	return text
}

// lineRanges returns text such as "lines 1, 4-6".
func lineRanges(unread []Unread) string {
	if first := unread[0].Line; first == unread[len(unread)-1].Line {
		return fmt.Sprint("line ", first)
	}
	var ranges []string
	for _, run := range cut(unread, func(a, b Unread) bool { return b.Line > a.Line+1 }) {
		text := fmt.Sprint(run[0].Line)
		if last := run[len(run)-1].Line; last > run[0].Line {
			text += fmt.Sprint("-", last)
		}
		ranges = append(ranges, text)
	}
	return "lines " + strings.Join(ranges, ", ")
}
