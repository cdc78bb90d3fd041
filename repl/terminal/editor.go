package terminal

import (
	"errors"
	"io"
	"runtime"
	"strings"
	"sync"

	"github.com/charmbracelet/x/ansi"
	"github.com/chzyer/readline"

	"conclave/repl/lang"
	"conclave/util/text/kvtext"
)

// ErrInterrupted is returned by ReadLine when the user presses Ctrl-C.
var ErrInterrupted = errors.New("interrupted")

// ErrLineCut is returned by ReadLine with a line that fills the buffer of a terminal in canonical mode.
// The terminal drops the rest of such a line without any sign.
var ErrLineCut = errors.New("the line fills the terminal's buffer")

// ErrEscapeSequence is returned by ReadLine with a line in which a terminal in canonical mode has delivered the
// escape sequence of a key, such as an arrow. The key has not edited the line, as the user may believe.
var ErrEscapeSequence = errors.New("the line has an escape sequence")

// editor passes keys from the terminal to the readline library and draws the line. readline holds
// the text and implements the editing commands, but never touches the terminal; buf is its wrapper.
type editor struct {
	*Terminal

	mu     sync.Mutex // the signal handler redraws concurrently
	active bool       // a line is being edited
	prompt string
	buf    *buffer // created by the first ReadLine

	typed         strings.Builder // text that has not been inserted into buf yet
	historyLoaded bool            // readline's history is up to date for this line
	search        *search         // nil unless an incremental search is in progress
	vi            viState
	listed        string // the text for which completions were last listed
	pasteOfLine   int    // the number of the paste to which the line belongs, or 0
	latestPaste   int    // the number of the latest paste that has ended a line

	// afterPaste is the text that followed the cursor at a pasted line break. It moves to the next line, and so to
	// the end of the paste.
	afterPaste string

	// ignoresSuspend makes Ctrl-Z do nothing until the typeahead has been read.
	ignoresSuspend bool

	// isLineEntered means that a terminal in canonical mode has sent the next line already, after the hint of a pause.
	// A prompt would then share its line with the result.
	isLineEntered bool

	drawn    string // what is on the screen, up to the cursor
	atRowEnd bool   // the line fills its last row, so the cursor is on the next one
}

// Input is a line that the user has entered.
type Input struct {
	Text  string // with the tabs that were pasted
	Paste int    // the number of the bracketed paste to which the line belongs, or 0 if it was typed

	// Following has the other lines of the paste if this is its first, and is otherwise empty. They are still
	// to be read. The last has no line break, and may be "".
	Following []string
}

// IgnoreTypedAheadSuspend makes the next ReadLine ignore any Ctrl-Z that has been pressed already.
func (t *Terminal) IgnoreTypedAheadSuspend() { t.editor.ignoresSuspend = true }

// ReadLine prints prompt and reads a line. On Ctrl-C it returns the text typed so far and
// ErrInterrupted. It returns io.EOF on Ctrl-D at an empty line, or when the terminal is closed.
func (t *Terminal) ReadLine(prompt string) (line Input, err error) {
	e := &t.editor
	defer t.Shows(e.refresh)()
	if t.plain {
		line.Text, err = e.readCanonical(prompt)
		return line, err
	}
	t.set(modeEdit)
	defer t.set(modeRunning)
	pasteBefore := e.latestPaste
	line.Text, err = e.edit(prompt)
	line.Paste = e.pasteOfLine
	if err == nil && e.latestPaste != pasteBefore {
		// The mode must stay until the end of the paste has arrived, or a pasted Ctrl-C would be a signal.
		line.Following = t.keys.peekRestOfPaste()
		line.Following[len(line.Following)-1] += e.afterPaste
	}
	return line, err
}

// readCanonical reads a line from a terminal that does its own editing.
func (e *editor) readCanonical(prompt string) (string, error) {
	// A signal can arrive after the next line, which would then complete the discarded statement. The BSDs
	// keep the signal, because only that gets through once their buffer is full.
	if runtime.GOOS == "linux" {
		defer e.set(e.current())
		e.set(modeLine)
	}
	e.mu.Lock()
	e.prompt = prompt
	if !e.isLineEntered {
		e.write(prompt)
	}
	e.isLineEntered = false
	e.mu.Unlock()
	line, err := e.keys.readLine()
	if err != nil && !errors.Is(err, ErrLineCut) && !errors.Is(err, ErrEscapeSequence) {
		e.write("\n")
	}
	return line, err
}

func (e *editor) edit(prompt string) (line string, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.buf == nil {
		e.buf, err = newBuffer(e.keys.scan.vi)
		if err != nil {
			return "", err
		}
	}
	e.active, e.prompt, e.drawn = true, prompt, ""
	// No line equals "\x00", so the first Tab lists its completions even on an empty line.
	e.historyLoaded, e.search, e.vi, e.listed = false, nil, viState{}, "\x00"
	defer func() { e.active = false }()
	if e.afterPaste != "" {
		e.buf.setText("", e.afterPaste)
		e.afterPaste = ""
	}
	for {
		hasTypeahead := e.Ahead()
		e.ignoresSuspend = e.ignoresSuspend && hasTypeahead
		// Redraw only when no input is waiting, and not in the middle of a paste.
		if !hasTypeahead && (e.typed.Len() == 0 || !e.keys.awaitsEndOfPaste()) {
			e.insertTyped()
			e.draw()
		}
		searching := e.search != nil
		e.mu.Unlock()
		tok, err := e.keys.readToken(searching)
		e.mu.Lock()
		if err != nil {
			return "", io.EOF
		}
		e.trackPaste(tok)
		if tok.key == "" {
			e.handleText(tok.text, tok.pasted)
			continue
		}
		e.insertTyped()
		if tok.key == keyEnter && e.keys.currentPaste() != 0 {
			e.breakLineAtCursor()
		}
		if e.handleKey(tok.key) {
			return e.finish(tok.key)
		}
	}
}

