//go:build unix

package tui

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"conclave/repl/repltest"
)

// startOnPty starts the program on a pty. change, if not nil, may modify the command first.
func startOnPty(t *testing.T, change func(*exec.Cmd), args ...string) *repltest.Screen {
	t.Helper()
	s := repltest.NewScreen(t, []string{"CONCLAVE_HISTORY="}, args)
	if change != nil {
		change(s.Cmd)
	}
	return s.Start()
}

func TestDashOnTerminal(t *testing.T) {
	s := startOnPty(t, nil, "dash", "transfer")
	s.Expect(repltest.AltOn).Expect("step 0 of").Typed(" ")
	s.Typed("n").Shows("bob").Typed(":GET bob\r").Shows("10").Typed("q").Ends(0)
}

func TestTerminalWithoutASizeIs80x24(t *testing.T) {
	t.Parallel()
	s := repltest.NewScreen(t, []string{"CONCLAVE_HISTORY="}, []string{"dash"})
	s.Resize(0, 0)
	s.Start().Shows("interactive").Typed("GET a long line").Shows("kv> GET a long line▏")
	s.Typed("\x15").Shows("kv> ▏")
	if lastRow := strings.Split(s.Text(), "\n")[23]; lastRow != " kv> ▏" {
		t.Errorf("the last row is %q", lastRow)
	}
	s.Typed("\x04").Ends(0)
}

func TestFlagsReachTheDashboardAndAFailureTheExitCode(t *testing.T) {
	t.Parallel()
	const mouseOn = "\x1b[?1002h"
	script := fileWith(t, "PAUSE\nGET a => 1\n").Name()
	s := startOnPty(t, nil, "dash", "--mouse", "--play", "--step", "1", "--theme", "plain", script)
	s.Expect(mouseOn).Shows("step 1 of 2").Typed(" ").Shows("the script failed")
	s.Typed("q").Expect(repltest.AltOff).Expect("file:2: EXPECTATION").Ends(1)
}

func TestTerminalRestoredOnSIGTERM(t *testing.T) {
	s := startOnPty(t, nil, "dash")
	s.Expect("interactive")
	s.Signal(syscall.SIGTERM).Ends(128 + int(syscall.SIGTERM))
}

func TestTerminalRestoredOnPanic(t *testing.T) {
	for _, keys := range []string{":PUT\t", ":SOURCE f.kv\r"} {
		s := startOnPty(t, func(c *exec.Cmd) { c.Env = append(c.Env, "BE_CONCLAVE=panic") })
		s.Expect("interactive").Typed(keys).Ends(7)
	}
}

func TestDashWithoutTerminal(t *testing.T) {
	var out, errors bytes.Buffer
	s := startOnPty(t, func(c *exec.Cmd) {
		c.Stdin, c.Stdout, c.Stderr = nil, &out, &errors
		c.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	}, "dash", "transfer")
	s.Ends(2)
	want := "conclave: the dashboard needs a terminal, but none was found\n"
	if out.Len() > 0 || errors.String() != want {
		t.Errorf("stdout = %q, stderr = %q", out.String(), errors.String())
	}
}

func TestPipedScriptTakesKeysFromTerminal(t *testing.T) {
	pipe := func(script string) *repltest.Screen {
		return startOnPty(t, func(c *exec.Cmd) {
			c.Stdin = strings.NewReader(script)
			c.SysProcAttr.Ctty = 1
		}, "dash")
	}
	pipe("PUT bob 1\n").Expect("step 0 of 1").Typed(" ").Shows("committed @2").Typed("q").Ends(0)
	pipe("").Expect("interactive").Typed("\x04").Ends(0)
	pipe("PUT bob\n").Expect("stdin:1:").Ends(exitUsage)
}

func TestNoTerminalQueries(t *testing.T) {
	s := startOnPty(t, nil, "--version").Ends(0)
	if bytes.ContainsRune(s.Wrote(), '\x1b') {
		t.Errorf("output = %q", s.Wrote())
	}
	s = startOnPty(t, nil, "dash").Expect("interactive").Typed("\x04").Ends(0)
	// The dashboard's own query, for the width of a symbol, comes once.
	others := bytes.Replace(s.Wrote(), []byte("·\x1b[6n"), nil, 1)
	for _, query := range []string{"\x1b]1", "\x1b[6n", "\x1b[c", "\x1b[>", "\x1b[?u", "$p"} {
		if bytes.Contains(others, []byte(query)) {
			t.Errorf("the output contains the query %q", query)
		}
	}
}

