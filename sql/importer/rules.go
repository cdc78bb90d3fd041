package importer

import "conclave/sql/sqlerr"

// Rules are the steps of an import that have changed between the formats of saved runs. A link holds its raw files, and
// must give the rows that it gave when it was made. Type latest has today's rules, each beside the code that uses it.
// The others are in old_formats.go.
type Rules interface {
	// findTable sets f.numTitles and f.question. columns are the known names of the columns, if any.
	findTable(f *File, columns Names)
	// findPairs is Grid.FindPairs.
	findPairs(g *Grid, header string) (first int, _ *Question)
	// checkAboveHeader returns an error unless the lines above the header of a new table are surely titles. lines has
	// the header and the rows.
	checkAboveHeader(f *File, table string, lines []Line) *sqlerr.Error
	// mayBeRow reports whether a title is a row if the file has no header, and no empty row sets the title apart.
	mayBeRow(title Line) bool
	// countRows returns how many lines of body are above the footnotes.
	countRows(g *Grid, body []Line) int
	// countUnnamed returns the number of columns before the first cell of a header, and after its last.
	countUnnamed(g *Grid, head Line, body []Line) (before, after int)

	// isNullMark and isAlwaysNull are as the methods of File.
	isNullMark(cell string) bool
	isAlwaysNull(g *Grid, line Line, c int) bool
	// isShortNumber reports whether a cell is a number with an exponent, or without a digit before its point.
	isShortNumber(cell string) bool
	// numberNotations and dateNotations return the notations that a column may have if no option names one.
	numberNotations() (withPoint, withComma notation)
	dateNotations() (mdy, dmy notation)
}

// latest has today's rules.
type latest struct{}

func (g *Grid) rules() Rules {
	if g.Rules == nil {
		return latest{}
	}
	return g.Rules
}
