package sheet

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// This file generates a table, and saves it as tools and people do.

// target is what a file is imported as.
type target string

const (
	newTable      target = "a new table"
	existingTable target = "an existing table"
	keys          target = "keys"
)

// column is a column of a generated table. value returns a different value for each row.
type column struct {
	name, sqlType string
	// isTyped is set if a reader can tell the values from the name.
	isTyped bool
	value   func(row int) string
}

func oneOf(values ...string) func(int) string {
	return func(row int) string { return values[row%len(values)] }
}

var columns = []column{
	{"name", "TEXT", false, oneOf("ann", "bob", "cyd", "dan", "eve", "fay", "gus")},
	{"home town", "TEXT", false, oneOf("Oslo", "São Paulo", "Rome", "New York", "Bern", "Lima", "La Paz")},
	{"owner", "TEXT", false, oneOf("Smith, Ann", "Jones, Bob", "Cher", "Lee, Cyd", "Roe, Dan", "Poe, Eve", "Orr, Fay")},
	{"film", "TEXT", false, oneOf("Dune", "The Old Man", "Alien: Romulus", "Up", "Gone with the Wind", "Jaws", "Ran")},
	{"color", "TEXT", false, oneOf("#ff0000", "#00ff00", "#0000ff", "#ffffff", "#c0c0c0", "#a0a0a0", "#eeeeee")},
	{"id", "INT", true, func(row int) string { return strconv.Itoa(row + 1) }},
	{"qty", "INT", true, func(row int) string { return strconv.Itoa(5 + 37*row) }},
	{"price", "NUMERIC", true, func(row int) string { return fmt.Sprintf("%d.5", 2+3*row) }},
	{"day", "TEXT", true, func(row int) string { return fmt.Sprintf("2024-01-%02d", 5+row) }},
}

// quoting says which cells a program puts in quotes.
type quoting int

const (
	quotesIfNeeded quoting = iota
	quotesText
	quotesAll
)

