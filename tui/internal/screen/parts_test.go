package screen

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"conclave/engine/view"
	"conclave/explain/rafttable"
	"conclave/explain/why"
	"conclave/repl/diagram"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/session/traffic"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// These tests draw one part of the screen, with several items or with too little room.

func drawn(w, h int, draw func(canvas.Area)) []string {
	c := canvas.New(w, h)
	draw(c.All())
	return rowsOf(c)
}

func painterOf(s *scene.Scene, ui *UI) *painter {
	return &painter{s: s, ui: ui, c: canvas.New(80, 24), st: plainStyles}
}

func TestWaitListFollowsTheCycle(t *testing.T) {
	a, b := scene.WaitNode{ID: 3, Name: "a"}, scene.WaitNode{ID: 1, Name: "b"}
	c, d := scene.WaitNode{ID: 2, Name: "c", Fate: "victim"}, scene.WaitNode{ID: 4, Name: "d"}
	g := &scene.WaitGraph{
		Txns:     []scene.WaitNode{a, b, c, d},
		CycleLen: 3,
		Omitted:  2,
		Rules:    []string{"first", "second", "third"},
		Waits: []scene.WaitEdge{
			{From: a, To: c, Mode: "X", Key: "chord"},
			{From: d, To: b, Mode: "X", Key: "other"},
			{From: c, To: a, Mode: "X", Key: "z", Node: "n3", IsOver: true},
			{From: a, To: b, Mode: "S", Key: "bank/17", Node: "n1"},
			{From: b, To: c, Mode: "X", Key: "jonathan", Node: "n2"},
		},
	}
	checkInOrder(t, drawn(80, 3, func(area canvas.Area) { drawWaitFor(area, g, nil) }),
		"a dashed wait has ended", "… 3 more",
		"a ─ S(…nk/17) n1 ─▸ b ─ X(jonat…) n2 ─▸ c ✗ ╌ X(z) n3 ╌▸ a\n✗ third; 2 earlier")
	checkInOrder(t, drawn(120, 16, func(area canvas.Area) { drawWaitFor(area, g, nil) }), "… 2 more",
		"✗ first\n✗ second\n✗ third")
	checkEqual(t, "rules in two rows", ruleLines(g, 2), []string{"✗ second; 1 earlier", "✗ third"})
	for i := range g.Waits {
		checkEqual(t, "colour of the cycle on "+g.Waits[i].Key,
			waitInk(g, &g.Waits[i]) == style.Bad, i >= 2)
	}
}

func TestHeartbeatsGoToTheFollowersOfTheTerm(t *testing.T) {
	var table rafttable.Table
	table.Leader = "n2"
	table.Term = 3
	table.Replicas = []view.RaftReplica{
		{Node: "n1", Term: 3, HasLeader: true},
		{Node: "n2", Term: 3},
		{Node: "n3", Term: 2, HasLeader: true},
		{Node: "n4", Term: 3, HasLeader: true, CutOff: true},
		{Node: "n5", Term: 3, HasLeader: true},
	}
	arrow, _ := idleHeartbeats(&table)
	checkEqual(t, "heartbeats", fmt.Sprint(arrow.from, arrow.to), "[n2] [n1 n5]")
	checkEqual(t, "list of nodes", nodeList([]string{"n1", "n3", "n4", "n5", "n6"}, 8), "n1 n3 +3")
}

func TestRaftArrowsKeepSelectedSlowAndDuplicatedMessagesApart(t *testing.T) {
	s := &scene.Scene{Raft: new(scene.Raft), Now: 1}
	s.Step.Marks = []scene.Mark{{Kind: scene.MarkMessage, Name: "m6"}}
	s.Network.Messages = []scene.Message{
		{ID: 1, From: "n1", To: "n2", RPC: "Vote"},
		// This message is selected.
		{ID: 2, From: "n1", To: "n3", RPC: "Vote", Range: "other"},
		{ID: 3, From: "n1", To: "n4", RPC: "Vote"},
		{ID: 4, From: "n1", To: "n5", RPC: "Vote", At: 2},
		{ID: 4, From: "n1", To: "n5", RPC: "Vote", At: 2},
		{ID: 5, From: "n2", To: "n1", RPC: "Append", Range: "other"},
		{ID: 6, From: "n2", To: "n3", RPC: "Append", Range: "other"},
	}
	p := painterOf(s, &UI{Focus: Focus{Wire, 1}})
	var got []string
	for _, r := range p.rpcs() {
		got = append(got, fmt.Sprint(r.Words, r.to))
	}
	checkEqual(t, "arrows", got,
		[]string{"Vote[n2 n4]", "Vote[n3]", "Vote[n5]", "Vote, duplicate[n5]", "Append[n3]"})
	checkInOrder(t, drawn(80, 1, p.drawRPCs), "+4", "[Vote]")
}

