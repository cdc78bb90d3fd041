package report

import (
	"io"
	"runtime"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"

	"conclave/internal/draw/cells"
	"conclave/internal/race/search"
	"conclave/internal/text/kvtext"
	"conclave/internal/text/phrase"
)

// writer builds the text of a report. No meaning depends on its colours.
type writer struct {
	strings.Builder
	width  int
	styles map[cells.Tone]lipgloss.Style // nil without colour
}

func newStyles() map[cells.Tone]lipgloss.Style {
	renderer := lipgloss.NewRenderer(io.Discard)
	renderer.SetColorProfile(termenv.ANSI)
	base := renderer.NewStyle()
	in := func(colour termenv.ANSIColor) lipgloss.Style {
		return base.Foreground(lipgloss.ANSIColor(colour))
	}
	return map[cells.Tone]lipgloss.Style{
		cells.Dim: base.Faint(true), cells.Heading: base.Bold(true),
		cells.Good: in(termenv.ANSIGreen), cells.Doubt: in(termenv.ANSIYellow),
		cells.Bad: in(termenv.ANSIRed),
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
// longer, since that must survive being pasted.
func (r *Result) Text(width int, hasColour bool) string {
	w := &writer{width: width}
	if hasColour {
		w.styles = newStyles()
	}
	w.findings(r, r.findings())
	if r.First() == nil && len(r.Reports) > 0 && r.Reports[0].Replayed != nil {
		w.timeline(r.Reports[0].titles(), r.Reports[0].Replayed, nil)
	}
	w.summary(r)
	return w.String()
}

// findings writes those that are not accepted. Of equal ones, only the first is written in full.
func (w *writer) findings(r *Result, all []located) {
	all = slices.DeleteFunc(slices.Clone(all), r.accepts)
	var previous located
	for len(all) > 0 {
		first, equal := all[0], []located(nil)
		all = slices.DeleteFunc(all[1:], func(f located) bool {
			if f.isLike(first) {
				equal = append(equal, f)
			}
			return f.isLike(first)
		})
		w.finding(r, first, previous.in == first.in && previous.Schedule.String() == first.Schedule.String())
		for _, f := range equal {
			w.labelled(cells.Heading, "Also: ", f.ID+", "+f.distinction(first)+".")
		}
		w.line("")
		w.line(w.paint(cells.Dim, strings.Repeat("─", w.width)))
		previous = first
	}
}

// isLike reports whether two findings probably have one cause.
func (f located) isLike(other located) bool {
	switch {
	case f.Kind != other.Kind:
		return false
	case f.Kind == Error:
		return f.Cause.Err.Code == other.Cause.Err.Code && (f.in == other.in || f.Cause.Shape() == other.Cause.Shape())
	case f.Kind == Conflict:
		return f.in == other.in || f.Cause.Shape() == other.Cause.Shape()
	case f.Kind == Partial: // the same command, or the same first commits, as of a login
		return slices.Equal(f.titles(), other.titles()) ||
			slices.Equal(f.Changes.TablesChangedSince(nil), other.Changes.TablesChangedSince(nil))
	case f.Kind == Answer:
		return f.in == other.in || f.in.Title(f.Command) == other.in.Title(other.Command)
	case f.Kind == Race && f.in == other.in:
		own, others := f.Difference.TableNames(), other.Difference.TableNames()
		return own == nil && others == nil ||
			slices.ContainsFunc(own, func(name string) bool { return slices.Contains(others, name) })
	}
	return f.Kind != Race && f.cause == other.cause
}

// distinction says how a finding differs from one that it is like.
func (f located) distinction(first located) string {
	text := "in the schedule " + f.Schedule.String()
	if !slices.Equal(f.titles(), first.titles()) {
		text += " of " + cutMiddle(strings.Join(f.titles(), " + "), 50)
	}
	if names := f.Difference.Names(); names != nil && !slices.Equal(names, first.Difference.Names()) {
		text += ", with other values of " + phrase.And(names)
	}
	return text
}

// finding writes a finding. hasSameRun says that the previous one has shown its run.
func (w *writer) finding(r *Result, f located, hasSameRun bool) {
	summary, fix := f.explain()
	if r.isWarning(f) {
		w.labelled(cells.Doubt, string(f.Kind)+" (warning): ", summary)
	} else {
		w.labelled(cells.Bad, string(f.Kind)+": ", summary)
	}
	w.line("")
	if hasSameRun {
		w.paragraph("The schedule is the one above.")
	} else {
		w.timeline(f.in.titles(), f.Events, f.decisiveColumns())
		w.differences(f.Finding)
	}
	w.line("")
	if fix != "" {
		w.labelled(cells.Heading, "Fix: ", fix)
	}
	w.line(w.paint(cells.Heading, "Replay:"))
	lines := phrase.Fill(f.replayWords(), " ", w.width-6)
	if runtime.GOOS == "windows" { // cmd.exe and PowerShell continue a line in different ways
		lines = []string{strings.Join(lines, " ")}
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
	for _, line := range t.Page(w.width).Lines() {
		for _, span := range line {
			w.WriteString(w.paint(span.Tone, span.Text))
		}
		w.line("")
	}
	w.line("")
}

// orderText returns a serial order in words, such as "A, then B".
func orderText(s search.Schedule) string {
	var names []string
	for _, segment := range s.Segments {
		names = append(names, search.Name(segment.Command))
	}
	return strings.Join(names, ", then ")
}
