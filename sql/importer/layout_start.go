package importer

import (
	"slices"
	"strings"
)

// This file has the guess about the table's first line, and the three checks of that guess. See layout.go.

// maxFirstLines is the number of lines that are checked on each side of the table's start.
const maxFirstLines = 50

// guessStart returns the index of the table's first line. That is Lines[l.plain], unless the lines just above it belong
// to the table, as the headers ",a" and "# x,y" do.
func (l *layout) guessStart() int {
	first := l.plain
	if l.columns.areAll(l.Lines[first].Cells) {
		return first
	}
	for first > 0 && l.extendsUpFrom(first) {
		first--
		if l.columns.areAll(l.Lines[first].Cells) {
			break
		}
	}
	return first
}

// extendsUpFrom reports whether the line above Lines[first] belongs to the table too.
func (l *layout) extendsUpFrom(first int) bool {
	above, plain := l.Lines[first-1], l.Lines[l.plain]
	switch {
	case !hasHash(above):
		return l.mayLackFirstName(above) && l.evidence.ForData && !l.followsEmptyRow(l.Lines[first])
	case l.columns.areAll(above.Cells):
		return true
	case l.isNarrowComment(above):
		return false
	case isSentence(above):
		// A new table needs a header, and "# x, y" is the only line that can be the header of "1,2".
		needsHeader := l.columns == nil && l.header != "off" && l.evidence.ForData && first == l.plain
		return needsHeader && isWide(plain) && len(above.Cells) == len(plain.Cells) && !hasPhrase(above)
	}
	return !l.hasSureHeader()
}

// findPlainLine returns the index of the first line that has several cells and no #. If there is none, the rows
// themselves may start with #, as colours do, or the table has one column.
func findPlainLine(lines []Line) int {
	for _, isPlain := range []func(Line) bool{
		func(line Line) bool { return isWide(line) && !hasHash(line) },
		func(line Line) bool { return isWide(line) && !hasNumberSign(line) },
		func(line Line) bool { return !hasHash(line) },
	} {
		if i := slices.IndexFunc(lines, isPlain); i >= 0 {
			return i
		}
	}
	return len(lines) - 1
}

func (l *layout) hasSureHeader() bool { return l.evidence == Evidence{ForHeader: true} }

// mayLackFirstName reports whether a line such as ",a" may be a header that leaves the first column unnamed.
func (l *layout) mayLackFirstName(line Line) bool {
	return len(line.Cells) == 2 && len(l.Lines[l.plain].Cells) == 2
}

// isNarrowComment reports whether a line with a # is written as a comment, and has too few cells to be the header.
func (l *layout) isNarrowComment(line Line) bool {
	isComment := isSentence(line) || (hasNumberSign(line) && !l.evidence.ForData)
	return isComment && len(line.Cells) < len(l.Lines[l.plain].Cells)
}

// hasHash reports whether a line starts with a # that may begin a comment. A spreadsheet puts a comment in quotes if it
// has a separator, but any other quoted cell is data.
func hasHash(line Line) bool {
	isQuoted := slices.Contains(line.Quoted, 0)
	return strings.HasPrefix(line.Cells[0], "#") && (!isQuoted || (!isWide(line) && hasNumberSign(line)))
}

// hasNumberSign reports whether a line starts with a # that stands alone, as in a comment or in "# of seats".
func hasNumberSign(line Line) bool { return strings.HasPrefix(line.Cells[0]+" ", "# ") }

// isSentence reports whether a line has one cell, or has a space after a separator.
func isSentence(line Line) bool { return line.IsSpaced || !isWide(line) }

// hasPhrase reports whether a cell of a comment has several words.
func hasPhrase(comment Line) bool {
	return slices.ContainsFunc(comment.Cells, func(cell string) bool {
		return strings.Contains(strings.TrimLeft(cell, "# "), " ")
	})
}

