//go:build unix

package tui

import (
	"bytes"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"conclave/repl/repltest"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/picture"
	"conclave/tui/internal/style"
)

const (
	backgroundRequest = "\x1b]11;?\a\x1b[c"
	whiteReply        = "\x1b]11;rgb:ffff/ffff/ffff\x1b\\\x1b[?62;4c"
)

func withColour(c *exec.Cmd) { c.Env = append(c.Env, "NO_COLOR=", "TERM=xterm-256color") }

func TestDashboardStartsBeforeTheTerminalAnswers(t *testing.T) {
	t.Parallel()
	lightBorder := style.New("light", style.Many).Open(style.Line)
	s := startOnPty(t, withColour, "dash").Expect(backgroundRequest).Expect("interactive")
	s.Typed(whiteReply).Expect(lightBorder).Typed("\x04").Ends(0)

	s = startOnPty(t, withColour).TypedAt("kv> ", "DASHBOARD").Expect(backgroundRequest)
	s.Typed(whiteReply).Expect(lightBorder).Typed("q").TypedAt("kv> ", "DASHBOARD")
	s.Expect(backgroundRequest).Typed("q").Expect(repltest.AltOff).Expect("kv> ")
	s.Typed("PU" + whiteReply + "T a 1\r").Expect("committed").Typed("\x04").Ends(0)
}

func TestThemeFlagSendsNoQuery(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"dark", "light", "plain"} {
		s := startOnPty(t, withColour, "dash", "--theme", name)
		s.Expect("interactive").Typed("\x04").Ends(0)
		if bytes.Contains(s.Wrote(), []byte(backgroundRequest)) {
			t.Errorf("%s: the terminal was asked for its background", name)
		}
	}
}

func TestDashboardWithoutColourKeepsAttributes(t *testing.T) {
	t.Parallel()
	attribute := regexp.MustCompile("\x1b\\[([1-9][0-9;]*)m")
	for _, test := range []struct {
		env  func(*exec.Cmd)
		args []string
		want string
	}{
		// The pty has NO_COLOR.
		{nil, []string{"dash"}, "1 2 7"},
		{withColour, []string{"dash", "--theme", "plain"}, "1 2 7"},
		{withColour, []string{"dash", "--color", "never"}, ""},
	} {
		s := startOnPty(t, test.env, test.args...).Expect("interactive")
		s.Typed("PUT a 1\r").Shows("committed @2").Signal(syscall.SIGTERM).Ends(128 + int(syscall.SIGTERM))
		used := map[string]bool{}
		for _, m := range attribute.FindAllSubmatch(s.Wrote(), -1) {
			for parameter := range strings.SplitSeq(string(m[1]), ";") {
				used[parameter] = true
			}
		}
		// These end the attributes.
		delete(used, "22")
		delete(used, "27")
		got := strings.Join(slices.Sorted(maps.Keys(used)), " ")
		checkRule(t, strings.Join(test.args, " "), got, test.want)
	}
}

// Bubble Tea must neither convert the theme's colours nor add its own.
func TestDashboardWritesTheColoursOfItsDepth(t *testing.T) {
	t.Parallel()
	for variable, want := range map[string]string{
		"TERM=xterm": "", "TERM=xterm-256color": "38;5;", "COLORTERM=truecolor": "38;2;",
	} {
		s := startOnPty(t, func(c *exec.Cmd) { c.Env = append(c.Env, "NO_COLOR=", variable) }, "dash", "--theme", "dark")
		s.Shows("interactive").Typed("\x04").Ends(0)
		for _, form := range []string{"38;5;", "38;2;"} {
			checkRule(t, variable+" has "+form, bytes.Contains(s.Wrote(), []byte(form)), form == want)
		}
	}
}

func TestLargeThemeFollowsBackground(t *testing.T) {
	t.Parallel()
	light := style.New("light", style.Many)
	s := startOnPty(t, withColour, "dash", "--theme", "large").Expect(backgroundRequest)
	s.Expect("interactive").Typed(whiteReply).Expect(light.Open(style.Line)).Typed("\x04").Ends(0)

	onWhite := func(c *exec.Cmd) {
		withColour(c)
		c.Env = append(c.Env, "COLORFGBG=0;15")
	}
	s = startOnPty(t, onWhite, "dash", "--theme", "large")
	s.Expect(light.Open(style.Line)).Typed("\x04").Ends(0)

	m := newHarness(t, "transfer", 80, 24).m
	m.chooseTheme("large")
	m.Update(backgroundMsg{isLight: true})
	if !m.styles.Large || !m.styles.LookOf(style.Text).Bold {
		t.Error("the theme is no longer large")
	}
	if svg := picture.SVG(canvas.New(1, 1), m.styles, ""); !strings.Contains(svg, light.Paper.Hex) {
		t.Errorf("the saved screen is not light:\n%s", svg)
	}
}

func TestLateAnswerAndThemeKey(t *testing.T) {
	s := newHarness(t, "transfer", 80, 24).press("t")
	s.m.Update(backgroundMsg{isLight: false})
	checkRule(t, "the theme that t has chosen", s.m.styles.Name, "light")

	s = newHarness(t, "transfer", 80, 24).press("g")
	s.m.Update(backgroundMsg{isLight: true})
	s.press("e", "t", "space", "b")
	checkRule(t, "the theme after the shortcuts are undone", s.m.styles.Name, "light")
}

func TestPromptAfterPaste(t *testing.T) {
	t.Parallel()
	s := startOnPty(t, nil).Expect("kv> ")
	s.Typed("\x1b[200~put a 1\n\x1b[201~").Expect("committed").Expect("kv> ")
	s.Typed("GET\x1b[15~").Expect("kv> GET").Typed(" a\x1b[1").Expect("kv> GET a").Typed("5~\r")
	s.Typed("\x1b[200~DASHBOARD\n\x1b[201~").Expect("interactive").Typed("q")
	s.Expect(repltest.AltOff).Expect("kv> ").Typed("\x04").Ends(0)
}
