package screen

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/tui/internal/widget"
	"conclave/util/text/phrase"
)

// drawHeader draws the first row:
//
//	in-doubt  step 3 of 30  ━───────────  2PC · snapshot · seed 1       t 2ms       ‖ paused
//	script    its progress                configuration                        └─ modeWidth ─┘
//	                                                                 └── timeAndModeWidth ───┘
//
// The two widths are reserved, so that no other text moves when the virtual time or the playback
// mode changes.
func (p *painter) drawHeader() {
	const modeWidth, timeAndModeWidth, gap = 14, 24, 2
	const minWidthForBar, minNameWidth = 100, 14
	a, step := p.c.All(), &p.s.Step
	mode, ink := p.modeLabel()
	modeX := a.PutRight(a.W-edgeWidth, 0, mode, ink)
	now := "t " + phrase.Duration(p.displayTime())
	timeX := a.PutRight(min(modeX, a.W-modeWidth)-gap, 0, now, style.Dim)
	left := a.In(canvas.Rect{W: min(timeX-gap, a.W-timeAndModeWidth), H: 1})

	progress, missingRule := "", ""
	if hasScript := step.Count > 0; hasScript {
		progress = fmt.Sprintf("step %d of %d", step.Number, step.Count)
	}
	summaries := p.clusterSummaries()
	name := cmp.Or(p.s.Script.Name, "conclave")
	maxNameWidth := a.W / 4
	if step.MissingRule != "" { // it must fit, because it changes the meaning of everything below
		missingRule = "without " + step.MissingRule
		// The rule takes so much room that the text beside it may use the width that the time leaves.
		left = a.In(canvas.Rect{W: timeX - gap, H: 1})
		protocol := summaries[len(summaries)-1]
		room := left.W - edgeWidth - len(missingRule) - 3*gap
		// The progress and the protocol are shortened before the name is cut below this width.
		nameWidth := min(phrase.Width(name), minNameWidth)
		if progress != "" && nameWidth+len(progress)+len(protocol) > room {
			progress = fmt.Sprintf("%d/%d", step.Number, step.Count)
			protocol, _, _ = strings.Cut(protocol, ",") // without the replicas and the clocks
		}
		if nameWidth+len(progress)+len(protocol) > room {
			name = strings.TrimSuffix(name, ".kv")
		}
		maxNameWidth = min(maxNameWidth, max(room-len(progress)-len(protocol), nameWidth))
	}
	x := a.PutIn(edgeWidth, 0, maxNameWidth, name, style.Strong) + gap
	if progress != "" {
		x = left.Put(x, 0, progress, style.Text) + gap
		if a.W >= minWidthForBar && missingRule == "" {
			x = progressBar(float64(step.Number)/float64(step.Count)).put(a, x, 0) + gap
		}
	}
	if missingRule != "" {
		x = left.Put(x, 0, missingRule, style.Bad) + gap
	}
	if missingRule != "" {
		withoutCluster, _, _ := strings.Cut(summaries[len(summaries)-1], ",")
		summaries = append(summaries, withoutCluster, "")
	}
	summary := span{longestFit(left.W-x, summaries...), style.Dim}
	if p.s.OffScript {
		text := longestFit(left.W-x, " off script: u returns ", "off script")
		summary = span{text, style.BandDoubt}
	}
	left.Put(x, 0, summary.Text, summary.Ink)
}

// clusterSummaries returns descriptions of the cluster's configuration, longest first.
func (p *painter) clusterSummaries() []string {
	seed := "seed " + strconv.FormatUint(p.s.Seed, 10)
	prefix := ""
	// The transaction in focus may differ from the cluster's defaults.
	if p.s.Step.IsDefault {
		prefix = "default: "
	}
	short := prefix + cmp.Or(p.s.Step.ShortProtocol, p.s.Protocol)
	level := p.s.Isolation
	if p.s.Step.Facts.IsPessimistic {
		level += ", pessimistic"
	}
	return []string{
		prefix + p.s.Protocol + " · " + level + " · " + seed,
		prefix + p.s.Protocol + " · " + level,
		short + " · " + level + " · " + seed,
		short + " · " + level,
		short + " · " + p.s.Isolation,
		short,
	}
}

// progressBar returns a bar of which the given fraction is filled.
func progressBar(fraction float64) spans {
	const width = 12
	return widget.ProgressBar(fraction, width)
}

// modeLabel returns the symbol and name of the playback mode.
func (p *painter) modeLabel() (string, style.Ink) {
	switch p.s.Mode {
	case scene.Playing:
		text := "▶ playing"
		if p.s.Speed > 0 && p.s.Speed != 1 {
			text += " " + strconv.FormatFloat(p.s.Speed, 'g', 3, 64) + "x"
		}
		return text, style.Accent
	case scene.Searching:
		return "▶ searching", style.Accent
	case scene.Held:
		return "◼ breakpoint", style.Doubt
	case scene.Ended:
		return "■ finished", style.Good
	case scene.ScriptFailed:
		return "✗ failed", style.Bad
	case scene.Free:
		if p.ui.State.Prompt.IsClockHeld {
			return "▷ clock held", style.Doubt
		}
		return "▷ interactive", style.Text
	}
	if p.s.Waits {
		return "‖ press space", style.Accent
	}
	return "‖ paused", style.Text
}
