package clienterr

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
)

// rangeTimeoutMessage explains why a replicated range has not replied.
func (b Builder) rangeTimeoutMessage(reason msg.Reason) *base.Sentence {
	text := base.Sentencef("%v did not reply in time", reason.Range)
	if reason.Code == msg.OutcomeUnknown {
		text = base.Sentencef("%v may have committed, but %v did not reply", b.Txn, reason.Range)
	}
	voters := b.World.Voters(reason.Range)
	quorum := b.World.Quorum(reason.Range)
	missing := b.World.MissingVoters(reason.Range)
	switch {
	case missing != nil:
		return base.Sentencef("%s: its replicas on %s have no quorum. RECOVER %s restores it.",
			text, base.JoinNames(voters...), base.JoinNames(missing...))
	case quorum == nil:
		return base.Sentencef("%s: its replicas on %s have no quorum.", text, base.JoinNames(voters...))
	case b.World.Sim.Partitioned(b.Node, quorum[0]):
		return base.Sentencef("%s: %v is partitioned from a quorum of its replicas.", text, b.Node)
	}
	return base.Sentencef("%s.", text)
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
