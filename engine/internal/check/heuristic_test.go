package check

import (
	"slices"
	"strings"
	"testing"
)

// In each history T1 has a heuristic commit. The key x is on n1, and y is on n2.
func TestEdgeNamesItsHeuristicCommit(t *testing.T) {
	const (
		missesY   = "b1@1 w1(x) w1(y) c1@2 b2@3 r2(x1) r2(y0) c2"
		seesEarly = "b1@1 w1(x) w1(y) b2@3 r2(x1) r2(y0) c2 c1@4"
		writeSkew = "b1@1 b2@2 r1(x0) r2(y0) w1(y) w2(x) c2@3 c1@4"
	)
	name := func(txn uint64) string { return []string{"", "ann", "bob"}[txn] }
	for _, test := range []struct {
		rule, history string
		resolvedOn    string
		edge, node    string // the one edge with that reason, and the node that it names
	}{
		{"a reader misses a write in its snapshot", missesY, "n1 n2 n3", "bob read y without ann's write", "n2"},
		{"a reader sees a write beyond its snapshot", seesEarly, "n2 n1 n3", "bob read ann's write to x", "n1"},
		{"another node stands in for that of the key", missesY, "n3 n1", "bob read y without ann's write", "n3"},
		{"a concurrent writer passes the intent", "b1@1 b2@2 w1(x) w2(x) c1@3 c2@4", "n1", "bob overwrote ann's write to x", "n1"},
		{"a writer passes the read intent", "T1=serializable " + writeSkew, "n1", "ann read x without bob's write", "n1"},
		{"write skew under SNAPSHOT needs no heuristic decision", writeSkew, "n1", "", ""},
	} {
		h := parseHistory(t, test.history, Snapshot)
		h.State = []Range{{Hi: "y", Node: "n1", Down: true}, {Lo: "y", Node: "n2", Down: true}}
		for node := range strings.FieldsSeq(test.resolvedOn) {
			h.Decisions = append(h.Decisions, heuristicDecision(node, true))
		}
		var got, want []string
		if test.edge != "" {
			want = []string{test.edge + ", because of the heuristic decision to commit ann on " + test.node}
		}
		anomaly := Anomalies(h, Serializable)[0]
		for i, e := range anomaly.Edges {
			if text := e.Explain(name); strings.Contains(text, "heuristic") {
				got = append(got, text)
			}
			if anomaly.Words[i] != e.Explain(txnName) {
				t.Errorf("%s: Words has %q, and the edge says %q", test.rule, anomaly.Words[i], e.Explain(txnName))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", test.rule, got, want)
		}
	}
}

func TestEdgeNamesTheScanThatCoversItsKey(t *testing.T) {
	for span, want := range map[string]string{
		"k,p": "k to p", "k,": "from k on", ",p": "up to p", ",": "all", "k,n": "k through m", ",n": "through m",
	} {
		h := parseHistory(t, "s1[k,m)() s1[ma,p)() s1[a,c)() s1["+span+")() s1[q,t)() r2(x0) w2(m) c2 w1(x) c1", Serializable)
		// The notation cannot express the end of a scan whose last key is m.
		if r := h.Txns[0].Ops[3].Range; r.Hi == "n" {
			r.Hi = "m\x00"
		}
		if got := Anomalies(h, OwnLevel)[0].Words; !slices.Contains(got, "T1 scanned "+want+" without T2's write to m") {
			t.Errorf("the scan of [%s): got %q", span, got)
		}
	}
}
