//go:build unix

package terminal

import (
	"io"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// modes switches a terminal between termios settings. The original settings are not restored
// between lines: typeahead would be echoed into the results, and a typed-ahead Ctrl-D would be
// lost.
type modes struct {
	f     *os.File
	plain bool // the terminal stays in canonical mode, except for a full-screen program

	suspended atomic.Bool // suspend stopped the process

	mu    sync.Mutex
	saved unix.Termios // the original settings
	mode  mode
}

func openModes(f, _ *os.File, plain bool) (*modes, error) {
	ms := &modes{f: f, plain: plain}
	saved, err := unix.IoctlGetTermios(int(f.Fd()), ioctlGet)
	if err != nil {
		return nil, err
	}
	ms.saved = *saved
	return ms, nil
}

func (ms *modes) set(m mode) {
	ms.mu.Lock()
	defer ms.mu.Unlock()
	if ms.mode == m {
		return
	}
	ms.apply(m)
}

func (ms *modes) current() mode {
	ms.mu.Lock()
	defer ms.mu.Unlock()
	return ms.mode
}

// apply switches to mode m without discarding pending input (TCSETS, not TCSETSF).
func (ms *modes) apply(m mode) {
	if ms.plain && m == modeOriginal && ms.mode == modeOriginal {
		return
	}
	if m.isCanonical() != ms.mode.isCanonical() {
		ms.setBracketedPaste(!m.isCanonical())
	}
	ms.mode = m
	attr := ms.saved
	if m == modeLine {
		attr.Cc[unix.VINTR] = disabledKey
		attr.Cc[unix.VEOL] = ctrlC
	}
	if !m.isCanonical() {
		attr.Iflag &^= unix.IGNBRK | unix.BRKINT | unix.PARMRK | unix.ISTRIP | unix.INLCR |
			unix.IGNCR | unix.ICRNL | unix.IXON
		attr.Lflag &^= unix.ECHO | unix.ECHONL | unix.ICANON | unix.IEXTEN
		attr.Cflag = attr.Cflag&^(unix.CSIZE|unix.PARENB) | unix.CS8
		attr.Cc[unix.VMIN], attr.Cc[unix.VTIME] = 1, 0
		// Bubble Tea's renderer assumes that a newline also returns the carriage, even after `stty raw`.
		attr.Oflag |= unix.OPOST | unix.ONLCR
	}
	if m == modeRunning {
		// Ctrl-Z would stop the process without restoring the terminal.
		attr.Cc[unix.VSUSP] = disabledKey
	}
	if m == modeEdit {
		attr.Lflag &^= unix.ISIG
	}
	// This fails only if the terminal is gone.
	_ = unix.IoctlSetTermios(int(ms.f.Fd()), ioctlSet, &attr)
}

// pending returns the number of unread bytes in the terminal's input queue.
func (ms *modes) pending() int {
	n, err := unix.IoctlGetInt(int(ms.f.Fd()), ioctlPending)
	if err != nil {
		return 0
	}
	return n
}

func (ms *modes) input() io.Reader          { return ms.f }
func (ms *modes) setBracketedPaste(on bool) { writeBracketedPaste(ms.f, on) }

// suspend implements Ctrl-Z. It restores the terminal, stops the process, and returns once the
// shell has resumed it.
func (ms *modes) suspend() {
	ms.mu.Lock()
	defer ms.mu.Unlock()
	previous := ms.mode
	ms.apply(modeOriginal)
	resumed := make(chan os.Signal, 1)
	signal.Notify(resumed, syscall.SIGCONT)
	defer signal.Stop(resumed)
	ms.suspended.Store(true)
	// Stop the whole process group: under `go run`, the shell waits for the go command.
	_ = syscall.Kill(0, syscall.SIGTSTP)
	select {
	case <-resumed:
	case <-time.After(200 * time.Millisecond):
		ms.suspended.Store(false) // there is no job control, so the signal was ignored
	}
	ms.apply(previous)
}

// watch calls redraw after a resize, and after the process resumes from a stop that suspend did not
// cause. It sets the mode again first, because the shell has changed it in the meantime.
func (ms *modes) watch(redraw func(resized bool)) {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, syscall.SIGCONT, syscall.SIGWINCH)
	go func() {
		for s := range signals {
			if s == syscall.SIGCONT && ms.suspended.Swap(false) {
				continue // suspend restores the mode itself
			}
			ms.mu.Lock()
			ms.apply(ms.mode)
			ms.mu.Unlock()
			redraw(s == syscall.SIGWINCH)
		}
	}()
}
