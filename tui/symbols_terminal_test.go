//go:build unix

package tui

import (
	"bytes"
	"os/exec"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

func TestDashboardMeasuresASymbol(t *testing.T) {
	t.Parallel()
	s := startOnPty(t, nil).TypedAt("kv> ", "DASHBOARD").Expect("·" + ansi.RequestCursorPositionReport)
	s.Expect("▷ interactive").Typed("\x1b[1;3R").Shows(") interactive").Typed("q")
	s.TypedAt("kv> ", "DASHBOARD").Shows(") interactive").Typed("q").TypedAt("kv> ", "QUIT").Ends(0)
	if n := bytes.Count(s.Wrote(), []byte(ansi.RequestCursorPositionReport)); n != 1 {
		t.Errorf("the terminal is asked %d times", n)
	}
}

func TestEnvironmentChoosesTheSymbols(t *testing.T) {
	t.Parallel()
	for variable, header := range map[string]string{
		"CONCLAVE_ASCII=1": ") interactive", "RUNEWIDTH_EASTASIAN=1": ") interactive", "CONCLAVE_ASCII=0": "▷ interactive",
	} {
		s := startOnPty(t, func(c *exec.Cmd) { c.Env = append(c.Env, variable) }, "dash")
		s.Expect(header).Typed("\x04").Ends(0)
		if bytes.Contains(s.Wrote(), []byte(ansi.RequestCursorPositionReport)) {
			t.Errorf("%s: the terminal is asked", variable)
		}
	}
}
