package view

import "fmt"

// RaftRequest has the arguments of a Raft message that names an entry of its sender's log.
type RaftRequest struct {
	// Kind is MsgAppendEntries (also in a heartbeat), MsgRequestVote (also in a PreVote) or
	// MsgInstallSnapshot. It is "" in the zero value, which stands for any other message.
	Kind string
	// Entry precedes the entries of an AppendEntries. It is the last entry of a candidate or of a
	// snapshot.
	Entry EntryID

	// NumEntries and LeaderCommit are set for an AppendEntries.
	NumEntries, LeaderCommit uint64
	// Term is set for a RequestVote.
	Term uint64
}

// Describe formats the arguments, with entryName for r.Entry: "prev 3/2, entry #4" for "3/2".
func (r RaftRequest) Describe(entryName string) string {
	switch {
	case r.Kind == MsgRequestVote:
		return fmt.Sprintf("term %d, last %s", r.Term, entryName)
	case r.Kind == MsgInstallSnapshot:
		return "up to " + entryName
	case r.NumEntries == 0:
		return fmt.Sprintf("prev %s, commit %d", entryName, r.LeaderCommit)
	case r.NumEntries == 1:
		return fmt.Sprintf("prev %s, entry #%d", entryName, r.Entry.Index+1)
	}
	first, last := r.Entry.Index+1, r.Entry.Index+r.NumEntries
	return fmt.Sprintf("prev %s, entries #%d–#%d", entryName, first, last)
}
