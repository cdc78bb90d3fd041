package participant

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// anchored is the participant's side of two-phase commit over replicated ranges (rules Q7, Q8 in
// protocol.md). The first participant listed in PREPARE is the anchor range, which holds the
// transaction record. Whichever of these reaches its log first decides the outcome:
//
//	DECIDE from the coordinator ───────────────▸ COMMIT ── all have acknowledged ──▸ END
//	an inquiry, after the coordinator failed ──▸ ABORTED
type anchored struct{ cooperative }

// txnRecord is a commit decision that this anchor keeps until it logs END.
type txnRecord struct {
	txn             base.TxnID
	start, commitTS base.TS
	unacked         []base.Addr // participants that have not acknowledged; copied on write
	timer           effect.Timer
	backoff         base.Time
}

func (t *txn) anchor() base.RangeID { return t.prepare.Participants[0].Range }

// coordinatorTimeout is long, because giving up on a coordinator aborts its transaction.
func (anchored) coordinatorTimeout(s *base.Settings) base.Time {
	return max(s.VoteTimeout, s.Inquiry)
}

// askPeers asks only the anchor (Q8). The anchor itself aborts the transaction. Messages and log
// records go to out as effects, which the node performs.
func (a anchored) askPeers(p *Participant, t *txn, out *effect.List) {
	if t.anchor() == p.ID {
		p.abortAsAnchor(t.id, t.start, msg.AbortedByPeer, out)
		return
	}
	t.inquiry.attempts = 0
	a.roundEnded(p, t, out)
}

// roundEnded repeats the inquiry until vote-timeout (Q9). After that the anchor is assumed to have
// no reachable quorum, and the participant is blocked (D5).
func (anchored) roundEnded(p *Participant, t *txn, out *effect.List) {
	if base.Time(t.inquiry.attempts)*out.Settings.Inquiry >= out.Settings.VoteTimeout {
		p.block(t, out)
		return
	}
	t.inquiry.attempts++
	p.sendPeerInquiries(t, t.prepare.Participants[:1], out)
}

// handleOutcome intercepts the reply to an inquiry if the coordinator has sent it, and says that
// the transaction has aborted or is unknown. Only the anchor can decide that (Q8): the reply may
// belong to an old inquiry about a lock (L4), and come from a node that has since forgotten a
// transaction that the anchor has committed. The participant then goes on as if the coordinator
// were down, and asks the anchor.
//
// It returns true if it has handled m in that way. It returns false for any other reply, to which
// the caller applies the rules that all protocols share (D3, D4).
func (anchored) handleOutcome(
	p *Participant, t *txn, m *msg.Outcome, out *effect.List,
) (isHandled bool) {
	isFromAnchor := !m.IsFromCoordinator() // askPeers asks no other participant
	if isFromAnchor || m.Status == msg.Pending || m.Status == msg.Committed {
		return false
	}
	p.coordinatorUnreachable(t.id, out)
	return true
}

// HandleNewLeader is called when another range has a new leader. It resends the messages that went
// to the old one (Q9).
func (p *Participant) HandleNewLeader(to base.RangeID, out *effect.List) {
	for _, t := range p.preparedTxns() {
		inquiring := t.inquiry.stage == askingPeers || t.inquiry.stage == blocked
		if inquiring && t.protocol.Describe().UsesAnchor && t.anchor() == to {
			t.inquiry.stage = askingPeers
			terminators[t.protocol].askPeers(p, t, out)
		}
	}
	for _, d := range base.Values(&p.txnRecords) {
		// A backoff is set once the anchor has begun to send its decision itself.
		if d.backoff != 0 {
			p.notifyParticipants(d, out)
		}
	}
	for _, f := range base.Values(&p.forwardings) {
		if slices.ContainsFunc(f.unacked, func(a base.Addr) bool { return a.Range == to }) {
			p.forwardCommit(f.txn, out)
		}
	}
}

