package commit

import (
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

func newThreePhase(c *Coordinator) Protocol { return &threePhase{twoPhase: twoPhase{defaults{c}}} }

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
func (t *threePhase) Advance(out *effect.List) {
	switch {
	case t.Phase != txn.Preparing:
		t.announceCommit(out)
	case t.precommitSent: // all have answered or timed out (H3)
		t.appendCommit(out)
	default:
		t.precommit(out)
	}
}

// precommit allocates the commit timestamp and sends PRECOMMIT to all participants (rule H2 in
// protocol.md).
func (t *threePhase) precommit(out *effect.List) {
	t.EndSnapshot(&out.Shared)
	if !t.awaitCommitTS(out) {
		return
	}
	t.precommitSent = true
	t.StartRound()
	out.Point(effect.PrecommitSend, t.ID)
	for i := range t.Parts {
		p := &t.Parts[i]
		t.sendPrecommit(p, out)
		out.Point(effect.PrecommitSent, t.ID)
		p.MarkSent(out)
	}
}

func (t *threePhase) sendPrecommit(p *txn.Participant, out *effect.List) {
	m := &msg.Precommit{CommitTS: t.record.CommitTS}
	m.Header = t.Head(p.Addr)
	out.Send(m)
}

func (t *threePhase) HandleReply(p *txn.Participant, m msg.Message, out *effect.List) {
	ack, ok := m.(*msg.PreAck)
	switch {
	case t.Phase != txn.Preparing:
		t.twoPhase.HandleReply(p, m, out)
	case !t.precommitSent:
		t.handleFirstPhase(p, m, out)
	case !ok || !p.Pending: // stale or duplicated
	case ack.Aborted: // the participants terminated it without the coordinator (H3)
		t.Abort(msg.Reason{Code: msg.AbortedByPeer, Node: out.Directory.NodeOf(p.Addr.Range)}, out)
	default:
		t.precommitDone(p, out)
	}
}

// handleFirstPhase handles replies as two-phase commit does (H1), except for WRONG_RANGE (X1). If a
// split adds a participant, the transaction aborts: the PREPAREs already sent do not list the new
// one, and the termination protocol needs a complete list (H4).
func (t *threePhase) handleFirstPhase(p *txn.Participant, m msg.Message, out *effect.List) {
	if _, wrong := m.(*msg.WrongRange); wrong && len(t.Parts) > 1 {
		rangeID, numParts := p.Addr.Range, len(t.Parts)
		t.Replan(p, out)
		if len(t.Parts) == numParts && t.FindPart(rangeID) != nil {
			t.SendRequests(out)
		} else {
			t.Abort(msg.Reason{Code: msg.RangeSplit}, out)
		}
		return
	}
	t.mutantPrecommitsEarly(p, m, out)
	t.twoPhase.HandleReply(p, m, out)
}

// HandleFailure aborts during the vote (C1). After the vote, a participant that refuses PRECOMMIT
// or times out is assumed to have crashed, and the coordinator proceeds without it (H3).
func (t *threePhase) HandleFailure(
	p *txn.Participant, m msg.Message, reason msg.Reason, out *effect.List,
) {
	_, wasPrecommit := m.(*msg.Precommit)
	if !t.precommitSent {
		t.twoPhase.HandleFailure(p, m, reason, out)
	} else if p.Pending && (wasPrecommit || m == nil) {
		t.precommitDone(p, out)
	}
}

// precommitDone stops waiting for p's PREACK, and decides if p was the last.
func (t *threePhase) precommitDone(p *txn.Participant, out *effect.List) {
	p.Close(out)
	if !t.MarkAnswered(p) {
		return
	}
	out.Point(effect.PrecommitsIn, t.ID)
	if !out.MaybePause(nil) {
		t.Advance(out)
	}
}

func (t *threePhase) AppendProtocolState(b []byte) []byte {
	return codec.AppendBool(b, t.precommitSent)
}
func (t *threePhase) DecodeProtocolState(d *codec.Decoder) { t.precommitSent = d.Bool() }
