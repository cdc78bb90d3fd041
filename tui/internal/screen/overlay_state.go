package screen

import (
	"fmt"
	"slices"

	"conclave/tui/internal/listsearch"
	"conclave/tui/internal/scene"
)

// overlayState is the part of an Overlay that only this package updates.
type overlayState struct {
	filter Input // of the records, keys or results; the events use UI.Filter
	place  place

	// These belong to a live view. name is its title, without the count of what it does not show.
	name    string
	reading reading

	results *resultList // of AllResults
	cursor  int         // the index in results.rows of the selected row
}

// reading is what a live view has last read.
type reading struct {
	scene  *scene.Scene // nil until the first reading
	filter string
	listsearch.List
}

func (r *reading) found(noun string) searchResult { return searchResult{r.filter, noun, r.Count} }

// LiveOverlay returns a view that ReadView fills. node is "" unless the view is about one node.
func LiveOverlay(kind Kind, title, node string) Overlay {
	o := Overlay{Kind: kind, Title: title, node: node}
	o.name = title
	if kindOf(&o).growsAtEnd {
		o.Scroll = Bottom
	}
	return o
}

// NodeOf returns the node that an overlay is about, or "".
func NodeOf(o *Overlay) string { return o.node }

// InheritFilter gives an overlay the filter of the one that it replaces.
func InheritFilter(o, replaced *Overlay) { o.filter = replaced.filter }

// LiveView returns the open view that follows the cluster, or nil. That is an overlay, or else the
// list of events while it is filtered, because the scene has only the latest few hundred.
func LiveView(ui *UI) *Overlay {
	for i := range slices.Backward(ui.Overlays) {
		if o := &ui.Overlays[i]; IsLive(o) {
			return o
		}
	}
	if ui.Filter.Text == "" || ui.Focus.Panel != Events {
		ui.State.searchedEvents = nil
	} else if ui.State.searchedEvents == nil {
		ui.State.searchedEvents = &Overlay{Kind: AllEvents}
	}
	return ui.State.searchedEvents
}

// LastRead returns the scene for which a live view was last read, or nil if it has not been read with
// its present filter.
func LastRead(ui *UI, o *Overlay) *scene.Scene {
	if o.reading.filter != kindOf(o).filter(ui, o).Text {
		return nil
	}
	return o.reading.scene
}

// ReadView fills a live view from source, whose state must be that of s.
func ReadView(ui *UI, o *Overlay, s *scene.Scene, source listsearch.Source) {
	kind := kindOf(o)
	filter := kind.filter(ui, o).Text
	list := kind.read(source, o.node, listsearch.Parse(filter))
	o.reading = reading{s, filter, list}
	o.Records = list.Records
	o.Keys = list.Keys
	o.Events = list.Events
	o.Title = o.name
	if list.NumHidden > 0 {
		o.Title += fmt.Sprintf("   (%d more not shown)", list.NumHidden)
	}
}

// absenceNote returns the sentence that replaces the records or the keys of a node, or "".
func (o *Overlay) absenceNote() string {
	switch {
	case o.node != "" && o.reading.scene == nil:
		return "Waiting for the statement that is running."
	case o.reading.IsNodeMissing:
		return "The cluster has no node " + o.node + "."
	}
	return ""
}
