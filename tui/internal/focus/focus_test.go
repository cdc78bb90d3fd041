package focus_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/load"
	"conclave/repl/result"
	"conclave/tui/internal/focus"
)

func TestFocusListsTheCaptionAndThenTheLatestStatements(t *testing.T) {
	got := focus.Of(&focus.Step{
		Caption: []string{"Zoe's 4 coins are on n4: see T9.", "  GET ann", "So is t/1."},
		Results: []*result.Result{
			{Session: "a", Txn: "T1", Stmt: lang.Put{}, Statement: "PUT bob 1"},
			{
				Session:   "b",
				Txn:       "T2",
				Stmt:      lang.Put{},
				Statement: "PUT Bob 2",
				WaitsFor:  &result.WaitsFor{Txn: 5},
			},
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

// focusStep returns a step with a trace such as "PUT1 send1 | crash". A digit is the transaction of
// an event, and the step begins at the bar.
func focusStep(trace string, results ...*result.Result) *focus.Step {
	events := map[string]engine.TraceView{
		"GET":       {RawKind: engine.TraceSubmit, RawWord: "GET"},
		"SCAN":      {RawKind: engine.TraceSubmit, RawWord: "SCAN"},
		"PUT":       {RawKind: engine.TraceSubmit, RawWord: "PUT"},
		"wait":      {RawKind: engine.TraceWait},
		"ok":        {RawKind: engine.TraceReply, RawWord: view.ReplyCommitted},
		"rollback":  {RawKind: engine.TraceReply, RawWord: view.ReplyRolledBack},
		"send":      {Message: 1, Node: "n1", Peer: "n2"},
		"self":      {Message: 1, Node: "n1", Peer: "n1"},
		"log":       {Node: "n1"},
		"crash":     {RawKind: engine.TraceCrash, Event: view.EventCrash},
		"restart":   {RawKind: engine.TraceRecover, Event: view.EventRecover},
		"partition": {Event: view.EventPartition},
	}
	s := &focus.Step{Results: results, Ranges: []engine.RangeView{{Range: "r1", Node: "n1"}}}
	for word := range strings.FieldsSeq(trace) {
		name := strings.TrimRight(word, "123456789")
		e := events[name]
		e.Seq = uint64(len(s.Trace) + 1)
		// A word without a digit is of transaction 0.
		e.Txn, _ = strconv.ParseUint(word[len(name):], 10, 64)
		if word == "|" {
			s.From = e.Seq
		} else {
			s.Trace = append(s.Trace, e)
		}
	}
	return s
}

func TestTransactionsInFocus(t *testing.T) {
	put := &result.Result{Stmt: lang.Put{}, Txn: "T1"}
	autoPut := &result.Result{Stmt: lang.Put{}, Txn: "T1", Auto: engine.CommitInfo{CommitTS: 2}}
	get := &result.Result{Stmt: lang.Get{}, Txn: "T2", Auto: engine.CommitInfo{CommitTS: 2}}
	secondGet := &result.Result{Stmt: lang.Get{}, Txn: "T3"}
	const reads = "| send1 GET2 send2 ok2"
	check := func(rule string, step *focus.Step, want string) {
		t.Helper()
		step.Digest = sequence.ReadTail(step.Trace, step.IsReplicated)
		if got := fmt.Sprint(focus.Of(step).Txns); got != want {
			t.Errorf("%s: got %s, want %s", rule, got, want)
		}
	}
	check("the latest senders follow, up to four",
		focusStep("| send2 send3 send4 send5 log6", put), "[1 5 4 3]")
	check("the step includes its first event", focusStep("send4 send2 | send3", put), "[1 3]")
	check("a statement without a transaction is skipped",
		focusStep("log3 |", put, &result.Result{Stmt: lang.Say{}, Txn: "T2"}), "[1]")
	check("BEGIN has one", focusStep("|", put, &result.Result{Stmt: lang.Begin{}, Txn: "T2"}),
		"[2]")
	check("so has COMMIT", focusStep("|", put, &result.Result{Stmt: lang.Commit{}, Txn: "T2"}),
		"[2]")
	check("a subject stands alone",
		focusStep("| send3", &result.Result{Stmt: lang.Get{}, Txn: "T1", Subject: "T2"}), "[2]")
	check("the subject of PLAY is a step",
		focusStep("| send3",
			&result.Result{Stmt: lang.Put{}, Txn: "T1", Subject: "w2(A)", By: play.By}), "[1 3]")
	check("ROLLBACK is about the last rollback",
		focusStep("| rollback2 rollback3 ok4", put, &result.Result{Stmt: lang.Rollback{}}), "[3]")
	check("of the step", focusStep("rollback2 |", put, &result.Result{Stmt: lang.Rollback{}}),
		"[1]")
	check("a LOAD has none", focusStep("| send3", put, &result.Result{Load: new(load.Report)}, put),
		"[]")

	check("reads only check a write", focusStep(reads+" SCAN3 ok3", autoPut, get, secondGet), "[1]")
	check("if it has committed", focusStep(reads, put, get), "[2 1]")
	check("before them", focusStep(reads, get, autoPut), "[1 2]")
	check("a read checks no read", focusStep(reads+" GET3 ok3", get, secondGet), "[3 2 1]")
	check("a resumed read is no check",
		focusStep(reads, autoPut, &result.Result{Stmt: lang.Get{}, Txn: "T2", Resumed: true}),
		"[2 1]")
	for _, stmt := range []lang.Stmt{
		lang.Commit{},
		lang.Rollback{},
		lang.Recover{},
		lang.RecoverService{},
		lang.Heal{},
		lang.Run{},
		lang.Auto{},
	} {
		check(fmt.Sprintf("a read checks %T", stmt),
			focusStep(reads, &result.Result{Stmt: stmt}, get), "[1]")
	}
	for _, trace := range []string{
		"GET2 wait2 ok2", "PUT2 GET2 ok2", "GET2 rollback2", "GET2", "ok2",
	} {
		check(trace+" is no plain read", focusStep("| "+trace, autoPut, get), "[2]")
	}
	check("a caption keeps the latest that is no plain read",
		focusStep("ok1 GET2 ok2 SCAN3 ok3 log |"), "[1]")
	check("other messages replace it", focusStep("ok1 | send"), "[]")

	for trace, want := range map[string]string{
		"ok2 ok1 | crash":                 "[]",
		"send1 | partition":               "[]",
		"ok1 | crash log1 self1":          "[]",
		"crash ok1 | restart":             "[]",
		"ok1 crash GET2 ok2 |":            "[]",
		"crash log1 | restart":            "[1]",
		"send1 crash | ok1":               "[1]",
		"send1 crash ok1 | restart":       "[1]",
		"send1 partition send1 | restart": "[1]",
		"send1 crash ok1 restart | crash": "[]",
		"| send1 crash":                   "[1]",
	} {
		s := focusStep(trace)
		check(trace+", with nothing else to show", s, "[1]")
		s.IsReplicated = true
		check(trace+", with replicas", s, want)
		s.IsReplicated = false
		s.Caption = []string{"caption"}
		s.Unfinished = []engine.TxnView{{Txn: 2}}
		check(trace+", with a caption", s, want)
		s.Unfinished = append(s.Unfinished, engine.TxnView{Txn: 1})
		check(trace+", unfinished", s, "[1]")
	}
}

func TestKeysInFocus(t *testing.T) {
	scan := &result.Result{
		Stmt:      lang.Get{},
		Txn:       "T1",
		Session:   "ann",
		Statement: "SCAN a-b_é",
		Pairs:     []result.Pair{{Key: "p"}, {Key: "q"}},
	}
	s := focusStep("log1 log1 log1 log1 send2 | send2 log3 log", scan,
		&result.Result{Stmt: lang.Say{}})
	s.Keys = map[string]bool{"a-b_é": true, "a": true}
	s.Caption = []string{"t4 and 5 are no transactions"}
	for i := range s.Trace {
		s.Trace[i].RawFacts.Key = fmt.Sprint("k", i+1)
	}
	// The statement, its rows, the step's events, and then the transaction's earlier ones, up to
	// eight.
	const want = "ann [1 2] [a-b_é p q k7 k6 k4 k3 k2]"
	f := focus.Of(s)
	if got := fmt.Sprint(f.Session, " ", f.Txns, f.Keys); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	s.Results = []*result.Result{{Load: new(load.Report)}}
	if f := focus.Of(s); f.Keys != nil || f.Nodes != nil {
		t.Errorf("the focus of a LOAD is %+v", f)
	}
}
