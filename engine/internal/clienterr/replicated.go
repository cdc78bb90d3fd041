package clienterr

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// setRangeTimeout sets a message that explains why a replicated range has not replied. It returns
// the kind of obstacle that the message names.
func (b Builder) setRangeTimeout(e *view.Error, reason msg.Reason) repair.Kind {
	text := base.Sentencef("%v did not reply in time", reason.Range)
	if reason.Code == msg.OutcomeUnknown {
		text = base.Sentencef("%v may have committed, but %v did not reply", b.Txn, reason.Range)
	}
	voters := b.World.Voters(reason.Range)
	quorum := b.World.Quorum(reason.Range)
	switch {
	case b.World.MissingVoters(reason.Range) != nil || quorum == nil:
		b.setMessage(e, "%s: its replicas on %s have no quorum.", text, b.World.JoinNames(voters...))
		return repair.Down
	case b.World.Sim.Partitioned(b.Node, quorum[0]):
		b.setMessage(e, "%s: %v is partitioned from a quorum of its replicas.", text,
			b.World.Name(b.Node))
		return repair.Partitioned
	}
	b.setMessage(e, "%s.", text)
	return repair.None
}

// lacksSecondVoter reports whether a range of a cluster without replication has not replied because
// another node is down or partitioned. During a MOVE such a range has two voters, and needs both
// (rule Q11).
func (b Builder) lacksSecondVoter(reason msg.Reason) bool {
	missing := b.World.MissingVoters(reason.Range)
	if missing != nil {
		return !slices.Contains(missing, reason.Node)
	}
	return b.World.Group(reason.Range) != nil && b.World.Quorum(reason.Range) == nil
}
