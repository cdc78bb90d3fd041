// Package txns builds the timelines of a cluster's transactions, for TIMELINE, the dashboard and
// handouts.
//
// The trace gives the order of the statements and their waits. The history gives the versions that
// they read, and the dependency cycles. Transactions that overlap in time, directly or through
// others, form a group, and each group is one timeline. A stale read joins the group of the write
// that it missed, a statement that of the in-doubt transaction that it waits for, and a retry that
// of its first attempt.
package txns

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/explain/txnname"
	"conclave/util/draw/timeline"
	"conclave/util/text/phrase"
)

const (
	maxColumns = 8
	maxRows    = 400
	// Of more than maxRun consecutive rows of one column, only the first and last few are drawn.
	maxRun, keptOfRun = 14, 4
)

// Run holds the transactions that a trace contains.
type Run struct {
	history *engine.History // may be nil
	owner   func(txn uint64) string
	names   txnname.Namer
	// firstAttempt returns the first attempt of a retry, or 0 for any other transaction.
	firstAttempt func(txn uint64) uint64
	recorded     map[uint64]*engine.HistoryTxn // the history of the transactions in the trace
	byID         map[uint64]*txn
	txns         []*txn // in order of their start
	steps        []*step
	remarks      []*step       // the steps of no transaction
	installs     *installIndex // nil unless all groups are drawn
}

// Read collects the transactions that begin in trace, which is a part of the trace of c. history may be nil. owner
// returns the session that began a transaction, or "".
func Read(
	c *engine.Cluster, trace []engine.TraceView, history *engine.History, owner func(uint64) string, names txnname.Namer,
) *Run {
	r := &Run{history: history, owner: owner, names: names, firstAttempt: c.Tooling().FirstAttempt}
	r.byID = map[uint64]*txn{}
	r.indexHistory(trace)
	for i := range trace {
		r.observe(&trace[i])
	}
	for _, t := range r.txns {
		if t.request != nil && t.wait == nil {
			r.add(t, timeline.Wait, t.request.text, "in progress")
		}
	}
	return r
}

// indexHistory fills r.recorded. The history is in order of BEGIN, which need not be that of the
// IDs.
func (r *Run) indexHistory(trace []engine.TraceView) {
	if r.history == nil {
		return
	}
	r.recorded = map[uint64]*engine.HistoryTxn{}
	for i := range trace {
		r.recorded[trace[i].Txn] = nil
	}
	for i := range r.history.Txns {
		t := &r.history.Txns[i]
		if _, isTraced := r.recorded[t.ID]; isTraced {
			r.recorded[t.ID] = t
		}
	}
}

// Has reports whether the trace has the start of a transaction.
func (r *Run) Has(id uint64) bool { return r.byID[id] != nil }

// groups returns the groups of overlapping transactions, in order.
func (r *Run) groups() (groups [][]*txn) {
	end, reaches := uint64(0), r.reaches()
	for _, t := range r.txns {
		if t.began > end {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], t)
		end = max(end, t.ended, reaches[t])
	}
	return groups
}

// Latest returns the timeline of the latest group, or nil if there is no transaction. It passes
// over single autocommit statements and single readers, which usually only show the result of the
// group before them.
func (r *Run) Latest() *timeline.Timeline {
	for _, g := range slices.Backward(r.groups()) {
		if t := g[0]; len(g) > 1 || t.isOpen() || t.isExplicit && t.hasWritten {
			return r.draw(g, nil)
		}
	}
	if len(r.txns) == 0 {
		return nil
	}
	return r.draw(r.txns[max(len(r.txns)-maxColumns, 0):], nil)
}

// Around returns the timeline of the group that contains transaction id, or nil if the trace does
// not have its start.
func (r *Run) Around(id uint64) *timeline.Timeline {
	for _, g := range r.groups() {
		if t := r.byID[id]; slices.Contains(g, t) {
			return r.draw(g, t)
		}
	}
	return nil
}

// Overlapping returns the timeline of each group of several transactions, except for the groups
// that belong to no session, such as those of LOAD.
func (r *Run) Overlapping() (list []*timeline.Timeline) {
	groups := r.groups()
	if r.history != nil {
		r.installs = newInstallIndex(r.history.Installs)
	}
	for _, g := range groups {
		if len(g) > 1 && slices.ContainsFunc(g, func(t *txn) bool { return r.owner(t.id) != "" }) {
			list = append(list, r.draw(g, nil))
		}
	}
	return list
}

