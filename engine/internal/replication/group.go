package replication

import (
	"cmp"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/wal"
)

// Group is the global view of the replicas of one range. Like the range directory it never fails,
// and it learns only of committed entries.
type Group struct {
	Range       base.RangeID
	Members     wal.Members
	CommitIndex uint64 // the highest index that any replica has committed
	// DivergedNodes has the nodes that have applied another entry than the first one committed at its
	// index. That takes a WAL that loses synced records (rule W2), a missing rule, or a bug.
	DivergedNodes []base.NodeID
	// IsStaged is set once LOGS has replaced the logs.
	IsStaged bool
	properties

	bootstrap bootstrapConfig
	terms     []raft.EntryID // the first committed entry of each term that has one
	// restoredIndex is the commit index that Restore found. The terms of earlier entries are
	// unknown until a replica applies them.
	restoredIndex uint64
}

// bootstrapConfig is the initial configuration of a group.
type bootstrapConfig struct {
	voters []base.NodeID
	leader base.NodeID
	term   uint64
}

// NewGroup returns a group whose first entry is committed.
func NewGroup(id base.RangeID, voters []base.NodeID, leader base.NodeID, term uint64) *Group {
	g := &Group{
		Range: id, Members: wal.Members{Voters: voters}, CommitIndex: 1,
		bootstrap: bootstrapConfig{voters, leader, term}, terms: []raft.EntryID{{Term: term, Index: 1}},
	}
	g.leaders = []leadership{{leader, term}}
	g.committers = []committer{{leader, 1}}
	return g
}

// Stage forgets all elections and commits, because LOGS has replaced the logs.
func (g *Group) Stage() {
	g.forgetAfter(1)
	g.properties = properties{committers: g.committers}
	g.DivergedNodes = nil
	g.IsStaged = true
}

// FirstConfig returns the arguments of NewGroup.
func (g *Group) FirstConfig() (voters []base.NodeID, leader base.NodeID, term uint64) {
	return g.bootstrap.voters, g.bootstrap.leader, g.bootstrap.term
}

// Restore rebuilds a new Group after a restart of the whole cluster. It is called with each
// recovered replica, before any has taken a step, and adopts the state of the most advanced one.
func (g *Group) Restore(r *raft.Raft) {
	if last, members := r.Committed(); !r.IsUninitialized() {
		g.learnTerm(last)
		if last.Index > g.CommitIndex {
			g.CommitIndex, g.restoredIndex, g.Members = last.Index, last.Index, members
			g.committers = []committer{{r.Node, 1}}
		}
	}
}

// learnTerm records the term of a committed entry, which may precede known ones.
func (g *Group) learnTerm(id raft.EntryID) {
	byTerm := func(e raft.EntryID, term uint64) int { return cmp.Compare(e.Term, term) }
	if i, found := slices.BinarySearchFunc(g.terms, id.Term, byTerm); found {
		g.terms[i].Index = min(g.terms[i].Index, id.Index)
	} else {
		g.terms = slices.Insert(g.terms, i, id)
	}
}

// Term returns the term of the last committed entry.
func (g *Group) Term() uint64 { return g.terms[len(g.terms)-1].Term }

// RecordCommit records that the replica on the given node has committed e, and reports whether it
// is the first to do so. leaderTerm is the replica's term if it is a leader, and otherwise 0.
//
// The Group follows the newest leader. If that leader replaces committed entries, the Group forgets
// them, and ignores what an older leader adds to them (rule Z3).
func (g *Group) RecordCommit(e *wal.RaftEntry, node base.NodeID, leaderTerm uint64) (first bool) {
	// Replicas that have lost their TERM records can elect the newest leader in an old term.
	if leaderTerm < g.commitTerm && g.isLatestLeader(node, leaderTerm) && !g.IsCommitted(e) {
		g.commitTerm = leaderTerm - 1
	}
	if e.Index <= g.CommitIndex {
		if !g.checkApplied(e, node) || leaderTerm <= g.commitTerm {
			return false
		}
		g.replacement = raft.EntryID{Term: e.Term, Index: e.Index}
		g.forgetAfter(e.Index - 1)
	} else if leaderTerm != 0 && leaderTerm < g.commitTerm {
		return false
	}
	g.commitTerm = max(g.commitTerm, leaderTerm, e.Term)
	if g.committers[len(g.committers)-1].node != node {
		g.committers = append(g.committers, committer{node, e.Index})
	}
	g.CommitIndex = e.Index
	if e.Term != g.Term() {
		g.terms = append(g.terms, raft.EntryID{Term: e.Term, Index: e.Index})
	}
	if m, ok := e.Record.(*wal.Members); ok {
		g.Members = *m
	}
	return true
}

// Rewind forgets the committed entries that a recovered replica has lost with a torn tail (rule
// W2), if that replica is the only voter. No other replica can restore them, so the replica's next
// entries take their indexes. It reports whether any entry was forgotten.
func (g *Group) Rewind(r *raft.Raft) bool {
	self := []base.NodeID{r.Node}
	isOnlyVoter := slices.Equal(g.Members.Voters, self) && slices.Equal(r.Members().Voters, self)
	last := r.Status().LastIndex
	if !isOnlyVoter || last >= g.CommitIndex {
		return false
	}
	g.Members = *r.Members()
	g.forgetAfter(last)
	// The replica may have lost its latest terms too.
	g.commitTerm = g.Term()
	g.leaders = nil
	return true
}

func (g *Group) forgetAfter(last uint64) {
	g.CommitIndex = last
	g.restoredIndex = min(g.restoredIndex, last)
	g.terms = slices.DeleteFunc(g.terms, func(id raft.EntryID) bool { return id.Index > last })
	g.committers = slices.DeleteFunc(g.committers, func(c committer) bool { return c.from > last })
}

// IsCommitted reports whether e is committed.
func (g *Group) IsCommitted(e *wal.RaftEntry) bool {
	return e.Index <= g.CommitIndex && g.TermAt(e.Index) == e.Term
}

// CanCommit reports whether e is not committed but still can be.
func (g *Group) CanCommit(e *wal.RaftEntry) bool {
	return e.Index > g.CommitIndex && e.Term >= g.Term()
}

// TrimDiscarded removes the entries that a snapshot contains from those that its repair discards.
// The snapshot has the group's committed entries. An entry whose committed term is not known,
// because it precedes a restart of the whole cluster, counts as contained.
func (g *Group) TrimDiscarded(repair *base.Repair, s *wal.Snapshot) {
	isContained := func(index, term uint64) bool {
		if index >= s.Index {
			return index == s.Index && term == s.Term
		}
		isKnown := g.restoredIndex <= index && index <= g.CommitIndex
		return !isKnown || term == g.TermAt(index)
	}
	// By Log Matching, the contained entries are a prefix.
	for i, term := range slices.Backward(repair.DiscardedTerms) {
		if index := repair.FirstDiscarded + uint64(i); isContained(index, term) {
			repair.FirstDiscarded = index + 1
			repair.DiscardedTerms = repair.DiscardedTerms[i+1:]
			return
		}
	}
}

// TermAt returns the term of the committed entry at index.
func (g *Group) TermAt(index uint64) uint64 {
	i := len(g.terms) - 1
	for i > 0 && g.terms[i].Index > index {
		i--
	}
	return g.terms[i].Term
}
