package participant

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/protocol"
)

// percolator is the participant's side of Percolator (rules E2 to E5 in protocol.md; Peng and
// Dabek 2010, §2.2). The anchor is called the primary, the other participants secondaries, and
// their intents locks. The coordinator is never asked, and a lock stays until a request meets it:
//
//	request ──▸ ASK the primary ──┬── committed ─────────────────────────▸ roll forward
//	                              ├── aborted ───────────────────────────▸ roll back
//	                              └── undecided ──┬── lock expired: abort ─▸ roll back
//	                                              └── otherwise ─────────▸ wait for lock-ttl
//
// The primary asks itself in the same way.
type percolator struct{ cooperative }

// lockAge is what a participant knows of the age of a transaction's locks. It is volatile, so the
// age starts again after a restart and under a new leader (E4).
type lockAge struct {
	timer   effect.Timer // runs for lock-ttl
	expired bool
}

// awaitDecision starts the lock's time to live.
func (percolator) awaitDecision(p *Participant, t *txn, out *effect.List) {
	if t.age.expired || t.age.timer.Running {
		return
	}
	out.SetTimer(&t.age.timer, timerTTL, uint64(t.id), out.Settings.LockTTL, effect.Background)
	facts := base.Facts{Key: t.firstKey(), Status: "secondary", Count: uint64(out.Settings.LockTTL)}
	if t.anchor() == p.ID {
		facts.Status = "primary"
	}
	out.Trace(effect.Prewritten, t.id, facts)
}

// inquire asks the primary, but only on behalf of a waiting request (E2). No request can meet a
// participant that a split has left without keys, so that one asks when it expires.
func (pc percolator) inquire(p *Participant, t *txn, out *effect.List) {
	pc.awaitDecision(p, t, out)
	isEmpty := len(t.prepare.Writes)+len(t.prepare.Reads) == 0
	if len(p.locks.contendedKeys(t)) == 0 && !(isEmpty && t.age.expired) {
		t.inquiry.stage = idle
		out.StopTimer(&t.inquiry.timer)
		return
	}
	pc.askPeers(p, t, out)
}

func (pc percolator) askPeers(p *Participant, t *txn, out *effect.List) {
	t.inquiry.stage, t.inquiry.attempts = askingPeers, 0
	pc.askPrimary(p, t, out)
}

func (percolator) askPrimary(p *Participant, t *txn, out *effect.List) {
	m := &msg.PeerInquire{From: p.Addr(), Start: t.start, Expired: t.age.expired}
	m.Header = t.peerHeader(t.prepare.Participants[0])
	out.Send(m)
	t.inquiry.attempts++
	t.inquiry.unanswered = append(t.inquiry.unanswered[:0], t.anchor())
	p.setInquiryTimer(t, out.Settings.Inquiry, out)
}

// roundEnded blocks the transaction, because a secondary never decides alone (E3). A replicated
// primary is first asked again until vote-timeout, since it may be electing a leader (Q9).
func (pc percolator) roundEnded(p *Participant, t *txn, out *effect.List) {
	s := out.Settings
	if s.Replicated && base.Time(t.inquiry.attempts)*s.Inquiry < s.VoteTimeout {
		pc.askPrimary(p, t, out)
	} else {
		p.block(t, out)
	}
}

// handleTimer marks the locks as expired, and asks the primary again if a request waits for them.
func (pc percolator) handleTimer(p *Participant, t *txn, out *effect.List) {
	t.age = lockAge{expired: true}
	out.Trace(effect.LockExpired, t.id, base.Facts{Key: t.firstKey()})
	if mutant.Active(mutant.SecondaryExpiresAlone) && t.anchor() != p.ID {
		p.abortPrepared(t, msg.LockExpired, out)
		return
	}
	p.inquire(t, out)
}

// answerInquiry is the primary's answer to ASK (E3). It aborts an undecided transaction for an
// expired lock, even if its own prewrite has not arrived: the ABORTED record then rejects that.
func (percolator) answerInquiry(p *Participant, m *msg.PeerInquire, out *effect.List) {
	reply := &msg.Outcome{From: p.Addr(), Status: msg.Aborted}
	reply.Header, reply.Protocol = msg.Header{Txn: m.Txn, Range: m.From, Node: m.Node}, m.Protocol
	t := p.txns.Get(m.Txn)
	switch status, ts := p.anchorStatus(m.Txn, m.Start); {
	case status == msg.Committed:
		reply.Status, reply.CommitTS = status, ts
	case status != msg.Pending: // aborted, or forgotten without a transaction record (E5)
	case !m.Expired && (t == nil || t.phase != aborted || t.heuristic):
		reply.Status = msg.Pending
	case t == nil && mutant.Active(mutant.NoRollbackRecord):
	default:
		if t != nil && t.phase == prepared {
			t.traceResolution(effect.RolledBack, 0, out)
		}
		p.abortAsAnchor(m.Txn, m.Start, msg.LockExpired, out)
	}
	out.Send(reply)
}

