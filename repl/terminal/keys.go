package terminal

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"conclave/repl/lang"
	"conclave/util/text/kvtext"
)

// Keys delivers keys one at a time to a full-screen program such as the dashboard. A key is read
// only after the previous one was acknowledged with Next, so input that follows the key that quits
// the program is left for the prompt.
type Keys struct {
	keyboard *keyboard

	ready, closed bool // guarded by keyboard.mu
}

// Keys hands the keyboard to a full-screen program until release is called.
func (t *Terminal) Keys() (keys *Keys, release func()) {
	keys = &Keys{keyboard: t.keys, ready: true}
	previous := t.current()
	t.set(modeEdit)
	t.keys.restartPaste()
	return keys, func() {
		t.keys.update(func() { keys.closed = true }) // unblocks Read without consuming input
		if previous == modeOriginal {
			t.keys.awaitReplies()
		}
		t.set(previous)
		if previous != modeOriginal {
			t.setBracketedPaste(true) // Bubble Tea turns it off on exit
		}
	}
}

// Read returns the bytes of one key or escape sequence, or of one bracketed paste with its brackets. Decode
// tells which key they are.
func (k *Keys) Read() ([]byte, error) {
	key, err := k.keyboard.readRawKey(k.isReady)
	k.keyboard.update(func() { k.ready = false }) // until Next is called
	return key, err
}

// isReady reports whether the next key may be read. It returns io.EOF after release.
func (k *Keys) isReady() (bool, error) {
	if k.closed {
		return false, io.EOF
	}
	return k.ready, nil
}

// Next acknowledges the last key and allows the next one to be read.
func (k *Keys) Next() { k.keyboard.update(func() { k.ready = true }) }

// nextRawKey returns the length of the first unit of input in b, or 0 if more is needed, and the
// bytes to deliver to the dashboard, which are empty for an empty paste. A statement that
// arrives in one piece is delivered as a paste, so that its letters do not trigger key bindings.
func nextRawKey(b []byte) (n int, key []byte) {
	switch {
	case !utf8.FullRune(b):
		return 0, nil
	case hasPrefix(b, pasteBegin+pasteEnd):
		return len(pasteBegin + pasteEnd), nil
	case hasPrefix(b, pasteBegin):
		if end := bytes.Index(b, []byte(pasteEnd)); end >= 0 {
			n = end + len(pasteEnd)
		}
		return n, escapeUndecodable(b[:n])
	case b[0] == 0x1b && len(b) > 1:
		n = sequenceLength(b)
		return n, b[:n:n]
	}
	if n = statementLength(b); n > 0 {
		return n, asPaste(b[:n])
	}
	r, n := utf8.DecodeRune(b)
	if r == utf8.RuneError {
		return n, asPaste(b[:n])
	}
	return n, b[:n:n]
}

func asPaste(text []byte) []byte {
	return slices.Concat([]byte(pasteBegin), escapeUndecodable(text), []byte(pasteEnd))
}

// escapeUndecodable replaces invalid UTF-8 with escapes, as the prompt does. The dashboard's text
// field would drop such bytes, and U+FFFD too.
func escapeUndecodable(text []byte) (escaped []byte) {
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if r == utf8.RuneError {
			escaped = append(escaped, kvtext.EscapeRune(r, size, text[0])...)
		} else {
			escaped = append(escaped, text[:size]...)
		}
		text = text[size:]
	}
	return escaped
}

// minKeywordLength is the length of the shortest keywords. Fewer letters are treated as keys.
const minKeywordLength = 3

// statementLength returns the length of the statement at the start of b, excluding Enter, or 0 if b
// starts with individual keys. Statements arrive in one piece from a fast typist or over a slow
// link.
func statementLength(b []byte) int {
	n, word := printableLength(b), 0 // word is the length of the leading letters
	for word < n && isLetter(b[word]) {
		word++
	}
	if word < minKeywordLength || !startsStatement(string(b[:word]), string(b[word:n])) {
		return 0
	}
	return n
}

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

// startsStatement reports whether word followed by rest looks like the start of a statement: a
// keyword ("KILL", " n3"), a prefix of a keyword with nothing after it, or a session name ("bob",
// ": GET x").
func startsStatement(word, rest string) bool {
	if strings.HasPrefix(rest, ": ") {
		return strings.Trim(word, word[:1]) != "" // one repeated letter is a key held down
	}
	word = strings.ToUpper(word)
	return slices.ContainsFunc(lang.Keywords(), func(k string) bool {
		return k == word || rest == "" && strings.HasPrefix(k, word)
	})
}
