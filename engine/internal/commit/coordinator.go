package commit

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/independent"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
	"conclave/internal/protocol"
)

// timerRetransmit is the kind of the timer that retransmits an unanswered COMMIT or WITHDRAW (rules
// C4, C6 in protocol.md).
const timerRetransmit = txn.FirstFreeTimer

// timerCommitWait is the kind of the timer that ends a commit wait (K7).
const timerCommitWait = timerRetransmit + 1

// TimeoutOf returns the setting that determines the duration of a kind of timer.
func TimeoutOf(kind uint8) effect.Timeout {
	switch kind {
	case txn.TimerVote:
		return effect.VoteTimeout
	case txn.TimerLock:
		return effect.LockTimeout
	case timerCommitWait:
		return effect.MaxOffset
	}
	return effect.Inquiry
}

// Coordinator is the state of one transaction on its coordinating node: the client's statements
// until COMMIT, and then the commit protocol.
type Coordinator struct {
	txn.Txn
	variant       protocol.ID // how it commits: the index in variants; 0 before COMMIT
	protocol      Protocol    // nil before COMMIT
	onePhaseState onePhase    // storage for the common protocols, to avoid an allocation
	twoPhaseState twoPhase
	anchoredState anchored

	record          wal.Commit // the commit record, once the decision is made
	end             wal.End
	retransmitTimer effect.Timer
	backoff         base.Time
	inCommitWait    bool
}

// Reusable reports whether the coordinator's memory can be reused once the messages in flight are
// delivered: the transaction has committed and ended. An aborted one is not reusable, because a
// participant may still hold a PREPARE that points into the coordinator's write buffer.
func (c *Coordinator) Reusable() bool { return c.Phase == txn.Ended && c.Reply.Committed }

// Clear prepares a Reusable coordinator for another Init.
func (c *Coordinator) Clear() {
	c.Txn.Clear()
	// The other fields are overwritten before their next use.
	c.variant, c.protocol, c.record.CommitTS, c.backoff = 0, nil, 0, 0
	if c.onePhaseState.withdraw.Code != msg.None {
		c.onePhaseState.withdraw = msg.Reason{}
	}
}

// Decision returns the commit record. It is valid once IsDecided is true.
func (c *Coordinator) Decision() *wal.Commit { return &c.record }

// CommitTS returns the commit timestamp, or 0 if none has been allocated.
func (c *Coordinator) CommitTS() base.TS { return c.record.CommitTS }

// IsDecided reports whether the COMMIT record has been appended. The transaction can then no longer
// be rolled back.
func (c *Coordinator) IsDecided() bool {
	return c.Phase == txn.Deciding || c.Phase == txn.Notifying
}

// IsRetransmitting reports whether the client has its reply, and the coordinator only resends
// COMMIT or WITHDRAW until all participants have answered (C4, C6).
func (c *Coordinator) IsRetransmitting() bool {
	return c.Phase == txn.Notifying || c.Phase == txn.Resolving
}

// PhaseName returns the name of the current phase as it is shown to users.
func (c *Coordinator) PhaseName() string {
	switch {
	case c.Phase != txn.Preparing:
		return c.Phase.String()
	case c.inCommitWait:
		return view.PhaseCommitWait
	case c.AwaitsTimestamp():
		return view.PhaseAwaitingOracle
	}
	return c.protocol.PhaseName()
}

// Phases returns the number of phases of the transaction's protocol. It is 0 before COMMIT, and for
// a transaction that wrote nothing (P1).
func (c *Coordinator) Phases() int {
	if c.protocol == nil {
		return 0
	}
	return variants[c.variant].Phases
}

// NumParticipants returns the number of participants.
func (c *Coordinator) NumParticipants() int { return len(c.Parts) }

