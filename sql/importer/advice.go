package importer

import (
	"fmt"
	"slices"
	"strings"

	"conclave/sql/schema"
	"conclave/util/text/csvfile"
	"conclave/util/text/phrase"
)

// This file has the advice and the notes on the shape of a file. Advice offers no option that the statement has.

// joinAdvice joins the sentences that are not empty.
func joinAdvice(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// adviceIf returns a sentence if it applies, and "" otherwise.
func adviceIf(applies bool, sentence string) string {
	if !applies {
		return ""
	}
	return sentence
}

// WithFromLineAdvice extends the advice about a first line that may be above the table.
func (g *Grid) WithFromLineAdvice(advice string) string {
	return joinAdvice(advice, adviceIf(!g.HasFirstLine, "If the table begins on another line, name it with FROM LINE."))
}

func (g *Grid) linesAdvice() string { return csvfile.LinesAdvice(g.HasFirstLine, g.HasLastLine) }

func (g *Grid) rowNamesAdvice() string {
	return adviceIf(!g.HasRowNames, "If the header has no cell for the first column, as R writes it, use ROWNAMES.")
}

func (g *Grid) oneColumnAdvice() string {
	return adviceIf(!g.HasSeparatorOption,
		"For a single column, name a separator that the file lacks, such as SEPARATOR tab.")
}

// WideRowAdvice says what to do about a line that has more cells than the table has columns.
func (g *Grid) WideRowAdvice(line Line, numColumns int, hasHeader bool) string {
	return joinAdvice("Quote a value that contains a separator.",
		adviceIf(hasHeader && len(line.Cells) == numColumns+1, g.rowNamesAdvice()),
		adviceIf(numColumns == 1, g.oneColumnAdvice()),
		g.linesAdvice())
}

// unknownColumnAdvice says what to do if t lacks column i of the file, which has numColumns columns.
func (f *File) unknownColumnAdvice(t *schema.Table, i, numColumns int) string {
	if i == 0 && f.HasRowNames {
		return "Add a column for the row names to the table, or remove them from the file and leave out the option."
	}
	head := f.Lines[f.numTitles]
	if i == 0 && hasRowNumbers(head, f.rowsBelowHeader()) {
		return joinAdvice("Remove the row names from the file, or add this column to the table.",
			adviceIf(columnOfRowNames(t, head) >= 0, f.rowNamesAdvice()))
	}
	mayBeRow := f.Header == "" && !f.HasRowNames && numColumns <= len(t.Visible())
	return f.WithFromLineAdvice(joinAdvice("Remove or rename this column of the file, or add it to the table.",
		adviceIf(mayBeRow, "If this line is data, use HEADER OFF.")))
}

// ShortRowsNote names the rows that have too few separators for numColumns cells, as the last row of a truncated file
// has. It returns "" if there is none.
func ShortRowsNote(rows []Line, numColumns int) string {
	const maxListed = 5
	var numbers []string
	for _, row := range rows {
		if max(row.Width, len(row.Cells)) < numColumns {
			numbers = append(numbers, phrase.Number(row.Number))
		}
	}
	n := len(numbers)
	if n == 0 {
		return ""
	}
	if n > maxListed {
		numbers = append(numbers[:maxListed], phrase.Number(n-maxListed)+" more")
	}
	return fmt.Sprintf("%s %s %s fewer than %d cells", phrase.Form(n, "line"), phrase.And(numbers),
		phrase.Form(n, "has", "have"), numColumns)
}
