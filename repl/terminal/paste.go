package terminal

import (
	"bytes"
	"cmp"
	"strings"
)

// PasteOfLine returns the number of the bracketed paste to which the last line of t belongs, or 0 if
// that line was typed.
func (hooks) PasteOfLine(t *Terminal) int { return t.editor.pasteOfLine }

// TakeRestOfPaste returns what is left of the current bracketed paste, which ReadLine then does not see.
func (hooks) TakeRestOfPaste(t *Terminal) string { return t.keys.takeRestOfPaste() }

// trackPaste maintains pasteOfLine for the next token of a line. A line belongs to a paste if its newline
// was pasted. So does the last line of a paste of several, unless the user edits it before pressing Enter.
func (e *editor) trackPaste(tok token) {
	paste := e.keys.currentPaste()
	switch {
	case tok == token{}:
	case tok.key == keyEnter:
		e.pasteOfLine = cmp.Or(paste, e.pasteOfLine)
	case paste != e.pasteOfLine:
		e.pasteOfLine = 0
	}
}

// currentPaste returns the number of the bracketed paste whose end has not been consumed, or 0.
func (k *keyboard) currentPaste() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.scan.pasting {
		return 0
	}
	return k.scan.numPastes
}

// awaitsEndOfPaste reports whether the end of a bracketed paste has yet to be read.
func (k *keyboard) awaitsEndOfPaste() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.scan.pasting && !bytes.Contains(k.raw, []byte(pasteEnd))
}

// takeRestOfPaste consumes what is left of a bracketed paste, and returns its text.
func (k *keyboard) takeRestOfPaste() string {
	var text strings.Builder
	// After an error, the terminal is closed or the user has pressed Ctrl-C.
	_ = k.consume(k.unlessStopped, func(raw []byte) (n int, done bool) {
		if !k.scan.pasting {
			return 0, true
		}
		tok, n := k.scan.next(raw)
		text.WriteString(tok.text)
		if tok.key == keyEnter {
			text.WriteByte('\n')
		}
		return n, false
	})
	return text.String()
}
