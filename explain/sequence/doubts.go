package sequence

import (
	"cmp"
	"maps"
	"slices"

	"conclave/explain/txntrace"
)

// Doubt is an interval of the trace in which a node is in doubt about a transaction.
type Doubt struct {
	Node     string
	From, To uint64 // sequence numbers; To is 0 while the interval lasts
}

// doubts returns the intervals in which each node is drawn in doubt. The model has them by range, and a node
// may serve several ranges.
func (col *collector) doubts() (doubts []Doubt) {
	coordinator := col.model.Coordinator.Node
	decidedFrom, decidedTo := col.decided()
	changes := map[string][]uint64{coordinator: {decidedFrom}} // by node, where its state may change
	for _, d := range col.model.Doubts {
		changes[d.Node] = append(changes[d.Node], d.From)
		if d.To != 0 && !col.isUnresolved(d) {
			changes[d.Node] = append(changes[d.Node], d.To)
		}
	}
	for _, f := range col.model.Faults {
		if f.Kind == txntrace.FaultCrash { // it also ends an interval that is unresolved
			changes[f.Event.Node] = append(changes[f.Event.Node], f.Event.Seq)
		}
	}
	for _, node := range slices.SortedFunc(maps.Keys(changes), col.model.Names.Compare) {
		slices.Sort(changes[node])
		wasInDoubt := false
		for _, seq := range changes[node] {
			hasDecided := node == coordinator && decidedFrom <= seq && seq < decidedTo
			isInDoubt := col.model.IsInDoubtAt(node, seq) && !hasDecided
			at := cmp.Or(col.syncMarks[seq], seq) // one mark may show both the write of a record and its sync
			if isInDoubt && !wasInDoubt {
				doubts = append(doubts, Doubt{Node: node, From: at})
			} else if !isInDoubt && wasInDoubt {
				doubts[len(doubts)-1].To = at
			}
			wasInDoubt = isInDoubt
		}
	}
	return doubts
}

// isUnresolved reports whether a node is still drawn in doubt although the model has ended its interval. That is so
// for a prepared leader that has stepped down, while no successor has learned the outcome.
func (col *collector) isUnresolved(d *txntrace.Doubt) bool {
	t := col.model
	p := t.ByRange[d.Range]
	isLater := func(o *txntrace.Doubt) bool { return o.Range == d.Range && o.From > d.From }
	isUninformed := t.Ending.State == txntrace.InDoubt && slices.Contains(t.Ending.Uninformed, p)
	isReplica := isUninformed && p.Prepared.IsEntry() && p.Node == d.Node
	return isReplica && !t.IsDown(d.Node) && !slices.ContainsFunc(t.Doubts, isLater)
}

// decided returns the interval in which the coordinator has its own decision, which may be empty. Its node is
// then not drawn in doubt, although a participant there has yet to get the coordinator's message.
func (col *collector) decided() (from, to uint64) {
	c := &col.model.Coordinator
	decision := cmp.Or(col.model.Ending.Commit, c.Abort)
	switch {
	case decision == nil, decision.Node != c.Node, col.model.Protocol.Describe().UsesAnchor:
		return 0, 0
	case decision.Record == nil: // it is in memory, until the next crash
		for _, f := range col.model.Faults {
			if f.Kind == txntrace.FaultCrash && f.Event.Node == c.Node && f.Event.Seq > decision.Seq {
				return decision.Seq, f.Event.Seq
			}
		}
		return decision.Seq, txntrace.Now
	case decision.Record.IsDurable && decision.Range == "":
		return decision.Record.DurableAt.Seq, txntrace.Now
	}
	return 0, 0
}
