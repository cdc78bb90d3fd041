package raft_test

import (
	"bytes"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/raft/rafttest"
	"conclave/engine/internal/wal"
)

// replayed returns a follower that has replayed some records, and then a snapshot at 5/3.
func replayed(t *testing.T, records ...wal.Record) *raft.Raft {
	t.Helper()
	r := rafttest.New(3, 3).Node(2).Raft
	for _, rec := range append(records, &wal.Snapshot{Term: 3, Index: 5, Members: testMembers}) {
		if err := r.Replay(rec); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

func TestReplayRejectsGapsAndCommittedEntries(t *testing.T) {
	for index := range uint64(8) {
		err := replayed(t).Replay(&wal.RaftEntry{Term: 3, Index: index, Record: &wal.NoOp{}})
		if (err == nil) != (index == 6) {
			t.Errorf("D2: entry %d after a snapshot at 5: error %v", index, err)
		}
	}
}

func TestHasEntryAroundSnapshot(t *testing.T) {
	for id, want := range map[raft.EntryID]bool{
		{Term: 2, Index: 4}: true, {Term: 3, Index: 5}: true,
		{Term: 2, Index: 5}: false, {Term: 3, Index: 6}: false,
	} {
		if replayed(t).HasEntry(id) != want {
			t.Errorf("HasEntry(%+v) is not %t", id, want)
		}
	}
}

func TestSnapshotClearsOnlyVoteOfEarlierTerm(t *testing.T) {
	for term := uint64(2); term <= 4; term++ {
		voted := replayed(t, &wal.Term{Term: term, Vote: 1}).AppendDurable(nil)
		notVoted := replayed(t, &wal.Term{Term: max(term, 3)}).AppendDurable(nil)
		if isCleared := bytes.Equal(voted, notVoted); isCleared != (term < 3) {
			t.Errorf("Q1: a snapshot of term 3 clears the vote of term %d: %t", term, isCleared)
		}
	}
}

func TestOnlyVotersElect(t *testing.T) {
	for _, from := range []base.NodeID{3, 4} {
		g := ruleGroup{rafttest.New(4, 3)}
		g.Node(2).Campaign()
		g.sync(2)
		g.deliver(2, 3)
		g.sync(3)
		g.InFlight[len(g.InFlight)-1].Env().From = from
		g.deliver(from, 2)
		if got := g.Node(2).IsLeader(); got != (from == 3) {
			t.Errorf("Q1: the vote of %v elects: %t", from, got)
		}
	}
}
