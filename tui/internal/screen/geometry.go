package screen

import (
	"conclave/tui/internal/canvas"
	"conclave/util/text/phrase"
)

// The widths that all parts of the screen share.
const (
	// edgeWidth is the blank column between a text and the edge of the screen.
	edgeWidth = 1
	// changeMarkWidth is the room before a line, for its change mark and a space.
	changeMarkWidth = 2
	// pictureMargins is the number of columns that the content of a picture leaves free.
	pictureMargins = changeMarkWidth + edgeWidth

	ellipsisWidth = 1
	labelPadding  = 2 // the spaces that padded adds
	boxBorders    = 2 // the two opposite borders of a box, as columns or as rows
	cornerWidth   = 2 // "╭─" or "─╮", beside a text on the border of a box
)

// padded returns a label with a space on each side, which sets it apart from the line that it
// interrupts.
func padded(label string) string { return " " + label + " " }

func padLeft(s string, w int) string  { return phrase.Pad(s, w) + s }
func padRight(s string, w int) string { return s + phrase.Pad(s, w) }

// lineWidth returns the width of the screen after the change marks.
func (p *painter) lineWidth() int { return p.c.W - changeMarkWidth }

// inset returns a without n columns on each side.
func inset(a canvas.Area, n int) canvas.Area {
	return a.In(canvas.Rect{X: n, W: a.W - 2*n, H: a.H})
}

// rowsFrom returns up to n rows of a, starting at row y.
func rowsFrom(a canvas.Area, y, n int) canvas.Area { return a.In(canvas.Rect{Y: y, W: a.W, H: n}) }

// clamp limits n to the range from lo to hi. It returns lo if that range is empty.
func clamp(n, lo, hi int) int { return max(min(n, hi), lo) }

// centred returns the offset that centres something of the given size in a space, or 0 if it is too
// large.
func centred(size, space int) int { return max(space-size, 0) / 2 }

// windowAround returns the bounds of at most n of total items, with index at as near to their
// middle as possible.
func windowAround(at, n, total int) (from, to int) {
	from = clamp(at-n/2, 0, total-n)
	return from, min(from+n, total)
}

// lastN returns the last n items, or all if there are fewer.
func lastN[T any](items []T, n int) []T { return items[max(len(items)-n, 0):] }