// checkComments returns a line with a # that the guess may have put on the wrong side of the table's start, or nil.
//
//	# first name, city      # Counted in March,by hand      # Updated,2024
//	ann,Oslo                item,qty                        name,city
//	bob,Rome                bolt,5                          ann,Oslo
//
// On the left, the comment may be the header. In the middle it may be too, because it has no space after its comma. On
// the right, the guess has taken it for the header, but a header has no number.
func (l *layout) checkComments() *Line {
	if l.columns.areAll(l.Lines[l.first].Cells) {
		return nil
	}
	for i := l.plain - 1; i >= 0; i-- {
		line := &l.Lines[i]
		switch {
		case !hasHash(*line):
		case i >= l.first:
			if (isSentence(*line) || !l.evidence.ForData) && slices.ContainsFunc(line.Cells, isNumber) {
				return line
			}
		case l.isNarrowComment(*line):
			return nil
		case isSentence(*line) && (l.hasSureHeader() || l.first < l.plain):
			return nil
		default:
			return line
		}
	}
	return nil
}

// checkTitles returns a title that may be a part of the table, or nil. An empty row below a title settles it.
func (l *layout) checkTitles() *Line {
	table := l.table()
	if l.mayBeginWithSentence() {
		return &table[0]
	}
	if l.first == 0 {
		return nil
	}
	e := WeighFirstLine(table, l.columns)
	isSure := e == Evidence{ForHeader: true} && (l.columns != nil || slices.ContainsFunc(table[1:], isWide))
	if isSure && l.header != "off" {
		return nil
	}
	hasHeader := l.expectsHeader(e)
	titles := l.Lines[max(l.titlesAboveEmptyRow(l.first), l.first-maxFirstLines):l.first]
	mayBeOneColumn := l.mayBeOneColumn(titles, table)
	i := slices.IndexFunc(titles, func(title Line) bool {
		switch {
		case hasHash(title):
			return !hasHeader && title.HasSeparator() && !hasNumberSign(title)
		case isShort(title):
			return mayBeOneColumn || (!hasHeader && (l.columns == nil || !isRemark(title, table)))
		case l.mayLackFirstName(title):
			return l.header != "on"
		}
		return !hasHeader && mayBePaddedTitle(title, table)
	})
	if i < 0 {
		return nil
	}
	return &titles[i]
}

// mayBeginWithSentence reports whether the table's first line may be a title with a comma, as "Stock of the shop, by
// item" is above lines without a space after their commas.
func (l *layout) mayBeginWithSentence() bool {
	head, below := l.Lines[l.first], l.Lines[l.first+1:]
	isProse := head.IsSpaced && countWords(head) > 2 && !hasHash(head) && !l.columns.areAll(head.Cells)
	if !isProse || l.HasFirstLine || l.header != "" || len(below) == 0 {
		return false
	}
	i := max(0, slices.IndexFunc(below, isWide))
	return !below[i].IsSpaced
}

// mayBePaddedTitle reports whether a line such as "Report 2024,", which is read as the first of rows, may be their title.
func mayBePaddedTitle(line Line, rows []Line) bool {
	hasAsManyWords := func(row Line) bool { return countWords(row) >= countWords(line) }
	return line.Width > 2 || !slices.ContainsFunc(rows, hasAsManyWords) || isOutOfPlace(line, rows)
}

// mayBeOneColumn reports whether the titles and the table may be a single column, whose values have separators, as in
// "Smith, Ann" or "Action|Comedy".
func (l *layout) mayBeOneColumn(titles, table []Line) bool {
	const maxTitles = 4
	numTitles := len(slices.DeleteFunc(slices.Clone(titles), hasHash))
	head, rows := table[0], table[1:]
	isSpaced := head.IsSpaced && slices.ContainsFunc(rows, func(row Line) bool { return row.IsSpaced })
	hasFewSeparators := numTitles > maxTitles || hasShortRow(rows) || !slices.ContainsFunc(rows, isWide)
	return isSpaced || l.HasBars || hasFewSeparators
}

// titlesAboveEmptyRow returns how many of the first numTitles lines are set apart from the table by an empty row.
func (g *Grid) titlesAboveEmptyRow(numTitles int) int {
	n := numTitles
	for n > 0 && !g.followsEmptyRow(g.Lines[n]) {
		n--
	}
	return n
}

// titlesAboveData returns the number of titles in a file without a header. As with footnotes, a line of one cell
// is a row if it has a separator, unless an empty row sets it apart.
func (f *File) titlesAboveData() int {
	n := f.titlesAboveEmptyRow(f.numTitles)
	for n < f.numTitles && !f.rules().mayBeRow(f.Lines[n]) {
		n++
	}
	return n
}

