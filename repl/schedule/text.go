package schedule

import (
	"fmt"
	"slices"
	"strings"

	"conclave/util/text/phrase"
)

const (
	width          = 72 // line width; fits a dashboard overlay
	maxListedEdges = 60 // edges listed, not counting those of the cycle
)

// page accumulates wrapped text.
type page struct{ strings.Builder }

// paragraph adds a paragraph that begins with head and has a hanging indent of that width.
func (p *page) paragraph(head, format string, args ...any) {
	p.WriteString(phrase.Hang(head, fmt.Sprintf(format, args...), width) + "\n")
}

// table adds aligned columns, wrapping the last one.
func (p *page) table(rows [][]string) {
	widths := map[int]int{}
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], phrase.Width(cell))
		}
	}
	for _, row := range rows {
		head, last := "  ", len(row)-1
		for i, cell := range row[:last] {
			head += cell + phrase.Pad(cell, widths[i]+2)
		}
		p.paragraph(head, "%s", row[last])
	}
}

// Explain returns the reasons for the verdicts and the edges of the precedence graph.
func (s *Schedule) Explain(verdicts []Verdict) string {
	var p page
	for _, v := range verdicts {
		// The verdict comes first, because the definition alone would read as a yes.
		p.paragraph(v.Property+": ", "%s. %s", v.Holds, v.Reason)
		p.paragraph("  Definition: ", "%s.", v.Rule)
	}
	p.WriteByte('\n')
	if len(s.added) > 0 {
		if s.isPartial {
			p.paragraph("", "For serializability and the run below, the active transactions commit at the end:")
		} else {
			p.paragraph("", "With the missing commits added, the schedule is:")
		}
		p.paragraph("  ", "%v", s)
		p.WriteByte('\n')
	}
	p.paragraph("", "The precedence graph has an edge for each conflict: "+
		"steps of two transactions on one item, at least one of them a write.%s", s.describeAborted())
	var rows [][]string
	for i, e := range s.graph.edges {
		isInCycle := slices.Contains(s.graph.cycle, e)
		if i >= maxListedEdges && !isInCycle {
			continue
		}
		why := fmt.Sprintf("%v before %v", e.from, e.to)
		if isInCycle {
			why += ", in the cycle"
		}
		rows = append(rows, []string{e.String(), why})
	}
	p.table(rows)
	if more := len(s.graph.edges) - len(rows); more > 0 {
		p.paragraph("  ", "and %s", phrase.Count(more, "more edge"))
	} else if len(rows) == 0 {
		p.paragraph("  ", "There is none.")
	}
	if s.graph.cycle == nil {
		orders := strings.SplitAfter("The graph has no cycle. "+s.graph.describeOrders(), ", ")
		for _, line := range phrase.Fill(orders, "", width) { // a line ends between two orders
			p.paragraph("", "%s", line)
		}
	}
	if orders := s.describeViewOrders(); orders != "" {
		p.paragraph("", "%s", strings.TrimSpace(orders))
	}
	return p.String()
}

// describeAborted returns a sentence that names the aborted transactions, which are not in the
// graph, or "".
func (s *Schedule) describeAborted() string {
	var aborted []string
	for _, step := range s.steps {
		if step.Kind == 'a' {
			aborted = append(aborted, names([]int{step.Txn}))
		}
	}
	if len(aborted) == 0 {
		return ""
	}
	return " " + phrase.Who(aborted, "aborts, and is", "abort, and are") + " left out."
}
