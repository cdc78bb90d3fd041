package replication

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// A Group sees every election and every commit, so it checks three of the properties in Figure 3 of
// the Raft paper as the cluster runs. An entry is identified by its index and its term.

// Violation is a violation of a property. view.RaftViolation explains the fields.
type Violation struct {
	Property string
	Index    uint64
	Nodes    [2]base.NodeID
	Terms    [2]uint64
}

// properties is the state with which a Group checks the properties.
type properties struct {
	// Violations has the first violation of each property.
	Violations []Violation

	leaders    []leadership // the latest, in the order of their elections
	committers []committer  // by index; never empty
	commitTerm uint64       // the highest term in which an entry is known to have been committed
	// replacement is the latest entry that has taken the place of a committed one, if any has.
	replacement raft.EntryID
}

type leadership struct {
	node base.NodeID
	term uint64
}

// maxLeaders is how many leaders a Group remembers. A range may hold elections for ever.
const maxLeaders = 64

// committer is the node that was the first to commit the entries from an index on.
type committer struct {
	node base.NodeID
	from uint64
}

func (p *properties) committerOf(index uint64) base.NodeID {
	i := len(p.committers) - 1
	for i > 0 && p.committers[i].from > index {
		i--
	}
	return p.committers[i].node
}

func (p *properties) isLatestLeader(node base.NodeID, term uint64) bool {
	return len(p.leaders) > 0 && p.leaders[len(p.leaders)-1] == leadership{node, term}
}

// ElectedTerm returns the highest term that a candidate has won, or 0.
func (p *properties) ElectedTerm() (term uint64) {
	for _, elected := range p.leaders {
		term = max(term, elected.term)
	}
	return term
}

func (p *properties) report(v Violation) {
	isKnown := func(old Violation) bool { return old.Property == v.Property }
	if !slices.ContainsFunc(p.Violations, isKnown) {
		p.Violations = append(p.Violations, v)
	}
}

// RecordLeader checks Election Safety and Leader Completeness for a replica that has just won.
func (g *Group) RecordLeader(r *raft.Raft) {
	elected := leadership{r.Node, r.Status().Term}
	for _, other := range g.leaders {
		if other.term == elected.term && other.node != elected.node {
			g.report(Violation{
				Property: view.ElectionSafety,
				Nodes:    [2]base.NodeID{other.node, elected.node},
				Terms:    [2]uint64{other.term, elected.term},
			})
		}
	}
	g.leaders = append(g.leaders[max(len(g.leaders)+1-maxLeaders, 0):], elected)
	g.checkCompleteness(r)
}

// checkCompleteness checks that a new leader has every committed entry. Delayed votes can elect a
// leader after a later term has committed entries, and that leader need not have those.
func (g *Group) checkCompleteness(r *raft.Raft) {
	has := func(index uint64) bool {
		return r.HasEntry(raft.EntryID{Term: g.TermAt(index), Index: index})
	}
	term := r.Status().Term
	if term <= g.commitTerm || has(g.CommitIndex) {
		return
	}
	missing := g.CommitIndex
	for missing > max(g.restoredIndex, 1) && !has(missing-1) {
		missing--
	}
	g.report(Violation{
		Property: view.LeaderCompleteness,
		Index:    missing,
		Nodes:    [2]base.NodeID{g.committerOf(missing), r.Node},
		Terms:    [2]uint64{g.TermAt(missing), term},
	})
}

// checkApplied checks State Machine Safety for an entry whose index is already committed. It
// reports whether the committed entry is another one.
func (g *Group) checkApplied(e *wal.RaftEntry, node base.NodeID) (conflicts bool) {
	id := raft.EntryID{Term: e.Term, Index: e.Index}
	if e.Index < g.restoredIndex {
		g.learnTerm(id)
	}
	conflicts = !g.IsCommitted(e)
	if (conflicts || id == g.replacement) && !slices.Contains(g.DivergedNodes, node) {
		g.DivergedNodes = append(g.DivergedNodes, node)
	}
	if conflicts {
		g.report(Violation{
			Property: view.StateMachineSafety,
			Index:    e.Index,
			Nodes:    [2]base.NodeID{g.committerOf(e.Index), node},
			Terms:    [2]uint64{g.TermAt(e.Index), e.Term},
		})
	}
	return conflicts
}