// anchorStatus returns the outcome according to the anchor's log, or Pending if there is no
// decision. An operator's heuristic decision is not the outcome (D7).
func (p *Participant) anchorStatus(id base.TxnID, start base.TS) (msg.Status, base.TS) {
	if txnRec := p.txnRecords.Get(id); txnRec != nil {
		return msg.Committed, txnRec.commitTS
	}
	switch t := p.txns.Get(id); {
	// Outcomes below the transaction watermark, the start of the oldest unfinished transaction, are
	// forgotten.
	case t == nil && start < p.txnWatermark:
		return msg.NoRecord, 0
	// No decision is logged: there is at most an operator's decision, or an abort in memory.
	case t == nil, t.phase == prepared, t.heuristic && !t.contradicted,
		t.phase == aborted && !t.isAbortLogged:
		return msg.Pending, 0
	// It committed, or an operator aborted it and the real decision was to commit. (contradicted
	// means that the real decision is the opposite of phase.)
	case (t.phase == committed) != t.contradicted:
		return msg.Committed, t.commitTS
	}
	return msg.Aborted, 0
}

// handleAnchorInquiry answers a participant's inquiry. If there is no decision yet, the anchor logs
// ABORTED before it answers abort (Q8).
func (p *Participant) handleAnchorInquiry(m *msg.PeerInquire, out *effect.List) {
	reply := &msg.Outcome{From: p.Addr(), Status: msg.Aborted}
	reply.Header, reply.Protocol = msg.Header{Txn: m.Txn, Range: m.From, Node: m.Node}, m.Protocol
	switch status, ts := p.anchorStatus(m.Txn, m.Start); {
	case status == msg.Committed:
		reply.Status, reply.CommitTS = status, ts
	case status == msg.Pending && !mutant.Active(mutant.AnchorAbortNotLogged):
		p.abortAsAnchor(m.Txn, m.Start, msg.AbortedByPeer, out)
	}
	out.Send(reply)
}

// abortAsAnchor appends the ABORTED record that decides and ends a transaction (Q8a).
func (p *Participant) abortAsAnchor(
	id base.TxnID, start base.TS, reason msg.Code, out *effect.List,
) {
	rec := &wal.Aborted{Range: p.ID, Txn: id, StartTS: start, IsDecision: true}
	switch t := p.txns.Get(id); {
	case t != nil && t.heuristic:
		t.logRealDecision(p, rec, view.DecisionAbort, 0, out)
		return
	case t != nil && t.phase == prepared:
		t.stopTimers(out)
	}
	p.logAborted(rec, reason, crashpoint.None, out)
	if w := p.locks.waiters.Get(id); w != nil {
		p.locks.dequeue(w)
		p.voteNo(*w.m.Head(), msg.Reason{Code: reason}, out)
	}
	p.locks.releaseLocks(id, out)
}

// handleDecide appends COMMIT unless the transaction has already been aborted (Q7). The record also
// installs the anchor's own writes.
func (p *Participant) handleDecide(m *msg.Decide, out *effect.List) {
	reply := slab.New(&out.DecideReplies)
	reply.Header = m.Header
	reply.Status, _ = p.anchorStatus(m.Txn, m.Start)
	t := p.txns.Get(m.Txn)
	switch undecided := reply.Status == msg.Pending; {
	case undecided && t != nil && (t.phase == prepared || t.heuristic),
		reply.Status == msg.Aborted && mutantAcceptsLateDecide(m):
		p.commitAsAnchor(t, m, out)
		reply.Status = msg.Committed
	case undecided: // the PREPARED record was lost with a torn log tail (W2)
		p.abortAsAnchor(m.Txn, m.Start, msg.AbortedByPeer, out)
		reply.Status = msg.Aborted
	}
	out.Send(reply)
	if reply.Status == msg.Committed {
		out.Point(crashpoint.AckSent, m.Txn)
	}
}

func (p *Participant) commitAsAnchor(t *txn, m *msg.Decide, out *effect.List) {
	if t.phase == prepared {
		t.stopTimers(out)
	}
	rec := slab.New(&out.AnchorCommits)
	rec.Participants = slab.Clone(&out.Addrs, m.Participants)
	rec.Committed = wal.Committed{
		Range: p.ID, Txn: t.id, StartTS: t.start, CommitTS: m.CommitTS,
		LowWatermark: m.LowWatermark, TxnWatermark: m.TxnWatermark, Coordinator: t.coordinator,
	}
	out.AppendDecision(rec)
	p.noteAppended(out, crashpoint.DecisionApplied, t.id)
	if d := p.applyAnchorCommit(rec); !d.isPercolator() {
		out.SetTimer(&d.timer, TimerNotify, uint64(d.txn), out.Settings.VoteTimeout, effect.Background)
	}
	p.forwardCommit(rec.Txn, out)
}

