package raft

import (
	"fmt"

	"conclave/engine/internal/base"
	"conclave/engine/internal/wal"
)

// Log is a replica's log at one moment. Later changes to the replica do not affect it.
type Log struct {
	Snapshot  uint64  // the last index of the latest snapshot or checkpoint
	Compacted EntryID // the entry that precedes Entries
	Entries   []*wal.RaftEntry
}

// Log returns the replica's log. It is empty if the replica is uninitialized.
func (r *Raft) Log() Log {
	if r.IsUninitialized() {
		return Log{}
	}
	return Log{r.snapshotIndex, r.compacted, r.entries}
}

// KnownLeader returns the leader of the current term, or 0 if the replica knows none.
func (r *Raft) KnownLeader() base.NodeID { return r.leader }

// Votes returns the number of votes that a candidate or pre-candidate has received, and the node
// for which the replica has voted in its term.
func (r *Raft) Votes() (received int, votedFor base.NodeID) { return len(r.votes), r.votedFor }

// Match returns the leader's match index for a peer.
func (r *Raft) Match(peer base.NodeID) uint64 {
	if p := r.progressOf(peer); p != nil {
		return p.match
	}
	return 0
}

// Next returns the leader's next index for a peer.
func (r *Raft) Next(peer base.NodeID) uint64 {
	if p := r.progressOf(peer); p != nil {
		return p.sent + 1
	}
	return 0
}

// GetsHeartbeats reports whether the replica is a follower whose leader's heartbeats reach it.
func (r *Raft) GetsHeartbeats() bool { return r.role == Follower && r.hasLiveLeader() }

// HeartbeatInterval returns the time between heartbeats for an election timeout.
func HeartbeatInterval(electionTimeout base.Time) base.Time {
	return (electionTimeout + ticksPerElection - 1) / ticksPerElection
}

// Arguments formats the arguments or results of an RPC. An entry is identified as index/term.
func Arguments(m Message) string {
	switch m := m.(type) {
	case *AppendEntries:
		prev, n := m.PrevLog, uint64(len(m.Entries))
		switch n {
		case 0:
			return fmt.Sprintf("prev %d/%d, commit %d", prev.Index, prev.Term, m.LeaderCommit)
		case 1:
			return fmt.Sprintf("prev %d/%d, entry #%d", prev.Index, prev.Term, prev.Index+1)
		}
		return fmt.Sprintf("prev %d/%d, entries #%d–#%d", prev.Index, prev.Term, prev.Index+1,
			prev.Index+n)
	case *AppendEntriesReply:
		switch {
		case m.Uninitialized:
			return "rejected: needs a snapshot"
		case m.Reject:
			return fmt.Sprintf("rejected: no match at #%d", m.RejectedIndex)
		case m.Index == 0: // the reply to a stale leader
			return fmt.Sprintf("term %d", m.Term)
		}
		return fmt.Sprintf("ok, match %d", m.Index)
	case *InstallSnapshot:
		return fmt.Sprintf("up to %d/%d", m.Snapshot.Index, m.Snapshot.Term)
	case *RequestVote:
		return fmt.Sprintf("term %d, last %d/%d", m.Term, m.LastLog.Index, m.LastLog.Term)
	case *RequestVoteReply:
		return choose(m.Granted, "yes", "no: "+m.Reason)
	}
	return fmt.Sprintf("term %d", m.Env().Term)
}
