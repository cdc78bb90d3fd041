package drive

import (
	"fmt"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// Limits on the lists of a scene.
const (
	maxMessages = 60
	maxFaults   = 8 // the faults of the last link that is listed may exceed it
)

// network returns the messages, partitions and link faults. Without replication, Raft only serves
// to move a range, and its finished messages are left out.
func (b *sceneBuilder) network() (n scene.Network) {
	inFlight := b.c.Messages()
	n.Hidden = max(len(inFlight)-maxMessages, 0)
	for i := range min(len(inFlight), maxMessages) {
		n.Messages = append(n.Messages, b.message(sendOf(&inFlight[i])))
	}
	sides, links := b.c.Network()
	for _, side := range sides {
		n.Cuts = append(n.Cuts, scene.Cut{Nodes: side})
	}
	for _, l := range links {
		if len(n.Faults) < maxFaults {
			n.Faults = append(n.Faults, describeFaults(&l)...)
		}
	}
	isShown := func(v *engine.TraceView) bool { return b.c.Replicas() > 1 || !isRaftEvent(v) }
	for _, end := range finishedMessages(b.traceFrom(b.firstSeqOfKeyPress()), isShown) {
		n.Last = append(n.Last, b.message(end))
	}
	return n
}

// sendOf returns a message in flight as the event of its send, but with the time of its arrival.
// One function can then describe both the messages in flight and those in the trace.
func sendOf(m *engine.MessageView) *engine.TraceView {
	v := &engine.TraceView{
		RawKind: engine.TraceSend, Node: m.From, Peer: m.To, Time: m.At, Txn: m.Txn,
		// In the event of a message, RawWord is the message's type, and RawFacts has its text as
		// structured fields.
		RawWord: m.Kind, Range: m.Range, Raft: m.Raft, RawFacts: m.Says, Payload: m.Payload,
	}
	// The message named m7 has the ID 7.
	_, _ = fmt.Sscanf(m.Message, "m%d", &v.Message)
	return v
}

// messageFates has, for each kind of event that ends a message's flight, what became of the
// message.
var messageFates = map[engine.TraceKind]string{
	engine.TraceDeliver: scene.Arrived,
	engine.TraceRefused: scene.Refused,
	engine.TraceLost:    scene.Lost,
}

// message describes a message, given its latest event.
func (b *sceneBuilder) message(v *engine.TraceView) scene.Message {
	// The labels go from longest to shortest. At is the arrival, which is after b.now for a message
	// in flight. Sent and Changed (by the last action) are estimates, corrected below if the
	// trace's tail has the send.
	labels, tone := sequence.ShortLabels(v, b.name), sequence.MessageEffect(v).Tone()
	m := scene.Message{
		ID:        v.Message,
		From:      v.Node,
		To:        v.Peer,
		Sent:      time.Duration(min(b.now, v.Time)),
		At:        time.Duration(v.Time),
		Words:     labels[0],
		Labels:    view.ListOf(labels...),
		Tone:      tone,
		Range:     v.Range,
		Kind:      v.MessageType(),
		Arguments: v.Raft,
		Request:   v.Payload.RaftRequest,
		Fate:      messageFates[v.EventKind()],
		Changed:   v.EventKind() != engine.TraceSend,
	}
	// A delivery is an event of the receiver.
	if m.Fate == scene.Arrived {
		m.From, m.To = m.To, m.From
	}
	// Only a Raft message has such arguments.
	if v.Raft != "" {
		m.RPC = protocol.MessageName(v.MessageType()) + " " + v.Raft
	}
	if isRaftRejection(v) || m.Fate == scene.Refused || m.Fate == scene.Lost {
		m.Tone = diagram.Bad
	}
	if send := b.traceDigest.Sends[m.ID]; send != nil {
		m.Sent = time.Duration(send.Time)
		m.Changed = m.Changed || send.Seq >= b.driver.action.firstSeq
		if isReadIndex(b.trace, b.traceIndex(send.Seq)) {
			m.RPC = scene.ReadIndexRound
			m.Request = view.RaftRequest{}
		}
	}
	return m
}

// isReadIndex reports whether trace[send] is a heartbeat with which a leader confirms, before a
// read, that it still leads (Raft's ReadIndex). The trace does not say so, but the cause is then a
// message from outside Raft.
func isReadIndex(trace []engine.TraceView, send int) bool {
	// Walk back over the heartbeats of the broadcast, to the event of the range that has caused it.
	// For any other message, the walk stops at the send itself, which is no delivery.
	i := send
	keyRange := trace[send].Range
	for i > 0 && (trace[i].MessageType() == view.MsgHeartbeat || trace[i].Range != keyRange) {
		i--
	}
	cause := &trace[i]
	isRaftMessage := cause.Raft != ""
	isDeliveryToSender := cause.EventKind() == engine.TraceDeliver && cause.Node == trace[send].Node
	return isDeliveryToSender && !isRaftMessage
}

// finishedMessages returns the latest deliveries, refusals and losses among some events, as far as
// they are selected.
func finishedMessages(
	events []engine.TraceView, isSelected func(*engine.TraceView) bool,
) (ends []*engine.TraceView) {
	for i := range events {
		if v := &events[i]; messageFates[v.EventKind()] != "" && isSelected(v) {
			ends = append(ends, v)
		}
	}
	return lastN(ends, maxMessages)
}

// isRaftRejection reports whether v denies a vote, or rejects entries.
func isRaftRejection(v *engine.TraceView) bool {
	return protocol.IsRaftReply(v.MessageType()) && v.Status() == view.VoteNo
}

func describeFaults(l *engine.LinkView) (text []string) {
	link := l.From + " to " + l.To
	if l.Drop > 0 {
		messages := phrase.Next(l.Drop, "message")
		text = append(text, fmt.Sprintf("%s: %s will be dropped", link, messages))
	}
	if l.Dup > 0 {
		messages := phrase.Next(l.Dup, "message")
		text = append(text, fmt.Sprintf("%s: %s will be duplicated", link, messages))
	}
	if l.Delay > 0 {
		text = append(text, fmt.Sprintf("%s: delayed by %v", link, l.Delay))
	}
	return text
}
