package repl

import (
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/draw/palette"
)

// No colour has enough contrast on both white and black for a text of many lines.
func TestNarrationHasTheDefaultForeground(t *testing.T) {
	for _, term := range []string{"xterm", "xterm-256color"} {
		var text Text
		environment := map[string]string{"TERM": term}
		text.Style.Palette = palette.For(func(name string) (string, bool) { return environment[name], true })
		got := string(text.Append(nil, &session.Result{Stmt: lang.Say{Text: "Bob pays."}, Status: session.OK}))
		if want := "  \x1b[1mBob pays.\x1b[m\n"; got != want {
			t.Errorf("%s: got %q, want %q", term, got, want)
		}
	}
}
