package screen

import (
	"fmt"
	"slices"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// drawSaga draws the steps of a saga from left to right, as boxes: as many as fit around its
// current step. In this file, a step is one of the saga's local transactions, and its compensation
// is the statement that undoes it.
//
//	╭─ 1  bob on n1 ───────╮  ┌╌ 2  zoe on n3 ╌╌╌╌╌╌╌┐    dashed unless the step has committed
//	│ committed            │─▸┊ running              ┊    the state
//	│ INCR bob -10         │  ┊ INCR zoe 10          ┊    the action
//	│ UNDO INCR bob 10     │  ┊                      ┊    the compensation, or why it has failed
//	╰──────────────────────╯  └╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌┘
func (p *painter) drawSaga(a canvas.Area) {
	s := p.s.Saga
	const minWidth, maxWidth, boxHeight, arrowWidth = 24, 34, 5, 2
	// Room is left for this many steps, so that the first boxes do not shrink as more steps run.
	const usualSteps = 3

	// A slot is a box and the arrow after it. The last arrow is not drawn, so it may be outside the
	// picture.
	slotsWidth := a.W - pictureMargins + arrowWidth
	maxSlots := max(slotsWidth/(minWidth+arrowWidth), 1)
	from, to := windowAround(s.Current, maxSlots, len(s.Steps))
	var steps []sagaBox
	for i := from; i < to; i++ {
		steps = append(steps, sagaBox{&s.Steps[i], p.sceneKeys()})
	}
	note := "run by " + s.Owner
	if deadline := p.s.Step.Facts.SagaDeadline; deadline != "" {
		note = deadline + ", " + note
	}
	if len(steps) < len(s.Steps) {
		note += fmt.Sprintf(", %d of %d steps shown", len(steps), len(s.Steps))
	}
	body := drawTitle(a, "saga "+s.Name, note)
	a.PutRight(a.W-cornerWidth, 0, padded(s.State), inkOf(s.Tone))
	if len(s.Steps) == 0 {
		body.PutCentre(body.H/2, "No step has run yet.", style.Dim)
		return
	}
	numSlots := max(len(steps), min(usualSteps, maxSlots))
	w := min(slotsWidth/numSlots-arrowWidth, maxWidth)
	h := min(body.H, boxHeight)
	// A compensation is not cut for the sake of the action. If one needs a further row, all boxes
	// have their state on the border instead.
	isCramped := slices.ContainsFunc(steps, func(b sagaBox) bool {
		return b.Compensation != "" && len(b.lines(w-boxBorders-2*edgeWidth)) >= h-boxBorders
	})
	for i, step := range steps {
		x := i * (w + arrowWidth)
		step.draw(body.In(canvas.Rect{X: x, W: w, H: h}), isCramped)
		if i > 0 {
			body.Put(x-arrowWidth, 1, "─▸", style.Line)
		}
	}
}

// sagaBox is the box of one step.
type sagaBox struct {
	*scene.SagaStep
	keys *keyfit.Set // of the whole scene
}

// lines returns the text below the state, in w columns. The action takes one row.
func (b sagaBox) lines(w int) (lines []span) {
	if b.Action != "" {
		lines = append(lines, span{spans{{b.keys.FitText(b.Action, w), style.Text}}.cutAtWord(w).text(), style.Text})
	}
	// A step that is running has neither: it may still get a compensation when it commits.
	rest := span{b.Failure, inkOf(b.Tone)}
	if b.Compensation != "" {
		rest = span{"UNDO " + b.Compensation, style.Dim}
	} else if b.Status == scene.Succeeded {
		rest = span{"no compensation", style.Dim}
	}
	if rest.Text == "" {
		return lines
	}
	for _, text := range phrase.Break(b.keys.FitEach(rest.Text, w), w) {
		lines = append(lines, span{text, rest.Ink})
	}
	return lines
}

func (b sagaBox) draw(a canvas.Area, hasStateOnBorder bool) {
	frame, ink := canvas.Round, inkOf(b.Tone)
	if b.Status != scene.Succeeded {
		frame = canvas.Dashed
	}
	inside := inset(a.Box(frame, ink), edgeWidth)
	title := fmt.Sprintf(" %d  %s on %s ", b.Number, b.Key, b.Node)
	inset(a, cornerWidth).Put(0, 0, b.keys.FitText(title, a.W-2*cornerWidth), style.Strong)
	lines := b.lines(inside.W)
	if hasStateOnBorder {
		inset(a, cornerWidth).Put(0, a.H-1, padded(b.State), ink)
	} else {
		lines = slices.Insert(lines, 0, span{b.State, ink})
	}
	for y, l := range lines {
		if y == inside.H-1 && len(lines) > inside.H {
			l.Text += " …"
		}
		inside.Put(0, y, l.Text, l.Ink)
	}
}
