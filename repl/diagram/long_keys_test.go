package diagram_test

import (
	"fmt"
	"testing"

	"conclave/engine"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/util/text/phrase"
)

// The dashboard draws only the latest events of a long transaction, so its diagrams fit no key in advance.
func TestKeysAreFittedOnlyWhenDrawn(t *testing.T) {
	tc := newTestCluster(t, engine.Options{Nodes: 3})
	x := tc.begin(engine.TxnOptions{})
	for i := range 20 {
		key := fmt.Sprintf("tenant:acme-corporation:region:%d:shard:%d:profile:settings:notifications:email", i/4, i%4)
		tc.run(x, engine.Op{Kind: engine.OpGet, Key: key})
	}
	fitted := tc.draw(x.ID())
	whole := diagram.OfChart(sequence.Of(tc.Trace(0), tc.NodeNames(), x.ID(), phrase.Txn))

	numLabels := func(d *diagram.Diagram) (n int) {
		for _, row := range d.Rows {
			for _, item := range row.Items {
				n += len(item.Labels)
			}
		}
		return n
	}
	if numLabels(whole) >= numLabels(fitted) {
		t.Errorf("the diagram has %d wordings before it is drawn, and %d when fitted", numLabels(whole), numLabels(fitted))
	}
	for _, format := range []string{"txt", "svg", "mmd"} {
		got, _ := whole.Render(format)
		if want, _ := fitted.Render(format); got != want {
			t.Errorf("as %s, got:\n%s\nwant:\n%s", format, got, want)
		}
	}
}
