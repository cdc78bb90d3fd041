package rafttable

import (
	"fmt"
	"strings"

	"conclave/engine/view"
	"conclave/util/text/phrase"
)

// This file compares a table with Table.Before.

// previous returns the replica on a node in Before, or nil.
func (t *Table) previous(node string) *view.RaftReplica {
	for i := 0; t.Before != nil && i < len(t.Before.Replicas); i++ {
		if r := &t.Before.Replicas[i]; r.Node == node {
			return r
		}
	}
	return nil
}

func (t *Table) hasChanged(r *view.RaftReplica) bool {
	old := t.previous(r.Node)
	if old == nil {
		return t.Before != nil
	}
	electionChanged := old.Role != r.Role || old.Term != r.Term || old.Votes != r.Votes
	logChanged := old.Commit != r.Commit || old.LastIndex() != r.LastIndex()
	return electionChanged || logChanged || conflictIndex(old, r) != 0
}

// conflictIndex returns the first index at which two logs have different terms, or 0.
func conflictIndex(a, b *view.RaftReplica) uint64 {
	for i := a.FirstIndex; i <= a.LastIndex(); i++ {
		if e, ok := entryAt(b, i); ok && e.Term != a.Log[i-a.FirstIndex].Term {
			return i
		}
	}
	return 0
}

// overwritten returns the first entry that was replaced since Before, and the nodes on which it was.
func (t *Table) overwritten() (entry view.EntryID, nodes []string) {
	for i := range t.Replicas {
		r := &t.Replicas[i]
		old := t.previous(r.Node)
		if old == nil {
			continue
		}
		if at := conflictIndex(old, r); at != 0 {
			id := view.EntryID{Index: at, Term: old.Log[at-old.FirstIndex].Term}
			if nodes == nil || entry == id {
				entry, nodes = id, append(nodes, r.Node)
			}
		}
	}
	return entry, nodes
}

// DescribeChanges returns sentences on how the logs differ from Before, for a screen reader. Replicas whose logs
// have changed alike share a sentence.
func (t *Table) DescribeChanges() (sentences []string) {
	var changes []string
	nodes := map[string][]string{} // by change
	for i := range t.Replicas {
		r := &t.Replicas[i]
		change := describeChange(t.previous(r.Node), r)
		if change == "" {
			continue
		}
		if nodes[change] == nil {
			changes = append(changes, change)
		}
		nodes[change] = append(nodes[change], r.Node)
	}
	for _, change := range changes {
		sentences = append(sentences, "On "+phrase.And(nodes[change])+", "+change+".")
	}
	return sentences
}

// describeChange says how a replica's log differs from its old one, which may be nil. It returns "" if it does not.
func describeChange(old, r *view.RaftReplica) string {
	if old == nil || r.LastIndex() == 0 {
		return ""
	}
	var clauses []string
	conflict := conflictIndex(old, r)
	if conflict != 0 {
		clauses = append(clauses, fmt.Sprintf("the entry at index %d, term %d is overwritten", conflict,
			old.Log[conflict-old.FirstIndex].Term))
	}
	if conflict != 0 || old.LastIndex() != r.LastIndex() {
		clauses = append(clauses, fmt.Sprintf("the log now ends at index %d, term %d", r.LastIndex(), r.Log[len(r.Log)-1].Term))
	}
	if r.Commit > old.Commit {
		clauses = append(clauses, fmt.Sprintf("the commit index is now %d", r.Commit))
	}
	return strings.Join(clauses, "; ")
}
