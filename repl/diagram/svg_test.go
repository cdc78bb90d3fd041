package diagram

import (
	"encoding/xml"
	"fmt"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/util/draw/svg"
	"conclave/util/text/phrase"
)

// Overlaps returns the pairs of texts in the SVG that overlap each other or the edge.
func (d *Diagram) Overlaps() (list [][2]string) {
	p := d.paint()
	list = overlaps(d.SVG())
	for i := 1; i < len(p.x); i++ { // the header boxes
		if p.x[i-1]+p.boxWidth(i-1)/2+boxGap > p.x[i]-p.boxWidth(i)/2 {
			list = append(list, [2]string{p.Columns[i-1].Name, p.Columns[i].Name})
		}
	}
	return list
}

// Overlaps is like Diagram.Overlaps.
func (h *Handout) Overlaps() (list [][2]string) {
	return overlaps(h.SVG())
}

// element is an element of an SVG document.
type element struct {
	X         int       `xml:"x,attr"`
	Y         int       `xml:"y,attr"`
	Width     int       `xml:"width,attr"`
	Height    int       `xml:"height,attr"`
	Size      int       `xml:"font-size,attr"`
	Family    string    `xml:"font-family,attr"`
	Weight    string    `xml:"font-weight,attr"`
	Anchor    string    `xml:"text-anchor,attr"`
	Transform string    `xml:"transform,attr"`
	Text      string    `xml:",chardata"`
	Texts     []element `xml:"text"`
	Groups    []element `xml:"g"`
}

// box is the bounding box of a text.
type box struct {
	x, y, w, h int
	text       string
}

// boxes returns the boxes of the texts in a group whose parent has its origin at (x, y).
func (g *element) boxes(x, y int) (list []box) {
	var dx, dy int
	fmt.Sscanf(g.Transform, "translate(%d %d)", &dx, &dy)
	for _, t := range g.Texts {
		w := svg.Style{Size: t.Size, Bold: t.Weight != "", Mono: t.Family == "monospace"}.Width(t.Text)
		left := t.X - map[string]int{"middle": w / 2, "end": w}[t.Anchor]
		list = append(list, box{x + dx + left, y + dy + t.Y - t.Size*4/5, w, t.Size, t.Text})
	}
	for _, inner := range g.Groups {
		list = append(list, inner.boxes(x+dx, y+dy)...)
	}
	return list
}

func overlaps(document string) (list [][2]string) {
	var root element
	err := xml.Unmarshal([]byte(document), &root)
	boxes := root.boxes(0, 0)
	if err != nil || len(boxes) == 0 || boxes[0].w == 0 {
		return [][2]string{{"no text was read", fmt.Sprint(err)}}
	}
	width, height := root.Width, root.Height
	for i, a := range boxes {
		if a.x < 0 || a.y < 0 || a.x+a.w > width || a.y+a.h > height {
			list = append(list, [2]string{a.text, "the edge"})
		}
		for _, b := range boxes[:i] {
			if a.x < b.x+b.w && b.x < a.x+a.w && a.y < b.y+b.h && b.y < a.y+a.h {
				list = append(list, [2]string{a.text, b.text})
			}
		}
	}
	return list
}

func TestLabels(t *testing.T) {
	type facts = engine.Facts
	for _, test := range []struct {
		typ   string
		facts facts
		want  string
		tone  Tone
	}{
		{"VOTE", facts{Status: "yes"}, "YES", Good},
		{"VOTE", facts{Status: "no", Why: "newer version"}, "NO: newer version", Bad},
		{"INQUIRE", facts{}, "outcome of T4?", Doubt},
		{"OUTCOME", facts{Status: "committed", TS: 7}, "committed @7", Good},
		{"WAITING", facts{Key: "a T1 key", Status: "in doubt"}, "WAITING, T9, T2 in doubt", Doubt},
		{"WAITING", facts{Key: "bob"}, "WAITING for T9, T2", Doubt},
		{"ENDED", facts{Status: "aborted", Why: "newer version"}, "aborted: newer version", Bad},
		{"PREPARE", facts{Text: "bob\njoe"}, `PREPARE bob\njoe`, Plain},
		{"ACK", facts{}, "ACK", Plain},
		{"APPEND", facts{Who: "r1", Index: 3}, "AppendEntries r1 #3", Plain},
		{"APPENDED", facts{Who: "r1", Index: 3}, "AppendEntriesReply r1 #3", Plain},
		{"ELECT", facts{Who: "r1", Count: 2}, "RequestVote r1 t2", Doubt},
		{"BALLOT", facts{Who: "r1", Status: "no"}, "RequestVoteReply r1 no", Bad},
	} {
		v := engine.TraceView{Txn: 4, RawWord: test.typ, RawFacts: test.facts}
		v.Payload.Group = test.facts.Who
		v.Payload.Holders = view.ListOf[uint64](9, 2)
		labels, tone := sequence.MessageLabels(&v, phrase.Txn), sequence.MessageEffect(&v).Tone()
		if labels[0] != test.want || tone != test.tone {
			t.Errorf("%s %+v: %s in tone %v, want %s", test.typ, test.facts, labels[0], tone, test.want)
		}
	}
}
