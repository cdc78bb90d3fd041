package diagram

import "conclave/util/draw/svg"

// Grid is a table that renders as SVG in the style of the diagrams. The first field of each row is
// its heading.
type Grid struct {
	Title   string
	Notes   []string // lines below the title
	Columns []string
	Rows    [][]Field
}

// Field is a table cell: a bold heading and up to two small lines below it.
type Field struct {
	Head  string
	Lines []string
	Tone  Tone
}

// SVG returns the table as an SVG document.
func (g *Grid) SVG() string {
	// In pixels: the outer margin, the padding of a cell, the gap between cells, and their height.
	const edge, inset, gap, tall = 24, 10, 4, 56
	title := svg.Style{Size: 19, Bold: true}
	head := svg.Style{Size: 14, Bold: true}
	small := svg.Style{Size: 12, Tone: Dim}
	var s sheet
	top, width := edge+16, title.Width(g.Title)
	s.text(edge, top, title, g.Title)
	for _, note := range g.Notes {
		top += 20
		s.text(edge, top, small, note)
		width = max(width, small.Width(note))
	}
	top += 44
	x := edge
	for c, name := range g.Columns {
		w := head.Width(name)
		for _, row := range g.Rows {
			w = max(w, head.Width(row[c].Head))
			for _, line := range row[c].Lines {
				w = max(w, small.Width(line))
			}
		}
		s.text(x+inset, top-10, head, name)
		for r, row := range g.Rows {
			f, y, typ := row[c], top+r*(tall+gap), head
			if c > 0 {
				s.rect(x, y, w+2*inset, tall, 5, svg.Tint(f.Tone), svg.Tint(Plain))
			}
			typ.Tone = f.Tone
			if f.Head != "" {
				s.text(x+inset, y+18, typ, f.Head)
			}
			for i, line := range f.Lines {
				s.text(x+inset, y+34+14*i, small, line)
			}
		}
		x += w + 2*inset + gap
	}
	s.shapes.Group(&s.texts, "") // no line crosses this text, so it needs no halo
	s.texts = svg.Canvas{}
	return s.finish(max(x-gap, edge+width)+edge, top+len(g.Rows)*(tall+gap)+edge, g.Title)
}
