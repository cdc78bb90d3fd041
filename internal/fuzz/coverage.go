package fuzz

import (
	"conclave/engine"
	"conclave/engine/view"
)

// coverage counts the coverage events by name. A coverage event is a rare situation that runs
// should reach; it is recognized from one or more trace events.
type coverage map[string]int

// countIf counts the named event if it has happened.
func (c coverage) countIf(name string, hasHappened bool) {
	if hasHappened {
		c[name]++
	}
}

// crashEvents names the coverage event for a crash at each crash point of the general scenario.
var crashEvents = []struct{ point, name string }{
	{"prepare.send", "coordinator crash before the first PREPARE"},
	{"prepare.sent", "coordinator crash after sending some PREPAREs"},
	{"votes.in", "coordinator crash after all votes, before deciding"},
	{"decision.appended", "coordinator crash with COMMIT written but not synced"},
	{"decision.logged", "coordinator crash with COMMIT synced but not sent"},
	{"client.told", "coordinator crash after replying to the client only"},
	{"decision.sent.first", "coordinator crash after sending COMMIT to one participant"},
	{"decision.sent", "coordinator crash after sending COMMIT to all, before any ack"},
	{"acks.in", "coordinator crash before END"},
	{"prepare.received", "participant crash on receiving PREPARE"},
	{"prepare.queued", "participant crash with a PREPARE queued"},
	{"prepare.appended", "participant crash with PREPARED written but not synced"},
	{"prepare.logged", "participant crash with PREPARED synced, before voting"},
	{"vote.sent", "participant crash after voting"},
	{"decision.received", "participant crash on receiving COMMIT"},
	{"decision.applied", "participant crash with COMMITTED synced, before the ack"},
	{"ack.sent", "participant crash after the ack"},
	{"onephase.received", "participant crash on receiving a one-phase request"},
	{"onephase.logged", "participant crash with a one-phase COMMITTED, before the reply"},
	{"onephase.answered", "participant crash after a one-phase reply"},
	{"recover.replayed", "crash during recovery, after log replay"},
	{"recover.asked", "crash during recovery, after sending inquiries"},
}

// generalPoints returns the crash points of the general scenario. The scenarios of other protocols
// add theirs.
func generalPoints() (points []string) {
	for _, e := range crashEvents {
		points = append(points, e.point)
	}
	return points
}

// The other coverage events of the general scenario. Throughout the package, the name of a
// coverage event has the prefix cov.
const (
	covAbortedByPeer     = "a peer's inquiry aborted a waiting PREPARE"
	covPeerCommitted     = "a peer reported a commit"
	covForcedAbort       = "an inquiry made a peer log ABORTED"
	covBlocked           = "blocked: all reachable participants are prepared"
	covPending           = "an inquiry got the reply PENDING"
	covLateVote          = "a late yes vote got the reply ABORT"
	covDecisionLost      = "a decision was lost in a crash"
	covCommitResent      = "COMMIT was retransmitted"
	covPrepareTwice      = "a PREPARE was delivered twice"
	covCommitTwice       = "a COMMIT was delivered twice"
	covPrepareAfterAbort = "a PREPARE arrived after its ABORT"
	covDeadlock          = "a deadlock was detected"
	covLockLost          = "a lost lock was detected"
	covLockLostWaiting   = "a waiting PREPARE lost its lock"
	covRestoredOutcome   = "a commit was looked up after a checkpoint and a crash"
	covPrepareAfterReply = "a PREPARE reached a node that had reported an abort"
	covPrepareAfterCrash = "a PREPARE reached a node that had reported an abort and crashed"
	covOnePhaseRepeated  = "a one-phase request was repeated after a transient rejection"
	covLeaseExpired      = "a lock lease expired"
	covReadConflict      = "read validation failed on an undecided write"
	covBelowWatermark    = "a request below the transaction watermark was rejected"
	covDiskFull          = "a participant with a full disk voted no"
	covSyncFailed        = "a failed sync crashed a node"
	covTornTail          = "a torn log tail was truncated"
	covRangeSplit        = "a range was split"
	covWrongEpoch        = "a request had a stale range epoch"
	covWithdrawn         = "a one-phase request was withdrawn in time"
	covWithdrawnLate     = "a one-phase request was withdrawn too late"
	covCheckpoint        = "a checkpoint was written"
	covCorruptLog        = "recovery rejected a corrupt log"
	covSnapshotTooOld    = "a snapshot's versions had been garbage collected"
)

