package importer

import (
	"slices"
	"strings"
)

// countTitles returns the number of lines above the header, or above the data if there is none: the comments, and
// then the lines of one cell. At least two lines of several cells must follow. columns are the known names of the
// columns, if any.
func (g *Grid) countTitles(columns Names) int {
	const maxTitles = 4 // a list of one column may contain a comma far down
	numComments := countComments(g.Lines)
	if numComments > 0 && g.isCommentHeader(numComments-1, columns) {
		numComments--
	}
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

// isComment reports whether a line starts with #. A comment of several cells needs a space after its #, since
// "#,name" is a header.
func isComment(line Line) bool {
	return strings.HasPrefix(line.Cells[0], "# ") || (!isWide(line) && strings.HasPrefix(line.Cells[0], "#"))
}

// countComments returns the number of leading comments, or 0 if nothing follows them.
func countComments(lines []Line) int {
	return max(0, slices.IndexFunc(lines, func(line Line) bool { return !isComment(line) }))
}

// CountCommentsAboveHeader returns the number of leading comments if a header follows them, and otherwise 0.
func CountCommentsAboveHeader(lines []Line, columns Names) int {
	n := countComments(lines)
	if n == 0 || !isSurelyHeader(lines[n:], columns) {
		return 0
	}
	if g := (Grid{Lines: lines}); g.isCommentHeader(n-1, columns) {
		return 0
	}
	return n
}

func isSurelyHeader(lines []Line, columns Names) bool {
	return WeighFirstLine(lines, columns) == Evidence{ForHeader: true}
}

// isCommentHeader reports whether Lines[i], the last of the leading comments, is the header, as NumPy writes one:
//
//	# x,y      # Counted in March, by hand      # Counted in March, by hand
//	1,2        item,qty                         name,city
//	3,4        bolt,5                           ann,Oslo
//
// On the left it is the header, because data follows. In the middle it is not, because a header follows. On the right
// the next line may be either, but only the comment is written as a sentence, with a space after its comma.
func (g *Grid) isCommentHeader(i int, columns Names) bool {
	comment, below := g.Lines[i], g.Lines[i+1:]
	switch {
	case len(comment.Cells) < len(below[0].Cells):
		return false
	case g.IsFormat6:
		return i == 0 || !isSurelyHeader(below, nil)
	case columns.areAll(below[0].Cells):
		return false
	case columns.areAll(comment.Cells):
		return true
	case isSurelyHeader(below, columns):
		// "# name,score" above "ann,absent" and "bob,4" may be a header still. checkHeader asks.
		return i == 0 && !comment.IsSpaced && !hasPhrase(comment)
	}
	isSentence := comment.IsSpaced && !below[0].IsSpaced && hasPhrase(comment)
	return !isSentence || WeighFirstLine(below, columns).ForData
}

// hasPhrase reports whether a cell of a comment has several words.
func hasPhrase(comment Line) bool {
	return slices.ContainsFunc(comment.Cells, func(cell string) bool {
		return strings.Contains(strings.TrimLeft(cell, "# "), " ")
	})
}

// titlesAboveEmptyRow returns the number of titles that an empty row separates from the table.
func (f *File) titlesAboveEmptyRow() int {
	n := f.numTitles
	for n > 0 && !f.followsEmptyRow(f.Lines[n]) {
		n--
	}
	return n
}

// titlesAboveData returns the number of titles in a file without a header. As with footnotes, a line of one cell
// is a row if it has a separator, unless an empty row sets it apart.
func (f *File) titlesAboveData() int {
	n := f.titlesAboveEmptyRow()
	for n < f.numTitles && !f.Lines[n].HasSeparator() {
		n++
	}
	return n
}
