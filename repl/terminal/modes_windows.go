package terminal

import (
	"bytes"
	"io"
	"os"
	"sync"
	"time"

	"github.com/charmbracelet/x/term"
	"github.com/erikgeiser/coninput"
	"golang.org/x/sys/windows"
)

// modes switches a Windows console between input modes, and reads its keys. Package tty sets the
// output mode. The flags are described in Microsoft's documentation of SetConsoleMode.
type modes struct {
	in, out *os.File
	plain   bool // no escape sequences: the console stays in line mode

	mu      sync.Mutex
	saved   uint32 // the original input mode
	mode    mode
	decoder consoleDecoder
	unread  bytes.Buffer // keys that have been taken from the console
}

func openModes(in, out *os.File, plain bool) (*modes, error) {
	ms := &modes{in: in, out: out, plain: plain}
	return ms, windows.GetConsoleMode(ms.handle(), &ms.saved)
}

func (ms *modes) handle() windows.Handle { return windows.Handle(ms.in.Fd()) }

func (ms *modes) set(m mode) {
	ms.mu.Lock()
	defer ms.mu.Unlock()
	if ms.mode == m {
		return
	}
	if m == modeOriginal || ms.mode == modeOriginal { // the terminal is released or taken
		ms.setBracketedPaste(m != modeOriginal)
	}
	ms.mode = m
	flags := ms.saved // includes Quick Edit, with which the mouse selects and pastes
	if m != modeOriginal {
		flags &^= windows.ENABLE_LINE_INPUT | windows.ENABLE_ECHO_INPUT | windows.ENABLE_PROCESSED_INPUT
		flags |= windows.ENABLE_VIRTUAL_TERMINAL_INPUT
	}
	if m == modeRunning {
		flags |= windows.ENABLE_PROCESSED_INPUT // Ctrl-C becomes os.Interrupt
	}
	if windows.SetConsoleMode(ms.handle(), flags) != nil {
		_ = windows.SetConsoleMode(ms.handle(), flags&^windows.ENABLE_VIRTUAL_TERMINAL_INPUT)
	}
}

func (ms *modes) current() mode {
	ms.mu.Lock()
	defer ms.mu.Unlock()
	return ms.mode
}

func (ms *modes) input() io.Reader { return ms }

// maxEvents is the number of input records that are read at a time.
const maxEvents = 4096

// Read reads input records, because os.File reports the end of the file after Ctrl-Z, and when
// Ctrl-C interrupts a read.
func (ms *modes) Read(p []byte) (int, error) {
	if ms.plain && ms.current() == modeOriginal { // the console edits the line
		return ms.in.Read(p)
	}
	ms.mu.Lock()
	defer ms.mu.Unlock()
	for ms.unread.Len() == 0 {
		ms.mu.Unlock()
		events, err := coninput.ReadNConsoleInputs(ms.handle(), maxEvents)
		ms.mu.Lock()
		if err != nil {
			return 0, err
		}
		ms.unread.Write(decodeEvents(&ms.decoder, events))
	}
	return ms.unread.Read(p)
}

// pending returns the number of unread bytes. The console's own count will not do: it includes
// events that are not input, such as the release of Enter.
func (ms *modes) pending() int {
	ms.mu.Lock()
	defer ms.mu.Unlock()
	n, _ := coninput.GetNumberOfConsoleInputEvents(ms.handle())
	events, _ := coninput.PeekNConsoleInputs(ms.handle(), min(n, maxEvents)) // none after an error
	decoder := ms.decoder
	return ms.unread.Len() + len(decodeEvents(&decoder, events))
}

func decodeEvents(d *consoleDecoder, events []coninput.InputRecord) (input []byte) {
	for _, event := range events {
		if k, ok := event.Unwrap().(coninput.KeyEventRecord); ok {
			input = d.append(input, consoleKey{
				isDown: k.KeyDown, repeats: int(k.RepeatCount), code: uint16(k.VirtualKeyCode), char: k.Char,
			})
		}
	}
	return input
}

func (ms *modes) setBracketedPaste(on bool) { writeBracketedPaste(ms.out, on) }

// suspend does nothing, because Windows has no job control.
func (*modes) suspend() {}

// watch calls redraw after a resize. It polls, because the console reports a resize only among the
// keys, which are read only on demand.
func (ms *modes) watch(redraw func(resized bool)) {
	columns, rows, _ := term.GetSize(ms.out.Fd())
	go func() {
		for range time.Tick(200 * time.Millisecond) {
			if c, r, err := term.GetSize(ms.out.Fd()); err == nil && (c != columns || r != rows) {
				columns, rows = c, r
				redraw(true)
			}
		}
	}()
}
