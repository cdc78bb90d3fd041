package check

import (
	"slices"
	"strings"
	"testing"
)

// twoNodeHistory returns a history in which T1 wrote x on n1 and y on n2, at @5.
func twoNodeHistory(outcome Outcome) *History {
	v := func(key string) Item { return Item{Key: key, Value: "1", Version: Version{1, 5}} }
	return &History{
		Txns: []Txn{{ID: 1, Level: Snapshot, Start: 3, Answer: outcome, Commit: 5, Ops: []Op{
			{Kind: Write, Key: "x", Value: "1"}, {Kind: Write, Key: "y", Value: "1"},
		}}},
		Installs: []Install{{"n1", v("x")}, {"n2", v("y")}},
		State: []Range{
			{Hi: "y", Node: "n1", Versions: []Item{v("x")}},
			{Lo: "y", Node: "n2", Versions: []Item{v("y")}},
		},
	}
}

// removeInstalls removes all writes from the given nodes.
func removeInstalls(h *History, nodes ...string) {
	h.Installs = slices.DeleteFunc(h.Installs, func(v Install) bool {
		return slices.Contains(nodes, v.Node)
	})
	for i := range h.State {
		if slices.Contains(nodes, h.State[i].Node) {
			h.State[i].Versions = nil
		}
	}
}

// heuristicDecision returns a heuristic decision on T1.
func heuristicDecision(node string, commit bool) Decision { return Decision{node, 1, commit, true} }

// finalStateCases each modify a correct history.
var finalStateCases = []struct {
	name    string
	outcome Outcome
	change  func(*History)
	found   string
}{
	{"correct", Committed, func(*History) {}, ""},
	{"reported aborted, installed on both", Aborted, func(*History) {},
		"atomicity: T1 -at x-> n1 T1 -told-> aborted"},
	{"reported aborted, installed on neither", Aborted, func(h *History) { removeInstalls(h, "n1", "n2") }, ""},
	{"installed on one", Committed, func(h *History) { removeInstalls(h, "n2") },
		"atomicity: T1 -at x-> n1 T1 -not at y-> n2 T1 -told-> committed"},
	{"installed on one, outcome unknown", Unknown, func(h *History) { removeInstalls(h, "n2") },
		"atomicity: T1 -at x-> n1 T1 -not at y-> n2"},
	{"installed on one, in doubt on the other", Committed, func(h *History) {
		removeInstalls(h, "n2")
		h.State[1].InDoubt = []uint64{1}
	}, ""},
	{"installed on one, the other down", Committed, func(h *History) {
		removeInstalls(h, "n2")
		h.State[1].Down = true
	}, ""},
	{"reported committed, installed on neither", Committed, func(h *History) { removeInstalls(h, "n1", "n2") },
		"durability: T1 -not at x-> n1 T1 -told-> committed"},
	{"outcome unknown, installed on neither", Unknown, func(h *History) {
		removeInstalls(h, "n1", "n2")
		h.Txns[0].Commit = 0
	}, ""},
	{"abort logged, installed on neither", Aborted, func(h *History) {
		removeInstalls(h, "n1", "n2")
		h.Decisions = []Decision{{"n1", 1, false, false}}
	}, ""},
	{"both decisions logged, installed on one", Committed, func(h *History) {
		removeInstalls(h, "n2")
		h.Decisions = []Decision{{"n1", 1, true, false}, {"n2", 1, false, false}}
	}, "atomicity: T1 -at x-> n1 T1 -not at y-> n2 T1 -told-> committed " +
		"T1 -decision commit-> n1 T1 -decision abort-> n2"},
	{"installed, then lost", Committed, func(h *History) { h.State[1].Versions = nil },
		"durability: T1 -lost y-> n2 T1 -told-> committed"},
	{"missing on a node that is down", Committed, func(h *History) {
		h.State[1].Versions, h.State[1].Down = nil, true
	}, ""},
	{"overwritten and collected", Committed, func(h *History) { overwriteY(h, 8) }, ""},
	{"overwritten and collected too early", Committed, func(h *History) { overwriteY(h, 6) },
		"durability: T1 -lost y-> n2 T1 -told-> committed"},
	{"correct heuristic decision", Committed, func(h *History) {
		h.Decisions = []Decision{heuristicDecision("n1", true), {"n3", 1, true, false}}
	}, ""},
	{"heuristic abort, reported committed", Committed, func(h *History) {
		removeInstalls(h, "n2")
		h.Decisions = []Decision{heuristicDecision("n2", false)}
	}, "heuristic: T1 -guess abort-> n2 T1 -at x-> n1 T1 -not at y-> n2 T1 -told-> committed"},
	{"heuristic abort, commit logged", Unknown, func(h *History) {
		removeInstalls(h, "n1", "n2")
		h.State[0].InDoubt = []uint64{1}
		h.Decisions = []Decision{heuristicDecision("n2", false), {"n3", 1, true, false}}
	}, "heuristic: T1 -guess abort-> n2 T1 -decision commit-> n3"},
	{"heuristic abort, no real decision", Unknown, func(h *History) {
		removeInstalls(h, "n1", "n2")
		h.State[0].InDoubt = []uint64{1}
		h.Txns[0].Commit = 0
		h.Decisions = []Decision{heuristicDecision("n2", false)}
	}, ""},
	{"correct heuristic abort, installed on the other", Aborted, func(h *History) {
		removeInstalls(h, "n2")
		h.Decisions = []Decision{heuristicDecision("n2", false)}
	}, "atomicity: T1 -at x-> n1 T1 -not at y-> n2 T1 -told-> aborted"},
	{"conflicting heuristic decisions", Unknown, func(h *History) {
		removeInstalls(h, "n2")
		h.Txns[0].Commit = 0
		h.Decisions = []Decision{heuristicDecision("n1", true), heuristicDecision("n2", false)}
	}, "heuristic: T1 -guess abort-> n2 T1 -at x-> n1 T1 -not at y-> n2"},
}

func TestFinalStateAnomalies(t *testing.T) {
	for _, c := range finalStateCases {
		h := twoNodeHistory(c.outcome)
		c.change(h)
		if got := formatAnomalies(Anomalies(h, OwnLevel)); got != c.found {
			t.Errorf("%s:\ngot  %q\nwant %q", c.name, got, c.found)
		}
		h.State = nil
		if got := formatAnomalies(Anomalies(h, OwnLevel)); strings.Contains(got, "ity") || strings.Contains(got, Heuristic) {
			t.Errorf("%s, without a final state: %q", c.name, got)
		}
	}
}

// overwriteY adds a T2 that overwrites y at @7, removes T1's version, and sets the GC threshold.
func overwriteY(h *History, gcThreshold uint64) {
	v := Item{Key: "y", Value: "2", Version: Version{2, 7}}
	h.Txns = append(h.Txns, Txn{
		ID: 2, Level: Snapshot, Start: 6, Answer: Committed, Commit: 7,
		Ops: []Op{{Kind: Write, Key: "y", Value: "2"}},
	})
	h.Installs = append(h.Installs, Install{"n2", v})
	h.State[1].Versions, h.State[1].Cut = []Item{v}, gcThreshold
}

// A version that is installed twice appears twice in its key's version order.
func TestDoubleInstallIsG0(t *testing.T) {
	h := parseHistory(t, "w1(x) c1 w2(x) c2", ReadCommitted)
	h.Installs = append(h.Installs, h.Installs[0])
	if got := formatAnomalies(Anomalies(h, OwnLevel)); got != "G0: T1 -ww x-> T2 T2 -ww x-> T1" {
		t.Errorf("%q", got)
	}
}
