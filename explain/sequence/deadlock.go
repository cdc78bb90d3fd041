package sequence

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/util/text/linear"
)

// probeChain records how a deadlock was detected: the messages that carried the probe around the
// wait-for cycle, and the trace event that names the victim. Other probes found nothing and are not
// drawn.
type probeChain struct {
	event    *engine.TraceView
	messages map[uint64]bool
}

// findProbeChain finds the last deadlock that involved a transaction, and traces back the messages
// that detected it. A probe alternates between two messages: PROBE goes from a waiter's coordinator
// to the range where it waits, and CHASE (view.MsgDeadlockProbe) from there to the holder's
// coordinator. So a CHASE follows a PROBE with the same path of transactions, and a
// PROBE follows a CHASE with a path that is one shorter.
func findProbeChain(trace []engine.TraceView, txn uint64) probeChain {
	c := probeChain{messages: map[uint64]bool{}}
	// Going backwards, these describe the delivery that has caused the last one found. The search begins at the
	// victim's coordinator, with any path: the probe has ended there, or a VICTIM message has reported it.
	var receiver string
	var kinds []string
	var path []uint64
	for i := range slices.Backward(trace) {
		v := &trace[i]
		if c.event == nil && v.EventKind() == engine.TraceDeadlock && slices.Contains(view.Items(v.Payload.Path), txn) {
			c.event = v
			receiver = v.Node
			kinds = []string{view.MsgDeadlockProbe, view.MsgVictim}
		}
		isCandidate := v.EventKind() == engine.TraceDeliver && v.Node == receiver && slices.Contains(kinds, v.MessageType())
		if !isCandidate || (len(path) > 0 && !slices.Equal(path, view.Items(v.Payload.Path))) {
			continue
		}
		c.messages[v.Message] = true
		receiver = v.Peer
		kinds = []string{view.MsgDeadlockProbe}
		switch v.MessageType() {
		case view.MsgDeadlockProbe:
			kinds = []string{view.MsgProbe}
			path = view.Items(v.Payload.Path)
		case view.MsgProbe:
			if len(path) < 2 { // it comes from the wait that started the probe
				return c
			}
			path = path[:len(path)-1]
		}
	}
	return c
}

// onDeadlock marks the detection of the cycle, at the victim's coordinator.
func (col *collector) onDeadlock(v *engine.TraceView) {
	victim := col.name(v.Txn)
	cycle := cycleOf(v, col.name)
	e := col.mark(v, Note, Failure,
		"deadlock: "+strings.Join(cycle, PathArrow)+", "+victim+" is the victim", "deadlock: "+victim+" is the victim",
		"deadlock: "+victim, "deadlock")
	e.Words = "deadlock: " + linear.WaitChain(cycle) + ", " + victim + " is the victim"
}

// cycleOf returns the names of the transactions in a deadlock, each before the one that it waits for. The first is
// also the last.
func cycleOf(deadlock *engine.TraceView, name func(uint64) string) []string {
	names := namesOf(view.Items(deadlock.Payload.Path), name)
	return append(names, names[0])
}