// Commit handles the client's COMMIT. A coordinator performs no I/O: it appends effects (sends, log
// appends, timers) to out, for the node to perform.
func (c *Coordinator) Commit(out *effect.List) {
	if !c.HasWritten() && c.NeedsValidation() {
		c.Plan(out.RoutingTable())
		c.setVariant(validationVariant)
		c.Phase = txn.Preparing
		c.protocol.SendRequests(out)
		return
	}
	if !c.HasWritten() { // nothing to log or to vote on (P1)
		c.EndSnapshot(&out.Shared)
		c.SetReply(txn.Reply{Committed: true}, out)
		c.ReleaseLocks(out)
		c.finish(out)
		return
	}
	c.plan(out)
	if out.Settings.OnePhase && c.IsSingleRange() && !out.Oracle.IsRemote() { // K8
		c.setVariant(onePhaseVariant)
	} else {
		c.setVariant(c.Protocol)
	}
	c.Phase = txn.Preparing
	out.Point(effect.PrepareSend, c.ID)
	c.protocol.SendRequests(out)
}

// Rollback handles the client's ROLLBACK, which may interrupt a waiting statement or COMMIT. It
// returns false if it is too late to abort.
func (c *Coordinator) Rollback(out *effect.List) bool {
	return c.abort(msg.Reason{Code: msg.RolledBack}, out)
}

func (c *Coordinator) abort(reason msg.Reason, out *effect.List) bool {
	switch {
	case c.Phase == txn.Active:
		c.AbortActive(reason, out)
	case c.Phase == txn.Preparing && !c.Irrevocable():
		c.protocol.Abort(reason, out)
	default:
		return false
	}
	return true
}

// StopWaiting treats the first unanswered request as timed out. It is called when a client has sent
// ROLLBACK during COMMIT and cannot wait for the participant's reply.
func (c *Coordinator) StopWaiting(out *effect.List) {
	for i := range c.Parts {
		if p := &c.Parts[i]; p.Pending && c.Phase == txn.Preparing {
			node := out.Directory.NodeOf(p.Addr.Range)
			c.protocol.HandleFailure(p, nil, msg.Reason{Code: msg.Timeout, Node: node}, out)
			return
		}
	}
}

// Receive handles a message from a participant or from another coordinator, and appends the
// resulting effects to out. ReadReply, the most frequent, is tested first.
func (c *Coordinator) Receive(m msg.Message, out *effect.List) {
	if v, ok := m.(*msg.ReadReply); ok {
		c.HandleReadReply(v, out)
		return
	}
	switch m := m.(type) {
	case *msg.ScanReply, *msg.LockReply, *msg.Waiting:
		if !c.Irrevocable() { // otherwise all have voted, and the message is stale
			c.Txn.Receive(m, out)
			c.enforceDeadlockPolicy(m, out)
			c.enforceLockTimeout(out)
		}
	case *msg.Wound:
		c.enforceDeadlockPolicy(m, out)
	case *msg.WrongRange:
		c.handleWrongRange(m, out)
	case *msg.Inquire:
		c.handleInquire(m, out)
	case *msg.HolderProbe:
		if v := c.HandleHolderProbe(m, out); v != nil {
			c.handleVictim(v, out)
		}
	case *msg.Victim:
		c.handleVictim(m, out)
	case *msg.Timestamp:
		c.handleTimestamp(m, out)
	default:
		if p := c.FindPart(m.Head().Range.Range); p != nil {
			c.protocol.HandleReply(p, m, out)
		}
	}
}

// handleWrongRange looks a range up again after a split or move (X1). If the directory still has
// the rejected epoch, the range has lost a durable SPLIT record (a known limit, W2). Retrying at
// once would then loop forever, so the reply is ignored and the request times out.
func (c *Coordinator) handleWrongRange(m *msg.WrongRange, out *effect.List) {
	if d := out.RoutingTable().ByID(m.Range.Range); d == nil || d.Epoch == m.Range.Epoch {
		return
	}
	// Only the request of a statement has a sequence number; those of COMMIT have 0.
	if m.Seq != 0 {
		c.Txn.Receive(m, out)
	} else if p := c.FindPart(m.Range.Range); p != nil && p.Pending && p.Addr == m.Range {
		c.protocol.HandleReply(p, m, out)
	}
}

