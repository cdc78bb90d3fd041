package sequence

import (
	"fmt"
	"math"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/view"
)

// visibleEvents returns the transaction's own events, and the faults of involved nodes until the transaction
// finishes. A RepeatCount event stands for each run of repetitions.
func (col *collector) visibleEvents() []Event {
	col.dropOvertakenInquiries()
	isRepeat := col.findRepeats()
	var events, own []Event
	for _, e := range col.events {
		events = append(events, *e)
		if !e.IsFault() && !isRepeat[e.Origin] {
			own = append(own, *e)
		}
	}
	if len(own) == 0 {
		return nil
	}
	events = col.dropUnrelatedFaults(events, own)
	counts := col.countRepeats(events, isRepeat)
	events = append(slices.DeleteFunc(events, func(e Event) bool { return isRepeat[e.Origin] }), counts...)
	slices.SortStableFunc(events, BySeq)
	return events
}

// dropUnrelatedFaults removes the faults of the nodes that the own events do not involve, and all that follow
// the end of the transaction. It keeps what the account describes.
func (col *collector) dropUnrelatedFaults(events, own []Event) []Event {
	isInvolved := nodesOf(own, participantNodes(col.model)...)
	var end uint64
	for _, e := range own {
		end = max(end, e.Seq)
		if e.hasArrived() {
			end = max(end, e.EndSeq)
		}
	}
	isOver := col.model.IsOver()
	return slices.DeleteFunc(events, func(e Event) bool {
		isElsewhere := e.IsNodeFault() && !isInvolved[e.From]
		isLater := e.IsFault() && isOver && e.Seq > end
		return (isElsewhere || isLater) && !col.isCited(e.Origin, e.EndSeq)
	})
}

// isSend reports whether an event begins with the send of a message between nodes.
func (e *Event) isSend() bool {
	return e.To != "" && !e.IsWithClient() && e.Kind != Arrival && e.Seq == e.Origin
}

// repeatRun is a run of hidden repetitions, for which the chart has one row: "12 repeated messages, until 3s".
type repeatRun struct {
	numMessages int
	from, until time.Duration
	lastSeq     uint64 // 0 while the run is empty
}

// countRepeats returns a RepeatCount event for each run of repetitions. A run ends at the next visible event that
// happens at a later time, or has an external cause.
func (col *collector) countRepeats(events []Event, isRepeat map[uint64]bool) (counts []Event) {
	var run repeatRun
	// In a long wait, the trace itself keeps only one send, and counts its retransmissions in Repeats. They are
	// added to the run in which the last of them happened.
	var folded []*view.Trace
	endRun := func(at time.Duration) {
		folded = slices.DeleteFunc(folded, func(send *view.Trace) bool {
			until := time.Duration(send.RepeatedUntil)
			if until <= at {
				run.numMessages += send.Repeats
				run.until = max(run.until, until)
			}
			return until <= at
		})
		if run.numMessages >= minRepeatsPerRow && run.lastSeq != 0 {
			counts = append(counts, run.event(col.model.ID))
		} else {
			col.omitted.repeats += run.numMessages
		}
		run = repeatRun{}
	}
	for _, e := range Split(events) {
		if e.isSend() && col.sources[e.Origin].Repeats > 0 {
			folded = append(folded, col.sources[e.Origin])
		}
		_, at := e.Position()
		if isRepeat[e.Origin] {
			run.add(&e)
		} else if run.numMessages > 0 && (e.IsExternal || at > run.from) {
			endRun(at)
		}
	}
	endRun(math.MaxInt64)
	return counts
}

const minRepeatsPerRow = 3

func (r *repeatRun) add(e *Event) {
	seq, at := e.Position()
	if r.lastSeq == 0 {
		r.from = at
	}
	r.lastSeq = seq
	r.until = max(r.until, at)
	if e.isSend() {
		r.numMessages++
	}
}

func (r *repeatRun) event(txn uint64) Event {
	labels := []string{fmt.Sprintf("%d repeated messages", r.numMessages), fmt.Sprintf("%d repeats", r.numMessages)}
	if r.from < r.until {
		labels = slices.Insert(labels, 0, labels[0]+", until "+FormatTime(int64(r.until)))
	}
	return Event{
		Kind: RepeatCount, Effect: Routine, Labels: labels, Txn: txn,
		Seq: r.lastSeq, Origin: r.lastSeq, Time: r.until, EndTime: r.until, IsExternal: true,
	}
}

