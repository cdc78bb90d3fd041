package timeline

import (
	"slices"
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

const (
	maxTextLines   = 7    // of one statement
	maxResultLines = 3    // of one result
	maxTextBytes   = 4000 // more than any number of lines above can show
	hangingIndent  = "  "
	resultMark     = "→ "
)

// clean returns s on one line, without characters that a terminal would interpret. It drops the
// middle of a very long text.
func clean(s string) string {
	if len(s) > maxTextBytes {
		s = strings.ToValidUTF8(s[:maxTextBytes/2]+" … "+s[len(s)-maxTextBytes/2:], "")
	}
	return cells.Printable(strings.Join(strings.Fields(s), " "))
}

// texts returns the statement and the result as they are shown.
func (r Row) texts() (text, result string) {
	text, result = clean(r.Text), clean(r.Result)
	switch {
	case result == "" || r.Kind == Wait && text == "":
	case r.Kind == Wait:
		result = "… " + result
	default:
		result = resultMark + result
	}
	return text, result
}

// naturalWidth returns the width of the row on one line.
func (r Row) naturalWidth() int {
	text, result := r.texts()
	return phrase.Width(strings.TrimSpace(text + " " + result))
}

// lines wraps the row to width. The result follows the statement on its last line if it fits there.
// There is always at least one line.
func (r Row) lines(width int, isWhole bool) (lines []cells.Line) {
	textLimit, resultLimit := maxTextLines, maxResultLines
	if isWhole {
		textLimit, resultLimit = maxTextBytes, maxTextBytes
	}
	textTone, resultTone := r.Kind.tones()
	text, result := r.texts()
	for _, s := range wrap(text, width, textLimit) {
		lines = append(lines, cells.Line{textTone.Span(s)})
	}
	indent := ""
	if n := len(lines) - 1; n >= 0 && result != "" {
		if phrase.Width(lines[n].String())+1+phrase.Width(result) <= width {
			lines[n] = append(lines[n], resultTone.Span(" "+result))
			return lines
		}
		indent = hangingIndent
		// A result that would need two lines of its own starts on this one, if that saves a line.
		space := width - phrase.Width(lines[n].String()) - 1
		if cut := strings.LastIndex(phrase.Head(result, space+1), " "); cut > len(resultMark) &&
			phrase.Width(indent+result) > width && phrase.Width(indent+result[cut+1:]) <= width {
			lines[n], result = append(lines[n], resultTone.Span(" "+result[:cut])), result[cut+1:]
		}
	}
	for _, s := range wrap(result, width-len(indent), resultLimit) {
		lines = append(lines, cells.Line{resultTone.Span(indent + s)})
	}
	if len(lines) == 0 {
		return []cells.Line{nil}
	}
	return lines
}

// wrap breaks text into at most limit lines with a hanging indent. It starts a SQL clause on a new
// line if the clause does not fit on the current one, unless that takes too many lines.
func wrap(text string, width, limit int) []string {
	if text == "" {
		return nil
	}
	lines := fill(clauses(text), width)
	if len(lines) > limit {
		lines = fill([]string{text}, width)
	}
	if len(lines) > limit {
		tail := limit / 2
		lines = slices.Replace(lines, limit-tail-1, len(lines)-tail, hangingIndent+"…")
	}
	return lines
}

// fill packs parts into lines. A part that does not fit on the current line starts a new one.
func fill(parts []string, width int) (lines []string) {
	rest := max(width-len(hangingIndent), 2)
	add := func(s string) bool {
		n := len(lines) - 1
		if n < 0 || phrase.Width(lines[n])+1+phrase.Width(s) > width {
			return false
		}
		lines[n] += " " + s
		return true
	}
	for _, part := range parts {
		if add(part) {
			continue
		}
		for i, word := range strings.Fields(part) {
			if i > 0 && add(word) {
				continue
			}
			if len(lines) == 0 {
				head := phrase.Head(word, width)
				lines, word = append(lines, head), word[len(head):]
			}
			for word != "" {
				head := phrase.NonEmptyHead(word, rest)
				lines, word = append(lines, hangingIndent+head), word[len(head):]
			}
		}
	}
	return lines
}

var clauseKeywords = []string{
	"FROM", "WHERE", "SET", "VALUES", "RETURNING", "ORDER", "GROUP", "HAVING", "LIMIT", "FOR",
	"INNER", "LEFT", "UNION",
}

// clauses splits text before each keyword that starts a SQL clause.
func clauses(text string) (parts []string) {
	words := strings.Fields(text)
	start := 0
	for i, word := range words {
		if i > start+1 && slices.Contains(clauseKeywords, strings.ToUpper(word)) {
			parts, start = append(parts, strings.Join(words[start:i], " ")), i
		}
	}
	return append(parts, strings.Join(words[start:], " "))
}
