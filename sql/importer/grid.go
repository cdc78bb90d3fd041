package importer

import (
	"slices"

	"conclave/util/text/csvfile"
)

// Grid holds the cells of a file, for a caller that interprets the columns itself.
type Grid struct {
	Lines     []Line // at least one
	HasCommas bool   // commas separate the cells
	// IsCanonical is set if the first line is a header, and each of the others is a row.
	IsCanonical bool
	// IsFormat6 is set for the file of a link or a saved run of format 6 or older. It must give the rows that it gave
	// then, so the rules that came later do not apply.
	IsFormat6 bool
	// MayPutDayFirst matters only with IsFormat6, where a date with slashes otherwise has its month first. It is set
	// for a file from a country with a decimal comma, where a spreadsheet separates cells by semicolons.
	MayPutDayFirst bool
	// IsDoubleSpaced is set if an empty row follows every line, so that only a second one means something.
	IsDoubleSpaced bool
	Left           []Skipped
	Notes          []string // warnings about guesses
}

// Line is a non-empty row, without its trailing empty cells.
type Line = csvfile.Row

// Skipped is a skipped row and the reason for skipping it.
type Skipped struct {
	Line int
	Why  string
}

// followsEmptyRow reports whether an empty row sets a line apart from the one above it.
func (g *Grid) followsEmptyRow(line Line) bool {
	isEmpty := func(number int) bool { return slices.Contains(g.Left, Skipped{Line: number, Why: "empty"}) }
	return isEmpty(line.Number-1) && (!g.IsDoubleSpaced || isEmpty(line.Number-2))
}

func isWide(line Line) bool { return csvfile.Filled(line.Cells) > 1 }
