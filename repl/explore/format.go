package explore

import (
	"strings"

	"conclave/util/text/phrase"
)

// reportWidth is the maximum width of a report line, in columns.
const reportWidth = 78

// wrapIndented wraps a line at word boundaries, and gives continuation lines the same indentation.
func wrapIndented(text string, width int) []string {
	if phrase.Width(text) <= width {
		return []string{strings.TrimRight(text, " ")}
	}
	bare := strings.TrimLeft(text, " ")
	indent := text[:len(text)-len(bare)]
	lines := phrase.Wrap(bare, width-len(indent))
	for i := range lines {
		lines[i] = indent + lines[i]
	}
	return lines
}
