package participant

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
)

// threePhase is the termination protocol of three-phase commit (rules H4, H5 in protocol.md).
// If the coordinator does not answer, the participants elect a backup coordinator, which decides in
// up to three rounds:
//
//	electing       ASK peers with smaller keys ── one is in doubt, never crashed ──▸ follow it
//	   ▾ there is none: become the backup coordinator
//	polling        POLL all peers ─────────────── all are PREPARED ────────────────▸ abort
//	   ▾ one is PRECOMMITTED
//	precommitting  PRECOMMIT to the others ────────────────────────────────────────▸ commit
//
// A peer that knows the outcome reports it in any round, which ends the protocol. A peer that does
// not reply is assumed to have crashed. If it is only partitioned away, it runs the same protocol
// on its side and may decide differently.
type threePhase struct{ cooperative }

// termination is a participant's volatile state in the termination protocol of one transaction.
type termination struct {
	wasDown           bool // it has crashed since voting, so peers may have decided without it (H5)
	coordinatorForgot bool // the coordinator is up and has no COMMIT record (H6)
	backupRank        int  // the highest rank of a backup coordinator seen, including itself
	round                  // valid in stage askingPeers
}

// round accumulates the replies to one round of the termination protocol.
type round struct {
	step         step
	deferring    int         // electing: how many peers leave the election to this participant
	commitTS     base.TS     // polling: from a peer's PRECOMMITTED record
	onlyPrepared []base.Addr // polling: the peers that are only prepared, in key order
}

// step is the kind of a round.
type step uint8

const (
	electing step = iota
	polling
	precommitting
)

// coordinatorTimeout is long, because giving up on a live coordinator can violate atomicity.
func (threePhase) coordinatorTimeout(s *base.Settings) base.Time {
	return max(s.VoteTimeout, s.Inquiry)
}

// recovered marks the participant as having crashed while in doubt (H5).
func (threePhase) recovered(t *txn) {
	t.termination.wasDown = !mutant.Active(mutant.RecoveredParticipantTerminates)
}

// askPeers starts the election by asking the peers of lower rank. A participant that has crashed
// defers to all that have not, so it asks every peer. The messages go to out as effects, which the
// node performs.
func (threePhase) askPeers(p *Participant, t *txn, out *effect.List) {
	t.termination.round = round{}
	candidates := t.prepare.Participants
	if !t.termination.wasDown {
		candidates = candidates[:max(t.rank(p.ID)-1, 0)]
	}
	p.sendPeerInquiries(t, candidates, out)
}

// roundEnded starts the next round, or decides.
func (threePhase) roundEnded(p *Participant, t *txn, out *effect.List) {
	e := &t.termination
	// A participant that has crashed may become the backup coordinator only if the coordinator has
	// no decision and every peer defers to it.
	allRecovered := e.coordinatorForgot && e.deferring == len(t.prepare.Participants)-1
	ts := max(t.precommitTS, e.commitTS)
	switch {
	case e.step == electing && e.wasDown && !allRecovered: // it may not be elected (H5)
		p.block(t, out)
	case e.step == electing:
		out.Point(crashpoint.TerminationStarted, t.id)
		t.follow(p.ID)
		p.startBackupRound(t, polling, t.prepare.Participants, out)
	case e.step == polling && ts != 0 && !mutant.Active(mutant.TerminationSkipsPrecommit):
		p.forcePrecommitted(t, ts, out)
		p.startBackupRound(t, precommitting, e.onlyPrepared, out)
	case ts != 0 && mutant.Active(mutant.TerminationChangesTS):
		p.terminate(t, out.NextCommitTS(t.id, p.Node).TS, out)
	default:
		p.terminate(t, ts, out)
	}
}

// startBackupRound starts a round with this participant as the backup coordinator.
func (p *Participant) startBackupRound(t *txn, s step, peers []base.Addr, out *effect.List) {
	t.termination.round = round{step: s}
	p.sendRound(t, peers, out, func() msg.Message {
		if s == polling {
			return &msg.Poll{From: p.Addr(), Start: t.start}
		}
		return &msg.Precommit{From: p.Addr(), CommitTS: t.precommitTS}
	})
}

// isBackup reports whether this participant is acting as the backup coordinator.
func (t *txn) isBackup() bool {
	return t.inquiry.stage == askingPeers && t.termination.step != electing
}

// awaits reports whether the current round still needs the reply of a peer.
func (t *txn) awaits(peer base.RangeID) bool {
	return t.inquiry.stage == askingPeers && slices.Contains(t.inquiry.unanswered, peer)
}

