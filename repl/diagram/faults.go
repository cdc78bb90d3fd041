package diagram

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// onNetworkChange draws a partition, or its end, across all columns.
func (col *collector) onNetworkChange(v *engine.TraceView) {
	var e *event
	switch {
	case !col.hasBegun():
		return
	case v.Event == view.EventPartition:
		e = col.mark(v, kindNetwork, Bad, "PARTITION "+v.Says.Who, "PARTITION")
	case v.Event == view.EventHeal:
		e = col.mark(v, kindNetwork, Good, "HEAL")
	default:
		return
	}
	e.at, e.barrier = Client, true
}

// placeCrashLosses finds the messages that a crash has lost, for which the trace has no event.
func (col *collector) placeCrashLosses() {
	for i := len(col.events) - 1; i >= 0; i-- {
		m := col.events[i].msg
		if m == nil || m.sent != col.events[i] || m.fate() != kindInFlight {
			continue
		}
		k := slices.IndexFunc(col.events[i:], func(e *event) bool {
			return e.kind == Crash && (e.at == m.to || e.at == m.from && m.isToDown)
		})
		switch {
		case k < 0:
		case m.isToDown: // its sender has crashed before the refusal came back
			m.lost = true
		default:
			col.placeLoss(i, i+k)
		}
	}
}

// placeLoss draws the loss of a message below the crash of its receiver. The arguments index col.events.
// If the send cannot move down that far, it stays in flight, and the loss is a mark of its own.
func (col *collector) placeLoss(send, crash int) {
	m, cause := col.events[send].msg, col.events[crash]
	m.failedAt = cause.seq
	isInTheWay := func(e *event) bool {
		return e.at == m.from || e.with == m.from || e.kind == kindNetwork || e.kind == kindCommitPoint
	}
	if m.sent.time == cause.time && !slices.ContainsFunc(col.events[send+1:crash+1], isInTheWay) {
		m.lost, m.sent.with = true, m.to
		copy(col.events[send:], col.events[send+1:crash+1])
		col.events[crash] = m.sent
		return
	}
	name := m.sent.labels[len(m.sent.labels)-1]
	col.events = slices.Insert(col.events, crash+1, &event{
		seq: cause.seq, time: cause.time, at: m.to, shape: shapeMark, kind: Gone, tone: Bad, msg: m,
		labels: []string{name + " from " + m.from + " is lost", name + " lost"},
	})
}
