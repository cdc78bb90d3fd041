//go:build unix

package repltest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Tmux runs a command in a private tmux server.
type Tmux struct {
	t       testing.TB
	socket  string
	changed chan struct{} // signalled when the screen may have changed
}

// NewTmux starts command in a terminal of the given size, with env added to its environment. It
// skips the test if tmux is not installed.
func NewTmux(t testing.TB, columns, rows int, env []string, command ...string) *Tmux {
	t.Helper()
	if _, err := exec.LookPath("tmux"); err != nil {
		t.Skip("tmux is not installed")
	}
	dir, err := os.MkdirTemp("", "tmux") // t.TempDir can be too long for the path of a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	x := &Tmux{t: t, socket: filepath.Join(dir, "tmux"), changed: make(chan struct{}, 1)}
	fifo := filepath.Join(dir, "moved")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = exec.Command("tmux", "-S", x.socket, "kill-server").Run() })
	args := []string{"-u", "-f", "/dev/null", "new-session", "-d",
		"-x", fmt.Sprint(columns), "-y", fmt.Sprint(rows), "env", "-u", "NO_COLOR"}
	x.tmux(append(append(args, env...), command...)...)
	x.tmux("pipe-pane", "cat > '"+strings.ReplaceAll(fifo, "'", `'\''`)+"'")
	go x.listen(fifo)
	return x
}

// listen calls notify whenever the command writes output.
func (x *Tmux) listen(fifo string) {
	f, err := os.Open(fifo)
	if err != nil {
		return
	}
	defer f.Close()
	for buf := make([]byte, 4096); ; {
		if n, err := f.Read(buf); n == 0 || err != nil {
			return
		}
		x.notify()
	}
}

// notify wakes Await.
func (x *Tmux) notify() {
	select {
	case x.changed <- struct{}{}:
	default:
	}
}

func (x *Tmux) tmux(args ...string) string {
	x.t.Helper()
	out, err := exec.Command("tmux", append([]string{"-S", x.socket}, args...)...).CombinedOutput()
	if err != nil {
		x.t.Fatalf("tmux %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// Type types text, key by key.
func (x *Tmux) Type(text string) {
	x.t.Helper()
	x.tmux("send-keys", "-l", "--", text)
}

// Key presses a key given by its tmux name, such as Enter, Escape or C-c.
func (x *Tmux) Key(name string) {
	x.t.Helper()
	x.tmux("send-keys", name)
}

// Resize sets the terminal's size.
func (x *Tmux) Resize(columns, rows int) {
	x.t.Helper()
	x.tmux("resize-window", "-x", fmt.Sprint(columns), "-y", fmt.Sprint(rows))
	x.notify()
}

// Screen returns the text on the screen.
func (x *Tmux) Screen() string {
	x.t.Helper()
	return x.tmux("capture-pane", "-p")
}

// Await waits up to limit for the screen to match pattern. It returns the screen and whether it
// matched.
func (x *Tmux) Await(pattern *regexp.Regexp, limit time.Duration) (screen string, matched bool) {
	x.t.Helper()
	for timeout := time.After(limit); ; {
		if screen = x.Screen(); pattern.MatchString(screen) {
			return screen, true
		}
		select {
		case <-x.changed:
		case <-timeout:
			return screen, false
		}
	}
}

// Shows waits until the screen contains text, and returns the screen. The rows below the text may
// still be those of the previous frame.
func (x *Tmux) Shows(text string) string {
	x.t.Helper()
	screen, matched := x.Await(regexp.MustCompile(regexp.QuoteMeta(text)), Patience)
	if !matched {
		x.t.Fatalf("timed out waiting for %q; screen:\n%s", text, screen)
	}
	return screen
}
