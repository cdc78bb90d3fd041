package drive

import (
	"slices"

	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// A view is the main content of the screen. It is one of these constants, or the name of a range
// for that range's Raft view.
const (
	noViewSelected = "" // the user has selected none, so the view follows the run
	viewNodes      = "nodes"
	viewSaga       = "saga"
	viewTimeline   = "timeline"
)

func (d *Driver) views() []string {
	list := []string{viewNodes}
	if d.currentSaga() != nil {
		list = append(list, viewSaga)
	}
	for _, g := range replicatedGroups(d.sess.Cluster()) {
		list = append(list, g.Range)
	}
	return append(list, viewTimeline)
}

// currentView returns the view that the user has selected, or else the one that suits the run. A
// TIMELINE or DIAGRAM statement overrides the selection until the run goes on.
func (d *Driver) currentView() string {
	c := d.sess.Cluster()
	switch {
	case d.timeline.isRequested:
		return viewTimeline
	case d.isDiagramRequested || (d.hasPinnedTxn() && d.selectedView == noViewSelected):
		// The picture of this view is the sequence diagram.
		return viewNodes
	case d.selectedView != noViewSelected && slices.Contains(d.views(), d.selectedView):
		return d.selectedView
	case d.currentSaga() != nil && (d.inSaga || d.hasStepEndedInSaga()):
		return viewSaga
	case c.Replicas() == 1:
		// Without replication, there is no Raft view.
		return viewNodes
	}
	// With replicas, a run that uses only one range is about that range's Raft group.
	ranges := c.RangeViews()
	if len(ranges) == 1 {
		return ranges[0].Range
	}
	first, last := d.script.minKey, d.script.maxKey
	if areKeysKnown := first != ""; areKeysKnown {
		if r := view.RangeOf(ranges, first); r == view.RangeOf(ranges, last) {
			return r.Range
		}
	}
	return viewNodes
}

// SwitchView selects the next view if by is 1, and the previous one if it is -1: the nodes, the
// current saga, the Raft view of each replicated range, and the timeline.
func (d *Driver) SwitchView(by int) {
	all := d.views()
	shown := d.currentView()
	if onScreen := d.cache.lastScene; onScreen != nil && onScreen.Timeline != nil {
		// The view of the nodes may have shown the timeline as its picture.
		shown = viewTimeline
	}
	d.selectedView = all[(slices.Index(all, shown)+by+len(all))%len(all)]
	d.timeline = timelineRequest{}
	d.isDiagramRequested = false
	d.closeTables()
}

// switchViewFor switches the view for a result that is about a saga, a Raft group or a timeline.
func (d *Driver) switchViewFor(r *session.Result) {
	switch st := r.Stmt.(type) {
	case lang.Timeline:
		if hasDrawnTimeline := r.Text != ""; hasDrawnTimeline {
			d.timeline = timelineRequest{isRequested: true, txn: uint64(st.Txn)}
		}
	case lang.Say, lang.Ask, lang.Pause, lang.Expect, lang.Check:
		// These may refer to the timeline, so it stays.
	default:
		d.timeline = timelineRequest{}
	}
	// A saga's step (DO) that a service has run does not switch the view.
	if isSagaStatement(r.Stmt) && !isIndirect(r) {
		d.inSaga = true
	}
	switch r.Stmt.(type) {
	case lang.Begin, lang.When:
		// The user has turned to a transaction, or to services.
		d.inSaga = false
	case lang.Cluster:
		// A new cluster has other ranges.
		d.selectedView = noViewSelected
	case lang.Raft:
		// Show the first range of the result's table, unless one of its ranges is shown.
		const rangeColumn = 0
		if r.Rows == nil || len(r.Rows.Rows) == 0 {
			return
		}
		shown := d.currentView()
		for i := range r.Rows.Rows {
			if r.Rows.Values(i)[rangeColumn] == shown {
				return
			}
		}
		d.selectedView = r.Rows.Values(0)[rangeColumn]
	}
}

// showsLoad reports whether the chart of a LOAD is shown. The scene is then about no single
// transaction.
func (d *Driver) showsLoad() bool { return d.chart != nil }

// CloseChart removes what covers the picture from later scenes: the tables of results if there are
// any, and otherwise the chart of a LOAD.
func (d *Driver) CloseChart() {
	if len(d.tables) == 0 {
		d.chart = nil
	}
	d.closeTables()
}

func (d *Driver) hasPinnedTxn() bool { return d.pinnedTxn != 0 }

// isTxnRequested reports whether the user has asked to see one transaction.
func (d *Driver) isTxnRequested() bool { return d.isDiagramRequested || d.hasPinnedTxn() }

// Choose pins a transaction in focus. 0 restores the focus of the step.
func (d *Driver) Choose(txn uint64) { d.pinnedTxn = txn }
