package commit

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// threePhase is three-phase commit (Skeen 1981). It adds a PreCommit round between the votes
// (CanCommit, H1) and the decision (DoCommit), in which the participants learn that all have voted
// yes. No live participant is merely prepared when the commit is decided, so the participants can
// terminate the transaction without the coordinator (see package participant).
//
//	PREPARE ▸  ◂ VOTE      PRECOMMIT ▸  ◂ PREACK      ● COMMIT      COMMIT ▸  ◂ ACK
type threePhase struct {
	twoPhase
	precommitSent bool // all have voted yes, and PRECOMMIT has been sent
}

func newThreePhase(*Coordinator) Protocol { return &threePhase{} }

func (t *threePhase) PhaseName() string {
	if t.precommitSent {
		return view.PhasePrecommitting
	}
	return t.twoPhase.PhaseName()
}

// Irrevocable is true once PRECOMMIT is sent: a precommitted participant commits if the coordinator
// fails.
func (t *threePhase) Irrevocable() bool { return t.precommitSent }

// Advance runs after the last vote, after the last PREACK, and when the commit record is durable.
// It appends the next effects (sends, log appends) to out.
func (t *threePhase) Advance(c *Coordinator, out *effect.List) {
	switch {
	case c.Phase != txn.Preparing:
		t.announceCommit(c, out)
	case t.precommitSent: // all have answered or timed out (H3)
		t.appendCommit(c, out)
	default:
		t.precommit(c, out)
	}
}

// precommit allocates the commit timestamp and sends PRECOMMIT to all participants (rule H2 in
// protocol.md).
func (t *threePhase) precommit(c *Coordinator, out *effect.List) {
	c.EndSnapshot(&out.Shared)
	if !c.awaitCommitTS(out) {
		return
	}
	t.precommitSent = true
	c.StartRound()
	out.Point(crashpoint.PrecommitSend, c.ID)
	for i := range c.Parts {
		p := &c.Parts[i]
		t.sendPrecommit(c, p, out)
		out.Point(crashpoint.PrecommitSent, c.ID)
		p.MarkSent(out)
	}
}

func (t *threePhase) sendPrecommit(c *Coordinator, p *txn.Participant, out *effect.List) {
	m := &msg.Precommit{CommitTS: c.record.CommitTS}
	m.Header = c.Head(p.Addr)
	out.Send(m)
}

func (t *threePhase) HandleReply(
	c *Coordinator, p *txn.Participant, m msg.Message, out *effect.List,
) {
	ack, ok := m.(*msg.PreAck)
	switch {
	case c.Phase != txn.Preparing:
		t.twoPhase.HandleReply(c, p, m, out)
	case !t.precommitSent:
		t.handleFirstPhase(c, p, m, out)
	case !ok || !p.Pending: // stale or duplicated
	case ack.Aborted: // the participants terminated it without the coordinator (H3)
		t.Abort(c, msg.Reason{Code: msg.AbortedByPeer, Node: out.Directory.NodeOf(p.Addr.Range)}, out)
	default:
		t.precommitDone(c, p, out)
	}
}

// handleFirstPhase handles replies as two-phase commit does (H1), except for WRONG_RANGE (X1). If a
// split adds a participant, the transaction aborts: the PREPAREs already sent do not list the new
// one, and the termination protocol needs a complete list (H4).
func (t *threePhase) handleFirstPhase(
	c *Coordinator, p *txn.Participant, m msg.Message, out *effect.List,
) {
	if _, wrong := m.(*msg.WrongRange); wrong && len(c.Parts) > 1 {
		rangeID, numParts := p.Addr.Range, len(c.Parts)
		c.Replan(p, out)
		if len(c.Parts) == numParts && c.FindPart(rangeID) != nil {
			t.SendRequests(c, out)
		} else {
			t.Abort(c, msg.Reason{Code: msg.RangeSplit}, out)
		}
		return
	}
	t.mutantPrecommitsEarly(c, p, m, out)
	t.twoPhase.HandleReply(c, p, m, out)
}

// HandleFailure aborts during the vote (C1). After the vote, a participant that refuses PRECOMMIT
// or times out is assumed to have crashed, and the coordinator proceeds without it (H3).
func (t *threePhase) HandleFailure(
	c *Coordinator, p *txn.Participant, m msg.Message, reason msg.Reason, out *effect.List,
) {
	_, wasPrecommit := m.(*msg.Precommit)
	if !t.precommitSent {
		t.twoPhase.HandleFailure(c, p, m, reason, out)
	} else if p.Pending && (wasPrecommit || m == nil) {
		t.precommitDone(c, p, out)
	}
}

// precommitDone stops waiting for p's PREACK, and decides if p was the last.
func (t *threePhase) precommitDone(c *Coordinator, p *txn.Participant, out *effect.List) {
	p.Close(out)
	if !c.MarkAnswered(p) {
		return
	}
	out.Point(crashpoint.PrecommitsIn, c.ID)
	if !out.MaybePause(nil) {
		t.Advance(c, out)
	}
}

func (t *threePhase) AppendProtocolState(_ *Coordinator, b []byte) []byte {
	return codec.AppendBool(b, t.precommitSent)
}
func (t *threePhase) DecodeProtocolState(_ *Coordinator, d *codec.Decoder) {
	t.precommitSent = d.Bool()
}
