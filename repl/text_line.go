package repl

import (
	"strings"

	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// appendLine appends a label, the wrapped sentence after it, and the notes.
func (t *Text) appendLine(dst []byte, head label, body string, notes []string) []byte {
	dst = t.Style.paint(dst, head.style, head.text)
	used := phrase.Width(head.text)
	if body == "" {
		return t.endLine(dst, used, notes)
	}
	start := max(sentenceColumn, used+2)
	dst = pad(dst, "", start-used)
	if w := phrase.Width(body); w <= t.width()-start { // the common case: no wrapping
		return t.endLine(append(dst, body...), start+w, notes)
	}
	for i, s := range t.wrap(body, start) {
		if i > 0 {
			start = sentenceColumn
			dst = append(dst, '\n')
			dst = pad(dst, "", start)
		}
		dst = append(dst, s...)
		used = start + phrase.Width(s)
	}
	return t.endLine(dst, used, notes)
}

// appendSummaryLine is appendLine with the summary of r as the sentence. It is on the hot path of
// piped scripts, so it writes the summary in place. A summary that fits in bytes also fits in
// cells.
func (t *Text) appendSummaryLine(dst []byte, head label, r *session.Result, notes []string) []byte {
	from, start := len(dst), max(sentenceColumn, phrase.Width(head.text)+2)
	dst = pad(t.Style.paint(dst, head.style, head.text), head.text, start)
	body := len(dst)
	dst = appendSummary(dst, r)
	if n := len(dst) - body; n > 0 && n <= t.width()-start && len(notes) == 0 {
		return append(dst, '\n')
	}
	return t.appendLine(dst[:from], head, string(dst[body:]), notes)
}

// wrap wraps a sentence whose first line starts at cell start and whose other lines start at
// sentenceColumn.
func (t *Text) wrap(body string, start int) []string {
	available := max(t.width()-start, 20)
	if phrase.Width(body) <= available {
		return []string{body}
	}
	lines := phrase.Wrap(body, available)
	if start == sentenceColumn || len(lines) == 1 {
		return lines
	}
	rest := strings.TrimSpace(strings.TrimPrefix(strings.Join(strings.Fields(body), " "), lines[0]))
	return append(lines[:1], phrase.Wrap(rest, max(t.width()-sentenceColumn, 20))...)
}

// appendSentence appends a line that has no label.
func (t *Text) appendSentence(dst []byte, style textStyle, s string, notes []string) []byte {
	used := 0
	for i, part := range t.wrap(s, 0) {
		if i > 0 {
			dst = append(dst, '\n')
			dst = pad(dst, "", sentenceColumn)
			used = sentenceColumn
		}
		dst = t.Style.paint(dst, style, part)
		used += phrase.Width(part)
	}
	return t.endLine(dst, used, notes)
}

// appendNotes appends the notes of a result that has no line to attach them to.
func (t *Text) appendNotes(dst []byte, notes []string) []byte {
	if len(notes) == 0 {
		return dst
	}
	return t.endLine(dst, 0, notes)
}

// endLine ends a line that has used cells so far. The notes are right-aligned on it if they fit,
// and otherwise go on their own lines.
func (t *Text) endLine(dst []byte, used int, notes []string) []byte {
	text := strings.Join(notes, "; ")
	if text == "" {
		return append(dst, '\n')
	}
	edge := min(t.width(), rightEdge)
	if gap := edge - used - phrase.Width(text); gap >= 2 {
		dst = pad(dst, "", gap)
		return append(t.Style.paint(dst, dim, text), '\n')
	}
	if used > 0 {
		dst = append(dst, '\n')
	}
	for _, part := range t.wrap(text, sentenceColumn) {
		dst = pad(dst, "", sentenceColumn)
		dst = append(t.Style.paint(dst, dim, part), '\n')
	}
	return dst
}

// pad appends the spaces that make s w cells wide.
func pad(dst []byte, s string, w int) []byte { return append(dst, phrase.Pad(s, w)...) }
