package widget

import (
	"strings"
	"unicode/utf8"

	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/textinput"
	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/style"
	"conclave/util/draw/cells"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Line is the state of a one-line text field. Its methods load it into a textinput.Model, which
// does the editing, scrolling and rendering.
type Line struct {
	Text   string
	Cursor int // byte offset in Text
	// Killed is the text that Ctrl-U, Ctrl-K or the deletion of a word has last removed. Ctrl-Y
	// inserts it.
	Killed string
}

// split returns the text before and after the cursor.
func (l Line) split() (before, after string) {
	at := min(max(l.Cursor, 0), len(l.Text))
	return l.Text[:at], l.Text[at:]
}

func newInput() textinput.Model {
	in := textinput.New()
	in.Prompt = ""
	// The paste key would run an external clipboard program.
	in.KeyMap.Paste.Unbind()
	in.SetStyles(textinput.Styles{
		Focused: textinput.StyleState{Text: marker(style.Strong)},
		Cursor:  textinput.CursorStyle{Color: markerColour(style.BandAccent)},
	})
	in.Focus()
	return in
}

// tabAlias replaces each tab while textinput has the text, because textinput would make it a space. It is the
// left-to-right mark, which the text of a field has only as an escape.
const tabAlias = "\u200e"

func hideTabs(text string) string { return strings.ReplaceAll(text, "\t", tabAlias) }

func restoreTabs(text string) string { return strings.ReplaceAll(text, tabAlias, "\t") }

func (l Line) model() textinput.Model {
	before, _ := l.split()
	in := newInput()
	in.SetValue(hideTabs(l.Text))
	in.SetCursor(utf8.RuneCountInString(before))
	return in
}

func lineOf(in textinput.Model) Line {
	text := restoreTabs(in.Value())
	return Line{Text: text, Cursor: len(string([]rune(text)[:in.Position()]))}
}

// Insert returns the line with text inserted at the cursor. It sets only Text and Cursor.
func (l Line) Insert(text string) Line {
	in, _ := l.model().Update(tea.PasteMsg{Content: hideTabs(text)})
	return lineOf(in)
}

// The keys of readline that textinput lacks.
var (
	yankKey      = key.NewBinding(key.WithKeys("ctrl+y"))
	transposeKey = key.NewBinding(key.WithKeys("ctrl+t"))
)

// Edit returns the line after one of readline's keys that move the cursor or change the text. Other
// keys change nothing.
func (l Line) Edit(msg tea.KeyPressMsg) (edited Line) {
	switch {
	case key.Matches(msg, yankKey):
		edited = l.Insert(l.Killed)
	case key.Matches(msg, transposeKey):
		edited = l.transpose()
	default:
		edited = l.moveOrDelete(msg)
	}
	edited.Killed = l.Killed
	keys := textinput.DefaultKeyMap()
	isKill := key.Matches(msg,
		keys.DeleteBeforeCursor, keys.DeleteAfterCursor,
		keys.DeleteWordBackward, keys.DeleteWordForward)
	if removed := len(l.Text) - len(edited.Text); isKill && removed > 0 {
		// The cursor is now where the removed text began.
		edited.Killed = l.Text[edited.Cursor:][:removed]
	}
	return edited
}

// transpose swaps the characters on both sides of the cursor, or the two nearest ones at either end
// of the line. The cursor then follows them.
func (l Line) transpose() Line {
	// FirstLen and LastLen give the bytes of a text's first and last character, with its combining
	// marks.
	at := min(max(l.Cursor, phrase.FirstLen(l.Text)), len(l.Text)-phrase.LastLen(l.Text))
	if at == 0 {
		// The line has fewer than two characters.
		return l
	}
	start, end := at-phrase.LastLen(l.Text[:at]), at+phrase.FirstLen(l.Text[at:])
	swapped := l.Text[at:end] + l.Text[start:at]
	return Line{Text: l.Text[:start] + swapped + l.Text[end:], Cursor: end}
}

func (l Line) moveOrDelete(msg tea.KeyPressMsg) Line {
	// A tab separates words, which its alias would not.
	in := Line{Text: kvtext.TabsAsSpaces(l.Text), Cursor: l.Cursor}.model()
	if key.Matches(msg, in.KeyMap.DeleteCharacterBackward) && in.Position() > 0 {
		// textinput's own version takes a combining mark off its letter. Move over the whole grapheme
		// cluster and delete forward instead.
		in, _ = in.Update(tea.KeyPressMsg{Code: tea.KeyLeft})
		msg = tea.KeyPressMsg{Code: tea.KeyDelete}
	}
	// textinput would insert the text of a key.
	msg.Text = ""
	in, _ = in.Update(msg)
	// The cursor is now where the removed text began. Remove the same bytes from the text that has the tabs.
	edited := lineOf(in)
	numRemoved := len(l.Text) - len(edited.Text)
	edited.Text = l.Text[:edited.Cursor] + l.Text[edited.Cursor+numRemoved:]
	return edited
}

// View renders the part of the line around the cursor in at most width cells. An ellipsis at
// either end marks text that is scrolled out of view. With blockCursor, the character at the cursor
// gets a background colour; otherwise, and at the end of the line, the cursor is a bar.
func (l Line) View(width int, blockCursor bool) []Span {
	const (
		reserved  = 4 // cells for two ellipses, the cursor, and textinput's overshoot of Width
		lookahead = 8 // runes kept in view after the cursor
	)
	before, after := l.split()
	before = cells.Printable(kvtext.TabsAsSpaces(before))
	after = cells.Printable(kvtext.TabsAsSpaces(after))
	in := newInput()
	in.SetWidth(max(width-reserved, 1))
	in.SetValue(before + after)
	pos := utf8.RuneCountInString(before)
	// textinput scrolls only to follow the cursor, so move the cursor to the lookahead and back.
	in.CursorStart()
	in.SetCursor(pos + lookahead)
	in.SetCursor(pos)

	// The marker styles, which parse turns back into inks, show where the cursor is in textinput's
	// output. The visible text is split just before the cursor.
	var left, right string
	for _, s := range parse(in.View()) {
		isCursor := s.Ink == style.BandAccent
		if right == "" && !isCursor {
			left += s.Text
		} else {
			right += s.Text
		}
	}
	// textinput may measure a glyph as narrower than the canvas does, as it does a joined emoji.
	left = phrase.Tail(left, in.Width()+1)
	if len(left) < len(before) {
		left = "…" + left
	}
	if right = strings.TrimRight(right, " "); len(right) < len(strings.TrimRight(after, " ")) {
		right += "…"
	}
	if !blockCursor || right == "" {
		return []Span{{left, style.Strong}, {"▏", style.Accent}, {right, style.Strong}}
	}
	at := right[:phrase.FirstLen(right)]
	return []Span{{left, style.Strong}, {at, style.BandAccent}, {right[len(at):], style.Strong}}
}
