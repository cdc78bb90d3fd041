package raft

import (
	"fmt"

	"conclave/engine/internal/base"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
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

// RequestOf returns the arguments of a message that names an entry, and the zero value for any
// other message.
func RequestOf(m Message) view.RaftRequest {
	switch m := m.(type) {
	case *AppendEntries:
		return view.RaftRequest{
			Kind:       view.MsgAppendEntries,
			Entry:      view.EntryID{Index: m.PrevLog.Index, Term: m.PrevLog.Term},
			NumEntries: uint64(len(m.Entries)), LeaderCommit: m.LeaderCommit,
		}
	case *InstallSnapshot:
		return view.RaftRequest{
			Kind:  view.MsgInstallSnapshot,
			Entry: view.EntryID{Index: m.Snapshot.Index, Term: m.Snapshot.Term},
		}
	case *RequestVote:
		return view.RaftRequest{
			Kind: view.MsgRequestVote, Term: m.Term,
			Entry: view.EntryID{Index: m.LastLog.Index, Term: m.LastLog.Term},
		}
	}
	return view.RaftRequest{}
}

// Arguments formats the arguments or results of an RPC. An entry is identified as index/term.
func Arguments(m Message) string {
	if request := RequestOf(m); request.Kind != "" {
		return request.Describe(fmt.Sprintf("%d/%d", request.Entry.Index, request.Entry.Term))
	}
	switch m := m.(type) {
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
	case *RequestVoteReply:
		return choose(m.Granted, "yes", "no: "+m.Reason)
	}
	return fmt.Sprintf("term %d", m.Env().Term)
}
