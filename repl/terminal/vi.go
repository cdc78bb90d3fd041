package terminal

import (
	"strings"

	"github.com/chzyer/readline"

	"conclave/util/text/phrase"
)

// viState is the state of vi mode. It is tracked here, and readline is put in command mode for one
// command at a time, because readline ignores the arrow keys and pastes in that mode.
type viState struct {
	commandMode bool
	pending     rune // the first key of a two-key command such as dw, or 0
}

// enterViCommandMode handles Escape. As in vi, the cursor moves onto the last inserted character.
func (e *editor) enterViCommandMode() {
	if !e.vi.commandMode {
		e.vi.commandMode = true
		e.buf.press(readline.CharBackward)
	}
}

// clampViCursor keeps the cursor on a character in command mode.
func (e *editor) clampViCursor() {
	if e.vi.commandMode && e.search == nil && e.buf.cursor == len(e.buf.line) {
		e.buf.press(readline.CharBackward)
	}
}

// runViCommands runs the characters of text as commands for as long as the editor is in command
// mode. It returns the remaining text, which is to be inserted.
func (e *editor) runViCommands(text string) (rest string) {
	for text != "" && e.vi.commandMode && e.search == nil {
		e.insertTyped() // a preceding paste
		n := phrase.FirstLen(text)
		key, first := e.buf.glyphs.encode(text[:n])[0], e.vi.pending
		text, e.vi.pending = text[n:], 0
		switch {
		case first != 0:
			e.runViCommand(first, string(key))
		case strings.ContainsRune("cdfFrtT", key):
			e.vi.pending = key
		default:
			e.runViCommand(key, "")
		}
		e.clampViCursor()
	}
	return text
}

func (e *editor) runViCommand(command rune, operand string) {
	b := e.buf
	switch remaining := len(b.line) - b.cursor; {
	case command == 'r' && remaining < 1, (command == 'e' || command == 'E') && remaining < 2:
		// readline would index past the end of the line.
	case command == 'D' || command == 'C':
		b.press(readline.CharKill)
	case command == 'p':
		b.press(readline.CharForward, readline.CharCtrlY, readline.CharBackward)
	case command == 'j' || command == 'k':
		e.loadHistory()
		fallthrough
	default:
		b.pressVi(command, operand)
	}
	e.vi.commandMode = !strings.ContainsRune("iIaAsScC", command)
}