// savedTable is a table and the file that it has been saved as.
type savedTable struct {
	target  target
	columns []column
	// rows has "" for NULL.
	rows [][]string

	separator string
	quoting   quoting
	null      string // how NULL is written
	// isSpaced puts a space after each separator, and hasFinalSeparators one more separator after each row.
	isSpaced, hasFinalSeparators bool
	// isPadded gives each line as many cells as the widest, as a spreadsheet does.
	isPadded bool
	// hasShortRows leaves out the empty cells at the end of a row.
	hasShortRows bool
	hasHeader    bool
	// hasRowNames leaves out the header's first cell, as R does, and hasUnnamedIndex leaves it empty, as pandas does.
	hasRowNames, hasUnnamedIndex bool
	headerPrefix                 string

	// These are the lines around the table, with their cells. A line without cells is empty.
	comments, titles, facts, footnotes [][]string
	// emptyRow is the row above which the table has an empty line, or -1.
	emptyRow int
	lineEnd  string

	text string
	// The table is from firstLine to lastLine. lineAbove and lineBelow are the nearest other lines that are not empty.
	lineAbove, firstLine, lastLine, lineBelow int
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func oneIn(r *rand.Rand, n int) bool { return r.IntN(n) == 0 }

func generate(seed uint64) *savedTable {
	r := rand.New(rand.NewPCG(seed, 0))
	s := &savedTable{target: pick(r, newTable, existingTable, keys)}
	s.chooseValues(r)
	s.chooseStyle(r)
	s.chooseNotes(r)
	s.write()
	return s
}

func (s *savedTable) chooseValues(r *rand.Rand) {
	numColumns := pick(r, 2, 2, 3, 3, 4, 5)
	if s.target != keys && oneIn(r, 12) {
		numColumns = 1
	}
	for _, c := range r.Perm(len(columns))[:numColumns] {
		s.columns = append(s.columns, columns[c])
	}
	hasNulls := oneIn(r, 3)
	for n := range 2 + r.IntN(6) {
		var row []string
		for c, column := range s.columns {
			row = append(row, column.value(n))
			if hasNulls && c > 0 && n != 1 && oneIn(r, 3) {
				row[c] = ""
			}
		}
		s.rows = append(s.rows, row)
	}
}

func (s *savedTable) chooseStyle(r *rand.Rand) {
	s.separator = pick(r, ",", ",", ",", ";", "\t", "|")
	s.quoting = pick(r, quotesIfNeeded, quotesIfNeeded, quotesText, quotesAll)
	s.lineEnd = pick(r, "\n", "\r\n")
	if s.target != keys {
		s.null = pick(r, "", "", `\N`)
	}
	s.hasHeader = s.target == newTable || (s.target == keys && len(s.columns) > 2) || !oneIn(r, 4)
	if len(s.columns) == 1 {
		s.separator = pick(r, ",", "\t") // with tabs, a value with a comma has no quotes
		return
	}
	switch r.IntN(10) {
	case 0:
		s.isSpaced = s.separator != "\t"
	case 1, 2:
		s.hasFinalSeparators = true
	case 3, 4, 5:
		s.isPadded = true
	case 6:
		s.hasShortRows = true
	}
	switch choice := r.IntN(12); {
	case !s.hasHeader:
	case choice == 0:
		s.hasRowNames = true
	case choice == 1:
		s.hasUnnamedIndex = s.target != existingTable
	case choice == 2 && s.quoting == quotesIfNeeded:
		s.headerPrefix = pick(r, "# ", "#")
	}
}

func (s *savedTable) chooseNotes(r *rand.Rand) {
	s.emptyRow = -1
	some := func(chance int, lines ...[]string) (chosen [][]string) {
		if !oneIn(r, chance) {
			return nil
		}
		for _, i := range r.Perm(len(lines))[:1+r.IntN(2)] {
			chosen = append(chosen, lines[i])
		}
		return chosen
	}
	s.comments = some(4, []string{"# Stock"}, []string{"# Counted in March, by hand"}, []string{"# Source: shop, 2024"},
		[]string{"#exported"}, []string{`# The 5" pipes are missing`}, []string{"# a; b; c"})
	s.titles = some(4, []string{"Report 2024"}, []string{"Inventory"}, []string{"Stock of the shop, by item"},
		[]string{"Table 3: Results"})
	s.facts = some(6, []string{"Account", "Savings"}, []string{"Owner:", "Ann"}, []string{"Number", "12345"},
		[]string{"Period", "2024-01-01", "2024-01-31"})
	s.footnotes = some(4, []string{"Source: census"}, []string{"Source: census, 2020"}, []string{"* estimated"},
		[]string{"All prices are given in euros"}, []string{"End"}, []string{"(4 rows)"})
	for _, block := range []*[][]string{&s.comments, &s.titles, &s.facts} {
		if *block != nil && oneIn(r, 2) {
			*block = append(*block, nil)
		}
	}
	if s.footnotes != nil && oneIn(r, 2) {
		s.footnotes = slices.Insert(s.footnotes, 0, nil)
	}
	if oneIn(r, 6) {
		s.emptyRow = r.IntN(len(s.rows))
	}
}

// names returns the names of the columns, as a new table has them.
func (s *savedTable) names() (names []string) {
	for _, column := range s.columns {
		names = append(names, column.name)
	}
	names[0] = s.headerPrefix + names[0]
	if s.hasRowNames || s.hasUnnamedIndex {
		names[0] = "column1"
	}
	return names
}

// width returns the number of cells in the widest line.
func (s *savedTable) width() int {
	width := len(s.columns)
	for _, fact := range s.facts {
		width = max(width, len(fact))
	}
	return width
}

func (s *savedTable) write() {
	var lines []string
	for _, note := range slices.Concat(s.comments, s.titles, s.facts) {
		if lines = append(lines, s.formatNote(note)); note != nil {
			s.lineAbove = len(lines)
		}
	}
	s.firstLine = len(lines) + 1
	if s.hasHeader {
		lines = append(lines, s.formatHeader())
	}
	for n, row := range s.rows {
		if n == s.emptyRow && (n > 0 || s.hasHeader) {
			lines = append(lines, s.formatNote(nil))
		}
		lines = append(lines, s.formatRow(row))
	}
	s.lastLine = len(lines)
	for _, note := range s.footnotes {
		if lines = append(lines, s.formatNote(note)); note != nil {
			s.lineBelow = cmp.Or(s.lineBelow, len(lines))
		}
	}
	s.lineBelow = cmp.Or(s.lineBelow, len(lines)+1)
	s.text = strings.Join(lines, s.lineEnd) + s.lineEnd
}

func (s *savedTable) formatHeader() string {
	var cells []string
	for _, name := range s.names() {
		cells = append(cells, s.formatCell(name, s.quoting != quotesIfNeeded))
	}
	switch {
	case s.hasRowNames:
		return strings.Join(cells[1:], s.separator)
	case s.hasUnnamedIndex:
		cells[0] = s.formatCell("", s.quoting != quotesIfNeeded)
	}
	return s.join(cells)
}

func (s *savedTable) formatRow(row []string) string {
	var cells []string
	for c, value := range row {
		isText := s.columns[c].sqlType == "TEXT" || (c == 0 && s.hasRowNames)
		isQuoted := s.quoting == quotesAll || (s.quoting == quotesText && isText)
		if value == "" {
			cells = append(cells, s.null)
		} else {
			cells = append(cells, s.formatCell(value, isQuoted))
		}
	}
	for s.hasShortRows && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	if s.hasFinalSeparators {
		cells = append(cells, "")
	}
	return s.join(cells)
}

// formatNote returns a line outside the table. Only a spreadsheet quotes its cells.
func (s *savedTable) formatNote(note []string) string {
	cells := slices.Clone(note)
	for c := range cells {
		if s.isPadded {
			cells[c] = s.formatCell(cells[c], false)
		}
	}
	return s.join(cells)
}

func (s *savedTable) formatCell(value string, isQuoted bool) string {
	if isQuoted || strings.ContainsAny(value, `"`+s.separator) {
		return `"` + strings.ReplaceAll(value, `"`, `""`) + `"`
	}
	return value
}

func (s *savedTable) join(cells []string) string {
	for s.isPadded && len(cells) < s.width() {
		cells = append(cells, "")
	}
	if s.isSpaced {
		return strings.Join(cells, s.separator+" ")
	}
	return strings.Join(cells, s.separator)
}
