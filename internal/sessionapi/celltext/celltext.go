// Package celltext formats the cells of a result's table, for the prompt and the dashboard.
package celltext

import (
	"strconv"
	"strings"

	"conclave/engine/view"
	"conclave/internal/explain/recordtext"
	"conclave/internal/protocol/timestamp"
	"conclave/internal/sessionapi/walrows"
	"conclave/repl/lang"
	"conclave/repl/result"
)

// Of formats cell c of a row. The detail of a log record gets its whole keys.
func Of(tab *result.Table, row []result.Cell, c int) string {
	cell := row[c]
	if tab.Columns[c].Name == "detail" {
		if record := RecordOf(tab, row); record != nil {
			cell.S = recordtext.WithWholeKeys(cell.S, &record.Payload)
		}
	}
	return Format(tab.Columns[c], cell)
}

// RecordOf returns the log record that a row of WAL describes, and nil for any other row.
func RecordOf(tab *result.Table, row []result.Cell) *view.Record {
	const nodeColumn, lsnColumn = 0, 1
	if !walrows.HasRecords(tab) || len(row) <= lsnColumn {
		return nil
	}
	return walrows.Find(tab, row[nodeColumn].S, uint64(row[lsnColumn].N))
}

// Format formats a cell. User data is quoted as it would be typed, so that an empty string is
// visible and the string "NIL" is not mistaken for a missing value.
func Format(col result.Column, c result.Cell) string {
	switch {
	case c.State == result.Absent:
		return ""
	case col.SQL && c.State == result.Null:
		return "NULL"
	case col.SQL && col.Kind == result.Bool:
		return strconv.FormatBool(c.B)
	case col.SQL && col.Kind != result.Number:
		return lang.Quote(c.S, "NULL")
	case c.State == result.Null:
		return "NIL"
	case col.Kind == result.Number && strings.HasSuffix(col.Name, "_ts") && !col.SQL:
		return timestamp.Format(uint64(c.N))[1:]
	case col.Kind == result.Number:
		return strconv.FormatInt(c.N, 10)
	case col.Kind == result.Bool && c.B:
		return "yes"
	case col.Kind == result.Bool:
		return "no"
	case col.Kind == result.List:
		return lang.Escape(strings.Join(c.L, ", "))
	case col.Data:
		return lang.Quote(c.S, "NIL")
	}
	return lang.Escape(c.S)
}
