package repl

import (
	"slices"
	"strings"

	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// appendComparison appends the table and summary of COMPARE.
func (t *Text) appendComparison(dst []byte, r *session.Result) []byte {
	if t.IsLinear {
		dst = t.appendTable(dst, r.Rows)
	} else {
		dst = t.appendTableInParts(dst, r.Rows)
	}
	for sentence := range strings.Lines(r.Text) {
		dst = t.appendParagraphs(append(dst, '\n'), strings.TrimSpace(sentence))
	}
	return dst
}

// appendTableInParts appends a table. If it is too wide its columns are moved closer together, and if that is not
// enough the last columns get their own table.
func (t *Text) appendTableInParts(dst []byte, whole *result.Table) []byte {
	for i, table := range t.splitToFit(whole) {
		if i > 0 {
			dst = append(dst, '\n')
		}
		dst = (&Text{Style: t.Style, tight: !t.fits(table, false)}).appendTable(dst, table)
	}
	return dst
}

// splitToFit divides a table into tables that are no wider than the screen. Each begins with the
// first column, which names the rows, and has at least one other.
func (t *Text) splitToFit(table *result.Table) (parts []*result.Table) {
	for from := 1; from < len(table.Columns); {
		to := len(table.Columns)
		for to > from+1 && !t.fits(selectColumns(table, from, to), true) {
			to--
		}
		parts = append(parts, selectColumns(table, from, to))
		from = to
	}
	return parts
}

// selectColumns returns a table of the first column and the columns in the interval [from, to).
func selectColumns(table *result.Table, from, to int) *result.Table {
	part := &result.Table{Columns: slices.Concat(table.Columns[:1], table.Columns[from:to])}
	for _, row := range table.Rows {
		part.Rows = append(part.Rows, slices.Concat(row[:1], row[from:to]))
	}
	return part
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
