// Package exercise connects the sessions, which run EXERCISE and SCORE, with the grader and the web
// page. The sessions cannot import the grader, which runs its submissions on them.
package exercise

import (
	"fmt"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/result"
)

// Exercise is what the sessions need of a rubric.
type Exercise struct {
	Name       string
	Assignment string           // the task, for the student
	Setup      []lang.Statement // runs on a new cluster
	// Grade returns the points of a script that SAVE has written, and why its tasks fail.
	Grade func(script []byte) (tasks *result.Table, remarks string, err error)
	// WithoutSetup blanks the lines of such a script that repeat the set-up. note says how that set-up differs from
	// the exercise's, or is "".
	WithoutSetup func(script []byte) (rest []byte, note string)
}

// Entry describes a built-in exercise.
type Entry struct {
	Number int    `json:"number"`
	Name   string `json:"name"`
	Title  string `json:"title"`
}

// Table returns a line for each exercise.
func Table(list []Entry) string {
	var b strings.Builder
	for _, e := range list {
		fmt.Fprintf(&b, "%4d  %-10s  %s\n", e.Number, e.Name, e.Title)
	}
	return b.String()
}
