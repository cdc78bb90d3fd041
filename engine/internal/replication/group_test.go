package replication_test

import (
	"errors"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/wal"
)

// groupWithTerms returns a group whose committed entries have these terms, from index 1 on.
func groupWithTerms(terms ...uint64) *replication.Group {
	g := replication.NewGroup(1, []base.NodeID{1, 2, 3}, 1, terms[0])
	for i, term := range terms[1:] {
		g.RecordCommit(&wal.RaftEntry{Index: uint64(i + 2), Term: term}, 1, 0)
	}
	return g
}

// An index and a term identify an entry, and the terms in a log never decrease (Raft §5.3).
func TestGroupKnowsWhichEntriesCommit(t *testing.T) {
	g := groupWithTerms(1, 1, 3, 3, 4)
	for _, c := range []struct {
		rule                   string
		index, term            uint64
		isCommitted, canCommit bool
	}{
		{"the last entry of a term is committed", 2, 1, true, false},
		{"the first entry of a term is committed", 3, 3, true, false},
		{"the entry at the commit index is committed", 5, 4, true, false},
		{"an overwritten entry is lost", 3, 1, false, false},
		{"no entry replaces a committed one", 5, 5, false, false},
		{"an older term cannot follow the commit index", 6, 3, false, false},
		{"the same term can follow the commit index", 6, 4, false, true},
		{"a newer term can follow the commit index", 6, 5, false, true},
	} {
		e := &wal.RaftEntry{Index: c.index, Term: c.term}
		if g.IsCommitted(e) != c.isCommitted || g.CanCommit(e) != c.canCommit {
			t.Errorf("%s: IsCommitted is %t, and CanCommit is %t", c.rule, g.IsCommitted(e), g.CanCommit(e))
		}
	}
}

// No two replicas may apply different entries at one index (Raft §5.4.3).
func TestGroupDetectsDivergence(t *testing.T) {
	for _, c := range []struct {
		rule              string
		index, term       uint64
		isFirst, diverges bool
	}{
		{"a new index is a first commit", 4, 2, true, false},
		{"the last entry is committed only once", 3, 2, false, false},
		{"a replica may lag", 2, 1, false, false},
		{"an older term at a committed index diverges", 3, 1, false, true},
		{"a newer term at a committed index diverges", 2, 2, false, true},
	} {
		g := groupWithTerms(1, 1, 2)
		isFirst := g.RecordCommit(&wal.RaftEntry{Index: c.index, Term: c.term}, 2, 0)
		if isFirst != c.isFirst || (g.Violations != nil) != c.diverges {
			t.Errorf("%s: first %t, violations %v", c.rule, isFirst, g.Violations)
		}
	}
}

// After a restart, the replicas are restored in any order, and then apply earlier entries.
func TestRestoredGroupAdoptsMostAdvancedReplica(t *testing.T) {
	g := groupWithTerms(1)
	for i, id := range []raft.EntryID{{Term: 2, Index: 3}, {Term: 5, Index: 8}, {Term: 2, Index: 4}} {
		r := replication.New(1, 1).Raft
		members := wal.Members{Voters: []base.NodeID{base.NodeID(i + 1)}}
		if err := r.Replay(&wal.Snapshot{Term: id.Term, Index: id.Index, Members: members}); err != nil {
			t.Fatal(err)
		}
		g.Restore(r)
	}
	if g.CommitIndex != 8 || g.Term() != 5 || !g.Members.IsVoter(2) {
		t.Errorf("the group is %+v, want that of the second replica", g)
	}
	terms := []uint64{1, 2, 2, 2, 4, 5, 5, 5}
	for i, term := range terms {
		g.RecordCommit(&wal.RaftEntry{Index: uint64(i + 1), Term: term}, 1, 0)
	}
	for i, term := range terms {
		if !g.IsCommitted(&wal.RaftEntry{Index: uint64(i + 1), Term: term}) || g.Violations != nil {
			t.Errorf("entry %d is not committed in term %d. %v", i+1, term, g.Violations)
		}
	}
}

// A newer leader replaces committed entries, and an older one cannot add to them (rule Z3).
func TestGroupFollowsNewestLeader(t *testing.T) {
	g := groupWithTerms(1, 1, 1)
	winner := replication.New(1, 3).Raft
	if err := winner.Replay(&wal.Term{Term: 2}); err != nil {
		t.Fatal(err)
	}
	g.RecordLeader(winner)
	isFirst := g.RecordCommit(&wal.RaftEntry{Index: 2, Term: 2}, 3, 2)
	if !isFirst || g.CommitIndex != 2 || g.Term() != 2 {
		t.Errorf("the group has not followed the leader of term 2: %+v", g)
	}
	if g.RecordCommit(&wal.RaftEntry{Index: 4, Term: 1}, 1, 1) || g.CommitIndex != 2 {
		t.Errorf("the group has followed the leader of term 1: %+v", g)
	}
	if v := g.Violations; len(v) != 2 || v[1].Index != 2 || v[1].Terms != [2]uint64{1, 2} {
		t.Errorf("violations: %+v", g.Violations)
	}
}

// A leader has the entries that were committed in earlier terms (Raft §5.4.3). Delayed votes can also elect a
// leader of an old term, and that one need not have them.
func TestGroupChecksLeaderCompleteness(t *testing.T) {
	for _, c := range []struct {
		rule     string
		term     uint64
		last     raft.EntryID
		violates bool
	}{
		{"a later leader has every entry", 6, raft.EntryID{Term: 5, Index: 3}, false},
		{"a later leader lacks an entry", 6, raft.EntryID{Term: 1, Index: 2}, true},
		{"an earlier leader lacks an entry", 4, raft.EntryID{Term: 1, Index: 2}, false},
	} {
		g := groupWithTerms(1, 1, 5)
		leader := replication.New(1, 2).Raft
		snapshot := &wal.Snapshot{Term: c.last.Term, Index: c.last.Index}
		if err := errors.Join(leader.Replay(snapshot), leader.Replay(&wal.Term{Term: c.term})); err != nil {
			t.Fatal(err)
		}
		g.RecordLeader(leader)
		if (g.Violations != nil) != c.violates {
			t.Errorf("%s: violations %v", c.rule, g.Violations)
		}
	}
}
