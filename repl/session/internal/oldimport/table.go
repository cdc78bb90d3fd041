package oldimport

import (
	"cmp"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/sql/importer"
	"conclave/sql/schema"
	"conclave/util/text/csvfile"
	"conclave/util/text/lazy"
)

// tableFile is the file of an IMPORT INTO.
type tableFile struct {
	format int
	header lang.OnOff
	lines  []importer.Line // at least one
	empty  []int           // the numbers of the empty lines
	// isDoubleSpaced is set if an empty row follows every line, so that only a second one means something.
	isDoubleSpaced bool
}

// Table sets up f to read the file src of an IMPORT INTO.
func Table(f *importer.File, st lang.Import, src []byte) *csvfile.Error {
	file, err := split(st, src)
	if err != nil {
		return err
	}
	old := &tableFile{header: st.Header, empty: file.Empty}
	old.format, _ = Format(st)
	old.lines = slices.DeleteFunc(slices.Clone(file.Rows), func(line importer.Line) bool {
		return len(line.Cells) == 1 && strings.HasPrefix(line.Cells[0], "```")
	})
	if len(old.lines) == 0 {
		return &csvfile.Error{What: "the file is empty.", Fix: "Write a header, and a line for each row."}
	}
	hasFence := len(old.lines) < len(file.Rows)
	old.isDoubleSpaced = old.format > 3 && !hasFence && file.IsDoubleSpaced()
	f.Header, f.Convert = "on", old.canonicalLines
	isSeparated := slices.ContainsFunc(old.lines, importer.Line.HasSeparator)
	f.HasCommas = (isSeparated && file.Separator == ",") || old.format == 2
	hasDecimalComma := (isSeparated && file.Separator == ";") || st.Decimal == "comma"
	f.Rules = importer.Format6{MayPutDayFirst: old.format > 3 && hasDecimalComma}
	if old.format == 2 {
		f.Dates, f.Zone = cmp.Or(f.Dates, "mdy"), nil
	}
	return nil
}

// canonicalLines returns a header with the names of columns of t, and the rows. t is nil for a new table.
func (f *tableFile) canonicalLines(t *schema.Table) []importer.Line {
	numTitles := f.countTitles()
	head, body := f.lines[numTitles], f.lines[numTitles+1:]
	if t != nil {
		names, areAllNames := f.columnNames(t, head.Cells)
		if f.header == "off" || (f.header == "" && !areAllNames) {
			names, body = t.ColumnNames(), f.lines[f.countTitlesAboveData(numTitles):]
		}
		head.Cells = names
	}
	return append([]importer.Line{head}, f.withoutFootnotes(body)...)
}

// countTitles returns the number of leading lines of one cell, above at least two lines of several.
func (f *tableFile) countTitles() int {
	const maxTitles = 4
	n := slices.IndexFunc(f.lines, isWide)
	if n < 0 || n > maxTitles || !slices.ContainsFunc(f.lines[n+1:], isWide) {
		return 0
	}
	return n
}

// countTitlesAboveData returns how many of the titles are left out if the file has no header.
func (f *tableFile) countTitlesAboveData(numTitles int) int {
	if f.format == 2 {
		return 0
	}
	n := numTitles
	for n > 0 && !f.followsEmptyRow(f.lines[n]) {
		n--
	}
	for f.format > 3 && n < numTitles && !f.lines[n].HasSeparator() {
		n++
	}
	return n
}

func (f *tableFile) followsEmptyRow(line importer.Line) bool {
	return slices.Contains(f.empty, line.Number-1) && (!f.isDoubleSpaced || slices.Contains(f.empty, line.Number-2))
}

// columnNames replaces each of cells with the name of the column of t that it spells, if there is one.
func (f *tableFile) columnNames(t *schema.Table, cells []string) (names []string, areAllNames bool) {
	columns := t.ColumnNames()
	names, areAllNames = slices.Clone(cells), true
	for i, cell := range cells {
		lower := strings.ToLower(strings.Join(strings.Fields(cell), " "))
		c := slices.Index(columns, cell)
		if c < 0 {
			c = slices.IndexFunc(columns, func(name string) bool {
				return strings.EqualFold(name, lower) || name == strings.ReplaceAll(lower, " ", "_")
			})
		}
		if c < 0 && f.format > 3 && foldName(cell) != "" {
			c = slices.IndexFunc(columns, func(name string) bool { return foldName(name) == foldName(cell) })
		}
		if c < 0 {
			areAllNames = false
		} else {
			names[i] = columns[c]
		}
	}
	return names, areAllNames
}

func foldName(name string) string {
	return strings.ToLower(strings.Join(strings.Fields(strings.ReplaceAll(name, "_", "")), ""))
}

// format2Footnote matches a line that begins with a mark such as † or ¹, a label or ©, or has a colon or four words.
var format2Footnote = lazy.Regexp(
	`(?i)^([*\x{2020}\x{2021}\xB9\xB2\xB3#]|[(\[]?[0-9a-z][)\]] |(foot)?notes?\b|sources?\b|\xA9)|:( |$)|( \S+){3}`)

// withoutFootnotes removes the footnotes, which are among the final lines that have only their first cell.
func (f *tableFile) withoutFootnotes(body []importer.Line) []importer.Line {
	first := len(body)
	for first > 0 && len(body[first-1].Cells) == 1 {
		first--
	}
	if first == 0 {
		return body
	}
	end := len(body)
	if i := slices.IndexFunc(body[first:], f.startsFootnotes); i >= 0 {
		end = first + i
	}
	for f.format > 2 && end > first && !body[end-1].HasSeparator() {
		end--
	}
	return body[:end]
}

func (f *tableFile) startsFootnotes(line importer.Line) bool {
	if f.format > 2 {
		return f.followsEmptyRow(line)
	}
	cell := line.Cells[0]
	return format2Footnote().MatchString(cell) || (f.followsEmptyRow(line) && strings.Contains(cell, " "))
}
