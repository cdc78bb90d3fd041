package diagram

import (
	"cmp"
	"math"
	"slices"

	"conclave/internal/sorting"
)

// arrange assigns the events to rows.
//
// Each node's events stay in their order, and all events stay in time order. Within those limits a
// message is drawn as one arrow in one row, unless something must happen between its send and its
// arrival; then it leaves in one row and arrives in another. Arrows are placed before marks that
// could share a row, so that the two PREPARED records of a commit share one row, followed by one
// row for each vote. The commit point divides the whole diagram: nothing that followed it is above it.
func arrange(events []*event, columns []Column) []Row {
	a := arranger{column: map[string]int{}, queues: map[string][]*event{}}
	for i, c := range columns {
		a.column[c.Name] = i
		a.lifelines = append(a.lifelines, c.Start)
	}
	for len(events) > 0 {
		n, first := 1, events[0]
		for !first.barrier && n < len(events) && events[n].time == first.time && !events[n].barrier {
			n++
		}
		a.placeInstant(events[:n])
		events = events[n:]
	}
	return a.rows
}

// arranger places the events of a sequence diagram in rows. A column is the client or a node, and a
// mark is a symbol on one column.
type arranger struct {
	column    map[string]int
	lifelines []Life // the current state of each column
	rows      []Row
	limit     uint64              // the seq of the commit point while it is pending; later events wait for it
	queues    map[string][]*event // by column, the events of the current instant that are not yet placed
	canJoin   bool                // the last row has marks that other marks may join
}

// placeInstant places events that have the same virtual time.
func (a *arranger) placeInstant(events []*event) {
	a.canJoin = false
	a.limit = math.MaxUint64
	for _, e := range events {
		if e.Kind == kindCommitPoint {
			a.limit = e.seq
		}
		e.isPending = true
		a.queues[e.at] = append(a.queues[e.at], e)
		if e.with != "" {
			a.queues[e.with] = append(a.queues[e.with], e)
		}
	}
	for _, e := range events {
		for e.isPending {
			a.place(a.next())
		}
	}
}

// next returns the event to place now: of those that are ready, the one with the highest priority, and then the
// earliest. If each waits for another, next splits a message into two rows. It picks the earliest, but prefers
// an inquiry or its reply (tone Doubt) to other messages.
func (a *arranger) next() *event {
	var ready, blocked []*event // a send is blocked if its arrival is not the receiver's next event
	for _, queue := range a.queues {
		if len(queue) == 0 || !a.isNext(queue[0]) {
			continue
		}
		if to := queue[0].sameRowArrival(); to == nil || a.queues[to.at][0] == to {
			ready = append(ready, queue[0])
		} else {
			blocked = append(blocked, queue[0])
		}
	}
	byPriority := func(x, y *event) int {
		return cmp.Or(a.priority(y)-a.priority(x), cmp.Compare(x.seq, y.seq), cmp.Compare(x.shape, y.shape))
	}
	if ready != nil {
		return slices.MinFunc(ready, byPriority)
	}
	sorting.SortFunc(blocked, byPriority)
	inquiry := slices.IndexFunc(blocked, func(e *event) bool { return e.Tone == Doubt })
	send := blocked[max(inquiry, 0)]
	send.msg.isSplit = true
	return send
}

// priority is highest for the marks that can join the last row, and then for arrows and self-messages.
func (a *arranger) priority(e *event) int {
	switch {
	case a.canJoin && e.shape == shapeMark && canShareRow(e.Kind):
		return 2
	case e.shape != shapeMark, e.Kind == kindSelfMessage:
		return 1
	}
	return 0
}

// isNext reports whether no pending event precedes e: on its columns, as its send, or as the commit point.
func (a *arranger) isNext(e *event) bool {
	isHead := a.queues[e.at][0] == e && (e.with == "" || a.queues[e.with][0] == e)
	awaitsSend := e.shape == shapeArrival && e.msg.sent.isPending
	return isHead && !awaitsSend && e.seq <= a.limit
}

// sameRowArrival returns the arrival that should share a row with e, or nil. Only the send of a
// message with the fate Leaves has one.
func (e *event) sameRowArrival() *event {
	m := e.msg
	if e.shape != shapeSend || m.fate() != Leaves {
		return nil
	}
	if m.isSplit || !m.arrivals[0].isPending {
		return nil
	}
	return m.arrivals[0]
}

// place adds a row for an event, or adds the event to the last row.
func (a *arranger) place(e *event) {
	a.dequeue(e)
	if e.Kind == kindCommitPoint {
		a.limit = math.MaxUint64
	}
	a.canJoin = e.shape == shapeMark && canShareRow(e.Kind)
	item, m := e.Item, e.msg
	item.Other = -1
	item.origin = e.findOrigin()
	item.From, item.To = a.column[e.at], a.column[cmp.Or(e.with, e.at)]
	switch e.shape {
	case shapeSend:
		item.Kind = m.fate()
		item.To = a.column[m.to]
		m.row = len(a.rows)
		if arrival := e.sameRowArrival(); arrival != nil {
			item.Kind = Arrow
			a.dequeue(arrival)
		}
	case shapeArrival:
		item.Kind = Arrives
		item.From = a.column[m.from]
		item.Other = m.row
		if send := &a.rows[m.row].Items[0]; send.Kind == Leaves && send.Other < 0 {
			send.Other = len(a.rows)
		}
	}
	if e.shape != shapeHidden {
		row := a.rowFor(e)
		row.Items = append(row.Items, item)
		row.Seq = max(row.Seq, e.seq)
	}
	if n := len(a.rows); n > 0 {
		a.rows[n-1].Lives = slices.Clone(a.lifelines)
	}
}

// dequeue removes an event from the queues, and applies its change to the state of its column.
func (a *arranger) dequeue(e *event) {
	e.isPending = false
	if e.life != nil {
		a.lifelines[a.column[e.at]] = *e.life
	}
	a.queues[e.at] = a.queues[e.at][1:]
	if e.with != "" {
		a.queues[e.with] = a.queues[e.with][1:]
	}
}

// rowFor returns the last row if e can share it with the marks of other columns, and otherwise a new row.
func (a *arranger) rowFor(e *event) *Row {
	n := len(a.rows)
	conflicts := func(other Item) bool { return !canShareRow(other.Kind) || other.From == a.column[e.at] }
	mayShare := n > 0 && a.canJoin && a.rows[n-1].Time == e.time
	if !mayShare || slices.ContainsFunc(a.rows[n-1].Items, conflicts) {
		a.rows = append(a.rows, Row{Time: e.time})
	}
	return &a.rows[len(a.rows)-1]
}

// canShareRow reports whether a mark may share a row with other marks.
func canShareRow(k Kind) bool {
	return k == Written || k == Synced || k == Blocked
}
