package screen

import (
	"cmp"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
	"conclave/tui/internal/widget"
	"conclave/util/text/phrase"
)

// This file draws the footer:
//
//	 ╭────────────╮
//	 │▸ COMMIT    │                          the completions or a note, over the rows above
//	 ╰────────────╯
//	enter run   tab complete      ? help     the key hints
//	kv> COM▏                                 the input line
//
// The input line is one of three. The prompt takes statements, as the REPL does; it stays on the
// screen while it is closed, that is, while keys are shortcuts. The command line, after ":", takes
// one statement and disappears. While either is open, UI.Command holds its text. The filter, after
// "/", selects the rows of a list.

// footerRows returns the rows of the footer: the key hints, and below them the prompt if it is
// shown.
func (p *painter) footerRows() int {
	if p.ui.State.Prompt.IsShown {
		return 2
	}
	return 1
}

// footerTop returns the first row of the footer.
func (p *painter) footerTop() int { return p.c.H - p.footerRows() }

// drawFooter draws the feedback to a key below an overlay, the key hints and the input line. Without a
// prompt, the hints and the line share one row.
func (p *painter) drawFooter() {
	p.drawFeedback()
	footer, prompt := rowsFrom(p.c.All(), p.footerTop(), p.footerRows()), &p.ui.State.Prompt
	footer.Fill(style.Text)
	filter := OpenFilter(p.ui)
	// The list of results takes the keys from the line on which it was opened.
	hasLine := p.ui.Command.Open && !p.listsResults()
	notice := p.ui.State.FooterNotice
	input := rowsFrom(footer, footer.H-1, 1)
	if isTyping := hasLine || filter != nil; prompt.IsShown || !isTyping {
		drawHints(footer, p.ui.Hints, notice)
	} else if notice != "" && hasLine {
		drawNoticeBesideLine(input, p.ui.Command.Text, notice)
	}
	switch {
	case hasLine:
		p.drawCommandLine(input)
	case filter != nil:
		p.drawInput(input, "/ ", *filter)
	case prompt.IsShown:
		// A closed prompt keeps what the user had typed.
		input.Put(edgeWidth, 0, prompt.Label+prompt.Draft, style.Line)
	}
}

// drawBanner draws State.Banner, which must not be empty, as a band above the footer.
func (p *painter) drawBanner() {
	lines := phrase.Break(p.ui.State.Banner, p.c.W-2*edgeWidth)
	a := rowsFrom(p.c.All(), p.footerTop()-len(lines), len(lines))
	a.Fill(style.BandBad)
	for y, line := range lines {
		a.Put(edgeWidth, y, line, style.BandBad)
	}
}

// drawNoticeBesideLine draws as much of a notice as fits to the right of the command line's text.
func drawNoticeBesideLine(a canvas.Area, text, notice string) {
	// The reserved cells are for the label, the cursor and a gap.
	const reserved, minWidth = 6, 16
	if room := a.W - 2*edgeWidth - reserved - phrase.Width(text); room >= minWidth {
		a.PutRight(a.W-edgeWidth, 0, phrase.Cut(notice, room), style.Accent)
	}
}

// drawHints draws as many hints as fit, or else the notice if it is not empty. The last hint, which leads
// to the help or out of a mode, is always drawn, at the right edge.
func drawHints(a canvas.Area, hints []Hint, notice string) {
	if len(hints) == 0 {
		return
	}
	bindings := bindingsOf(hints)
	n := len(bindings) - 1
	last := spans(widget.ShortHelp(bindings[n:], a.W))
	lastX := max(a.W-edgeWidth-last.width(), edgeWidth)
	const gap = 2 // before the last hint
	room := lastX - edgeWidth
	if notice != "" {
		a.PutIn(edgeWidth, 0, room-gap, notice, style.Accent)
	} else {
		spans(widget.ShortHelp(bindings[:n], room-gap)).draw(a, edgeWidth, 0, room)
	}
	last.put(a, lastX, 0)
}

