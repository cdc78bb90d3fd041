// Package cells has the primitives of the pictures that are drawn as text: spans of text with a
// semantic colour, and a line of terminal cells to draw them on.
package cells

import (
	"strings"

	"conclave/util/text/phrase"
)

// Tone is the semantic colour of a text. Each renderer chooses the actual colours. A tone never
// carries information that the text lacks.
type Tone uint8

// The tones. The values of the first five are released by package diagram.
const (
	Plain   Tone = iota
	Dim          // lifelines, times and other secondary text
	Good         // yes, committed
	Doubt        // in doubt, waiting, blocked, unknown
	Bad          // no, aborted, lost, crashed
	Heading      // a title, or the name of a column
	Accent       // a dependency between two statements
)

// Span is a run of text in one tone.
type Span struct {
	Text string
	Tone Tone
}

// Span returns text in this tone.
func (t Tone) Span(text string) Span { return Span{text, t} }

// Line is one line of text.
type Line []Span

// String returns the line without its tones.
func (l Line) String() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.Text)
	}
	return b.String()
}

// Printable returns text as it would be drawn, without characters that a terminal would interpret.
func Printable(text string) string {
	var b strings.Builder
	for text != "" {
		var g phrase.Glyph
		g, text = phrase.First(text)
		b.WriteString(g.Text)
	}
	return b.String()
}

// Buffer is one line of terminal cells. Later drawing overwrites earlier drawing. A wide character
// takes several cells, and is erased as a whole when any of them is overwritten.
type Buffer []cell

// cell holds one character. The later cells of a wide character have no text.
type cell struct {
	Span
	isForeground bool
}

// NewBuffer returns a line of width spaces.
func NewBuffer(width int) Buffer {
	b := make(Buffer, width)
	for i := range b {
		b[i].Text = " "
	}
	return b
}

// Put draws text from cell x on, as far as it fits, and returns the position after it.
func (b Buffer) Put(x int, text string, tone Tone) int {
	end := b.PutBackground(x, text, tone)
	for i := x; i < end; i++ {
		b[i].isForeground = true
	}
	return end
}

// PutBackground is like Put, but IsFree still holds for the cells.
func (b Buffer) PutBackground(x int, text string, tone Tone) int {
	for text != "" {
		var g phrase.Glyph
		g, text = phrase.First(text)
		if x < 0 || x+g.Width > len(b) {
			break
		}
		b.erase(x)
		b.erase(x + g.Width - 1)
		b[x].Span = Span{g.Text, tone}
		for i := 1; i < g.Width; i++ {
			b[x+i].Span = Span{"", tone}
		}
		x += g.Width
	}
	return x
}

// erase replaces the character that covers cell x with spaces.
func (b Buffer) erase(x int) {
	for b[x].Text == "" {
		x--
	}
	b[x].Span = Span{Text: " "}
	for x++; x < len(b) && b[x].Text == ""; x++ {
		b[x].Span = Span{Text: " "}
	}
}

// IsFree reports whether the cells [from, to) exist and hold only background.
func (b Buffer) IsFree(from, to int) bool {
	if from < 0 || to > len(b) {
		return false
	}
	for x := from; x < to; x++ {
		if b[x].isForeground {
			return false
		}
	}
	return true
}

// IsBlank reports whether cell x exists and holds a space.
func (b Buffer) IsBlank(x int) bool { return x >= 0 && x < len(b) && b[x].Text == " " }

// Line returns the first width cells, without trailing spaces. A space joins the span before it.
func (b Buffer) Line(width int) (line Line) {
	end := min(len(b), width)
	for end < len(b) && b[end].Text == "" {
		end--
	}
	for end > 0 && b[end-1].Text == " " {
		end--
	}
	for _, c := range b[:end] {
		if n := len(line); n == 0 || line[n-1].Tone != c.Tone && c.Text != " " {
			line = append(line, Span{Tone: c.Tone})
		}
		line[len(line)-1].Text += c.Text
	}
	return line
}
