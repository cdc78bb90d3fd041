package sheet

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/sql/importer"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/testutil/testsize"
)

// Each generated file must give its table, or a refusal whose advice leads to that table.
func TestGeneratedLayouts(t *testing.T) {
	numFiles, numLeftOut, numAsked, numMisadvised := 0, 0, 0, 0
	for seed := range testsize.Seeds(t, testsize.Pick[uint64](3000, 9000)) {
		s := generate(seed)
		if s.hasBytesOfLikelierFile() {
			numLeftOut++
			continue
		}
		numFiles++
		refusals, problem := s.importWithAdvice()
		if problem != "" {
			t.Errorf("as %s:\n%s%s", s.target, s.text, problem)
		}
		if len(refusals) > 0 {
			numAsked++
		}
		if slices.ContainsFunc(refusals, s.advisesOnlyWrongLines) {
			numMisadvised++
		}
	}
	// An importer that always asks would misread nothing.
	if 100*numAsked > 40*numFiles || 100*numMisadvised > 2*numFiles {
		t.Errorf("of %d files, %d need an option, and %d are advised only wrong lines", numFiles, numAsked, numMisadvised)
	}
	t.Logf("%d files, of which %d need an option; %d more are left out", numFiles, numAsked, numLeftOut)
}

// importWithAdvice imports the file, and follows the advice of each refusal as the file's author would.
func (s *savedTable) importWithAdvice() (refusals []string, problem string) {
	o := Options{File: "f"}
	for {
		got, refusal := s.importWith(o)
		if refusal == "" && got != s.want() {
			return refusals, fmt.Sprintf("with %+v\n got %s\nwant %s", o, got, s.want())
		}
		if refusal == "" {
			return refusals, ""
		}
		next := s.follow(o, refusal)
		if next == o || !namesLine.MatchString(refusal) {
			return refusals, fmt.Sprintf("with %+v, this does not help: %s", o, refusal)
		}
		o = next
		refusals = append(refusals, refusal)
	}
}

var (
	namesLine      = regexp.MustCompile(`^f:[1-9]`)
	advisesOptions = regexp.MustCompile(`(FROM|TO) LINE( \d+)?|HEADER (ON|OFF)|ROWNAMES|SEPARATOR`)
)

// follow adds to o each option in the advice that is true of the file.
func (s *savedTable) follow(o Options, advice string) Options {
	for _, match := range advisesOptions.FindAllStringSubmatch(advice, -1) {
		switch {
		case match[1] == "FROM":
			o.FirstLine = s.firstLine
		case match[1] == "TO":
			o.LastLine = s.lastLine
		case match[3] != "" && s.hasHeader == (match[3] == "ON"):
			o.Header = strings.ToLower(match[3])
		case match[0] == "ROWNAMES":
			o.HasRowNames = s.hasRowNames
		case match[0] == "SEPARATOR":
			o.Separator = s.separator
		}
	}
	return o
}

// advisesOnlyWrongLines reports whether a question offers lines, of which none begins or ends the table.
func (s *savedTable) advisesOnlyWrongLines(refusal string) bool {
	isRight := func(match []string) bool {
		n, _ := strconv.Atoi(strings.TrimSpace(match[2]))
		isFirst, isLast := s.lineAbove < n && n <= s.firstLine, s.lastLine <= n && n < s.lineBelow
		return (match[1] == "FROM" && isFirst) || (match[1] == "TO" && isLast)
	}
	matches := advisesOptions.FindAllStringSubmatch(refusal, -1)
	return strings.Contains(refusal, "Say where") && !slices.ContainsFunc(matches, isRight)
}

// want returns the true table, as importWith describes it.
func (s *savedTable) want() string {
	names := s.names()
	if s.target != keys {
		if s.target == existingTable {
			names = nil
		}
		return fmt.Sprintf("%q %q", names, s.rows)
	}
	var pairs []string
	for _, row := range s.rows {
		for c, value := range row {
			switch {
			case c == 0 || value == "":
			case len(row) == 2:
				pairs = append(pairs, row[0]+"="+value)
			default:
				pairs = append(pairs, row[0]+"/"+names[c]+"="+value)
			}
		}
	}
	return fmt.Sprintf("%q", pairs)
}

// definition returns the statement that creates the table.
func (s *savedTable) definition() string {
	var fields []string
	for _, column := range s.columns {
		fields = append(fields, fmt.Sprintf("%q %s", column.name, column.sqlType))
	}
	return "CREATE TABLE t (" + strings.Join(fields, ", ") + ")"
}

// importWith describes the pairs of the file, or its rows and the names of a new table. Otherwise it returns the error.
func (s *savedTable) importWith(o Options) (got, refusal string) {
	describe := func(err *Error) string { return fmt.Sprintf("f:%d: %s %s", err.Line, err.What, err.Fix) }
	if s.target == keys {
		table, err := Read([]byte(s.text), o)
		if err != nil {
			return "", describe(err)
		}
		var pairs []string
		for _, p := range table.Pairs {
			pairs = append(pairs, p.Key+"="+p.Value)
		}
		return fmt.Sprintf("%q", pairs), ""
	}
	grid, err := ReadGrid([]byte(s.text), o)
	if err != nil {
		return "", describe(err)
	}
	got, sqlErr := s.importRows(&importer.File{Name: o.File, Header: o.Header, Grid: grid})
	if sqlErr != nil {
		return "", sqlErr.What + " " + sqlErr.Fix
	}
	return got, ""
}

