package fuzz

import (
	"maps"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/util/text/phrase"
)

// protocolChecker checks the commit protocol's rules against the trace. It detects a violation
// before any client observes its consequences. A violation is named after its rule in
// docs/internals/protocol.md.
type protocolChecker struct {
	synced       map[string]uint64   // each node's last durable LSN
	records      map[txnEvent]uint64 // the LSN of the latest such record
	written      map[txnEvent]bool   // such a record has been appended; node "" is any
	knownAborted map[txnEvent]bool   // the node voted no or received ABORT (C5, P5); kind is ""
	asked        map[txnEvent]bool   // the node received ASK, or INQUIRE as coordinator (D4)
	mayForward   map[uint64]bool     // by transaction: a real commit has followed a heuristic decision (D8)
	sentDecide   map[uint64]bool     // by transaction: the coordinator has left the decision to the anchor (Q7)
}

// txnEvent identifies a record type or message kind of one transaction on one node.
type txnEvent struct {
	node, kind string
	txn        uint64
}

func newProtocolChecker() protocolChecker {
	return protocolChecker{
		synced: map[string]uint64{}, records: map[txnEvent]uint64{}, written: map[txnEvent]bool{},
		knownAborted: map[txnEvent]bool{}, asked: map[txnEvent]bool{},
		mayForward: map[uint64]bool{}, sentDecide: map[uint64]bool{},
	}
}

func (c *protocolChecker) observe(sim *simulation, e *engine.TraceView) {
	key := func(word string) txnEvent { return txnEvent{e.Node, word, e.Txn} }
	if e.EventKind() == engine.TraceResolved {
		c.written[key("RESOLVE")] = true
		c.written[txnEvent{"", "RESOLVE", e.Txn}] = true
	}
	switch e.EventKind() {
	case engine.TraceAppend:
		c.records[key(e.RecordType())], c.written[key(e.RecordType())] = e.LSN, true
		c.written[txnEvent{"", e.RecordType(), e.Txn}] = true
		// after a heuristic decision, COMMITTED only records the real outcome (D7)
		commits := e.RecordType() == view.RecordCommitted && !c.written[key("RESOLVE")]
		if (e.RecordType() == view.RecordPrepared || commits) && c.knownAborted[key("")] &&
			hasSingleRange(sim, e.Node) {
			sim.fail("C5", "%s appends %s for %s, which it had already aborted",
				e.Node, e.RecordType(), phrase.Txn(e.Txn))
		}
	case engine.TraceDecision:
		if e.Status() == view.DecisionCommit {
			c.mayForward[e.Txn] = true
		}
	case engine.TraceSync:
		c.synced[e.Node] = e.LSN
	case engine.TraceCrash:
		c.onCrash(e.Node)
	case engine.TraceDeliver:
		switch e.MessageType() {
		case view.MsgAbort:
			c.knownAborted[key("")] = true
		case view.MsgAskPeer, view.MsgInquire:
			c.asked[key(e.MessageType())] = true
		}
	case engine.TraceSend:
		c.checkSend(sim, e)
	}
}

// onCrash forgets the state that a node held only in memory. Unsynced records may or may not have
// survived, so they are not checked further.
func (c *protocolChecker) onCrash(node string) {
	maps.DeleteFunc(c.records, func(key txnEvent, lsn uint64) bool {
		return key.node == node && lsn > c.synced[node]
	})
	maps.DeleteFunc(c.knownAborted, func(key txnEvent, _ bool) bool { return key.node == node })
}

// checkSend checks that the record behind a message is durable before the message is sent (W4), and
// that a decision is sent only if it was logged (C2, D4).
func (c *protocolChecker) checkSend(sim *simulation, e *engine.TraceView) {
	key := func(word string) txnEvent { return txnEvent{e.Node, word, e.Txn} }
	switch {
	case e.MessageType() == view.MsgVote && e.Status() == view.VoteYes:
		c.requireDurable(sim, e, view.RecordPrepared)
	case e.MessageType() == view.MsgVote || e.MessageType() == view.MsgOnePhaseReply &&
		e.Status() == view.StatusAborted:
		c.knownAborted[key("")] = true
	case e.MessageType() == view.MsgAck || e.MessageType() == view.MsgOnePhaseReply:
		c.requireDurable(sim, e, view.RecordCommitted)
		if e.MessageType() == view.MsgAck && c.written[txnEvent{"", view.RecordAbort, e.Txn}] {
			c.requireDurable(sim, e, view.RecordAborted)
		}
	case e.MessageType() == view.MsgDecide:
		c.sentDecide[e.Txn] = true
	case e.MessageType() == view.MsgCommit && e.Payload.Sender != "" && c.mayForward[e.Txn]:
		// A participant forwards the real decision to a range that was split off it (D8).
		c.requireDurable(sim, e, view.RecordCommitted)
	case e.MessageType() == view.MsgCommit:
		c.requireDurable(sim, e, view.RecordCommit)
		isLoggedAtPrimary := sim.ledger.usedPercolator() && c.written[txnEvent{"", view.RecordCommit, e.Txn}]
		isLogged := c.written[key(view.RecordCommit)] || isLoggedAtPrimary
		if !isLogged && sim.Cluster().Replicas() == 1 { // otherwise the anchor range has the record
			sim.fail("C2", "%s sends COMMIT for %s without a COMMIT record", e.Node, phrase.Txn(e.Txn))
		}
	case e.MessageType() == view.MsgOutcome && e.Status() == view.StatusAborted:
		answersPeer := c.asked[key(view.MsgAskPeer)] && !c.asked[key(view.MsgInquire)]
		needsRecord := answersPeer && !sim.ledger.usedPercolator() // see rule E5
		if needsRecord && !c.written[key(view.RecordAborted)] && hasSingleRange(sim, e.Node) {
			sim.fail("D4", "%s tells a peer that %s aborted without an ABORTED record",
				e.Node, phrase.Txn(e.Txn))
		}
	}
}

// mayHoldWatermark reports whether heuristic decisions may have left a transaction whose anchor is
// never asked to decide. Such a transaction holds back the transaction watermark (Q8a).
func (c *protocolChecker) mayHoldWatermark() bool {
	for txn := range c.sentDecide {
		if c.written[txnEvent{"", "RESOLVE", txn}] && !c.written[txnEvent{"", view.RecordEnd, txn}] {
			return true
		}
	}
	return false
}

// requireDurable reports a violation if the transaction has an unsynced record of this type.
func (c *protocolChecker) requireDurable(sim *simulation, e *engine.TraceView, word string) {
	if lsn := c.records[txnEvent{e.Node, word, e.Txn}]; lsn > c.synced[e.Node] &&
		hasSingleRange(sim, e.Node) {
		sim.fail("W4", "%s sends %s for %s before its %s at LSN %d is durable",
			e.Node, e.MessageType(), phrase.Txn(e.Txn), word, lsn)
	}
}

// hasSingleRange reports whether a node hosts exactly one unreplicated range. The trace does not
// say which range a record belongs to, so other nodes cannot be checked here. raftChecker covers
// replicated ranges.
func hasSingleRange(sim *simulation, node string) bool {
	ranges := 0
	for _, r := range sim.Cluster().RangeViews() {
		if r.Node == node {
			ranges++
		}
	}
	return ranges == 1 && len(sim.Cluster().Groups()) == 0
}