// handleOutcome rolls the locks forward or back, as the primary says (E3).
func (pc percolator) handleOutcome(p *Participant, t *txn, m *msg.Outcome, out *effect.List) bool {
	switch {
	case m.IsFromCoordinator(): // the reply to an old inquiry about a lock holder (L4)
	case m.Status == msg.Committed:
		t.traceResolution(effect.RolledForward, m.CommitTS, out)
		p.commitPrepared(t, m.CommitTS, 0, 0, out)
		ack := &msg.AnchorAck{From: p.Addr()}
		ack.Header = m.Header
		ack.Range = m.From
		out.Send(ack)
	case m.Status == msg.Aborted:
		t.traceResolution(effect.RolledBack, 0, out)
		p.abortPrepared(t, msg.LockExpired, out)
	case t.inquiry.stage != askingPeers: // a duplicate
	case t.age.expired: // since the primary was asked
		pc.askPeers(p, t, out)
	default:
		t.inquiry.stage, t.inquiry.backoff = pending, 0
		out.StopTimer(&t.inquiry.timer)
		p.notifyWaiters(t, out)
	}
	return true
}

// timerIsUseful is Participant.TimerIsUseful for a transaction's locks.
func (percolator) timerIsUseful(p *Participant, t *txn, kind uint8, cluster ClusterView) bool {
	switch {
	case kind == timerInquiry && t.inquiry.stage == askingPeers:
		return true // the inquiry or its reply was lost
	case cluster.CoordinatorKnows || len(p.locks.contendedKeys(t)) == 0:
		return false
	}
	return kind == timerTTL || cluster.AnchorUp
}

// ResolveAll resolves all Percolator locks as if they had expired, and makes a primary send its
// commits to the secondaries. It is called when a cluster starts from its data folder (E4).
func (p *Participant) ResolveAll(out *effect.List) {
	for _, t := range p.preparedTxns() {
		if t.protocol == protocol.Percolator && !t.inquiry.inFlight() {
			out.StopTimer(&t.age.timer)
			t.age.expired = true
			percolator{}.askPeers(p, t, out)
		}
	}
	for _, txnRec := range base.Values(&p.txnRecords) {
		if txnRec.isPercolator() {
			p.notifyParticipants(txnRec, out)
		}
	}
}

// noStart is the start timestamp in the transaction record of a Percolator primary, which does not
// hold back the transaction watermark (E5). In a stored record, nothing else shows the protocol.
const noStart base.TS = 0

// isPercolator reports whether the record is that of a Percolator primary, which sends its decision
// only when it is asked (E2).
func (r *txnRecord) isPercolator() bool { return r.start == noStart }

// waitsForTTL reports whether the primary has said that t is undecided and its locks are too young.
func (t *txn) waitsForTTL() bool {
	return t.protocol == protocol.Percolator && t.inquiry.stage == pending
}

// isResolving reports whether id holds Percolator locks here, and its primary is being asked.
func (p *Participant) isResolving(id base.TxnID) bool {
	t := p.findPrepared(id)
	return t != nil && t.protocol == protocol.Percolator && t.inquiry.inFlight()
}

func (t *txn) traceResolution(what effect.What, ts base.TS, out *effect.List) {
	if out.Tracing {
		out.Trace(what, t.id, base.Facts{Key: t.firstKey(), Who: t.anchor().String(), TS: uint64(ts)})
	}
}

// firstKey returns the first key that t has locked here, or "".
func (t *txn) firstKey() string {
	switch {
	case len(t.prepare.Writes) > 0:
		return t.prepare.Writes[0].Key
	case len(t.prepare.Reads) > 0:
		return t.prepare.Reads[0].Span.Lo
	}
	return ""
}

func (t *txn) appendLockAge(b []byte) []byte {
	if t.protocol != protocol.Percolator {
		return b
	}
	return codec.AppendBool(codec.AppendBool(b, t.age.timer.Running), t.age.expired)
}

func (t *txn) decodeLockAge(d *codec.Decoder) {
	if t.protocol == protocol.Percolator {
		t.age.timer.Running, t.age.expired = d.Bool(), d.Bool()
	}
}