func TestDefaultThemeFollowsBackground(t *testing.T) {
	for text, want := range map[string]string{
		"0;15": "light", "0;default;7": "light", "15;0": "dark",
		"7;8": "dark", "": "dark", "x": "dark",
	} {
		if got := defaultTheme(func(string) (string, bool) { return text, true }); got != want {
			t.Errorf("%q: %s", text, got)
		}
	}
}

// After each return, the prompt has its session, its open transaction and any keys typed ahead.
func TestDashboardAndBackTenTimes(t *testing.T) {
	t.Parallel()
	s := startOnPty(t, nil)
	s.Expect("kv> ").Typed("alice: BEGIN; PUT bob 3\rUSE alice\r").Expect("kv alice[T1*]> ")
	for range 10 {
		s.Typed("DASHBOARD\r").Expect(repltest.AltOn).Expect("interactive").Typed("q").
			Expect(repltest.AltOff)
		s.Expect("kv alice[T1*]> ")
	}
	s.Typed("DASHBOARD\rn?q:q\x7fGET bob\rqqINCR bob\r").Expect(repltest.AltOn).
		Expect(repltest.AltOff)
	s.Expect("4").Typed("COMMIT\r").Expect("committed @2").Typed("\x04").Ends(0)
}

func TestDashboardSharesStateWithPrompt(t *testing.T) {
	s := startOnPty(t, nil)
	s.Expect("kv> ").Typed("DASHBOARD\r").Expect("interactive")
	s.Typed(":alice: PUT bob 7\r").Shows("committed @2")
	s.Typed("3KK").Shows("n3 is down").Typed("q").Expect("kv(2/3)> ").Typed("GET bob\r").
		Expect("7")
	s.Typed("DASHBOARD\r").Expect("interactive").Typed(":QUIT\r").Shows("quit without saving?").Typed("y").Ends(0)
}

// nonKeyInput is terminal input other than keys: focus events, two mouse encodings, replies to
// other programs' queries, unknown sequences and a NUL byte.
const nonKeyInput = "\x1b[I\x1b[O\x1b[<0;5;5M\x1b[<0;5;5m\x1b[M !!" +
	"\x1b]11;rgb:ffff/ffff/ffff\x1b\\" +
	"\x1b]10;rgb:0/b/g\a\x1bP>|tmux 3.4\x1b\\\x1b[12;40R\x1b[?62;4c\x1b[99;99;99~\x1bOz\x00"

func TestDashboardSurvivesNonKeyInput(t *testing.T) {
	t.Parallel()
	s := startOnPty(t, nil, "dash").Expect("interactive")
	// This text appears only once on the screen.
	const notice = "in one phase"
	exercise := func() {
		s.Typed(nonKeyInput).Typed("\x1b[O").Typed("\x1b[I").Typed("PUT bob 7\r").Shows(notice)
		s.Resize(1, 1)
		s.Typed("\x1b[I")
		s.Resize(80, 24)
		// Wait for the redraw, because a screen that is too small ignores keys.
		s.Shows(notice)
		s.Typed(":SAY here\r").Shows("here").Typed("\x1b[200~GET bob\x1b[201~\x1b[O\r").Shows(" 7\n")
	}
	exercise()
	s.Typed("\x04").Shows("without saving?").Typed("y").Ends(0)
	s = startOnPty(t, nil).Expect("kv> ").Typed("DASHBOARD\r").Expect("interactive")
	exercise()
	s.Typed("\x04GET bob\r").Expect("kv> ").Expect("7").Typed("\x04").Ends(0)
}

