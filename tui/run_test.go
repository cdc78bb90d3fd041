package tui

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/exp/teatest/v2"

	"conclave/repl"
	"conclave/repl/session"
	"conclave/repl/session/crashreport"
	"conclave/tui/internal/drive"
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
	checkRule(t, "n2 is up after leaving the ending without its crash",
		s.m.world.Sessions.Cluster().Reaches("n1", "n2"), false)
}

func TestDashboardStatementRefusesADumbTerminal(t *testing.T) {
	err := Dashboard(&repl.Screen{
		LookupEnv: func(name string) (string, bool) {
			return textIf(name == "TERM", "dumb"), name == "TERM"
		},
	})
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
	s := newHarness(t, "", 80, 24).
		paste("BEGIN ON n1; MSET joe 1 zoe 1; KILL n1 AT votes.in; COMMIT\n")
	s.m.world.lessonToReplay = parseScript(t, threePuts)
	s.reopen("DASHBOARD")
	s.enter("NODES").shows("space next step")
	checkRule(t, "the step, although a timer was waiting", s.press("space").fact("step"), "1 of 3")
}

func TestSelectedCardAndOverlayCountWhatTheyOmit(t *testing.T) {
	line := "MSET"
	for i := range 502 {
		line += fmt.Sprint(" a", i, " 1")
	}
	s := newHarness(t, "", 80, 24).paste(line+strings.Repeat("; INCR zoe", 120)+"; NODES\n").
		press("esc", "3")
	n := s.m.scene.Nodes[2]
	checkRule(t, "the newest version, and how many are shown and omitted",
		[]any{n.Keys[0].Versions[0].Value, len(n.Keys[0].Versions), n.Keys[0].Older}, "[120 60 60]")
	checkRule(t, "the records before the first", []int{n.LogBefore, 120 - len(n.Log)},
		[]uint64{n.Log[0].LSN - 1, n.Log[0].LSN - 1})
	checkRule(t, "the overlay", s.press("1", "enter", "enter").fact("overlays"),
		"keys of n1 enter: log (2 more not shown)")
}

// TestProgram runs the model in Bubble Tea's own event loop.
func TestProgram(t *testing.T) {
	s := newHarness(t, inDoubtScript, 80, 24)
	tm := teatest.NewTestModel(t, s.m, teatest.WithInitialTermSize(80, 24))
	shows := func(text string) {
		t.Helper()
		teatest.WaitFor(t,
			tm.Output(), func(b []byte) bool { return bytes.Contains(b, []byte(text)) },
			teatest.WithDuration(timeout))
	}
	shows("step 0 of")
	for range 10 {
		tm.Send(keyOf("space"))
	}
	shows("T4 is in doubt on n1 and n2")
	tm.Type("bbb")
	shows("in progress")
	tm.Type("B")
	shows("press space")
	tm.Type("q")
	tm.WaitFinished(t, teatest.WithFinalTimeout(timeout))
}

// countingGate counts the calls of Next.
type countingGate int

func (g *countingGate) Next() { *g++ }

// Keys, the mouse and a paste must all release the next key, at any screen size.
func TestGateOpensAfterAnyInput(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	sent := []tea.Msg{
		tea.PasteMsg{Content: "KILL n3\nGET q"},
		keyOf("j"),
		keyOf("esc"),
		keyOf("tab"),
		keyOf("enter"),
		keyOf("space"),
		keyOf("n"),
		keyOf("?"),
		keyOf("e"),
		keyOf("b"),
		tea.MouseWheelMsg{Button: tea.MouseWheelUp},
		tea.MouseWheelMsg{Button: tea.MouseWheelDown},
		tea.MouseClickMsg{X: 500, Y: 500, Button: tea.MouseLeft},
	}
	var g countingGate
	s := newHarness(t, narratedScript, 80, 24)
	s.m.world.Gate = &g
	for range 1500 {
		if r.IntN(4) == 0 {
			sizes := []int{1, 2, 3, 60, 80, 300}
			s.send(tea.WindowSizeMsg{Width: sizes[r.IntN(6)], Height: sizes[r.IntN(6)]})
			continue
		}
		before := g
		if s.send(sent[r.IntN(len(sent))]); g == before && !s.quit {
			t.Fatal("the gate was not opened")
		}
		_ = s.screen()
	}
	s.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	// Once all else is closed, esc switches between the prompt and single keys.
	if s.press("esc", "esc", "esc", "esc"); strings.Contains(s.screen(), "esc single keys") {
		s.press("esc")
	}
	s.press("q").shows("quit without saving?").press("y")
	if !s.quit {
		t.Errorf("q did not quit:\n%s", s.screen())
	}
}

// A message that is no input must not release a key, which could then follow the one that quits.
func TestGateStaysClosedAfterOtherMessages(t *testing.T) {
	var g countingGate
	s := newHarness(t, "", 80, 24)
	s.m.world.Gate = &g
	for _, msg := range []tea.Msg{tea.EnvMsg{}, tea.ColorProfileMsg{}, tea.ClearScreen(), tea.RequestWindowSize()} {
		s.send(msg)
	}
	checkRule(t, "the keys that were released", int(g), 0)
}

func panickingRead(string) ([]byte, error) { panic("a bug") }

func TestRunReturnsPanicWithItsStack(t *testing.T) {
	sess, err := session.New(session.Config{ReadFile: panickingRead})
	if err != nil {
		t.Fatal(err)
	}
	out, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	script, _ := drive.Parse("x.kv", []byte("IMPORT a.csv"))
	_, err = Run(&World{Sessions: sess, Script: script, In: strings.NewReader(" "), Out: out})
	caught, isPanic := err.(*crashreport.Panic)
	if !isPanic || !strings.Contains(string(caught.Stack), "panickingRead") {
		t.Errorf("got %v, want the panic of panickingRead", err)
	}
}

func TestScreenshotsLeaveOtherFilesAlone(t *testing.T) {
	s := newHarness(t, threePuts, 60, 16)
	t.Chdir(t.TempDir())
	for _, name := range []string{"conclave-1.svg", "conclave-2.txt"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	// A word undoes its own screenshots.
	s.press("s", "home", "ssx")
	const want = "[conclave-1.svg conclave-2.txt conclave-3.svg conclave-3.txt]"
	if got, _ := filepath.Glob("*"); fmt.Sprint(got) != want {
		t.Errorf("the files are %v, want %s", got, want)
	}
}
