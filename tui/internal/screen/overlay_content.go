package screen

import (
	"cmp"
	"fmt"

	"conclave/engine/protocol/timestamp"
	"conclave/repl/diagram"
	"conclave/tui/internal/listsearch"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file formats the content of each kind of overlay as lines. The functions whose names end in
// View are those of viewKinds.

func (p *painter) helpView(o *Overlay, w int) ([]displayLine, searchResult) {
	return append(p.helpLines(w), textLines(o.Text, w)...), searchResult{}
}

func (*painter) textView(o *Overlay, w int) ([]displayLine, searchResult) {
	return textLines(o.Text, w), searchResult{}
}

func (p *painter) logView(o *Overlay, w int) (lines []displayLine, found searchResult) {
	if note := o.absenceNote(); note != "" {
		return noteLines(note, w), searchResult{}
	}
	if lsn := o.reading.Checkpoint; lsn > 0 {
		lines = noteLines(fmt.Sprintf("A checkpoint has replaced the records up to LSN %d.", lsn), w)
	}
	found = o.reading.found("record")
	return append(lines, found.orNoMatch(wrapLines(p.recordLines(o.node, o.Records), w))...), found
}

func (*painter) keysView(o *Overlay, w int) ([]displayLine, searchResult) {
	if note := o.absenceNote(); note != "" {
		return noteLines(note, w), searchResult{}
	}
	found := o.reading.found("key")
	hasNoKeys := len(o.Keys) == 0 && found.NumSearched == 0
	switch {
	case hasNoKeys && o.reading.IsNodeDown:
		return noteLines("The node is down, and has lost its memory. RECOVER rebuilds its keys from its disk.", w), found
	case hasNoKeys:
		return noteLines("The node has no keys.", w), found
	}
	omittedNoun := "older version"
	if isFiltered := found.String() != ""; isFiltered {
		// A filter also omits versions that are newer than a match.
		omittedNoun = "version"
	}
	return found.orNoMatch(wrapLines(historyLines(o.Keys, omittedNoun, w), w)), found
}

func (p *painter) diagramView(o *Overlay, w int) ([]displayLine, searchResult) {
	return p.diagramLines(o, w), searchResult{}
}

func (p *painter) eventsView(o *Overlay, w int) ([]displayLine, searchResult) {
	events, found := p.matchingEvents(o)
	return wrapLines(found.orNoMatch(eventLines(events)), w), found
}

func (p *painter) scriptView(_ *Overlay, w int) ([]displayLine, searchResult) {
	return fitKeysOfLines(scriptLines(&p.s.Script), w), searchResult{}
}

func (*painter) resultsView(o *Overlay, _ int) ([]displayLine, searchResult) {
	return o.results.layOut(o.filter.Text)
}

func noteLines(note string, w int) (lines []displayLine) {
	for _, text := range phrase.Wrap(note, w) {
		lines = append(lines, dimLine(text))
	}
	return lines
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
		wrapped = append(wrapped, line)
		for _, row := range rows[1:] {
			wrapped = append(wrapped, displayLine{spans: row, entry: line.entry})
		}
	}
	return wrapped
}

func (p *painter) recordLines(node string, records []scene.Record) (lines []displayLine) {
	cols := measureLog(records)
	for i := range records {
		r := &records[i]
		line := displayLine{spans: p.headOf(r, cols).inFull(r), isChanged: r.Changed, entry: numberedEntry(r.LSN)}
		if p.isDeciding(node, r) {
			line.spans = line.in(style.StrongGood)
			line.mark = span{decidingMark, style.StrongGood}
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
func historyLines(keys []scene.Key, omittedNoun string, w int) (lines []displayLine) {
	const timestampWidth = 6
	for i := range keys {
		k := &keys[i]
		if i > 0 {
			lines = append(lines, newLine())
		}
		lines = append(lines, displayLine{spans: spans{{k.Name, style.Strong}}, entry: &entryID{key: k.Name}})
		if k.Intent != nil {
			line := describeIntent(k.Intent)
			line.entry = &entryID{k.Name, intentNumber}
			lines = append(lines, line)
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
			text := spans{{at + "  ", style.Dim}, {value, ink}}
			lines = append(lines, displayLine{spans: text, entry: &entryID{k.Name, v.TS}})
		}
		if k.Older > 0 {
			lines = append(lines, dimLine(moreLabel(k.Older, omittedNoun, w)))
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
	indent := span{"     ", style.Text}
	return newLine(indent, span{listsearch.IntentText(in), style.Text}, span{listsearch.IntentState, style.Doubt})
}
