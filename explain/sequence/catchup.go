package sequence

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// catchUp is a message from which a replica has received entries that it had missed: they were
// first logged before the latest restart, or end of a partition.
type catchUp struct {
	send, arrival *engine.TraceView
	first, last   uint64 // the indexes of the entries; 0 for a snapshot
}

// findCatchUps returns the catch-ups of a trace. sends has its sends, by the ID of the message.
func findCatchUps(trace []engine.TraceView, sends map[uint64]*engine.TraceView) (found []catchUp) {
	var repairedAt uint64
	firstLoggedAt := map[RaftEntry]uint64{}
	for i := range trace {
		v := &trace[i]
		if fault := Fault(v); fault != nil && (fault.Kind == Restart || fault.Kind == Heal) {
			repairedAt = v.Seq
		}
		if v.EventKind() == engine.TraceAppend {
			entry := RaftEntry{v.Range, v.EntryIndex()}
			firstLoggedAt[entry] = cmp.Or(firstLoggedAt[entry], v.Seq)
		}
		c := catchUp{send: sends[v.Message], arrival: v}
		if v.EventKind() != engine.TraceDeliver || c.send == nil || repairedAt == 0 {
			continue
		}
		switch v.MessageType() {
		case view.MsgInstallSnapshot:
			found = append(found, c)
		case view.MsgAppendEntries:
			c.first, c.last = entriesLogged(v.Node, trace[i+1:])
			if c.first != 0 && firstLoggedAt[RaftEntry{v.Range, c.first}] < repairedAt {
				found = append(found, c)
			}
		}
	}
	return found
}

// entriesLogged returns the indexes of the entries that a node logs before the next event of any
// message, or zeros.
func entriesLogged(node string, trace []engine.TraceView) (first, last uint64) {
	for i := 0; i < len(trace) && trace[i].Message == 0; i++ {
		v := &trace[i]
		if v.EventKind() == engine.TraceAppend && v.Node == node && v.EntryIndex() != 0 {
			last = v.EntryIndex()
			first = cmp.Or(first, last)
		}
	}
	return first, last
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
