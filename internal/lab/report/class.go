package report

import (
	"fmt"
	"slices"
	"strings"

	"conclave/internal/lab/check"
	"conclave/repl/grade/gradebook"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// Score returns the points that the results earn.
func Score(results []check.Result) (score int) {
	for _, r := range results {
		if r.Failure == nil {
			score += pointsPerStage
		}
	}
	return score
}

// errorLine matches the line of a trace that names the error. Quoted source code is indented.
var errorLine = lazy.Regexp(`(?i)^(\S.*)?(error|errno|exception|panic)`)

// Feedback returns one line about the first failure, or "".
func Feedback(results []check.Result) string {
	failed := FirstFailure(results)
	if failed < 0 {
		return ""
	}
	f := results[failed].Failure
	cause := f.Summary
	if i := slices.IndexFunc(f.Output, errorLine().MatchString); i >= 0 {
		cause += ": " + strings.TrimSpace(f.Output[i])
	} else if f.CannotRun && len(f.Output) > 0 {
		cause += ": " + strings.TrimSpace(f.Output[len(f.Output)-1])
	}
	if f.CannotRun {
		return clean("cannot run: " + strings.TrimPrefix(cause, f.Summary+": "))
	}
	return clean(fmt.Sprintf("stage %d, %s: %s", results[failed].Stage.Number, f.Rule, cause))
}

// ClassTable formats the grades of a class, as text or as CSV.
type ClassTable struct {
	Stages []check.Stage
	IsCSV  bool
}

// Header returns the first line.
func (c ClassTable) Header() string {
	var names []string
	numbers := ""
	for _, s := range c.Stages {
		names, numbers = append(names, testName(s)), numbers+fmt.Sprint(s.Number, " ")
	}
	if c.IsCSV {
		return gradebook.CSVHeader(names)
	}
	return "score  " + numbers + " submission\n"
}

// Row returns the lines of a student. A program that has not started gets no score.
func (c ClassTable) Row(path string, results []check.Result, hasStarted bool) string {
	var points []float64
	for i := range results {
		points = append(points, float64(Score(results[i:i+1])))
	}
	score, maxScore, feedback := Score(results), pointsPerStage*len(results), Feedback(results)
	if c.IsCSV && !hasStarted {
		return gradebook.UngradedCSVRow(path, float64(maxScore), len(results), feedback)
	}
	if c.IsCSV {
		return gradebook.CSVRow(path, float64(score), float64(maxScore), points, feedback)
	}
	head := fmt.Sprintf("%3d/%d  %s  ", score, maxScore, strings.Trim(fmt.Sprint(points), "[]"))
	if !hasStarted {
		head = strings.Repeat(" ", len(head))
	}
	t, indent := new(text), strings.Repeat(" ", len(head)+2)
	t.lines(head + clean(path))
	for _, line := range phrase.Wrap(feedback, width-len(indent)) {
		t.lines(indent + line)
	}
	return t.String()
}
