package screen

import (
	"strings"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file has the lines that follow the results:
//
//	theme: light                      a notice from the dashboard, or how to begin
//	[KILL n2]  [DROP m4] [DUP m4]     two groups of buttons

// noticeLines returns the faults of the network's links, and the notice.
func (p *painter) noticeLines() (lines []displayLine) {
	if faults := p.s.Network.Faults; faults != nil {
		lines = append(lines, newLine(span{strings.Join(faults, "   "), style.Doubt}))
	}
	return append(lines, newLines(p.wrapNotice())...)
}

// wrapNotice returns the rows of the notice, without those that the layout has denied it.
func (p *painter) wrapNotice() []spans {
	const maxRows = 3
	if p.s.Notice == "" {
		return nil
	}
	notice := spans{{p.s.Notice, style.Accent}}
	numRows := len(notice.wrap(p.lineWidth(), 0, maxRows)) - p.deniedNoticeRows
	return notice.wrap(p.lineWidth(), 0, max(numRows, 1))
}

// howToBeginLines returns the lines that tell the user how to begin, for a screen without results.
func (p *painter) howToBeginLines() (lines []displayLine) {
	prompt := &p.ui.State.Prompt
	switch {
	case p.s.Notice != "", len(p.s.Caption) > 0, p.s.Traffic != nil, p.isPlayingSchedule():
		// The user has already begun.
		return nil
	case p.ui.Opening != nil && p.s.Mode == scene.Playing:
		// The lesson begins by itself.
		return nil
	case p.s.Step.Facts.LacksCaptions:
		return []displayLine{dimLine("press space to start. For captions, add lines such as  SAY Bob pays Joe.")}
	case len(p.s.Script.Lines) > 0:
		return []displayLine{dimLine("press space to start")}
	case prompt.HidesExample:
		return []displayLine{dimLine("type a statement, or ? for help")}
	case prompt.Invitation == nil:
		// The prompt suggests no example commit, as when it is closed.
		return []displayLine{newLine(span{"type  ", style.Dim}, span{"PUT bob 10", style.Accent},
			span{"  to start, or ? for help", style.Dim})}
	}
	for _, item := range prompt.Invitation {
		text := spans{{item.Key, style.Strong}, {item.Text, style.Text}}
		// A statement that does not fit gets its own line.
		if text.width()+phrase.Width(item.Statement) > p.lineWidth() {
			lines = append(lines, newLine(text...))
			text = spans{{"  ", style.Text}}
		}
		lines = append(lines, newLine(append(text, span{item.Statement, style.Accent})...))
	}
	return lines
}

// Button is a statement that a click on its label runs, such as [KILL n2]. The buttons inject or
// repair a fault. No two have the same label.
type Button struct {
	Label, Statement string
	Description      string // in plain words, for the dashboard's version in a browser
}

// ButtonGroup holds the buttons for one node or message.
type ButtonGroup struct {
	Subject string // the node or message, shown before the buttons; "" if their labels name it
	Buttons []Button
}

func (b Button) span() span { return span{"[" + b.Label + "]", style.Accent} }

// buttonLines returns the prompt's note, such as why time does not pass, and its buttons. The first
// group starts a new line, and so does a group that does not fit.
func (p *painter) buttonLines() (lines []displayLine) {
	w := p.lineWidth()
	if note := p.ui.State.Prompt.Note; note != "" {
		const maxRows = 2
		lines = newLines(spans{{note, style.Strong}}.wrap(w, 0, maxRows))
	}
	for i, g := range p.ui.State.Prompt.Buttons {
		var group spans
		if g.Subject != "" {
			group = spans{{g.Subject + " ", style.Text}}
		}
		for _, b := range g.Buttons {
			group = append(group, b.span(), span{" ", style.Text})
		}
		if last := len(lines) - 1; i > 0 && lines[last].width()+group.width() <= w {
			lines[last].spans = append(append(lines[last].spans, span{" ", style.Text}), group...)
		} else {
			lines = append(lines, newLine(group...))
		}
	}
	return lines
}

// ButtonAt returns the button at a cell of the screen, if there is one.
func ButtonAt(s *scene.Scene, ui *UI, w, h, x, y int, st *style.Styles) (Button, bool) {
	p := newPainter(s, ui, w, h, st)
	row := y - p.at.results.Y
	// A listed account replaces the results.
	if row < 0 || row >= p.at.results.H || p.listsAccount() {
		return Button{}, false
	}
	lines, _ := p.fittedResults()
	if row >= len(lines) {
		return Button{}, false
	}
	clicked := lines[row].spanAt(x - changeMarkWidth)
	for _, g := range ui.State.Prompt.Buttons {
		for _, b := range g.Buttons {
			// Labels are unique, so the span identifies the button.
			if b.span() == clicked {
				return b, true
			}
		}
	}
	return Button{}, false
}

// spanAt returns the span that covers column x, or the zero span.
func (ss spans) spanAt(x int) span {
	for _, s := range ss {
		if x >= 0 && x < phrase.Width(s.Text) {
			return s
		}
		x -= phrase.Width(s.Text)
	}
	return span{}
}