// handleState handles the reply of a peer that is also in doubt.
func (p *Participant) handleState(m *msg.State, out *effect.List) {
	t := p.findPrepared(m.Txn)
	if t == nil || !t.awaits(m.From.Range) {
		return
	}
	switch e := &t.termination; {
	// The peer has heard from the coordinator, which is alive and has not decided.
	case e.step == electing && !m.WasDown && m.Pending:
		p.markPending(t, out)
		return
	// The peer has not crashed, so it takes precedence as the backup coordinator.
	case e.step == electing && !m.WasDown:
		t.inquiry.stage = following
		p.setInquiryTimer(t, out.Settings.Inquiry, out)
		return
	case e.step == electing:
		// The peer has crashed, and defers to this participant if it comes later in key order.
		if t.rank(m.From.Range) > t.rank(p.ID) {
			e.deferring++
		}
	case e.step == polling && !m.Polled, e.step == precommitting && m.CommitTS == 0:
		return // a reply to an earlier round
	case m.WasDown && !e.wasDown: // the state of a recovered peer does not count (H5)
	case m.CommitTS != 0:
		e.commitTS = m.CommitTS
	default:
		e.onlyPrepared = append(e.onlyPrepared, m.From)
		slices.SortFunc(e.onlyPrepared, func(a, b base.Addr) int {
			return t.rank(a.Range) - t.rank(b.Range)
		})
	}
	p.stopAwaitingPeer(t.id, m.From.Range, out)
}

// handleOutcome handles the replies whose meaning differs from two-phase commit.
func (threePhase) handleOutcome(p *Participant, t *txn, m *msg.Outcome, out *effect.List) bool {
	switch {
	case m.Status == msg.Pending:
		return t.inquiry.stage != askingCoordinator // stale once the coordinator has been given up
	case m.Status == msg.InDoubt: // the peer decided heuristically, and takes no part (D7)
		if t.awaits(m.From.Range) {
			t.termination.deferring++
		}
		return false
	case m.Status == msg.NoRecord && m.IsFromCoordinator():
		t.termination.coordinatorForgot = true
		p.coordinatorUnreachable(t.id, out)
	case t.isBackup():
		p.terminate(t, m.CommitTS, out)
	case m.Status == msg.Committed:
		return false
	default: // NoRecord from a peer also means abort (H6)
		p.abortDurably(t, out)
	}
	return true
}

// terminate logs the backup coordinator's decision: commit at ts, or abort if ts is 0. The peers
// are notified once it is durable, and one that misses the message will inquire again.
func (p *Participant) terminate(t *txn, ts base.TS, out *effect.List) {
	others, status := t.prepare.Participants, msg.Committed
	if ts != 0 {
		p.commitPrepared(t, ts, 0, p.txnWatermark, out)
	} else {
		status = msg.Aborted
		p.abortDurably(t, out)
	}
	if out.EmitPoints {
		point := pendingPoint{p.appended, crashpoint.TerminationDecided, t.id}
		p.pendingPoints = append(p.pendingPoints, point)
	}
	for _, a := range others {
		if a.Range != p.ID {
			m := &msg.Outcome{From: p.Addr(), Status: status, CommitTS: ts, TxnWatermark: p.txnWatermark}
			m.Header = t.peerHeader(a)
			out.Send(m)
		}
	}
}

// appendTermination appends the canonical encoding of the termination state, if the protocol has
// one.
func (t *txn) appendTermination(b []byte) []byte {
	e := &t.termination
	if t.protocol != protocol.ThreePhase {
		return b
	}
	b = codec.AppendBool(codec.AppendBool(b, e.wasDown), e.coordinatorForgot)
	b = codec.AppendUint(b, uint64(e.backupRank))
	if t.inquiry.stage != askingPeers {
		return b
	}
	b = codec.AppendUint(append(b, byte(e.step)), uint64(e.deferring))
	return codec.AppendAddrs(codec.AppendUint(b, uint64(e.commitTS)), e.onlyPrepared)
}

func (t *txn) decodeTermination(d *codec.Decoder) {
	e := &t.termination
	if t.protocol != protocol.ThreePhase {
		return
	}
	e.wasDown, e.coordinatorForgot, e.backupRank = d.Bool(), d.Bool(), int(d.Uint32())
	if t.inquiry.stage == askingPeers {
		e.round = round{step(d.Byte()), int(d.Uint32()), d.TS(), codec.Addrs(d)}
	}
	if e.step > precommitting {
		d.Fail(errState)
	}
}

// The rest of this file handles the requests that a participant receives under three-phase commit.

