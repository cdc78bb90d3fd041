package report

import (
	"slices"

	"conclave/internal/race/outcome"
	"conclave/sql/parse"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// adviseOnRepeatedWrite returns the advice for a retry that has written again. A program that makes its idempotency
// key inside the retry loop has a key already, and needs to hear what is wrong with it.
func (f *Finding) adviseOnRepeatedWrite() string {
	columns := f.renewedColumns()
	if columns == nil {
		return fixIdempotency
	}
	return "The value of " + phrase.And(columns) + " differs between the attempts, so the retry looks like a new " +
		"request. Make the idempotency key once, before the first attempt, and keep it under a unique index."
}

// renewedColumns returns the columns into which the program has inserted one random value before the fault, and
// another after it.
func (f *Finding) renewedColumns() (names []string) {
	for _, change := range f.Changes {
		before, after := f.insertedConstants(change.BareName())
		for i, column := range change.Columns {
			name := change.Name + "." + column.Name
			if column.IsSequence || !slices.Contains(f.in.Ignored[outcome.Varying], name) {
				continue
			}
			isOfFirstAttempt := func(row outcome.Row) bool { return before[row[i]] && !after[row[i]] }
			isOfRetry := func(row outcome.Row) bool { return after[row[i]] && !before[row[i]] }
			if slices.ContainsFunc(change.Added, isOfFirstAttempt) && slices.ContainsFunc(change.Added, isOfRetry) {
				names = append(names, name)
			}
		}
	}
	return names
}

// insertedConstants returns the constants and parameters of the statements that insert into a table, up to the fault
// and after it.
func (f *Finding) insertedConstants(table string) (before, after map[string]bool) {
	before, after = map[string]bool{}, map[string]bool{}
	constants := before
	for _, e := range f.Events {
		for _, st := range e.Request.Statements {
			if !st.InsertsInto(table) {
				continue
			}
			for t := range parse.Scan(st.SQL(types.Value.Literal), false) {
				if t.Class == parse.String || t.Class == parse.Number {
					constants[t.Text] = true
				}
			}
		}
		if e.Fault != "" {
			constants = after
		}
	}
	return before, after
}
