package report

import (
	"cmp"
	"slices"
	"strings"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/sql/types"
	"conclave/util/draw/timeline"
	"conclave/util/text/lazy"
)

const (
	// maxListed is the length from which a row, or a SET clause, shows only its decisive columns.
	maxListed = 4
	// maxDecisiveWidth is the width from which a value of such a column is abridged.
	maxDecisiveWidth = 60
	// maxVersions is the number of other values with which such a value is compared.
	maxVersions = 16
)

// decisive has the columns whose values a timeline must show, however long the statement is. With each
// are its values before and after the run, and in the serial run.
type decisive map[string][]string

func (f *Finding) decisiveValues() decisive {
	d := decisive{}
	for _, column := range f.decisiveColumns() {
		d[column] = nil
	}
	add := func(t *outcome.Table, rows ...[]outcome.Row) {
		for _, row := range slices.Concat(rows...) {
			for i, c := range t.Columns[:min(len(t.Columns), len(row))] {
				if values, ok := d[c.Name]; ok && len(values) < maxVersions && row[i] != outcome.Null {
					d[c.Name] = append(values, row[i])
				}
			}
		}
	}
	for _, t := range f.Difference.Tables {
		add(t.Table, t.Got, t.Want)
	}
	for _, c := range f.Changes {
		add(c.Table, c.Added, c.Removed)
	}
	return d
}

// decisiveColumns returns the columns in which the outcome differs, those by which a surplus row was
// looked for, and those that the run has updated, other than with a timestamp or a UUID.
func (f *Finding) decisiveColumns() (all []string) {
	for _, t := range f.Difference.Tables {
		for i, differs := range t.Differs {
			name, isSearched := t.Columns[i].Name, false
			for _, st := range Statements(f.Events) {
				isSearched = isSearched || st.Has(t.BareName()) && st.Has(name+" =", name+" in", name+" ) =")
			}
			if differs && (f.Kind != Invariant || t.IsCompared[i]) || isSearched && len(t.Got) > len(t.Want) {
				all = append(all, name)
			}
		}
	}
	for _, c := range f.Changes {
		for _, p := range pairRows(outcome.TableDifference{Table: c.Table, Got: c.Added, Want: c.Removed}) {
			for i := range min(len(p.got), len(p.want)) {
				if p.got[i] != p.want[i] && !generatedValue().MatchString(p.got[i]) {
					all = append(all, c.Columns[i].Name)
				}
			}
		}
	}
	for _, detail := range f.Details {
		if path, ok := strings.CutPrefix(detail, "answer ."); ok { // a field of JSON may be named after its column
			all = append(all, path[strings.LastIndexByte(path, '.')+1:])
		}
	}
	if f.Kind == Overwrite {
		all = append(all, f.Opaque.Column)
	}
	return all
}

// IsAliasOf returns a test of whether a column of a result stands for one of a table. An ORM may have
// named it User_balance or user.balance.
func IsAliasOf(column string) func(name string) bool {
	return func(name string) bool {
		return name == column || strings.HasSuffix(name, "_"+column) || strings.HasSuffix(name, "."+column)
	}
}

// columnOf returns the decisive column that a name stands for, or "".
func (d decisive) columnOf(name string) (longest string) {
	for column := range d {
		if IsAliasOf(column)(name) && len(column) > len(longest) {
			longest = column
		}
	}
	return longest
}

func (d decisive) has(name string) bool { return d.columnOf(name) != "" }

// isShownIn reports whether a statement writes or returns a decisive column.
func (d decisive) isShownIn(st *gate.Statement) bool {
	return st.Changed() > 0 && slices.ContainsFunc(st.Names(), d.has) ||
		st.RowCount > 0 && slices.ContainsFunc(st.Columns(), d.has)
}

