package txntrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// Index divides a trace among its transactions, so that each can be read without a pass over all of it.
type Index struct {
	trace   []engine.TraceView
	own     map[uint64]positions // by transaction
	mention map[uint64]positions // by transaction: the waits for it, and its deadlocks
	syncs   map[string]positions // by node
	traffic positions            // the messages of no transaction, such as those of an election
	changes map[change]positions // the other events of no transaction: faults, restarts and new leaders
}

// positions lists events by their indexes in the trace, ascending.
type positions []int

// around returns the positions from first to last, with up to before earlier ones and after later ones.
func (p positions) around(first, last, before, after int) positions {
	from, _ := slices.BinarySearch(p, first)
	to, _ := slices.BinarySearch(p, last+1)
	return p[max(from-before, 0):min(to+after, len(p))]
}

// change identifies the events of which each supersedes the previous one, such as the crashes of one node.
type change struct{ event, word, node, group, from, to string }

// NewIndex indexes a trace.
func NewIndex(trace []engine.TraceView) *Index {
	x := &Index{
		trace:   trace,
		own:     map[uint64]positions{},
		mention: map[uint64]positions{},
		syncs:   map[string]positions{},
		changes: map[change]positions{},
	}
	for i := range trace {
		v := &trace[i]
		for _, txn := range mentionedBy(v) {
			x.mention[txn] = append(x.mention[txn], i)
		}
		switch {
		case v.Txn != 0:
			x.own[v.Txn] = append(x.own[v.Txn], i)
		case v.EventKind() == engine.TraceSync:
			x.syncs[v.Node] = append(x.syncs[v.Node], i)
		case v.Message != 0:
			x.traffic = append(x.traffic, i)
		default:
			key := change{v.Event, v.RecordType(), v.Node, cmp.Or(v.Range, v.Payload.Group), v.Payload.Link.From, v.Payload.Link.To}
			x.changes[key] = append(x.changes[key], i)
		}
	}
	return x
}

// mentionedBy returns the holders of a wait, or the cycle of a deadlock.
func mentionedBy(v *engine.TraceView) []uint64 {
	switch {
	case v.EventKind() == engine.TraceWait, v.EventKind() == engine.TraceSend && v.MessageType() == view.MsgWaiting:
		return view.Items(v.Payload.Holders)
	case v.EventKind() == engine.TraceDeadlock:
		return view.Items(v.Payload.Path)
	}
	return nil
}

// Events returns the part of the trace that the model and the diagram of a transaction need.
func (x *Index) Events(txn uint64) []engine.TraceView {
	if x.own[txn] == nil {
		return nil
	}
	// Once a transaction is over, only the next crash and restart of a node can still lose a record of it.
	if events := x.events(txn, 1); Read(events, txn).IsOver() {
		return events
	}
	return x.events(txn, len(x.trace))
}

// events is Events, with at most numLater of each change after the transaction's last event.
func (x *Index) events(txn uint64, numLater int) []engine.TraceView {
	own := x.own[txn]
	selected := slices.Concat(own, x.mention[txn])
	first, last := own[0], slices.Max(selected)
	others := map[uint64]bool{} // that it has waited for, directly or in a cycle
	for _, i := range selected {
		v := &x.trace[i]
		if v.EventKind() == engine.TraceAppend {
			// The next sync may have begun before the append, and then only the second covers it.
			selected = append(selected, x.syncs[v.Node].around(i, i, 0, 2)...)
		}
		if v.Txn == txn || v.EventKind() == engine.TraceDeadlock {
			for _, other := range mentionedBy(v) {
				others[other] = true
			}
		}
	}
	const maxTrailing = 16 // events of an inquiry about a holder, which may outlast the waiter's last event
	for other := range others {
		selected = append(selected, x.own[other].around(first, last, 0, max(numLater, maxTrailing))...)
	}
	for _, list := range x.changes {
		selected = append(selected, list.around(first, last, 1, numLater)...)
	}
	selected = append(selected, x.traffic.around(first, last, 0, 0)...)
	slices.Sort(selected)
	selected = slices.Compact(selected)
	events := make([]engine.TraceView, len(selected))
	for k, i := range selected {
		events[k] = x.trace[i]
	}
	return events
}