// dropOvertakenInquiries removes each reply that finds its node no longer in doubt, with its inquiry. It
// keeps what the account describes, and the inquiry of a restarted node.
func (col *collector) dropOvertakenInquiries() {
	isDropped := map[uint64]bool{} // by Origin
	for _, m := range col.model.Messages {
		if !m.Is(view.MsgOutcome) || !m.Request.IsInquiry() || m.Delivered == nil {
			continue
		}
		reply, inquiry := col.messages[m.Sent.Message], col.messages[m.Request.Sent.Message]
		wasInDoubt := col.model.IsInDoubtAt(reply.To, inquiry.Seq)
		isOvertaken := wasInDoubt && !col.model.IsInDoubtAt(reply.To, m.Delivered.Seq-1)
		if !isOvertaken || col.isCited(reply.Origin, reply.EndSeq) {
			continue
		}
		isDropped[reply.Origin] = true
		isDuplicate := func(e *Event) bool { return e.Origin == inquiry.Origin && e != inquiry }
		hasOtherReply := slices.ContainsFunc(col.events, isDuplicate)
		if col.isCited(inquiry.Origin, inquiry.EndSeq) || inquiry.Subject == SubjectRecoveryInquiry || hasOtherReply {
			col.omitted.lateReplies++
		} else {
			col.omitted.inquiries++
			isDropped[inquiry.Origin] = true
		}
	}
	col.events = slices.DeleteFunc(col.events, func(e *Event) bool { return isDropped[e.Origin] })
}

// repeatKey identifies events that look the same, and between which nothing has changed on their nodes.
type repeatKey struct {
	typ      string
	content  string
	from, to string
	fate     Kind
	changes  int // on both nodes so far
}

// findRepeats returns the Origins of retransmitted inquiries, requests and decisions, of their replies, and of
// the marks that accompany them. A message is a repetition only if nothing has changed at either end since it
// was last sent: no log record, crash, restart, network change or reply to the client.
func (col *collector) findRepeats() (isRepeat map[uint64]bool) {
	isRepeat = map[uint64]bool{}
	changes, restarts := map[string]int{}, map[string]int{}
	seen := map[repeatKey]bool{}
	rejectedSends := col.rejectedSends()
	for _, e := range col.events {
		source := col.sources[e.Origin]
		switch {
		case e.isSend():
			key := repeatKey{e.Type, source.Content(), e.From, e.To, e.Kind, changes[e.From] + changes[e.To]}
			if e.Type == view.MsgCommit { // what its sender logs after the decision does not change it
				key.changes = restarts[e.From] + changes[e.To]
			}
			// A node that is down is asked as the coordinator and then as a peer. One arrow stands for both.
			isRefusedInquiry := e.IsInquiry() && e.Kind == Refused
			if isRefusedInquiry {
				key.typ, key.content = view.MsgInquire, ""
			}
			isRepeat[e.Origin] = seen[key] && !e.IsLostInCrash && (isRefusedInquiry || !col.isCited(e.Origin, e.EndSeq))
			seen[key] = true
			if !isRepeat[e.Origin] { // no reply is drawn without its request
				delete(isRepeat, e.Cause)
			}
		case source.EventKind() == engine.TraceBlocked, source.EventKind() == engine.TraceTimeout:
			key := repeatKey{typ: source.Event, content: source.Content(), from: e.From, changes: changes[e.From]}
			isRepeat[e.Origin] = seen[key] && !col.isCited(e.Origin, e.EndSeq)
			seen[key] = true
		case source.EventKind() == engine.TraceNotLeader:
			key := repeatKey{typ: source.Event, content: source.Payload.Group, from: e.From}
			// A request that is drawn keeps its rejection.
			isRepeatedRequest, isInChart := isRepeat[rejectedSends[e.Origin]]
			isRequestDrawn := isInChart && !isRepeatedRequest
			isRepeat[e.Origin] = seen[key] && !isRequestDrawn && !col.isCited(e.Origin)
			seen[key] = true
		case e.IsNetworkChange():
			clear(seen)
		case e.Kind == Restart:
			restarts[e.From]++
			changes[e.From]++
		case e.Kind == Arrival: // a duplicate
			changes[e.To]++
		case e.IsRecord(), e.Kind == Crash, e.IsWithClient():
			changes[e.From]++
			changes[e.To]++
		}
	}
	return isRepeat
}

// rejectedSends maps the Seq of each NOT_LEADER event to that of the send of the request which it rejects.
func (col *collector) rejectedSends() map[uint64]uint64 {
	sends := map[uint64]uint64{}
	for _, m := range col.model.Messages {
		if m.NotLeader != nil {
			sends[m.NotLeader.Seq] = m.Sent.Seq
		}
	}
	return sends
}
