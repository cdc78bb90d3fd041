package scene

import (
	"conclave/repl/lang"
	"conclave/repl/result"
)

// MaxWarnings is the number of warnings that fit below the results.
const MaxWarnings = 3

// HasWarningsInReport reports whether the warnings of r are shown with its report, which scrolls. That is
// so if they are the limits of a verdict, and too many to fit below the results.
func HasWarningsInReport(r *result.Result) bool {
	switch r.Stmt.(type) {
	case lang.Compare, lang.Explore:
		return len(r.Warnings) > MaxWarnings
	}
	return false
}
