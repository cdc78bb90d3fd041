package importer

import (
	"slices"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/util/text/csvfile"
)

// This file has what the rules of earlier formats do differently. Each format embeds the next. Do not correct these
// rules: a link must give the same rows in every version, also if they are misread.

// Format7 has the rules of format 7, which guess the layout of a file where today's rules ask.
type Format7 struct{ latest }

func (Format7) findTable(f *File, columns Names) {
	f.numTitles = f.countTitles(func(i int) bool { return isCommentHeader(f.Lines, i, columns) })
}

// countTitles returns the number of lines above the header, or above the data if there is none: the comments, and
// then the lines of one cell. At least two lines of several cells must follow. isHeader says whether Lines[i], the
// last comment, is the header.
func (g *Grid) countTitles(isHeader func(i int) bool) int {
	const maxTitles = 4 // a list of one column may contain a comma far down
	numComments := countComments(g.Lines)
	if numComments > 0 && isHeader(numComments-1) {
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

// isCommentHeader reports whether lines[i], the last of the leading comments, is the header, as NumPy writes one:
//
//	# x,y      # Counted in March, by hand      # Counted in March, by hand
//	1,2        item,qty                         name,city
//	3,4        bolt,5                           ann,Oslo
//
// On the left it is the header, because data follows. In the middle it is not, because a header follows. On the right
// the next line may be either, but only the comment is written as a sentence, with a space after its comma.
func isCommentHeader(lines []Line, i int, columns Names) bool {
	comment, below := lines[i], lines[i+1:]
	switch {
	case len(comment.Cells) < len(below[0].Cells), columns.areAll(below[0].Cells):
		return false
	case columns.areAll(comment.Cells):
		return true
	case isSurelyHeader(below, columns):
		// "# name,score" above "ann,absent" and "bob,4" may be a header still. checkAboveHeader asks.
		return i == 0 && !comment.IsSpaced && !hasPhrase(comment)
	}
	isSentence := comment.IsSpaced && !below[0].IsSpaced && hasPhrase(comment)
	return !isSentence || WeighFirstLine(below, columns).ForData
}

// findPairs leaves out the comments if a header follows them, and then the lines with one filled cell.
func (Format7) findPairs(g *Grid, header string) (int, *Question) {
	n := countComments(g.Lines)
	if n == 0 || header == "off" || !isSurelyHeader(g.Lines[n:], KeyAndValue) || isCommentHeader(g.Lines, n-1, KeyAndValue) {
		n = 0
	}
	return skipSingleCells(g.Lines, n), nil
}

// skipSingleCells returns the index of the first line from n on that does not have exactly one filled cell, or of
// the last line.
func skipSingleCells(lines []Line, n int) int {
	for n < len(lines)-1 && csvfile.Filled(lines[n].Cells) == 1 {
		n++
	}
	return n
}

func (Format7) checkAboveHeader(f *File, table string, lines []Line) *sqlerr.Error {
	if isComment(lines[0]) && len(lines) > 2 && isSurelyHeader(lines[1:], nil) {
		return f.refuse(askStart(lines[0], mayBeComment, lines[0], lines[1]))
	}
	return f.checkNoRowAboveHeader(table, lines, func(title Line) bool { return title.HasSeparator() && !isComment(title) })
}

func (Format7) mayBeRow(title Line) bool { return title.HasSeparator() }

func (Format7) countRows(g *Grid, body []Line) int { return g.countAboveFootnotes(body, hasShortRow) }

func (Format7) countUnnamed(_ *Grid, head Line, body []Line) (before, after int) {
	if hasQuotedRowNames(head, body) {
		return 1, 0
	}
	return 0, countUnnamedAtEnd(head, body)
}

// hasQuotedRowNames reports whether the header is quoted, and has no cell for the first column, whose cells are quoted
// and differ.
func hasQuotedRowNames(head Line, body []Line) bool {
	if len(head.Quoted) != head.Width || len(body) == 0 {
		return false
	}
	seen := map[string]bool{}
	for _, line := range body {
		if line.Width != head.Width+1 || !slices.Contains(line.Quoted, 0) || seen[line.Cells[0]] {
			return false
		}
		seen[line.Cells[0]] = true
	}
	return true
}

func (Format7) isAlwaysNull(*Grid, Line, int) bool { return false }

// Format6 has the rules of format 6 and older.
type Format6 struct {
	Format7
	// MayPutDayFirst is set for a file from a country with a decimal comma, where a spreadsheet separates cells by
	// semicolons. In any other file, a date with slashes has its month first.
	MayPutDayFirst bool
}

func (Format6) findTable(f *File, _ Names) {
	f.numTitles = f.countTitles(func(i int) bool {
		below := f.Lines[i+1:]
		return len(f.Lines[i].Cells) >= len(below[0].Cells) && (i == 0 || !isSurelyHeader(below, nil))
	})
}

func (Format6) findPairs(g *Grid, _ string) (int, *Question) { return skipSingleCells(g.Lines, 0), nil }

func (Format6) checkAboveHeader(f *File, table string, lines []Line) *sqlerr.Error {
	return f.checkNoRowAboveHeader(table, lines, Line.HasSeparator)
}

func (Format6) countRows(g *Grid, body []Line) int {
	return g.countAboveFootnotes(body, func([]Line) bool { return false })
}

func (Format6) countUnnamed(*Grid, Line, []Line) (before, after int) { return 0, 0 }

func (Format6) isNullMark(string) bool { return false }

func (Format6) isShortNumber(string) bool { return false }

func (Format6) numberNotations() (withPoint, withComma notation) { return decimalPoint, decimalComma }

func (r Format6) dateNotations() (mdy, dmy notation) {
	if r.MayPutDayFirst {
		return monthFirst, dayFirst
	}
	return exceptSlashes(monthFirst), exceptSlashes(dayFirst)
}

// exceptSlashes leaves a date with slashes to SQL, which reads its month first.
func exceptSlashes(order notation) notation {
	return func(cell string) (string, bool) {
		if date, _, _ := strings.Cut(cell, " "); strings.Contains(date, "/") {
			return cell, true
		}
		return order(cell)
	}
}
