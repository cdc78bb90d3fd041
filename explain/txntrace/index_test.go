package txntrace

import (
	"slices"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
)

func TestIndexSelectsWhatATransactionNeeds(t *testing.T) {
	type need int
	const (
		never need = iota
		always
		untilOver
	)
	of := func(txn uint64) engine.TraceView { return engine.TraceView{Txn: txn} }
	sync := func(node string) engine.TraceView { return engine.TraceView{RawKind: engine.TraceSync, Node: node} }
	wait := func(txn uint64, holders ...uint64) engine.TraceView {
		return engine.TraceView{RawKind: engine.TraceWait, Txn: txn, Payload: view.Payload{Holders: view.ListOf(holders...)}}
	}
	delay := func(from, to string) (v engine.TraceView) {
		v.Event = view.EventDelay
		v.Payload.Link.From, v.Payload.Link.To = from, to
		return v
	}
	notice := wait(8, 1)
	notice.RawKind = engine.TraceSend
	notice.RawWord = view.MsgWaiting
	events := []struct {
		what  string
		event engine.TraceView
		need  need
	}{
		{"a superseded delay", delay("n1", "n2"), never},
		{"the latest delay of a link", delay("n1", "n2"), always},
		{"a delay to another node", delay("n1", "n3"), always},
		{"a delay from another node", delay("n2", "n3"), always},
		{"the election of a range", raftEvent(engine.TraceElected, "n1", "r1"), always},
		{"the election of another range", raftEvent(engine.TraceElected, "n1", "r2"), always},
		{"the election of another node", raftEvent(engine.TraceElected, "n2", "r2"), always},
		{"earlier traffic", engine.TraceView{Message: 1}, never},
		{"a holder's past", of(2), never},
		{"its first event", of(1), always},
		{"a sync before its append", sync("n1"), never},
		{"its append", engine.TraceView{Txn: 1, RawKind: engine.TraceAppend, Node: "n1"}, always},
		{"another node's sync", sync("n2"), never},
		{"the next sync", sync("n1"), always},
		{"the second sync", sync("n1"), always},
		{"the third sync", sync("n1"), never},
		{"its wait", wait(1, 2, 3), always},
		{"an event of the first holder", of(2), always},
		{"an event of the second holder", of(3), always},
		{"a wait for it and for another", wait(4, 5, 1), always},
		{"an event of that waiter", of(4), never},
		{"an event of that other holder", of(5), never},
		{"its cycle", engine.TraceView{RawKind: engine.TraceDeadlock, Txn: 6, Payload: view.Payload{Path: view.ListOf[uint64](6, 1, 7)}}, always},
		{"an event of a transaction in its cycle", of(7), always},
		{"traffic before its last mention", engine.TraceView{Message: 2}, always},
		{"the notice of a wait for it", notice, always},
		{"later traffic", engine.TraceView{Message: 3}, never},
		{"a holder's next event", of(3), always},
		{"a holder's event after that", of(3), always},
		{"the next crash", crashOf("n3"), always},
		{"a further crash", crashOf("n3"), untilOver},
	}
	for _, isOver := range []bool{false, true} {
		var trace []engine.TraceView
		for _, e := range events {
			if isOver && e.event == of(1) {
				e.event = engine.TraceView{Txn: 1, RawKind: engine.TraceReply, RawWord: view.ReplyRolledBack}
			}
			trace = append(trace, e.event)
		}
		index := NewIndex(numbered(trace...))
		selected := index.Events(1)
		for i, e := range events {
			want := e.need == always || (e.need == untilOver && !isOver)
			if got := slices.Contains(selected, trace[i]); got != want {
				t.Errorf("%s: selected = %t, over = %t", e.what, got, isOver)
			}
		}
		if index.Events(9) != nil {
			t.Error("an unknown transaction has events")
		}
	}
}
