//go:build !js

package grade

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/repl/grade/gradebook"
	"conclave/repl/lang"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// Format turns results into text, one at a time, so that they can be printed as they arrive.
type Format interface {
	Header() string
	Row(Result) string
}

// note summarizes what went wrong, apart from the expectations of the tasks.
func (res Result) note() string {
	var notes []string
	if res.NumScripts > 1 {
		notes = append(notes, res.bestOf())
	}
	notes = append(notes, res.Notes...)
	if res.NumErrors > 0 {
		notes = append(notes, phrase.Count(res.NumErrors, "error"))
	} else if res.Reason != "" {
		notes = append(notes, res.Reason)
	} else if res.IsEmpty {
		notes = append(notes, "it has no statement")
	}
	for _, task := range res.Tasks {
		if task.Unexpected != "" {
			notes = append(notes, task.Unexpected)
		}
	}
	if n := len(res.taskWarnings()); n > 0 {
		notes = append(notes, phrase.Count(n, "warning"))
	}
	return strings.Join(notes, ", ")
}

func (res Result) bestOf() string { return fmt.Sprintf("the best of %d scripts", res.NumScripts) }

// errorLines lists the errors of the submission and the warnings of the tasks.
func (res Result) errorLines() []string {
	lines := slices.Clone(res.Errors)
	if more := res.NumErrors - len(res.Errors); more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return slices.Concat(lines, res.taskWarnings())
}

// table is the format for people.
type table struct {
	rubric  *Rubric
	widths  []int // of the file, each task, and the score
	details bool

	// columns names the cells of each row. It is nil except in linear text.
	columns []string
}

// Table returns a Format with a column for each task. With details, each row is followed by the
// errors of the submission and the reasons for its failed tasks.
func Table(r *Rubric, submissions []Submission, details bool) Format {
	t := &table{rubric: r, details: details, widths: []int{len("submission")}}
	for _, s := range submissions {
		for _, file := range append([]string{s.Path}, s.Scripts...) {
			const widest = 60 // a longer name shifts only its own row
			t.widths[0] = max(t.widths[0], min(phrase.Width(lang.Escape(file)), widest))
		}
	}
	for i, task := range r.Tasks {
		t.widths = append(t.widths, max(len(formatPoints(task.Points)), len(strconv.Itoa(i+1))+1))
	}
	// A score is written as "earned/maximum".
	t.widths = append(t.widths, max(len("score"), 2*len(formatPoints(r.MaxScore()))+1))
	return t
}

// LinearTable is Table for a screen reader: each row is a sentence.
func LinearTable(r *Rubric, details bool) Format {
	columns := []string{"submission"}
	for i := range r.Tasks {
		columns = append(columns, fmt.Sprintf("task %d:", i+1))
	}
	return &table{rubric: r, details: details, columns: append(columns, "score", "note")}
}

func (t *table) Header() string {
	var legend strings.Builder
	var cells []string
	for i, task := range t.rubric.Tasks {
		cells = append(cells, fmt.Sprintf("#%d", i+1))
		unit := "points"
		if task.Points == 1 {
			unit = "point"
		}
		fmt.Fprintf(&legend, "#%d  %s (%s %s)\n", i+1, lang.Escape(task.Name),
			formatPoints(task.Points), unit)
	}
	if t.columns != nil {
		return legend.String() + "\n"
	}
	return legend.String() + "\n" + t.line("submission", append(cells, "score"), "note")
}

func (t *table) Row(res Result) string {
	var cells []string
	details := res.errorLines()
	for i, task := range res.Tasks {
		cells = append(cells, formatPoints(t.rubric.earned(res, i)))
		if !task.Passed && res.Reason == "" {
			details = append(details, fmt.Sprintf("#%d: %s", i+1, task.Output))
		}
	}
	score := formatPoints(res.Score) + "/" + formatPoints(t.rubric.MaxScore())
	row := t.line(lang.Escape(res.File), append(cells, score), res.note())
	if t.details && len(details) > 0 {
		row += "  " + strings.Join(details, "\n  ") + "\n"
	}
	if len(res.Events) > 0 {
		row += "  " + strings.Join(res.Events, "\n  ") + "\n"
	}
	return row
}

