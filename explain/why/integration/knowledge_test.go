package integration

import (
	"strings"
	"testing"

	"conclave/explain/txntrace"
)

func TestWhatSingleNodesKnow(t *testing.T) {
	const writes = "BEGIN ON n1; MSET joe 1 zoe 1; "
	isUninformed := func(m *txntrace.Txn, node string) bool {
		return node == m.Coordinator.Node && m.IsCoordinatorUninformed()
	}
	hasUnapplied := func(m *txntrace.Txn, node string) bool { return m.UnappliedEntry(node) != nil }
	cannotRestart := func(m *txntrace.Txn, node string) bool {
		lsn, preventsRestart := m.LogDamage(node)
		return lsn == 1 && preventsRestart
	}
	tests := []struct {
		rule, script string
		holds        func(m *txntrace.Txn, node string) bool
		nodes        string // of which it holds
	}{
		{"a coordinator that decides alone knows the outcome", writes + "KILL n1 AT votes.in; COMMIT; RECOVER n1", isUninformed, ""},
		{"the sites of three-phase commit decide without their coordinator",
			"SET protocol three-phase; " + writes + "KILL n1 AT votes.in; COMMIT; ADVANCE 2s; RECOVER n1", isUninformed, "n1"},
		{"a crash forgets the primary's reply",
			"SET protocol percolator; " + writes + "KILL n1 AT decision.logged; COMMIT; RECOVER n1", isUninformed, "n1"},
		{"a primary on the coordinator's node informs it",
			"SET protocol percolator; KILL n1 AT decision.logged; MSET bob 1 zoe 1; RECOVER n1", isUninformed, ""},
		{"a heuristic decision does not inform the coordinator", "SET protocol percolator; BEGIN ON n3; MSET bob 1 zoe 1; " +
			"KILL n3 AT votes.in; COMMIT; KILL n1; RECOVER n3; RESOLVE T1 ABORT ON n3", isUninformed, "n3"},
		{"without a protocol, one reply is not enough", "SET protocol none; " + writes + "DROP n3 n1 99; COMMIT", isUninformed, "n1"},
		{"without a protocol, all replies are enough", "SET protocol none; " + writes + "DROP n3 n1; COMMIT; ADVANCE 5s", isUninformed, ""},
		{"only a crash after the latest request loses a reader",
			"BEGIN ON n1; GET joe; GET zoe; KILL n2 n3; RECOVER ALL; GET joe", (*txntrace.Txn).IsLostOn, "n3"},
		{"a later request does not restore a lost lock",
			"BEGIN ON n1; LOCK joe; LOCK zoe; KILL n2; RECOVER n2; GET kim", (*txntrace.Txn).IsLostOn, "n2"},
		{"an entry without a majority is not applied", "CLUSTER REPLICAS 3; AUTO OFF; PUT bob 1; STEP 2", hasUnapplied, "n1 n2"},
		{"a committed entry is applied", "CLUSTER REPLICAS 3; " + writes + "COMMIT; ADVANCE 1s", hasUnapplied, ""},
		{"only a valid record after the damage prevents a restart",
			writes + "COMMIT; KILL n2 n3; CORRUPT n2 2; CORRUPT n2 1; CORRUPT n3 1", cannotRestart, "n3"},
	}
	for _, tt := range tests {
		r := start(t, tt.script)
		var nodes []string
		for _, node := range r.sessions.Cluster().NodeNames() {
			if tt.holds(r.model(), node) {
				nodes = append(nodes, node)
			}
		}
		if got := strings.Join(nodes, " "); got != tt.nodes {
			r.errorf("%s: got the nodes %q, want %q", tt.rule, got, tt.nodes)
		}
	}
}