// rank returns the position of a participant in key order, from 1. The coordinator, given as range
// 0, has rank 0.
func (t *txn) rank(id base.RangeID) int {
	matches := func(a base.Addr) bool { return a.Range == id }
	return 1 + slices.IndexFunc(t.prepare.Participants, matches)
}

// peerHeader returns the header for a message to another participant.
func (t *txn) peerHeader(peer base.Addr) msg.Header {
	meta := msg.TxnMeta{Protocol: t.protocol}
	return msg.Header{Txn: t.id, Range: peer, Node: t.coordinator, TxnMeta: meta}
}

// handlePrecommit forces PRECOMMITTED and acknowledges (H2). The intents stay, so the writes are
// still invisible.
func (p *Participant) handlePrecommit(m *msg.Precommit, out *effect.List) {
	t := p.txns.Get(m.Txn)
	inDoubt := t != nil && t.phase == prepared
	if inDoubt {
		if t.rank(m.From.Range) < t.termination.backupRank {
			return // stale: a later backup coordinator relies on the state that it polled (H4)
		}
		p.forcePrecommitted(t, m.CommitTS, out)
	}
	switch {
	case m.From.Range == 0:
		ack := &msg.PreAck{Aborted: t == nil || t.phase == aborted && !t.heuristic}
		ack.Header = m.Header
		out.Send(ack)
	case inDoubt:
		p.sendState(t, m.From, false, out)
	case t != nil:
		p.sendOutcome(m.Header, m.From, t.start, out)
	}
}

func (p *Participant) forcePrecommitted(t *txn, ts base.TS, out *effect.List) {
	if t.precommitTS != 0 {
		return
	}
	rec := &wal.Precommitted{Range: p.ID, Txn: t.id, CommitTS: ts}
	out.AppendDecision(rec)
	p.noteAppended(out, crashpoint.PrecommitLogged, t.id)
	p.applyPrecommitted(rec)
}

func (p *Participant) applyPrecommitted(rec *wal.Precommitted) {
	if t := p.findPrepared(rec.Txn); t != nil {
		t.precommitTS = rec.CommitTS
	}
}

// handleInquiry answers a peer that is electing a backup coordinator. If this participant could be
// elected, it checks at once whether the coordinator has failed.
func (threePhase) handleInquiry(p *Participant, t *txn, by base.Addr, out *effect.List) bool {
	p.sendState(t, by, false, out)
	if !t.termination.wasDown || t.rank(p.ID) < t.rank(by.Range) {
		p.inquire(t, out)
	}
	return true
}

// handlePoll reports the state to a backup coordinator, and follows it from now on (H4).
func (p *Participant) handlePoll(m *msg.Poll, out *effect.List) {
	t := p.findPrepared(m.Txn)
	if t == nil {
		p.sendOutcome(m.Header, m.From, m.Start, out)
		return
	}
	t.follow(m.From.Range)
	p.sendState(t, m.From, true, out)
}

// follow makes the participant ignore PRECOMMITs from coordinators of lower rank than backup, so
// that the state that it reported to backup stays true. A participant that has crashed need not do
// so, because the backup coordinator disregards its state.
func (t *txn) follow(backup base.RangeID) {
	if !t.termination.wasDown {
		t.termination.backupRank = max(t.termination.backupRank, t.rank(backup))
	}
}

func (p *Participant) sendState(t *txn, to base.Addr, polled bool, out *effect.List) {
	m := &msg.State{
		From: p.Addr(), CommitTS: t.precommitTS, Polled: polled, WasDown: t.termination.wasDown,
		Pending: t.inquiry.stage == pending,
	}
	m.Header = t.peerHeader(to)
	out.Send(m)
}

// sendOutcome answers a backup coordinator about a transaction that is not in doubt here, in the
// same way as a peer's inquiry (D4).
func (p *Participant) sendOutcome(head msg.Header, to base.Addr, start base.TS, out *effect.List) {
	m := &msg.PeerInquire{From: to, Start: start}
	m.Header = head
	p.handlePeerInquire(m, out)
}

// abortDurably aborts an in-doubt transaction and forces ABORTED. An abort in memory is not enough:
// if all nodes crashed, a single PRECOMMITTED record would then commit the transaction (H5).
func (p *Participant) abortDurably(t *txn, out *effect.List) {
	out.StopTimer(&t.inquiry.timer)
	p.forceAborted(t.id, t.start, msg.AbortedByPeer, out)
}

// IsInDoubt reports whether a transaction is in doubt here.
func (p *Participant) IsInDoubt(id base.TxnID) bool { return p.findPrepared(id) != nil }
