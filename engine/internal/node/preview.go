package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/wal"
	"conclave/engine/tooling"
)

// preview is the state with which a node that is down would restart. Only diagnoses read it. It is
// built on demand, and at most once while the log stays the same.
type preview struct {
	participants []*participant.Participant
	decisions    []*wal.Commit
	restart      *tooling.Restart
}

// preview replays the log of a node that is down. The result is empty if recovery would fail.
func (n *Node) preview() *preview {
	if n.damage.preview != nil {
		return n.damage.preview
	}
	p := new(preview)
	n.damage.preview = p
	found, err := wal.Preview(n.disk)
	if err != nil {
		return p
	}
	state, err := n.readState(found)
	if err != nil {
		return p
	}
	p.restart = n.describeRestart(found, state)
	if p.restart != nil {
		p.restart.IsForecast = true
	}
	p.decisions = state.decisions
	p.participants = state.participants
	for _, replica := range state.replicas {
		if applied := replica.ApplyWholeLog(); applied != nil {
			p.participants = append(p.participants, applied)
		}
	}
	for _, replayed := range p.participants {
		replayed.SetIncarnation(state.incarnation + 1)
	}
	return p
}

// ParticipantsOnceUp returns the participants that serve on the node or, if it is down, those that
// would after a restart. They must not be modified.
func (n *Node) ParticipantsOnceUp() []*participant.Participant {
	if n.State != Down {
		return n.Participants()
	}
	return n.preview().participants
}

// HasCommitOnceUp reports whether the node has a durable COMMIT record of a transaction that it
// coordinates, or would find one after a restart.
func (n *Node) HasCommitOnceUp(id base.TxnID) bool {
	if n.State != Down {
		t := n.Coordinator(id)
		return t != nil && t.IsCommitted()
	}
	return slices.ContainsFunc(n.preview().decisions, func(c *wal.Commit) bool { return c.Txn == id })
}
