package diagram

import (
	"fmt"
	"slices"
	"strings"

	"conclave/internal/draw/svg"
	"conclave/internal/text/phrase"
)

// Handout shows all transactions of a script, each with its statements, for slides and print.
type Handout struct {
	Title string
	Pages []Page
	Notes []string // sentences that say what is not drawn
}

// Page is one transaction of a handout.
type Page struct {
	*Diagram
	Said []string // its statements, such as "alice: PUT bob 3"; safe to print
}

// Render returns the handout in the format "txt", "svg" or "mmd", like Diagram.Render.
func (h *Handout) Render(format string) (text string, known bool) { return render(h, format) }

// Text returns the handout as plain text, at most width columns wide.
func (h *Handout) Text(width int) string {
	var b strings.Builder
	b.WriteString(phrase.Cut(h.Title, width) + "\n")
	for _, p := range h.Pages {
		b.WriteString("\n" + strings.Repeat("─", width) + "\n")
		for _, l := range fillTruncated(p.Said, "; ", width) {
			b.WriteString(l + "\n")
		}
		b.WriteString("\n" + p.Text(width))
	}
	for i, n := range h.Notes {
		if i == 0 {
			b.WriteString("\n")
		}
		b.WriteString(phrase.Cut(n, width) + "\n")
	}
	return b.String()
}

// Sizes of a handout in SVG, in pixels.
const (
	gutter            = 24 // between two diagrams
	titleHeight       = 64 // height of the title
	statementHeight   = 20 // height of a line of statements
	maxStatementLines = 3  // maximum lines of statements per diagram
)

// SVG returns the handout as one SVG document. The diagrams are in reading order, in rows just wide
// enough that the whole is no taller than a portrait page.
func (h *Handout) SVG() string {
	s, width, height := h.layout()
	return s.finish(width, height, h.Title)
}

// layout arranges the diagrams on one sheet.
func (h *Handout) layout() (s *sheet, width, height int) {
	pictures := make([]*painter, len(h.Pages))
	all := 2 * margin
	for i := range h.Pages {
		pictures[i] = h.Pages[i].paint()
		all += pictures[i].width + gutter
	}
	for maxWidth := 0; ; maxWidth += 100 {
		s, width, height = h.layoutRows(pictures, maxWidth)
		// 7:5 is about the shape of a portrait A4 page.
		if height <= width*7/5 || maxWidth > all {
			return s, width, height
		}
	}
}

// layoutRows arranges the diagrams in rows of at most maxWidth, with at least one diagram per row.
func (h *Handout) layoutRows(pictures []*painter, maxWidth int) (s *sheet, width, height int) {
	s = &sheet{}
	title := svg.Style{Size: 24, Bold: true}
	s.text(margin, margin+22, title, h.Title)
	width = max(420, 2*margin+title.Width(h.Title))
	heightOf := func(i int) int {
		return pictures[i].height + len(h.Pages[i].statementLines(pictures[i].width))*statementHeight
	}
	maxHeight := 0
	for i := range pictures {
		maxHeight = max(maxHeight, heightOf(i))
	}
	x, y, tallest := margin, titleHeight+gutter, 0
	for first, end := 0, 0; first < len(pictures); first = end {
		// Consecutive diagrams are stacked while they are no taller than the tallest one.
		stackWidth, stackHeight := 0, -gutter
		for ; end < len(pictures) && stackHeight+gutter+heightOf(end) <= maxHeight; end++ {
			stackWidth, stackHeight = max(stackWidth, pictures[end].width), stackHeight+gutter+heightOf(end)
		}
		if x > margin && x+stackWidth+margin > maxWidth {
			x, y, tallest = margin, y+tallest+gutter, 0
		}
		for i, top := first, y; i < end; i, top = i+1, top+heightOf(i)+gutter {
			s.rect(x, top, stackWidth, heightOf(i), 10, svg.Background, svg.Border)
			lines := h.Pages[i].statementLines(pictures[i].width)
			for k, l := range lines {
				s.text(x+margin, top+margin+k*statementHeight, svg.Style{Size: 13, Mono: true, Tone: Dim}, l)
			}
			s.embed(&pictures[i].sheet, x, top+len(lines)*statementHeight)
		}
		x += stackWidth + gutter
		width, tallest = max(width, x-gutter+margin), max(tallest, stackHeight)
	}
	y += tallest + margin
	for _, n := range h.Notes {
		f := svg.Style{Size: 13, Tone: Dim}
		s.text(margin, y+8, f, n)
		width = max(width, 2*margin+f.Width(n))
		y += 22
	}
	return s, width, y + margin - 16
}

// statementLines wraps the statements to the width of a diagram, truncating them if there are too
// many.
func (p *Page) statementLines(width int) []string {
	// The font is 13 pixels, and a monospaced character is 62 % of that wide.
	columns := (width - 2*margin) * 100 / (62 * 13)
	lines := fillTruncated(p.Said, "; ", columns)
	if len(lines) > maxStatementLines {
		lines = lines[:maxStatementLines]
		last := []rune(lines[maxStatementLines-1])
		lines[maxStatementLines-1] = string(last[:min(len(last), columns-2)]) + " …"
	}
	return lines
}

// embed draws another sheet on this one at (x, y).
func (s *sheet) embed(other *sheet, x, y int) {
	at := svg.Set("transform", fmt.Sprintf("translate(%d %d)", x, y))
	s.shapes.Group(&other.shapes, at)
	s.texts.Group(&other.texts, at)
	for _, b := range other.boxes {
		b.x, b.y = b.x+x, b.y+y
		s.boxes = append(s.boxes, b)
	}
}

// Mermaid returns the handout as a single sequenceDiagram, since a Mermaid file holds only one.
// Each transaction begins with a note that names it.
func (h *Handout) Mermaid() string {
	columns := []Column{{Name: Client}}
	for _, p := range h.Pages {
		for _, c := range p.Columns {
			if !slices.Contains(columns, Column{Name: c.Name}) {
				columns = append(columns, Column{Name: c.Name})
			}
		}
	}
	m := newMermaid(h.Title, columns)
	for _, p := range h.Pages {
		title := p.Title() + "   " + strings.Join(p.Said, "; ")
		m.line("    Note over c0,c%d: %s", len(columns)-1, mermaidText(title))
		m.body(p.Diagram)
	}
	for _, n := range h.Notes {
		m.line("    Note over c0: %s", mermaidText(n))
	}
	return m.String()
}
