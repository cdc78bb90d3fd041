// Package importer turns the cells of a CSV file into the rows of a table, and infers a table from
// them.
package importer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// File is a CSV file being imported into a table. Its Grid has the non-empty lines. The first
// Titles of them are captions above the table, so Lines[Titles] is the header, if there is one.
type File struct {
	Name   string
	Header string // "on", "off", or "" if unspecified
	Grid
	Left    []Skipped // all skipped lines, unlike Grid.Left; set by Rows
	Retyped []Retyped // set if the file has created its table

	// body has the lines that become rows.
	body    []Line
	columns []int // the table column for each file column
}

// Retyped is a column that is TEXT because of one value, although it is mostly numeric.
type Retyped struct {
	Column string
	Line   int
	Value  string
}

const nothingImported = "Nothing was imported."

// errorAt adds a line of the file to err, and a zero-based column unless it is negative.
func (f *File) errorAt(err *sqlerr.Error, line, column int) *sqlerr.Error {
	if column >= 0 {
		err.What = fmt.Sprintf("column %d: %s", column+1, err.What)
	}
	err.What = fmt.Sprintf("%s:%d: %s", f.Name, line, err.What)
	if err.State == sqlerr.CheckViolation {
		err.Fix = ""
	}
	return err.Advise("%s", strings.TrimSpace(err.Fix+" "+nothingImported))
}

// Locate adds the file position of a table row and column to err. f may be nil.
func (f *File) Locate(err *sqlerr.Error, row, column int) *sqlerr.Error {
	if f == nil || row >= len(f.body) {
		return err
	}
	return f.errorAt(err, f.body[row].Number, slices.Index(f.columns, column))
}

// Create returns a CREATE TABLE statement for the file. The names come from the header, the types
// are inferred from the values, and the first column is the primary key if it is unique.
func (f *File) Create(table string) (*parse.Statement, *sqlerr.Error) {
	head := f.Lines[f.Titles]
	body, _ := f.withoutFootnotes(f.Lines[f.Titles+1:])
	if f.Header == "off" || f.Header == "" && slices.ContainsFunc(head.Cells, isNumber) {
		return nil, f.errorAt(sqlerr.New(sqlerr.UndefinedTable,
			"there is no table %s, and no header to create it from",
			schema.FormatName(table)).
			Advise("CREATE TABLE first; if this line is the header, use HEADER ON."),
			head.Number, -1)
	}
	fields := make([]string, len(head.Cells))
	for c, name := range head.Cells {
		if name == "" {
			return nil, f.errorAt(sqlerr.New(sqlerr.SyntaxError, "it has no name").
				Advise("Add one to the header."), head.Number, c)
		}
		fields[c] = parse.QuoteName(columnName(name)) + " " + inferType(body, c).String()
	}
	if isKey(body, inferType(body, 0)) {
		fields[0] += " PRIMARY KEY"
	}
	text := "CREATE TABLE " + parse.QuoteName(table) + " (" + strings.Join(fields, ", ") + ")"
	st, syntaxErr := parse.Parse(text, parse.Pos{})
	if syntaxErr != nil {
		return nil, f.errorAt(sqlerr.New(sqlerr.SyntaxError, "%s", syntaxErr.Message), head.Number,
			-1)
	}
	return st, nil
}

func isNumber(cell string) bool { return cell != "" && strings.Trim(cell, "+-.,0123456789") == "" }

func columnName(cell string) string {
	return strings.ToLower(strings.Join(strings.Fields(cell), " "))
}

// decimalPattern matches a number that NUMERIC prints as it is written.
var decimalPattern = lazy.Regexp(`^-?(0|[1-9][0-9]{0,37})\.[0-9]{1,38}$`)

// kindOf returns the kind that represents a cell without loss: 007 is TEXT.
func kindOf(cell string) types.Kind {
	switch n, err := strconv.ParseInt(cell, 10, 64); {
	case err == nil && strconv.FormatInt(n, 10) == cell:
		return types.Int
	case strings.EqualFold(cell, "true") || strings.EqualFold(cell, "false"):
		return types.Bool
	// The test of the first byte spares most text the regular expression.
	case cell[0] <= '9' && decimalPattern().MatchString(cell):
		return types.Numeric
	}
	return types.Text
}

func cellOf(line Line, c int) string {
	if c < len(line.Cells) {
		return line.Cells[c]
	}
	return ""
}

