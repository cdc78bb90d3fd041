package screen

import (
	"cmp"

	"conclave/repl/lang/play"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// In this file, a step is one operation of the schedule that PLAY runs. A step is deferred while an
// earlier step of its transaction waits, and skipped after that transaction has aborted. The
// current step is in flight, or is the next to start. The steps are shown above the results:
//
//	PLAY ✓r1(X)→100 ✓r2(Y)→50 [w1(Y) waiting] [c1 deferred] ▸w2(X) c2

const scheduleLabel = "PLAY "

func (p *painter) isPlayingSchedule() bool { return p.s.Step.Schedule.Steps != nil }

// stepSpan returns a step with the mark of its state.
func stepSpan(step scene.ScheduleStep) span {
	withState := "[" + step.Text + " " + cmp.Or(step.Failure, string(step.State)) + "]"
	switch {
	case step.IsCurrent:
		return span{"▸" + step.Text, style.Accent}
	case step.State == play.Pending:
		return span{step.Text, style.Text}
	case step.State == play.Done && step.Result != "":
		return span{"✓" + step.Text + "→" + step.Result, style.Good}
	case step.State == play.Done:
		return span{"✓" + step.Text, style.Good}
	case step.State == play.Failed:
		return span{withState, style.Bad}
	case step.State == play.Skipped:
		return span{withState, style.Dim}
	}
	return span{withState, style.Doubt}
}

// scheduleLines returns the rows of the steps, of the order in which they have run, and of the
// final values. Each of the three gets at most an eighth of the screen, or one row.
func (p *painter) scheduleLines() []spans {
	s := p.s.Step.Schedule
	maxRows := max(p.c.H/8, 1)
	lines := p.stepLines(s.Steps, maxRows)
	add := func(label, text string) {
		if text != "" {
			line := spans{{label, style.Dim}, {text, style.Strong}}
			lines = append(lines, line.wrap(p.lineWidth(), len(label), maxRows)...)
		}
	}
	// The order and the values are empty until the schedule has ended.
	add("order ", s.Order)
	add("values ", s.Values)
	return lines
}

// stepLines wraps the steps. If they need more than maxRows, the rows around the current step
// remain.
func (p *painter) stepLines(steps []scene.ScheduleStep, maxRows int) (lines []spans) {
	w := p.lineWidth() - len(scheduleLabel) - ellipsisWidth
	var rows []spans
	// The view follows the current step, or else the first pending or waiting step, or else the
	// end.
	rowInView := len(steps)
	for _, step := range steps {
		text := spans{stepSpan(step), {" ", style.Text}}
		if rows == nil || rows[len(rows)-1].width()+text.width() > w {
			rows = append(rows, nil)
		}
		last := len(rows) - 1
		rows[last] = append(rows[last], text...)
		if step.IsCurrent {
			rowInView = last
		} else if step.State == play.Pending || step.State == play.Waiting {
			rowInView = min(rowInView, last)
		}
	}
	from, to := windowAround(rowInView, maxRows, len(rows))
	label := scheduleLabel
	if from > 0 {
		label = "PLAY…"
	}
	for _, row := range rows[from:to] {
		lines = append(lines, append(spans{{label, style.Dim}}, row...))
		label = padRight("", len(scheduleLabel))
	}
	if last := len(lines) - 1; to < len(rows) {
		lines[last] = append(lines[last], span{"…", style.Dim})
	}
	return lines
}

// drawSchedule draws the result of scheduleLines, which the layout has kept in p.schedule.
func (p *painter) drawSchedule() { drawLines(p.c.At(p.at.schedule), newLines(p.schedule)) }
