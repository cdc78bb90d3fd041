package result

import (
	"slices"
	"strconv"
	"strings"

	"conclave/engine/protocol/timestamp"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// column returns the index of the named column, or -1. An exact match takes precedence over one
// that ignores case.
func (t *Table) column(name string) int {
	if i := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == name }); i >= 0 {
		return i
	}
	return slices.IndexFunc(t.Columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
}

// bestMatch returns the first row that matches the most column=value pairs, and that number.
func (t *Table) bestMatch(want lang.ExpectPairs) (row []Cell, matched int) {
	at := make([]int, len(want))
	for i, p := range want {
		at[i] = t.column(p.Key)
	}
	for _, r := range t.Rows {
		n := 0
		for i, c := range at {
			if c >= 0 && r[c].matches(t.Columns[c].Kind, want[i].Value) {
				n++
			}
		}
		if row == nil || n > matched {
			row, matched = r, n
		}
	}
	return row, matched
}

// matches reports whether the cell equals an expected value. A list matches any one of its items,
// or all of them joined by commas. An empty cell matches NULL and NIL.
func (c Cell) matches(kind Kind, want string) bool {
	switch {
	case c.State != Present:
		return strings.EqualFold(want, "NULL") || strings.EqualFold(want, "NIL") ||
			want == "" && c.State == Absent
	case kind == Bool:
		return strings.EqualFold(want, c.text(kind)) || want == "yes" && c.B || want == "no" && !c.B
	}
	if ts, ok := timestamp.ParseClock(want); ok && kind == Number {
		return c.N == int64(ts)
	}
	return want == c.text(kind) || slices.Contains(c.L, want)
}

// text returns the cell in the syntax of an expectation.
func (c Cell) text(kind Kind) string {
	switch {
	case c.State != Present:
		return "NULL"
	case kind == Number:
		return strconv.FormatInt(c.N, 10)
	case kind == Bool:
		return strconv.FormatBool(c.B)
	case kind == List:
		return strings.Join(c.L, ",")
	}
	return c.S
}

// describeMismatch explains why no row matches all the pairs.
func (t *Table) describeMismatch(want lang.ExpectPairs) string {
	row, _ := t.bestMatch(want)
	var actual []string
	for _, p := range want {
		switch c := t.column(p.Key); {
		case c < 0:
			names := make([]string, len(t.Columns))
			for i := range names {
				names[i] = t.Columns[i].Name
			}
			return "has no column " + lang.Quote(p.Key) + ": its columns " +
				"are " + strings.Join(names, ", ") + "."
		case row != nil:
			actual = append(actual, p.Key+"="+lang.Quote(row[c].text(t.Columns[c].Kind)))
		}
	}
	if row == nil {
		return "has no rows."
	}
	return "has no such row. The closest has " + phrase.Clip(strings.Join(actual, " ")) + "."
}

// scalar returns the only cell of a SELECT result with one row and one column, or nil. t may be
// nil.
func (t *Table) scalar() *Cell {
	if t == nil || len(t.Rows) != 1 || len(t.Columns) != 1 || !t.Columns[0].SQL {
		return nil
	}
	return &t.Rows[0][0]
}

// matchesScalar reports whether t is a scalar result that equals want.
func (t *Table) matchesScalar(want string) bool {
	return t.scalar() != nil && t.scalar().matches(t.Columns[0].Kind, want)
}

// rowExpectation returns the column=value pairs of a one-row SELECT result, or nil if t is anything
// else or too large.
func (t *Table) rowExpectation() (pairs lang.ExpectPairs) {
	if t == nil || len(t.Rows) != 1 || !t.Columns[0].SQL {
		return nil
	}
	size := 0
	for c, col := range t.Columns {
		pairs = append(pairs, lang.Pair{Key: col.Name, Value: t.Rows[0][c].text(col.Kind)})
		size += len(col.Name) + len(pairs[c].Value)
		if size > MostExpected {
			return nil
		}
	}
	return pairs
}