// draw returns the timeline of a group. If not all its transactions fit, it includes focus.
func (r *Run) draw(group []*txn, focus *txn) *timeline.Timeline {
	title, edges := r.findCycle(group)
	shown := chooseTxns(group, focus, edges)
	tl := new(timeline.Timeline)
	columns := r.assignColumns(tl, shown)
	tl.Title = phrase.And(tl.Actors)
	if hidden := len(group) - len(shown); hidden > 0 {
		first := slices.IndexFunc(group, func(t *txn) bool { return !slices.Contains(shown, t) })
		tl.Notes = append(tl.Notes, fmt.Sprintf("Not drawn: %s. TIMELINE %s draws the first.",
			phrase.Count(hidden, "more overlapping transaction"), phrase.Txn(group[first].id)))
	}
	if title != "" {
		tl.Notes = append(tl.Notes, title)
	}
	index := map[*step]int{}
	for i, s := range abridge(r.stepsOf(columns), edges) {
		row := s.Row
		row.Actor, index[s] = columns[s.txn], i
		tl.Rows = append(tl.Rows, row)
	}
	for _, e := range edges {
		from, hasFrom := index[e.from]
		if to, hasTo := index[e.to]; hasFrom && hasTo {
			tl.Edges = append(tl.Edges, timeline.Edge{From: from, To: to, Label: e.label, Text: e.text})
		}
	}
	return tl
}

// chooseTxns returns the transactions of a group that are drawn: those of the cycle, and then those
// that began closest to focus or, without one, last.
func chooseTxns(group []*txn, focus *txn, edges []edge) []*txn {
	if len(group) <= maxColumns {
		return group
	}
	focus = cmp.Or(focus, group[len(group)-1])
	distance := func(t *txn) int {
		if slices.ContainsFunc(edges, func(e edge) bool { return e.from.txn == t }) {
			return 0
		}
		return max(t.index, focus.index) - min(t.index, focus.index)
	}
	chosen := slices.Clone(group)
	slices.SortStableFunc(chosen, func(a, b *txn) int { return cmp.Compare(distance(a), distance(b)) })
	chosen = chosen[:maxColumns]
	if !slices.Contains(chosen, focus) {
		chosen[maxColumns-1] = focus
	}
	slices.SortFunc(chosen, func(a, b *txn) int { return cmp.Compare(a.index, b.index) })
	return chosen
}

// assignColumns adds a column for each transaction, except that the autocommit statements of a
// session share one, and so do the attempts of a transaction.
func (r *Run) assignColumns(tl *timeline.Timeline, txns []*txn) map[*txn]int {
	columns, autocommit := map[*txn]int{}, map[string]int{}
	for _, t := range txns {
		session := r.owner(t.id)
		column, isShared := columns[t.retryOf]
		if !isShared && !t.isExplicit {
			column, isShared = autocommit[session]
		}
		if isShared {
			columns[t] = column
			tl.Actors[column] += ", " + t.name
			continue
		}
		columns[t] = len(tl.Actors)
		nameHasSession := session == t.name || t.name != phrase.Txn(t.id)
		if session == "" || nameHasSession {
			tl.Actors = append(tl.Actors, t.name)
			continue
		}
		if !t.isExplicit {
			autocommit[session] = columns[t]
		}
		tl.Actors = append(tl.Actors, phrase.Session(session)+": "+t.name)
	}
	return columns
}

// stepsOf returns the steps of the given transactions, and the remarks made while one was open.
func (r *Run) stepsOf(columns map[*txn]int) (steps []*step) {
	began, ended := uint64(stillOpen), uint64(0)
	for t := range columns {
		began, ended = min(began, t.began), max(ended, t.ended)
		steps = append(steps, t.steps...)
	}
	for _, s := range r.remarks {
		if began < s.seq && s.seq < ended {
			steps = append(steps, s)
		}
	}
	slices.SortFunc(steps, func(a, b *step) int { return a.index - b.index })
	return slices.DeleteFunc(steps, func(s *step) bool { return s.isOmitted })
}

// abridge replaces the middle of long runs of steps, and of a very long list, by a remark. It keeps
// the ends of edges.
func abridge(steps []*step, edges []edge) (kept []*step) {
	omit := make([]bool, len(steps))
	for start, i := 0, 1; i <= len(steps); i++ {
		if i < len(steps) && steps[i].txn == steps[start].txn {
			continue
		}
		for k := start + keptOfRun; i-start > maxRun && k < i-keptOfRun; k++ {
			omit[k] = true
		}
		start = i
	}
	omitted := 0
	for i, s := range steps {
		isEdgeEnd := slices.ContainsFunc(edges, func(e edge) bool { return e.from == s || e.to == s })
		isTxnBoundary := s.Kind == timeline.Begin || s.Kind == timeline.Commit || s.Kind == timeline.Abort
		mustKeep := isEdgeEnd || isTxnBoundary
		isOld := i < len(steps)-maxRows
		if (omit[i] || isOld) && !mustKeep {
			omitted++
			continue
		}
		if omitted > 0 {
			remark := phrase.Count(omitted, "more statement")
			kept = append(kept, &step{Kind: timeline.Remark, Text: remark})
			omitted = 0
		}
		kept = append(kept, s)
	}
	return kept
}
