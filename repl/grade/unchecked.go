package grade

import (
	"fmt"
	"slices"

	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// This file states the limits of the tasks that have passed. A CHECK without a verdict is an error, so it
// meets no expectation of a pass.

// addLimitsOfCheck keeps the limits of r, if it is a CHECK that has found no anomaly.
func (t *TaskResult) addLimitsOfCheck(r *session.Result) {
	if _, isCheck := r.Stmt.(lang.Check); !isCheck || r.Error != nil {
		return
	}
	for _, w := range r.Warnings {
		if w.Code == verdict.CodeNotChecked {
			t.addWarning(w.Message)
		}
	}
}

func (t *TaskResult) addWarning(message string) {
	if message = clip(message); t.Passed && !slices.Contains(t.Warnings, message) {
		t.Warnings = append(t.Warnings, message)
	}
}

// taskWarnings returns a line for each warning of each task.
func (res Result) taskWarnings() (lines []string) {
	for i, task := range res.Tasks {
		for _, message := range task.Warnings {
			lines = append(lines, fmt.Sprintf("task %d: warning: %s", i+1, message))
		}
	}
	return lines
}
