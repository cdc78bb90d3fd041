package tui

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/screen"
)

func (s *harness) paste(text string) *harness {
	s.send(tea.PasteMsg{Content: text})
	return s
}

func TestEditEmojiOnCommandLine(t *testing.T) {
	s := newHarness(t, "", 80, 24).press(":PUT bob 👍🏽🇩🇪é", "left", "backspace").paste("日本")
	if got := s.m.ui.Command.Text; got != "PUT bob 👍🏽日本é" {
		t.Errorf("command line = %q", got)
	}
	s.shows("日本▏é").press("enter").shows("committed @2")
}

func TestOversizedPasteIsRejected(t *testing.T) {
	s := newHarness(t, "", 80, 24).press(":PUT a ").paste(strings.Repeat("x", maxLineLen))
	if got := s.m.ui.Command.Text; got != "PUT a " {
		t.Errorf("the command line has %d bytes", len(got))
	}
}

func TestEditFilter(t *testing.T) {
	s := newHarness(t, transferScript, 120, 40).press("g", "/", "sent", "home").paste("prepare.")
	s.shows("/ prepare.▏sent").hides("client.told")
}

func TestLongTableScrolls(t *testing.T) {
	s := newHarness(t, "HELP STATEMENTS\nSAY A caption.\n", 80, 24).press("space", "space")
	s.shows("─ HELP STATEMENTS ─", " below ", "A caption.").hides(" above ─")
	s.press("down").shows("↑ 1 above").press("end").shows(" above ─").hides(" below ")
	s.press("pgup").shows(" below ").hasRun(2).press("home").hides(" above ─", " above  ↓")
	s.press("esc").hides("─ HELP STATEMENTS ─")
}

func TestOverlayContentIsBounded(t *testing.T) {
	s := newHarness(t, "", 80, 24).press("esc")
	s.m.overlays.push(screen.Overlay{Kind: screen.Words, Text: make([]string, 100_000)})
	s.press("end").shows("… 90000 more lines")
}

func TestShiftTabStartsAtLastCandidate(t *testing.T) {
	s := newHarness(t, "", 80, 24).press(":RE", "tab", "shift+tab")
	if c := s.m.ui.Command; len(c.Candidates) < 2 || c.Text != c.Candidates[len(c.Candidates)-1] {
		t.Errorf("shift+tab chooses %q of %q", c.Text, c.Candidates)
	}
}

func TestLineThatIsTooLongRefusesPaste(t *testing.T) {
	s := newHarness(t, "", 80, 24).
		paste("PUT a 1\nPUT b " + strings.Repeat("x", maxLineLen) + "\nPUT c 3\n")
	s.shows("none of the paste was run", "line 2: the line is too long").hides("PUT a 1", "PUT c")
}

func TestOnlyAPressOfTheLeftButtonIsAClick(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.send(tea.MouseClickMsg{X: 40, Y: 3, Button: tea.MouseRight})
	s.send(tea.MouseReleaseMsg{X: 40, Y: 3, Button: tea.MouseLeft})
	s.hides("[n2]").send(tea.MouseClickMsg{X: 40, Y: 3, Button: tea.MouseLeft})
	s.shows("[n2]")
}
