package connect

import (
	"strings"

	"conclave/repl/session/remote"
	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
)

// colourSequence matches what package palette produces: the sequences (SGR of ECMA-48) that select bold or faint text
// or a foreground colour, and the one that resets those.
var colourSequence = lazy.Regexp(`\x1b\[(?:[012]|[39][0-7]|38;5;[0-9]{1,3})?m`)

const resetColour = "\x1b[0m"

// sanitize escapes the control characters of a reply, so that no server can control the user's terminal. Only
// the line breaks of Text stay and, with hasColour, its colours.
func sanitize(r *remote.Reply, hasColour bool) {
	r.Text = sanitizeText(r.Text, hasColour)
	texts := []*string{&r.Note, &r.Status.Session, &r.Status.Txn, &r.Status.Fix}
	if r.Failure != nil {
		texts = append(texts, &r.Failure.Code, &r.Failure.Message)
	}
	for i := range r.Warnings {
		texts = append(texts, &r.Warnings[i].Message, &r.Warnings[i].Fix)
	}
	for _, names := range [][]string{r.Status.Nodes, r.Status.LiveNodes} {
		for i := range names {
			texts = append(texts, &names[i])
		}
	}
	for _, text := range texts {
		*text = kvtext.Escape(*text)
	}
}

// sanitizeText returns whole lines, each of which ends in the default colour.
func sanitizeText(text string, hasColour bool) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		start, latest := 0, resetColour
		if hasColour {
			for _, match := range colourSequence().FindAllStringIndex(line, -1) {
				latest = line[match[0]:match[1]]
				b.WriteString(kvtext.Escape(line[start:match[0]]) + latest)
				start = match[1]
			}
		}
		b.WriteString(kvtext.Escape(line[start:]))
		if isReset := latest == resetColour || latest == "\x1b[m"; !isReset {
			b.WriteString(resetColour)
		}
		b.WriteString("\n")
	}
	return b.String()
}
