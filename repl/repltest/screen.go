//go:build unix

package repltest

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"charm.land/cvt"
	"github.com/charmbracelet/x/term"
	"github.com/creack/pty"
)

// Patience is the timeout for waiting on another process.
const Patience = time.Minute

// Screen runs the program on its own pty.
type Screen struct {
	Cmd *exec.Cmd // may be modified before Start

	t        testing.TB
	pty      *os.File // the test's end
	tty      *os.File // the program's end, kept open to read its termios settings
	original term.State

	chunks   chan []byte
	output   []byte        // everything that the program has written
	seen     int           // offset in output after the last match of Expect
	emulator *cvt.Emulator // has been given output[:emulated]
	emulated int
	exited   chan struct{}
	testDone chan struct{} // closed when the test ends
}

// NewScreen prepares the program to run on an 80 by 24 pty. Its environment consists only of env,
// BE_CONCLAVE, TERM and NO_COLOR.
func NewScreen(t testing.TB, env, args []string) *Screen {
	t.Helper()
	p, tty, err := pty.Open()
	if err != nil {
		t.Skip("cannot open a pty: ", err)
	}
	s := &Screen{t: t, pty: p, tty: tty, chunks: make(chan []byte, 64),
		exited: make(chan struct{}), testDone: make(chan struct{})}
	s.emulator = cvt.NewEmulator(80, 24)
	// The emulator's replies are dropped, so a test types those that it needs.
	go io.Copy(io.Discard, s.emulator)
	t.Cleanup(func() {
		close(s.testDone)
		_ = s.emulator.InputPipe().(io.Closer).Close()
		_ = tty.Close()
		_ = p.Close()
	})
	s.Resize(80, 24)
	s.original = s.modes()
	s.Cmd = exec.Command(os.Args[0], args...)
	s.Cmd.Env = append([]string{"BE_CONCLAVE=1", "TERM=xterm", "NO_COLOR=1"}, env...)
	s.Cmd.Stdin, s.Cmd.Stdout, s.Cmd.Stderr = tty, tty, tty
	s.Cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	return s
}

// Resize sets the terminal's size.
func (s *Screen) Resize(columns, rows uint16) {
	s.t.Helper()
	if err := pty.Setsize(s.pty, &pty.Winsize{Rows: rows, Cols: columns}); err != nil {
		s.t.Fatal(err)
	}
	if columns > 0 {
		s.emulator.Resize(int(columns), int(rows))
	}
}

// Start starts the program.
func (s *Screen) Start() *Screen {
	s.t.Helper()
	// The program would inherit an ignored SIGHUP, as under nohup. A signal that the test catches has its
	// default action in the program.
	if signal.Ignored(syscall.SIGHUP) {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	if err := s.Cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = s.Cmd.Process.Kill() })
	go func() {
		_ = s.Cmd.Wait()
		close(s.exited)
	}()
	go s.read()
	return s
}

func (s *Screen) read() {
	for {
		buf := make([]byte, 4096)
		n, err := s.pty.Read(buf)
		if err != nil {
			return
		}
		select {
		case s.chunks <- buf[:n]:
		case <-s.testDone:
			return
		}
	}
}

func (s *Screen) modes() term.State {
	s.t.Helper()
	m, err := term.GetState(s.tty.Fd())
	if err != nil {
		s.t.Fatal(err)
	}
	return *m
}

// Raw reports whether the terminal has stopped editing or echoing its lines.
func (s *Screen) Raw() bool { return s.modes().Lflag != s.original.Lflag }

// Wrote returns the output that Expect and Ends have collected so far.
func (s *Screen) Wrote() []byte { return s.output }

// Typed sends keys to the program. It may be called before Start.
func (s *Screen) Typed(keys string) *Screen {
	s.t.Helper()
	if _, err := s.pty.WriteString(keys); err != nil {
		s.t.Fatal(err)
	}
	return s
}

// Interject writes text, which has no newline, on the terminal as another process would, and waits for it.
func (s *Screen) Interject(text string) *Screen {
	s.t.Helper()
	if _, err := s.tty.WriteString(text); err != nil {
		s.t.Fatal(err)
	}
	return s.Expect(text)
}

// TypedAt waits for prompt, then types line and Enter.
func (s *Screen) TypedAt(prompt, line string) *Screen {
	s.t.Helper()
	return s.Expect(prompt).Typed(line + "\r")
}

