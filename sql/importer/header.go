package importer

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
)

// This file has the rule that finds the header of a file, for tables and for keys.

// Evidence says what the cells of a file's first line suggest. If it has both or neither, the line is ambiguous.
type Evidence struct {
	ForHeader, ForData bool
}

// votes counts the cells of a line by what they suggest.
type votes struct {
	// header counts the names of columns, and the words above values of a type, such as numbers or dates. A name
	// in the place of its column counts twice.
	header int
	// data counts the numbers, and the values above others of their type.
	data int
	// years counts the years above other numbers, which may be names or values.
	years int
	// typedColumns counts the columns with values of a type below the line.
	typedColumns int
}

// countVotes classifies the cells of the first of lines. columns are the known names of the columns, if any.
func countVotes(lines []Line, columns Names) (v votes) {
	const maxSample = 1000
	below := lines[min(1, len(lines)-1):min(1+maxSample, len(lines))] // a single line is compared with itself
	for c := range max(len(lines[0].Cells), len(below[0].Cells)) {
		cell := strings.TrimSpace(lines[0].Cell(c))
		own := classOf(cell)
		others, hasText := classOfColumn(below, c)
		// Text among the values makes a column text, except below a date.
		if hasText && !datePattern().MatchString(cell) {
			others = 0
		}
		isTyped := others&^classLetter != 0
		if isTyped {
			v.typedColumns++
		}
		switch {
		case columns.index(cell) == c:
			v.header += 2
		case columns.index(cell) >= 0:
			v.header++
		case others != 0 && yearPattern().MatchString(cell) && !hasMostlyFourDigits(below, c):
			v.years++
		case own == classNumber && isNumber(cell), own&others != 0:
			v.data++
		case isTyped && isWord(cell):
			v.header++
		}
	}
	// Without another year beside it, 2000 is more often an amount.
	if v.years == 1 && slices.Contains(lines[0].Cells, "2000") {
		v.years = 0
		v.data++
	}
	return v
}

// WeighFirstLine returns the evidence in the first of lines. columns are the known names of the columns, if any.
// Data wins if it has at least as many votes as the rest. A header wins only without votes for data or years, because
// a row that is taken for a header is lost.
func WeighFirstLine(lines []Line, columns Names) Evidence {
	if columns.areAll(lines[0].Cells) {
		return Evidence{ForHeader: true}
	}
	v := countVotes(lines, columns)
	return Evidence{ForHeader: v.header+v.years > v.data, ForData: v.data+v.years > 0}
}

// Names are the names of columns, without their case, spaces and punctuation.
type Names []string

// NamesOf returns the Names of columns, or of the cells of a header.
func NamesOf(names ...string) (folded Names) {
	for _, name := range names {
		folded = append(folded, foldName(name))
	}
	return folded
}

