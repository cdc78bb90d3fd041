package clienterr

import (
	"fmt"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// ParticipantCache converts votes into the participant list of a commit result. It caches lists of
// a few participants that all had writes and voted yes, because nearly every commit repeats an
// earlier list. Writing a new list to uncached memory is the most expensive part of a reply, about
// 3% of a transfer.
type ParticipantCache struct {
	version int // of the directory; a split or leader change invalidates the lists
	lists   [64]struct {
		ranges [maxCachedRanges]base.RangeID // 0 after the last
		list   []view.Participant
	}
}

// maxCachedRanges is the length of the longest list that is cached.
const maxCachedRanges = 4

// ForVotes returns the participant list for votes. The list may be shared and must not be modified.
func (p *ParticipantCache) ForVotes(votes []txn.Vote, w *node.World) []view.Participant {
	d := w.Shared.Directory
	if len(votes) == 0 || len(votes) > maxCachedRanges {
		return buildParticipants(votes, w)
	}
	var ids [maxCachedRanges]base.RangeID
	hash := uint(0)
	for i := range votes {
		if votes[i].Value != txn.VoteYes || votes[i].ReadOnly {
			return buildParticipants(votes, w)
		}
		ids[i] = votes[i].Range
		hash = 7*hash + uint(votes[i].Range)
	}
	// Every split takes an ID, so this sum grows with every change of the directory.
	if version := int(d.NextID()) + d.LeaderChanges; p.version != version {
		*p = ParticipantCache{version: version}
	}
	// The cache is direct-mapped by a hash of the range IDs; a collision replaces the entry.
	cached := &p.lists[hash%uint(len(p.lists))]
	if cached.ranges != ids {
		cached.ranges = ids
		cached.list = buildParticipants(votes, w)
	}
	return cached.list
}

func buildParticipants(votes []txn.Vote, w *node.World) []view.Participant {
	d, names := w.Shared.Directory, w.Shared.Names
	if len(votes) == 0 {
		return nil
	}
	list := make([]view.Participant, len(votes))
	for i, v := range votes {
		list[i] = view.Participant{
			Node: d.NodeOf(v.Range).Name(names), Vote: v.Value.String(), Replica: d.Name(v.Range, names),
			Range: v.Range.String(), ReadOnly: v.ReadOnly,
		}
	}
	return list
}

// NotePartialCommit extends the error of a failed commit with the nodes that committed their writes
// anyway. That happens only without an atomic commit protocol.
func NotePartialCommit(r *view.Result) {
	committed := r.Commit.WrittenOn()
	e, ok := r.Err.(*view.Error)
	if !ok || len(committed) == 0 {
		return
	}
	if e.Kind == ErrRolledBack { // that kind would mean that nothing has changed
		e.Kind = view.ErrTxnAborted
		e.Message = fmt.Sprintf("%v was stopped during its COMMIT.", base.TxnID(e.Txn))
	}
	e.Appendf(" But %s committed, and that cannot be undone.", strings.Join(committed, ", "))
}