// handleText handles printable input. Text is collected and inserted in one step, because each
// step copies the line. Input is dropped once the line is so long that the parser will reject it.
func (e *editor) handleText(text string, pasted bool) {
	if !pasted {
		text = e.runViCommands(text)
	}
	if len(e.buf.line)+e.typed.Len() <= lang.MaxLine {
		e.typed.WriteString(text)
	}
}

// insertTyped adds the collected text to the line, or to the query during a search.
func (e *editor) insertTyped() {
	text := e.typed.String()
	e.typed.Reset()
	switch {
	case text == "":
	case e.search != nil:
		e.setQuery(e.search.query + kvtext.TabsAsSpaces(text))
	default:
		e.buf.insert(text)
	}
}

// readlineKeys maps the names of keys to the readline commands that implement them.
var readlineKeys = map[string]rune{
	"left": readline.CharBackward, "ctrl+b": readline.CharBackward,
	"right": readline.CharForward, "ctrl+f": readline.CharForward,
	"home": readline.CharLineStart, "ctrl+a": readline.CharLineStart,
	"end": readline.CharLineEnd, "ctrl+e": readline.CharLineEnd,
	"up": readline.CharPrev, "ctrl+p": readline.CharPrev,
	"down": readline.CharNext, "ctrl+n": readline.CharNext,
	"backspace": readline.CharBackspace, "ctrl+h": readline.CharBackspace,
	"ctrl+r": readline.CharBckSearch, "ctrl+s": readline.CharFwdSearch,
	"ctrl+u": readline.CharCtrlU, "ctrl+k": readline.CharKill, "ctrl+y": readline.CharCtrlY,
}

// handleKey handles a named key and reports whether it ends the line.
func (e *editor) handleKey(key string) (done bool) {
	if e.search != nil && e.handleSearchKey(key) {
		return false
	}
	e.vi.pending = 0
	b := e.buf
	switch key {
	case keyEnter, keyInterrupt:
		return true
	case keyEOF, "delete":
		if key == keyEOF && len(b.line) == 0 {
			return true
		}
		// readline's CharDelete would overwrite the kill buffer, and is EOF on an empty line.
		if b.cursor < len(b.line) {
			b.press(readline.CharForward, readline.CharBackspace)
		}
	case "up", "ctrl+p", "down", "ctrl+n":
		e.loadHistory()
		b.press(readlineKeys[key])
	case "ctrl+r", "ctrl+s":
		e.startSearch(readlineKeys[key])
	case "ctrl+t":
		if len(b.line) > 1 { // on one character, readline moves the cursor past the end
			b.press(readline.CharTranspose)
		}
	case "tab":
		e.complete()
	case keyEscape:
		if e.keys.scan.vi { // otherwise it has only ended a search
			e.enterViCommandMode()
		}
	case "ctrl+l":
		e.write(ansi.CursorHomePosition + ansi.EraseEntireScreen)
		e.drawn = ""
	case "ctrl+z":
		if !e.ignoresSuspend {
			e.Suspend()
			e.drawn = "" // the shell has written to the screen since
		}
	default:
		if command, ok := readlineKeys[key]; ok {
			b.press(command)
		} else {
			e.handleWordKey(key)
		}
	}
	e.clampViCursor()
	return false
}

// handleWordKey moves over or kills a space-delimited word. readline's own word commands do not
// fit: they treat every non-ASCII letter as punctuation, and its Ctrl-W on the first word also
// deletes the text after the cursor.
func (e *editor) handleWordKey(key string) {
	b := e.buf
	before, after := string(b.line[:b.cursor]), string(b.line[b.cursor:])
	start := b.cursor - len([]rune(before[wordStart(before):]))
	end := b.cursor + len([]rune(after[:wordEnd(after)]))
	switch key {
	case "ctrl+left", "alt+b":
		b.set(b.line, start)
	case "ctrl+right", "alt+f":
		b.set(b.line, end)
	case "ctrl+w", "alt+backspace":
		b.kill(start, b.cursor)
	case "alt+d":
		b.kill(b.cursor, end)
	}
}

// loadHistory copies History into readline, once per line and only if a key needs it. The caller
// of ReadLine and the dashboard both add to History between lines.
func (e *editor) loadHistory() {
	if !e.historyLoaded {
		e.historyLoaded = true
		e.buf.loadHistory(e.History.Lines)
	}
}

// finish draws the line for the last time, moves below it, and returns the result of ReadLine.
func (e *editor) finish(key string) (string, error) {
	e.buf.press(readline.CharLineEnd)
	e.draw()
	switch key {
	case keyInterrupt:
		e.write("^C\n")
		line, _ := e.buf.finish(readline.CharInterrupt)
		return line, ErrInterrupted
	case keyEOF:
		e.write("\n")
		return e.buf.finish(readline.CharDelete)
	}
	if !e.atRowEnd {
		e.write("\n")
	}
	return e.buf.finish(readline.CharEnter)
}
