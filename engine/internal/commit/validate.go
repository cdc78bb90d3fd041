package commit

import (
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// validation commits a transaction that ran under two-phase locking and wrote nothing (rule L13 in
// protocol.md). Locks exist only in memory, so each participant must confirm that it still has
// them. Nothing is logged, and no participant is ever in doubt.
//
//	COMMIT    VALIDATE ▸  ◂ VALIDATED    committed    RELEASE ▸
type validation struct{ defaults }

func newValidation(c *Coordinator) Protocol { return &validation{defaults{c}} }

// IsValidating reports whether the transaction commits by validation alone, so that it changes no
// data whatever its outcome.
func (c *Coordinator) IsValidating() bool { return c.variant == validationVariant }

func (v *validation) PhaseName() string { return view.PhaseValidating }

func (v *validation) SendRequests(out *effect.List) {
	for i := range v.Parts {
		if p := &v.Parts[i]; !p.Answered && !p.Pending {
			v.Send(p, out)
			p.MarkSent(out)
		}
	}
}

func (v *validation) Send(p *txn.Participant, out *effect.List) {
	m := &msg.Validate{Batch: p.Batch}
	m.Header = v.Head(p.Addr)
	out.Send(m)
}

func (v *validation) HandleReply(p *txn.Participant, m msg.Message, out *effect.List) {
	if !p.Pending {
		return // stale or duplicated
	}
	switch m := m.(type) {
	case *msg.ValidateReply:
		p.Close(out)
		if m.Failure.Code != msg.None {
			v.Abort(m.Failure, out)
		} else if v.MarkAnswered(p) {
			v.end(txn.Reply{Committed: true}, out)
		}
	case *msg.WrongRange: // the range was split or moved (X1)
		v.Replan(p, out)
		v.SendRequests(out)
	}
}

func (v *validation) Abort(reason msg.Reason, out *effect.List) {
	v.end(txn.Reply{Failure: reason, Aborted: true}, out)
}

// end replies to the client and releases the locks.
func (v *validation) end(reply txn.Reply, out *effect.List) {
	v.EndSnapshot(&out.Shared)
	v.SetReply(reply, out)
	for i := range v.Parts {
		p := &v.Parts[i]
		p.Close(out)
		m := &msg.Release{}
		m.Header = v.Head(p.Addr)
		out.Send(m)
	}
	v.ReleaseLocks(out)
	v.finish(out)
}
