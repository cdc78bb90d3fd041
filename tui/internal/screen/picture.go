package screen

import (
	"fmt"
	"slices"
	"strings"

	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/layout"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/draw/timeline"
	"conclave/util/text/phrase"
)

// This file chooses the picture, and has two that are lines of text: the tables of statements, and
// the timeline.
//
// Step.IsRequested means that a statement or the user has asked for a picture: the timeline if the
// scene has one, or else the sequence diagram.

// titleRows is the height of the title that drawTitle gives a picture.
const titleRows = 1

// sagaRows is the height of a saga's picture.
const sagaRows = 6

// picture is the one drawing or table between the cards and the results.
type picture struct {
	// A picture that can be shortened has a claim. A picture that must be whole has a wantedHeight,
	// which goes before the facts of the cards. If it still lacks rows, the strip replaces the
	// cards, unless a flag below is set.
	claim             claim
	wantedHeight      int
	minCardHeight     int  // the cards do not shrink below this height; 0 for the default
	keepsLocksVisible bool // the picture needs the cards, which show the locks that it is about
	// isSequence marks the sequence diagram, which needs the cards because its lifelines run down
	// from them.
	isSequence bool
	isSaga     bool
	// hasFault means that the sequence diagram has a crash, a restart, a partition or another fault.
	hasFault bool
	// claimWithin returns the claim of a sequence diagram that cannot have more than h rows.
	claimWithin func(h int) claim

	// A picture is either drawn by draw, or consists of a title, headings, and lines that scroll
	// below them.
	draw            func(canvas.Area)
	title, note     string
	headings, lines []displayLine
	// defaultTop is the first visible line until the user scrolls. Bottom shows the last lines.
	defaultTop int
}

func (pic *picture) isText() bool { return pic.draw == nil }

// dropMarks rebuilds the cards without Step.Marks. It does not change the caller's scene.
func (p *painter) dropMarks() {
	unmarked := *p.s
	unmarked.Step.Marks = nil
	p.s = &unmarked
	for _, c := range p.cards {
		p.addEntries(c)
	}
}

// choosePicture returns the picture of the step. What the user has selected comes first, then what
// a statement has asked for, and then what explains the state of the cluster best.
// showsMarks means that Step.Marks stand in for Step.Tables.
func (p *painter) choosePicture(showsMarks bool) picture {
	// These views are complete at these heights.
	const loadRows, trafficRows = 16, 21
	s := p.s
	isMessage := func(m scene.Mark) bool { return m.Kind == scene.MarkMessage }
	selected := p.ui.Focus.Panel
	// Only the diagram shows the messages in flight, which the user steps through. In a schedule,
	// the user steps through operations instead, so the messages matter only inside an operation or
	// at a fault (ShowsMessages).
	hasMessages := len(s.Network.Messages) > 0
	followsMessages := s.Step.Schedule.ShowsMessages || (hasMessages && !p.isPlayingSchedule())
	switch {
	case p.listsAccount():
		// The account's steps refer to the diagram's rows by number.
		return p.sequencePicture()
	case selected == Events:
		return p.eventList()
	case selected == Script:
		return p.scriptList()
	case selected == Sessions:
		return p.sessionList()
	case s.Step.Tables != nil && !showsMarks && selected != Wire:
		// Tables give way to a selected message, which they would hide.
		if p.areTablesAboutRaftView() {
			return p.withRaftLogs(p.tables())
		}
		return p.tables()
	case s.Load != nil:
		return picture{wantedHeight: loadRows, minCardHeight: basicCardHeight, draw: p.drawLoad}
	case s.Traffic != nil:
		return picture{
			wantedHeight:  trafficRows,
			minCardHeight: basicCardHeight,
			draw:          p.drawTraffic,
		}
	case s.Raft != nil:
		return p.raftPicture()
	case selected == Wire, selected == Diagram, slices.ContainsFunc(p.s.Step.Marks, isMessage):
		return p.sequencePicture()
	case s.Timeline != nil:
		return p.timeline()
	case s.Step.IsRequested:
		return p.sequencePicture()
	case s.Saga != nil:
		return picture{wantedHeight: sagaRows, isSaga: true, draw: p.drawSaga}
	case s.Step.WaitGraph != nil && !followsMessages:
		return p.waitForPicture(s.Step.WaitGraph)
	}
	return p.sequencePicture()
}

