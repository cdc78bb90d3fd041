package screen

import (
	"slices"
	"strings"

	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// A scene has whole keys, and only drawing cuts them (package keyfit). Each key is told from all the
// others of the scene, because the reader compares a card with its neighbours, and with the results.

// sceneKeys returns the keys of the scene. The long values of its statements count as keys too.
func (p *painter) sceneKeys() *keyfit.Set {
	if p.keys == nil {
		p.keys = keyfit.Lazy(p.listKeys)
	}
	return p.keys
}

func (p *painter) listKeys() []string {
	s := p.s
	keys := slices.Concat(s.Step.Focus.Keys, s.Step.KeysInTexts)
	for i := range s.Nodes {
		n := &s.Nodes[i]
		for k := range n.Keys {
			keys = append(keys, n.Keys[k].Name)
		}
		for _, l := range n.Locks {
			keys = append(keys, l.Key)
		}
	}
	for _, d := range append([]*diagram.Diagram{s.Diagram, s.Step.Diagram}, s.Step.Diagrams...) {
		if d != nil {
			keys = append(keys, d.Chart().LongKeys()...)
		}
	}
	for _, w := range s.WaitFor {
		keys = append(keys, w.Key)
	}
	if s.Saga != nil {
		for _, step := range s.Saga.Steps {
			keys = append(keys, step.Key)
		}
	}
	for _, r := range s.Step.Results {
		keys = slices.AppendSeq(keys, keyfit.LongWords(r.Statement))
	}
	keys = slices.AppendSeq(keys, keyfit.LongWords(s.Step.Next))
	for i := range s.Sessions {
		keys = slices.AppendSeq(keys, keyfit.LongWords(s.Sessions[i].Statement))
	}
	return keys
}

// cutStatement shortens a statement to w cells: first its long keys and values, and then its end.
func cutStatement(keys *keyfit.Set, statement string, w int) string {
	fitted := keys.FitText(statement, w)
	if fitted == statement {
		return phrase.Cut(statement, w)
	}
	// A part of a fitted key could be any key.
	return spans{{fitted, style.Text}}.cutAtWord(w).text()
}

// fitKeysOfLines cuts the long words of the lines that are wider than w, such as those of a script.
func fitKeysOfLines(lines []displayLine, w int) []displayLine {
	var words []string
	for _, line := range lines {
		words = slices.AppendSeq(words, keyfit.LongWords(line.text()))
	}
	keys := keyfit.Of(words...)
	for _, line := range lines {
		for i, s := range line.spans {
			line.spans[i].Text = keys.FitText(s.Text, w-line.width()+phrase.Width(s.Text))
		}
	}
	return lines
}

// briefKeyWidth is the width to which a path is cut where a row must hold much else.
const briefKeyWidth = 10

// minKeyWidth is the least width at which a cut key can be recognized.
const minKeyWidth = 4

// fitKey returns a key as the card shows it. If a long key has to be cut at all, it leaves room for
// what follows it, unless that needs more than half of the row. It is wider than a row, and so wraps,
// only if it cannot be told from the other keys in less.
func (c *card) fitKey(key string, cellsAfter int) string {
	if !keyfit.IsLong(key) || phrase.Width(key) < c.textWidth {
		return key
	}
	// A wrapped line has an indent of up to two cells, and a sign follows the key.
	const margin = 3
	widest := max(c.textWidth-margin, briefKeyWidth)
	w := widest
	if room := c.textWidth - cellsAfter; room >= max(c.textWidth/2, briefKeyWidth) {
		w = min(room, widest)
	}
	label := c.keys.FitBetween(key, w, max(widest, keyfit.Width))
	c.labels = append(c.labels, keyLabel{key, label})
	return label
}

// keyLabel is a key, and the text that stands for it.
type keyLabel struct{ key, text string }

// cutLine cuts a line to the card's width. If the cut would fall within a key, the line ends with
// that key, fitted to the cells that are left.
func (c *card) cutLine(line spans) spans {
	if line.width() <= c.textWidth {
		return line
	}
	text := line.text()
	end := len(phrase.Head(text, c.textWidth-ellipsisWidth))
	for start := range end {
		if start > 0 && text[start-1] != ' ' {
			continue
		}
		if label := c.labelAt(text[start:]); start+len(label.text) > end {
			before := line.head(start)
			cut, isReadable := c.cutKey(label.key, c.textWidth-before.width()-ellipsisWidth)
			if !isReadable {
				return line.cutAtWord(before.width() + ellipsisWidth)
			}
			before[len(before)-1].Text += cut
			return before.withEllipsis()
		}
	}
	return line.cut(c.textWidth)
}

// labelAt returns the longest key or label with which a text of the card begins, or the zero value.
func (c *card) labelAt(text string) keyLabel {
	key := c.keys.KeyAt(text, 0)
	longest := keyLabel{key, key}
	for _, label := range c.labels {
		if len(label.text) > len(longest.text) && strings.HasPrefix(text, label.text) {
			longest = label
		}
	}
	return longest
}

// fitKeysIn applies fitKey to the long keys of a text, each of which the rest of its word follows.
func (c *card) fitKeysIn(text string) string {
	return c.keys.Replace(text, func(key string) string {
		_, after, _ := strings.Cut(text, key)
		restOfWord, _, _ := strings.Cut(after, " ")
		return c.fitKey(key, phrase.Width(restOfWord)+len("  "))
	})
}

// briefKey is like fitKey, for a wording that has only one row. It also cuts a short path.
func (c *card) briefKey(key string, cellsAfter int) string {
	switch {
	case keyfit.IsLong(key):
		w := max(c.textWidth-cellsAfter, c.textWidth/3, briefKeyWidth)
		return c.keys.FitBetween(key, w, max(w, keyfit.Width))
	case keyfit.IsPath(key):
		return c.keys.FitBetween(key, max(briefKeyWidth, c.textWidth/3), keyfit.MaxShort)
	}
	return key
}

// cutKey fits a key to w cells, and reports whether enough is left to recognize it.
func (c *card) cutKey(key string, w int) (cut string, isReadable bool) {
	if w < minKeyWidth {
		return key, false
	}
	return c.keys.TryFit(key, w)
}

// readableLines is ResultLines without the backslashes before double quotes. HELP keeps them,
// because it explains them. A table with long keys or values is wrapped to w cells.
func readableLines(r *result.Result, proseWidth, w int) []string {
	lines := ResultLines(r, proseWidth)
	// The lines of a table come first.
	isTable := r.Rows != nil && r.Text == "" && r.Outcome == "" && len(lines) > len(r.Rows.Rows)
	isTooWide := func(line string) bool { return phrase.Width(line) > w }
	if isTable && slices.ContainsFunc(lines, isTooWide) {
		if wrapped := wrapTable(r.Rows, w); wrapped != nil {
			return append(wrapped, lines[1+len(r.Rows.Rows):]...)
		}
	}
	if _, isHelp := r.Stmt.(lang.HelpOn); !isHelp {
		for i := range lines {
			lines[i] = kvtext.Requote(lines[i])
		}
	}
	return lines
}
