package repl

import (
	"slices"
	"strings"

	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/lazy"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// This file has the forms that Text uses in linear mode, which is for screen readers.

// inWords returns r as linear text has it, with sentences in place of the pictures and tables in its text.
func inWords(r *session.Result) *session.Result {
	worded := *r
	result.SetPieces(&worded, linear.Text(result.PiecesOf(r).Words()))
	isNoise := func(sentence string) bool { return slices.Contains(r.ScreenOnly, strings.TrimSpace(sentence)) }
	worded.Told = slices.DeleteFunc(slices.Clone(r.Told), isNoise)
	return &worded
}

// appendRowsAsSentences appends a line for each row. The line is not wrapped, so a screen reader speaks it in one
// piece.
func appendRowsAsSentences(dst []byte, tab *result.Table) []byte {
	var names []string
	for _, column := range tab.Columns {
		names = append(names, column.Name)
	}
	for _, row := range tab.Rows {
		cells := make([]string, len(row))
		for c := range row {
			text, column := result.CellWords(tab, row, c), tab.Columns[c]
			// A screen reader may skip a dash, and the next cell would then seem to be this column's.
			if isPlaceholder := text == "-" && !column.Data && !column.SQL; !isPlaceholder {
				cells[c] = text
			}
		}
		dst = append(append(dst, linear.Row(names, cells)...), '\n')
	}
	return dst
}

// appendPairsAsSentences is appendRowsAsSentences for the result of a SCAN.
func appendPairsAsSentences(dst []byte, pairs []result.Pair) []byte {
	for _, p := range pairs {
		dst = append(dst, "key "+quoteData(p.Key)+"; value "+quoteData(p.Value)+".\n"...)
	}
	return dst
}

// captionCell is a part of a caption that two or more spaces set apart.
type captionCell struct {
	column int
	text   string
}

var captionCellPattern = lazy.Regexp(`[^ ]+( [^ ]+)*`)

// wordCaption returns the text of a SAY, as a sentence if it is a row of a table. A script has no statement for a
// table, so its author aligns captions:
//
//	            two-phase  saga
//	Bob waited  30s        0s      Bob waited: two-phase 30s; saga 0s.
//
// A caption is a row if it has a title and two or more cells, each of which starts below a cell of the heading.
// The heading is the latest caption that was not a row. Its cells are listed, as in "Columns: two-phase; saga."
func (t *Text) wordCaption(text string) string {
	var cells []captionCell
	for _, span := range captionCellPattern().FindAllStringIndex(text, -1) {
		cells = append(cells, captionCell{phrase.Width(text[:span[0]]), text[span[0]:span[1]]})
	}
	var names, values []string
	for _, heading := range t.captionHeading {
		if next := len(values) + 1; next < len(cells) && cells[next].column == heading.column {
			names = append(names, heading.text)
			values = append(values, cells[next].text)
		}
	}
	if len(values) >= 2 && len(values) == len(cells)-1 {
		return cells[0].text + ": " + linear.Row(names, values)
	}
	t.captionHeading = cells
	if !isHeading(cells) {
		return text
	}
	texts := captionCellPattern().FindAllString(text, -1)
	return "Columns: " + linear.Row(make([]string, len(texts)), texts)
}

// isHeading reports whether a caption has the form of a table's heading, which is printed before any row is known.
// Sentences with two spaces between them do not, and neither does a statement with a comment.
func isHeading(cells []captionCell) bool {
	isProse := func(c captionCell) bool { return linear.Sentence(c.text) == c.text || c.text[0] == '#' }
	if len(cells) < 2 || slices.ContainsFunc(cells, isProse) {
		return false
	}
	// The column of the titles may have no name, and the heading is then indented by their width.
	const usualIndent = 4
	return len(cells) > 2 || cells[0].column > usualIndent
}
