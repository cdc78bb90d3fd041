package result

import (
	"strconv"
	"strings"

	"conclave/engine/protocol/timestamp"
	"conclave/explain/recordtext"
	"conclave/repl/lang"
)

// CellText formats cell c of a row. The detail of a log record gets its whole keys.
func CellText(tab *Table, row []Cell, c int) string {
	cell := row[c]
	if tab.Columns[c].Name == "detail" {
		if record := tab.RecordOf(row); record != nil {
			cell.S = recordtext.WithWholeKeys(cell.S, &record.Payload)
		}
	}
	return FormatCell(tab.Columns[c], cell)
}

// SetCellWords gives the cells of tab that have drawing as their text the words that replace it in linear text.
func SetCellWords(tab *Table, drawing, words string) {
	if tab.words == nil {
		tab.words = map[string]string{}
	}
	tab.words[drawing] = words
}

// CellWords is CellText for linear text.
func CellWords(tab *Table, row []Cell, c int) string {
	if words, isDrawing := tab.words[row[c].S]; isDrawing {
		return words
	}
	return CellText(tab, row, c)
}

// FormatCell formats a cell. User data is quoted as it would be typed, so that an empty string is
// visible and the string "NIL" is not mistaken for a missing value.
func FormatCell(col Column, c Cell) string {
	switch {
	case c.State == Absent:
		return ""
	case col.SQL && c.State == Null:
		return "NULL"
	case col.SQL && col.Kind == Bool:
		return strconv.FormatBool(c.B)
	case col.SQL && col.Kind != Number:
		return lang.Quote(c.S, "NULL")
	case c.State == Null:
		return "NIL"
	case col.Kind == Number && strings.HasSuffix(col.Name, "_ts") && !col.SQL:
		return timestamp.Format(uint64(c.N))[1:]
	case col.Kind == Number:
		return strconv.FormatInt(c.N, 10)
	case col.Kind == Bool && c.B:
		return "yes"
	case col.Kind == Bool:
		return "no"
	case col.Kind == List:
		return lang.Escape(strings.Join(c.L, ", "))
	case col.Data:
		return lang.Quote(c.S, "NIL")
	}
	return lang.Escape(c.S)
}