func (p *Participant) applyAnchorCommit(rec *wal.AnchorCommit) *txnRecord {
	t, start := p.txns.Get(rec.Txn), rec.StartTS
	if t != nil && t.protocol == protocol.Percolator {
		start = noStart
	}
	if t != nil && t.heuristic {
		p.applyRealDecision(t, &rec.Committed)
	} else {
		p.applyCommitted(&rec.Committed)
	}
	txnRec := p.txnRecordPool.New()
	txnRec.txn, txnRec.start, txnRec.commitTS, txnRec.unacked =
		rec.Txn, start, rec.CommitTS, rec.Participants[1:]
	p.txnRecords.Put(txnRec.txn, txnRec)
	return txnRec
}

// notifyParticipants sends COMMIT on behalf of a coordinator that has not sent END and may have
// failed (Q8). It retransmits with backoff until all participants have acknowledged.
func (p *Participant) notifyParticipants(txnRec *txnRecord, out *effect.List) {
	if len(txnRec.unacked) == 0 {
		p.endTxnRecord(txnRec.txn, out)
		return
	}
	for _, a := range txnRec.unacked {
		m := &msg.AnchorCommit{From: p.Addr(), CommitTS: txnRec.commitTS}
		m.Header, m.Protocol = msg.Header{Txn: txnRec.txn, Range: a, Node: p.Node}, protocol.Anchored
		out.Send(m)
	}
	txnRec.backoff = max(out.Settings.Inquiry, base.Backoff(txnRec.backoff))
	out.SetTimer(&txnRec.timer, TimerNotify, uint64(txnRec.txn), txnRec.backoff, effect.Background)
}

// handleAnchorCommit commits and acknowledges, as for a COMMIT from the coordinator (C3).
func (p *Participant) handleAnchorCommit(m *msg.AnchorCommit, out *effect.List) {
	switch t := p.txns.Get(m.Txn); {
	case t == nil:
	case t.phase == prepared:
		p.commitPrepared(t, m.CommitTS, 0, 0, out)
	case t.heuristic:
		t.logRealCommit(p, m.CommitTS, out)
	}
	ack := &msg.AnchorAck{From: p.Addr()}
	ack.Header = m.Header
	ack.Range = m.From
	out.Send(ack)
	out.Point(crashpoint.AckSent, m.Txn)
}

// handleAnchorAck records an acknowledgement, and ends the transaction after the last.
func (p *Participant) handleAnchorAck(m *msg.AnchorAck, out *effect.List) {
	txnRec := p.txnRecords.Get(m.Txn)
	if txnRec == nil {
		return
	}
	same := func(a base.Addr) bool { return a.Range == m.From.Range }
	txnRec.unacked =
		slices.DeleteFunc(slices.Clone(txnRec.unacked), same)
	if len(txnRec.unacked) == 0 {
		p.endTxnRecord(m.Txn, out)
	}
}

// endTxnRecord appends END and drops the transaction record, once all participants have
// acknowledged (Q8a).
func (p *Participant) endTxnRecord(id base.TxnID, out *effect.List) {
	if txnRec := p.txnRecords.Get(id); txnRec != nil {
		out.StopTimer(&txnRec.timer)
		rec := slab.New(&out.AnchorEnds)
		rec.Range, rec.Txn, rec.StartTS = p.ID, id, txnRec.start
		out.AppendDecision(rec)
		p.noteAppended(out, crashpoint.None, id)
		p.txnRecords.Delete(id)
	}
}

// HasTxnRecord reports whether this anchor has committed the transaction and not yet logged END.
func (p *Participant) HasTxnRecord(id base.TxnID) bool { return p.txnRecords.Get(id) != nil }

// Unacknowledged returns the participants that have not acknowledged this anchor's decision.
func (p *Participant) Unacknowledged(id base.TxnID) []base.Addr {
	if txnRec := p.txnRecords.Get(id); txnRec != nil {
		return txnRec.unacked
	}
	return nil
}

// HasUnfinished reports whether any transaction is in doubt here, has a transaction record
// without END, or has a decision that is being forwarded.
func (p *Participant) HasUnfinished() bool {
	return p.inDoubt > 0 || p.txnRecords.Len() > 0 || p.IsForwarding()
}
