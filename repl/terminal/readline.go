package terminal

import (
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chzyer/readline"

	"conclave/util/text/phrase"
)

// buffer is a synchronous interface to a readline instance.
//
// readline processes keys on its own goroutine, which calls the input filter before each key. The
// filter blocks until press supplies a key, so readline is idle between calls and its next call of
// the filter signals that the key has been handled. readline's Stdin carries only a filler rune for
// each key, and the operands of vi commands, which readline reads without calling the filter.
type buffer struct {
	rl    *readline.Instance
	stdin io.Writer
	keys  chan rune     // to the filter
	idle  chan struct{} // from the filter

	glyphs     glyphTable
	line       []rune   // readline's buffer as last reported to the listener, one rune per glyph
	cursor     int      // index in line
	replacing  bool     // the listener must copy line and cursor into readline
	candidates [][]rune // the suffixes that Tab chooses from
}

func newBuffer(vi bool) (*buffer, error) {
	r, w := io.Pipe()
	b := &buffer{stdin: w, keys: make(chan rune), idle: make(chan struct{})}
	keepMode := func() error { return nil }
	var err error
	b.rl, err = readline.NewEx(&readline.Config{
		Stdin: r, Stdout: io.Discard, Stderr: io.Discard,
		VimMode:        vi,
		UniqueEditLine: true,
		AutoComplete:   b,
		Listener:       b,

		HistoryLimit:           maxHistoryLines + 1, // one more for the line being edited
		HistorySearchFold:      true,
		DisableAutoSaveHistory: true,

		FuncFilterInputRune: func(rune) (rune, bool) {
			b.idle <- struct{}{}
			return <-b.keys, true
		},
		FuncIsTerminal:     func() bool { return false },
		FuncMakeRaw:        keepMode,
		FuncExitRaw:        keepMode,
		FuncGetWidth:       func() int { return 80 }, // search and completion are off at width 0
		FuncOnWidthChanged: func(func()) {},
	})
	if err != nil {
		return nil, err
	}
	b.rl.Terminal.KickRead()
	b.waitIdle("")
	return b, nil
}

// waitIdle supplies the operand of the current key, if it has one, and waits until readline is
// ready for the next key.
func (b *buffer) waitIdle(operand string) {
	_, _ = io.WriteString(b.stdin, operand+".") // the pipe is never closed
	<-b.idle
}

// press makes readline handle keys. None of them may end the line: see finish.
func (b *buffer) press(keys ...rune) {
	for _, key := range keys {
		b.keys <- key
		b.waitIdle("")
	}
}

// sync ends a search or a completion, and makes readline call the listener. Outside a search, Ctrl-G
// does nothing else. Ctrl-L will not do: on Windows, readline then moves the console's cursor.
func (b *buffer) sync() {
	b.rl.Operation.ExitSearchMode(false)
	b.press(readline.CharBell)
}

// pressVi runs one command of vi's command mode and returns readline to insert mode. operand is
// the second key of a two-key command, or empty.
func (b *buffer) pressVi(command rune, operand string) {
	b.press(readline.CharEsc)
	b.keys <- command
	b.waitIdle(operand)
	b.rl.SetVimMode(true) // resets to insert mode
	b.sync()              // vi commands do not call the listener
}

// finish presses a key that ends the line, and returns what readline returns for it.
func (b *buffer) finish(key rune) (string, error) {
	b.keys <- key
	line, err := b.rl.Readline()
	b.waitIdle("")
	return b.glyphs.decode([]rune(line)), err
}

// OnChange implements readline.Listener.
func (b *buffer) OnChange(line []rune, cursor int, key rune) ([]rune, int, bool) {
	switch {
	// Readline calls the listener with key 0 when it starts. That call is concurrent with the key
	// that finish pressed, so it must not touch the buffer.
	case key == 0:
		return nil, 0, false
	case b.replacing:
		b.replacing = false
		return slices.Clone(b.line), b.cursor, true
	}
	b.line, b.cursor = line, cursor
	return nil, 0, false
}

// Do implements readline.AutoCompleter.
func (b *buffer) Do([]rune, int) ([][]rune, int) { return b.candidates, 0 }

// set replaces the line and the cursor.
func (b *buffer) set(line []rune, cursor int) {
	b.line, b.cursor, b.replacing = line, cursor, true
	b.sync()
}

// text returns the text before and after the cursor.
func (b *buffer) text() (before, after string) {
	return b.glyphs.decode(b.line[:b.cursor]), b.glyphs.decode(b.line[b.cursor:])
}

// setText replaces the text before and after the cursor.
func (b *buffer) setText(before, after string) {
	head := b.glyphs.encode(before)
	b.set(append(head, b.glyphs.encode(after)...), len(head))
}

// insert inserts text at the cursor in one step, however long it is. The glyph before the cursor
// is encoded again, because text may continue it, for example with a combining accent.
func (b *buffer) insert(text string) {
	from := max(b.cursor-1, 0)
	glyphs := b.glyphs.encode(b.glyphs.decode(b.line[from:b.cursor]) + text)
	b.set(slices.Concat(b.line[:from], glyphs, b.line[b.cursor:]), from+len(glyphs))
}

// kill moves line[from:to] to readline's kill buffer.
func (b *buffer) kill(from, to int) {
	rest := slices.Concat(b.line[:from], b.line[to:])
	b.set(b.line[from:to], to-from)
	b.press(readline.CharCtrlU)
	b.set(rest, from)
}

// loadHistory replaces readline's history, and makes the current line its newest entry.
func (b *buffer) loadHistory(lines []string) {
	b.rl.ResetHistory()
	b.sync() // creates the current entry; a search dereferences nil without it
	for _, line := range lines {
		_ = b.rl.SaveHistory(string(b.glyphs.encode(line))) // fails only with a history file
	}
	b.sync() // stores the line in the current entry
}

// firstAlias is the start of Unicode plane 4. It and the planes up to 13 are unassigned.
const firstAlias rune = 0x40000

// glyphTable maps text to one rune per glyph (grapheme cluster). readline edits runes, so this
// keeps every command from splitting an emoji sequence or a letter from its accents. A glyph of
// several runes is given an alias, numbered from firstAlias. So is a rune in the range of aliases.
type glyphTable struct {
	aliases map[string]rune
	glyphs  []string // indexed by alias - firstAlias
}

func (t *glyphTable) encode(text string) []rune {
	line := make([]rune, 0, len(text))
	for text != "" {
		n := phrase.FirstLen(text)
		r, size := utf8.DecodeRuneInString(text)
		if size < n || r >= firstAlias {
			r = t.alias(text[:n])
		}
		line, text = append(line, r), text[n:]
	}
	return line
}

func (t *glyphTable) alias(glyph string) rune {
	if r, ok := t.aliases[glyph]; ok {
		return r
	}
	if t.aliases == nil {
		t.aliases = map[string]rune{}
	}
	glyph = strings.Clone(glyph) // do not retain the whole line
	r := firstAlias + rune(len(t.glyphs))
	t.aliases[glyph], t.glyphs = r, append(t.glyphs, glyph)
	return r
}

func (t *glyphTable) decode(line []rune) string {
	var text strings.Builder
	for _, r := range line {
		if r >= firstAlias {
			text.WriteString(t.glyphs[r-firstAlias])
		} else {
			text.WriteRune(r)
		}
	}
	return text.String()
}
