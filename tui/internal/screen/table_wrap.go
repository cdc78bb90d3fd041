package screen

import (
	"slices"
	"strings"

	"conclave/explain/recordtext"
	"conclave/repl/result"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// This file fits a result's table that has long keys or values. Each is wrapped within its column:
//
//	key                 commit_ts  value                    txn  node
//	user:00000:profile          2  '{"name": "carol",       T1   n3
//	                               "plan": "pro"}'

// minWrappedColumn is the least width to which a column is narrowed.
const minWrappedColumn = 14

// wrapTable returns the lines of a table in w cells. It returns nil if the table has no long key or
// value, or if its other columns leave no room for those.
func wrapTable(t *result.Table, w int) (lines []string) {
	rows, hasLongData := cellsOf(t)
	widths := make([]int, len(t.Columns))
	total := len(columnGap) * (len(widths) - 1)
	for c := range widths {
		for _, row := range rows {
			widths[c] = max(widths[c], min(phrase.Width(row[c]), w))
		}
		total += widths[c]
	}
	for ; hasLongData && total > w; total-- {
		widest := slices.Index(widths, slices.Max(widths))
		if widths[widest] <= minWrappedColumn {
			return nil
		}
		widths[widest]--
	}
	if !hasLongData {
		return nil
	}
	for _, row := range rows {
		lines = append(lines, wrapRow(t.Columns, row, widths)...)
	}
	return lines
}

// cellsOf returns the heading and the rows of a table, and reports whether any has a long key or value.
func cellsOf(t *result.Table) (rows [][]string, hasLongData bool) {
	var heading []string
	for _, column := range t.Columns {
		heading = append(heading, column.Name)
	}
	rows = append(rows, heading)
	for _, row := range t.Rows {
		texts := make([]string, len(t.Columns))
		record := t.RecordOf(row)
		for c, cell := range row {
			text := result.CellText(t, row, c)
			texts[c] = kvtext.Requote(text)
			isData := t.Columns[c].Data || t.Columns[c].SQL
			hasRestoredKey := record != nil && text != result.FormatCell(t.Columns[c], cell)
			hasLongData = hasLongData || hasRestoredKey || (isData && keyfit.IsLong(texts[c]))
		}
		hasLongData = hasLongData || (record != nil && recordtext.Omits(&record.Payload))
		rows = append(rows, texts)
	}
	return rows, hasLongData
}

func wrapRow(columns []result.Column, row []string, widths []int) (lines []string) {
	x := 0
	for c, text := range row {
		if kind := columns[c].Kind; kind == result.Number || kind == result.Decimal {
			text = padLeft(text, widths[c])
		}
		for y, part := range (spans{{Text: text}}).breakInto(widths[c], 0) {
			if y == len(lines) {
				lines = append(lines, "")
			}
			lines[y] = strings.TrimRight(padRight(lines[y], x)+part.text(), " ")
		}
		x += widths[c] + len(columnGap)
	}
	return lines
}
