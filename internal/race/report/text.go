package report

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"charm.land/lipgloss/v2"

	"conclave/internal/race/search"
	"conclave/util/draw/cells"
	"conclave/util/draw/palette"
	"conclave/util/draw/timeline"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
	"conclave/util/text/shellword"
)

// writer builds the text of a report. No meaning depends on its colours.
type writer struct {
	strings.Builder
	width  int
	styles map[cells.Tone]lipgloss.Style // nil without colour

	isLinear bool // timelines are sentences, and there are no rules
}

func newStyles(p *palette.Palette) map[cells.Tone]lipgloss.Style {
	return map[cells.Tone]lipgloss.Style{
		cells.Dim: p.Dim, cells.Heading: p.Bold,
		cells.Good: p.Good, cells.Doubt: p.Doubt, cells.Bad: p.Bad,
	}
}

func (w *writer) paint(style cells.Tone, text string) string {
	if s, ok := w.styles[style]; ok && text != "" {
		return s.Render(text)
	}
	return text
}

func (w *writer) line(text string) { w.WriteString(text + "\n") }

// labelled writes a text after a label, with its further lines indented by as much.
func (w *writer) labelled(style cells.Tone, label, text string) {
	indent := phrase.Width(label)
	for _, line := range phrase.Break(oneLine(text), w.width-indent) {
		w.line(w.paint(style, label) + line)
		label, style = strings.Repeat(" ", indent), cells.Plain
	}
}

func (w *writer) paragraph(text string) { w.labelled(cells.Plain, "", text) }

// oneLine makes a program's text safe to print.
func oneLine(text string) string { return kvtext.Escape(strings.Join(strings.Fields(text), " ")) }

// Text returns the report in lines of at most width cells. Only a word of a replay command can be
// longer, since that must survive being pasted. colours is nil for plain text.
func (r *Result) Text(width int, colours *palette.Palette) string {
	w := &writer{width: width}
	if colours != nil {
		w.styles = newStyles(colours)
	}
	return w.result(r)
}

// LinearText is Text for a screen reader.
func (r *Result) LinearText(width int) string {
	return (&writer{width: width, isLinear: true}).result(r)
}

func (w *writer) result(r *Result) string {
	w.findings(r, r.findings())
	if r.First() == nil && len(r.Reports) > 0 && r.Reports[0].Replayed != nil {
		w.timeline(r.Reports[0].Titles(), r.Reports[0].Replayed, nil)
	}
	w.summary(r)
	return w.String()
}

// findings writes those that are not accepted: a line for each cause, and then each cause in full.
func (w *writer) findings(r *Result, all []*Finding) {
	causes := groupByCause(slices.DeleteFunc(slices.Clone(all), r.accepts))
	labels := make([]string, len(causes))
	rule := func() {
		w.line("")
		if !w.isLinear {
			w.line(w.paint(cells.Dim, strings.Repeat("─", w.width)))
		}
	}
	if len(causes) > 1 {
		for i, c := range causes {
			labels[i] = fmt.Sprintf("%d. ", i+1)
			w.headline(r, labels[i], c)
		}
		rule()
	}
	previous := new(Finding)
	for i, c := range causes {
		first := c[0]
		w.finding(r, labels[i], first, previous.in == first.in && previous.Schedule.String() == first.Schedule.String())
		for _, f := range c[1:] {
			w.labelled(cells.Heading, "Also: ", f.ID+", "+f.distinction(first)+".")
		}
		w.wayOut(c)
		rule()
		previous = first
	}
}

// wayOut names the flags that excuse the findings of a cause, and no others. If a retry has repeated a write to only
// one column or table, it also names the --ignore that does.
func (w *writer) wayOut(findings []*Finding) {
	words := []string{"If it is harmless, pass"}
	for _, f := range findings {
		words = append(words, "--accept "+f.ID)
	}
	name := findings[0].repeatedTarget()
	if name != "" && !slices.ContainsFunc(findings, func(f *Finding) bool { return f.repeatedTarget() != name }) {
		words = append(words, "or --ignore "+oneLine(shellword.Quote(name)))
	}
	w.line(strings.Join(phrase.Fill(words, " ", w.width-2), "\n  "))
}

// heading returns the kind of a finding as it is written, and its colour.
func (r *Result) heading(f *Finding) (cells.Tone, string) {
	if r.isWarning(f) {
		return cells.Doubt, string(f.Kind) + " (warning): "
	}
	return cells.Bad, string(f.Kind) + ": "
}

// headline writes one line about the findings of a cause.
func (w *writer) headline(r *Result, label string, findings []*Finding) {
	first, more := findings[0], ""
	if len(findings) > 1 {
		more = fmt.Sprintf(" (+%d)", len(findings)-1)
	}
	tone, kind := r.heading(first)
	width := w.width - len(label+kind+more)
	subject := phrase.Cut(oneLine(first.subject()), width*2/3)
	commands := cutMiddle(oneLine(strings.Join(slices.Compact(first.titles()), " + ")), width-phrase.Width(subject)-2)
	w.line(w.paint(tone, label+kind) + subject + "; " + commands + more)
}

// distinction says how a finding differs from one that it is like.
func (f *Finding) distinction(first *Finding) string {
	text := "in the schedule " + f.Schedule.String()
	if !slices.Equal(f.titles(), first.titles()) {
		text += " of " + cutMiddle(strings.Join(f.titles(), " + "), 50)
	}
	if names := f.valueNames(); names != nil && !slices.Equal(names, first.valueNames()) {
		text += ", with other values of " + phrase.And(names)
	}
	return text
}

// finding writes a finding. hasSameRun says that the previous one has shown its run.
func (w *writer) finding(r *Result, label string, f *Finding, hasSameRun bool) {
	summary, fix := f.explain()
	tone, kind := r.heading(f)
	w.labelled(tone, label+kind, summary)
	w.line("")
	if hasSameRun {
		w.paragraph("The schedule is the one above.")
	} else {
		w.timeline(f.in.Titles(), f.Events, f.decisiveValues())
		w.differences(f)
	}
	w.line("")
	w.labelled(cells.Heading, "Fix: ", fix)
	w.line(w.paint(cells.Heading, "Replay:"))
	lines := phrase.Fill(f.replayWords(), " ", w.width-6)
	if runtime.GOOS == "windows" { // cmd.exe and PowerShell continue a line in different ways
		lines = []string{strings.Join(lines, " ")}
	}
	if f.replayWords() == nil {
		lines = []string{"add --replay " + f.Schedule.String() + " to your command"}
	}
	w.line("  " + escapeLines(strings.Join(lines, " \\\n    ")))
	w.labelled(cells.Heading, "ID: ", f.ID)
}

func escapeLines(text string) string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = kvtext.Escape(lines[i])
	}
	return strings.Join(lines, "\n")
}

func (w *writer) timeline(commands []string, events []Event, d decisive) {
	t := timelineOf(commands, events, d, w.width)
	if w.isLinear {
		w.line(timeline.Sentences(t))
		return
	}
	for _, line := range t.Page(w.width).Lines() {
		for _, span := range line {
			w.WriteString(w.paint(span.Tone, span.Text))
		}
		w.line("")
	}
	w.line("")
}

// orderText returns a serial order in words, such as "A, then B".
func orderText(s search.Schedule) string { return strings.ReplaceAll(s.String(), ",", ", then ") }
