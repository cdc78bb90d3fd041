package grade

import (
	"path/filepath"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
)

// A student's own INVARIANT would make the tasks' writes and CHECK fail, so it ends with the submission, unless
// declaring one is the homework.

// asksForInvariant reports whether a task expects the error INVARIANT, or an EVENT names that error or the statement.
func (r *Rubric) asksForInvariant() bool {
	namesInvariant := func(t term) bool {
		isTextColumn := t.column == colStatement || t.column == colValue
		return isTextColumn && t.relation == "=" && strings.HasPrefix(t.value, errcode.Invariant)
	}
	for _, p := range r.patterns {
		if !p.isNegated && p.hasTerm(namesInvariant) {
			return true
		}
	}
	return slices.ContainsFunc(r.Tasks, func(t Task) bool { return slices.ContainsFunc(t.stmts, r.expectsViolation) })
}

// expectsViolation reports whether st, or a statement of the file that it sources, expects the error INVARIANT.
func (r *Rubric) expectsViolation(st lang.Statement) bool {
	stmts := []lang.Statement{st}
	if source, isSource := st.Node.(lang.Source); isSource {
		path := source.File
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(r.File), path)
		}
		src, _ := readRubricFile(path) // an error fails the task when it runs
		stmts, _ = lang.ParseFileFor(path, src, st.Names())
	}
	return slices.ContainsFunc(stmts, func(st lang.Statement) bool {
		return slices.Contains(expectedErrors(st), errcode.Invariant)
	})
}

// expectedErrors returns the error codes that st names, if it is an expectation.
func expectedErrors(st lang.Statement) (codes []string) {
	expect, _ := st.Node.(lang.Expect)
	for _, alternative := range expect.Alternatives {
		switch code := alternative.(type) {
		case lang.ExpectError:
			codes = append(codes, string(code))
		case lang.ExpectCode:
			codes = append(codes, strings.ToUpper(string(code)))
		}
	}
	return codes
}
