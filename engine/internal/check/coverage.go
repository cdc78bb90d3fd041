package check

import (
	"slices"

	"conclave/engine/tooling"
)

// CoverageOf returns what Anomalies cannot see in a history.
func CoverageOf(h *History) tooling.Coverage {
	coverage := tooling.Coverage{HasUncheckedTxns: h.Partial}
	if h.Partial && len(h.Txns) > 0 {
		coverage.FirstTxn = h.Txns[0].ID
	}
	if slices.ContainsFunc(h.State, func(r Range) bool { return r.Down }) {
		checker := checkerFor(h)
		coverage.UnknownWrites = checker.UnknownWrites()
		coverage.UnexaminedNodes = checker.UnexaminedNodes()
	}
	return coverage
}

// UnknownWrites returns the writes that the check of atomicity counts neither as installed nor as
// missing: their range is down, and no outcome says what it will hold after its recovery.
func (c *Checker) UnknownWrites() (list []tooling.UnknownWrite) {
	c.buildIndex()
	an := &analysis{Checker: c}
	for t := range int32(len(c.txns)) {
		if !c.txns[t].hasUnknownOutcome() {
			continue
		}
		// A presumed abort is not logged. It shows in a live range that has dropped its write.
		if status := an.locateWrites(t); status.installed == nowhere && status.missing != nowhere {
			continue
		}
		for _, w := range c.writesOf(t) {
			key := c.ops[w.op].key
			r := an.rangeOf(c.keys[key])
			if r != nil && r.Down && c.installedVersion(t, key) == nil {
				unknown := tooling.UnknownWrite{Txn: c.txns[t].ID, Key: c.keys[key], Node: r.Node}
				list = append(list, unknown)
			}
		}
	}
	return list
}

// hasUnknownOutcome reports whether the transaction has tried to commit, and neither its client's
// answer nor a logged decision settles all its writes.
func (t *txn) hasUnknownOutcome() bool {
	isUnanswered := t.Answer == Unknown || (t.Answer == Open && t.installed)
	isDecided := t.abortLogged || t.commitLogged
	return isUnanswered && !isDecided
}

// UnexaminedNodes returns the nodes that are down with a range to which a transaction has committed
// a write. The check of durability cannot see whether they still have it.
func (c *Checker) UnexaminedNodes() (nodes []string) {
	c.buildIndex()
	for t := range int32(len(c.txns)) {
		if c.txns[t].Answer != Committed {
			continue
		}
		for _, w := range c.writesOf(t) {
			r := c.rangeOf(c.keys[c.ops[w.op].key])
			if r != nil && r.Down && !slices.Contains(nodes, r.Node) {
				nodes = append(nodes, r.Node)
			}
		}
	}
	slices.Sort(nodes)
	return nodes
}
