package terminal

import (
	"fmt"

	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// refresh draws the current line again after the terminal was resized or the process was resumed.
func (e *editor) refresh(resized bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.plain && !resized {
		e.write("\n" + e.prompt)
	}
	if !e.active {
		return
	}
	if !resized {
		e.drawn = "" // the shell has written to the screen since
	}
	e.draw()
}

// erase removes the line from the screen. Rows are counted at the current width, because a terminal
// rewraps its contents when it is resized.
func (e *editor) erase() {
	columns, _ := Size(e.out)
	rows, _ := lastRow(e.drawn, columns)
	e.write(cursorUp(rows) + "\x1b[J")
	e.drawn = ""
}

// draw erases the line and draws it again.
func (e *editor) draw() {
	width, height := Size(e.out)
	before, after := e.visibleText(width * max(height-2, 1))
	head := e.prompt + before
	if e.search != nil {
		head = e.searchPrompt() + before
	}
	e.erase()
	e.write(head + after)
	rows, edge := lastRow(head+after, width)
	e.atRowEnd = edge == len(head+after) && rows > 0
	if e.atRowEnd {
		e.write(" \r") // force the wrap: the cursor stays on a full row until more is written
	}
	if after != "" {
		// Position the cursor by writing the start of its row again. Only the terminal knows how
		// wide it draws each character.
		row, start := lastRow(head, width)
		e.write(cursorUp(rows-row) + head[start:])
	}
	e.drawn = head
}

// visibleText returns the text before and after the cursor, shortened to fit in the given cells.
func (e *editor) visibleText(cells int) (before, after string) {
	before, after = e.buf.text()
	before = kvtext.TabsAsSpaces(before)
	after = kvtext.TabsAsSpaces(after)
	line := before + after
	cells -= phrase.Width(e.prompt)
	if len(line) <= cells || phrase.Width(line) <= cells {
		return before, after
	}
	after = phrase.Head(after, cells/4)
	if limit := cells - cells/4; len(before) > limit {
		before = "…" + phrase.Tail(before, limit-1)
	}
	return before, after
}

// cursorUp returns the sequence that moves the cursor up some rows and to the first column.
func cursorUp(rows int) string {
	if rows > 0 {
		return fmt.Sprintf("\r\x1b[%dA", rows)
	}
	return "\r"
}

// lastRow returns the row on which text ends, counted from 0, and the byte offset at which that row
// starts. Text that fills a row exactly ends on the next row.
func lastRow(text string, width int) (row, start int) {
	col := 0
	for at := 0; at < len(text); {
		g, rest := phrase.First(text[at:])
		col += g.Width
		if col > width {
			row, start, col = row+1, at, g.Width
		}
		if at = len(text) - len(rest); col == width {
			row, start, col = row+1, at, 0
		}
	}
	return row, start
}
