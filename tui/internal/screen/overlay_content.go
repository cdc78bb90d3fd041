package screen

import (
	"cmp"

	"conclave/internal/protocol/timestamp"
	"conclave/internal/text/phrase"
	"conclave/repl/diagram"
	"conclave/tui/scene"
	"conclave/tui/style"
)

// This file formats the content of each kind of overlay as lines.

// overlayLines returns the content of an overlay, wrapped to width w.
func (p *painter) overlayLines(o *Overlay, w int) []displayLine {
	switch o.Kind {
	case HelpKeys:
		return append(p.helpLines(w), textLines(o.Text, w)...)
	case NodeLog:
		return wrapLines(p.recordLines(o.node, o.Records), w)
	case KeyHistory:
		return wrapLines(historyLines(o.Keys, w), w)
	case TxnDiagram:
		return p.diagramLines(o, w)
	case AllEvents:
		events := o.Events
		// An overlay without its own copy of the events follows the scene.
		if events == nil {
			events = p.s.Events
		}
		return wrapLines(eventLines(Matching(events, p.ui.Filter.Text)), w)
	case AllScript:
		return fitKeysOfLines(scriptLines(&p.s.Script), w)
	}
	return textLines(o.Text, w)
}

// wrapLines wraps the lines that are wider than w. Only the first row of each has its mark.
func wrapLines(lines []displayLine, w int) []displayLine {
	// The further rows begin below the values of the keys view.
	const indent = 8
	wrapped := make([]displayLine, 0, len(lines))
	for _, line := range lines {
		if line.width() <= w {
			wrapped = append(wrapped, line)
			continue
		}
		rows := line.breakInto(w, indent)
		line.spans = rows[0]
		wrapped = append(append(wrapped, line), newLines(rows[1:])...)
	}
	return wrapped
}

func (p *painter) recordLines(node string, records []scene.Record) (lines []displayLine) {
	cols := measureLog(records)
	for i := range records {
		r := &records[i]
		line := displayLine{spans: p.headOf(r, cols).inFull(r), isChanged: r.Changed}
		if p.isDeciding(node, r) {
			line.spans = line.in(p.decidingInk)
			line.mark = span{decidingMark, p.decidingInk}
		}
		lines = append(lines, line)
	}
	if len(lines) == 0 {
		lines = append(lines, dimLine("The log is empty."))
	}
	return lines
}

// historyLines lists each key with its intent (a prepared write or read) and its versions, newest
// first:
//
//	bob
//	     3 by T4, uncommitted
//	    @7  2
func historyLines(keys []scene.Key, w int) (lines []displayLine) {
	const timestampWidth = 6
	for i := range keys {
		k := &keys[i]
		if i > 0 {
			lines = append(lines, newLine())
		}
		lines = append(lines, newLine(span{k.Name, style.Strong}))
		if k.Intent != nil {
			lines = append(lines, describeIntent(k.Intent))
		}
		for j, v := range k.Versions {
			value, ink := v.Value, style.Text
			if v.Deleted {
				value = "deleted"
			}
			if isReplaced := j > 0; isReplaced || v.Deleted {
				ink = style.Dim
			}
			at := padLeft(timestamp.Format(v.TS), timestampWidth)
			lines = append(lines, newLine(span{at + "  ", style.Dim}, span{value, ink}))
		}
		if k.Older > 0 {
			lines = append(lines, dimLine(moreLabel(k.Older, "older version", w)))
		}
	}
	return lines
}

// diagramCache holds the layout of a diagram, which takes milliseconds for a long one.
type diagramCache struct {
	d     *diagram.Diagram
	w     int
	lines []diagram.Line
	foot  []string // the notes below the diagram
}

// diagramLines returns the overlay's own sequence diagram, or else that of the selected
// transaction. Its first line names the lifelines.
func (p *painter) diagramLines(o *Overlay, w int) (lines []displayLine) {
	d := cmp.Or(o.Picture, p.s.Diagram)
	if d == nil || d.Empty() {
		return []displayLine{dimLine("There is nothing to draw yet.")}
	}
	rendered := &p.ui.diagram
	// Longer arrows are hard to follow.
	const maxDiagramWidth = 120
	w = min(w, maxDiagramWidth)
	if rendered.d != d || rendered.w != w {
		*rendered = diagramCache{d, w, d.Lines(w), d.Foot(w)}
	}
	stepStart := p.s.NewFrom
	for i, l := range rendered.lines {
		// Row is negative for a heading.
		isEvent := l.Row >= 0
		isNew := isEvent && stepStart > 0 && d.Rows[l.Row].Seq >= stepStart
		line := displayLine{spans: tonedSpans(l.Spans), isChanged: isNew, isPinned: i == 0}
		lines = append(lines, line)
	}
	lines = append(lines, newLine())
	for _, l := range rendered.foot {
		lines = append(lines, dimLine(l))
	}
	return lines
}

func describeIntent(in *scene.Intent) displayLine {
	text := valueOf(in.Value, in.Deleted)
	if in.Read {
		text = "read"
	}
	text += " by " + cmp.Or(in.TxnName, phrase.Txn(in.Txn))
	indent := span{"     ", style.Text}
	return newLine(indent, span{text, style.Text}, span{", uncommitted", style.Doubt})
}
