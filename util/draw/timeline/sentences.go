package timeline

import (
	"fmt"
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/text/linear"
)

// Sentences returns the timeline as linear text: a line for each row, each note and each edge.
func Sentences(t *Timeline) string {
	var lines []string
	for i, r := range t.Rows {
		lines = append(lines, fmt.Sprintf("%d. %s", i+1, t.describeRow(r)))
	}
	lines = append(lines, t.Notes...)
	for _, e := range t.Edges {
		line := fmt.Sprintf("Arrow from step %d to step %d, %s: %s", e.From+1, e.To+1, e.Label, e.Text)
		lines = append(lines, strings.TrimRight(line, ":, "))
	}
	var b strings.Builder
	for _, line := range lines {
		b.WriteString(cells.Printable(linear.Sentence(line)) + "\n")
	}
	return b.String()
}

// describeRow words a row, as in "ann, T3: GET zoe gives 50 @4".
func (t *Timeline) describeRow(r Row) string {
	if r.Kind == Remark || r.Actor < 0 || r.Actor >= len(t.Actors) {
		return r.Text
	}
	actor := strings.Replace(t.Actors[r.Actor], ": ", ", ", 1) + ": "
	switch {
	case r.Result == "":
		return actor + r.Text
	case r.Text == "":
		return actor + r.Result
	case r.Kind == Wait:
		return actor + r.Text + " has no result yet: " + r.Result
	}
	return actor + r.Text + " gives " + r.Result
}
