package importer

import (
	"slices"

	"conclave/util/text/csvfile"
)

// Grid holds the cells of a file, for a caller that interprets the columns itself.
type Grid struct {
	Lines     []Line // at least one
	Titles    int    // the number of leading one-cell lines, above lines with more cells
	HasCommas bool   // commas separate the cells
	Left      []Skipped
	Notes     []string // warnings about guesses
}

// Line is a non-empty row, without its trailing empty cells.
type Line = csvfile.Row

// Skipped is a skipped row and the reason for skipping it.
type Skipped struct {
	Line int
	Why  string
}

// followsEmptyRow reports whether the row above a line is empty.
func (g *Grid) followsEmptyRow(line Line) bool {
	return slices.Contains(g.Left, Skipped{Line: line.Number - 1, Why: "empty"})
}

// titlesAboveEmptyRow returns the number of titles that an empty row separates from the table.
func (g *Grid) titlesAboveEmptyRow() int {
	n := g.Titles
	for n > 0 && !g.followsEmptyRow(g.Lines[n]) {
		n--
	}
	return n
}
