package terminal

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"conclave/util/text/kvtext"
)

// token is a unit of terminal input: either a named key or a run of text. The zero token is input
// that is ignored.
type token struct {
	key  string
	text string

	pasted bool // text is part of a bracketed paste
}

// The keys that end a line.
const keyEnter, keyInterrupt, keyEOF = "enter", "ctrl+c", "ctrl+d"

// keyEscape is reported only in vi mode and during a search.
const keyEscape = "esc"

// scanner splits terminal input into tokens.
type scanner struct {
	vi         bool // Escape is a key, and there are no Alt keys
	pasting    bool // inside a bracketed paste
	numPastes  int  // the bracketed pastes that have begun
	loneEscape bool // the pending ESC arrived by itself, so it is not the prefix of an Alt key
	isReplyDue bool // the terminal has yet to answer a query

	searching   bool // Escape is a key, unless it arrives as the prefix of a bound Alt key
	afterEscape bool // the last token was an ESC that arrived by itself during a search
}

// next returns the first token of b and its length in bytes. The length is 0 if more input is
// needed.
func (s *scanner) next(b []byte) (token, int) {
	if len(b) == 0 {
		s.loneEscape = false
		return token{}, 0
	}
	if s.afterEscape && b[0] == '[' { // the ESC was the start of a sequence after all
		tok, n := s.sequence(append([]byte{0x1b}, b...))
		s.afterEscape = n == 0
		return tok, max(n-1, 0)
	}
	s.afterEscape = false
	switch {
	case s.pasting:
		return s.paste(b)
	case b[0] == 0x1b:
		return s.escape(b)
	case b[0] < ' ' || b[0] == 0x7f:
		return scanControl(b)
	}
	n := printableLength(b)
	return token{text: kvtext.EscapeUnsafe(string(b[:n]))}, n
}

// scanControl scans one control character.
func scanControl(b []byte) (token, int) {
	switch c := b[0]; {
	case c == '\r' && len(b) > 1 && b[1] == '\n':
		return token{key: keyEnter}, 2
	case c == '\r' || c == '\n':
		return token{key: keyEnter}, 1
	case c == '\t':
		return token{key: "tab"}, 1
	case c == 0x7f:
		return token{key: "backspace"}, 1
	case c > 0 && c < 0x1b:
		return token{key: "ctrl+" + string(rune(c+'a'-1))}, 1
	}
	return token{}, 1
}

// printableLength returns the length of the run of printable characters at the start of b. An
// incomplete UTF-8 sequence ends it.
func printableLength(b []byte) (n int) {
	for n < len(b) && b[n] >= ' ' && b[n] != 0x7f && utf8.FullRune(b[n:]) {
		_, size := utf8.DecodeRune(b[n:])
		n += size
	}
	return n
}

// escape scans input that starts with ESC: a special key, an Alt key, Escape itself, or a
// terminal's reply to another program's query, which is ignored.
func (s *scanner) escape(b []byte) (token, int) {
	if s.isReplyDue && (len(b) == 1 || string(b) == "\x1b]") {
		s.loneEscape = true
		return token{}, 0
	}
	if s.vi && !startsSequence(b) {
		return token{key: keyEscape}, 1
	}
	if s.searching && !startsSequence(b) && !startsAltKey(b) {
		s.afterEscape = len(b) == 1
		return token{key: keyEscape}, 1
	}
	if len(b) == 1 {
		s.loneEscape = true // unless the rest of a sequence is still to come
		return token{}, 0
	}
	isBeforeControlKey := b[1] < ' ' && b[1] != 0x1b
	isEscapeKey := s.loneEscape || isBeforeControlKey
	s.loneEscape = false
	if isEscapeKey && !startsSequence(b) && !startsAltKey(b) {
		return token{}, 1
	}
	return s.sequence(b)
}

// startsAltKey reports whether b, which starts with ESC, is one of the Alt keys that are bound.
func startsAltKey(b []byte) bool { return len(b) > 1 && keyName(b[:2]) != "" }

// sequence scans an escape sequence or an Alt key.
func (s *scanner) sequence(b []byte) (token, int) {
	n := sequenceLength(b)
	if n == 0 {
		return token{}, 0
	}
	s.pasting = string(b[:n]) == pasteBegin
	if s.pasting {
		s.numPastes++
	}
	return token{key: keyName(b[:n])}, n
}

// paste scans the next piece of a bracketed paste. Pasted bytes are text, so a tab does not
// complete, but each newline ends a line as it does in a file. An unsafe character becomes the escape that
// would denote it in a quoted string.
func (s *scanner) paste(b []byte) (token, int) {
	if b[0] == '\r' || b[0] == '\n' {
		return scanControl(b)
	}
	// Only one line is searched for the end, because b may have a long paste.
	n := bytes.IndexAny(b, "\r\n")
	if n < 0 {
		n = len(b) - incompleteSuffix(b)
	}
	if end := bytes.Index(b[:n], []byte(pasteEnd)); end == 0 {
		s.pasting = false
		return token{}, len(pasteEnd)
	} else if end > 0 {
		n = end
	}
	if n == 0 {
		return token{}, 0
	}
	return token{text: kvtext.EscapeExceptTabs(string(b[:n])), pasted: true}, n
}

// incompleteSuffix returns how many bytes at the end of b may be the start of the end-of-paste
// marker or of a UTF-8 sequence.
func incompleteSuffix(b []byte) int {
	for n := min(len(pasteEnd)-1, len(b)); n > 0; n-- {
		if strings.HasPrefix(pasteEnd, string(b[len(b)-n:])) {
			return n
		}
	}
	for n := min(utf8.UTFMax-1, len(b)); n > 0; n-- {
		if tail := b[len(b)-n:]; utf8.RuneStart(tail[0]) {
			if !utf8.FullRune(tail) {
				return n
			}
			break
		}
	}
	return 0
}
