package tui

import (
	"os"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/webpage"
	"conclave/util/testutil/testsize"
)

func TestLongSearchShowsItsFirstResults(t *testing.T) {
	testsize.NeedFull(t)
	s := newHarness(t, "", 80, 24)
	t.Chdir(t.TempDir())
	const script = "CLUSTER SITES A=1 | B=1 | C=1\nSET protocol three-phase\nT1: BEGIN; INCR A; INCR B; INCR C; COMMIT\n"
	if err := os.WriteFile("t.kv", []byte(script), 0o666); err != nil {
		t.Fatal(err)
	}
	hasPreview := false
	s.onUpdate = func(msg tea.Msg) {
		if _, isPreview := msg.(searchPreview); isPreview {
			hasPreview = true
			s.shows(previewTitle, "T1 COMMIT  committed, OUTCOME_UNKNOWN")
			s.m.driver.Interrupt()
		}
	}
	s.press(":EXPLORE t.kv CRASHES 2", "enter").hides(previewTitle)
	if !hasPreview {
		t.Errorf("no preview before\n%s", s.screen())
	}
}

// exploreToViolation runs an EXPLORE that finds a violation, after a commit and in an open transaction.
func exploreToViolation(s *harness) {
	s.t.Chdir(s.t.TempDir())
	const script = "CLUSTER SITES Bank: | Paris: A=100 | Delhi: B=100\nSET without wait-before-abort\n" +
		"BEGIN; PUT A 90; PUT B 110; COMMIT\n"
	if err := os.WriteFile("t.kv", []byte(script), 0o666); err != nil {
		s.t.Fatal(err)
	}
	s.ticks = 10_000
	s.enter("DASHBOARD COUNTEREXAMPLE").shows("there is no counterexample")
	s.enter("PUT bob 7; BEGIN; PUT joe 8").enter("EXPLORE t.kv CRASHES 1")
}

func TestCounterexampleIsPlayedBesideTheUsersRun(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	exploreToViolation(s)
	s.shows("VIOLATION after", "1. Bank sent PREPARE", "may have committed already.", "DASHBOARD COUNTEREXAMPLE")
	own := s.m.driver.Sessions()
	numEvents := own.Cluster().TraceTotal()
	for _, quit := range [][]string{{"q"}, {":QUIT", "enter"}} {
		s.enter("DASHBOARD COUNTEREXAMPLE").shows("q returns to your cluster", "Paris").hides("bob")
		s.pressUntil("space", "DOWN").press("B").hides("DOWN")
		s.press(quit...).shows("bob=7", "joe=8").hides("Paris")
		if s.m.world.Sessions != own || own.Cluster().TraceTotal() != numEvents || s.m.mustQuit() {
			t.Fatalf("after %v, the user's run has changed:\n%s", quit, s.screen())
		}
	}
}

func TestPageReturnsFromACounterexample(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	exploreToViolation(p.harness)
	p.enter("DASHBOARD COUNTEREXAMPLE")
	p.send(webpage.Action{Name: "next"})
	if l := p.panel().Lesson; l == nil || !strings.Contains(l.Counterexample, "Paris") || l.Step == 0 {
		t.Fatalf("the panel has the script %+v", l)
	}
	p.enter("PUT own 41")
	p.send(webpage.Action{Name: "restart"})
	if l := p.panel().Lesson; l == nil || l.Step != 0 || l.IsOffScript {
		t.Fatalf("after a new start, the panel has the script %+v", l)
	}
	p.hides("own=41")
	p.tap("Return to your cluster")
	if p.shows("bob=7"); p.panel().Lesson != nil {
		t.Errorf("the panel still has the script %+v", p.shown.Lesson)
	}
}

func TestSeekPassesACounterexample(t *testing.T) {
	const script = "EXPLORE t.kv => ERROR ANOMALY\nDASHBOARD COUNTEREXAMPLE\nGET a\n"
	s := newHarness(t, script, 80, 24)
	t.Chdir(t.TempDir())
	if err := os.WriteFile("t.kv", []byte("SET protocol none\nMSET bob 1 zoe 1\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	s.press(":3", "enter").hides(counterexampleName + " ").shows("step 3 of 3")
	s.press(":1", "enter", "space").shows("q returns to your cluster")
}
