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

func TestScreenIsRepaintedAfterOutputOfAnotherProcess(t *testing.T) {
	t.Parallel()
	// This output scrolls the screen, and leaves text in cells that the dashboard has blank.
	otherOutput := ansi.CursorPosition(1, 24) + strings.Repeat("#", 200)
	for _, test := range []struct {
		args []string
		// before and after are in the header before and after the keys.
		before, keys, after string
	}{
		{[]string{"dash", "hello", "--step", "5"}, "step 5 of", "  ", "step 7 of"},
		{[]string{"dash"}, "interactive", " ", "interactive"},
		{[]string{"dash"}, "interactive", "\r", "interactive"},
		{[]string{"dash"}, "interactive", "PUT bob 1\r", "interactive"},
	} {
		s := startOnPty(t, nil, test.args...).Shows(test.before)
		s.Interject(otherOutput).Typed(test.keys).Await("a repaint", func(screen string) bool {
			header, _, _ := strings.Cut(screen, "\n")
			return strings.Contains(header, test.after) && !strings.Contains(screen, "#")
		})
		if bytes.Contains(s.Wrote(), []byte(ansi.EraseEntireScreen)) {
			t.Errorf("%q: the screen is erased, which flickers", test.keys)
		}
	}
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
	// The renderer moves by newlines between the changed cells of a frame, so the screen must change without a repaint.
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
