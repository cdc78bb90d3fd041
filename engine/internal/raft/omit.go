package raft

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/wal"
	"conclave/engine/safety"
)

// This file has what happens in place of the rules that SET without can leave out. Without any of
// them a leader can lack committed entries (rule Z3 in protocol.md). Its followers have applied
// those entries, and cannot undo that, so they take the leader's snapshot.

func (r *Raft) traceOmission(rule safety.Rule, out *effect.List) {
	out.TraceOmission(rule, 0, base.Facts{Who: r.Range.String()})
}

// skipsConsistencyCheck reports whether a follower accepts m although the entry at PrevLog has
// another term. A follower whose log is too short still rejects m, because a log has no gaps.
func (r *Raft) skipsConsistencyCheck(m *AppendEntries, out *effect.List) bool {
	if !out.Settings.Omits(safety.ConsistencyCheck) || m.PrevLog.Index > r.lastIndex() {
		return false
	}
	r.traceOmission(safety.ConsistencyCheck, out)
	return true
}

// commitsWithoutQuorum reports whether the leader commits the entry at index, which no quorum has.
func (r *Raft) commitsWithoutQuorum(index uint64, out *effect.List) bool {
	if !out.Settings.Omits(safety.CommitQuorum) || r.stable < index {
		return false
	}
	r.traceOmission(safety.CommitQuorum, out)
	return true
}

// leadWithoutNoOp begins a term without the rule own-term-commit. A no-op would hide the damage,
// because it would reach each follower together with the older entries. The leader serves once its
// whole log is committed, and asks the followers at once how much of it they have.
func (r *Raft) leadWithoutNoOp(out *effect.List) {
	f := base.Facts{Who: r.Range.String(), Count: r.term, Index: r.lastIndex() + 1}
	out.TraceOmission(safety.OwnTermCommit, 0, f)
	r.leaderState.noOpIndex = r.lastIndex()
	for i := range r.leaderState.peers {
		r.sendAppend(&r.leaderState.peers[i], true, out)
	}
	r.maybeCommit(out)
}

// traceVoteForOlderLog traces a vote that election-restriction would have refused.
func (r *Raft) traceVoteForOlderLog(m *RequestVote, out *effect.List) {
	f := base.Facts{Who: r.Range.String(), Value: m.From.Name(out.Names), Count: m.LastLog.Term}
	out.TraceOmission(safety.ElectionRestriction, 0, f)
}

// contradictsCommitted reports whether m shows that its sender lacks an entry that this replica has
// committed. Terms never decrease within a log, so the last committed entry is enough to tell.
func (r *Raft) contradictsCommitted(m *AppendEntries) bool {
	last := r.entryID(r.commit)
	contradicts := func(id EntryID) bool {
		if id.Index == last.Index {
			return id.Term != last.Term
		}
		return id.Index < last.Index && id.Term > last.Term
	}
	return contradicts(m.PrevLog) || slices.ContainsFunc(m.Entries, func(e *wal.RaftEntry) bool {
		return contradicts(EntryID{e.Term, e.Index})
	})
}

// requestSnapshotIfDiverged answers m with a request for a snapshot if the replica has committed
// entries that the leader lacks, and reports whether it has.
func (r *Raft) requestSnapshotIfDiverged(m *AppendEntries, out *effect.List) bool {
	f := &r.followerState
	f.hasDiverged = f.hasDiverged || (!r.IsUninitialized() && r.contradictsCommitted(m))
	if f.hasDiverged {
		r.rejectAppend(m, out)
	}
	return f.hasDiverged
}
