package screen

import (
	"slices"
	"strconv"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/listsearch"
	"conclave/tui/internal/resultlog"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// This file has the list of all results, an overlay with a cursor:
//
//	╭─ results: 3 statements, 1 failed ───────────────────────────╮
//	│    1  main   T1  PUT cat tom      → committed @2            │
//	│ ▸✗ 2  main   T2  INCR cat 1       → not integer  cat is tom │    the selected row, a failure
//	│    3  main   T3  GET cat          → tom                     │
//	│       carol  T5  GET bob          → waits for bob           │    a statement without a result yet
//	╰─────────────────────────────────────────────────────────────╯

// resultList is the content of the overlay AllResults.
type resultList struct {
	rows       []resultlog.Row // those of the waiting sessions come last, and have no Number
	numDropped int

	// matches has the index in rows of each row that passes filter. It is nil until the first search.
	matches []int
	filter  string
	count   listsearch.Count
}

// ResultsOverlay returns the list of the rows of log, and of the sessions that wait in s. Its last
// row is selected.
func ResultsOverlay(log resultlog.Log, s *scene.Scene) Overlay {
	o := Overlay{Kind: AllResults, Scroll: Bottom}
	SetResults(&o, log, s)
	return o
}

// listsResults reports whether the list is open. Other overlays may be above it.
func (p *painter) listsResults() bool {
	return slices.ContainsFunc(p.ui.Overlays, func(o Overlay) bool { return o.Kind == AllResults })
}

// SetResults replaces the rows of a ResultsOverlay. A cursor on the last row moves to the new last
// row.
func SetResults(o *Overlay, log resultlog.Log, s *scene.Scene) {
	list := &resultList{}
	list.rows, list.numDropped = log.Rows()
	o.Title = list.title()
	statuses := &s.Step.Facts
	for i := range s.Sessions {
		if session := &s.Sessions[i]; slices.Contains(s.Step.Waiting, session.Name) && !session.Saga {
			row := sessionRow(session, statuses)
			txn, _ := phrase.ParseTxn(session.Txn)
			list.rows = append(list.rows, resultlog.Row{Result: row.Result, TxnID: txn})
		}
	}
	if old := o.results; old == nil || o.cursor >= len(old.rows)-1 {
		o.cursor = len(list.rows) - 1
	} else {
		o.cursor -= list.numDropped - old.numDropped
	}
	o.results = list
}

func (l *resultList) title() string {
	title := "results: " + phrase.Count(len(l.rows), "statement")
	numFailed := 0
	for i := range l.rows {
		if l.rows[i].IsFailure {
			numFailed++
		}
	}
	if numFailed > 0 {
		title += ", " + phrase.Number(numFailed) + " failed"
	}
	if l.numDropped > 0 {
		title += "; " + phrase.Number(l.numDropped) + " earlier dropped"
	}
	return title
}

// layOut returns a blank line for each row that matches filter. Formatting thousands of rows would
// make the user wait, so drawResultRows formats only those that the viewport shows.
func (l *resultList) layOut(filter string) ([]displayLine, searchResult) {
	l.search(filter)
	found := searchResult{filter, "result", l.count}
	if len(l.rows) == 0 {
		return []displayLine{dimLine("No statement has run yet.")}, found
	}
	return found.orNoMatch(make([]displayLine, len(l.matches))), found
}

// search brings matches up to date.
func (l *resultList) search(filter string) {
	if l.matches != nil && l.filter == filter {
		return
	}
	q := listsearch.Parse(filter)
	l.filter = filter
	l.matches = []int{}
	l.count = listsearch.Count{NumOmitted: l.numDropped}
	for i := range l.rows {
		r := &l.rows[i]
		if l.count.Add(q.Matches(r.Session, r.Txn, r.Statement, r.Answer, r.Detail), r.IsCut) {
			l.matches = append(l.matches, i)
		}
	}
}

// drawResultRows draws the rows that the viewport of o shows. The first column of a is for the cursor.
func drawResultRows(a canvas.Area, o *Overlay) {
	l, top := o.results, o.viewport.YOffset()
	visible := l.matches[top:min(top+o.viewport.Height(), len(l.matches))]
	rows := make([]resultRow, len(visible))
	var keys []string
	for y, at := range visible {
		rows[y] = brightRow(&l.rows[at])
		keys = slices.AppendSeq(keys, keyfit.LongWords(rows[y].Statement))
	}
	cols := measureResults(rows, a.W)
	cols.keys = keyfit.Of(keys...)
	numberWidth := len(strconv.Itoa(l.numDropped + len(l.rows)))
	for y, at := range visible {
		head := rowHead(&l.rows[at], numberWidth)
		isSelected := top+y == o.cursorLine()
		if isSelected {
			head = head.in(style.BandAccent)
		}
		drawChangeMark(a, y, isSelected)
		x := head.put(a, cursorWidth, y)
		// The mark of a detail that does not fit must not replace the end of the answer.
		cols.oneLine(&rows[y], a.W-x-phrase.Width(" …")).put(a, x, y)
	}
}

// cursorWidth is the width of the mark of the selected row.
const cursorWidth = 1

// brightRow returns a row in the inks of a new result. Those of an earlier one would hide its tone.
func brightRow(r *resultlog.Row) resultRow {
	row := resultRow{Result: r.Result}
	row.IsNew = true
	return row
}

// rowHead returns the mark of a failure, and the row's number.
func rowHead(r *resultlog.Row, numberWidth int) spans {
	mark, number := " ", ""
	if r.IsFailure {
		mark = "✗"
	}
	if r.Number > 0 {
		number = strconv.Itoa(r.Number)
	}
	return spans{{mark + " ", style.Bad}, {padLeft(number, numberWidth) + columnGap, style.Dim}}
}

// cursorLine returns the index of the selected line, or -1 if there is none. If the filter hides the
// cursor's row, the next row that matches is selected, or else the last.
func (o *Overlay) cursorLine() int {
	if o.results == nil {
		return -1
	}
	line, _ := slices.BinarySearch(o.results.matches, o.cursor)
	return min(line, len(o.results.matches)-1)
}

// moveCursor moves the cursor down by a number of lines. It stops at either end.
func (o *Overlay) moveCursor(lines int) {
	if line := o.cursorLine(); line >= 0 {
		matches := o.results.matches
		o.cursor = matches[clamp(line+lines, 0, len(matches)-1)]
	}
}

// keepCursorInView scrolls the viewport as little as is needed.
func (o *Overlay) keepCursorInView() {
	if line, v := o.cursorLine(), &o.viewport; line >= 0 {
		v.SetYOffset(clamp(v.YOffset(), line-v.Height()+1, line))
		o.Scroll = v.YOffset()
	}
}

// SelectedResult returns the selected row of a ResultsOverlay, or nil if it shows none.
func SelectedResult(o *Overlay) *resultlog.Row {
	// The user may have edited the filter since the last frame.
	o.results.search(o.filter.Text)
	if line := o.cursorLine(); line >= 0 {
		return &o.results.rows[o.results.matches[line]]
	}
	return nil
}

// SelectFailure selects the next (direction 1) or the previous (-1) failure that the filter shows,
// and reports whether there is one.
func SelectFailure(o *Overlay, direction int) bool {
	o.results.search(o.filter.Text)
	l := o.results
	for line := o.cursorLine() + direction; line >= 0 && line < len(l.matches); line += direction {
		if l.rows[l.matches[line]].IsFailure {
			o.cursor = l.matches[line]
			return true
		}
	}
	return false
}

// WholeText returns all the text of a row, wrapped to width w.
func WholeText(r *resultlog.Row, w int) (lines []string) {
	const indent, maxLines = len("  "), 40
	for _, text := range []string{r.Session + ": " + r.Statement, "→ " + r.Answer, r.Detail} {
		if text == "" {
			continue
		}
		for _, line := range (spans{{text, style.Text}}).wrap(w, indent, maxLines) {
			lines = append(lines, line.text())
		}
	}
	return lines
}
