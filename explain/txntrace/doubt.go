package txntrace

import (
	"slices"
)

// Doubt is an interval in which a running node is in doubt on behalf of a participant. It begins when PREPARED
// is durable, when the node restarts with that record, or when it becomes the range's leader. It ends when the
// node has an outcome, crashes or stops leading.
type Doubt struct {
	Node, Range string
	From, To    uint64 // sequence numbers; To is 0 while the interval lasts
}

// IsInDoubtAt reports whether a node is in doubt just after an event.
func (t *Txn) IsInDoubtAt(node string, seq uint64) bool {
	return slices.ContainsFunc(t.Doubts, func(d *Doubt) bool {
		hasEnded := d.To != 0 && d.To <= seq
		return d.Node == node && d.From <= seq && !hasEnded
	})
}

// updateDoubt begins or ends a participant's interval after an event.
func (t *Txn) updateDoubt(p *Participant, seq uint64) {
	isInDoubt := p.IsInDoubt() && p.Prepared.IsDurable && p.server != ""
	if p.doubt != nil && (!isInDoubt || p.doubt.Node != p.server) {
		p.doubt.To = seq
		p.doubt = nil
	}
	if isInDoubt && p.doubt == nil {
		p.doubt = &Doubt{Node: p.server, Range: p.Range, From: seq}
		t.Doubts = append(t.Doubts, p.doubt)
	}
}
