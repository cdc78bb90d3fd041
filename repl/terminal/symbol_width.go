package terminal

import (
	"slices"
	"strconv"
	"time"

	"github.com/charmbracelet/x/ansi"

	"conclave/util/text/lazy"
)

// widthProbe inserts a symbol before the text of the cursor's row, requests the cursor's position, and deletes the symbol.
// The cursor is reported in column 2. It is in column 3 if the terminal draws symbols of ambiguous width
// in two cells, as East Asian ones do, or reads the two bytes as Latin-1.
var widthProbe = ansi.SaveCursor + "\r" + ansi.InsertCharacter(2) + "·" + ansi.RequestCursorPositionReport +
	"\r" + ansi.DeleteCharacter(2) + ansi.RestoreCursor

// positionReport matches the reply to widthProbe, and captures its column.
var positionReport = lazy.Regexp(`\x1b\[[0-9]+;([0-9]+)R`)

// widthTimeout replaces replyTimeout if widthProbe is the only request. It can be short, because a
// key that answers the first frame arrives after the reply, however slow the connection is.
const widthTimeout = 250 * time.Millisecond

// widthQuery tracks the request for the width of a symbol. A terminal is asked only once.
type widthQuery struct {
	wasSent, isAwaited, isWide bool
	reportWide                 func()
}

// QuerySymbolWidth asks the terminal whether it draws a symbol in one cell, and returns at once. If it does not,
// reportWide is called on a new goroutine. The caller must hold the terminal's Keys.
func (t *Terminal) QuerySymbolWidth(reportWide func()) {
	isFirst := false
	t.keys.update(func() {
		q := &t.keys.query
		q.width.reportWide = reportWide
		isFirst = !q.width.wasSent
		if isFirst {
			q.width.wasSent = true
			q.width.isAwaited = true
			q.deadline = time.Now().Add(widthTimeout)
		} else if q.width.isWide {
			go reportWide()
		}
	})
	if isFirst {
		t.write(widthProbe)
	}
}

// takeReply handles the reply if input has all of it, and returns the rest. The dashboard would read the
// reply as F3 with a modifier.
func (q *widthQuery) takeReply(input []byte) []byte {
	if !q.isAwaited {
		return input
	}
	match := positionReport().FindSubmatchIndex(input)
	if match == nil {
		return input
	}
	column, _ := strconv.Atoi(string(input[match[2]:match[3]]))
	q.isAwaited = false
	q.isWide = column > 2
	if q.isWide {
		go q.reportWide()
	}
	return slices.Delete(input, match[0], match[1])
}
