package terminal

import (
	"strings"

	"github.com/chzyer/readline"

	"conclave/util/text/phrase"
)

// complete handles Tab. readline inserts the prefix that all candidates share. If there is none,
// the candidates are listed above the line, as in a shell.
func (e *editor) complete() {
	if e.Complete == nil {
		return
	}
	before, after := e.buf.text()
	columns, rows := Size(e.out)
	typed, words, suffix := e.Complete(before, columns-2)
	if len(words) == 0 {
		return
	}
	if len(words) > 1 {
		suffix = ""
	}
	common := Shared(words) + suffix
	if len(common) <= len(typed) {
		if e.listed != before {
			e.listed = before
			e.erase()
			e.write(formatCandidates(words, columns, rows-2))
		}
		return
	}
	// readline can only append to the typed word. Remove the word if the candidates respell it,
	// for example by quoting it.
	if !strings.HasPrefix(common, typed) {
		e.buf.setText(strings.TrimSuffix(before, typed), after)
		typed = ""
	}
	e.buf.candidates = nil
	for _, word := range words {
		e.buf.candidates = append(e.buf.candidates, e.buf.glyphs.encode(word[len(typed):]+suffix))
	}
	e.buf.press(readline.CharTab)
	e.buf.sync()
}

// Shared returns the longest common prefix of words, in whole grapheme clusters.
func Shared(words []string) string {
	first := words[0]
	for _, w := range words[1:] {
		for !strings.HasPrefix(w, first) {
			first = first[:len(first)-phrase.LastLen(first)]
		}
	}
	return first
}

// formatCandidates lays out words in columns, top to bottom, in at most the given number of rows.
func formatCandidates(words []string, width, rows int) string {
	widest := 0
	for _, w := range words {
		widest = max(widest, phrase.Width(w))
	}
	cols := max(1, (width-1)/(widest+2))
	wordRows := (len(words) + cols - 1) / cols
	var b []byte
	for row := range min(wordRows, max(rows-1, 1)) {
		for i := row; i < len(words); i += wordRows {
			b = append(b, words[i]...)
			if i+wordRows < len(words) {
				b = append(b, phrase.Pad(words[i], widest+2)...)
			}
		}
		b = append(b, '\n')
	}
	if wordRows > max(rows-1, 1) {
		b = append(b, "...\n"...)
	}
	return string(b)
}