func (latest) mayBeRow(title Line) bool { return title.HasSeparator() && !hasHash(title) }

// checkLaterHeaders returns the lines below the first that may be the header, because the lines above them may be
// facts about the table:
//
//	Account,Savings,
//	Owner,Ann,
//	,,
//	date,payee,amount
//
// Such a line has no value. It also has words above two typed columns; or a word above one, and an empty row above it;
// or else it is written unlike the first line. An empty row alone is no sign, because a table of words may have one.
// Below an empty row, a line that is wider than all above it may begin a table without a header.
func (l *layout) checkLaterHeaders() (headers []Line) {
	lines := l.table()
	head := lines[0]
	if l.header != "" || l.columns.areAll(head.Cells) {
		return nil
	}
	if l.HasRowNames {
		head.Cells = slices.Insert(slices.Clone(head.Cells), 0, "")
		head.Width++
	}
	// followsGap and followsNote say what is between a line and the last row above it.
	followsGap, followsNote := false, false
	widthAbove := head.Width
	for i := 1; i < min(len(lines), maxFirstLines); i++ {
		line, sample := lines[i], lines[i:min(i+1+maxFirstLines, len(lines))]
		followsGap = followsGap || l.followsEmptyRow(line)
		followsNote = followsNote || (hasHash(line) && hasNumberSign(line))
		isUnlike := followsNote || isWrittenUnlike(head, sample, followsGap)
		isWiderThanAll := followsGap && len(line.Cells) > widthAbove
		if isWiderThanAll || l.mayBeHeader(sample, followsGap || headers != nil, isUnlike) {
			headers, head = append(headers, line), line
		}
		widthAbove = max(widthAbove, line.Width)
		isNote := len(line.Cells) == 1 || hasHash(line)
		followsNote = isNote && (followsNote || (followsGap && isShort(line)))
		followsGap = isNote && followsGap
	}
	const maxAdvised = 3
	return headers[max(0, len(headers)-maxAdvised):]
}

// isWrittenUnlike reports whether the first of lines differs from head as a header differs from a fact above it.
func isWrittenUnlike(head Line, lines []Line, followsGap bool) bool {
	line := lines[0]
	isWider := func(line Line) bool { return len(line.Cells) > len(head.Cells) }
	isLabel := func(line Line) bool { return strings.HasSuffix(line.Cells[0], ":") }
	switch {
	case isWider(line) && slices.ContainsFunc(lines[1:], isWider):
		return true
	case head.IsSpaced && !hasHash(head) && !line.IsSpaced, isLabel(head) && !isLabel(line):
		return true
	}
	isNewlyQuoted := len(head.Quoted) == 0 && len(line.Quoted) >= len(line.Cells)
	isNarrower := len(lines) > 1 && !slices.ContainsFunc(lines, func(line Line) bool { return line.Width >= head.Width })
	return followsGap && (isNarrower || isNewlyQuoted)
}

// mayBeHeader reports whether the first of lines may be the header of the others.
func (l *layout) mayBeHeader(lines []Line, followsGap, isUnlike bool) bool {
	line := lines[0]
	if slices.ContainsFunc(line.Cells, isQuantity) {
		return false
	}
	// Counting takes time, so it is limited to the first columns, and a look at the next two lines comes first.
	const maxColumns = 30
	lines = slices.Clone(lines)
	for i, line := range lines {
		lines[i].Cells = line.Cells[:min(len(line.Cells), maxColumns)]
	}
	if !followsGap && !isUnlike && countVotes(lines[:min(3, len(lines))], l.columns).header == 0 {
		return false
	}
	v := countVotes(lines, l.columns)
	isOneOfMany := len(line.Cells) == 1 && slices.ContainsFunc(lines, isWide)
	switch {
	case v.data > 0 || isOneOfMany:
		return false
	case v.header+v.years > 0 && (followsGap || isUnlike):
		return true
	case v.header >= 2:
		return len(slices.Compact(slices.Clone(line.Cells))) == len(line.Cells)
	}
	return isUnlike && l.columns == nil && len(line.Cells) > 1
}

// isQuantity reports whether a cell is a number that names no column, as a year or a date may.
func isQuantity(cell string) bool {
	return isNumber(cell) && classOf(cell) == classNumber && !yearPattern().MatchString(cell)
}