// inferType returns a kind that represents every value of column c.
func inferType(body []Line, c int) types.Kind {
	kind := types.Null
	for _, line := range body {
		if cellOf(line, c) == "" {
			continue
		}
		common, ok := types.Common(types.Of(kind), types.Of(kindOf(line.Cells[c])))
		if kind = common.Kind; !ok || kind == types.Text {
			return types.Text
		}
	}
	if kind == types.Null {
		return types.Text
	}
	return kind
}

// isKey reports whether the first column, of the given kind, has a different value in each line.
func isKey(body []Line, kind types.Kind) bool {
	seen := make(map[types.Value]bool, len(body))
	for _, line := range body {
		v, _ := types.Parse(cellOf(line, 0), types.Of(kind), nil)
		if v = v.Canonical(); seen[v] || cellOf(line, 0) == "" {
			return false
		}
		seen[v] = true
	}
	return true
}

// amountPattern matches a number as a spreadsheet formats it: with a currency or percent sign,
// spaces between thousands, an exponent, or parentheses for its sign.
var amountPattern = lazy.Regexp(
	`^[-+−(\p{Sc}\p{Zs}]*\p{Nd}[\p{Nd}.,'\p{Zs}]*([eE][-+]?[0-9]+)?[-)%\p{Sc}\p{Zs}]*$`)

// TypeWarnings returns a note for each column of a new table that is TEXT although it is mostly
// numeric, and records them in Retyped.
func (f *File) TypeWarnings(t *schema.Table) (notes []string) {
	body, _ := f.withoutFootnotes(f.Lines[f.Titles+1:])
	f.Retyped = nil
	for c, col := range t.Columns {
		numbers, first := 0, -1
		for n := 0; n < len(body) && col.Type == types.Text; n++ {
			cell := cellOf(body[n], c)
			if isNumber(cell) || amountPattern().MatchString(cell) {
				numbers++
			}
			if first < 0 && cell != "" && !kindOf(cell).IsNumber() {
				first = n
			}
		}
		if first >= 0 && 2*numbers >= len(body) {
			f.Retyped = append(f.Retyped,
				Retyped{col.Name, body[first].Number, body[first].Cells[c]})
			notes = append(notes, fmt.Sprintf("%s is TEXT because of %s on line %d",
				schema.FormatName(col.Name),
				schema.FormatValue(types.OfText(body[first].Cells[c])), body[first].Number))
		}
	}
	if !t.HasKey() {
		notes = append(notes, "no primary key: the first column is not unique")
	}
	return notes
}

// footnotePattern matches the start of a remark below a table, or a whole sentence.
var footnotePattern = lazy.Regexp(
	`(?i)^([*†‡¹²³#]|[(\[]?[0-9a-z][)\]] |(foot)?notes?\b|sources?\b|©)|:( |$)|( \S+){3}`)

// withoutFootnotes splits off the footnotes below a table of several columns. Among the trailing
// lines that have only one cell, they start at the first that matches footnotePattern, or that has
// several words and follows an empty line.
func (f *File) withoutFootnotes(body []Line) (rows, footnotes []Line) {
	first := len(body)
	for first > 0 && len(body[first-1].Cells) == 1 {
		first--
	}
	for i := first; i < len(body) && first > 0; i++ {
		cell := body[i].Cells[0]
		followsGap := slices.Contains(f.Grid.Left,
			Skipped{Line: body[i].Number - 1, Why: "empty"})
		if footnotePattern().MatchString(cell) || followsGap && !isNumber(cell) &&
			strings.Contains(cell, " ") {
			return body[:i], body[i:]
		}
	}
	return body, nil
}

// mapColumns detects the header and maps each file column to a table column. Unless Header decides,
// the first line is data if none of its cells names a column, or if some do not and one is a
// number.
func (f *File) mapColumns(t *schema.Table) *sqlerr.Error {
	head := f.Lines[f.Titles]
	f.columns, f.body, f.Left = nil, f.Lines, slices.Clone(f.Grid.Left)
	for _, cell := range head.Cells {
		c, name := t.Column(cell), columnName(cell)
		if c < 0 {
			c = slices.IndexFunc(t.Columns, func(c schema.Column) bool {
				return strings.EqualFold(c.Name, name) ||
					c.Name == strings.ReplaceAll(name, " ", "_")
			})
		}
		if name == "" {
			c = -1
		}
		f.columns = append(f.columns, c)
	}
	looksLikeData := slices.Max(f.columns) < 0 ||
		slices.Min(f.columns) < 0 && slices.ContainsFunc(head.Cells, isNumber)
	if f.Header == "off" || f.Header == "" && looksLikeData {
		f.columns = t.Visible()
		return nil
	}
	for i, c := range f.columns {
		switch name := head.Cells[i]; {
		case c < 0:
			err := sqlerr.New(sqlerr.UndefinedColumn, "%s has no column %s",
				schema.FormatTable(t), schema.FormatName(name))
			schema.Suggest(err, name, t.ColumnNames())
			return f.errorAt(err.Advise("%s If this line is data, use HEADER OFF.",
				err.Fix), head.Number, i)
		case slices.Index(f.columns, c) < i:
			return f.errorAt(sqlerr.New(sqlerr.SyntaxError, "%s appears twice",
				schema.FormatName(name)), head.Number,
				i)
		}
	}
	for _, title := range f.Lines[:f.Titles] {
		f.Left = append(f.Left, Skipped{Line: title.Number, Why: "title"})
	}
	f.body, f.Left = f.Lines[f.Titles+1:],
		append(f.Left, Skipped{Line: head.Number, Why: "header"})
	return nil
}