func (s *savedTable) importRows(f *importer.File) (string, *sqlerr.Error) {
	table := schema.Described("t", s.definition())
	var names []string
	if s.target == newTable {
		st, err := f.Create("t")
		if err != nil {
			return "", err
		}
		if table = schema.Described("t", st.Text); table == nil {
			return "an invalid " + st.Text, nil
		}
		names = table.ColumnNames()
	}
	_, rows, _, err := f.Rows(table)
	var values [][]string
	for _, row := range rows {
		var cells []string
		for _, c := range table.Visible() {
			if row[c].Type == types.Null {
				cells = append(cells, "")
			} else {
				cells = append(cells, row[c].Text(nil))
			}
		}
		values = append(values, cells)
	}
	return fmt.Sprintf("%q %q", names, values), err
}

// hasBytesOfLikelierFile reports whether another table, saved in a more common way, would give such a file.
func (s *savedTable) hasBytesOfLikelierFile() bool {
	return s.hasFactsLikeRows() || s.hasFootnoteLikeRow() || s.hasTitleLikeRow() || s.hasHeaderLikeTitle() ||
		s.hasLikelierSeparator()
}

// hasFactsLikeRows reports whether the facts above the table look like its first lines, as in
// "Account,Savings / item,qty / bolt,5", which has the shape of "name,score / ann,absent / bob,4".
func (s *savedTable) hasFactsLikeRows() bool {
	if s.facts == nil || (s.target == existingTable && s.hasHeader && !s.hasRowNames) {
		return false
	}
	numTyped := 0
	for c, column := range s.columns {
		isNamed := c > 0 || (!s.hasRowNames && !s.hasUnnamedIndex)
		if column.isTyped && isNamed {
			numTyped++
		}
	}
	isApart := s.facts[len(s.facts)-1] == nil
	isAsWide := slices.ContainsFunc(s.facts, func(fact []string) bool { return len(fact) >= len(s.columns) })
	if len(s.columns) == 1 || (s.hasRowNames && isAsWide) {
		return true // the header looks like a short row
	}
	if !s.hasHeader {
		return !isApart || isAsWide || s.isPadded
	}
	return isAsWide && numTyped < 2 && (numTyped == 0 || !isApart)
}

// hasFootnoteLikeRow reports whether a footnote looks like a last row that has only its first value, as "End," does.
// In a single column of words, any line does.
func (s *savedTable) hasFootnoteLikeRow() bool {
	if s.footnotes == nil {
		return false
	}
	isWord := slices.Equal(s.footnotes[0], []string{"End"})
	if len(s.columns) == 1 {
		return !s.columns[0].isTyped || isWord
	}
	return s.isPadded && isWord
}

// hasTitleLikeRow reports whether a title looks like the first line of the table. In a single column, it does unless
// the header shows itself. "Inventory," looks like a row whose second value is NULL.
func (s *savedTable) hasTitleLikeRow() bool {
	if isRowApart := !s.hasHeader && s.emptyRow == 1; isRowApart && strings.Join(s.rows[0][1:], "") == "" {
		return true // the first row looks like a title
	}
	if s.titles == nil {
		return false
	}
	hasComma := func(title []string) bool { return strings.Contains(strings.Join(title, ""), ",") }
	if s.isSpaced && s.separator == "," && slices.ContainsFunc(s.titles, hasComma) {
		return true // the rows have a space after each comma too
	}
	isApart := s.titles[len(s.titles)-1] == nil
	if len(s.columns) == 1 {
		showsHeader := s.target == existingTable || (s.columns[0].isTyped && isApart && s.footnotes == nil)
		return !s.hasHeader || !showsHeader
	}
	return !s.hasHeader && s.isPadded && s.width() == 2 && !isApart
}

// hasHeaderLikeTitle reports whether the header has one filled cell, and looks like a title above a header of words.
func (s *savedTable) hasHeaderLikeTitle() bool {
	if len(s.columns) != 2 {
		return false
	}
	isApart := s.emptyRow == 0
	isAboveWords := !s.columns[0].isTyped && !s.columns[1].isTyped
	return (s.hasRowNames && (isAboveWords || isApart)) || (s.hasUnnamedIndex && isApart)
}

// hasLikelierSeparator reports whether commas split as many rows as the true separator, or whether bars look like lists
// in a single column below a header of one word, as in "genres / Action|Comedy".
func (s *savedTable) hasLikelierSeparator() bool {
	if s.quoting != quotesIfNeeded || s.separator == "," {
		return false
	}
	hasCommas := slices.ContainsFunc(s.columns, func(c column) bool { return c.name == "owner" })
	isTyped := slices.ContainsFunc(s.columns, func(c column) bool { return c.isTyped })
	hasOneWordTitle := s.titles != nil && s.titles[0][0] == "Inventory" && !s.isPadded
	return (hasCommas && !s.hasHeader) || (s.separator == "|" && hasOneWordTitle && !isTyped)
}
