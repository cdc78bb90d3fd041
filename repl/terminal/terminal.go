package terminal

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/charmbracelet/x/term"

	"conclave/util/text/linear"
)

// Terminal is an interactive terminal.
type Terminal struct {
	History  *History  // the lines that ReadLine can recall; the caller adds to it
	Complete Completer // called when Tab is pressed; may be nil

	*modes
	keys   *keyboard
	out    *os.File
	redraw atomic.Pointer[func(resized bool)] // redraws whatever is waiting for input
	editor editor

	// exitMu guards isExiting, which means that the mode may not change any more.
	exitMu    sync.Mutex
	isExiting bool
}

// Completer returns the completions for the text before the cursor. typed is the partial word being
// completed, words are its possible replacements, none wider than widest cells, and after is the
// text to append if there is exactly one.
type Completer func(before string, widest int) (typed string, words []string, after string)

// Open returns a Terminal without changing its mode. Nothing else may read from in afterwards.
func Open(in, out *os.File, lookup func(string) (string, bool)) (*Terminal, error) {
	modes, err := openModes(in, out, IsPlain(lookup) || linear.IsRequested(lookup))
	if err != nil {
		return nil, err
	}
	t := &Terminal{History: &History{}, modes: modes, keys: newKeyboard(modes.input()), out: out}
	t.editor.Terminal = t
	editorMode, _ := lookup("CONCLAVE_EDITOR_MODE")
	t.keys.scan.vi = strings.EqualFold(editorMode, "vi")
	t.watch(func(resized bool) {
		if redraw := t.redraw.Load(); redraw != nil {
			(*redraw)(resized)
		}
	})
	return t, nil
}

// Close restores the terminal's original mode.
func (t *Terminal) Close() {
	t.keys.awaitReplies()
	t.set(modeOriginal)
}

// CloseForExit is Close for a signal handler. The goroutine of the prompt runs on until the process
// exits, so it must not take the terminal again.
func (t *Terminal) CloseForExit() {
	t.keys.awaitReplies()
	t.exitMu.Lock()
	defer t.exitMu.Unlock()
	t.isExiting = true
	t.modes.set(modeOriginal)
}

// set changes the terminal's mode, unless the process is exiting.
func (t *Terminal) set(m mode) {
	t.exitMu.Lock()
	defer t.exitMu.Unlock()
	if !t.isExiting {
		t.modes.set(m)
	}
}

// Suspend implements Ctrl-Z where the system has job control. It returns once the shell has resumed
// the process.
func (t *Terminal) Suspend() {
	t.keys.awaitReplies()
	t.suspend()
}

// Hold turns off echo, so that typeahead waits for ReadLine and does not mix with the output.
func (t *Terminal) Hold() {
	if !t.plain {
		t.set(modeRunning)
		t.keys.canonical = t.pending()
	}
}

// Ahead reports whether there is typeahead: input that has not been consumed yet.
func (t *Terminal) Ahead() bool { return t.keys.hasBuffered() || t.pending() > 0 }

// Shows registers the function that redraws the screen after a resize or after the process is
// resumed. It stays registered until restore is called.
func (t *Terminal) Shows(redraw func(resized bool)) (restore func()) {
	previous := t.redraw.Swap(&redraw)
	return func() { t.redraw.Store(previous) }
}

// Pause waits for a key or for Stop. It reports whether the user has started typing a line, which
// the caller should then read with ReadLine.
func (t *Terminal) Pause() (typed bool) {
	return t.promptForKey("-- press %s to continue, or type a statement --") == typedText
}

// More shows a pager prompt and reports whether the user wants the next page. It returns false if
// the user presses q or starts typing a line. left describes the remaining output.
func (t *Terminal) More(left string) bool {
	if t.promptForKey("-- "+left+": press %s to continue, q to stop --") != typedText {
		return true
	}
	// Consume the q, but leave any other text for the prompt.
	_ = t.keys.consume(t.keys.unlessStopped, func(raw []byte) (int, bool) {
		if len(raw) > 0 && raw[0] == 'q' && !t.plain || string(bytes.TrimRight(raw, "\r\n")) == "q" {
			t.editor.isLineEntered = false
			return 1, true
		}
		return 0, true
	})
	return false
}

// promptForKey shows a hint and returns the name of the key that is pressed. The %s in format is
// replaced by the key that continues.
func (t *Terminal) promptForKey(format string) string {
	previous := t.current()
	if !t.plain {
		t.set(modeRunning)
	}
	hint, key, after := "\r"+fmt.Sprintf(format, "space"), t.keys.waitForKey, "\r\x1b[K"
	if t.plain {
		hint, key, after = fmt.Sprintf(format, "Enter"), t.keys.waitForEnter, ""
	}
	defer t.Shows(func(resized bool) {
		if !resized {
			t.write(hint)
		}
	})()
	t.write(hint)
	pressed := key()
	for ; pressed == "ctrl+z"; pressed = key() {
		t.Suspend()
		t.write(hint)
	}
	t.write(after)
	t.editor.isLineEntered = t.plain && pressed == typedText
	t.set(previous)
	return pressed
}

// Stop(true) makes Pause return without a key. It also affects a Pause that is about to start, and
// stays in effect until Stop(false).
func (t *Terminal) Stop(on bool) { t.keys.setStopping(on) }

// Dropped tells the Terminal that Ctrl-C arrived as a signal, so that ReadLine returns ErrInterrupted.
func (t *Terminal) Dropped() {
	if t.plain {
		t.keys.update(func() { t.keys.dropped = true })
	} else {
		t.keys.update(func() { t.keys.raw = append(t.keys.raw, ctrlC) })
	}
}

func (t *Terminal) write(s string) { _, _ = t.out.WriteString(s) }

// Size returns the size of the terminal f. It returns 80 by 24 for a terminal that reports no size,
// such as a serial line or a bare pty.
func Size(f *os.File) (columns, rows int) {
	columns, rows, _ = term.GetSize(f.Fd())
	if columns < 4 {
		columns = 80
	}
	if rows < 2 {
		rows = 24
	}
	return columns, rows
}

// IsPlain reports whether the terminal lacks control sequences: TERM is dumb or unset.
func IsPlain(lookup func(string) (string, bool)) bool {
	name, _ := lookup("TERM")
	return name == "" || name == "dumb"
}
