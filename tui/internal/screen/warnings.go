package screen

import (
	"strings"

	"conclave/repl/result"
	"conclave/tui/internal/style"
	"conclave/util/text/kvtext"
)

// No message needs more than maxWarningRows of 80 columns. A fix may have a long value.
const maxWarningRows, maxFixRows, messageIndent = 4, 3, 2

// warningLines returns the warnings, the hint and the fix, which follow the results:
//
//	warning: the key is "cat,", because only white space separates words
//	fix: BACK; PUT cat 7
func (p *painter) warningLines() (lines []displayLine) {
	facts := &p.s.Step.Facts
	for _, message := range facts.Warnings {
		lines = append(lines, p.messageLines("warning: "+kvtext.Requote(message), style.Doubt)...)
	}
	if facts.Hint != "" {
		lines = append(lines, p.messageLines("hint: "+facts.Hint, style.Text)...)
	}
	if facts.Fix != "" {
		text := spans{{"fix: ", style.Text}, {facts.Fix, style.Accent}}
		lines = append(lines, newLines(text.wrap(p.lineWidth(), messageIndent, maxFixRows))...)
	}
	return lines
}

// messageLines wraps a warning or a hint. If that would break the statement which the message advises, the
// statement starts a row, so that it can be copied.
func (p *painter) messageLines(message string, ink style.Ink) []displayLine {
	w, statement := p.lineWidth(), p.s.Step.Facts.AdvisedCluster
	rows := spans{{message, ink}}.wrap(w, messageIndent, maxWarningRows)
	sentence, advises := strings.CutSuffix(message, " "+statement)
	if !advises || strings.HasSuffix(rows[len(rows)-1].text(), statement) {
		return newLines(rows)
	}
	ownRows := spans{{strings.Repeat(" ", messageIndent), ink}, {statement, ink}}.wrap(w, messageIndent, maxFixRows)
	return newLines(append(spans{{sentence, ink}}.wrap(w, messageIndent, maxWarningRows), ownRows...))
}

// remarksOn returns the warnings and the notes of the analysis of a schedule.
func remarksOn(r *result.Result) (remarks []string) {
	for _, w := range r.Warnings {
		remarks = append(remarks, w.Message)
	}
	return append(remarks, r.Notes...)
}
