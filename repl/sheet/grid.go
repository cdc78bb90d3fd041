package sheet

import (
	"fmt"
	"slices"
	"strings"

	"conclave/sql/importer"
	"conclave/util/text/csvfile"
)

// ReadGrid parses a file into cells. It uses only the Separator and Encoding options.
func ReadGrid(src []byte, o Options) (g importer.Grid, err *Error) {
	rows, empty, notes, err := readLines(src, o)
	if err != nil {
		return g, err
	}
	rows = slices.DeleteFunc(rows, func(r importer.Line) bool {
		fence := len(r.Cells) == 1 && strings.HasPrefix(r.Cells[0], "```")
		if fence {
			g.Left = append(g.Left, importer.Skipped{Line: r.Number, Why: "fence of Markdown"})
		}
		return fence
	})
	if len(rows) == 0 {
		return g, &Error{0, "the file is empty.", "Write a header, and a line for each row."}
	}
	g.Notes = notes
	if last := rows[len(rows)-1]; totalLabel().MatchString(last.Cells[0]) {
		g.Notes = append(g.Notes, fmt.Sprintf("%s on line %d is imported as an ordinary row: "+
			"is it a total?",
			last.Cells[0], last.Number))
	}
	for _, line := range empty {
		g.Left = append(g.Left, importer.Skipped{Line: line, Why: "empty"})
	}
	g.Lines = rows
	// Only a few lines can be titles: a one-column list may contain a comma far down.
	const maxTitles = 4
	head := rows[:min(len(rows)-1, maxTitles+1)]
	if i := slices.IndexFunc(head, func(r importer.Line) bool { return filled(r) > 1 }); i > 0 {
		if slices.ContainsFunc(rows[i+1:], func(r importer.Line) bool { return filled(r) > 1 }) {
			g.Titles = i
		}
	}
	return g, nil
}

// readLines returns the rows of a file, the numbers of its empty lines, and a note if the encoding
// was guessed.
func readLines(src []byte, o Options) (rows []importer.Line, empty []int, notes []string, _ *Error) {
	file, err := csvfile.Read(src, o.Separator, o.Encoding)
	if err != nil {
		return nil, nil, nil, (*Error)(err)
	}
	rows = make([]importer.Line, len(file.Rows))
	for i, row := range file.Rows {
		rows[i] = importer.Line(row)
	}
	if file.GuessedWord != "" {
		notes = []string{"not UTF-8, so read as Windows-1252, as in " + file.GuessedWord +
			"; if that is wrong, use BACK and give its ENCODING"}
	}
	return rows, file.Empty, notes, nil
}

func filled(r importer.Line) int { return csvfile.Filled(r.Cells) }
