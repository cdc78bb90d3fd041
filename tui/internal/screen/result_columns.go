package screen

import (
	"cmp"
	"slices"
	"strings"

	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// This file formats one result:
//
//	carol    T5   GET bob   → waits for bob  T4 is in doubt on n1
//	Session  Txn  Statement   Answer         Detail
//
// A trivial answer says only that the statement has succeeded. A problem is a failure, a wait or an
// unknown outcome, and its detail gives the reason.

// answerArrow separates a statement from its answer.
const answerArrow, answerArrowWidth = " → ", 3

// sessionLabel adds a colon to the name of a session that is named like a transaction, as in "T1:",
// to set it apart from the transaction beside it.
func sessionLabel(r *resultRow) string {
	if _, isTxn := phrase.ParseTxn(r.Session); isTxn {
		return r.Session + ":"
	}
	return r.Session
}

// txnLabel returns the transaction of a result, unless its session has the same name.
func txnLabel(r *resultRow) string {
	if r.Txn == r.Session {
		return ""
	}
	return r.Txn
}

// resultColumns holds the widths of the columns before the answer.
type resultColumns struct {
	session, txn, statement int
	maxStatement            int // limits the statement further, unless it is 0

	keys *keyfit.Set // at least those of the rows
}

// statementColumn returns the column at which a result's statement begins, and its further rows.
func (c resultColumns) statementColumn() int { return c.session + c.txn + 2*len(columnGap) }

// measureResults returns columns that are wide enough for the rows. A session's name gets at most a
// sixth of w.
func measureResults(rows []resultRow, w int) resultColumns {
	// The columns have least widths, so that short results do not move them.
	c := resultColumns{session: 5, txn: 2, statement: 16}
	c.keys = keyfit.Lazy(func() (words []string) {
		for i := range rows {
			words = slices.AppendSeq(words, keyfit.LongWords(rows[i].Statement))
		}
		return words
	})
	for i := range rows {
		c.session = max(c.session, min(phrase.Width(sessionLabel(&rows[i])), w/6))
		c.txn = max(c.txn, len(txnLabel(&rows[i])))
	}
	return c
}

// spans formats a result. It cuts the statement so that the answer ends within w cells, but gives
// up at most half of w for the answer.
func (c resultColumns) spans(r *resultRow, w int) spans {
	name, text, answer := style.Dim, style.Dim, style.Dim
	if r.IsNew {
		name = style.Strong
		text = style.Text
		answer = highlight(inkOf(r.Tone), !r.IsTrivial)
	}
	room := w - c.statementColumn() - answerArrowWidth
	answerText := c.keys.FitText(r.Answer, max(room-phrase.Width(r.Statement), room/2))
	available := room - min(phrase.Width(answerText), w/2)
	statement := cutStatement(c.keys, r.Statement, min(available, cmp.Or(c.maxStatement, available)))
	line := spans{
		{padRight(phrase.Cut(sessionLabel(r), c.session), c.session), name},
		{columnGap + padRight(txnLabel(r), c.txn) + columnGap, style.Dim},
		{padRight(statement, min(c.statement, available)), text},
		{answerArrow, style.Dim}, {answerText, answer},
	}
	if r.Detail != "" {
		text := c.keys.FitText(r.Detail, w-line.width()-len(columnGap))
		line = append(line, span{columnGap + text, style.Dim})
	}
	return line
}

// oneLine returns a result in a single row, with its detail cut at a word.
func (c resultColumns) oneLine(r *resultRow, w int) displayLine {
	const minDetailWidth = 17 // fewer words would mean nothing
	text := c.spans(r, w)
	if r.Detail != "" && text.width() > w {
		beforeDetail := text[:len(text)-1]
		room := w - beforeDetail.width()
		if room >= minDetailWidth {
			text = text.cutAtWord(w)
		} else if room > 0 {
			// Without any room, the answer reaches the edge, and is cut when it is drawn.
			text = append(beforeDetail, span{" …", style.Dim}).cutAtWord(w)
		}
	}
	return displayLine{spans: text, isChanged: r.IsNew}
}

// sharedLine returns two new results in one row without columns, and reports whether they fit in w
// cells. Only the second statement may be cut, which the user has seen while it waited:
//
//	RECOVER n1 → replayed 9 log records; ann: GET bob → 5, after waiting
func (c resultColumns) sharedLine(first, second *resultRow, w int) (line displayLine, fits bool) {
	const minStatementWidth = 4 // as in "GET…"
	answerOf := func(r *resultRow) spans {
		return spans{{answerArrow, style.Dim}, {r.Answer, highlight(inkOf(r.Tone), !r.IsTrivial)}}
	}
	text := append(spans{{first.Statement, style.Text}}, answerOf(first)...)
	text = append(text, span{"; ", style.Dim}, span{second.Session + ": ", style.Strong})
	room := w - text.width() - answerOf(second).width()
	if room < minStatementWidth || second.Status.IsProblem() {
		return displayLine{}, false
	}
	text = append(text, span{cutStatement(c.keys, second.Statement, room), style.Text})
	return displayLine{spans: append(text, answerOf(second)...), isChanged: true}, true
}

// lastResultLines returns the lines of the last result, the only one that is wrapped.
func (p *painter) lastResultLines(r resultRow, cols resultColumns, w, freeRows int) []displayLine {
	// The divider gives the reason, so the advice on what to do replaces it.
	isExplained := p.isExplainedAbove(&r)
	if isExplained {
		r.Detail = r.Advice
		// The advice matters more than the alignment of the answer.
		cols.statement -= clamp(cols.spans(&r, w).width()-w, 0, cols.statement)
	}
	rows := 1
	isLong := cols.statementColumn()+phrase.Width(r.Statement+r.Answer)+answerArrowWidth > w
	if isLong || (r.Status.IsProblem() && !isExplained) {
		// It takes two rows even if none is free.
		rows = clamp(freeRows, 2, 3)
	} else if r.IsTrivial || isExplained {
		// Only its detail says what has happened, or what to do.
		rows = clamp(freeRows, 1, 2)
	}
	// A row loses about this many cells to its indent and to the break at a word.
	const lossPerRow = 20
	textPerRow := w - lossPerRow
	// The statement gets what the reason leaves, but at least half a row.
	if r.Status.IsProblem() && r.Detail != "" && !isExplained {
		cols.maxStatement = max(rows*textPerRow-phrase.Width(r.Detail), w/2)
	}
	unwrappedWidth := w + (rows-1)*textPerRow
	if repair := r.Result.Repair; repair != "" && strings.Contains(r.Detail, repair) {
		r.Detail, rows = cols.fitRepair(r, w, unwrappedWidth, rows)
	}
	if rows == 1 {
		return []displayLine{cols.oneLine(&r, w)}
	}
	lines := newLines(cols.wrap(&r, w, unwrappedWidth, rows))
	lines[0].isChanged = r.IsNew
	return lines
}

// wrap breaks a result into rows. A long key may leave much of a row empty, so if the last row is too
// wide, the keys are cut further.
func (c resultColumns) wrap(r *resultRow, w, unwrappedWidth, rows int) []spans {
	lines := c.spans(r, unwrappedWidth).wrap(w, c.statementColumn(), rows)
	for keyWidth := w - c.statementColumn(); keyWidth >= briefKeyWidth; keyWidth /= 2 {
		if lines[len(lines)-1].width() <= w {
			break
		}
		fitted := *r
		fitted.Statement = c.keys.FitEach(r.Statement, keyWidth)
		fitted.Answer = c.keys.FitEach(r.Answer, keyWidth)
		fitted.Detail = c.keys.FitEach(r.Detail, keyWidth)
		lines = c.spans(&fitted, unwrappedWidth).wrap(w, c.statementColumn(), rows)
	}
	return lines
}

// fitRepair returns a detail and a number of rows with which the repair in the detail of r is whole. It
// first adds rows, and then drops words from the end of the text before the repair.
func (c resultColumns) fitRepair(r resultRow, w, unwrappedWidth, minRows int) (text string, rows int) {
	const maxRows = 3
	repair := r.Result.Repair
	before, after, _ := strings.Cut(r.Detail, repair)
	words := strings.Fields(before)
	for {
		r.Detail = before + repair
		if after != "" { // the mark of a cut needs room too
			r.Detail += " …"
		}
		rows = len(c.spans(&r, unwrappedWidth).wrap(w, c.statementColumn(), maxRows+1))
		if rows <= maxRows || len(words) == 0 {
			return before + repair + after, max(rows, minRows)
		}
		words = words[:len(words)-1]
		before = strings.Join(words, " ") + "… "
	}
}
