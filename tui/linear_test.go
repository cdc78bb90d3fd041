//go:build unix

package tui

import (
	"bytes"
	"testing"

	"conclave/repl/repltest"
	"conclave/util/text/linear"
)

// TestPromptForAScreenReader checks that the prompt sends no control sequence, and that the dashboard still gets
// single keys.
func TestPromptForAScreenReader(t *testing.T) {
	t.Parallel()
	s := repltest.NewScreen(t, []string{"CONCLAVE_HISTORY=", linear.Variable + "=1"}, nil).Start()
	s.Expect("kv> ").Typed("PUT a").Expect("PUT a").Typed(" 1\r").Expect("committed")
	s.TypedAt("kv> ", "PAUSE").Expect("press Enter").Typed("GET a\r").Expect("GET a\r\n1\r\n")
	s.Expect("press Enter").Typed("\r")
	s.TypedAt("kv> ", "SCAN").Expect("key a; value 1.").Expect("kv> ")
	if bytes.Contains(s.Wrote(), []byte("\x1b")) || s.Raw() {
		t.Errorf("the prompt edits its line: %q", s.Wrote())
	}
	if bytes.Contains(s.Wrote(), []byte("DASHBOARD")) {
		t.Errorf("the banner recommends a picture: %q", s.Wrote())
	}
	s.Typed("DASHBOARD\r").Expect(repltest.AltOn).Expect("interactive")
	if !s.Raw() {
		t.Error("the dashboard gets only whole lines")
	}
	s.Typed("q").Expect(repltest.AltOff).Expect("kv> ")
	if s.Raw() {
		t.Error("the terminal no longer edits the line")
	}
	s.Typed("GET a\r").Expect("\r\n1\r\n").Typed("\x04").Ends(0)
}

func TestDashNamesTheLessonsForAScreenReader(t *testing.T) {
	t.Parallel()
	s := repltest.NewScreen(t, []string{"CONCLAVE_HISTORY=", linear.Variable + "=1"}, []string{"dash", "transfer"})
	s.Start().Expect("conclave lesson").Expect(repltest.AltOn).Expect("step 0 of").Typed("q").Ends(0)
}
