package repl

import (
	"strings"

	"conclave/internal/text/phrase"
	"conclave/repl/result"
	"conclave/repl/session"
)

// appendComparison appends the table and summary of COMPARE. If the table is too wide its columns
// are moved closer together, and if that is not enough the last column gets its own table.
func (t *Text) appendComparison(dst []byte, r *session.Result) []byte {
	tables := []*result.Table{r.Rows}
	if last := len(r.Rows.Columns) - 1; !t.fits(r.Rows, true) {
		all := r.Rows.Columns
		left := &result.Table{Columns: all[:last]}
		right := &result.Table{Columns: []result.Column{all[0], all[last]}}
		for _, row := range r.Rows.Rows {
			left.Rows = append(left.Rows, row[:last])
			right.Rows = append(right.Rows, []result.Cell{row[0], row[last]})
		}
		tables = []*result.Table{left, right}
	}
	for i, table := range tables {
		if i > 0 {
			dst = append(dst, '\n')
		}
		dst = (&Text{Style: t.Style, tight: !t.fits(table, false)}).appendTable(dst, table)
	}
	for sentence := range strings.Lines(r.Text) {
		dst = t.appendParagraphs(append(dst, '\n'), strings.TrimSpace(sentence))
	}
	return dst
}

// fits reports whether table is no wider than the screen.
func (t *Text) fits(table *result.Table, tight bool) bool {
	for line := range strings.Lines(string((&Text{tight: tight}).appendTable(nil, table))) {
		if phrase.Width(strings.TrimSpace(line)) > t.width() {
			return false
		}
	}
	return true
}
