package raft

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/slab"
	"conclave/engine/view"
)

// followerState is the volatile state of a follower. It is reset when the term changes.
type followerState struct {
	match        uint64     // the log matches the leader's up to this index
	leaderCommit uint64     // the leader's commit index, which can arrive before the entries
	readRound    uint64     // the latest ReadIndex round received from the leader (rule Q6)
	txn          base.TxnID // the transaction of the last entry received, for the trace
	// hasDiverged is set if the leader lacks an entry that the replica has committed (Z3).
	hasDiverged bool
}

// checkTerm reports whether a message comes from the leader of the current term, and if so makes
// the replica its follower. A message from an earlier term gets a reply, from which the stale
// leader learns the current term. The reply is appended to out, the effects that the caller is to
// perform.
func (r *Raft) checkTerm(e *Envelope, out *effect.List) bool {
	if e.Term < r.term {
		r.send(r.newAppendReply(e.From), out)
		return false
	}
	if r.role != Follower || r.leader != e.From {
		r.traceStepDown(view.ReasonOtherLeader, e, out)
		r.becomeFollower(e.From, out)
	}
	if r.timer.Running {
		out.StopTimer(&r.timer)
		r.UpdateTimer(out)
	}
	return true
}

// handleAppendEntries appends the entries if the log matches at PrevLog, replaces conflicting
// entries, and applies what is committed (Raft §5.3; rule Q3).
func (r *Raft) handleAppendEntries(m *AppendEntries, out *effect.List) {
	// The common case needs nothing from checkTerm: the sender is the known leader, and there is no
	// election timer to reset.
	fromLeader := m.Term == r.term && m.From == r.leader && !r.timer.Running
	if !fromLeader && !r.checkTerm(&m.Envelope, out) {
		return
	}
	f := &r.followerState
	f.readRound, f.leaderCommit = max(f.readRound, m.ReadRound), max(f.leaderCommit, m.LeaderCommit)
	if out.Settings.Without.GuardsRaftLog() && r.requestSnapshotIfDiverged(m, out) {
		return
	}
	// An uninitialized replica has no state yet and needs a snapshot. Committed entries always
	// match the leader's, and may have been compacted, so they are not compared.
	isMismatch := m.PrevLog.Index > r.commit && !r.HasEntry(m.PrevLog)
	if r.IsUninitialized() || (isMismatch && !r.skipsConsistencyCheck(m, out)) {
		r.rejectAppend(m, out)
		return
	}
	appended := false
	for _, e := range m.Entries {
		keepConflict := e.Index <= r.lastIndex() && mutant.Active(mutant.KeepConflictingEntry)
		if e.Index > r.commit && !r.HasEntry(EntryID{e.Term, e.Index}) && !keepConflict {
			var repair *base.Repair
			if out.Tracing && !appended {
				repair = r.repairByEntries(m, e.Index)
			}
			r.appendEntry(e)
			r.persistRepair(e, repair, out)
			f.txn, appended = m.Txn, true
		}
	}
	f.match = max(f.match, m.PrevLog.Index+uint64(len(m.Entries)))
	if f.leaderCommit > r.commit {
		r.commitTo(min(f.leaderCommit, f.match, r.lastIndex()), out)
	}
	r.compactTo(min(m.Compacted, r.commit))
	// New entries are acknowledged when they are durable, by acknowledgeSynced.
	if m.NeedsReply && !appended {
		r.acknowledge(m.Txn, out)
	}
}

// rejectAppend replies that the log has no entry matching PrevLog. The reply's Index is a hint
// where to retry: after the last entry, or after the commit index if the logs conflict.
func (r *Raft) rejectAppend(m *AppendEntries, out *effect.List) {
	reply := r.newAppendReply(m.From)
	reply.Txn = m.Txn
	reply.Reject = true
	reply.Uninitialized = r.IsUninitialized() || r.followerState.hasDiverged
	reply.RejectedIndex, reply.Index = m.PrevLog.Index, r.lastIndex()
	if m.PrevLog.Index <= r.lastIndex() {
		reply.Index = r.commit
	}
	r.send(reply, out)
}

// handleInstallSnapshot persists the snapshot as a single WAL record, so a crash keeps all of it or
// none (Raft §7; rule Q10). A follower that already has the snapshot's last entry keeps its log,
// because it may have acknowledged later entries.
func (r *Raft) handleInstallSnapshot(m *InstallSnapshot, out *effect.List) {
	s := m.Snapshot
	last := EntryID{s.Term, s.Index}
	// A replica that was removed from the group remembers its last entry (see LeaveGroup), and
	// ignores a snapshot older than that.
	if !r.checkTerm(&m.Envelope, out) || r.IsUninitialized() && last.less(r.LastLog()) {
		return
	}
	r.followerState.match = max(r.followerState.match, s.Index)
	hasDiverged := r.followerState.hasDiverged
	needsState := r.IsUninitialized() || hasDiverged
	r.followerState.hasDiverged = false
	if !needsState && (s.Index <= r.commit || r.HasEntry(last)) {
		r.commitTo(s.Index, out)
		r.acknowledge(0, out)
		return
	}
	var repair *base.Repair
	if out.Tracing {
		repair = r.repairBySnapshot(m, hasDiverged)
	}
	if needsState {
		r.syncState.truncateAfter(0)
	}
	r.restoreSnapshot(s)
	r.machine.Restore(s.State)
	r.persistRepair(s, repair, out)
	r.followerState.txn = 0
	r.net.GroupChanged()
}

// acknowledgeSynced sends one acknowledgement for all entries that a sync has made durable. An
// entry is never acknowledged before it is durable (rule Q2 in protocol.md).
func (r *Raft) acknowledgeSynced(prevStable uint64, out *effect.List) {
	if r.leader != 0 && min(r.stable, r.followerState.match) > prevStable {
		out.Point(crashpoint.EntryLogged, r.followerState.txn)
		r.acknowledge(r.followerState.txn, out)
	}
}

func (r *Raft) acknowledge(txn base.TxnID, out *effect.List) {
	m := r.newAppendReply(r.leader)
	m.Txn, m.Index = txn, min(r.stable, r.followerState.match)
	r.send(m, out)
}

func (r *Raft) newAppendReply(to base.NodeID) *AppendEntriesReply {
	m := slab.New(&r.arena.replies)
	r.address(&m.Envelope, to)
	m.ReadRound = r.followerState.readRound
	return m
}
