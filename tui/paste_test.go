package tui

import (
	"strings"
	"testing"
)

func TestPastedTabStaysInString(t *testing.T) {
	t.Parallel()
	for name, keys := range map[string][]string{"prompt": nil, "single keys": {"esc"}, "command line": {"esc", ":"}} {
		for _, text := range []string{"SELECT\tascii('\t') + 1000; GET a\n", "GET a\n\tSELECT ascii('\t') + 1000; GET a"} {
			s := newHarness(t, "", 80, 24).press(keys...)
			s.paste(text)
			s.press("enter")
			if view := s.m.View().Content; !strings.Contains(view, "1009") {
				t.Errorf("%s, %q:\n%s", name, text, view)
			}
		}
	}
}

func TestPastedTabEndsWord(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("PUT\ta\tb")
	s.ctrl('w')
	if got := s.m.ui.Command.Text; got != "PUT\ta\t" {
		t.Errorf("line = %q", got)
	}
}