func TestOnlyArrivingMessagesMoveWithoutLatency(t *testing.T) {
	p := painterOf(&scene.Scene{Now: 20},
		&UI{Ahead: &Ahead{Now: 60, Arriving: []uint64{7, 2}, Part: 0.25}})
	for want, m := range map[int]scene.Message{
		0:    {ID: 1, Sent: 20, At: 20},
		250:  {ID: 2, Sent: 20, At: 20},
		400:  {ID: 7, Sent: 10, At: 60},
		1000: {ID: 4, Sent: 10, At: 25},
	} {
		checkEqual(t, "thousandths of the way", p.progressOf(&m), want)
	}
}

func TestStepsOfAnAccountComeBeforeItsRule(t *testing.T) {
	a := &why.Account{Rule: "Rule.", Steps: []why.Step{
		{Text: "One.", Events: []uint64{1, 4}},
		{Text: "Two.", Events: []uint64{2}},
		{Text: "Three.", Events: []uint64{4}},
	}}
	p := painterOf(new(scene.Scene), new(UI))
	p.s.Step.Facts.Account = a
	for h, want := range map[int]string{
		2: "1. One. 2. Two. 3. Three.",
		3: "1. One.|2. Two.|3. Three.",
		6: "1. One.|2. Two.|3. Three.|Rule.",
	} {
		var rows []string
		for _, line := range p.accountLines(h) {
			rows = append(rows, squeeze(textOf(line)))
		}
		checkEqual(t, fmt.Sprint(h, " rows"), strings.Join(rows, "|"), want)
	}
}

func TestStepOfAScheduleHasTheMarkOfItsState(t *testing.T) {
	for want, step := range map[string]scene.ScheduleStep{
		"s":            {State: play.Pending},
		"▸s":           {State: play.Waiting, IsCurrent: true},
		"✓s":           {State: play.Done},
		"✓s→0":         {State: play.Done, Result: "0"},
		"[s waiting]":  {State: play.Waiting, Result: "0"},
		"[s skipped]":  {State: play.Skipped},
		"[s deadlock]": {State: play.Failed, Failure: "deadlock"},
	} {
		step.Text = "s"
		checkEqual(t, "step", stepSpan(step).Text, want)
	}
}

func TestLongCompensationIsWrappedAndThenCut(t *testing.T) {
	step := &scene.SagaStep{State: "committed", Compensation: "DELETE anna & DELETE bert"}
	draw := func(a canvas.Area) { sagaBox{SagaStep: step}.draw(a, false) }
	checkInOrder(t, drawn(24, 5, draw), "UNDO DELETE anna & ┊\n", "DELETE bert")
	checkInOrder(t, drawn(24, 4, draw), "UNDO DELETE anna & …")
	checkInOrder(t, drawn(40, 4, draw), "UNDO DELETE anna & DELETE bert")
}

func TestTrafficListsEachKeyAndOnlyWholeStatements(t *testing.T) {
	keys := []traffic.Key{{Name: "a", Writes: 9, Waits: 1}, {Name: "b", Writes: 1, Waits: 2}}
	checkEqual(t, "keys", drawn(60, 3, func(a canvas.Area) { drawHotKeys(a, keys) })[1:],
		[]string{"9 writes 1 wait a", "1 write 2 waits b"})
	sessions := []scene.Session{
		{Name: "a", Statement: strings.Repeat("long ", 15)},
		{Name: "b", Statement: "END"},
		{Name: "c", Statement: "END"},
	}
	rows := drawn(60, 4, func(a canvas.Area) { drawStatements(a, sessions, []string{"c", "b"}) })
	checkInOrder(t, rows, "2 of 3 waiting")
	checkEqual(t, "statements", squeeze(strings.Join(rows[1:], " ")), "b END c END")
}

