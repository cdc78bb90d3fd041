package keyspread

import (
	"fmt"
	"slices"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// defaultNodes is the size of a cluster unless a flag or a statement chooses another.
const defaultNodes = 3

// Advice is the statement that spreads the keys of a script over several nodes.
type Advice struct {
	Cluster lang.Cluster
	// Replaces is the script's CLUSTER statement that Cluster extends. If it is zero, Cluster is a new first line.
	Replaces Line
	// Commit is the main commit of the script: the first at which a fault was armed, or else the last.
	Commit Commit
}

// Advise returns the advice for the script so far, if it needs one. armed has the faults that are still armed,
// and startNodes is the number of nodes of a CLUSTER statement that names none.
func (t *Tracker) Advise(armed Faults, startNodes int) (_ Advice, exists bool) {
	if len(t.commits) == 0 {
		return Advice{}, false
	}
	main := t.mainCommit()
	groups := [][]string{main.Keys}
	faults := Faults{names: main.cluster.stmt.Names}
	for _, c := range t.commits {
		if c.cluster.line == main.cluster.line {
			groups = append(groups, c.Keys)
			faults.add(c.Faults)
		}
	}
	if t.cluster.line == main.cluster.line {
		faults.add(armed)
	}
	st := main.cluster.stmt
	st.Split = splitKeys(groups, main.NumNodes, faults)
	if st.Names != "" && main.NumNodes != st.Names.Len() { // NODES cannot name only some
		return Advice{}, false
	}
	if main.NumNodes != defaultNodes || main.NumNodes != startNodes {
		st.HasNodes = true
		st.Nodes = lang.N(int64(main.NumNodes))
	}
	return Advice{Cluster: st, Replaces: main.cluster.line, Commit: main}, st.Split != nil
}

func (t *Tracker) mainCommit() Commit {
	for _, c := range t.commits {
		if len(c.Faults.Participants) > 0 || len(c.Faults.Coordinators) > 0 {
			return c
		}
	}
	return t.commits[len(t.commits)-1]
}

func (f *Faults) add(more Faults) {
	f.Participants = appendNew(f.Participants, more.Participants...)
	f.Coordinators = appendNew(f.Coordinators, more.Coordinators...)
}

// appendNew appends those of the items that list does not have.
func appendNew(list []string, items ...string) []string {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// Cause says where the keys are, as in "alice and bob are both on n1".
func (a Advice) Cause() string {
	const maxKeyWidth = 20
	name := func(key string) string { return phrase.Cut(lang.Quote(key), maxKeyWidth) }
	keys, node := a.Commit.Keys, a.Commit.Node
	if len(keys) == 2 {
		return fmt.Sprintf("%s and %s are both on %s", name(keys[0]), name(keys[1]), node)
	}
	return fmt.Sprintf("all %d keys from %s to %s are on %s", len(keys), name(keys[0]), name(keys[len(keys)-1]), node)
}

// Edit says how to change the script. It ends with the statement, so that no punctuation is copied with that.
func (a Advice) Edit() string {
	statement := lang.Canonical(a.Cluster)
	switch {
	case a.Replaces.Number == 0:
		return "begin the script with " + statement
	case a.Replaces.File == "-":
		return fmt.Sprintf("in line %d, write %s", a.Replaces.Number, statement)
	}
	return fmt.Sprintf("in line %d of %s, write %s", a.Replaces.Number, a.Replaces.File, statement)
}