func (p *painter) drawPicture() {
	a, pic := p.c.At(p.at.picture), &p.picture
	if !pic.isText() {
		pic.draw(a)
		return
	}
	visible := p.visibleLines()
	var hidden []string
	if visible.above > 0 {
		hidden = append(hidden, fmt.Sprintf("↑ %d above", visible.above))
	}
	if visible.below > 0 {
		hidden = append(hidden, fmt.Sprintf("↓ %d below", visible.below))
	}
	if pic.title != "" {
		drawTitle(a, pic.title, pic.note, span{strings.Join(hidden, "  "), style.Dim})
		a = rowsFrom(a, titleRows, a.H)
	}
	drawLines(a, slices.Concat(pic.headings, pic.lines[visible.above:len(pic.lines)-visible.below]))
}

// tableCache holds formatted tables, because a table can have thousands of rows.
type tableCache struct {
	of    []*result.Result
	w     int
	lines []displayLine
}

// tables returns the step's results as the prompt would print them.
func (p *painter) tables() picture {
	all, cached := p.s.Step.Tables, &p.ui.tables
	if w := p.lineWidth(); !slices.Equal(cached.of, all) || cached.w != w {
		// The summary is nil unless the results compare several schedules.
		*cached = tableCache{of: all, w: w, lines: scheduleSummary(all, w)}
		for _, r := range all {
			// The title names only the first result, so a result after other lines needs a heading.
			if cached.lines != nil {
				heading := newLine(span{lang.Escape(r.Statement), style.Strong})
				cached.lines = append(cached.lines, heading)
			}
			cached.lines = append(cached.lines, p.tableLines(r, w)...)
		}
	}
	title := lang.Escape(all[0].Statement)
	return picture{title: title, lines: cached.lines, wantedHeight: titleRows + len(cached.lines)}
}

// tableLines returns one result, wrapped to width w.
func (p *painter) tableLines(r *result.Result, w int) []displayLine {
	// Longer lines are hard to read.
	const maxTextWidth = 100
	lines := textLines(readableLines(r, min(w, maxTextWidth), w), w)
	isOnlyTable := r.Rows != nil && r.Text == "" && r.Outcome == ""
	// If no row is wrapped, the first line names the columns.
	if isOnlyTable && len(lines) == 1+len(r.Rows.Rows) {
		lines[0].spans = lines[0].in(style.Dim)
	}
	if isScheduleResult(r) {
		return append(scheduleAnalysis(r, min(w, maxTextWidth), p.st), lines...)
	}
	return lines
}

// ResultLines returns the lines that the prompt would print for r, without the remarks around them.
func ResultLines(r *result.Result, width int) []string {
	return printedLines(&repl.Text{Width: func() int { return width }}, r)
}

// LinearLines is like ResultLines, but has sentences in place of pictures and tables, for a screen reader.
func LinearLines(r *result.Result, width int) []string {
	printer := &repl.Text{Width: func() int { return width }}
	printer.IsLinear = true
	return printedLines(printer, r)
}

func printedLines(printer *repl.Text, r *result.Result) []string {
	plain := *r
	plain.Notes = nil
	if !scene.HasWarningsInReport(r) {
		plain.Warnings = nil
	}
	plain.By = ""
	plain.Resumed = false
	return strings.Split(strings.TrimRight(string(printer.Append(nil, &plain)), "\n"), "\n")
}

