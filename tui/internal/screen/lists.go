package screen

import (
	"cmp"
	"slices"
	"strconv"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// This file has the three lists that replace the picture while the user has selected them. The
// brackets in their titles show that selection. The events and the script can also be opened as
// overlays.
//
//	─ [events] ──────────────────    ─ [script] ───────────    ─ [sessions] ─────────────
//	  2ms  n1  crashes                    3  PUT bob 1           main   T1  COMMIT → ok
//	▸ 5ms  n2  is blocked  T4        ▸    4  SAY …             ▸ carol  T2  GET bob → 1

// listRows is the height that a list wants.
const listRows = 12

func (p *painter) eventList() picture {
	pic := picture{title: "[events]", note: "f filters", defaultTop: Bottom, wantedHeight: listRows}
	events, found := p.matchingEvents(p.ui.State.searchedEvents)
	pic.note = cmp.Or(found.String(), pic.note)
	pic.lines = found.orNoMatch(eventLines(events))
	return pic
}

func eventLines(events []scene.Event) (lines []displayLine) {
	const minNodeWidth = 2
	timeWidth, nodeWidth := 0, minNodeWidth
	for i := range events {
		timeWidth = max(timeWidth, len(phrase.Duration(events[i].Time)))
		nodeWidth = max(nodeWidth, phrase.Width(events[i].Node))
	}
	for i := range events {
		e := &events[i]
		isNew := e.IsStep
		line := spans{{padLeft(phrase.Duration(e.Time), timeWidth) + "  ", style.Dim},
			{padRight(e.Node, nodeWidth) + "  ", style.Strong},
			{e.Words, highlight(inkOf(e.Tone), isNew)}}
		if e.Txn > 0 && !e.NamesTxn {
			line = append(line, span{"  " + phrase.Txn(e.Txn), style.Dim})
		}
		lines = append(lines, displayLine{spans: line, isChanged: isNew, entry: numberedEntry(e.Seq)})
	}
	if len(lines) == 0 {
		lines = append(lines, dimLine("Nothing has happened yet."))
	}
	return lines
}

func (p *painter) scriptList() picture {
	pic := picture{title: "[script]", lines: scriptLines(&p.s.Script), wantedHeight: listRows}
	// In a script, only the line that runs next has the change mark.
	next := slices.IndexFunc(pic.lines, func(l displayLine) bool { return l.isChanged })
	pic.defaultTop = max(next-listRows/2, 0)
	return pic
}

// scriptLines returns the lines of the script with their results.
func scriptLines(sc *scene.Script) (lines []displayLine) {
	for i := range sc.Lines {
		l := &sc.Lines[i]
		ink := style.Text
		switch {
		case i == sc.Next:
			ink = style.Accent
		case l.State == scene.Wrong:
			ink = style.Bad
		case l.State == scene.Ran:
			ink = style.Dim
		}
		text := l.Text
		if l.State == scene.ToCome || l.State == scene.Running {
			text = hideExpected(text)
		}
		const numberWidth = 4
		number := padLeft(strconv.Itoa(l.Number), numberWidth)
		line := spans{{number + "  ", style.Line}, {text, ink}}
		lines = append(lines, displayLine{spans: line, isChanged: i == sc.Next})
		for _, answer := range l.Answers {
			text := answer.Words
			if answer.Session != "" {
				text = answer.Session + ": " + text
			}
			lines = append(lines, newLine(span{"          " + text, inkOf(answer.Tone)}))
		}
	}
	return lines
}

// The parts of a script's line, as regular expressions. Each group captures a keyword, with what
// precedes it.
const (
	quotedString    = `"[^"]*"|'[^']*'`
	statementStart  = `(?:^|[;:])\s*` // a colon ends the name of a session
	restOfStatement = `(?:"[^"]*"|[^;])*`
	sayStatement    = `(` + statementStart + `SAY) .*`
	// expectation matches the end of "GET a => 1", or an EXPECT statement.
	expectation = `(?: =>|(` + statementStart + `EXPECT)) ` + restOfStatement
)

// spoilers matches what would give a result away. It also matches quoted strings, so as to skip
// their content.
var spoilers = lazy.Regexp(`(?i)` + quotedString + `|` + sayStatement + `|` + expectation)

// hideExpected hides the captions and expected results in a line that has not run yet.
func hideExpected(text string) string {
	return spoilers().ReplaceAllStringFunc(text, func(match string) string {
		if match[0] == '"' || match[0] == '\'' {
			return match
		}
		// The keyword SAY or EXPECT stays visible.
		if keyword := spoilers().ReplaceAllString(match, "$1$2"); keyword != "" {
			return keyword + " …"
		}
		return ""
	})
}

func (p *painter) sessionList() picture {
	pic := picture{title: "[sessions]", wantedHeight: min(titleRows+len(p.s.Sessions), listRows)}
	var rows []resultRow
	for i := range p.s.Sessions {
		rows = append(rows, sessionRow(&p.s.Sessions[i], &p.s.Step.Facts))
	}
	cols := measureResults(rows, p.c.W)
	for i := range rows {
		line := newLine(cols.spans(&rows[i], p.lineWidth())...)
		if i == p.ui.Focus.Item {
			const linesAbove = 2
			// The session's name is highlighted, and the change mark points at the selection.
			line.spans[0].Ink = style.BandAccent
			line.isChanged = true
			pic.defaultTop = max(i-linesAbove, 0)
		}
		pic.lines = append(pic.lines, line)
	}
	return pic
}