var (
	// insertion matches an INSERT of one row whose values have no parentheses outside strings.
	insertion = lazy.Regexp(`(?is)^(INSERT INTO [^(]+\()([^()]+)(\) ?VALUES ?\()((?:'[^']*'|[^'()])+)(\)(?:[^,].*)?)$`)
	listItem  = lazy.Regexp(`(?:'[^']*'|[^', ])(?:'[^']*'|[^',])*`)
)

// shortenInsert keeps the decisive columns of a long INSERT or, without any, the first that have a value.
// It returns "" if it cannot tell the values apart.
func (d decisive) shortenInsert(sql string) string {
	parts := insertion().FindStringSubmatch(sql)
	if parts == nil {
		return ""
	}
	columns, values := listItem().FindAllString(parts[2], -1), listItem().FindAllString(parts[4], -1)
	if len(columns) != len(values) {
		return ""
	}
	var keptColumns, keptValues []string
	hasDecisive := slices.ContainsFunc(columns, d.has)
	for i, column := range columns {
		hasValue := values[i] != "DEFAULT" && values[i] != "NULL"
		isSample := !hasDecisive && hasValue && len(keptColumns) < maxListed-1
		if d.has(column) || isSample || len(columns) <= maxListed {
			keptColumns, keptValues = append(keptColumns, column), append(keptValues, d.shortenValue(column, values[i]))
		}
	}
	if len(keptColumns) < len(columns) {
		keptColumns, keptValues = append(keptColumns, "…"), append(keptValues, "…")
	}
	return parts[1] + strings.Join(keptColumns, ", ") + parts[3] + strings.Join(keptValues, ", ") +
		d.shortenAssignments(parts[5])
}

// shorten abbreviates a statement.
func (d decisive) shorten(sql string) string {
	sql = timeline.ShortenSQL(sql)
	return cmp.Or(d.shortenInsert(sql), d.shortenAssignments(sql))
}

// shortenAssignments keeps only the decisive assignments of a long SET clause.
func (d decisive) shortenAssignments(sql string) string {
	all := gate.Assignments(sql)
	if !slices.ContainsFunc(all, func(a gate.Assignment) bool { return d.has(a.Column) }) {
		return d.shortenLiterals(sql)
	}
	var parts []string
	for _, a := range all {
		if d.has(a.Column) || len(all) <= maxListed {
			parts = append(parts, d.shortenValue(a.Column, a.Text))
		}
	}
	if len(parts) < len(all) {
		parts = append(parts, "…")
	}
	return d.shortenLiterals(sql[:all[0].Start]) + strings.Join(parts, ", ") +
		d.shortenLiterals(sql[all[len(all)-1].End:])
}

// shortenValue shortens the strings in the text for a column. Of a decisive one it keeps all in which the
// values of that column differ.
func (d decisive) shortenValue(column, text string) string {
	if !d.has(column) {
		return d.shortenLiterals(text)
	}
	return literalOrComma().ReplaceAllStringFunc(text, func(match string) string {
		value := literalOrComma().FindStringSubmatch(match)[1]
		if match[0] == ',' {
			return match
		}
		return "'" + abridge(value, maxDecisiveWidth, d[d.columnOf(column)]...) + "'"
	})
}

// rowText shows a row of a result. Of a long one it shows the decisive columns, with their names.
func (d decisive) rowText(row []types.Value, columns []string) string {
	isLong := len(row) > maxListed && slices.ContainsFunc(columns, d.has)
	var values []string
	for i, v := range row {
		switch isDecisive := i < len(columns) && d.has(columns[i]); {
		case isDecisive && isLong:
			values = append(values, columns[i]+" = "+d.shortenValue(columns[i], displayValue(v)))
		case isDecisive:
			values = append(values, d.shortenValue(columns[i], displayValue(v)))
		case !isLong && i < maxShownValues:
			values = append(values, d.shortenLiterals(displayValue(v)))
		}
	}
	if len(row) == 1 {
		return values[0]
	}
	if len(values) < len(row) {
		values = append(values, "…")
	}
	return "(" + strings.Join(values, ", ") + ")"
}
