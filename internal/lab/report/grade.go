package report

import (
	"encoding/json"
	"fmt"
	"slices"

	"conclave/internal/lab/check"
	"conclave/util/text/junit"
)

// pointsPerStage is what a stage that passes earns.
const pointsPerStage = 1

func testName(s check.Stage) string { return fmt.Sprintf("%d %s", s.Number, s.Name) }

// FirstFailure returns the index of the first stage that has failed, or -1.
func FirstFailure(results []check.Result) int {
	return slices.IndexFunc(results, func(r check.Result) bool { return r.Failure != nil })
}

// JSON returns the results as one line in the format of Gradescope's results.json. It declares all
// output to be plain text, so that a program's prints cannot become markup.
func JSON(results []check.Result) string {
	type test struct {
		Name         string     `json:"name"`
		Score        int        `json:"score"`
		MaxScore     int        `json:"max_score"`
		Status       string     `json:"status"`
		Output       string     `json:"output"`
		OutputFormat string     `json:"output_format"`
		Rule         check.Rule `json:"rule,omitempty"`
	}
	object := struct {
		Score        int    `json:"score"`
		MaxScore     int    `json:"max_score"`
		Output       string `json:"output"`
		OutputFormat string `json:"output_format"`
		Tests        []test `json:"tests"`
	}{MaxScore: pointsPerStage * len(results), OutputFormat: "text"}
	for _, r := range results {
		t := test{testName(r.Stage), pointsPerStage, pointsPerStage, "passed", Stage(r), "text", ""}
		if r.Failure != nil {
			t.Score, t.Status, t.Rule = 0, "failed", r.Failure.Rule
		}
		object.Score += t.Score
		object.Output += Headline(r)
		object.Tests = append(object.Tests, t)
	}
	if FirstFailure(results) < 0 {
		object.Output += Summary(results)
	}
	line, _ := json.Marshal(object) // only strings and integers
	return string(line) + "\n"
}

// JUnit returns the results as a JUnit report, with a test case for each stage.
func JUnit(results []check.Result) []byte {
	var cases []junit.Case
	for _, r := range results {
		c := junit.Case{Class: "lab.2pc", Name: testName(r.Stage)}
		switch f := r.Failure; {
		case f == nil:
			c.Output = Stage(r)
		case f.CannotRun:
			c.Error = &junit.Problem{Message: clean(f.Summary), Text: Stage(r)}
		default:
			c.Failure = &junit.Problem{Type: string(f.Rule), Message: clean(f.Summary), Text: Stage(r)}
		}
		cases = append(cases, c)
	}
	return junit.XML("conclave lab 2pc", cases)
}
