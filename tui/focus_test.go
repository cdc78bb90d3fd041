package tui

import (
	"fmt"
	"testing"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/tui/internal/focus"
)

func TestFocusListsTheCaptionAndThenTheLatestStatements(t *testing.T) {
	got := focus.Of(&focus.Step{
		Caption: []string{"Zoe's 4 coins are on n4: see T9.", "  GET ann", "So is t/1."},
		Results: []*result.Result{
			{Session: "a", Txn: "T1", Stmt: lang.Put{}, Statement: "PUT bob 1"},
			{Session: "b", Txn: "T2", Stmt: lang.Put{}, Statement: "PUT Bob 2", WaitsFor: &result.WaitsFor{Txn: 5}},
		},
		Trace: []engine.TraceView{
			{Seq: 1, Txn: 2, Node: "n5"},
			{Seq: 2, Txn: 6, Node: "n6", Message: 1},
			{Seq: 3, Txn: 7, Node: "n7", Message: 2},
			{Seq: 4, Txn: 8, Node: "n8"},
		},
		From:   3,
		Nodes:  []string{"n1", "n4"},
		Ranges: []engine.RangeView{{Range: "r1", Node: "n2", To: "m"}, {Range: "r2", Node: "n1"}},
		Keys:   map[string]bool{"ann": true, "bob": true, "Bob": true, "zoe": true, "t/1": true},
	})
	const want = "{Session:b Txns:[2 5 7 9] Keys:[zoe t/1 Bob bob] Nodes:[n1 n4 n2 n5 n8 n7] Ranges:[r2 r1]}"
	if fmt.Sprintf("%+v", got) != want {
		t.Errorf("got %+v, want %s", got, want)
	}
}