// foldName keeps the punctuation of a name without letters, because 1/22/20 and 12/2/20 differ only in that.
// It keeps a backslash too, so that the missing value \N does not name a column n.
func foldName(name string) string {
	hasLetter := strings.ContainsFunc(name, unicode.IsLetter)
	return strings.Map(func(r rune) rune {
		isPunctuation := (unicode.IsPunct(r) || unicode.IsSymbol(r)) && r != '\\'
		if r == '_' || unicode.IsSpace(r) || (hasLetter && isPunctuation) {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

// index returns the position of the name that a cell spells, or -1.
func (n Names) index(cell string) int {
	if name := foldName(cell); name != "" {
		return slices.Index(n, name)
	}
	return -1
}

func (n Names) areAll(cells []string) bool {
	return !slices.ContainsFunc(cells, func(cell string) bool { return n.index(cell) < 0 })
}

// LateHeader is a line below the first that looks like a header, and what to do about it.
type LateHeader struct {
	Line      int
	What, Fix string
}

// FindLateHeader looks for a header among the data, as below a title of several cells, or in files that have been
// joined. That is a line that repeats the header, or whose cells name different columns, or a second line with a
// word in each of at least two typed columns. hasHeader says how the first of lines is read.
func FindLateHeader(lines []Line, columns Names, hasHeader bool) *LateHeader {
	i := 1 + slices.IndexFunc(lines[1:], func(line Line) bool {
		return columns.areNamedBy(line) || (hasHeader && slices.Equal(line.Cells, lines[0].Cells))
	})
	if mayBeTitle := len(lines) > 2 && !columns.areAll(lines[0].Cells); mayBeTitle {
		if v := countVotes(lines[1:], nil); v.header >= 2 && v.header == v.typedColumns && v.data == 0 {
			i = 1
		}
	}
	if i == 0 {
		return nil
	}
	option := "OFF"
	if hasHeader {
		option = "ON"
	}
	return &LateHeader{
		Line: lines[i].Number, What: "this line looks like a header, but is not the first",
		Fix: "If it is one, delete it, or the title above it. If it is data, use HEADER " + option + ".",
	}
}

// areNamedBy reports whether the cells of a line name different columns. One cell is not enough, unless there is
// only one column.
func (n Names) areNamedBy(line Line) bool {
	if len(line.Cells) < min(2, len(n)) || !n.areAll(line.Cells) {
		return false
	}
	names := slices.Sorted(slices.Values(NamesOf(line.Cells...)))
	return len(slices.Compact(names)) == len(line.Cells)
}

// checkNoLateHeader returns the error for FindLateHeader, or nil.
func (f *File) checkNoLateHeader(lines []Line, columns Names, hasHeader bool) *sqlerr.Error {
	late := FindLateHeader(lines, columns, hasHeader)
	if late == nil {
		return nil
	}
	return f.errorAt(sqlerr.New(sqlerr.SyntaxError, "%s", late.What).Advise("%s", late.Fix), late.Line, -1)
}

// findHeader reports whether Lines[numTitles] is the header of a file for the table t. Without evidence it is data.
func (f *File) findHeader(t *schema.Table) (bool, *sqlerr.Error) {
	if f.Header != "" {
		return f.Header == "on", nil
	}
	lines, columns := f.Lines[f.numTitles:], NamesOf(t.ColumnNames()...)
	e := WeighFirstLine(lines, columns)
	if err := f.checkNoLateHeader(lines, columns, e.ForHeader && !e.ForData); err != nil {
		return false, err
	}
	if e.ForHeader && e.ForData {
		cells := phrase.Cut(formatCells(lines[0].Cells), 100)
		err := sqlerr.New(sqlerr.SyntaxError, "this line may be a header or a row: %s", cells).
			Advise("If it is a row, use HEADER OFF. If it is a header, give it the names of the columns "+
				"of %s, and use HEADER ON, or delete it.", schema.FormatTable(t))
		return false, f.errorAt(err, lines[0].Number, -1)
	}
	return e.ForHeader, nil
}

func formatCells(cells []string) string {
	formatted := make([]string, len(cells))
	for i, cell := range cells {
		formatted[i] = formatCell(cell)
	}
	return strings.Join(formatted, ", ")
}

// columnNamed returns the column of t that a cell of the header names, or -1. The closest spelling wins, because
// a table may have both first_name and firstname. A cell that is equally close to both names neither.
func columnNamed(t *schema.Table, cell string) int {
	name := columnName(cell)
	if c := t.Column(cell); c >= 0 {
		return c
	}
	c := slices.IndexFunc(t.Columns, func(c schema.Column) bool {
		return strings.EqualFold(c.Name, name) || c.Name == strings.ReplaceAll(name, " ", "_")
	})
	columns := NamesOf(t.ColumnNames()...)
	if i := columns.index(cell); c < 0 && i >= 0 && columns[i+1:].index(cell) < 0 {
		return t.Visible()[i]
	}
	return c
}

// checkHeader returns an error unless Lines[numTitles] can name the columns of a new table, and the lines
// above it are surely titles. body has the rows below it.
func (f *File) checkHeader(table string, body []Line) *sqlerr.Error {
	if f.Header == "on" {
		return nil
	}
	head := f.Lines[f.numTitles]
	lines := f.Lines[f.numTitles:][:1+len(body)]
	e := WeighFirstLine(lines, nil)
	if f.Header == "off" || e.ForData || strings.Join(head.Cells, "") == "" {
		return f.errorAt(sqlerr.New(sqlerr.UndefinedTable,
			"there is no table %s, and no header to create it from", schema.FormatName(table)).
			Advise("CREATE TABLE first; if this line is the header, use HEADER ON."), head.Number, -1)
	}
	if err := f.checkNoLateHeader(lines, nil, true); err != nil {
		return err
	}
	if !f.IsFormat6 && isComment(head) && len(body) > 1 && isSurelyHeader(body, nil) {
		return f.errorAt(sqlerr.New(sqlerr.SyntaxError, "this line may be a comment or the header").
			Advise("If it is a comment, delete it. If it is the header, use HEADER ON."), head.Number, -1)
	}
	hasThreeColumns := slices.ContainsFunc(lines, func(line Line) bool { return len(line.Cells) > 2 })
	if hasThreeColumns || e.ForHeader {
		return nil
	}
	for _, line := range f.Lines[f.titlesAboveEmptyRow():f.numTitles] {
		if line.HasSeparator() && (f.IsFormat6 || !isComment(line)) {
			return f.errorAt(sqlerr.New(sqlerr.UndefinedTable,
				"there is no table %s, and this line may be a title or a row", schema.FormatName(table)).
				Advise("If it is a title, and line %d is the header, use HEADER ON. If it is a row, "+
					"CREATE TABLE first, and use HEADER OFF.", head.Number), line.Number, -1)
		}
	}
	return nil
}

// headerNames returns a name for each column of the file. A column whose cell in the header is empty, as pandas and
// R write it above their row names, is named after its position. body has the rows below the header.
func (f *File) headerNames(body []Line) []string {
	head := f.Lines[f.numTitles]
	names := slices.Clone(head.Cells)
	switch {
	case f.IsFormat6 || f.IsCanonical:
	case hasRowNames(head, body):
		names = slices.Insert(names, 0, "")
	default:
		// The empty cells at the end of the header are columns as far as a row fills them.
		for _, line := range body {
			for len(names) < len(line.Cells) && line.Width <= head.Width {
				names = append(names, "")
			}
		}
	}
	for c, name := range names {
		if strings.TrimSpace(name) == "" {
			names[c] = "column" + strconv.Itoa(c+1)
		}
	}
	return names
}

// hasRowNames reports whether a file is as R's write.table writes it: the header is quoted, and has no cell for the
// first column, whose cells are quoted and differ. In any other file, an extra cell is rather an unquoted 1,50.
func hasRowNames(head Line, body []Line) bool {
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
