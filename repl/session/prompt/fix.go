package prompt

import (
	"cmp"

	"conclave/repl/lang"
	"conclave/repl/result"
)

// FixAfter returns the fix or the suggestion that Tab types on an empty line after the result r, or "". previous is the one
// that it typed before r. A fix stays while the user only inspects the cluster.
func FixAfter(previous string, r *result.Result) string {
	isTyped := r.File == "-" && r.By == ""
	fix := ""
	if r.Error != nil {
		fix = r.Error.Fix
	}
	for _, w := range r.Warnings {
		fix = cmp.Or(w.Fix, fix)
	}
	fix = cmp.Or(fix, r.Suggestion)
	changesNothing := lang.RowOf(r.Stmt).Does.Has(lang.Inspects)
	switch r.Stmt.(type) {
	// After USE, the fix would run in another session. A line that does not parse may be a missing write, or
	// the rest of the statement that the fix ends.
	case lang.Back, lang.Use, lang.Invalid:
		changesNothing = false
	}
	switch {
	case fix != "" && isTyped:
		return fix
	case changesNothing || r.Resumed || r.By != "":
		return previous
	}
	return ""
}
