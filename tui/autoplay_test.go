package tui

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"conclave/repl/session"
)

// Playback stops at a PAUSE, continues on space, and produces the same trace as a plain run.
func TestPlaybackRunsScript(t *testing.T) {
	s := newHarness(t, inDoubtScript, 120, 40)
	// Let playback's timers fire at once, for more ticks than the script needs.
	s.ticks = 1000
	s.press("p").shows("‖ press space", "What will Alice get?")
	if n := s.m.scene.Script.Done; n != 13 {
		t.Errorf("%d statements ran before the PAUSE", n)
	}
	s.press("space").shows("finished", "resent it.").hides("playing")
	plain, err := session.New(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	for _, st := range parseScript(t, inDoubtScript).Statements() {
		plain.Execute(st, session.Place{File: "test.kv"})
	}
	a, b := s.m.driver.Sessions().Cluster().Trace(0), plain.Cluster().Trace(0)
	if len(a) != len(b) || a[len(a)-1] != b[len(b)-1] {
		t.Errorf("%d trace events, but %d without the dashboard", len(a), len(b))
	}
}

// Between two events the displayed time advances to the next arrival, while virtual time does not.
func TestMessagesMoveWhilePlaying(t *testing.T) {
	s := newHarness(t, latencyScript, 120, 40)
	s.pressUntil("space", "joe 9").press("space", "p")
	moved := map[string]bool{}
	for range 12 {
		s.ticks = 1
		now := s.m.driver.Sessions().Cluster().Now()
		s.send(tick{s.m.playback.generation, len(moved) + 1})
		if s.m.driver.Sessions().Cluster().Now() != now {
			break
		}
		for line := range strings.SplitSeq(s.screen(), "\n") {
			if strings.Contains(line, "PREPARE joe") {
				moved[line] = true
			}
		}
	}
	if len(moved) < 3 {
		t.Errorf("PREPARE was drawn in only %d positions", len(moved))
	}
	s.press("space")
	if s.m.playback.timeOffset != 0 {
		t.Error("the displayed time differs from virtual time while paused")
	}
}

func TestSpeed(t *testing.T) {
	slow, fast := newHarness(t, inDoubtScript, 80, 24), newHarness(t, inDoubtScript, 80, 24)
	slow.press("-", "p")
	fast.press("++", "p").shows("playing 4x")
	if a, b := slow.delays[0], fast.delays[0]; a != 8*b || b < time.Millisecond {
		t.Errorf("delay = %v at 0.5x and %v at 4x", a, b)
	}
	for range 20 {
		fast.press("+")
	}
	fast.shows("playing 32x")
}

// Space pauses playback, n steps while it is paused, and p stops it.
func TestSpacePausesPlayback(t *testing.T) {
	s := newHarness(t, inDoubtScript, 80, 24)
	s.press("p").shows("playing").press("space").shows("paused")
	done := s.m.scene.Script.Done
	s.press("n")
	if s.m.scene.Script.Done == done && !s.m.driver.UnderWay() {
		t.Error("n did nothing while playback was paused")
	}
	s.press("space").shows("playing").press("p").shows("paused")
	if s.m.playback.state.isAutoplay() {
		t.Error("p did not stop playback")
	}
}

// g runs in batches, and esc between two batches stops it.
func TestInterruptRunToEnd(t *testing.T) {
	s := newHarness(t, strings.Repeat("INCR a\n", 100), 80, 24)
	_, cmd := s.m.Update(keyOf("g"))
	s.m.Update(keyOf("esc"))
	s.runCmd(cmd)
	if n := s.m.scene.Script.Done; n == 0 || n > 2*stepsPerJob {
		t.Errorf("stopped after %d of 100 statements", n)
	}
	s.press("g").shows("step 100 of 100", "finished")
}

// Uninterrupted, the participants would query n3 for 100,000 hours of virtual time.
func TestInterruptStatement(t *testing.T) {
	s := newHarness(t, inDoubtScript, 80, 24)
	s.pressUntil("space", "outcome unknown").press(":ADVANCE 100000h")
	_, cmd := s.m.Update(keyOf("enter"))
	finished := make(chan struct{})
	go func() {
		s.runCmd(cmd)
		close(finished)
	}()
	for stopped := false; !stopped; {
		select {
		case <-finished:
			stopped = true
		default:
			// The interrupt is repeated, because the job may not have started yet.
			s.m.driver.Interrupt()
			runtime.Gosched()
		}
	}
	if now := time.Duration(s.m.driver.Sessions().Cluster().Now()); now >= 100_000*time.Hour {
		t.Errorf("ADVANCE ran to completion: %v", now)
	}
	s.press("b").shows("T4 is in doubt").hides("h0m")
}

// The following tests cover the steps of a script.

func TestCoreLessonsTakeFewPresses(t *testing.T) {
	total := 0
	for name := range strings.FieldsSeq(
		"hello snapshot conflict two-phase crash in-doubt write-skew replicas") {
		total += newHarness(t, name, 80, 24).m.scene.Step.Count
	}
	if total >= 260 {
		t.Errorf("the core lessons take %d presses", total)
	}
}

// Going to a step shows the same screen as playing up to it, from either side and off script.
func TestSeek(t *testing.T) {
	const script = "# steps: paragraphs\nSAY One.\nPUT a 1\nPUT z 1\n\nSAY Two.\nMSET a 2 z 2\nNODES\n\n" +
		"SAY Three.\nKILL n3\n\nSAY Four.\n"
	want := newHarness(t, script, 80, 24).press("space", "space").shows("step 2 of 4").screen()
	for _, before := range [][]string{
		nil, {"space"}, {"g"}, {"space", "n"}, {"space", ":PUT q 1", "enter"},
	} {
		if got := newHarness(t, script, 80, 24).press(before...).
			press("#2", "enter").screen(); got != want {
			t.Errorf("after %q:\n%s\nwant:\n%s", before, got, want)
		}
	}
	s := newHarness(t, script, 80, 24).press("g", "#0", "enter").shows("step 0 of 4").
		hides("a=1 committed @")
	s.press("#5", "enter").shows("there is no step 5: the script has 4 steps")
	s.m.world.startStep = 3
	s.runCmd(s.m.Init())
	s.shows("step 3 of 4", "Three.", "DOWN")
	if err := checkStep(5, parseScript(t, script)); err == nil {
		t.Error("--step 5 is accepted")
	}
}

// If not all nodes fit, the cards go to those that the statement touched or the caption names.
func TestCardsFollowTheFocus(t *testing.T) {
	s := newHarness(t, "", 80, 24).press(":CLUSTER NODES 9; PUT zoe 1", "enter")
	s.shows("╭─ n9 ", "zoe=1 committed @").hides("╭─ n5 ")
	s.press(":SAY Look at n5.", "enter").shows("╭─ n5 ", "╭─ n9 ")
	s.press(":"+strings.Repeat("PUT za 1; PUT zb 1; ", 2)+
		"MSET zc 1 zd 1 ze 1 zf 1 zg 1 zh 1 zi 1 zj 1 zk 1 zl 1 zm 1", "enter")
	s.hides("zoe").press(":GET zoe", "enter").shows("zoe=1 committed @")
}

func TestCardsShowWhatAProtocolIsAbout(t *testing.T) {
	for line, want := range map[string][]string{
		"carol: BEGIN READ ONLY": {"T1 open, snapshot @1"},
		"a: BEGIN LOCKING; GET x; b: BEGIN LOCKING; GET x": {
			"x S-locked by T1, T2", "two-phase locking",
		},
		"BEGIN LOCKING; GET x; COMMIT":                       {"two-phase locking"},
		"SET timestamps truetime":                            {"995.000 to 1005.000"},
		"SET timestamps hlc; CLOCK n1 OFFSET 5ms; PUT kim 1": {"jumped to 1005."},
		"SET protocol percolator; BEGIN ON n3; MSET a 1 k 1; KILL n3 AT votes.in; COMMIT": {
			"primary lock", "PREWRITE",
		},
	} {
		newHarness(t, "", 80, 24).press(":"+line, "enter").shows(want...).
			hides("IN DOUBT", "PREPARED")
	}
}

// A commit's messages are arrows of the one picture, and are nowhere else.
func TestEachMessageIsDrawnOnce(t *testing.T) {
	s := newHarness(t, latencyScript, 120, 40).press("g")
	for label, want := range map[string]int{"PREPARE bob": 1, "YES": 2, " ACK ": 2} {
		if got := strings.Count(s.screen(), label); got != want {
			t.Errorf("%q appears %d times, want %d:\n%s", label, got, want, s.screen())
		}
	}
	s.press("E").shows("[events]").press("E").hides("[events]")
}

// The following tests cover statements that are typed while a script is open.

const narratedScript = `PUT bob 10; PUT joe 2
SAY Now look.
PAUSE
GET bob => 10
SAY It was ten.
alice: BEGIN
alice: PUT bob 3
alice: COMMIT => COMMITTED
GET joe => 2
SAY The end of it.
`

// After the user intervenes, a failed expectation is only a notice, until the user undoes the
// intervention.
func TestScriptContinuesAfterIntervention(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := newHarness(t, narratedScript, size[0], size[1]).pressUntil("space", "Now look.")
		s.press(":PUT bob 9", "enter", "esc").press("space")
		s.shows("the script expected 10; you intervened").hides("failed")
		s.press("space").hides("It was ten.").
			press("1", "K", "K", "space", "space", "space", "space")
		s.press("space", "space", "space").shows("finished").hides("The end of it.", "failed")
		if f := s.m.driver.Failed(); f != nil {
			t.Errorf("the script failed: %+v", f)
		}
	}
	s := newHarness(t, "PUT bob 10\nGET bob => 9\n", 80, 24).
		press("space", ":GET bob", "enter", "B", "space")
	s.shows("the script failed")
}