// handleVictim aborts the transaction if the wait that is part of the deadlock is still current
// (L3).
func (c *Coordinator) handleVictim(m *msg.Victim, out *effect.List) {
	reason, current := c.HandleVictim(m, out)
	if current || mutant.Active(mutant.StaleDeadlockVictim) {
		c.abort(reason, out)
	}
}

// enforceDeadlockPolicy aborts an undecided transaction if wait-die or wound-wait requires that
// after m (L14, L15).
func (c *Coordinator) enforceDeadlockPolicy(m msg.Message, out *effect.List) {
	if c.Phase > txn.Preparing || c.Irrevocable() {
		return
	}
	reason, abort := msg.Reason{}, false
	switch m := m.(type) {
	case *msg.Waiting:
		reason, abort = c.CheckWait(m, out)
	case *msg.Wound:
		reason, abort = c.HandleWound(m, out)
	}
	if abort {
		c.abort(reason, out)
	}
}

// enforceLockTimeout ends a wait that has exceeded the lock-timeout (L8).
func (c *Coordinator) enforceLockTimeout(out *effect.List) {
	if reason, abort := c.CheckLockTimeout(out); abort {
		c.abort(reason, out)
	}
}

// handleInquire answers a participant that asks for the outcome (D3).
func (c *Coordinator) handleInquire(m *msg.Inquire, out *effect.List) {
	reply := &msg.Outcome{Status: msg.Pending, AwaitsClient: c.AwaitsClient()}
	if mutant.Active(mutant.PendingReportedAsAbort) {
		reply.Status = msg.Aborted
	}
	switch c.Phase {
	case txn.Notifying:
		reply.Status, reply.CommitTS = msg.Committed, c.record.CommitTS
		reply.LowWatermark, reply.TxnWatermark = c.LowWatermark, c.TxnWatermark
	case txn.Ended:
		reply.Status = msg.Aborted
	}
	reply.Header = m.Header
	out.Send(reply)
}

// HandleRefused handles a message that was returned because its destination is down. Unlike a
// timeout, this proves that the message had no effect (D1).
func (c *Coordinator) HandleRefused(m msg.Message, out *effect.List) {
	rangeID := m.Head().Range.Range
	reason := msg.Reason{Code: msg.Refused, Node: out.Directory.NodeOf(rangeID)}
	switch m := m.(type) {
	case *msg.Read, *msg.Scan, *msg.Lock:
		c.Txn.HandleRefused(m, reason, out)
	case *msg.GetTimestamp:
		if c.IsCurrentGetTimestamp(m.Seq, m.Purpose) {
			c.handleNoTimestamp(out)
		}
	case *msg.Release, *msg.Unlock, *msg.Probe: // the crash has freed the locks and queues
	default:
		if p := c.FindPart(rangeID); p != nil {
			c.protocol.HandleFailure(p, m, reason, out)
		}
	}
}

// HandleTimer handles an expired timer.
func (c *Coordinator) HandleTimer(kind uint8, arg uint64, out *effect.List) {
	if kind == timerRetransmit {
		c.retransmitTimer.Running = false
		c.retransmit(out, false)
		return
	}
	if kind == timerCommitWait {
		c.retransmitTimer.Running = false
		c.protocol.Advance(out)
		return
	}
	if kind == txn.TimerLock {
		c.ExpireLockTimeout()
		c.enforceLockTimeout(out)
		return
	}
	if arg == txn.TimestampArg {
		c.handleTimestampTimeout(out)
		return
	}
	// r is the request that the timer belongs to. p is its participant, or nil for a statement's.
	r, p := c.TimerFired(kind, arg)
	switch {
	// The request was answered or abandoned in the meantime.
	case !r.Pending:
	case kind == txn.TimerResend:
		c.resendRequest(p, out)
	default: // TimerVote: no reply came in time (C1)
		reason := msg.Reason{Code: msg.Timeout, Node: out.Directory.NodeOf(r.Addr.Range)}
		reason.Range = r.Addr.Range
		out.TraceTimeout(c.ID, reason.Node)
		if p != nil {
			c.protocol.HandleFailure(p, nil, reason, out)
		} else {
			c.HandleTimeout(reason, out)
		}
	}
}