// timeline returns the statements of overlapping transactions side by side. Its footer has the
// verdict on their serializability, followed by a line for each dependency.
func (p *painter) timeline() picture {
	w := p.c.W - pictureMargins
	page := p.timelinePage(w)
	pic := picture{title: "timeline", defaultTop: Bottom}
	for _, l := range page.Header {
		pic.headings = append(pic.headings, newLine(tonedSpans(l)...))
	}
	for _, l := range slices.Concat(page.Body, page.Footer) {
		pic.lines = append(pic.lines, newLine(tonedSpans(l)...))
	}
	// The note of an empty timeline says why it is empty.
	if len(page.Body) == 0 && len(p.s.Timeline.Notes) == 0 {
		pic.lines = []displayLine{dimLine("No transaction has begun yet.")}
	}
	switch {
	case p.s.Step.IsRequested:
		// The footer's lines on dependencies only repeat the body's arrows. If they would push the
		// body out of view, a count replaces them.
		repeated := timeline.NumEdgeLines(p.s.Timeline, w)
		hasVerdict := repeated < len(page.Footer)
		// The header, the strip and the results leave about this many rows.
		maxRows := p.c.H * 6 / 10
		isTooLong := titleRows+len(pic.headings)+len(page.Body)+len(page.Footer) > maxRows
		if isTooLong && hasVerdict && repeated > 0 {
			pic.lines = pic.lines[:len(pic.lines)-repeated]
			verdict := &pic.lines[len(pic.lines)-1]
			more := moreLabel(repeated, "line", p.c.W)
			verdict.spans = append(verdict.spans, span{"  " + more, style.Dim})
		}
		pic.wantedHeight = titleRows + len(pic.headings) + len(pic.lines)
	case p.isPlayingSchedule():
		// The schedule's locks and versions must stay visible on the cards.
		pic.wantedHeight = titleRows + len(pic.headings) + len(pic.lines)
		const lockRows, versionRows, phaseRows, walRows = 2, 2, 1, 1
		pic.minCardHeight = boxBorders + lockRows + versionRows + phaseRows + walRows
		pic.keepsLocksVisible = true
	default:
		const latestRows = 6
		all := titleRows + len(pic.headings) + len(pic.lines)
		pic.claim = anyHeightUpTo(levelEssential, min(latestRows, all))
		// A caption may refer to any of its lines.
		earlier := levelBackground
		if p.s.Caption != nil {
			earlier = levelSupporting
		}
		pic.claim = append(pic.claim, anyHeightUpTo(earlier, min(all, p.c.H))...)
	}
	return pic
}

// timelinePage lays the timeline out in w cells. A requested timeline is abridged if that keeps its
// first rows from scrolling out of view.
func (p *painter) timelinePage(w int) timeline.Page {
	const stripRows, verdictRows, dividerRows, resultRows = 1, 1, 1, 1
	footerRows := layout.FooterRows(p.c.H, p.ui.State.Prompt.IsShown)
	otherRows := headerRows + stripRows + titleRows + verdictRows + dividerRows + resultRows +
		len(p.caption) + footerRows
	fits := func(page timeline.Page) bool {
		return len(page.Header)+len(page.Body) <= p.c.H-otherRows
	}
	whole := p.s.Timeline.Page(w)
	if !p.s.Step.IsRequested || fits(whole) {
		return whole
	}
	if abridged := timeline.Abridged(p.s.Timeline).Page(w); fits(abridged) {
		return abridged
	}
	return whole
}

// drawTitle draws the title row of a picture, and returns the area below it, within the margins:
//
//	─ name  note ──────────── status ──
func drawTitle(a canvas.Area, name, note string, status ...span) canvas.Area {
	// This many cells of the line stay visible before the name, and before the status.
	const minLine = 1
	a.Across(0, a.W, 0, "─", style.Line)
	// The status is inset as on a box.
	end := a.W - cornerWidth
	if w := spans(status).width(); w > 0 {
		x := end - w - labelPadding
		space := spans{{" ", style.Dim}}
		slices.Concat(space, status, space).put(a, x, 0)
		end = x - minLine
	}
	title := spans{{padded(phrase.Cut(name, end-2*minLine-labelPadding)), style.Strong}}
	if note != "" {
		title = append(title, span{padded(note), style.Dim})
	}
	title.draw(a, minLine, 0, end-minLine)
	return a.In(canvas.Rect{
		X: changeMarkWidth,
		Y: titleRows,
		W: a.W - pictureMargins,
		H: a.H - titleRows,
	})
}
