package report

import (
	"slices"
	"strings"

	"conclave/internal/draw/timeline"
	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/sql/types"
	"conclave/internal/text/lazy"
	"conclave/internal/text/phrase"
)

const (
	// maxListed is the length from which a row, or a SET clause, shows only its decisive columns.
	maxListed = 4
	// maxDecisiveWidth is the width from which a value of such a column is cut.
	maxDecisiveWidth = 60
)

// decisive lists the columns whose values a timeline must show, however long the statement is.
type decisive []string

// decisiveColumns returns the columns in which the outcome differs, those by which a surplus row was
// looked for, and those that the run has updated, other than with a timestamp or a UUID.
func (f *Finding) decisiveColumns() (all decisive) {
	for _, t := range f.Difference.Tables {
		for i, differs := range t.Differs {
			if differs && (f.Kind != Invariant || t.IsCompared[i]) {
				all = append(all, t.Columns[i].Name)
			}
		}
	}
	for _, t := range f.Difference.Tables {
		if len(t.Got) > len(t.Want) {
			all = append(all, f.checkedColumns(t.Table)...)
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
	if f.Kind == Overwrite {
		all = append(all, f.Opaque.Column)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// checkedColumns returns the columns of a table that are in the conditions of the run's queries.
func (f *Finding) checkedColumns(t *outcome.Table) (all []string) {
	for _, st := range Statements(f.Events) {
		names := slices.Collect(st.Names())
		if where := slices.Index(names, "where"); st.IsRead() && where >= 0 && st.HasName(t.BareName()) {
			for _, c := range t.Columns {
				if slices.Contains(names[where:], c.Name) {
					all = append(all, c.Name)
				}
			}
		}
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

func (d decisive) has(name string) bool {
	return slices.ContainsFunc(d, func(column string) bool { return IsAliasOf(column)(name) })
}

var (
	// insertion matches an INSERT of one row whose values have no parentheses outside strings.
	insertion = lazy.Regexp(`(?is)^(INSERT INTO [^(]+\()([^()]+)(\) ?VALUES ?\()((?:'[^']*'|[^'()])+)(\)(?:[^,].*)?)$`)
	listItem  = lazy.Regexp(`(?:'[^']*'|[^', ])(?:'[^']*'|[^',])*`)
)

// shortenInsert keeps the decisive columns of a long INSERT or, without any, the first that have a value.
func (d decisive) shortenInsert(sql string) string {
	parts := insertion().FindStringSubmatch(sql)
	if parts == nil {
		return sql
	}
	columns, values := listItem().FindAllString(parts[2], -1), listItem().FindAllString(parts[4], -1)
	if len(columns) <= maxListed || len(columns) != len(values) {
		return sql
	}
	var keptColumns, keptValues string
	hasDecisive, kept := slices.ContainsFunc(columns, d.has), 0
	for i, column := range columns {
		if d.has(column) || !hasDecisive && kept < maxListed-1 && values[i] != "DEFAULT" && values[i] != "NULL" {
			keptColumns, keptValues, kept = keptColumns+column+", ", keptValues+values[i]+", ", kept+1
		}
	}
	return parts[1] + keptColumns + "…" + parts[3] + keptValues + "…" + parts[5]
}

// shorten abbreviates a statement. Of a long SET clause it keeps only the decisive assignments.
func (d decisive) shorten(sql string) string {
	sql = d.shortenInsert(timeline.ShortenSQL(sql))
	all := gate.Assignments(sql)
	if !slices.ContainsFunc(all, func(a gate.Assignment) bool { return d.has(a.Column) }) {
		return shortenLiterals(sql)
	}
	var parts []string
	for _, a := range all {
		if text := sql[a.Start:a.End]; d.has(a.Column) {
			parts = append(parts, shortenDecisive(text))
		} else if len(all) <= maxListed {
			parts = append(parts, shortenLiterals(text))
		}
	}
	if len(parts) < len(all) {
		parts = append(parts, "…")
	}
	return shortenLiterals(sql[:all[0].Start]) + strings.Join(parts, ", ") +
		shortenLiterals(sql[all[len(all)-1].End:])
}

// shortenDecisive cuts the strings in a text only if they are very long, and timestamps to seconds.
func shortenDecisive(text string) string {
	return literalOrComma().ReplaceAllStringFunc(text, func(match string) string {
		value := literalOrComma().FindStringSubmatch(match)[1]
		switch start := generatedValue().FindStringSubmatch(value); {
		case match[0] == ',':
			return match
		case start != nil && start[1] != "":
			return "'" + value[:len("2006-01-02 15:04:05")] + "'"
		case phrase.Width(value) > maxDecisiveWidth:
			return "'" + cutMiddle(value, maxDecisiveWidth) + "'"
		}
		return "'" + value + "'"
	})
}

// rowText shows a row of a result. Of a long one it shows the decisive columns, with their names.
func (d decisive) rowText(row []types.Value, columns []string) string {
	isLong := len(row) > maxListed && slices.ContainsFunc(columns, d.has)
	var values []string
	for i, v := range row {
		switch isDecisive := i < len(columns) && d.has(columns[i]); {
		case isDecisive && isLong:
			values = append(values, columns[i]+" = "+shortenDecisive(displayValue(v)))
		case isDecisive:
			values = append(values, shortenDecisive(displayValue(v)))
		case !isLong && i < maxShownValues:
			values = append(values, shortenLiterals(displayValue(v)))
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