func TestOverlaysListEachVersionAndEvent(t *testing.T) {
	lines := historyLines([]scene.Key{
		{
			Name:  "a",
			Older: 2,
			Versions: []scene.Version{
				{Value: "7", TS: 9}, {Deleted: true, TS: 5}, {Value: "1", TS: 2},
			},
		},
		{Name: "b", Intent: &scene.Intent{Txn: 4, Value: "3"}},
	}, "older version", 60)
	lines = append(lines, eventLines([]scene.Event{
		{Time: time.Millisecond, Node: "n1", Words: "YES T4", Txn: 4, NamesTxn: true},
		{Time: time.Second, Node: "n2", Words: "logs", Txn: 5},
		{Time: time.Second, Node: "n3", Words: "crash"},
	})...)
	var rows []string
	for _, l := range lines {
		rows = append(rows, squeeze(textOf(l.spans)))
	}
	checkEqual(t, "rows", strings.Join(rows, "|"),
		"a|@9 7|@5 deleted|@2 1|… 2 more older versions||b|3 by T4, uncommitted|1ms n1 YES T4|1s n2 logs T5|1s n3 crash")
}

func TestOnlyProseIsJoined(t *testing.T) {
	got := joinParagraphs([]string{
		"a long line", "goes on", " example", "text", "key  value", "text", "", "end",
	}, 8)
	checkEqual(t, "lines", strings.Join(got, "|"),
		"a long line goes on| example|text|key  value|text||end")
}

func TestCardNamesItsMostSevereState(t *testing.T) {
	inDoubt := []scene.Role{{}, {InDoubt: true}}
	s := &scene.Scene{
		Network: scene.Network{
			Cuts: []scene.Cut{{Nodes: []string{"n1"}}, {Nodes: []string{"n2", "n3"}}},
		},
	}
	s.Step.Facts.Nodes = map[string]scene.NodeFacts{"n2": {HasDiskFault: true}}
	p := painterOf(s, new(UI))
	for _, c := range []struct {
		node  scene.Node
		label string
		frame canvas.Frame
	}{
		{scene.Node{Name: "n1", State: view.NodeDown, Roles: inDoubt}, "DOWN", canvas.Dashed},
		{scene.Node{Name: "n1", State: scene.Isolated, Roles: inDoubt}, "ISOLATED", canvas.Dashed},
		{scene.Node{Name: "n3", State: scene.Isolated, Roles: inDoubt}, "IN DOUBT", canvas.Double},
		{
			scene.Node{Name: "n3", State: scene.Isolated, Tone: diagram.Doubt},
			"side B",
			canvas.Round,
		},
		{
			scene.Node{Name: "n1", State: view.NodeRecovering, Tone: diagram.Doubt},
			"RECOVERING",
			canvas.Round,
		},
		{
			scene.Node{Name: "n2", State: view.NodeUp, Draining: true},
			"DISK FAULT",
			canvas.Round,
		},
	} {
		frame, _ := p.borderOf(&c.node)
		checkEqual(t, "state", p.stateLabel(&c.node).Text, c.label)
		checkEqual(t, "border of "+c.label, frame, c.frame)
	}
	s.Traffic = new(traffic.Report)
	checkEqual(t, "doubt under load",
		p.stateLabel(&scene.Node{State: view.NodeUp, Roles: inDoubt}).Text, "up")
}

func TestNodeWithoutACardKeepsItsPlaceInTheDiagram(t *testing.T) {
	p := painterOf(new(scene.Scene), new(UI))
	p.cards = []*card{
		{node: &scene.Node{Name: "n2"}, w: 40, lifelineX: 20},
		{node: &scene.Node{Name: "n10"}, x: 40, w: 40, lifelineX: 60},
	}
	for node, want := range map[string]int{"n1": 18, "n2": 20, "n9": 40, "n10": 60, "n11": 79} {
		checkEqual(t, "column of "+node, p.columnOf(node), want)
	}
}

func TestDividerCountsTheOtherAlarmsAndTheHiddenMessages(t *testing.T) {
	s := sceneOf(1)
	s.Alarms = []scene.Alarm{{Words: "worst"}, {Words: "bad"}, {Words: "mild"}}
	s.Network = scene.Network{
		Messages: make([]scene.Message, 2), Hidden: 5, Faults: []string{"drop", "delay"},
	}
	s.Step.Tables = []*result.Result{{Statement: "HELP", Text: "text"}}
	s.Mode = scene.Playing
	s.Speed = 0.25
	checkInOrder(t, rowsOf(painted(s, new(UI), 80, 24).c), "▶ playing 0.25x", "! worst +2",
		"7 messages in flight", "drop delay")
}
