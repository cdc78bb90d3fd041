package load

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// Sentences returns what Text draws as linear text: a line for each interval, preceded by its marks, and then the
// summary.
func (r *Report) Sentences() string {
	lines := []string{linear.Sentence(r.Title() + "; " + r.Setting)}
	marks, intervals := r.Marks, r.spokenIntervals()
	for i, f := range intervals {
		for len(marks) > 0 && (marks[0].At < f.To || i == len(intervals)-1) {
			lines = append(lines, linear.Sentence("At "+phrase.Duration(marks[0].At)+": "+marks[0].What))
			marks = marks[1:]
		}
		lines = append(lines, f.sentence())
	}
	var totals []string
	for _, c := range r.cells() {
		if c.value != noFigure {
			totals = append(totals, c.name+" "+c.value)
		}
	}
	return strings.Join(append(lines, "In total: "+strings.Join(totals, "; ")+".", r.remarks()), "\n")
}

// spokenIntervals is like Intervals, but splits an interval wherever commits stop or resume. The chart has a column
// for each slice, and an average over several would hide a short outage.
func (r *Report) spokenIntervals() (list []Figures) {
	for parts := range slices.Chunk(r.slices, numSlices/numIntervals) {
		start := 0
		for i := 1; i <= len(parts); i++ {
			if i == len(parts) || (parts[i].Committed == 0) != (parts[start].Committed == 0) {
				list = append(list, sum(parts[start:i]))
				start = i
			}
		}
	}
	return list
}

// sentence words the figures that the chart has a panel for. It omits those that are zero, except for the commits.
func (f *Figures) sentence() string {
	parts := []string{"no commits"}
	if f.Committed > 0 {
		parts = []string{
			formatCount(math.Round(f.perSecond(f.Committed))) + " commits per second",
			"p99 latency " + phrase.Duration(f.Percentile(99)),
		}
	}
	if n := f.numFailed(); n > 0 {
		parts = append(parts, phrase.Count(n, "failed attempt"))
	}
	if f.Blocked > 0 {
		parts = append(parts, phrase.Count(f.Blocked, "blocked client"))
	}
	return fmt.Sprintf("From %s to %s: %s.", shortDuration(f.From), shortDuration(f.To), strings.Join(parts, ", "))
}
