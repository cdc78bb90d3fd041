package participant

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mvcc"
)

// record is the MVCC record of one key: its versions and its lockEntry. It is neither a log record
// (wal.Record) nor a transaction record (txnRecord), which is a commit decision. The range that
// holds a transaction's record is called its anchor.
type record = mvcc.Record

// The kinds of timers. The argument of each is a transaction ID.
const (
	timerInquiry uint8 = iota + 1 // an in-doubt transaction inquires, or its inquiry times out
	timerHolder                   // the same for the inquiry about a lock holder
	timerLease                    // the lease of a lock holder expires
	TimerNotify                   // this range, as an anchor, resends its commit decision
	timerTTL                      // a transaction's Percolator locks expire
)

// TimeoutOf returns the setting that determines the duration of a kind of timer.
func TimeoutOf(kind uint8) effect.Timeout {
	switch kind {
	case timerLease:
		return effect.LockLease
	case timerTTL:
		return effect.LockTTL
	}
	return effect.Inquiry
}

// Participant is the state of one range on one node. A step is its handling of one input: a
// message, a timer or a log sync. With replication, the first range of a transaction is its anchor:
// the range that holds the transaction record, and thus the decision.
//
// The fields that every step uses come first, because with thousands of ranges each transaction
// starts with a cache miss here.
type Participant struct {
	keys mvcc.Store
	txns base.Table[txn]
	// txnWatermark is the transaction watermark: the outcome of a transaction that began below it
	// may have been forgotten, so its PREPARE is rejected (G2).
	txnWatermark base.TS
	gcThreshold  base.TS                // versions below it may have been collected (G1)
	finished     base.ExpiryQueue[*txn] // finished transactions by start_ts, until they expire (G2)
	inDoubt      int                    // the number of prepared transactions
	*Pool
	locks lockTable

	ID          base.RangeID
	Epoch       base.Epoch
	Node        base.NodeID
	incarnation base.Incarnation
	Span        base.Span

	appended      uint64                // the number of log records appended
	pendingPoints []pendingPoint        // crash points that wait for their record to be durable
	txnRecords    base.Table[txnRecord] // the decisions that this range keeps as an anchor (Q7)
}

// Pool holds scratch space and free lists. It is not part of the state, so participants that never
// run at the same time, such as those of one node, can share it.
type Pool struct {
	forLocks      lockPool
	writeRecords  []*record // the records of the writes being checked; nil for a new key
	txnPool       base.Pool[txn]
	preparedPool  base.Pool[preparedState]
	txnRecordPool base.Pool[txnRecord]
	scratch       preparedState // for a one-phase transaction, during its single step
}

// pendingPoint is a crash point (a named place in the protocol, where KILL ... AT and BREAK act)
// that is reached when a log record becomes durable. position is the value of Participant.appended
// just after that record was appended.
type pendingPoint struct {
	position uint64
	point    effect.Point
	txn      base.TxnID
}

// New returns an empty participant.
func New(
	id base.RangeID, epoch base.Epoch, span base.Span, n base.NodeID, i base.Incarnation,
) *Participant {
	p := &Participant{
		ID: id, Epoch: epoch, Span: span, Node: n, incarnation: i,
		keys: *mvcc.New(),
	}
	p.locks.keys = &p.keys
	p.UsePool(new(Pool))
	return p
}

// UsePool makes the participant use a shared pool. It must not be called during a step.
func (p *Participant) UsePool(pool *Pool) { p.Pool, p.locks.lockPool = pool, &pool.forLocks }

// SetIncarnation sets the incarnation (the restart count) of the participant's node after a
// restart, so that new lock grants differ from all earlier ones (L5). It also tells the termination
// protocol of each in-doubt transaction that the transaction has been through a recovery.
func (p *Participant) SetIncarnation(i base.Incarnation) {
	p.incarnation = i
	for _, t := range p.preparedTxns() {
		terminators[t.protocol].recovered(t)
	}
}

// Addr returns the participant's address.
func (p *Participant) Addr() base.Addr { return base.Addr{Range: p.ID, Epoch: p.Epoch} }

// head returns the header for a message to a transaction's coordinator.
func (p *Participant) head(id base.TxnID, coordinator base.NodeID) msg.Header {
	return msg.Header{Txn: id, Range: p.Addr(), Node: coordinator}
}

// Receive handles a message. A participant performs no I/O: it appends effects (sends, log appends,
// timers) to out, for the node to perform.
func (p *Participant) Receive(m msg.Message, out *effect.List) {
	if out.EmitPoints && p.maybePause(m, out) {
		return
	}
	switch m := m.(type) {
	case *msg.Read, *msg.Scan, *msg.Lock, *msg.Validate:
		p.handleRequest(m, out)
	case *msg.Prepare, *msg.OnePhase:
		p.recycle(out)
		p.handleRequest(m, out)
	case *msg.Commit:
		p.handleCommit(m, out)
	case *msg.Abort:
		p.handleAbort(m, out)
	case *msg.Release:
		p.locks.release(m.Txn, out)
	case *msg.Unlock:
		p.locks.unlock(m, out)
	case *msg.Withdraw:
		p.handleWithdraw(m, out)
	case *msg.PeerInquire:
		p.handlePeerInquire(m, out)
	case *msg.Outcome:
		p.handleOutcome(m, out)
	case *msg.Precommit:
		p.handlePrecommit(m, out)
	case *msg.Poll:
		p.handlePoll(m, out)
	case *msg.State:
		p.handleState(m, out)
	case *msg.Decide, *msg.AnchorCommit:
		p.Resume(m, out)
	case *msg.AnchorAck:
		p.handleAnchorAck(m, out)
	case *msg.End:
		p.endTxnRecord(m.Txn, out)
	case *msg.Probe:
		p.handleProbe(m, out)
	}
	if p.locks.hasQueuesToServe() {
		p.servePendingQueues(out)
	}
}

