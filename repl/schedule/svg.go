package schedule

import (
	"fmt"
	"math"
	"math/cmplx"
	"slices"
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/draw/svg"
	"conclave/util/text/phrase"
)

// Dimensions in pixels. Points are represented as complex numbers.
const (
	nodeRadius = 26
	margin     = 70
	lineHeight = 20
	minWidth   = 600
	lineRunes  = 64
)

// MostDrawn is the maximum number of transactions that SVG draws.
const MostDrawn = 40

// SVG returns the precedence graph as an SVG document, with the transactions on a circle and the
// cycle in thick red arrows. It returns false if there are more than MostDrawn transactions.
func (s *Schedule) SVG() (string, bool) {
	g := s.graph
	if len(g.txns) > MostDrawn {
		return "", false
	}
	v := s.conflictSerializable()
	head := phrase.Wrap(s.String(), lineRunes)
	foot := phrase.Wrap(v.caption()+s.describeAborted(), lineRunes)
	radius := max(140, 40*len(g.txns))
	w, h, top := max(minWidth, 2*(radius+margin)), 2*(radius+margin), lineHeight*(len(head)+1)
	if len(g.txns) <= 2 {
		h = 2 * margin
	}
	place := func(txn int) complex128 {
		angle := math.Pi + 2*math.Pi*float64(g.index(txn))/float64(len(g.txns))
		return point(w/2, top+h/2) + cmplx.Rect(float64(radius), angle)
	}
	var p picture
	p.lines(point(w/2, lineHeight), head)
	for _, b := range g.bundles() {
		p.arrow(place(b.from), place(b.to), b)
	}
	for _, txn := range g.txns {
		at := place(txn)
		x, y := pixel(at)
		p.Circle(x, y, nodeRadius, svg.Fill(svg.Panel)+svg.Stroke(svg.Colour(cells.Plain), 1))
		p.text(at, names([]int{txn}), svg.Colour(cells.Plain))
	}
	p.lines(point(w/2, top+h+lineHeight/2), foot)
	return p.Document(w, top+h+lineHeight*(len(foot)+1), "Precedence graph",
		svg.Font("monospace", 14)+svg.AnchorMiddle), true
}

func (v Verdict) caption() string {
	if v.Holds == "yes" {
		return "Conflict-serializable: " + v.Because + "."
	}
	return "Not conflict-serializable: " + v.Because + "."
}

// bundle merges all edges from one transaction to another.
type bundle struct {
	from, to int
	items    []string
	inCycle  bool
}

func (g *graph) bundles() (list []*bundle) {
	known := map[[2]int]*bundle{}
	for _, e := range g.edges {
		pair := [2]int{e.from.Txn, e.to.Txn}
		if known[pair] == nil {
			known[pair] = &bundle{from: pair[0], to: pair[1]}
			list = append(list, known[pair])
		}
		b := known[pair]
		b.items, b.inCycle = append(b.items, e.to.Item), b.inCycle || slices.Contains(g.cycle, e)
	}
	return list
}

type picture struct{ svg.Canvas }

func point(x, y int) complex128 { return complex(float64(x), float64(y)) }

func pixel(at complex128) (x, y int) { return int(math.Round(real(at))), int(math.Round(imag(at))) }

func xy(at complex128) string { return fmt.Sprintf("%.1f,%.1f", real(at), imag(at)) }

func unit(v complex128) complex128 { return v / complex(cmplx.Abs(v), 0) }

func (p *picture) text(at complex128, text, colour string) {
	x, y := pixel(at)
	p.Text(x, y+5, text, svg.Fill(colour))
}

func (p *picture) lines(at complex128, lines []string) {
	for i, line := range lines {
		p.text(at+point(0, i*lineHeight), line, svg.Colour(cells.Plain))
	}
}

// arrow draws an edge as a quadratic Bézier curve that bends to its left, leaving space for an edge
// in the other direction. Multiplying a vector by i rotates it by a right angle. The label is a
// third of the way along the curve.
func (p *picture) arrow(from, to complex128, b *bundle) {
	colour, thick := svg.Colour(cells.Plain), 1.0
	if b.inCycle {
		colour, thick = svg.Colour(cells.Bad), 3
	}
	bend := (from+to)/2 - (to-from)*0.1i
	direction := unit(to - bend)
	tail, tip := from+unit(bend-from)*nodeRadius, to-direction*nodeRadius
	p.Path("M"+xy(tail)+" Q"+xy(bend)+" "+xy(tip-direction*10),
		svg.Fill("none")+svg.Stroke(colour, thick))
	tipX, tipY := pixel(tip)
	bendX, bendY := pixel(bend)
	p.Arrowhead(tipX, tipY, bendX, bendY, 14, colour)
	label, at := phrase.Cut(strings.Join(b.items, ","), 16), (4*tail+4*bend+tip)/9
	x, y := pixel(at)
	width := 9*phrase.Width(label) + 6
	p.Rect(x-width/2, y-9, width, 18, svg.Fill(svg.Background))
	p.text(at, label, colour)
}
