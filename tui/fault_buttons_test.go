package tui

import (
	"fmt"
	"strings"
	"testing"

	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

func describeButtons(g screen.ButtonGroup) string {
	return g.Subject + ": " + describeEach(g.Buttons, func(o screen.Button) string {
		return o.Label + ", " + o.Statement + ", " + o.Description
	})
}

// The label, the statement and the description of a button are about the same node or message.
func TestWordsOfButtons(t *testing.T) {
	m := newHarness(t, threePuts, 80, 24).m
	for _, c := range []struct{ state, voters, want string }{
		{"up", "", "K kill, KILL n2, Crash n2 | P isolate, PARTITION n2, Cut n2 off"},
		{"recovering", "", "K kill, KILL n2, Crash n2 | P isolate, PARTITION n2, Cut n2 off"},
		{
			"cut off",
			"n1 n2 n3",
			"K kill, KILL n2, Crash n2 | P heal, HEAL, Heal the network | ! vote no, VOTE n2 NO, Make n2 vote no",
		},
		{
			"down",
			"n1 n4 n3",
			"R recover, RECOVER n2, Restart n2 | ! n3 votes no, VOTE n3 NO, Make n3 vote no",
		},
	} {
		m.status.Voters = strings.Fields(c.voters)
		checkRule(t, "a node that is "+c.state,
			describeButtons(m.faultMenu().nodeButtons(&scene.Node{Name: "n2", State: c.state})),
			"n2: "+c.want)
	}
	const words = "“YES T4” from n3 to n1"
	checkRule(t, "a message",
		describeButtons(m.faultMenu().messageButtons(&scene.Message{
			ID: 12, From: "n3", To: "n1", Words: "YES T4",
		})),
		"n3→n1: D drop, DROP m12, Lose "+words+" | * dup, DUP m12, Duplicate "+words+
			" | > deliver, DELIVER m12, Deliver "+words)
}

func TestKeysActOnTheCardThatLHasSelected(t *testing.T) {
	s := newHarness(t, threePuts, 120, 40).press("l")
	s.shows("K kill")
	checkRule(t, "z enlarges the second card", s.press("z").m.selectedCard(), 1)
}

func TestTargetsOfButtons(t *testing.T) {
	m := newHarness(t, "", 80, 24).m
	m.scene.Nodes = []scene.Node{
		{Name: "n1"}, {Name: "n2"}, {Name: "n3", State: "down"}, {Name: "n4"},
	}
	m.scene.Step.Facts.Coordinators = []string{"n2"}
	m.status.Node = "n4"
	for _, rule := range []string{
		"the node that has stopped",
		"else one that is down",
		"else the coordinator",
		"else the first",
	} {
		last := len(m.scene.Nodes) - 1
		checkRule(t, rule, m.faultMenu().targetNode(), last)
		m.selectNode(0)
		checkRule(t, "a selected node comes before "+rule, m.faultMenu().targetNode(), 0)
		m.clearSelection()
		m.scene.Nodes = m.scene.Nodes[:last]
	}

	m.scene.Network = scene.Network{
		Cuts: []scene.Cut{{Nodes: []string{"n1", "n2"}}, {Nodes: []string{"n3"}}},
		Messages: []scene.Message{
			{From: "n3", To: "n3"},
			{From: "n1", To: "n2"},
			{From: "n3", To: "n2"},
			{From: "n1", To: "n3"},
		},
	}
	checkRule(t, "the first message across the partition", m.faultMenu().targetMessage(), 2)
	m.scene.Network.Cuts = nil
	checkRule(t, "else the first between two nodes", m.faultMenu().targetMessage(), 1)
	m.ui.Focus = screen.Focus{Panel: screen.Wire, Item: 4}
	checkRule(t, "the last one, if the selected one has arrived", m.faultMenu().targetMessage(), 3)
}

func TestInvitationFitsTheCluster(t *testing.T) {
	const inDoubt, noPause = "The other nodes are then in doubt", "Space pauses it"
	for _, c := range []struct{ setup, writes, promise string }{
		{"CLUSTER NODES 1", "PUT bob 1", noPause},
		{"CLUSTER REPLICAS 3 RANGES 1", "PUT bob 1", noPause},
		{"CLUSTER NODES 2; SET protocol none", "PUT bob 1; PUT zoe 2", noPause},
		{"CLUSTER SITES A B", "PUT A 1", inDoubt},
		{`CLUSTER SITES "b b" | A`, `PUT A 1; PUT "b b" 2`, inDoubt},
		{"CLUSTER SPLIT A B", "PUT 0 1; PUT A 2; PUT bob 3", inDoubt},
		{"CLUSTER SPLIT b zz", "PUT a 1; PUT bob 2; PUT zz 3", inDoubt},
		{"MOVE joe TO n1", "PUT bob 1; PUT zoe 2", inDoubt},
		{"MOVE zoe TO n1; SET protocol percolator", "PUT bob 1; PUT joe 2", "Its locks stay"},
		{"SET protocol three-phase", "PUT bob 1; PUT joe 2; PUT zoe 3", "commit without it"},
		{"CLUSTER REPLICAS 3", "PUT bob 1; PUT joe 2; PUT zoe 3", "elect a leader"},
	} {
		first := newHarness(t, "", 80, 24).paste(c.setup + "\n").m.prompt.firstCommit
		hasSites, text := strings.Contains(c.setup, "SITES"), fmt.Sprint(first.invitation)
		checkRule(t, c.setup, first.line, textIf(hasSites, "T1: ")+"BEGIN; "+c.writes+"; COMMIT")
		if !strings.Contains(text, c.promise) || strings.Contains(text, "SITES") == hasSites {
			t.Errorf("%s: want %q, and SITES unless it has them: %s", c.setup, c.promise, text)
		}
	}
}

func TestKindsOfStatements(t *testing.T) {
	for want, lines := range map[string]string{
		"":             "WAL; CHECK; WHY; STATUS; HELP; SAVE x.kv; SAY Look.",
		"change":       "GET a; BEGIN; COMMIT; STEP; DELIVER m1; ADVANCE 1s; BACK; SPLIT c; PLAY r1(A)",
		"change idle":  "RESET; CLUSTER NODES 2; LOAD read; SOURCE x.kv",
		"change fault": "KILL n1; KILL n1 AT votes.in; KILL ann; RECOVER mail; RECOVER ALL; HEAL; DROP m1; DUP m1; VOTE n1 NO; DISK n1 FULL",
	} {
		for _, st := range parseScript(t, lines).Statements() {
			got := textIf(drive.ChangesCluster(st), "change") +
				textIf(drive.IsFault(st), " fault") + textIf(drive.NeedsIdleCluster(st), " idle")
			checkRule(t, st.Canonical(), got, want)
		}
	}
}

// The following tests cover the screens of a commit that is crashed.

const twoSites = "CLUSTER SITES bob | zoe"

func TestShortenedDiagramKeepsRestarts(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).typeCommit().press("left", "left")
	s.enter("KILL n1", "RECOVER n1", "WAL n3", "KILL n1", "KILL n3", "RECOVER n3")
	s.shows("PREPARED T1 zoe", "↻ recovers", "reads no COMMIT")
	if text := s.screen(); strings.Count(text, "✗ crash") != 3 || strings.Count(text, "↻") != 2 {
		t.Errorf("want three crashes and two restarts:\n%s", text)
	}

	s = newHarness(t, "", 80, 24).enter(twoSites, "SET protocol three-phase").typeCommit()
	s.press("left", "left", "left", "left", "left").enter("KILL n1")
	s.drawsRows(`✗ PREACK, n1 is down ─+┴─+┘`).hides("node down")
	s.shows("─ POLL", "─ precommitted")
	s.enter("RECOVER n1").shows("✗ crash", "↻ recovers", "commit point")
}