func (t *table) line(file string, numbers []string, note string) string {
	if t.columns != nil {
		return linear.Row(t.columns, slices.Concat([]string{file}, numbers, []string{note})) + "\n"
	}
	line := file + phrase.Pad(file, t.widths[0])
	for i, number := range numbers {
		line += fmt.Sprintf("  %*s", t.widths[i+1], number)
	}
	return strings.TrimRight(line+"  "+note, " ") + "\n"
}

// csvFormat is the CSV format.
type csvFormat struct{ rubric *Rubric }

// CSV returns a Format for spreadsheets, in which no cell is a formula.
func CSV(r *Rubric) Format { return csvFormat{r} }

func (g csvFormat) Header() string {
	var tasks []string
	for _, task := range g.rubric.Tasks {
		tasks = append(tasks, task.Name)
	}
	return gradebook.CSVHeader(tasks)
}

func (g csvFormat) Row(res Result) string {
	var points []float64
	for i := range res.Tasks {
		points = append(points, g.rubric.earned(res, i))
	}
	if res.Ungraded {
		return gradebook.UngradedCSVRow(res.File, g.rubric.MaxScore(), len(points), res.note())
	}
	return gradebook.CSVRow(res.File, res.Score, g.rubric.MaxScore(), points, res.note())
}

// Feedback tells a student where points were lost.
func Feedback(r *Rubric, res Result) string {
	parts := []string{formatPoints(res.Score) + "/" + formatPoints(r.MaxScore())}
	if note := res.note(); note != "" {
		parts[0] += ", " + note
	}
	parts = append(parts, res.errorLines()...)
	for i, task := range res.Tasks {
		if !task.Passed && res.Reason == "" {
			parts = append(parts, fmt.Sprintf("task %d (%s) fails: %s", i+1, r.Tasks[i].Name, task.Output))
		}
	}
	return strings.Join(parts, " | ")
}

// gradescope is the format of Gradescope's results.json, with the file added.
type gradescope struct{ rubric *Rubric }

// JSON returns a Format with one object on each line.
func JSON(r *Rubric) Format { return gradescope{r} }

// JSONFailure returns the object that tells a student of Gradescope that grading has failed. It
// leaves out the cause, which may quote a hidden rubric.
func JSONFailure() string {
	return `{"score":0,"output":"The autograder has failed, and your work was not graded. ` +
		`Please tell your instructor."}` + "\n"
}

func (gradescope) Header() string { return "" }

func (g gradescope) Row(res Result) string {
	type test struct {
		Name     string  `json:"name"`
		Score    float64 `json:"score"`
		MaxScore float64 `json:"max_score"`
		Status   string  `json:"status"`
		Output   string  `json:"output"`
	}
	object := struct {
		File     string  `json:"file"`
		Score    float64 `json:"score"`
		MaxScore float64 `json:"max_score"`
		Output   string  `json:"output,omitempty"`
		Tests    []test  `json:"tests"`
	}{
		File: lang.Escape(res.File), Score: res.Score, MaxScore: g.rubric.MaxScore(),
		Output: res.Reason + strings.Join(slices.Concat(res.Notes, res.errorLines()), "\n"),
	}
	if res.NumScripts > 1 {
		object.Output = strings.TrimSpace(res.bestOf() + "\n" + object.Output)
	}
	for i, task := range g.rubric.Tasks {
		status := "failed"
		if res.Tasks[i].Passed {
			status = "passed"
		}
		object.Tests = append(object.Tests, test{
			lang.Escape(task.Name), g.rubric.earned(res, i), task.Points, status, res.Tasks[i].Output,
		})
	}
	var line strings.Builder
	encoder := json.NewEncoder(&line)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(object) // only strings and finite numbers
	return line.String()
}
