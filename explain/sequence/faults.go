package sequence

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// Fault returns the mark of a crash, a restart, a partition or its end. For any other event it returns nil.
func Fault(v *engine.TraceView) *Event {
	var e *Event
	switch v.Event {
	case view.EventCrash:
		e = newMark(v, Crash, Failure, "crash")
	case view.EventRecover:
		e = newMark(v, Restart, Neutral, "recovers")
	case view.EventPartition:
		e = newMark(v, Partition, Failure, "PARTITION "+v.Content(), "PARTITION")
	case view.EventHeal:
		e = newMark(v, Heal, Success, "HEAL")
	default:
		return nil
	}
	e.IsExternal = true
	return e
}

// onFault adds a trace event if it is a fault. A crash that directly follows a crash point was caused by it.
// If that point belongs to the transaction, the crash has no external cause.
func (col *collector) onFault(v *engine.TraceView) {
	e := Fault(v)
	if e == nil {
		return
	}
	col.add(v, e)
	p := col.previous
	followsPoint := p.EventKind() == engine.TracePoint && p.Node == v.Node && p.Seq+1 == v.Seq
	isOwnPoint := p.Txn == 0 || p.Txn == col.model.ID
	if e.Kind == Crash && followsPoint && isOwnPoint {
		e.IsExternal = p.Txn == 0
		e.Type = p.Event
		e.Labels = []string{"crash at " + p.Event, "crash"}
	}
}

// onLeaderChange adds an election or a step-down in a range that the transaction uses at that time.
func (col *collector) onLeaderChange(v *engine.TraceView) {
	group := v.Payload.Group
	isBefore := func(e *txntrace.Event) bool { return e.Range == group && e.Seq < v.Seq }
	isAfter := func(e *txntrace.Event) bool { return e.Range == group && e.Seq > v.Seq }
	isUnfinished := !col.model.IsOver() || slices.ContainsFunc(col.model.Events, isAfter)
	isInUse := isUnfinished && slices.ContainsFunc(col.model.Events, isBefore)
	switch {
	case !isInUse && !col.isCited(v.Seq):
	case v.EventKind() == engine.TraceStepsDown:
		col.mark(v, Note, Undecided, "steps down in "+group, "steps down")
	default:
		leads := "leads " + group
		col.mark(v, Note, Neutral, fmt.Sprint(leads, ", term ", v.Term()), leads).Subject = SubjectNewLeader
	}
}

// findCrashLosses ends the messages that a crash has kept from arriving, for which the trace has no event.
func (col *collector) findCrashLosses(trace []engine.TraceView) {
	for i, m := range col.events {
		if m.Kind != InFlight {
			continue
		}
		model, send := col.model, col.sources[m.Origin]
		if send.Txn != model.ID { // an inquiry about a lock holder
			model = txntrace.Read(trace, send.Txn)
		}
		failure := model.MessageByID[send.Message].Failure
		if failure == nil {
			continue
		}
		later := col.events[i:]
		isCause := func(e *Event) bool { return e.Kind == Crash && e.Seq == failure.Seq }
		isCrashOfSender := func(e *Event) bool { return e.Kind == Crash && e.From == m.From }
		if crash := slices.IndexFunc(later, isCause); crash >= 0 {
			m.Kind = Message
			m.IsLostInCrash = true
			m.EndSeq = later[crash].Seq
			m.EndTime = later[crash].Time
		} else if slices.ContainsFunc(later, isCrashOfSender) {
			// The receiver was down already, and the sender crashed before the refusal came back.
			m.Kind = Refused
		}
	}
}
