package sequence

import (
	"fmt"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// catchUp is a message from which a replica has received entries that it had missed, after a
// restart or the end of a partition.
type catchUp struct {
	send, arrival *engine.TraceView
	first, last   uint64 // the indexes of the entries; first is 0 for a snapshot
}

// findCatchUps returns the catch-ups of a trace. sends has its sends, by the ID of the message.
func findCatchUps(trace []engine.TraceView, sends map[uint64]*engine.TraceView) (found []catchUp) {
	hasRepairedFault := false
	arrivals := map[string]*engine.TraceView{} // the latest on each node
	for i := range trace {
		v := &trace[i]
		arrival, last := arrivals[v.Node], v.Payload.Raft.RepairedUpTo
		switch {
		case v.Event == view.EventRecover, v.Event == view.EventHeal:
			hasRepairedFault = true
		case v.EventKind() == engine.TraceDeliver:
			arrivals[v.Node] = v
		case last == 0, !hasRepairedFault, arrival == nil:
		case sends[arrival.Message] != nil:
			found = append(found, catchUp{send: sends[arrival.Message], arrival: arrival, first: v.EntryIndex(), last: last})
		}
	}
	return found
}

// event returns the arrow, with a label such as "AppendEntries r1 #2–3: catch-up".
func (c catchUp) event() Event {
	labels := raftLabels(c.send)
	if c.first != 0 {
		entries := fmt.Sprintf(" %s #%d", c.send.Payload.Group, c.first)
		if c.last > c.first {
			entries += fmt.Sprint("–", c.last)
		}
		name := protocol.MessageName(view.MsgAppendEntries)
		labels = []string{name + entries, "Append" + entries, "Append"}
	}
	e := newMessage(c.send, slices.Insert(labels, 0, labels[0]+": catch-up"))
	e.Subject = SubjectCluster
	e.Kind = Message
	e.IsCatchUp = true
	e.Txn = 0
	e.EndSeq = c.arrival.Seq
	e.EndTime = time.Duration(c.arrival.Time)
	e.Entry = RaftEntry{c.send.Range, c.last}
	return *e
}

// addCatchUps adds the latest catch-ups from a trace event on, unless a chart has their messages.
func (m *Merged) addCatchUps(t *Tail, from uint64) {
	const numLatest = 20
	for _, c := range t.catchUps[max(len(t.catchUps)-numLatest, 0):] {
		isKnown := func(e Event) bool { return e.IsMessage() && e.Seq == c.send.Seq }
		if c.arrival.Seq >= from && !slices.ContainsFunc(m.Events, isKnown) {
			m.Events = append(m.Events, c.event())
		}
	}
}
