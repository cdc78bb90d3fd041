package screen

import "conclave/tui/internal/listsearch"

// viewKind is a row of the table of the kinds of overlay. Only lines is required.
type viewKind struct {
	// lines returns the content, wrapped to width w, and what the filter has found.
	lines func(p *painter, o *Overlay, w int) ([]displayLine, searchResult)
	// filter returns the text field of the view's filter.
	filter func(*UI, *Overlay) *Input
	// read makes the view live: it supplies the content, again for each new scene and each edit of
	// the filter. A live view needs a filter.
	read func(source listsearch.Source, node string, q listsearch.Query) listsearch.List

	// isBox means that the view leaves the screen around it visible. Any other view hides the cards,
	// and keeps the keys from a card unless it shows that card's node.
	isBox bool
	// growsAtEnd means that the latest entries come last. The view opens at its end, and stays there
	// until the user scrolls up.
	growsAtEnd bool
}

// viewKinds has a row for each Kind.
var viewKinds []viewKind

// The functions of the table use the table, so an initializer would be a cycle.
func init() {
	viewKinds = []viewKind{
		HelpKeys:   {lines: (*painter).helpView, isBox: true},
		Words:      {lines: (*painter).textView, isBox: true},
		NodeLog:    {lines: (*painter).logView, filter: ownFilter, read: listsearch.Source.SearchLog, growsAtEnd: true},
		KeyHistory: {lines: (*painter).keysView, filter: ownFilter, read: listsearch.Source.SearchKeys},
		TxnDiagram: {lines: (*painter).diagramView},
		AllEvents: {
			lines: (*painter).eventsView, filter: eventFilter, read: listsearch.Source.SearchEvents, growsAtEnd: true,
		},
		AllScript:  {lines: (*painter).scriptView},
		AllResults: {lines: (*painter).resultsView, filter: ownFilter},
	}
}

func kindOf(o *Overlay) *viewKind { return &viewKinds[o.Kind] }

// ownFilter is a filter that ends when its view closes.
func ownFilter(_ *UI, o *Overlay) *Input { return &o.filter }

// eventFilter is shared with the list of events that takes the picture's place.
func eventFilter(ui *UI, _ *Overlay) *Input { return &ui.Filter }

// IsLive reports whether an overlay follows the cluster.
func IsLive(o *Overlay) bool { return kindOf(o).read != nil }

// HidesCard reports whether an overlay covers the card of a node, and does not show that node.
func HidesCard(o *Overlay, node string) bool { return isFullScreen(o) && o.node != node }