// A BACK in the script does not count the user's statements, but undoes those that it passes.
func TestScriptBackCountsOwnStatements(t *testing.T) {
	s := newHarness(t, "PUT bob 1\nPUT bob 2\nBACK 1\nGET bob => 1\n", 80, 24).
		press("space", ":PUT joe 5", "enter")
	s.press("space", ":PUT ann 5", "enter", ":PUT ann 6", "enter").shows("ann=6 @").press("space")
	s.shows("bob=1 committed @2", "joe=5 committed @").hides("ann  ", "bob  2")
}

func TestTypingAtAPauseSkipsNothing(t *testing.T) {
	s := newHarness(t, narratedScript, 80, 24).pressUntil("space", "Now look.")
	done := s.m.scene.Script.Done
	s.ticks = 1000
	s.shows("‖ press space").press("PUT ann 5", "enter").shows("‖ press space", "Now look.")
	if got := s.m.scene.Script.Done; got != done {
		t.Errorf("%d statements have run, want %d", got, done)
	}
	s.press("space").shows("GET bob")
	s = newHarness(t, narratedScript, 80, 24)
	s.ticks = 1000
	s.press("p").shows("‖ press space").press("PUT ann 5", "enter").shows("‖ press space")
	s.press("space").shows("The end of it.")
}

func TestExpectationNoticeIsNotTruncated(t *testing.T) {
	s := newHarness(t, "PUT bob 10\nGET bob => ERROR CONFLICT\nSAY Who was it?\n", 80, 24).
		press("space")
	s.press(":PUT bob 9", "enter", "esc", "space")
	s.shows("the script expected ERROR CONFLICT; you intervened")
}

func TestInspectionIsNotIntervention(t *testing.T) {
	s := newHarness(t, "PUT bob 10\nGET bob => 9\n", 80, 24).
		press("space", ":NODES", "enter", "esc", "space")
	s.shows("the script failed")
}
