package screen

import (
	"fmt"

	"conclave/tui/internal/listsearch"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// This file has the filters of the lists, and words what they have found. Package listsearch applies them.

// FilterOf returns the filter of what is on top: that of an overlay, or else that of the events. It
// returns nil if the overlay has none.
func FilterOf(ui *UI) *Input {
	if len(ui.Overlays) == 0 {
		return &ui.Filter
	}
	o := &ui.Overlays[len(ui.Overlays)-1]
	if filter := kindOf(o).filter; filter != nil {
		return filter(ui, o)
	}
	return nil
}

// OpenFilter returns the filter that the user is editing, or nil.
func OpenFilter(ui *UI) *Input {
	if f := FilterOf(ui); f != nil && f.Open {
		return f
	}
	return nil
}

// Matching returns the events that contain every word of filter, ignoring case.
func Matching(events []scene.Event, filter string) (matches []scene.Event) {
	q := listsearch.Parse(filter)
	for i := range events {
		if q.MatchesEvent(&events[i]) {
			matches = append(matches, events[i])
		}
	}
	return matches
}

// searchResult says what a filter has found.
type searchResult struct {
	filter string
	// noun names one searched item, as in "event".
	noun string
	listsearch.Count
}

// String returns a label such as "/bob: 3 of 500 events, 20 more not searched", or "" without a filter.
func (s searchResult) String() string {
	if len(listsearch.Parse(s.filter)) == 0 {
		return ""
	}
	const maxFilterWidth = 20
	label := fmt.Sprintf("/%s: %s of %s", phrase.Cut(s.filter, maxFilterWidth),
		phrase.Number(s.NumMatches), phrase.Count(s.NumSearched, s.noun))
	if s.NumOmitted > 0 {
		label += ", " + phrase.Number(s.NumOmitted) + " more not searched"
	}
	if s.NumPartial > 0 {
		label += ", " + phrase.Number(s.NumPartial) + " searched only in part"
	}
	return label
}

func (s searchResult) isInVain() bool { return s.NumMatches == 0 && s.String() != "" }

// orNoMatch returns the lines of the matches, or what replaces them if there is no match.
func (s searchResult) orNoMatch(lines []displayLine) []displayLine {
	if !s.isInVain() {
		return lines
	}
	verdict := "No " + s.noun + " matches the filter."
	if s.NumOmitted > 0 {
		verdict = fmt.Sprintf("The filter matches none of the %s searched, out of %s.",
			phrase.Count(s.NumSearched, s.noun), phrase.Number(s.NumSearched+s.NumOmitted))
	}
	lines = []displayLine{dimLine(verdict)}
	if s.NumPartial > 0 {
		lines = append(lines, dimLine("In "+phrase.Count(s.NumPartial, s.noun)+", what … leaves out was not searched."))
	}
	return lines
}

// matchingEvents returns the events of a view that pass the filter. Unless ReadView has filled the
// view, they are the latest of the trace that the view has been given, or else those of the scene.
func (p *painter) matchingEvents(o *Overlay) ([]scene.Event, searchResult) {
	if o != nil && o.reading.scene != nil {
		return o.Events, o.reading.found("event")
	}
	events := p.s.Events
	if o != nil && o.Events != nil {
		events = o.Events
	}
	found := searchResult{filter: p.ui.Filter.Text, noun: "event"}
	matches := Matching(events, found.filter)
	found.NumMatches = len(matches)
	found.NumSearched = len(events)
	if len(events) > 0 {
		// Events are numbered from 1.
		found.NumOmitted = max(int(events[len(events)-1].Seq)-len(events), 0)
	}
	return matches, found
}
