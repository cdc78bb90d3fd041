package txn

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
)

// Attempts counts the transmissions of a request to a replicated range, whose leader can change
// (rule Q9 in protocol.md).
type Attempts struct {
	Resends  uint32 // transmissions after the first
	Refusals uint32 // transmissions that were rejected for lack of a leader
	terms    uint8  // Raft terms that began while the request was pending
}

// MaxTerms limits how many elections can extend a request's timeout. If messages take longer than
// the election timeout, elections never stop.
const MaxTerms = 20

// AllRefused reports whether every transmission was rejected, so that no replica has accepted the
// request.
func (a *Attempts) AllRefused() bool { return a.Refusals > a.Resends }

// NeedsResend reports whether the request is resent periodically: because it waits in a queue (P5),
// or because ranges are replicated (Q9).
func (r *Request) NeedsResend(s *base.Settings) bool {
	return r.IsWaiting() || r.Pending && s.Replicated
}

// StartRoundWith starts a round in which only p is asked.
func (t *Txn) StartRoundWith(p *Participant) {
	t.unanswered, p.Answered, p.Attempts = 1, false, Attempts{}
}

// HandleNewTerm restarts the timeouts of the requests to a range in which a Raft term has begun.
func (t *Txn) HandleNewTerm(rangeID base.RangeID, out *effect.List) {
	restart := func(r *Request, arg uint64) {
		if r.Pending && r.Addr.Range == rangeID && r.terms < MaxTerms {
			r.terms++
			out.SetTimer(&r.voteTimer, TimerVote, arg, out.Settings.VoteTimeout, effect.Foreground)
		}
	}
	restart(&t.statement.Request, statementArg)
	if p := t.FindPart(rangeID); p != nil {
		restart(&p.Request, p.timerArg())
	}
}

// HandleNewLeader resends the statement's request if it is addressed to the range whose leader
// changed.
func (t *Txn) HandleNewLeader(rangeID base.RangeID, out *effect.List) {
	if s := &t.statement; s.Pending && s.Addr.Range == rangeID {
		s.send(out)
	}
}

// RerouteStatement sends the statement's pending request anew if its key is now in another range,
// and reports whether it did.
func (t *Txn) RerouteStatement(out *effect.List) bool {
	s := &t.statement
	hasMoved := s.locate(out.RoutingTable()).ID != s.Addr.Range
	if hasMoved {
		s.startRequest(out)
	}
	return hasMoved
}

// PendingRanges returns the ranges from which the transaction expects a reply.
func (t *Txn) PendingRanges() []base.RangeID {
	if t.statement.Pending {
		return []base.RangeID{t.statement.Addr.Range}
	}
	return t.Unanswered()
}

// AwaitsRange reports whether the statement's request is pending at a range.
func (t *Txn) AwaitsRange(id base.RangeID) bool {
	return t.statement.Pending && t.statement.Addr.Range == id
}
