package importer

import (
	"slices"
	"strings"

	"conclave/util/text/csvfile"
)

// Grid holds the cells of a file, for a caller that interprets the columns itself.
type Grid struct {
	Lines     []Line // at least one
	Titles    int    // the number of leading titles and comments; see CountTitles
	HasCommas bool   // commas separate the cells
	// IsCanonical is set if the first line is a header, and each of the others is a row.
	IsCanonical bool
	// MayPutDayFirst is set for a file from a country with a decimal comma, where a spreadsheet separates cells by
	// semicolons. Slashes are then no sign that a date has its month first.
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

// titlesAboveEmptyRow returns the number of titles that an empty row separates from the table.
func (g *Grid) titlesAboveEmptyRow() int {
	n := g.Titles
	for n > 0 && !g.followsEmptyRow(g.Lines[n]) {
		n--
	}
	return n
}

func isWide(line Line) bool { return csvfile.Filled(line.Cells) > 1 }

// CountTitles returns the number of lines above the header, or above the data if there is none: the comments, and
// then the lines of one cell. At least two lines of several cells must follow.
func (g *Grid) CountTitles() int {
	const maxTitles = 4 // a list of one column may contain a comma far down
	numComments := countComments(g.Lines)
	n := numComments + slices.IndexFunc(g.Lines[numComments:], isWide)
	if n < numComments || n > numComments+maxTitles || !slices.ContainsFunc(g.Lines[n+1:], isWide) {
		return 0
	}
	// Above data of two columns, a line such as ",a" is a header that leaves the first column unnamed.
	isLastAsWide := n > 0 && len(g.Lines[n-1].Cells) == 2 && len(g.Lines[n].Cells) == 2
	if isLastAsWide && !isWide(g.Lines[n-1]) && !g.followsEmptyRow(g.Lines[n]) {
		if WeighFirstLine(g.Lines[n:], nil).ForData {
			return n - 1
		}
	}
	return n
}

// countComments returns the number of leading lines that start with #. A comment of several cells needs a space
// after its #, since "#,name" is a header. So is a final "# id,name", unless a header follows the comments.
func countComments(lines []Line) int {
	n := slices.IndexFunc(lines, func(line Line) bool {
		return !strings.HasPrefix(line.Cells[0], "# ") && (isWide(line) || !strings.HasPrefix(line.Cells[0], "#"))
	})
	if n <= 0 {
		return 0
	}
	mayBeHeader := len(lines[n-1].Cells) >= len(lines[n].Cells)
	if mayBeHeader && (n == 1 || WeighFirstLine(lines[n:], nil) != Evidence{ForHeader: true}) {
		return n - 1
	}
	return n
}
