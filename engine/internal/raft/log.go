package raft

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/wal"
	"conclave/engine/safety"
)

// EntryID identifies a log entry. Two logs that contain the same EntryID are identical up to that
// entry (Log Matching, Raft §5.3).
type EntryID struct{ Term, Index uint64 }

// less reports whether a log that ends at id is less up to date than one that ends at other (Raft
// §5.4.1; rule Q1 in protocol.md).
func (id EntryID) less(other EntryID) bool {
	return id.Term < other.Term || id.Term == other.Term && id.Index < other.Index
}

// raftLog holds the entries in memory. Messages in flight share the backing array, so no slot of it
// is ever overwritten.
type raftLog struct {
	compacted EntryID // the last discarded entry, which the state machine covers
	entries   []*wal.RaftEntry
	// snapshotIndex is the last index of the latest snapshot or checkpoint. The WAL still has the
	// entries after it, even if they are compacted. It is used only for inspection.
	snapshotIndex uint64
}

// logGrowth is the minimum number of slots by which the backing array grows.
const logGrowth = 64

func (l *raftLog) lastIndex() uint64 { return l.compacted.Index + uint64(len(l.entries)) }

// LastLog returns the ID of the last entry.
func (l *raftLog) LastLog() EntryID { return l.entryID(l.lastIndex()) }

// entriesAfter returns the entries after index, which must be in [compacted.Index, lastIndex].
func (l *raftLog) entriesAfter(index uint64) []*wal.RaftEntry {
	return l.entries[index-l.compacted.Index:]
}

// entryID returns the ID of the entry at index, which must be in [compacted.Index, lastIndex].
func (l *raftLog) entryID(index uint64) EntryID {
	if index == l.compacted.Index {
		return l.compacted
	}
	return EntryID{l.entries[index-l.compacted.Index-1].Term, index}
}

// HasEntry reports whether the entry is in the log, or was committed and compacted.
func (l *raftLog) HasEntry(id EntryID) bool {
	return id.Index < l.compacted.Index || id.Index <= l.lastIndex() && l.entryID(id.Index) == id
}

// compactTo discards the entries up to index, which must be committed.
func (l *raftLog) compactTo(index uint64) {
	if index > l.compacted.Index {
		l.compacted, l.entries = l.entryID(index), l.entriesAfter(index)
	}
}

// appendEntry makes e the last entry, truncating any conflicting suffix. A configuration change
// takes effect as soon as it is in the log (thesis §4.1; rule Q11).
func (r *Raft) appendEntry(e *wal.RaftEntry) {
	if e.Index <= r.lastIndex() {
		r.truncateAfter(e.Index - 1)
	}
	if len(r.entries) == cap(r.entries) {
		r.entries = slices.Grow(r.entries, logGrowth)
	}
	r.entries = append(r.entries, e)
	r.trackConfChange(e)
}

func (r *Raft) trackConfChange(e *wal.RaftEntry) {
	if m, ok := e.Record.(*wal.Members); ok {
		r.members, r.pendingConfIndex = *m, e.Index
	}
}

// truncateAfter discards the entries after index, which must be uncommitted, and reverts any
// configuration change among them.
func (r *Raft) truncateAfter(index uint64) {
	r.entries = slices.Clip(r.entries[:index-r.compacted.Index])
	r.syncState.truncateAfter(index)
	r.members, r.pendingConfIndex = r.committedMembers, 0
	for _, e := range r.entriesAfter(r.commit) {
		r.trackConfChange(e)
	}
}

// restoreSnapshot discards the whole log and restarts it after the snapshot's last entry.
func (r *Raft) restoreSnapshot(s *wal.Snapshot) {
	r.syncState.truncateAfter(min(r.commit, s.Index))
	r.raftLog = raftLog{compacted: EntryID{s.Term, s.Index}, snapshotIndex: s.Index}
	r.commit = s.Index
	r.committedMembers, r.members, r.pendingConfIndex = s.Members, s.Members, 0
	if r.term < s.Term {
		r.term, r.votedFor = s.Term, 0
	}
}

