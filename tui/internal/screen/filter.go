package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/view"
	"conclave/internal/protocol/timestamp"
	"conclave/internal/text/phrase"
	"conclave/tui/scene"
)

// This file filters the events, the records of a log, the keys and the results. A filter keeps the
// items that contain each of its words, ignoring case. It is applied before they are formatted, so
// that it does not depend on where a row is cut or wrapped. The text of an item may be cut already,
// as after the 64th write of a record, so a filter counts the items that it has searched only in part.

// FilterOf returns the filter of what is on top: that of an overlay, or else that of the events. It
// returns nil if the overlay has none.
func FilterOf(ui *UI) *Input {
	if len(ui.Overlays) == 0 {
		return &ui.Filter
	}
	switch o := &ui.Overlays[len(ui.Overlays)-1]; o.Kind {
	case NodeLog, KeyHistory, AllResults:
		return &o.filter
	case AllEvents:
		return &ui.Filter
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

// query is the words of a filter, in lower case.
type query []string

func parseQuery(filter string) query { return strings.Fields(strings.ToLower(filter)) }

func (q query) matches(parts ...string) bool {
	text := strings.ToLower(strings.Join(parts, " "))
	return !slices.ContainsFunc(q, func(word string) bool { return !strings.Contains(text, word) })
}

// isCut reports whether a text has an ellipsis, which marks every omission.
func isCut(text string) bool { return strings.Contains(text, "…") }

// keepMatching returns the items whose texts match the filter of found, and counts them there.
func keepMatching[T any](found *searchResult, items []T, textsOf func(*T) []string) (kept []T) {
	q := parseQuery(found.filter)
	found.numMatches, found.numSearched = len(items), len(items)
	if len(q) == 0 {
		return items
	}
	for i := range items {
		texts := textsOf(&items[i])
		if q.matches(texts...) {
			kept = append(kept, items[i])
		} else if slices.ContainsFunc(texts, isCut) {
			found.numPartial++
		}
	}
	found.numMatches = len(kept)
	return kept
}

// Matching returns the events that contain every word of filter, ignoring case.
func Matching(events []scene.Event, filter string) []scene.Event {
	matches, _ := searchEvents(events, filter)
	return slices.Clone(matches)
}

// eventTexts lets the filter "T4" also find an event whose words do not name its transaction.
func eventTexts(e *scene.Event) []string { return []string{e.Node, e.Words, txnText("", e.Txn)} }

// txnText returns what the screen calls a transaction, or "" for transaction 0.
func txnText(name string, id uint64) string {
	if id == 0 {
		return ""
	}
	return cmp.Or(name, phrase.Txn(id))
}

func recordTexts(r *scene.Record) []string {
	head := []string{strconv.FormatUint(r.LSN, 10), r.Type, txnText(r.TxnName, r.Txn), r.Detail}
	return append(head, view.Items(r.Writes)...)
}

func keyTexts(k *scene.Key) []string {
	texts := []string{k.Name}
	if k.Intent != nil {
		texts = append(texts, describeIntent(k.Intent).text())
	}
	for _, v := range k.Versions {
		texts = append(texts, timestamp.Format(v.TS), valueOf(v.Value, v.Deleted))
	}
	if k.Older > 0 {
		// The older versions are omitted.
		texts = append(texts, "…")
	}
	return texts
}

// searchResult says what a filter has found.
type searchResult struct {
	filter                  string
	noun                    string // of an item
	numMatches, numSearched int
	numOmitted              int // the items that exist, but were not searched
	numPartial              int // the searched items that do not match, but whose text is cut
}

// String returns a label such as "/bob: 3 of 500 keys, 20 more not searched", or "" without a filter.
func (s searchResult) String() string {
	if len(parseQuery(s.filter)) == 0 {
		return ""
	}
	const maxFilterWidth = 20
	label := fmt.Sprintf("/%s: %s of %s", phrase.Cut(s.filter, maxFilterWidth),
		phrase.Number(s.numMatches), phrase.Count(s.numSearched, s.noun))
	if s.numOmitted > 0 {
		label += ", " + phrase.Number(s.numOmitted) + " more not searched"
	}
	if s.numPartial > 0 {
		label += ", " + phrase.Number(s.numPartial) + " searched only in part"
	}
	return label
}

func (s searchResult) isInVain() bool { return s.numMatches == 0 && s.String() != "" }

// noMatchLines returns what replaces the rows if none matches.
func (s searchResult) noMatchLines() []displayLine {
	verdict := "No " + s.noun + " matches the filter."
	if s.numOmitted > 0 {
		verdict = fmt.Sprintf("The filter matches none of the %s searched, out of %s.",
			phrase.Count(s.numSearched, s.noun), phrase.Number(s.numSearched+s.numOmitted))
	}
	lines := []displayLine{dimLine(verdict)}
	if s.numPartial > 0 {
		lines = append(lines, dimLine("In "+phrase.Count(s.numPartial, s.noun)+", what … leaves out was not searched."))
	}
	return lines
}

// searchEvents filters the latest events of the trace.
func searchEvents(events []scene.Event, filter string) ([]scene.Event, searchResult) {
	found := searchResult{filter: filter, noun: "event"}
	matches := keepMatching(&found, events, eventTexts)
	if len(events) > 0 {
		// Events are numbered from 1.
		found.numOmitted = max(int(events[len(events)-1].Seq)-len(events), 0)
	}
	return matches, found
}

// filteredLines returns the lines of an overlay that pass its filter, for a width of w.
func (p *painter) filteredLines(o *Overlay, w int) ([]displayLine, searchResult) {
	shown := *o
	found := searchResult{filter: o.filter.Text, numOmitted: o.numOmitted}
	switch o.Kind {
	case AllResults:
		return o.results.layOut(o.filter.Text)
	case NodeLog:
		shown.Records = keepMatching(&found, o.Records, recordTexts)
		found.noun = "record"
	case KeyHistory:
		shown.Keys = keepMatching(&found, o.Keys, keyTexts)
		found.noun = "key"
	case AllEvents:
		// overlayLines filters the events itself.
		events := o.Events
		if events == nil {
			events = p.s.Events
		}
		_, found = searchEvents(events, p.ui.Filter.Text)
	}
	var lines []displayLine
	if note := o.nodeNote(); note != "" {
		for _, text := range phrase.Wrap(note, w) {
			lines = append(lines, dimLine(text))
		}
	}
	if found.isInVain() {
		return append(lines, found.noMatchLines()...), found
	}
	return append(lines, p.overlayLines(&shown, w)...), found
}
