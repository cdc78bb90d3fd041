package tui

import (
	"fmt"
	"os"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"conclave/repl"
	"conclave/repl/session"
)

func TestLeavingRestoresOrFinishesTheRun(t *testing.T) {
	const line = "INCR zoe; INCR joe; INCR zoe"
	fresh := func() *harness { return newHarness(t, "", 80, 24).withoutScenes() }
	want := fresh().paste(line + "\n").run()
	for name, s := range map[string]*harness{
		"in a pause":              fresh().pauseAt(line, 1),
		"in an earlier commit":    fresh().paste(line+"\n").press("left", "left", "left"),
		"while a line is playing": fresh().start(line, 1),
	} {
		s.m.leaveRun()
		checkRule(t, "the run is whole after leaving "+name, s.run() == want, true)
	}
	s := fresh().paste(line + "\n").press("left").enter("KILL n2").press("left").resume()
	s.m.leaveRun()
	checkRule(t, "n2 is up after leaving the ending without its crash", s.m.world.Sessions.Cluster().Reaches("n1", "n2"), false)
}

func TestScreenIsSetUpAgainAfterAStop(t *testing.T) {
	for _, hasMouse := range []bool{false, true} {
		s, out := newHarness(t, "", 80, 24), fileWith(t, "")
		s.m.world.Mouse = hasMouse
		s.m.world.output = &sharedOutput{File: out}
		_, cmd := s.m.Update(resumedMsg{})
		sent := map[tea.Msg]bool{}
		for _, each := range cmd().(tea.BatchMsg) {
			sent[each()] = true
		}
		written, _ := os.ReadFile(out.Name())
		checkRule(t, "alternate screen, redraw, size and mouse",
			[]bool{string(written) == screenOn, sent[tea.ClearScreen()], sent[tea.WindowSize()()], sent[tea.EnableMouseCellMotion()]},
			[]bool{true, true, true, hasMouse})
	}
}

func TestDashboardStatementRefusesADumbTerminal(t *testing.T) {
	err := Dashboard(&repl.Screen{LookupEnv: func(name string) (string, bool) { return textIf(name == "TERM", "dumb"), name == "TERM" }})
	checkRule(t, "the error", err, errDumbTerminal)
}

func TestDataFolderKeepsItsClusterAndItsWork(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	sess, err := session.New(session.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer sess.End()
	s.m.world.Sessions = sess
	s.reopen("")
	s.shows(suggested).hides("CLUSTER SITES").enter("INCR zoe; INCR zoe").shows("→ 2")
	checkRule(t, "LESSON starts", s.enter("LESSON hello").m.hasScript(), false)
	checkRule(t, "q quits without asking", s.press("esc", "q").quit, true)
}

func TestSpaceAtThePromptStartsAnOfferedLesson(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("BEGIN ON n1; MSET joe 1 zoe 1; KILL n1 AT votes.in; COMMIT\n")
	s.m.world.lesson = parseScript(t, threePuts)
	s.reopen("DASHBOARD")
	s.enter("NODES").shows("space next step")
	checkRule(t, "the step, although a timer was waiting", s.press("space").fact("step"), "1 of 3")
}

func TestSelectedCardAndOverlayCountWhatTheyOmit(t *testing.T) {
	line := "MSET"
	for i := range 502 {
		line += fmt.Sprint(" a", i, " 1")
	}
	s := newHarness(t, "", 80, 24).paste(line+strings.Repeat("; INCR zoe", 120)+"; NODES\n").press("esc", "3")
	n := s.m.scene.Nodes[2]
	checkRule(t, "the newest version, and how many are shown and omitted",
		[]any{n.Keys[0].Versions[0].Value, len(n.Keys[0].Versions), n.Keys[0].Older}, "[120 60 60]")
	checkRule(t, "the records before the first", []int{n.LogBefore, 120 - len(n.Log)}, []uint64{n.Log[0].LSN - 1, n.Log[0].LSN - 1})
	checkRule(t, "the overlay", s.press("1", "enter", "enter").fact("overlays"), "keys of n1 enter: log (2 more not shown)")
}