// Ctrl-Z returns the terminal to the shell, and fg restores the screen.
func TestSuspendAndResume(t *testing.T) {
	s := startOnPty(t, func(c *exec.Cmd) {
		bash, err := exec.LookPath("bash")
		if err != nil {
			t.Skip("bash is not installed")
		}
		c.Path, c.Args = bash, []string{"bash", "--norc", "--noediting", "-i"}
		c.Env = append(c.Env, "PS1=$ ")
	})
	s.Expect("$ ").Typed("'" + os.Args[0] + "'\n").Expect("kv> ").Typed("PAUS\x1a")
	back := func(to string) { s.Expect("Stopped").Expect("$ ").Typed("fg\n").Expect(to) }
	back("kv> PAUS")
	s.Typed("E\r").Expect("press space").Typed("\x1a")
	back("press space")
	s.Typed(" ").Expect("kv> ").Typed("DASHBOARD\r").Expect("interactive").Typed("\x1a").
		Expect(repltest.AltOff)
	back(repltest.AltOn)
	s.Expect("interactive").Typed("q").Expect("kv> ").Typed("\x04").Expect("$ ").Typed("exit\n").
		Ends(0)
}

// After a stop that the program could not see coming, the shell may have drawn on the screen and changed its modes.
func TestScreenIsSetUpAgainAfterAStop(t *testing.T) {
	t.Parallel()
	s := startOnPty(t, nil, "dash", "--mouse").Shows("interactive").Signal(syscall.SIGCONT)
	s.Expect(repltest.AltOn).Expect(ansi.SetModeBracketedPaste).Expect(ansi.SetModeMouseButtonEvent)
	s.Expect("interactive").Typed("\x04").Ends(0)
}

// The terminal answers at once, after the dashboard has closed, or never.
func TestKeysAfterQuittingReachThePrompt(t *testing.T) {
	t.Parallel()
	const replies = "\x1b[1;2R" + whiteReply
	for _, keys := range []string{replies + "qPUT a 1\r", "qPUT " + replies + "a 1\r", "qPUT a 1\r"} {
		s := startOnPty(t, withColour).TypedAt("kv> ", "DASHBOARD").Expect(backgroundRequest).Typed(keys)
		s.Expect(repltest.AltOff).Shows("committed @2").Shows("kv> PUT a 1\n")
		s.Signal(syscall.SIGTERM).Ends(128 + int(syscall.SIGTERM))
	}
}

func TestTerminalRestoredOnSIGTERMFromPrompt(t *testing.T) {
	t.Parallel()
	s := startOnPty(t, nil)
	s.Expect("kv> ").Typed("DASHBOARD\r").Expect("interactive")
	s.Signal(syscall.SIGTERM).Ends(128 + int(syscall.SIGTERM))
}

func TestDashboardStatementWithoutTerminal(t *testing.T) {
	var out bytes.Buffer
	s := startOnPty(t, func(c *exec.Cmd) {
		c.Stdin, c.Stdout, c.SysProcAttr.Ctty = nil, &out, 2
	}, "-e", "DASHBOARD => ERROR IO")
	s.Ends(0)
	if !strings.Contains(out.String(), "DASHBOARD needs a terminal") {
		t.Errorf("output = %q", out.String())
	}
}

// TestInTmux runs the dashboard in a real terminal emulator.
func TestInTmux(t *testing.T) {
	t.Parallel()
	x := repltest.NewTmux(t, 80, 24, []string{"BE_CONCLAVE=1", "CONCLAVE_HISTORY="},
		"sh", "-c", `"$0" dash in-doubt; echo exit code $?; exec cat`, os.Args[0])
	x.Shows("in-doubt.kv  step 0 of")
	x.Type("  ")
	x.Shows("bob=10 committed @2")
	x.Type(":KILL n2")
	x.Key("Enter")
	x.Shows("n2 is down: killed")
	x.Resize(120, 40)
	x.Shows("keys before j")
	// A frame that is too tall loses its first row.
	x.Shows("in-doubt.kv")
	x.Resize(40, 10)
	x.Shows("60 columns")
	x.Resize(80, 24)
	x.Shows("n2 is down: killed")
	x.Type("B")
	x.Shows("keys j–r ──── up")
	// The input line is drawn after the results.
	x.Type(":# end of the frame")
	screen := x.Shows("# end of the frame")
	if strings.Contains(screen, "n2 is down") {
		t.Errorf("B did not undo KILL:\n%s", screen)
	}
	x.Key("Enter")
	x.Type("q")
	x.Shows("exit code 0")
}
