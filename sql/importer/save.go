package importer

import (
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file has the two forms in which SAVE writes an import.

// Canonical is the result of reading a file, in a form that leaves nothing to guess. SAVE writes it in place of the
// file, so that a later version imports the same rows, however its guesses have changed.
type Canonical struct {
	// Definition has the columns of the new table, as in CREATE TABLE. It is "" if the table exists.
	Definition string
	// Lines are a header with the exact names of columns, and the rows in the notation of SQL.
	Lines []Line
	// Refusal is the error of a file that was refused. There are then no Lines.
	Refusal *sqlerr.Error
}

// Canonical returns how f has been read. If its IMPORT has not come so far, it returns how f would be read into the
// table t with the given name. t is nil if there is no such table.
func (f File) Canonical(name string, t *schema.Table) Canonical {
	switch {
	case f.table != nil:
		t = f.table
	case f.createErr != nil:
		return Canonical{Refusal: f.createErr}
	case t == nil:
		st, err := f.Create(name)
		if err != nil {
			return Canonical{Refusal: err}
		}
		if t = schema.Described(name, st.Text); t == nil {
			return Canonical{Definition: f.Definition, Refusal: sqlerr.New(sqlerr.SyntaxError, "invalid table")}
		}
	}
	columns, rows, _, err := f.Rows(t)
	if err != nil {
		return Canonical{Definition: f.Definition, Refusal: err}
	}
	lines := make([]Line, 1, 1+len(rows))
	for _, column := range columns {
		lines[0].Cells = append(lines[0].Cells, t.Columns[column].Name)
	}
	for _, row := range rows {
		lines = append(lines, lineOf(row, columns))
	}
	return Canonical{Definition: f.Definition, Lines: lines}
}

// lineOf returns the given columns of a row as a line of a file.
func lineOf(row types.Row, columns []int) Line {
	line, numNulls := Line{Cells: make([]string, len(columns))}, 0
	for c, column := range columns {
		if row[column].Type == types.Null {
			numNulls++
		} else if line.Cells[c] = row[column].Text(nil); line.Cells[c] == "" {
			line.EmptyStrings = append(line.EmptyStrings, c)
		}
	}
	// A line of NULLs would be skipped as empty. An empty string after its last column keeps it.
	if numNulls == len(columns) {
		line.Cells, line.EmptyStrings = append(line.Cells, ""), []int{len(columns)}
	}
	return line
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
