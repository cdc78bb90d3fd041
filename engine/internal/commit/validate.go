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

func newValidation(*Coordinator) Protocol { return &validation{} }

// IsValidating reports whether the transaction commits by validation alone, so that it changes no
// data whatever its outcome.
func (c *Coordinator) IsValidating() bool { return c.variant == validationVariant }

func (v *validation) PhaseName() string { return view.PhaseValidating }

func (v *validation) SendRequests(c *Coordinator, out *effect.List) {
	for i := range c.Parts {
		if p := &c.Parts[i]; !p.Answered && !p.Pending {
			v.Send(c, p, out)
			p.MarkSent(out)
		}
	}
}

func (v *validation) Send(c *Coordinator, p *txn.Participant, out *effect.List) {
	m := &msg.Validate{Batch: p.Batch}
	m.Header = c.Head(p.Addr)
	out.Send(m)
}

func (v *validation) HandleReply(
	c *Coordinator, p *txn.Participant, m msg.Message, out *effect.List,
) {
	if !p.Pending {
		return // stale or duplicated
	}
	switch m := m.(type) {
	case *msg.ValidateReply:
		p.Close(out)
		if m.Failure.Code != msg.None {
			v.Abort(c, m.Failure, out)
		} else if c.MarkAnswered(p) {
			v.end(c, txn.Reply{Committed: true}, out)
		}
	case *msg.WrongRange: // the range was split or moved (X1)
		c.Replan(p, out)
		v.SendRequests(c, out)
	}
}

func (v *validation) Abort(c *Coordinator, reason msg.Reason, out *effect.List) {
	v.end(c, txn.Reply{Failure: reason, Aborted: true}, out)
}

// end replies to the client and releases the locks.
func (v *validation) end(c *Coordinator, reply txn.Reply, out *effect.List) {
	c.EndSnapshot(&out.Shared)
	c.SetReply(reply, out)
	for i := range c.Parts {
		p := &c.Parts[i]
		p.Close(out)
		m := &msg.Release{}
		m.Header = c.Head(p.Addr)
		out.Send(m)
	}
	c.ReleaseLocks(out)
	c.finish(out)
}