// drawInput draws a label and a text field, and returns the column after them.
func (p *painter) drawInput(a canvas.Area, label string, in Input) int {
	x := a.PutIn(edgeWidth, 0, a.W/2, label, style.Accent)
	line := widget.Line{Text: in.Text, Cursor: in.Cursor}
	// A screen without escape sequences has no backgrounds.
	cursorHasBackground := p.st.Ground(style.BandAccent)
	return spans(line.View(a.W-x, cursorHasBackground)).put(a, x, 0)
}

// drawCommandLine draws the command line or the prompt, and above it a syntax error, the earlier
// lines of a SQL statement, or the completions.
func (p *painter) drawCommandLine(a canvas.Area) {
	cmd, prompt := &p.ui.Command, &p.ui.State.Prompt
	label, note := ": ", span{cmd.Note, style.Doubt}
	if prompt.IsOpen {
		label = prompt.Label
		if prompt.EarlierLines != "" {
			note = span{phrase.Tail(prompt.EarlierLines, p.c.W-2*edgeWidth), style.Text}
		}
	}
	x := p.drawInput(a, cmp.Or(prompt.SearchLabel, label), cmd.Input)
	p.suggestion().put(a, x, 0)
	above := rowsFrom(p.c.All(), p.footerTop()-1, 1)
	if note.Text != "" {
		above.Fill(style.Text)
		inset(above, edgeWidth).Put(0, 0, note.Text, note.Ink)
	}
	if len(cmd.Candidates) > 0 {
		// The ends of this row would otherwise show beside the box.
		above.Fill(style.Text)
		p.drawCompletions(cmd)
	}
}

// suggestion returns the text after the cursor, which names the statement that tab types; or nil.
func (p *painter) suggestion() spans {
	const intro = "  tab types "
	prompt := &p.ui.State.Prompt
	switch {
	case prompt.Purpose != "":
		return spans{
			{intro, style.Dim},
			{prompt.Suggestion, style.Accent},
			{", which " + prompt.Purpose, style.Dim},
		}
	case prompt.Suggestion != "" && prompt.Suggestion == p.s.Step.Facts.Fix:
		return spans{{intro + "the fix", style.Dim}}
	case prompt.Suggestion != "" && len(p.s.Step.Results) > 0:
		// While there are no results, their area shows the suggestion already.
		return spans{{intro + prompt.Suggestion, style.Dim}}
	}
	return nil
}

// drawCompletions draws the completion candidates in a box above the footer. The box scrolls to the
// chosen one.
func (p *painter) drawCompletions(cmd *Command) {
	const maxRows, minWidth = 8, 12
	// The padding is left and right of a candidate, and likewise of the box.
	const padding = 2 * changeMarkWidth
	// The size excludes the borders.
	w, h := minWidth, min(len(cmd.Candidates), maxRows)
	for _, c := range cmd.Candidates {
		w = max(w, phrase.Width(c)+padding)
	}
	w = min(w, p.c.W-padding)
	box := p.c.At(canvas.Rect{
		X: changeMarkWidth,
		Y: p.footerTop() - h - boxBorders,
		W: w + boxBorders,
		H: h + boxBorders,
	})
	box.Fill(style.Text)
	inside := box.Box(canvas.Round, style.Line)
	numHidden := len(cmd.Candidates) - h
	top := clamp(cmd.Chosen-(h-1), 0, numHidden)
	for y, c := range cmd.Candidates[top : top+h] {
		if top+y == cmd.Chosen {
			rowsFrom(inside, y, 1).Fill(style.BandAccent)
			inside.Put(0, y, changeMark+" "+c, style.BandAccent)
		} else {
			inside.PutIn(changeMarkWidth, y, inside.W-changeMarkWidth-edgeWidth, c, style.Text)
		}
	}
	if numHidden > 0 {
		more := moreLabel(numHidden, "word", w-padding)
		box.PutRight(box.W-cornerWidth, box.H-1, padded(more), style.Dim)
	}
}
