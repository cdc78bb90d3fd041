//go:build unix

package tui

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"conclave/repl/repltest"
	"conclave/tui/internal/style"
)

func TestCtrlLRemovesOutputOfAnotherProcess(t *testing.T) {
	t.Parallel()
	// This output scrolls the screen, and leaves text in cells that the dashboard has blank.
	otherOutput := ansi.CursorPosition(1, 24) + strings.Repeat("#", 200)
	for header, args := range map[string][]string{"step 5 of": {"dash", "hello", "--step", "5"}, "interactive": {"dash"}} {
		s := startOnPty(t, nil, args...).Shows(header)
		s.Interject(otherOutput).Typed("\x0c").Await("a redraw", func(screen string) bool {
			firstRow, _, _ := strings.Cut(screen, "\n")
			return strings.Contains(firstRow, header) && !strings.Contains(screen, "#")
		})
	}
}

func TestStepWritesOnlyChangedRows(t *testing.T) {
	t.Parallel()
	s := startOnPty(t, nil, "dash", "hello", "--step", "5").Shows("q quit")
	before := len(s.Wrote())
	s.Typed(" ").Shows("step 6 of").Typed("q").Ends(0)
	if output := s.Wrote()[before:]; bytes.Contains(output, []byte("conclave  ")) {
		t.Errorf("the header is written again: %q", output)
	}
}

func TestKeysWorkInAWindowThatIsTooWideForBubbleTea(t *testing.T) {
	t.Parallel()
	s := repltest.NewScreen(t, []string{"CONCLAVE_HISTORY="}, []string{"dash"})
	s.Resize(maxWindowSide+1, 24)
	s.Start().Typed("GET a").Shows("kv> GET a").Typed("\x03\x04").Ends(0)
}

func TestTypedKeysCostFewBytes(t *testing.T) {
	t.Parallel()
	s := startOnPty(t, nil, "dash").Shows("interactive").Typed("SAY a").Shows("kv> SAY a▏")
	before := len(s.Wrote())
	s.Typed(" ").Shows("kv> SAY a ▏").Typed("b").Shows("kv> SAY a b▏").Typed("c").Shows("kv> SAY a bc▏")
	if output := s.Wrote()[before:]; len(output) > 150 {
		t.Errorf("three keys cost %d bytes: %q", len(output), output)
	}
}

func TestScreenIsTheSameWithoutNewlineTranslation(t *testing.T) {
	t.Parallel()
	// The renderer moves by newlines between the changed cells of a frame, so the screen must change.
	openAndCloseHelp := func(settings string) *repltest.Screen {
		s := startOnPty(t, func(c *exec.Cmd) {
			c.Path = "/bin/sh"
			c.Args = append([]string{"sh", "-c", "stty " + settings + `; exec "$@"`, "sh"}, c.Args...)
		}, "dash", "hello", "--step", "5")
		return s.Shows("q quit").Typed("?").Shows("esc").Typed("?").Shows("step 5 of").Typed(":x").Shows("x▏")
	}
	// The rest of the last row may not have arrived.
	want, _, _ := strings.Cut(openAndCloseHelp("onlcr").Text(), "x▏")
	for _, settings := range []string{"-onlcr", "-opost", "raw"} {
		if got := openAndCloseHelp(settings).Text(); !strings.HasPrefix(got, want) {
			t.Errorf("after stty %s, the screen is\n%s\nwant\n%s", settings, got, want)
		}
	}
}

func TestStepFlagNeverShowsTheTitlePage(t *testing.T) {
	t.Parallel()
	// The first script reaches its step within firstFrameDelay, and the second does not.
	slow := fileWith(t, strings.Repeat("INCR a; INCR z\n", 1000)).Name()
	for script, step := range map[string]string{"two-phase": "9", slow: "1000"} {
		s := startOnPty(t, nil, "dash", script, "--step", step).Shows("step " + step + " of")
		if bytes.Contains(s.Wrote(), []byte("step 0 of")) {
			t.Errorf("%s: step 0 was drawn", script)
		}
	}
}

func TestFirstFrameHasTheThemeOfAQuickReply(t *testing.T) {
	t.Parallel()
	darkBorder := style.New("dark", style.Many).Open(style.Line)
	lightBorder := style.New("light", style.Many).Open(style.Line)
	// On a busy machine the reply may be late, and the program then rightly draws without it.
	const maxAttempts = 10
	for range maxAttempts {
		s := startOnPty(t, withColour, "dash").Expect(backgroundRequest)
		// The renderer has started, but has yet to draw anything visible.
		s.Expect(repltest.AltOn).Typed(whiteReply).Expect(lightBorder).Typed("\x04").Ends(0)
		if !bytes.Contains(s.Wrote(), []byte(darkBorder)) {
			return
		}
	}
	t.Error("the first frame was dark in each attempt")
}
