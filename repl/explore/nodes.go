package explore

import (
	"slices"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
)

// The crash of a node that hosts none of the script's keys and coordinates nothing has no effect, so the
// search does not try it. This file finds the other nodes. Unless it knows what a statement needs, it
// assumes that every node is involved.

// involvedNodes returns the nodes that a search with the given number of crashes must be able to crash.
func (p *Program) involvedNodes(c *engine.Cluster, crashes int) []string {
	if c.Replicas() > 1 { // any node may hold a replica
		return c.NodeNames()
	}
	set := nodeSet{all: c.NodeNames(), ranges: c.RangeViews(), isUsed: map[string]bool{}}
	for _, st := range p.setup {
		// A table, a service or a fault of the setup can involve further nodes in a later statement.
		if lang.MayAccessAnyKey(st.Node) || lang.RowOf(st.Node).Does.Has(trait.Faults) {
			return set.all
		}
		// Without one of the rules, a crash can lose what the setup has committed.
		if p.missingRule() != safety.Nothing {
			set.addHosts(st.Node)
		}
	}
	for _, t := range p.threads {
		for i := range t.stmts {
			st := t.stmts[i].Node
			if !lang.RowOf(st).Does.Has(trait.Transactional|trait.Begins|trait.ClosesTxn) || lang.MayAccessAnyKey(st) {
				return set.all
			}
			set.addHosts(st)
		}
		p.addCoordinators(&set, t, crashes)
	}
	return slices.DeleteFunc(c.NodeNames(), func(n string) bool { return !set.isUsed[n] })
}

// nodeSet is a subset of a cluster's nodes.
type nodeSet struct {
	all    []string
	ranges []view.Range
	isUsed map[string]bool
}

// addHosts adds the nodes that host the keys that a statement names.
func (s *nodeSet) addHosts(st lang.Stmt) {
	ops, _ := session.AccessOf(st)
	for _, op := range ops {
		if op.Kind == engine.OpScan {
			s.addFrom(s.all[0], len(s.all))
		} else {
			s.isUsed[view.RangeOf(s.ranges, op.Key).Node] = true
		}
	}
}

// addFrom adds n consecutive nodes, wrapping around.
func (s *nodeSet) addFrom(first string, n int) {
	start := max(slices.Index(s.all, first), 0)
	for i := range min(n, len(s.all)) {
		s.isUsed[s.all[(start+i)%len(s.all)]] = true
	}
}

// addCoordinators adds the nodes that may coordinate a transaction of t while a crash is left. The next
// live node replaces a session's home node that is down, so each further crash involves one more.
func (p *Program) addCoordinators(set *nodeSet, t *thread, crashes int) {
	home := set.all[0]
	followUses := func(stmts []lang.Statement) {
		for _, st := range stmts {
			if use, is := st.Node.(lang.Use); is && use.HasNode && use.Session == t.session {
				home = use.Node.Name(p.names)
			}
		}
	}
	followUses(p.setup)
	isOpen := false
	for i := range t.stmts {
		st := &t.stmts[i]
		followUses(st.before)
		if begin, _ := st.Node.(lang.Begin); begin.HasNode {
			set.isUsed[begin.Node.Name(p.names)] = true
			// If that node has crashed, BEGIN fails, and the next statements autocommit.
			set.addFrom(home, crashes-1)
		} else if !isOpen {
			set.addFrom(home, max(crashes, 1))
		}
		isOpen = lang.BoundaryOf(st.Node).IsOpenAfter(isOpen)
	}
}
