package tui

import (
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"

	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// Bubble Tea's renderer writes only the cells that have changed, so it must know how wide the terminal draws
// each glyph. Terminals disagree about a Hindi syllable or a joined emoji, and those that widen our symbols also
// widen letters such as é and я. A row with such a glyph is therefore written whole, with escape sequences
// that keep it in shape. The renderer drops those from a frame, but it passes an application program command
// (APC) on, together with the next character. So the row travels as an APC in its last cell, and terminalOutput
// unpacks it.

// protectRows replaces each row of a frame whose width on the terminal is uncertain by a verbatim row.
// mayWidenLetters means that the terminal may draw any character outside ASCII in two cells.
func protectRows(frame string, width int, mayWidenLetters bool) string {
	if !mayWidenLetters && phrase.IsSimple(frame) {
		return frame
	}
	rows := strings.Split(frame, "\n")
	for y, row := range rows {
		aligned := realign(row)
		if isASCII := utf8.RuneCountInString(row) == len(row); mayWidenLetters && !isASCII {
			// A row that wraps would displace the rows below it.
			aligned = ansi.ResetModeAutoWrap + aligned + ansi.SetModeAutoWrap
		}
		if aligned != row {
			rows[y] = verbatimRow(aligned, width)
		}
	}
	return strings.Join(rows, "\n")
}

// verbatimRow returns the row of width cells that terminalOutput turns into row. Its other cells are concealed
// spaces, which no ordinary row has, so the renderer rewrites every cell when an ordinary row takes its place.
func verbatimRow(row string, width int) string {
	filler := ansi.Style{}.Conceal(true).Styled(strings.Repeat(" ", width-1))
	// The renderer expects the cursor in the last column.
	whole := "\r" + ansi.EraseLineRight + row + ansi.CursorHorizontalAbsolute(width)
	return filler + "\x1b_" + hex.EncodeToString([]byte(whole)) + "\x1b\\."
}

// verbatimCell matches the last cell of a verbatim row, and captures its data.
var verbatimCell = lazy.Regexp(`\x1b_([0-9a-f]+)\x1b\\\.`)

// unpackVerbatimRows replaces the last cell of each verbatim row in the renderer's output by the row.
func unpackVerbatimRows(output []byte) []byte {
	return verbatimCell().ReplaceAllFunc(output, func(cell []byte) []byte {
		// The pattern admits only hexadecimal digits.
		row, _ := hex.AppendDecode(nil, verbatimCell().FindSubmatch(cell)[1])
		return row
	})
}

// realign makes each glyph of a row start in its own column, however wide the terminal draws the
// glyphs before it. The only escape sequences in row are those of styles (SGR).
func realign(row string) string {
	if phrase.IsSimple(row) {
		return row
	}
	var b strings.Builder
	for x := 0; row != ""; {
		if row[0] == ansi.ESC {
			end := strings.IndexByte(row, 'm') + 1
			b.WriteString(row[:end])
			row = row[end:]
			continue
		}
		var g phrase.Glyph
		g, row = phrase.First(row)
		x += g.Width
		if !phrase.HasUncertainWidth(g) {
			b.WriteString(g.Text)
			continue
		}
		// The terminal may leave some of the cells untouched, which need the glyph's background too.
		b.WriteString(ansi.EraseCharacter(g.Width) + g.Text + ansi.CursorHorizontalAbsolute(x+1))
	}
	return b.String()
}
