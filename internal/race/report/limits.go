package report

import (
	"conclave/explain/verdict"
	"conclave/util/text/phrase"
	"conclave/util/text/shellword"
)

// RemovedRows is the verdict.Limit of a command that commits rows to some tables, and leaves none of them at its end.
type RemovedRows struct {
	Command string // its title
	Tables  []string
}

// Code implements verdict.Limit.
func (RemovedRows) Code() string { return verdict.CodeNotChecked }

// IsGap implements verdict.Limit. A correct program can remove its rows too, as it does with a row that is a lock.
func (RemovedRows) IsGap() bool { return false }

// Message implements verdict.Limit.
func (l RemovedRows) Message() string {
	return "the rows could not show a repeated write to " + phrase.And(l.Tables) + ", since " +
		shellword.Quote(l.Command) + " removes what it writes there: if that is a test's teardown, leave it out"
}

// limitsOfSearches returns the limits that the searches of some test cases have found.
func limitsOfSearches(cases []testCase) (limits []verdict.Limit) {
	for _, c := range cases {
		if c.search == nil {
			continue
		}
		for _, limit := range c.search.RemovedRows {
			if limit.Command == c.name {
				limits = append(limits, limit)
			}
		}
	}
	return limits
}
