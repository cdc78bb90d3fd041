package load

import (
	"fmt"
	"slices"
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// margin is the width of the y axis, and overhang the space that the last time label needs on the
// right.
const margin, overhang = 9, 3

// Line is one line of a text chart. Its tone (colour) carries no information that the text lacks.
type Line struct {
	Axis, Plot string
	Tone       cells.Tone // of Plot
}

// Text returns the chart and the summary table, sized for an 80x24 screen.
func (r *Report) Text() string {
	const width = margin + numSlices + overhang
	names, values := r.Table()
	lines := phrase.Fill([]string{r.Title() + ";", r.Setting}, " ", 80)
	for _, l := range r.Chart(width, 18) {
		lines = append(lines, strings.TrimRight(l.Axis+l.Plot, " "))
	}
	lines = append(append(lines, names, values), phrase.Wrap(r.remarks(), 80)...)
	return strings.Join(lines, "\n")
}

// noLatency replaces a latency panel that would be empty.
const noLatency = "no latency to chart: messages take no time; try SET latency 1ms"

// Chart draws the run. It exceeds height only if there are many marks.
func (r *Report) Chart(width, height int) (lines []Line) {
	columns := max(width-margin-overhang, numIntervals)
	footer := append(r.axis(columns), r.legend(columns)...)
	panels := r.series(columns)
	rows := max(height-min(len(footer), 5), 4)
	if slices.Max(panels[1].values) == 0 && slices.Max(panels[0].values) > 0 {
		panels, rows = slices.Delete(panels, 1, 2), rows-1
		lines = append(lines, Line{Axis: phrase.Cut(noLatency, width)})
	}
	panels = panels[:min(len(panels), rows/2)]
	for i, rows := range allocateRows(panels, rows-len(panels)) {
		lines = append(lines, r.panel(&panels[i], rows, columns)...)
	}
	return append(lines, footer...)
}

// allocateRows divides rows among the panels in proportion to their weights.
func allocateRows(panels []series, rows int) []int {
	heights := slices.Repeat([]int{1}, len(panels))
	for range rows - len(panels) {
		next := 0
		for i := range panels {
			if (heights[i]+1)*panels[next].weight < (heights[next]+1)*panels[i].weight {
				next = i
			}
		}
		heights[next]++
	}
	for i := range heights[1:] {
		if heights[i] > 4 && heights[i]%2 == 1 { // an even height gives the middle of the axis a label
			heights[i], heights[i+1] = heights[i]-1, heights[i+1]+1
		}
	}
	// One row per decade is easier to read.
	if len(panels) > 1 && panels[1].log && heights[1] == decades-1 {
		heights[0], heights[1] = heights[0]-1, decades
	}
	return heights
}

var eighths = []rune(" ▁▂▃▄▅▆▇█")

// panel draws a title with bars below it. Each axis label is the value at the top of its row.
func (r *Report) panel(s *series, rows, columns int) []Line {
	lines := []Line{{Plot: r.withMarks(s.name+" ", margin, columns)}}
	for row := rows; row > 0; row-- {
		axis := "│"
		if row == rows || 2*row == rows && rows > 2 || s.log && row*decades%rows == 0 {
			axis = s.label(float64(row)/float64(rows)) + " ┤"
		}
		bars := make([]rune, len(s.values))
		for c, v := range s.values {
			bars[c] = eighths[min(max(s.height(v, 8*rows)-8*(row-1), 0), 8)]
		}
		plot := r.withMarks(string(bars), 0, columns)
		lines = append(lines, Line{fmt.Sprintf("%*s", margin, axis), plot, s.tone})
	}
	return lines
}

// withMarks draws the vertical line of each mark through the blanks of a row. If left is not 0 the
// row is a title, and the spaces between its words are kept.
func (r *Report) withMarks(text string, left, columns int) string {
	row := []rune(text + phrase.Pad(text, left+columns))
	for _, m := range r.Marks {
		if c := left + r.column(m, columns); row[c] == ' ' && (left == 0 || c >= len(text)) {
			row[c] = '┊'
		}
	}
	return string(row)
}

func (r *Report) column(m Mark, columns int) int {
	return min(r.position(m.At, columns),
		columns-1)
}

// axis draws the time axis and its labels.
func (r *Report) axis(columns int) []Line {
	rule, labels := []rune(strings.Repeat("─", columns+1)), ""
	for _, t := range r.ticks() {
		c, label := r.position(t, columns), shortDuration(t)
		rule[c] = '┬'
		w := phrase.Width(label)
		if at := margin + min(c-(w-1)/2, columns+overhang-w); at > phrase.Width(labels) {
			labels += phrase.Pad(labels, at) + label
		}
	}
	for _, m := range r.Marks {
		rule[r.column(m, columns)] = '▲'
	}
	return []Line{{Axis: fmt.Sprintf("%*s", margin, "└") + string(rule)}, {Axis: labels}}
}

// legend draws the label of each mark below its position, in the first row where it fits.
func (r *Report) legend(columns int) (lines []Line) {
	for _, m := range r.Marks {
		at, label := margin+r.column(m, columns), phrase.Cut(m.label(), columns/2+2)
		text := "▲ " + label
		if w := phrase.Width(text); at+w > margin+columns+overhang {
			at, text = at-w+1, label+" ▲"
		}
		i := slices.IndexFunc(lines, func(l Line) bool { return phrase.Width(l.Plot)+1 < at })
		if i < 0 {
			i, lines = len(lines), append(lines, Line{})
		}
		lines[i].Plot += phrase.Pad(lines[i].Plot, at) + text
	}
	return lines
}

func (m Mark) label() string { return phrase.Duration(m.At) + " " + m.What }
