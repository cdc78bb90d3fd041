package repl

import (
	"slices"

	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/util/text/phrase"
)

// maxColumnWidth limits how much one long cell widens its column, unless the screen has room for
// more. A longer cell shifts only its own row.
const maxColumnWidth = 32

// appendTable appends a table with aligned columns. Numbers are right-aligned.
func (t *Text) appendTable(dst []byte, tab *result.Table) []byte {
	if len(tab.Rows) == 0 {
		return t.appendLine(dst, label{dim, "(no rows)"}, "", nil)
	}
	if t.IsLinear {
		return appendRowsAsSentences(dst, tab)
	}
	// texts has the headers, and then the cells row by row. A small table stays on the stack.
	n := len(tab.Columns)
	texts, widths := slices.Grow(make([]string, 0, 16), n*(1+len(tab.Rows))), make([]int, 0, 8)
	for _, col := range tab.Columns {
		texts, widths = append(texts, col.Name), append(widths, phrase.Width(col.Name))
	}
	for _, row := range tab.Rows {
		for c := range row {
			text := result.CellText(tab, row, c)
			texts, widths[c] = append(texts, text), max(widths[c], min(phrase.Width(text), maxColumnWidth))
		}
	}
	if t.Width != nil {
		t.widenColumns(widths, tab)
	}
	dst, texts = t.appendRow(dst, dim, tab.Columns, texts[:n], widths), texts[n:]
	for _, row := range tab.Rows {
		dst, texts = t.appendRow(dst, plain, tab.Columns, texts[:len(row)], widths), texts[len(row):]
	}
	return dst
}

// widenColumns widens each column to its longest cell with which the table still fits the screen.
func (t *Text) widenColumns(widths []int, tab *result.Table) {
	if !slices.Contains(widths, maxColumnWidth) {
		return
	}
	const gap = 2
	free := t.width() - gap*(len(widths)-1)
	for _, w := range widths {
		free -= w
	}
	for _, row := range tab.Rows {
		for c, cell := range row {
			more := phrase.Width(result.FormatCell(tab.Columns[c], cell)) - widths[c]
			if more > 0 && more <= free {
				widths[c] += more
				free -= more
			}
		}
	}
}

// appendRow appends one row of a table, without trailing spaces.
func (t *Text) appendRow(dst []byte, style textStyle, cols []result.Column, texts []string,
	widths []int) []byte {
	last := len(texts) - 1
	for last > 0 && texts[last] == "" {
		last--
	}
	from := len(dst)
	for c, s := range texts[:last+1] {
		if c > 0 && t.tight {
			dst = append(dst, ' ')
		} else if c > 0 {
			dst = append(dst, "  "...)
		}
		switch {
		case cols[c].Kind == result.Number, cols[c].Kind == result.Decimal:
			dst = append(pad(dst, s, widths[c]), s...)
		case c == last:
			dst = append(dst, s...)
		default:
			dst = pad(append(dst, s...), s, widths[c])
		}
	}
	if t.Style.hasColour() {
		dst = t.Style.paint(dst[:from], style, string(dst[from:]))
	}
	return append(dst, '\n')
}

// quoteData returns a key or value as it would be typed.
func quoteData(s string) string { return lang.Quote(s, "NIL") }
