package sheet

import (
	"fmt"
	"slices"

	"conclave/sql/importer"
	"conclave/util/text/csvfile"
)

// ReadGrid parses a file into cells. It ignores the options Prefix and Header.
func ReadGrid(src []byte, o Options) (g importer.Grid, err *Error) {
	format := o.format()
	format.KeepsEmptyStrings = true
	file, problem := csvfile.Read(src, format)
	if problem != nil {
		return g, (*Error)(problem)
	}
	rows := file.Rows
	if o.IsCanonical && len(rows) > 0 {
		return importer.Grid{Lines: rows, HasCommas: true, IsCanonical: true}, nil
	}
	g.IsFormat6 = o.IsFormat6
	g.IsDoubleSpaced = file.IsDoubleSpaced()
	rows = slices.DeleteFunc(rows, func(r importer.Line) bool {
		if r.IsFence() {
			g.Left = append(g.Left, importer.Skipped{Line: r.Number, Why: "fence of Markdown"})
		}
		return r.IsFence()
	})
	if len(rows) == 0 {
		return g, &Error{0, "the file is empty.", "Write a header, and a line for each row."}
	}
	isSeparated := slices.ContainsFunc(rows, importer.Line.HasSeparator)
	g.HasCommas = isSeparated && file.Separator == ","
	g.MayPutDayFirst = (isSeparated && file.Separator == ";") || o.Decimal == "comma"
	if last := rows[len(rows)-1]; totalLabel().MatchString(last.Cells[0]) {
		g.Notes = append(g.Notes, fmt.Sprintf("%s on line %d is imported as an ordinary row: "+
			"is it a total?",
			last.Cells[0], last.Number))
	}
	for _, line := range file.Empty {
		g.Left = append(g.Left, importer.Skipped{Line: line, Why: "empty"})
	}
	g.Lines = rows
	return g, nil
}

func filled(r importer.Line) int { return csvfile.Filled(r.Cells) }
