package screen

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/layout"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// Screen renders a scene for a terminal of w columns and h rows. The result has h lines, none wider
// than w.
func Screen(s *scene.Scene, ui *UI, w, h int, st *style.Styles) string {
	return Paint(s, ui, w, h, st).Render(st)
}

// Paint is like Screen but returns the canvas, which package picture can export.
func Paint(s *scene.Scene, ui *UI, w, h int, st *style.Styles) *canvas.Canvas {
	return newPainter(s, ui, w, h, st).paint()
}

func (p *painter) paint() *canvas.Canvas {
	ui := p.ui
	if p.isTooSmall() {
		p.drawTooSmall()
		return p.c
	}
	if !slices.ContainsFunc(ui.Overlays, func(o Overlay) bool { return isFullScreen(&o) }) {
		p.drawHeader()
		p.drawNodeStrip()
		p.drawCards()
		p.drawPicture()
		p.drawTitlePage()
		p.drawDivider()
		p.drawSchedule()
		if p.listsAccount() {
			p.drawAccountSteps()
		} else {
			p.drawResults()
		}
		p.drawCaption()
	}
	for i := range ui.Overlays {
		// What is behind an overlay is greyed out, except that a text box explains the screen
		// around it.
		if isTextBox := ui.Overlays[i].Kind == Words; !isTextBox {
			p.c.Mute(style.Line)
		}
		p.drawOverlay(&ui.Overlays[i])
	}
	p.drawFooter()
	if ui.State.Banner != "" {
		p.drawBanner()
	}
	return p.c
}

// painter paints one frame.
type painter struct {
	c  *canvas.Canvas
	s  *scene.Scene
	ui *UI
	st *style.Styles

	keys *keyfit.Set // caches sceneKeys

	cards    []*card   // in node order
	margin   int       // the width of the labels beside them
	table    tableRows // the rows of each part of the cards
	forecast *painter  // sizes the table while a statement plays, and is otherwise nil
	picture  picture
	caption  []string // wrapped
	schedule []spans  // the textbook schedule that the statement PLAY is running, or nil
	at       regions

	deniedNoticeRows int // the rows of the notice that have gone to more important facts

	divider      divider
	accountSteps []spans // wrapped
}

// regions holds the parts of the screen from top to bottom, between the header and the key hints.
type regions struct{ strip, cards, picture, divider, schedule, results, caption canvas.Rect }

func newPainter(s *scene.Scene, ui *UI, w, h int, st *style.Styles) *painter {
	p := &painter{c: canvas.New(w, h), s: s, ui: ui, st: st}
	p.layOut()
	return p
}

func (p *painter) isTooSmall() bool {
	return p.c.W < layout.LeastWidth || p.c.H < layout.LeastHeight
}

// selectedNode returns the index of the node that the user has selected, or -1. The zero Focus is
// both the first card and no selection, which isCardSelected tells apart.
func (p *painter) selectedNode() int {
	if f := p.ui.Focus; f.Panel == Cards && (f.Item > 0 || p.ui.State.isCardSelected) {
		return f.Item
	}
	return -1
}

func (p *painter) isSelected(n *scene.Node) bool {
	i := p.selectedNode()
	return i >= 0 && i < len(p.s.Nodes) && n == &p.s.Nodes[i]
}

func (p *painter) drawTooSmall() {
	text := fmt.Sprintf(
		"The dashboard needs %d columns and %d rows; this terminal has %d and %d. "+
			"Use a smaller font or a larger window. Press q to quit.",
		layout.LeastWidth, layout.LeastHeight, p.c.W, p.c.H)
	a := p.c.All()
	lines := phrase.Break(cmp.Or(p.ui.State.Banner, text), a.W)
	if p.s.Notice != "" {
		lines = append(lines, phrase.Break(p.s.Notice, a.W)...)
	}
	for y, l := range lines {
		a.Put(0, centred(len(lines), a.H)+y, l, style.Text)
	}
}