var generalEvents = []string{
	covAbortedByPeer, covPeerCommitted, covForcedAbort, covBlocked, covPending, covLateVote,
	covDecisionLost, covCommitResent, covPrepareTwice, covCommitTwice, covPrepareAfterAbort,
	covDeadlock, covLockLost, covLockLostWaiting, covRestoredOutcome, covPrepareAfterReply,
	covPrepareAfterCrash, covOnePhaseRepeated, covLeaseExpired, covReadConflict,
	covBelowWatermark, covDiskFull, covSyncFailed, covTornTail, covRangeSplit, covWrongEpoch,
	covWithdrawn, covWithdrawnLate, covCheckpoint, covCorruptLog, covSnapshotTooOld,
}

// generalEventNames returns the coverage events of the general scenario, in report order.
func generalEventNames() []string {
	var list []string
	for _, c := range crashEvents {
		list = append(list, c.name)
	}
	return append(list, generalEvents...)
}

// traceMemory holds the earlier trace events that are needed to recognize a coverage event.
type traceMemory struct {
	previous engine.TraceView
	// seen holds sets of transaction or message IDs. Each set has a tag that says what happened to
	// its members and on which node, such as "committed n1". It is reset with the cluster.
	seen map[string]map[uint64]bool
}

func newTraceMemory() traceMemory { return traceMemory{seen: map[string]map[uint64]bool{}} }

// mark adds id to the set with this tag, and reports whether it was already there.
func (m *traceMemory) mark(tag string, id uint64) (again bool) {
	if m.seen[tag] == nil {
		m.seen[tag] = map[uint64]bool{}
	}
	again = m.seen[tag][id]
	m.seen[tag][id] = true
	return again
}

// copy adds every id tagged from to the set tagged to.
func (m *traceMemory) copy(from, to string) {
	for id := range m.seen[from] {
		m.mark(to, id)
	}
}

func (m *traceMemory) has(tag string, id uint64) bool { return m.seen[tag][id] }

// observe counts the coverage events that a trace event completes.
func (c coverage) observe(m *traceMemory, e *engine.TraceView) {
	before := m.previous
	m.previous = *e
	switch e.EventKind() {
	case engine.TraceCrash:
		c.observeCrash(&before, e)
		m.copy("checkpointed "+e.Node, "restored "+e.Node)
		m.copy("forced "+e.Node, "forced, crashed "+e.Node)
	case engine.TraceAppend:
		c.observeAppend(m, e)
	case engine.TraceDeliver:
		c.observeDeliver(m, e)
	case engine.TraceSend:
		c.observeSend(m, &before, e)
	default:
		name, counts := eventsByKind[e.EventKind()]
		if e.EventKind() == engine.TraceBlocked && m.mark("blocked "+e.Node, e.Txn) {
			counts = false // a blocked participant repeats its inquiries
		}
		c.countIf(name, counts)
		switch {
		case e.EventKind() == engine.TraceWait && e.WaitingRequest() != "LOCK":
			m.mark("waits "+e.Node, e.Txn)
		case e.Status() == view.CheckpointLogTruncated:
			m.copy("committed "+e.Node, "checkpointed "+e.Node)
		}
	}
}

var eventsByKind = map[engine.TraceKind]string{
	engine.TraceBlocked:      covBlocked,
	engine.TraceDeadlock:     covDeadlock,
	engine.TraceLeaseExpired: covLeaseExpired,
	engine.TraceCheckpoint:   covCheckpoint,
	engine.TraceTornTail:     covTornTail,
	engine.TraceSyncFailed:   covSyncFailed,
}

func (c coverage) observeCrash(before, e *engine.TraceView) {
	if before.EventKind() != engine.TracePoint || before.Node != e.Node {
		return
	}
	for _, at := range crashEvents {
		c.countIf(at.name, at.point == before.Event)
	}
	c.countIf(covDecisionLost, before.Event == view.PointDecisionAppended)
}