// recycle makes the structs freed by earlier steps reusable, if no pending effect can refer to
// them.
func (p *Participant) recycle(out *effect.List) {
	if out.NothingPending {
		p.txnPool.Recycle()
		p.preparedPool.Recycle()
		p.locks.holderPool.Recycle()
	}
}

// maybePause emits the crash point for receiving m, if there is one, and reports whether the step
// must pause there for a possible breakpoint. If so, Resume handles the message later.
func (p *Participant) maybePause(m msg.Message, out *effect.List) (paused bool) {
	head, point := m.Head(), effect.NoPoint
	switch m.(type) {
	case *msg.Prepare:
		point = effect.PrepareReceived
	case *msg.OnePhase:
		point = effect.OnePhaseReceived
	case *msg.Commit, *msg.Decide, *msg.AnchorCommit:
		point = effect.DecisionReceived
	case *msg.Precommit:
		point = effect.PrecommitReceived
	}
	request := point == effect.PrepareReceived || point == effect.OnePhaseReceived
	// A request with a stale epoch will be rejected, and so does not reach the crash point.
	if point == effect.NoPoint || request && head.Range.Epoch != p.Epoch {
		return false
	}
	out.Point(point, head.Txn)
	return out.MaybePause(m)
}

// Resume continues a step that maybePause paused: it handles m without emitting its crash point
// again. Receive also calls it for the two anchor messages, which are dispatched only here.
func (p *Participant) Resume(m msg.Message, out *effect.List) {
	switch m := m.(type) {
	case *msg.Commit:
		p.handleCommit(m, out)
	case *msg.Precommit:
		p.handlePrecommit(m, out)
	case *msg.Decide:
		p.handleDecide(m, out)
	case *msg.AnchorCommit:
		p.handleAnchorCommit(m, out)
	default:
		p.handleRequest(m, out)
	}
	p.servePendingQueues(out)
}

// HandleRefused handles a message of this participant that was returned because its destination is
// down.
func (p *Participant) HandleRefused(m msg.Message, out *effect.List) {
	switch m := m.(type) {
	case *msg.Inquire:
		if l := p.locks.holders.Get(m.Txn); l != nil {
			l.inquiring = false // unreachable, so the lease keeps running (L4)
			// The holder keeps its locks for now, so NOWAIT requests can be told that it blocks
			// them.
			p.confirmWaits(l, out)
		}
		p.coordinatorUnreachable(m.Txn, out)
	case *msg.PeerInquire, *msg.Poll, *msg.Precommit:
		// The peer is down, so stop waiting for its reply in this round of inquiries.
		p.stopAwaitingPeer(m.Head().Txn, m.Head().Range.Range, out)
	}
	p.servePendingQueues(out)
}

// HandleTimer handles an expired timer.
func (p *Participant) HandleTimer(kind uint8, arg uint64, out *effect.List) {
	id := base.TxnID(arg)
	switch t, l := p.findPrepared(id), p.locks.holders.Get(id); {
	case kind == timerInquiry && t != nil:
		p.handleInquiryTimer(t, out)
	case kind == timerTTL && t != nil:
		percolator{}.handleTimer(p, t, out)
	case kind == TimerNotify && p.txnRecords.Get(id) != nil:
		p.notifyParticipants(p.txnRecords.Get(id), out)
	case kind == timerHolder && l != nil:
		p.handleHolderTimer(l, out)
	case kind == timerLease && l != nil:
		out.Trace(effect.LeaseExpired, id, base.Facts{})
		p.locks.releaseLocks(id, out)
	}
	p.servePendingQueues(out)
}

// Resend inquires at once about all in-doubt transactions and all lock holders, and resends the
// anchor's decisions. RECOVER and HEAL call it.
func (p *Participant) Resend(out *effect.List) {
	for _, t := range p.preparedTxns() {
		t.inquiry.stage = idle // start again with the coordinator, which may be back
		p.inquire(t, out)
	}
	for _, d := range p.txnRecords.All() {
		if !d.isPercolator() {
			d.backoff = 0
			p.notifyParticipants(d, out)
		}
	}
	// This includes holders without waiters, because a stale LOCK may have left a lock.
	for _, l := range p.locks.holders.All() {
		p.checkHolder(l, out)
	}
}

// noteAppended counts an appended record, and arranges for point to be reported when the record is
// durable.
func (p *Participant) noteAppended(out *effect.List, point effect.Point, id base.TxnID) {
	p.appended++
	if out.EmitPoints && point != effect.NoPoint {
		p.pendingPoints = append(p.pendingPoints, pendingPoint{p.appended, point, id})
	}
}

// AwaitsDurable reports whether a crash point is waiting for a log sync, so that the caller must
// call HandleDurable after the sync. The participant needs that call for nothing else.
func (p *Participant) AwaitsDurable() bool { return len(p.pendingPoints) > 0 }

// HandleDurable emits the crash points whose log records have become durable. position is the
// number of this participant's log records that are durable.
func (p *Participant) HandleDurable(position uint64, out *effect.List) {
	n := 0
	for ; n < len(p.pendingPoints) && p.pendingPoints[n].position <= position; n++ {
		out.Point(p.pendingPoints[n].point, p.pendingPoints[n].txn)
	}
	p.pendingPoints = p.pendingPoints[:copy(p.pendingPoints, p.pendingPoints[n:])]
}
