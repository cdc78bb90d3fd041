package repl

import (
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/ascii"
)

// withASCIISymbols returns r with ASCII characters in its pictures, and in those texts that have no stored value.
func withASCIISymbols(r *session.Result) *session.Result {
	replaced := *r
	switch st := r.Stmt.(type) {
	case lang.Say:
		// PLAY reports an assignment of a value as a SAY.
		if !isOfPlay(r) {
			st.Text = ascii.Replace(ascii.ExpandComparisons(st.Text))
			replaced.Stmt = st
		}
	case lang.HelpOn, lang.Lesson, lang.Schedule:
		replaced.Text = ascii.Replace(r.Text)
	}
	for _, picture := range r.Alternatives {
		replaced.Text = strings.ReplaceAll(replaced.Text, picture.Drawing, ascii.Replace(picture.Drawing))
	}
	return &replaced
}
