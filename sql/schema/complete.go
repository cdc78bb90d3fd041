package schema

import (
	"strings"

	"conclave/sql/parse"
)

// Complete returns the keywords and names that can follow before, the start of a statement. Until
// the statement names a table, it offers the columns of all tables.
func Complete(before string, tables []*Table) (keywords, names []string) {
	wanted, table := parse.Next(before)
	for _, want := range wanted {
		// want is a keyword, a punctuation mark, or a placeholder such as parse.ATable.
		if want == strings.ToUpper(want) && len(want) > 1 {
			keywords = append(keywords, want)
		}
		for _, t := range tables {
			switch {
			case want == parse.ATable:
				names = append(names, t.Name)
			case want == parse.AnIndex:
				for _, i := range t.Indexes {
					names = append(names, i.Name)
				}
			case want == parse.AColumn && (table == "" || table == t.Name):
				names = append(names, t.ColumnNames()...)
			}
		}
	}
	for i, name := range names {
		names[i] = parse.QuoteName(name)
	}
	return keywords, names
}
