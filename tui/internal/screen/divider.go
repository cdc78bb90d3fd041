package screen

import (
	"fmt"
	"slices"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// divider is the line between the picture and the results, with the text that interrupts it:
//
//	 ! T1 committed, but n3 does not know that yet, because it is down.    the most severe alarm
//	── n1 has received its own acknowledgement ──────────── now  COMMIT ─  latest event, status
//
// An alarm says what is in doubt, blocked or failed. The latest event is shown while a statement is
// paused. Either text may be missing, and a long one takes further rows.
type divider struct {
	alarm, latestEvent []spans
}

func (d *divider) height() int { return max(len(d.alarm)+len(d.latestEvent), 1) }

// alarmMarkWidth is the width of " ! " or "── ", by which the further rows of a text are indented.
const alarmMarkWidth = 3

func (p *painter) layOutDivider() (d divider) {
	const maxEventLines = 2
	d.alarm = p.alarmLines()
	// A listed account needs the rows that the latest event would take.
	if latestEvent := StopSentence(p.s); latestEvent != "" && !p.listsAccount() {
		wordings := slices.Concat([]string{latestEvent}, p.s.Step.Facts.ShorterStops)
		latestEvent = longestFit(p.c.W-edgeWidth-alarmMarkWidth, wordings...)
		text := spans{{"── ", style.Line}, {latestEvent, style.Strong}}
		d.latestEvent = text.wrap(p.c.W-edgeWidth, alarmMarkWidth, maxEventLines)
	}
	return d
}

// StopSentence returns the sentence on the latest event, at which a statement is paused, or "".
func StopSentence(s *scene.Scene) string {
	// During playback the sentence would change too quickly to be read.
	if s.Mode == scene.Playing {
		return ""
	}
	return s.Step.Facts.Stop
}

// alarmSummarizesAccount reports whether the first alarm is the summary of the account of a
// transaction, AccountOf.
func (p *painter) alarmSummarizesAccount() bool {
	return len(p.s.Alarms) > 0 && p.s.Alarms[0].AccountOf != 0
}

// alarmLines returns the first alarm. The summary of an account is wrapped, and any other alarm is
// cut to one line.
func (p *painter) alarmLines() []spans {
	const maxLines = 3
	// The account is not nil if listsAccount is true.
	a := p.account()
	isAlarmOfThisAccount := a != nil && p.alarmSummarizesAccount() &&
		p.s.Alarms[0].AccountOf == a.Txn
	isWhole := !p.s.Step.Facts.LacksWrite
	var text span
	switch {
	case (isAlarmOfThisAccount || p.listsAccount()) && isWhole && scene.IsRoutine(a):
		// Nothing is wrong, so the summary has no band.
		text = span{successMark + kvtext.Requote(a.Summary), style.Good}
	case p.listsAccount() && !isAlarmOfThisAccount:
		// The listed steps need their own summary above them.
		isSuccess := isWhole && scene.IsSuccess(a)
		text = span{alarmMark(isSuccess) + kvtext.Requote(a.Summary), style.BandAccent}
	case len(p.s.Alarms) == 0:
		return nil
	default:
		first := p.s.Alarms[0]
		text = span{alarmMark(p.s.Step.Facts.IsSuccessAnnounced) + kvtext.Requote(first.Words), p.bandInk(first.Tone)}
		if !p.alarmSummarizesAccount() {
			return []spans{{p.withOtherAlarms(text)}}
		}
	}
	return spans{text}.wrap(p.c.W-edgeWidth, alarmMarkWidth, maxLines)
}

const successMark = " ✓ "

// alarmMark returns the mark of an alarm, which may also announce a commit that every participant
// has applied, or a completed move.
func alarmMark(isSuccess bool) string {
	if isSuccess {
		return successMark
	}
	return " ! "
}

// withOtherAlarms cuts the first alarm to one line, and adds the number of the other alarms.
func (p *painter) withOtherAlarms(first span) span {
	others := ""
	if n := len(p.s.Alarms) - 1; n > 0 {
		others = fmt.Sprintf("  +%d", n)
	}
	w := p.c.W - edgeWidth - len(others)
	first.Text = phrase.Cut(p.sceneKeys().FitText(first.Text, w), w) + others
	return first
}

func (p *painter) drawDivider() {
	a := p.c.At(p.at.divider)
	last := a.H - 1
	a.Across(0, a.W, last, "─", style.Line)
	x := 0
	for y, line := range slices.Concat(p.divider.alarm, p.divider.latestEvent) {
		ink := line[0].Ink
		// A band fills its row. Only the last row has the line.
		if y < last {
			a.Across(0, a.W, y, " ", ink)
		}
		x = line.put(a, 0, y)
		x = a.Put(x, y, " ", ink)
	}
	label, text := p.dividerStatus()
	// A statement that is cut shorter than minWidth says nothing.
	const minWidth = 16
	// This many cells of the line stay visible around the status.
	const lineBefore, lineAfter = 2, 1
	end := a.W - lineAfter
	room := end - (x + lineBefore) - len(label+" ")
	if text != "" && room >= min(phrase.Width(text), minWidth) {
		status := spans{{label, style.Dim}, {cutStatement(p.sceneKeys(), text, room) + " ", style.Text}}
		status.put(a, end-status.width(), last)
	}
}

// dividerStatus returns the text at the right end of the divider, which is usually the statement
// that runs now or next.
func (p *painter) dividerStatus() (label, text string) {
	s := p.s
	numInFlight := len(s.Network.Messages) + s.Network.Hidden
	// A table replaces the diagram and its messages, unless the cards and arrows show its rows as
	// Marks.
	hidesMessages := s.Step.Tables != nil && s.Step.Marks == nil
	switch {
	case numInFlight > 0 && hidesMessages:
		return " ", phrase.Count(numInFlight, "message") + " in flight"
	case p.ui.State.NumTerminals > 0:
		return " ", phrase.Count(p.ui.State.NumTerminals, "terminal")
	case s.Step.IsRunning:
		return " now  ", s.Step.Next
	case s.Offered != "":
		return " next  ", "space plays " + s.Offered + " from its start"
	}
	return " next  ", s.Step.Next
}
