//go:build !js

package grade

import (
	"fmt"
	"path/filepath"
	"strings"

	"conclave/repl/grade/class"
	"conclave/repl/lang"
)

// Verification tests a rubric against sample submissions. It is a Format.
type Verification struct {
	// Samples lists the samples, the right answers first.
	Samples []Submission
	// Skipped lists the other files in their folders.
	Skipped []class.Skipped
	// Failures counts the rows so far that show a fault of the rubric.
	Failures int

	rubric  *Rubric
	isRight map[string]bool
	details bool
}

// NewVerification finds the samples in the folders right and wrong of dir. Each must have one. With
// details, every row explains the points that were lost.
func NewVerification(r *Rubric, dir string, details bool, reader *class.Reader) (*Verification, error) {
	v := &Verification{rubric: r, isRight: map[string]bool{}, details: details}
	sel := selector{rubric: r, reader: reader}
	for _, kind := range []string{"right", "wrong"} {
		folder := filepath.Join(dir, kind)
		var files []string
		if c, err := class.FindOne(folder, class.Options{Reader: reader}); err == nil {
			files = sel.scripts(c.Students[0].Attempts[0].Files)
		}
		if len(files) == 0 {
			return nil, fmt.Errorf("%s: no .kv file: put at least one %s answer there", folder, kind)
		}
		for _, file := range files {
			v.isRight[file] = kind == "right"
			v.Samples = append(v.Samples, Submission{Path: file, Scripts: []string{file}})
		}
	}
	v.Skipped = sel.skipped
	return v, nil
}

// Header implements Format.
func (*Verification) Header() string { return "" }

// Row implements Format. A right answer must earn all points. A wrong one must lose some to a task:
// one that hits a limit says nothing about the rubric.
func (v *Verification) Row(res Result) string {
	verdict, fault := "FAIL", ""
	switch isFull := res.Score == v.rubric.MaxScore(); {
	case res.Reason != "":
		fault = ": " + res.Reason
	case v.isRight[res.File] && !isFull:
		fault = ": a right answer loses points"
	case !v.isRight[res.File] && isFull:
		fault = ": a wrong answer earns all points"
	default:
		verdict = "ok"
	}
	score := formatPoints(res.Score) + "/" + formatPoints(v.rubric.MaxScore())
	lines := []string{fmt.Sprintf("%-4s  %5s  %s%s", verdict, score, lang.Escape(res.File), fault)}
	if fault != "" {
		v.Failures++
	}
	if res.Reason == "" && (fault != "" || v.details) {
		lines = append(lines, res.errorLines()...)
		for i, task := range res.Tasks {
			if !task.Passed {
				lines = append(lines, fmt.Sprintf("#%d: %s", i+1, task.Cause))
			}
		}
	}
	return strings.Join(lines, "\n      ") + "\n"
}

// Summary returns the last line of the report.
func (v *Verification) Summary() string {
	if v.Failures > 0 {
		return fmt.Sprintf("The rubric fails on %d of %d answers.\n", v.Failures, len(v.Samples))
	}
	return fmt.Sprintf("The rubric passes on all %d answers.\n", len(v.Samples))
}
