package commit

import (
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/txn"
	"conclave/internal/protocol"
)

// This file has the mutants that need more than a condition. A mutant is a deliberate bug that only
// tests activate (package mutant). In a normal build, none of this code does anything.

// mutantAllocatesEarly allocates the commit timestamp before the votes are in.
func (t *twoPhase) mutantAllocatesEarly(out *effect.List) {
	if mutant.Active(mutant.CommitTSBeforeVotes) && t.record.CommitTS == 0 {
		t.allocateCommitTS(out)
	}
}

// mutantSendsCommitsEarly sends COMMIT before the commit record is durable.
func (t *twoPhase) mutantSendsCommitsEarly(out *effect.List) {
	if mutant.Active(mutant.CommitSentBeforeSync) {
		t.sendCommits(out)
	}
}

// mutantSkipsCommitWait lets the commit record be logged before its timestamp has passed.
func mutantSkipsCommitWait() bool {
	return mutant.Active(mutant.NoCommitWait) || mutant.Active(mutant.CommitWaitDelaysOnlyReply)
}

// mutantDelaysReply lets the participants learn of a commit at once, so that only the client waits.
func (t *twoPhase) mutantDelaysReply(out *effect.List) bool {
	if !mutant.Active(mutant.CommitWaitDelaysOnlyReply) || out.Oracle.Source == nil ||
		t.commitWait(out) {
		return false
	}
	t.sendCommits(out)
	return true
}

// mutantPrecommitsEarly answers each yes vote with PRECOMMIT, before the other votes are in.
func (t *threePhase) mutantPrecommitsEarly(p *txn.Participant, m msg.Message, out *effect.List) {
	if v, ok := m.(*msg.Vote); !ok || !v.Yes || !mutant.Active(mutant.PrecommitBeforeVotes) {
		return
	}
	if t.record.CommitTS == 0 {
		t.allocateCommitTS(out)
	}
	t.sendPrecommit(p, out)
}

// mutantCommitsSecondaries sends COMMIT before the primary has committed.
func (a *anchored) mutantCommitsSecondaries(out *effect.List) {
	if !mutant.Active(mutant.SecondariesFirst) || a.Protocol != protocol.Percolator {
		return
	}
	for i := range a.Parts {
		if p := &a.Parts[i]; p.Addr.Range != a.anchor {
			m := &msg.Commit{CommitTS: a.record.CommitTS}
			m.Header = a.Head(p.Addr)
			out.Send(m)
		}
	}
}