// Expect waits until text appears in the output after the previous match.
func (s *Screen) Expect(text string) *Screen {
	s.t.Helper()
	timeout := time.After(Patience)
	for {
		if i := bytes.Index(s.output[s.seen:], []byte(text)); i >= 0 {
			s.seen += i + len(text)
			return s
		}
		select {
		case b := <-s.chunks:
			s.output = append(s.output, b...)
		case <-timeout:
			s.t.Fatalf("timed out waiting for %q; output since the last match: %q", text, s.output[s.seen:])
		}
	}
}

// Shows waits until a terminal would show text. Expect cannot find all text of the dashboard, which writes only
// the cells that change. A later Expect looks at the output that follows.
func (s *Screen) Shows(text string) *Screen {
	s.t.Helper()
	return s.Await(strconv.Quote(text), func(screen string) bool { return strings.Contains(screen, text) })
}

// Await is like Shows, but waits until the screen's text meets a condition, which description names.
func (s *Screen) Await(description string, condition func(screen string) bool) *Screen {
	s.t.Helper()
	timeout := time.After(Patience)
	for !condition(s.Text()) {
		select {
		case b := <-s.chunks:
			s.output = append(s.output, b...)
		case <-timeout:
			s.t.Fatalf("timed out waiting for %s; screen:\n%s", description, s.Text())
		}
	}
	s.seen = len(s.output)
	return s
}

// Text returns what a terminal shows after the output that has been collected so far.
func (s *Screen) Text() string {
	_, _ = s.emulator.Write(s.output[s.emulated:])
	s.emulated = len(s.output)
	return s.emulator.String()
}

// Signal sends the program a signal.
func (s *Screen) Signal(sig syscall.Signal) *Screen {
	s.t.Helper()
	if err := s.Cmd.Process.Signal(sig); err != nil {
		s.t.Fatal(err)
	}
	return s
}

// The sequences that enter and leave the alternate screen, and show and hide the cursor.
const (
	AltOn, AltOff       = "\x1b[?1049h", "\x1b[?1049l"
	cursorOn, cursorOff = "\x1b[?25h", "\x1b[?25l"
)

// keyboardProtocolOn matches the requests for the Kitty keyboard protocol and for xterm's modifyOtherKeys.
var keyboardProtocolOn = regexp.MustCompile(`\x1b\[([>=][0-9;]+u|>4;[12]m)`)

// endMarker is written to the terminal after the program exits, to mark the end of its output.
const endMarker = "<end of the output>"

// ShellCode returns the exit status as a shell reports it.
func ShellCode(state *os.ProcessState) int {
	if w := state.Sys().(syscall.WaitStatus); w.Signaled() {
		return 128 + int(w.Signal())
	}
	return state.ExitCode()
}

// Ends waits for the program to exit, and requires the given exit code and a restored terminal.
func (s *Screen) Ends(code int) *Screen {
	s.t.Helper()
	timeout := time.After(Patience)
	end := -1 // the marker may be followed by the echo of late keys
	for done := s.exited; end < 0; end = bytes.Index(s.output, []byte(endMarker)) {
		select {
		case b := <-s.chunks:
			s.output = append(s.output, b...)
		case <-done:
			done = nil
			if _, err := s.tty.WriteString(endMarker); err != nil {
				s.t.Fatal(err)
			}
		case <-timeout:
			s.t.Fatalf("the program did not exit; output since the last match: %q", s.output[s.seen:])
		}
	}
	s.output = s.output[:end]
	if got := ShellCode(s.Cmd.ProcessState); got != code {
		s.t.Fatalf("exit code %d, want %d; output:\n%q", got, code, s.output)
	}
	s.checkRestored()
	return s
}

// checkRestored requires that the terminal is in its original state.
func (s *Screen) checkRestored() {
	s.t.Helper()
	if now := s.modes(); now != s.original {
		s.t.Errorf("terminal settings are %+v, want %+v", now, s.original)
	}
	last := func(what string) int { return bytes.LastIndex(s.output, []byte(what)) }
	if last(AltOff) < last(AltOn) {
		s.t.Error("the alternate screen is still active")
	}
	if last(cursorOn) < last(cursorOff) {
		s.t.Error("the cursor is hidden")
	}
	if keyboardProtocolOn.Match(s.output) {
		s.t.Error("a keyboard protocol was turned on, in which the prompt cannot read keys")
	}
}