// resendRequest resends the request to p, or the statement's request if p is nil. A waiting request
// is resent so that it rejoins a queue that was lost in a crash (P5). With replicated ranges every
// unanswered request is resent (Q9).
func (c *Coordinator) resendRequest(p *txn.Participant, out *effect.List) {
	if p == nil {
		c.ResendStatement(out)
	} else if p.NeedsResend(out.Settings) {
		p.Resends++
		c.protocol.Send(p, out)
		p.MarkResent(out)
	}
}

// Resend sends at once everything that a timer would resend later. RECOVER and HEAL call it.
func (c *Coordinator) Resend(out *effect.List) {
	c.retransmit(out, true)
	c.resendRequest(nil, out)
	for i := range c.Parts {
		c.resendRequest(&c.Parts[i], out)
	}
}

// startRetransmitTimer starts retransmission with exponential backoff.
func (c *Coordinator) startRetransmitTimer(out *effect.List) {
	c.backoff = out.Settings.Inquiry
	out.SetTimer(&c.retransmitTimer, timerRetransmit, 0, c.backoff, true)
}

// retransmit resends COMMIT or WITHDRAW to each participant that has not answered (C4, C6, D6).
func (c *Coordinator) retransmit(out *effect.List, resetBackoff bool) {
	if !c.IsRetransmitting() {
		return
	}
	for i := range c.Parts {
		if p := &c.Parts[i]; !p.Answered {
			c.protocol.Send(p, out)
		}
	}
	if resetBackoff || c.backoff == 0 {
		c.startRetransmitTimer(out)
		return
	}
	c.backoff = base.Backoff(c.backoff)
	out.SetTimer(&c.retransmitTimer, timerRetransmit, 0, c.backoff, true)
}

// AwaitsDurable reports whether the coordinator is waiting for a log sync.
func (c *Coordinator) AwaitsDurable() bool { return c.Phase == txn.Deciding || c.awaitsNamedSync() }

// HandleDurable is called when the coordinator's log records have become durable.
func (c *Coordinator) HandleDurable(out *effect.List) {
	if c.AwaitsDurable() {
		c.protocol.Advance(out)
	}
}

// Resume continues a step (the handling of one input) that paused at a possible breakpoint, unless
// the client has rolled back since.
func (c *Coordinator) Resume(out *effect.List) {
	if c.Phase == txn.Preparing {
		c.protocol.Advance(out)
	}
}

// AwaitedRanges returns the ranges whose replies a timer waits for. The model checker fires the
// timer only when no such reply can arrive any more.
func (c *Coordinator) AwaitedRanges(kind uint8, arg uint64) []base.RangeID {
	if kind == timerRetransmit {
		return c.Unanswered()
	}
	return []base.RangeID{c.Txn.AwaitedRange(arg)}
}

// Footprint describes the effects that delivering m can have on other transactions, for the model
// checker's partial-order reduction.
func (c *Coordinator) Footprint(m msg.Message) (fp independent.Footprint) {
	if c.protocol != nil {
		fp = c.protocol.Footprint(m)
	}
	if !fp.Known {
		fp = c.Txn.Footprint(m)
	}
	return fp
}

// finish ends the transaction on this node. The participants know the outcome or will inquire.
func (c *Coordinator) finish(out *effect.List) {
	out.StopTimer(&c.retransmitTimer)
	c.End(out)
}

// HandleCrash closes the transaction's snapshot when its node crashes (G1). A request still in
// flight may then be too old to validate, and gets a no vote.
func (c *Coordinator) HandleCrash(shared *effect.Shared) {
	// The snapshot must be closed exactly once. In an irrevocable or decided transaction, the last
	// vote has closed it.
	if c.Phase != txn.Ended && !c.IsDecided() && !c.Irrevocable() {
		c.EndSnapshot(shared)
	}
}
