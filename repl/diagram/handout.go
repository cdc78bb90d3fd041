package diagram

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/util/draw/svg"
	"conclave/util/text/phrase"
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
	b.WriteString(phrase.Cut(lang.Escape(h.Title), width) + "\n")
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

// Sentences returns the handout as linear text.
func (h *Handout) Sentences() string {
	parts := []string{lang.Escape(h.Title) + "\n"}
	for _, p := range h.Pages {
		text := p.Sentences()
		if len(p.Said) > 0 {
			text = strings.Join(p.Said, "; ") + "\n" + text
		}
		parts = append(parts, text)
	}
	for _, note := range h.Notes {
		parts = append(parts, note+"\n")
	}
	return strings.Join(parts, "\n")
}

// Sizes of a handout in SVG, in pixels.
const (
	gutter            = 24 // between two diagrams
	titleHeight       = 64 // height of the title
	statementHeight   = 20 // height of a line of statements
	handoutNoteHeight = 22 // height of a note
	maxStatementLines = 3  // maximum lines of statements per diagram
)

// frame is a page of a handout in SVG: a diagram below its statements.
type frame struct {
	*painter
	statements []string
}

func (f frame) totalHeight() int { return f.height + len(f.statements)*statementHeight }

// stack is a column of consecutive frames, which is no taller than the tallest frame of the handout.
type stack struct {
	frames              []frame
	x, y, width, height int
}

// stacks paints the pages, and groups them.
func (h *Handout) stacks() (stacks []stack) {
	frames := make([]frame, len(h.Pages))
	maxHeight := 0
	for i, page := range h.Pages {
		picture := page.paint()
		frames[i] = frame{picture, page.statementLines(picture.width)}
		maxHeight = max(maxHeight, frames[i].totalHeight())
	}
	for _, f := range frames {
		if n := len(stacks); n == 0 || stacks[n-1].height+gutter+f.totalHeight() > maxHeight {
			stacks = append(stacks, stack{height: -gutter})
		}
		last := &stacks[len(stacks)-1]
		last.frames = append(last.frames, f)
		last.width = max(last.width, f.width)
		last.height += gutter + f.totalHeight()
	}
	return stacks
}

// placeStacks positions the stacks in rows of at most maxWidth, with at least one stack per row.
func placeStacks(stacks []stack, maxWidth int) (width, bottom int) {
	x, y := margin, titleHeight+gutter
	bottom = y
	for i := range stacks {
		s := &stacks[i]
		if x > margin && x+s.width+margin > maxWidth {
			x, y = margin, bottom+gutter
		}
		s.x, s.y = x, y
		width = max(width, x+s.width+margin)
		bottom = max(bottom, y+s.height)
		x += s.width + gutter
	}
	return width, bottom
}

// SVG returns the handout as one SVG document. The diagrams are in reading order, in rows just wide
// enough that the whole is no taller than a portrait page.
func (h *Handout) SVG() string {
	title, note := svg.Style{Size: 24, Bold: true}, svg.Style{Size: 13, Tone: Dim}
	minWidth := max(420, 2*margin+title.Width(h.Title))
	for _, n := range h.Notes {
		minWidth = max(minWidth, 2*margin+note.Width(n))
	}
	stacks := h.stacks()
	widest, _ := placeStacks(stacks, math.MaxInt)
	var width, height, bottom int
	for maxWidth := 0; ; maxWidth += max(100, maxWidth/50) {
		width, bottom = placeStacks(stacks, maxWidth)
		width = max(width, minWidth)
		height = bottom + len(h.Notes)*handoutNoteHeight + 2*margin - 16
		if height <= width*7/5 || maxWidth >= widest { // 7:5 is about the shape of a portrait A4 page
			break
		}
	}
	var s sheet
	s.text(margin, margin+22, title, h.Title)
	for i := range stacks {
		s.drawStack(&stacks[i])
	}
	for i, n := range h.Notes {
		s.text(margin, bottom+margin+8+i*handoutNoteHeight, note, n)
	}
	return s.finish(width, height, h.Title)
}

func (s *sheet) drawStack(st *stack) {
	top := st.y
	for _, f := range st.frames {
		s.rect(st.x, top, st.width, f.totalHeight(), 10, svg.Background, svg.Border)
		for k, l := range f.statements {
			s.text(st.x+margin, top+margin+k*statementHeight, svg.Style{Size: 13, Mono: true, Tone: Dim}, l)
		}
		at := svg.Set("transform", fmt.Sprintf("translate(%d %d)", st.x, top+len(f.statements)*statementHeight))
		s.shapes.Group(&f.shapes, at)
		s.texts.Group(&f.texts, at)
		top += f.totalHeight() + gutter
	}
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
