package diagram

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/text/phrase"
)

// probeChain records how a deadlock was detected: the messages that carried the probe around the
// wait-for cycle, and the trace event that names the victim. Other probes found nothing and are not
// drawn.
type probeChain struct {
	event    *engine.TraceView
	cycle    []string
	messages map[uint64]bool
}

// findProbeChain finds the last deadlock that involved a transaction, and traces back the messages
// that detected it. A probe alternates between two messages: PROBE goes from a waiter's coordinator
// to the range where it waits, and CHASE (view.MsgDeadlockProbe) from there to the holder's
// coordinator. So a CHASE follows a PROBE with the same path of transactions (Says.Who), and a
// PROBE follows a CHASE with a path that is one shorter.
func findProbeChain(trace []engine.TraceView, txn uint64) (c probeChain) {
	at := -1
	for i := range trace {
		v := &trace[i]
		if v.What != engine.TraceDeadlock {
			continue
		}
		if cycle := strings.Fields(v.Says.Who); slices.Contains(cycle, phrase.Txn(txn)) {
			at, c.event, c.cycle = i, v, cycle
		}
	}
	if at < 0 {
		return probeChain{}
	}
	c.messages = map[uint64]bool{}
	at, path := c.findPrevious(trace, at, c.event.Node, "", view.MsgDeadlockProbe, view.MsgVictim)
	if at >= 0 && trace[at].Word == view.MsgVictim {
		at, path = c.findPrevious(trace, at, trace[at].Peer, "", view.MsgDeadlockProbe)
	}
	for at >= 0 {
		sender := trace[at].Peer
		if trace[at].Word == view.MsgDeadlockProbe {
			at, _ = c.findPrevious(trace, at, sender, path, view.MsgProbe)
			continue
		}
		i := strings.LastIndex(path, " ")
		if i < 0 {
			break // reached the wait that started the probe
		}
		path = path[:i]
		at, _ = c.findPrevious(trace, at, sender, path, view.MsgDeadlockProbe)
	}
	return c
}

// findPrevious adds to the chain the last message of one of these kinds that node received before
// trace[at], and returns its index (or -1) and path. An empty path matches any.
func (c *probeChain) findPrevious(
	trace []engine.TraceView, at int, node, path string, kinds ...string,
) (line int, itsPath string) {
	for i := at - 1; i >= 0; i-- {
		v := &trace[i]
		if v.Kind != engine.TraceDeliver || v.Node != node || !slices.Contains(kinds, v.Word) {
			continue
		}
		if path == "" || path == v.Says.Who {
			c.messages[v.Message] = true
			return i, v.Says.Who
		}
	}
	return -1, ""
}

const arrow = " → "

// onProbe draws a probe message if it is part of the chain and the transaction has begun.
// Otherwise it counts the transaction's own probes.
func (col *collector) onProbe(v *engine.TraceView) {
	if !col.chain.messages[v.Message] || !col.hasBegun() {
		if v.Txn == col.txn && v.Kind == engine.TraceSend {
			col.probes++
		}
		return
	}
	switch v.Kind {
	case engine.TraceSend:
		col.onSend(v)
		col.messages[v.Message].sent.tone = Doubt
	case engine.TraceDeliver:
		// A probe is not the reply to a statement, so it must not change how that reply is drawn.
		received, none := col.received, col.noValue
		col.onDeliver(v)
		col.received, col.noValue = received, none
	}
}

// onDeadlock marks the detection of the cycle, at the victim's coordinator.
func (col *collector) onDeadlock(v *engine.TraceView) {
	if !col.hasBegun() {
		return
	}
	victim := phrase.Txn(v.Txn)
	cycle := strings.Join(append(slices.Clone(col.chain.cycle), col.chain.cycle[0]), arrow)
	col.mark(v, kindNote, Bad,
		"deadlock: "+cycle+", "+victim+" is the victim", "deadlock: "+victim+" is the victim",
		"deadlock: "+victim, "deadlock")
}