func TestTabTypesTheOfferedFault(t *testing.T) {
	t.Parallel()
	newHarness(t, "", 80, 24).enter("PUT zoe 1").press("left").
		shows("[KILL n3]", "tab types KILL n3")
	s := newHarness(t, "", 80, 24).enter("BEGIN ON n2; PUT bob 1; PUT zoe 2; COMMIT")
	s.pressUntil("left", "first step").shows("[KILL n2]", "tab types KILL n2")
}

func TestPausesOfACommit(t *testing.T) {
	t.Parallel()
	start := func(w, h int) *harness { return newHarness(t, "", w, h).enter(twoSites) }
	start(80, 24).typeCommit().press("left", "right", "right").shows("\n m5 ", "\n m6 ", "… 2 more")
	start(80, 24).enter("PUT zoe 1").press("left").shows("◆ COMMIT: commit point")
	start(80, 24).enter("VOTE n3 NO").typeCommit().press("left").
		shows("abort: n1 has sent ABORT to n2")

	s := start(120, 40).typeCommit().pressUntil("left", "first step").shows("has not voted").
		hides("active")
	if strings.Count(s.screen(), "votes 0/2") != 1 {
		t.Errorf("want the count of votes once:\n%s", s.screen())
	}
}

func TestDiagramAgreesWithTheAccount(t *testing.T) {
	t.Parallel()
	const writes = "BEGIN ON n2; PUT bob 1; PUT zoe 2"
	tests := []struct {
		name, script string
		want         []string
	}{
		{"split brain",
			"SET protocol three-phase;" + writes +
				"; KILL n2 AT precommit.sent; COMMIT\nPARTITION n1; ADVANCE 9s; HEAL; RECOVER n2",
			[]string{"─ PRECOMMIT", "● ABORTED\n", "commit point", "↻ recovers"}},
		{"outcomes without the coordinator",
			"SET protocol three-phase;" + writes +
				"; KILL n2 AT precommit.sent; KILL n1 AT precommit.logged; COMMIT\n" +
				"ADVANCE 5s\nRECOVER ALL\nADVANCE 5s",
			[]string{"● ABORTED\n", "more   ● ABORTED"}},
		{"no quorum",
			"CLUSTER REPLICAS 3;" + writes +
				"; BREAK votes.in; COMMIT\nKILL n3; KILL n2 AT entry.received; RUN\nADVANCE 5s",
			[]string{"IN DOUBT ╗", "─ PREPARE", "more   ║", "! T1 is in doubt on n1"}},
		{
			"lost reply in one phase",
			"BEGIN ON n2; PUT zoe 2; DROP n3 n2; COMMIT\nADVANCE 5s",
			[]string{"◆"},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s := newHarness(t, "", 80, 24)
			s.m.driver.Player().HoldClock(true)
			s.enter(strings.Split(test.script, "\n")...).shows(test.want...)
		})
	}
}

func TestCrashScreensSayEachThingOnce(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("BEGIN; PUT a 1; PUT z 2; COMMIT").press("left").
		enter("KILL n1")
	s.shows("T1 is blocked", "reports its outcome.").hides("in doubt, blocked")
	s.enter("RECOVER n1").press("left").drawsRows("↺ PREPARE", "● PREPARED", "YES")
	s.enter("KILL n2").shows("✓ T1 committed", "esc e why")

	newHarness(t, "", 80, 24).enter("PUT k 7").press("left").enter("GET k").
		shows("PUT k 7 is paused: space")
}
