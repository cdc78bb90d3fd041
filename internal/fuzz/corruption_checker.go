package fuzz

import (
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// corruptionChecker maps each node to the LSNs in its log that have a flipped bit. A node with a
// corrupt record in the middle of its log must refuse to recover (rule W2 in docs/internals/protocol.md).
// Recovery cannot distinguish a corrupt last record from a torn tail, and a running node does not
// read its log, so any other flip voids the invariants for the rest of the run.
type corruptionChecker map[string][]uint64

// beforeStatement records the flip if st is a CORRUPT.
func (cc corruptionChecker) beforeStatement(sim *simulation, st lang.Stmt) {
	c, is := st.(lang.Corrupt)
	if !is {
		return
	}
	node, lsn := c.Node.String(), uint64(c.LSN.V)
	// A second CORRUPT of the same record flips the bit back.
	if at := slices.Index(cc[node], lsn); at >= 0 {
		cc[node] = slices.Delete(cc[node], at, at+1)
	} else if isDetectable(sim.Cluster(), node, lsn) {
		cc[node] = append(cc[node], lsn)
	} else {
		sim.voided = true
	}
}

// isDetectable reports whether a record is in the middle of the log of a node that is down.
func isDetectable(c *engine.Cluster, node string, lsn uint64) bool {
	return slices.Contains(nodes(c, view.NodeDown), node) &&
		slices.Contains(interiorLSNs(c, node), lsn)
}

// interiorLSNs returns the LSNs of a node's intact log records, except the last.
func interiorLSNs(c *engine.Cluster, node string) []uint64 {
	records, _ := c.Records(node, 0)
	var list []uint64
	for _, r := range records {
		if r.Type != view.RecordDamaged {
			list = append(list, r.LSN)
		}
	}
	return list[:max(0, len(list)-1)]
}

// onResult checks that RECOVER returns CORRUPT exactly when a bit is flipped.
func (cc corruptionChecker) onResult(sim *simulation, r *session.Result) {
	st, is := r.Stmt.(lang.Recover)
	if !is || r.Status == session.Waiting || r.Resumed {
		return
	}
	damaged := false
	for _, node := range nodes(sim.Cluster(), "") {
		isNode := func(id lang.NodeID) bool { return id.String() == node }
		if len(cc[node]) > 0 && (st.All || slices.ContainsFunc(st.Nodes(), isNode)) {
			damaged = true
			if up := slices.Contains(nodes(sim.Cluster(), view.NodeUp), node); up {
				sim.fail("CORRUPT", "%s recovered although LSN %d of its log has a flipped bit (W2)",
					node, cc[node][0])
			}
		}
	}
	if corrupt := r.Error != nil && r.Error.Code == errcode.Corrupt; corrupt && !damaged {
		sim.fail("not CORRUPT", "%s returns CORRUPT although no log is corrupt: %s", r.Statement,
			r.Error.Message)
	}
}
