package screen

import (
	"fmt"

	"conclave/internal/text/phrase"
	"conclave/tui/canvas"
	"conclave/tui/internal/detail"
	"conclave/tui/scene"
	"conclave/tui/style"
)

// drawSaga draws the steps of a saga from left to right, as boxes: as many as fit around its
// current step. In this file, a step is one of the saga's local transactions, and its compensation
// is the statement that undoes it.
//
//	╭─ 1  bob on n1 ───────╮  ┌╌ 2  zoe on n3 ╌╌╌╌╌╌╌┐    dashed unless the step has committed
//	│ committed            │─▸┊ running              ┊    the state
//	│ compensation:        │  ┊                      ┊
//	│ ADD bob 10           │  ┊                      ┊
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
	steps, statuses := s.Steps[from:to], p.facts().SagaStatus[from:to]
	note := "run by " + s.Owner
	if deadline := p.facts().SagaDeadline; deadline != "" {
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
	for i := range steps {
		x := i * (w + arrowWidth)
		box := body.In(canvas.Rect{X: x, W: w, H: min(body.H, boxHeight)})
		drawSagaStep(box, &steps[i], statuses[i])
		if i > 0 {
			body.Put(x-arrowWidth, 1, "─▸", style.Line)
		}
	}
}

func drawSagaStep(a canvas.Area, s *scene.SagaStep, status detail.Status) {
	isCommitted := status == detail.Succeeded
	frame, ink := canvas.Round, inkOf(s.Tone)
	if !isCommitted {
		frame = canvas.Dashed
	}
	inside := a.Box(frame, ink)
	title := fmt.Sprintf(" %d  %s on %s ", s.Number, s.Key, s.Node)
	inset(a, cornerWidth).Put(0, 0, title, style.Strong)
	inside.Put(edgeWidth, 0, s.State, ink)
	below := inset(rowsFrom(inside, 1, inside.H), edgeWidth)
	lines := []string{"compensation:", s.Compensation}
	switch {
	case s.Compensation == "" && isCommitted:
		lines = []string{"no compensation"}
	case s.Compensation == "":
		// The step may still get a compensation when it commits.
		return
	case below.H < len(lines) || phrase.Width(s.Compensation) > below.W:
		// UNDO is shorter than "compensation:".
		lines = phrase.Break("UNDO "+s.Compensation, below.W)
	}
	for y, l := range lines {
		if y == below.H-1 && len(lines) > below.H {
			l += " …"
		}
		below.Put(0, y, l, style.Dim)
	}
}
