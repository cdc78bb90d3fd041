package raft

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
)

// This file gives the trace what only the replica knows at the time, as etcd's state_trace.go does:
// why a leader steps down, and which entries a follower takes and discards.

func (r *Raft) traceElected(out *effect.List) {
	if out.Tracing {
		out.Trace(effect.Elected, 0, base.Facts{Who: r.Range.String(), Count: r.term})
	}
}

// traceStepDown traces that the replica, if it is a leader, is about to step down. cause is the
// message that makes it do so, or nil.
func (r *Raft) traceStepDown(reason string, cause *Envelope, out *effect.List) {
	if !out.Tracing || r.role != Leader {
		return
	}
	f := base.Facts{Who: r.Range.String(), Count: r.term, Why: reason}
	if cause != nil {
		f.Value, f.TS = cause.From.Name(out.Names), cause.Term
	}
	out.Trace(effect.SteppedDown, 0, f)
}

// repairByEntries describes how the entries of m from index first on are about to change the log.
// It returns nil for ordinary replication, in which new entries only extend the log.
func (r *Raft) repairByEntries(m *AppendEntries, first uint64) *base.Repair {
	if first > m.MissedIndex && first > r.lastIndex() {
		return nil
	}
	return r.newRepair(&m.Envelope, m.PrevLog.Index+uint64(len(m.Entries)), first)
}

// repairBySnapshot describes how m is about to change the log. A snapshot replaces every entry, and
// the replica cannot tell which of them it contains, so all count as discarded. The host corrects
// that (see replication.Group.TrimDiscarded).
func (r *Raft) repairBySnapshot(m *InstallSnapshot, hasDiverged bool) *base.Repair {
	first := r.compacted.Index
	if r.IsUninitialized() {
		first = r.lastIndex() + 1
	}
	repair := r.newRepair(&m.Envelope, m.Snapshot.Index, first)
	repair.HasDiverged = hasDiverged
	return repair
}

// newRepair returns a repair that brings the entries up to last, and discards those that the log
// has from firstDiscarded on.
func (r *Raft) newRepair(m *Envelope, last, firstDiscarded uint64) *base.Repair {
	repair := &base.Repair{
		Leader: m.From, Term: m.Term, LastIndex: last, FirstDiscarded: firstDiscarded,
	}
	for i := firstDiscarded; i <= r.lastIndex(); i++ {
		repair.DiscardedTerms = append(repair.DiscardedTerms, r.entryID(i).Term)
	}
	return repair
}
