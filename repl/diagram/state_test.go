package diagram_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/repl/diagram"
	"conclave/util/testutil/testsize"
)

// TestDiagramAgreesWithTheNodes crashes each node at each point that a commit reaches, under every protocol.
func TestDiagramAgreesWithTheNodes(t *testing.T) {
	configs := []engine.Options{{Replicas: 3}}
	for _, p := range []engine.Protocol{
		engine.TwoPhase, engine.BasicTwoPhase, engine.ThreePhase, engine.Percolator, engine.NoProtocol,
	} {
		configs = append(configs, engine.Options{Settings: engine.Settings{Protocol: p}})
	}
	cases := 0
	for _, o := range configs {
		for _, coordinator := range []string{"n1", "n2", "n3"} {
			seen := map[[2]string]int{}
			for _, v := range crashedCommit(t, o, coordinator, nil).Trace(0) {
				if v.EventKind() != engine.TracePoint {
					continue
				}
				seen[[2]string{v.Node, v.Event}]++
				nth := seen[[2]string{v.Node, v.Event}]
				if cases++; cases%testsize.Pick(5, 1) != 0 {
					continue
				}
				where := fmt.Sprintf("%v, %d replicas, BEGIN ON %s, KILL %s AT %s %d",
					o.Settings.Protocol, o.Replicas, coordinator, v.Node, v.Event, nth)
				tc := crashedCommit(t, o, coordinator, func(tc *testCluster) { tc.must(tc.KillAt(v.Node, v.Event, nth)) })
				tc.checkDoubts(where)
				tc.Recover(v.Node)
				tc.checkDoubts(where + ", RECOVER")
				tc.Advance(2 * time.Second)
				tc.checkDoubts(where + ", RECOVER, ADVANCE")
				tc.checkOutcome(where, o.Settings.Protocol != engine.NoProtocol)
			}
		}
	}
}

// crashedCommit returns a cluster in which T1 has tried to commit bob and zoe. arm, if not nil, precedes COMMIT.
func crashedCommit(t *testing.T, o engine.Options, coordinator string, arm func(*testCluster)) *testCluster {
	o.Trace = 1 << 11
	tc := newTestCluster(t, o)
	x := tc.begin(engine.TxnOptions{Node: coordinator})
	tc.put(x, "bob", "zoe")
	if arm != nil {
		arm(tc)
	}
	tc.commit(x)
	return tc
}

// checkDoubts compares the end of each lifeline with its node.
func (tc *testCluster) checkDoubts(where string) {
	tc.t.Helper()
	d := tc.draw(1)
	for _, n := range tc.NodeViews() {
		i := slices.IndexFunc(d.Columns, func(c diagram.Column) bool { return c.Name == n.Node })
		if isDrawn := i >= 0 && d.Rows[len(d.Rows)-1].Lives[i] == diagram.InDoubt; isDrawn != (n.InDoubt > 0) {
			tc.t.Errorf("%s: %s has %d in doubt\n%s", where, n.Node, n.InDoubt, d.Text(100))
		}
	}
}

// checkOutcome compares the diagram with the values that a reader then finds.
func (tc *testCluster) checkOutcome(where string, hasProtocol bool) {
	tc.t.Helper()
	text := tc.draw(1).Text(200)
	tc.Advance(2 * time.Second) // until Percolator's locks have expired
	written := 0
	reader := tc.begin(engine.TxnOptions{})
	for _, key := range []string{"bob", "zoe"} {
		_, found, err := reader.Get(key)
		if tc.must(err); found {
			written++
		}
	}
	hasRightPoint := strings.Contains(text, "commit point") == (hasProtocol && written == 2)
	hasRightNote := strings.Contains(text, "partial commit") == (written == 1)
	hasWrongAbort := written == 2 && strings.Contains(text, "abort")
	if !hasRightPoint || !hasRightNote || hasWrongAbort {
		tc.t.Errorf("%s: %d of 2 keys are written\n%s", where, written, text)
	}
}
