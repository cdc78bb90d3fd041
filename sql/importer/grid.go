package importer

// Grid holds the cells of a file, for a caller that interprets the columns itself.
type Grid struct {
	Lines  []Line // at least one
	Titles int    // the number of leading one-cell lines, above lines with more cells
	Left   []Skipped
	Notes  []string // warnings about guesses
}

// Line is a non-empty row, without its trailing empty cells.
type Line struct {
	Number int
	Cells  []string
}

// Skipped is a skipped row and the reason for skipping it.
type Skipped struct {
	Line int
	Why  string
}