func (c coverage) observeAppend(m *traceMemory, e *engine.TraceView) {
	switch e.RecordType() {
	case view.RecordSplit:
		c[covRangeSplit]++
	case view.RecordCommitted:
		m.mark("committed "+e.Node, e.Txn)
	case view.RecordAborted:
		if m.has("ASK "+e.Node, e.Txn) {
			c[covForcedAbort]++
			m.mark("forced "+e.Node, e.Txn)
		}
	}
}

func (c coverage) observeDeliver(m *traceMemory, e *engine.TraceView) {
	switch e.MessageType() {
	case view.MsgPrepare, view.MsgOnePhase, view.MsgAskPeer, view.MsgWithdraw:
		c.countIf(covRestoredOutcome, m.has("restored "+e.Node, e.Txn))
	}
	switch e.MessageType() {
	case view.MsgOnePhase:
		c.countIf(covOnePhaseRepeated, m.has("rejected "+e.Node, e.Txn))
	case view.MsgPrepare:
		c.countIf(covPrepareAfterReply, m.has("forced "+e.Node, e.Txn))
		c.countIf(covPrepareAfterCrash, m.has("forced, crashed "+e.Node, e.Txn))
		c.countIf(covPrepareTwice, m.mark("PREPARE", e.Message))
		c.countIf(covPrepareAfterAbort, m.has("ABORT "+e.Node, e.Txn))
	case view.MsgCommit:
		c.countIf(covCommitTwice, m.mark("COMMIT", e.Message))
	case view.MsgAbort:
		m.mark("ABORT "+e.Node, e.Txn)
	case view.MsgAskPeer:
		m.mark("ASK "+e.Node, e.Txn)
	case view.MsgOutcome:
		fromPeer := m.has("asks "+e.Node, e.Txn) && !m.has("inquired "+e.Peer, e.Txn)
		c.countIf(covPeerCommitted, fromPeer && e.Status() == view.StatusCommitted)
		c.countIf(covPending, e.Status() == view.StatusPending)
	case view.MsgInquire:
		m.mark("inquired "+e.Node, e.Txn)
	case view.MsgWithdraw:
		m.mark("WITHDRAW", e.Txn)
	case view.MsgOnePhaseReply:
		if e.Reason() == view.ReasonWithdrawn {
			c[covWithdrawn]++
		} else if e.Status() == view.StatusCommitted && m.has("WITHDRAW", e.Txn) {
			c[covWithdrawnLate]++
		}
	case view.MsgWrongRange:
		c[covWrongEpoch]++
	case view.MsgValue, view.MsgPairs:
		c.countIf(covSnapshotTooOld, e.Status() == view.StatusRefused)
	}
	if e.MessageType() == view.MsgVote || e.MessageType() == view.MsgOnePhaseReply {
		name, counts := eventsByAbortReason[e.Reason()]
		c.countIf(name, counts)
	}
}

// eventsByAbortReason maps the reason of a no vote, as the trace gives it, to a coverage event.
var eventsByAbortReason = map[string]string{
	view.ReasonAbortedByPeer:  covAbortedByPeer,
	view.ReasonLockLost:       covLockLost,
	view.ReasonReadConflict:   covReadConflict,
	view.ReasonBelowWatermark: covBelowWatermark,
	view.ReasonDiskFull:       covDiskFull,
}

func (c coverage) observeSend(m *traceMemory, before, e *engine.TraceView) {
	if e.MessageType() == view.MsgVote || e.MessageType() == view.MsgOnePhaseReply {
		c.countIf(covLockLostWaiting, e.Reason() == view.ReasonLockLost && m.has("waits "+e.Node, e.Txn))
		if e.MessageType() == view.MsgOnePhaseReply &&
			(e.Reason() == view.ReasonDiskFull || e.Reason() == view.ReasonReadConflict) {
			m.mark("rejected "+e.Node, e.Txn)
		}
	}
	switch e.MessageType() {
	case view.MsgAskPeer:
		m.mark("asks "+e.Node, e.Txn)
	case view.MsgAbort:
		late := before.EventKind() == engine.TraceDeliver && before.MessageType() == view.MsgVote && before.Node == e.Node
		c.countIf(covLateVote, late && before.Status() == view.VoteYes)
	case view.MsgCommit:
		c.countIf(covCommitResent, m.mark("COMMIT sent to "+e.Peer, e.Txn))
	}
}