// Rows converts the file to rows of t, in which the returned columns are set. An empty cell is
// NULL.
func (f *File) Rows(t *schema.Table) (columns []int, rows []types.Row, notes []string,
	_ *sqlerr.Error) {
	if err := f.mapColumns(t); err != nil {
		return nil, nil, nil, err
	}
	if len(f.body) == len(f.Lines) {
		notes = []string{"no header: the columns are read as " +
			phrase.Cut(kvtext.Escape(strings.Join(t.ColumnNames(), ", ")), 60)}
	}
	var footnotes []Line
	f.body, footnotes = f.withoutFootnotes(f.body)
	for _, line := range footnotes {
		f.Left = append(f.Left, Skipped{Line: line.Number, Why: "footnote"})
	}
	slices.SortStableFunc(f.Left, func(a, b Skipped) int { return a.Line - b.Line })
	if n := len(f.body); n > 1 && len(f.body[n-1].Cells) == 1 && len(f.body[0].Cells) > 1 {
		notes = append(notes, fmt.Sprintf("line %d has only one cell, and is imported as a row",
			f.body[n-1].Number))
	}
	rows = make([]types.Row, len(f.body))
	for n, line := range f.body {
		if len(line.Cells) > len(f.columns) {
			return nil, nil, nil,
				f.errorAt(sqlerr.New(sqlerr.SyntaxError, "found %d cells for %s", len(line.Cells),
					phrase.Count(len(f.columns), "column")).
					Advise("Quote a value that contains a separator."), line.Number, len(f.columns))
		}
		rows[n] = make(types.Row, len(t.Columns))
		for i, cell := range line.Cells {
			if cell == "" {
				continue
			}
			var err *sqlerr.Error
			col := &t.Columns[f.columns[i]]
			rows[n][f.columns[i]], err = types.Parse(cell, col.Decl, nil)
			if err != nil {
				return nil, nil, nil, f.errorAt(sqlerr.New(err.State, "%s is %s, and %s is not",
					schema.FormatName(col.Name),
					col.TypeText(), schema.FormatValue(types.OfText(cell))).
					Advise("%s", cellHints[col.Type]), line.Number, i)
			}
		}
	}
	return f.columns, rows, notes, nil
}

var cellHints = map[types.Kind]string{
	types.Int:  "Write an integer, or nothing for NULL.",
	types.Bool: "Write true or false, or nothing for NULL.",
}

// Statements returns SQL statements that are equivalent to the import and do not need the file. t
// is nil if the table does not exist yet.
func (f *File) Statements(name string, t *schema.Table) (list []string) {
	if t == nil {
		st, err := f.Create(name)
		if err != nil {
			return nil
		}
		if t = schema.Described(name, st.Text); t == nil {
			return nil
		}
		list = append(list, st.Text)
	}
	columns, rows, _, _ := f.Rows(t)
	head := "INSERT INTO " + parse.QuoteName(name)
	if !slices.Equal(columns, t.Visible()) {
		head += " (" + t.ColumnList(columns) + ")"
	}
	if slices.ContainsFunc(t.Columns, func(c schema.Column) bool {
		return c.Sequence != nil && c.Sequence.Identity == "ALWAYS"
	}) {
		head += " OVERRIDING SYSTEM VALUE"
	}
	const longest = 64 << 10 // start a new INSERT after this many bytes
	var tuples strings.Builder
	for n, row := range rows {
		values := make([]string, len(columns))
		for i, c := range columns {
			values[i] = row[c].Literal()
		}
		tuples.WriteString(", (" + strings.Join(values, ", ") + ")")
		if tuples.Len() > longest || n == len(rows)-1 {
			list = append(list, head+" VALUES"+tuples.String()[1:])
			tuples.Reset()
		}
	}
	return list
}
