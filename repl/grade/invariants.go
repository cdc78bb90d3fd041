package grade

import (
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// A student's own INVARIANT would make the tasks' writes and CHECK fail, so it ends with the submission, unless
// declaring one is the homework.

// asksForInvariant reports whether a task expects the error INVARIANT, or an EVENT names that error or the statement.
func (r *Rubric) asksForInvariant() bool {
	namesInvariant := func(t term) bool {
		isTextColumn := t.column == colStatement || t.column == colValue
		// A value without a space may be data, so only the text of a statement counts in any case.
		firstWord, _, isText := strings.Cut(t.value, " ")
		isNamed := strings.HasPrefix(t.value, errcode.Invariant) || (isText && lang.KeywordOf(firstWord) == errcode.Invariant)
		return isTextColumn && t.relation == "=" && isNamed
	}
	for _, p := range r.patterns {
		if !p.isNegated && p.hasTerm(namesInvariant) {
			return true
		}
	}
	return slices.ContainsFunc(r.Tasks, r.expectsViolation)
}

// expectsViolation reports whether a task expects the error INVARIANT, also in a file that it sources.
func (r *Rubric) expectsViolation(t Task) bool {
	for _, st := range lang.Walk(r.File, t.stmts, session.SourceLoader(readRubricFile)) {
		if slices.Contains(expectedErrors(st), errcode.Invariant) {
			return true
		}
	}
	return false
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
