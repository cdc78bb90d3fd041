package terminal

import (
	"strings"

	"conclave/util/text/phrase"
)

// Line is a minimal edit buffer for a program that draws its own input field. The prompt does not
// use it: see ReadLine.
type Line struct {
	Text   string
	Cursor int // byte offset in Text
	killed string
}

// insert inserts text at the cursor.
func (l *Line) insert(text string) {
	l.Text = l.Text[:l.Cursor] + text + l.Text[l.Cursor:]
	l.Cursor += len(text)
}

// Key applies an editing key, given by its Bubble Tea name, and reports whether the key is bound.
func (l *Line) Key(name string) bool {
	before, after := l.Text[:l.Cursor], l.Text[l.Cursor:]
	switch name {
	case "left", "ctrl+b":
		l.Cursor -= phrase.LastLen(before)
	case "right", "ctrl+f":
		l.Cursor += phrase.FirstLen(after)
	case "home", "ctrl+a":
		l.Cursor = 0
	case "end", "ctrl+e":
		l.Cursor = len(l.Text)
	case "ctrl+left", "alt+left", "alt+b":
		l.Cursor = wordStart(before)
	case "ctrl+right", "alt+right", "alt+f":
		l.Cursor += wordEnd(after)
	case "backspace", "ctrl+h":
		l.cut(l.Cursor-phrase.LastLen(before), l.Cursor)
	case "delete", "ctrl+d":
		l.cut(l.Cursor, l.Cursor+phrase.FirstLen(after))
	case "ctrl+u":
		l.killed = l.cut(0, l.Cursor)
	case "ctrl+k":
		l.killed = l.cut(l.Cursor, len(l.Text))
	case "ctrl+w", "alt+backspace":
		l.killed = l.cut(wordStart(before), l.Cursor)
	case "alt+d":
		l.killed = l.cut(l.Cursor, l.Cursor+wordEnd(after))
	case "ctrl+y":
		l.insert(l.killed)
	default:
		return false
	}
	return true
}

// cut removes Text[from:to] and returns it.
func (l *Line) cut(from, to int) string {
	piece := l.Text[from:to]
	l.Text, l.Cursor = l.Text[:from]+l.Text[to:], from
	return piece
}

// wordStart returns the offset at which the last word of s starts. Words are separated by spaces and tabs.
func wordStart(s string) int { return strings.LastIndexAny(strings.TrimRight(s, " \t"), " \t") + 1 }

// wordEnd returns the offset at which the first word of s ends.
func wordEnd(s string) int {
	blanks := len(s) - len(strings.TrimLeft(s, " \t"))
	if n := strings.IndexAny(s[blanks:], " \t"); n >= 0 {
		return blanks + n
	}
	return len(s)
}
