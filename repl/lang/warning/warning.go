// Package warning has the rules by which a statement that succeeds gets a warning: when it has
// probably not done what its user meant.
//
//	kv> PUT cat, 7
//	ok            T1 committed @2 in one phase on n1
//	warning       the key is "cat,", because only white space separates words
//	fix           BACK; PUT cat 7
//
// A rule is a function of plain facts, which the parser and the sessions collect. It returns the zero
// Warning if it does not apply. A warning never changes a result or an exit code. As in go vet,
// precision comes first: a slip that looks like correct work gets no warning.
//
// The codes are part of --json, so a released one must not change. docs/reference/language.md lists them.
package warning

import (
	"fmt"
	"slices"

	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Warning says that a statement has probably not done what its user meant.
type Warning struct {
	Code    string // such as MISSING_WRITE
	Message string
	// Fix is a whole line that corrects the mistake if it is entered next, or "".
	Fix string

	// pending is the fix until the result is delivered. Only then is Fix set.
	pending *Fix
}

func newf(code, format string, args ...any) Warning {
	return Warning{Code: code, Message: fmt.Sprintf(format, args...)}
}

// Lines returns the lines with which a script reports w: one for the warning, and one for its fix if it has one.
// They are not escaped.
func (w Warning) Lines(file string, line int) []string {
	lines := []string{fmt.Sprintf("%s:%d: warning: %s", file, line, w.Message)}
	if w.Fix != "" {
		lines = append(lines, fmt.Sprintf("%s:%d: fix: %s", file, line, w.Fix))
	}
	return lines
}

// quote returns a key or a value as it must be typed.
func quote(s string) string {
	if kvtext.IsBare(s) {
		return s
	}
	return kvtext.Quoted(s)
}

// shorten cuts a statement, so that a message with it fits in a few rows.
func shorten(statement string) string {
	const maxWidth = 72
	words := keyfit.Of(slices.Collect(keyfit.LongWords(statement))...)
	return phrase.Cut(words.FitText(statement, maxWidth), maxWidth)
}
