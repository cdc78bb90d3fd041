package commit

import (
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// twoPhase is two-phase commit with presumed abort. Every participant votes, and the coordinator's
// log holds the decision. The methods follow the order of a commit: PREPARE, the votes, the
// decision, COMMIT and the acknowledgements. The abort comes last.
type twoPhase struct{ defaults }

func newTwoPhase(c *Coordinator) Protocol {
	c.twoPhaseState.Coordinator = c
	return &c.twoPhaseState
}

func (t *twoPhase) PhaseName() string { return view.PhaseVoting }

// SendRequests sends PREPARE to all participants in key order, or only to the next one if prepares
// are ordered (rule P3 in protocol.md). Here and below, out collects effects: the sends, log
// appends and timers that the node is to perform.
func (t *twoPhase) SendRequests(out *effect.List) {
	t.mutantAllocatesEarly(out)
	parts := t.Parts
	for i := range parts {
		p := &parts[i]
		if p.Answered {
			continue
		}
		if !p.Pending {
			t.Send(p, out)
			out.Point(effect.PrepareSent, t.ID)
			p.MarkSent(out)
		}
		if out.Settings.OrderedPrepare {
			return
		}
	}
}

// Send sends PREPARE before the decision, and COMMIT after it. Both carry the watermarks below
// which a participant may discard old versions (LowWatermark) and outcomes (TxnWatermark).
func (t *twoPhase) Send(p *txn.Participant, out *effect.List) {
	if t.Phase != txn.Preparing {
		m := slab.New(&out.Commits)
		m.Header, m.CommitTS = t.Head(p.Addr), t.record.CommitTS
		m.LowWatermark, m.TxnWatermark = t.LowWatermark, t.TxnWatermark
		out.Send(m)
		return
	}
	m := slab.New(&out.Prepares)
	m.Header = t.Head(p.Addr)
	m.Batch = p.Batch
	m.Participants, m.LowWatermark, m.TxnWatermark = t.Addrs, t.LowWatermark, t.TxnWatermark
	out.Send(m)
}

func (t *twoPhase) HandleReply(p *txn.Participant, m msg.Message, out *effect.List) {
	switch m := m.(type) {
	case *msg.Vote:
		t.handleVote(p, m, out)
	case *msg.Ack:
		t.handleAck(p, out)
	case *msg.WrongRange: // the range was split or moved (X1)
		t.Replan(p, out)
		t.protocol.SendRequests(out)
	}
}

// handleVote aborts at the first no, and advances to the decision at the last yes (C1, C2).
func (t *twoPhase) handleVote(p *txn.Participant, m *msg.Vote, out *effect.List) {
	switch {
	case !p.Pending:
		return // stale or duplicated
	case !m.Yes:
		p.Vote = txn.VoteNo
		t.Abort(m.Reason, out)
		return
	}
	p.Close(out)
	p.Vote = txn.VoteYes
	// MarkAnswered reports whether this was the last vote. If a breakpoint may pause the step here,
	// Resume calls Advance later.
	if t.MarkAnswered(p) {
		out.Point(effect.VotesIn, t.ID)
		if !out.MaybePause(m) {
			t.protocol.Advance(out)
		}
		return
	}
	t.SendRequests(out) // if prepares are ordered, the next one
	t.ResendProbes(out)
}

// Advance runs when all participants have voted yes, and again when the commit record is durable
// (C2).
func (t *twoPhase) Advance(out *effect.List) {
	if t.Phase == txn.Preparing {
		t.decide(out)
	} else if !t.mutantDelaysReply(out) {
		t.announceCommit(out)
	}
}

// decide appends the commit record (C2). The commit timestamp must not be allocated before the last
// vote. That way, a reader with a later snapshot began after every PREPARED record was durable, and
// finds the intents.
func (t *twoPhase) decide(out *effect.List) {
	t.EndSnapshot(&out.Shared)
	if t.awaitCommitTS(out) {
		t.appendCommit(out)
	}
}

// appendCommit appends the commit record. Advance is called again when the record is durable.
func (t *twoPhase) appendCommit(out *effect.List) {
	t.Phase = txn.Deciding
	t.record.Txn, t.record.StartTS = t.ID, t.Start
	t.record.Participants = t.Addrs
	t.mutantSendsCommitsEarly(out)
	out.AppendDecision(&t.record)
	out.Point(effect.DecisionAppended, t.ID)
}

// announceCommit runs at the commit point, when the commit record is durable. It replies to the
// client, and then notifies the participants (C2).
func (t *twoPhase) announceCommit(out *effect.List) {
	t.replyCommitted(out)
	t.sendCommits(out)
	out.Point(effect.DecisionSent, t.ID)
	t.ReleaseLocks(out)
	t.startRetransmitTimer(out)
}

// replyCommitted replies to the client and starts the round of acknowledgements.
func (t *twoPhase) replyCommitted(out *effect.List) {
	t.Phase = txn.Notifying
	out.Point(effect.DecisionLogged, t.ID)
	r := t.NewReply(out)
	r.Committed, r.CommitTS, r.Phases, r.Votes = true, t.record.CommitTS, t.Phases(), t.Votes()
	out.Point(effect.ClientTold, t.ID)
	t.StartRound()
}

func (t *twoPhase) sendCommits(out *effect.List) {
	parts := t.Parts
	for i := range parts {
		t.Send(&parts[i], out)
		if i == 0 && t.Phase == txn.Notifying {
			out.Point(effect.DecisionSentFirst, t.ID)
		}
	}
}

// handleAck appends END and forgets the transaction when the last participant has acknowledged
// (C4).
func (t *twoPhase) handleAck(p *txn.Participant, out *effect.List) {
	if t.Phase != txn.Notifying || p.Answered || !t.MarkAnswered(p) {
		return
	}
	out.Point(effect.AcksIn, t.ID)
	t.end.Txn = t.ID
	out.AppendDecision(&t.end)
	t.finish(out)
}

// Abort replies to the client and sends ABORT to every participant. With presumed abort nothing is
// logged (C1).
func (t *twoPhase) Abort(reason msg.Reason, out *effect.List) {
	for i := range t.Parts {
		t.Parts[i].Close(out)
	}
	if !t.protocol.Irrevocable() { // otherwise the last vote closed the snapshot
		t.EndSnapshot(&out.Shared)
	}
	t.announceAbort(reason, out)
}

func (t *twoPhase) announceAbort(reason msg.Reason, out *effect.List) {
	t.SetReply(txn.Reply{Failure: reason, Aborted: true, Phases: t.Phases(), Votes: t.Votes()}, out)
	t.StartRound()
	for i := range t.Parts {
		m := &msg.Abort{Start: t.Start}
		m.Header = t.Head(t.Parts[i].Addr)
		out.Send(m)
	}
	t.ReleaseLocks(out)
	t.finish(out)
}
