package terminal

import (
	"bytes"
	"cmp"
	"strings"
)

// TakeRestOfPaste returns the lines that are left of the current bracketed paste, which ReadLine then does not see.
func (t *Terminal) TakeRestOfPaste() []string {
	lines := t.keys.takeRestOfPaste()
	lines[len(lines)-1] += t.editor.afterPaste
	t.editor.afterPaste = ""
	return lines
}

// DiscardTypeahead completes the effect of Ctrl-C, which empties only the terminal's own queue. It drops the input
// that was read together with the latest line, as a paste without brackets is. A bracketed paste is left to
// TakeRestOfPaste.
func (t *Terminal) DiscardTypeahead() {
	k := t.keys
	k.update(func() {
		if !k.scan.pasting {
			k.raw = nil
		}
	})
}

// breakLineAtCursor keeps the text after the cursor for the next line. During a search, the cursor only marks the match.
func (e *editor) breakLineAtCursor() {
	if e.search != nil || e.buf.cursor == len(e.buf.line) {
		return
	}
	before, after := e.buf.text()
	e.buf.setText(before, "")
	e.afterPaste = after
}

// trackPaste maintains pasteOfLine and latestPaste for the next token of a line. A line belongs to a paste if its newline
// was pasted. So does the last line of a paste of several, unless the user edits it before pressing Enter.
func (e *editor) trackPaste(tok token) {
	paste := e.keys.currentPaste()
	switch {
	case tok == token{}:
	case tok.key == keyEnter:
		e.pasteOfLine = cmp.Or(paste, e.pasteOfLine)
		e.latestPaste = cmp.Or(paste, e.latestPaste)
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

// peekRestOfPaste waits for the end of the current bracketed paste, and returns the lines that are left of it.
func (k *keyboard) peekRestOfPaste() []string {
	searched := 0 // the bytes in which the end does not start
	// After an error the terminal is closed, and the paste ends with what has arrived.
	_ = k.consume(alwaysReady, func(raw []byte) (int, bool) {
		hasEnded := bytes.Contains(raw[min(searched, len(raw)):], []byte(pasteEnd))
		searched = max(len(raw)-len(pasteEnd), 0)
		return 0, hasEnded
	})
	k.mu.Lock()
	defer k.mu.Unlock()
	scan := k.scan
	lines, _ := scan.restOfPaste(k.raw)
	return lines
}

// takeRestOfPaste consumes the lines that are left of a bracketed paste, all of which has arrived with its first line.
func (k *keyboard) takeRestOfPaste() []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	lines, n := k.scan.restOfPaste(k.raw)
	k.raw = k.raw[n:]
	return lines
}

// restOfPaste scans b up to the end of the current paste. It returns the lines, and their length in bytes.
func (s *scanner) restOfPaste(b []byte) (lines []string, length int) {
	var text strings.Builder
	for s.pasting {
		tok, n := s.next(b[length:])
		if n == 0 {
			break
		}
		length += n
		text.WriteString(tok.text)
		if tok.key == keyEnter {
			text.WriteByte('\n')
		}
	}
	return strings.Split(text.String(), "\n"), length
}
