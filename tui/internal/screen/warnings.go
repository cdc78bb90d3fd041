package screen

import (
	"conclave/repl/result"
	"conclave/tui/internal/detail"
	"conclave/tui/style"
)

// warningLines returns the warnings and the fix, which follow the results:
//
//	warning: the key is "cat,", because only white space separates words
//	fix: BACK; PUT cat 7
func (p *painter) warningLines() (lines []displayLine) {
	// No message needs more rows of 80 columns. A fix may have a long value.
	const maxWarningRows, maxFixRows, indent = 4, 3, 2
	facts := detail.FactsOf(&p.s.Step)
	for _, message := range facts.Warnings {
		text := spans{{"warning: " + message, style.Doubt}}
		lines = append(lines, newLines(text.wrap(p.lineWidth(), indent, maxWarningRows))...)
	}
	if facts.Fix != "" {
		text := spans{{"fix: ", style.Text}, {facts.Fix, style.Accent}}
		lines = append(lines, newLines(text.wrap(p.lineWidth(), indent, maxFixRows))...)
	}
	return lines
}

// remarksOn returns the warnings and the notes of the analysis of a schedule.
func remarksOn(r *result.Result) (remarks []string) {
	for _, w := range r.Warnings {
		remarks = append(remarks, w.Message)
	}
	return append(remarks, r.Notes...)
}