// commitTo advances the commit index to index and applies the entries in order (rule Q3). out
// collects the resulting effects, such as messages, for the caller to perform.
func (r *Raft) commitTo(index uint64, out *effect.List) {
	for r.commit < index {
		e := r.entries[r.commit-r.compacted.Index]
		r.commit++
		if out.EmitPoints && r.role == Leader {
			out.Sink.ReachEntryCommit(e.TxnID(), e.Range, e.Index)
		}
		if m, ok := e.Record.(*wal.Members); ok {
			r.applyConfChange(m, out)
		}
		r.machine.Apply(e, out)
	}
}

// syncState tracks which of this replica's records in the node's WAL are durable. Records are
// counted from 1 and include terms and snapshots as well as entries.
type syncState struct {
	stable         uint64    // the index of the last durable entry
	durableRecords uint64    // the number of durable records
	unsynced       []uint64  // for each later record, the value of stable once it is durable
	termRecord     uint64    // the number of the record with the current term and vote
	held           []Message // messages waiting for termRecord to be durable (rule Q1)
}

func (s *syncState) truncateAfter(index uint64) {
	s.stable = min(s.stable, index)
	for i := range s.unsynced {
		s.unsynced[i] = min(s.unsynced[i], index)
	}
}

// Persist appends rec to the node's WAL. A full disk still accepts it from its reserve; rejecting
// new work is the job of the leader's participant (rule W3).
func (r *Raft) Persist(rec wal.Record, out *effect.List) { r.persistRepair(rec, nil, out) }

// persistRepair is Persist with a repair for the trace, which may be nil.
func (r *Raft) persistRepair(rec wal.Record, repair *base.Repair, out *effect.List) {
	if repair == nil {
		out.AppendDecision(rec)
	} else {
		out.AppendRepair(rec, repair)
	}
	r.unsynced = append(r.unsynced, r.lastIndex())
}

// setTermAndVote updates and persists the current term and vote (rule Q1).
func (r *Raft) setTermAndVote(term uint64, vote base.NodeID, out *effect.List) {
	if term != r.term {
		r.followerState = followerState{}
	}
	r.term, r.votedFor = term, vote
	r.Persist(&wal.Term{Range: r.Range, Term: term, Vote: vote}, out)
	r.termRecord = r.durableRecords + uint64(len(r.unsynced))
}

// send sends m, or holds it until the current term and vote are durable (rule Q1).
func (r *Raft) send(m msg.Message, out *effect.List) {
	v, ok := m.(*RequestVoteReply)
	grantsVote := ok && v.Granted && !v.PreVote
	if r.termRecord > r.durableRecords {
		if !grantsVote || !out.Settings.Omits(safety.ForcedVote) {
			r.held = append(r.held, m.(Message))
			return
		}
		r.traceOmission(safety.ForcedVote, out)
	}
	out.Send(m)
	if grantsVote {
		out.Point(crashpoint.VoteCast, 0)
	}
}

// HandleDurable is called after a log sync. position is the number of this replica's WAL records
// that are now durable.
func (r *Raft) HandleDurable(position uint64, out *effect.List) {
	if position <= r.durableRecords {
		return
	}
	n, prevStable := position-r.durableRecords, r.stable
	r.stable, r.durableRecords = max(r.stable, r.unsynced[n-1]), position
	r.unsynced = r.unsynced[:copy(r.unsynced, r.unsynced[n:])]
	if held := r.held; held != nil {
		r.held = nil
		for _, m := range held {
			r.send(m, out)
		}
	}
	switch r.role {
	case Leader:
		r.maybeCommit(out)
	case Candidate:
		r.tallyVotes(out)
	case Follower:
		r.acknowledgeSynced(prevStable, out)
	}
}
