package schedule

import (
	"fmt"
	"slices"
	"strings"

	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

const (
	width          = 72 // line width; fits a dashboard overlay
	maxListedEdges = 60 // edges listed, not counting those of the cycle
)

// page accumulates wrapped text.
type page struct{ linear.Pieces }

func (p *page) add(piece linear.Piece) { p.Pieces = append(p.Pieces, piece) }

func (p *page) endLine() { p.add(linear.Text("\n")) }

// paragraph adds a paragraph that begins with head and has a hanging indent of that width.
func (p *page) paragraph(head, format string, args ...any) {
	p.add(linear.Text(phrase.Hang(head, fmt.Sprintf(format, args...), width)))
	p.endLine()
}

// table adds aligned columns, wrapping the last one. Only linear text names the columns, and it has wordedRows in
// place of rows.
func (p *page) table(columns []string, rows, wordedRows [][]string) {
	if len(rows) == 0 {
		return
	}
	widths := map[int]int{}
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], phrase.Width(cell))
		}
	}
	var lines []string
	for _, row := range rows {
		head, last := "  ", len(row)-1
		for i, cell := range row[:last] {
			head += cell + phrase.Pad(cell, widths[i]+2)
		}
		lines = append(lines, phrase.Hang(head, row[last], width))
	}
	p.add(linear.Table(strings.Join(lines, "\n"), columns, wordedRows))
	p.endLine()
}

// Explain returns the reasons for the verdicts and the edges of the precedence graph.
func (s *Schedule) Explain(verdicts []Verdict) linear.Pieces {
	var p page
	for _, v := range verdicts {
		// The verdict comes first, because the definition alone would read as a yes.
		p.paragraph(v.Property+": ", "%s. %s", v.Holds, v.Reason)
		p.paragraph("  Definition: ", "%s.", v.Rule)
	}
	p.endLine()
	if len(s.added) > 0 {
		if s.isPartial {
			p.paragraph("", "For serializability and the run below, the active transactions commit at the end:")
		} else {
			p.paragraph("", "With the missing commits added, the schedule is:")
		}
		p.paragraph("  ", "%v", s)
		p.endLine()
	}
	p.paragraph("", "The precedence graph has an edge for each conflict: "+
		"steps of two transactions on one item, at least one of them a write.%s", s.describeAborted())
	var rows, wordedRows [][]string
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
		wordedRows = append(wordedRows, []string{e.words(), why})
	}
	p.table([]string{"edge", "because"}, rows, wordedRows)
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
	return p.Pieces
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
