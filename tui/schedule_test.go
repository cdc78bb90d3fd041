package tui

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	lockingSites = "CLUSTER SITES X=0 | Y=0; SET mode locking"
	deadlockPlay = "PLAY r1(X) r2(Y) w1(Y) c1 w2(X) c2"
)

// pausedPlay returns a dashboard on which line is paused before its first step.
func pausedPlay(t *testing.T, line string) *harness {
	return newHarness(t, "", 80, 24).press(lockingSites, "enter", line, "enter", "space")
}

func TestPlayMarksItsSteps(t *testing.T) {
	s := pausedPlay(t, deadlockPlay).shows("PLAY ▸r1(X) r2(Y) w1(Y) c1 w2(X) c2")
	s.pressUntil("right", "PLAY ✓r1(X)→0 ✓r2(Y)→0 [w1(Y) waiting] [c1 deferred] ▸w2(X) c2")
	s.press("left").shows("[w1(Y) waiting] ▸c1 w2(X)")
	s.ticks = 1000
	s.press("space").shows("✓w1(Y) ✓c1 [w2(X) victim] [c2 skipped]",
		"order r1(X) r2(Y) a2 w1(Y) c1")
	s.press("LOCKS", "enter").shows("[c2 skipped]")
	s.press("PUT X 1", "enter").hides("[c2 skipped]")
	s.press("BACK 2", "enter").hides("✓r1(X)", "T1@")
}

func TestOnePressIsOneStep(t *testing.T) {
	t.Parallel()
	const line = "PLAY r1(X) r2(Y) w1(Y) w2(X) c1 c2"
	stops := [][]string{
		{"▸r1(X)", "timeline"},
		{"▸r2(Y)", "r1(X) → 0"},
		{"▸w1(Y)", "r2(Y) → 0"},
		{"▸w2(X)", "wait-for graph", "X(Y)"},
		{"[w1(Y) waiting] [w2(X) waiting]", "a cycle: deadlock"},
		{"▸c1", "T2 ✗ victim"},
		{"order r1(X) r2(Y) a2 w1(Y) c1", "c1 → committed"},
	}
	walk := func(s *harness, forward, back string) {
		for _, want := range stops[1:] {
			s.press(forward).shows(want...).hides("GET", "PROBE")
		}
		for _, want := range slices.Backward(stops[:len(stops)-1]) {
			s.press(back).shows(want...)
		}
	}
	walk(pausedPlay(t, line), "right", "left")
	walk(pausedPlay(t, line), "pgdown", "pgup")
	walk(pausedPlay(t, line).press("esc"), "right", "pgup")
	for _, cluster := range []string{
		"CLUSTER SITES X=0 Y=0", "CLUSTER NODES 1; PUT X 0; PUT Y 0",
		"CLUSTER LATENCY 1ms 5ms SITES X=0 | Y=0",
		"CLUSTER REPLICAS 3; PUT X 0; PUT Y 0; SPLIT Y",
	} {
		script := "# steps: paragraphs\n" + cluster + "; SET mode locking\n" + line +
			"\nSAY Done.\n\nSCAN\n"
		s := newHarness(t, script, 80, 24).press("pgdown")
		walk(s, "pgdown", "pgup")
		s.press("pgup", "space").shows("Done.").press("left").shows(stops[5]...).press("right").
			shows("Done.")
	}
}

func TestPlayShowsWhatHasGoneWrong(t *testing.T) {
	s := pausedPlay(t, "VOTE n3 NO; PLAY w1(X=N+1) w1(Y) c1 r2(X) c2")
	s.press("right").shows("N is not set")
	s.press("right", "right").shows("▸r2(X)", "PREPARE").hides("timeline")
	s.press("right").shows("timeline")
}

func TestPreventedWaitIsNoDeadlock(t *testing.T) {
	for _, line := range []string{"PLAY w1(X) w2(X)", "a: BEGIN; PUT X 1; b: BEGIN; PUT X 2"} {
		s := newHarness(t, "", 80, 24).enter("SET deadlock wait-die").enter(lockingSites).
			enter(line)
		s.shows("✗ dies", "was prevented").hides("→ deadlock", "has ended", "snapshot")
	}
}

func TestScheduleDrawsPrecedenceGraph(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("SCHEDULE r2(A) w1(A) r3(B)")
	s.shows("│ T2 │───────▸│ T1 │        │ T3 │", "3 serial orders: T2 T1 T3, T2 T3 T1",
		"2pl: yes", "U2(A) X1(A)")
	s.enter("SCHEDULE r1(A) r1(B) w2(A) w2(B) w1(A)").
		shows("A,B", "─ A ─", "the cycle T1 → T2 → T1", "2pl: no")
}

func TestPastedSchedulesAreEachClassified(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.paste("S1: r1(A) w2(A)\rS2:\rT1\tT2\rR(A)\r\tW(A)\rW(A)")
	s.press("enter").shows("S1      S2", "conflict-serializable  yes     no")
}

func TestPasteShowsUnreadTextAndAssumedCommits(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.paste("S1: w1(A) r2(A)\rS2: w1(A) c1 r2(A) c2\rNeither has ended.")
	const unread = `not read as steps, line 3: "Neither has ended."`
	s.shows(unread).press("enter")
	s.shows(unread, "cascadeless            yes*    yes", "* depends on an assumed commit")
}

func TestPastedLocksAreJudged(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.paste("TA|TB\rS(A)|\rU(A)|\r|X(A)\rS(B)|\rC|\r")
	s.shows("SCHEDULE S1(A)", "TA is T1").hides("legal")
	s.press("enter").shows("not two-phase", "S1(B) comes after U1(A)", "T2 has no c or a").
		hides("2pl: yes")
	s.enter("H1: SCHEDULE w1(A) r2(A) c2 ...; H2: SCHEDULE w1(A) r2(A) c1")
	s.shows("H1: T1 has no", "H2: a transaction without", "recoverable: yes").hides("new session")
}

func TestErrorsOfSchedulesShowTheirReason(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("SCHEDULE "+strings.Repeat("r1(A) ", 40)+"oops").
		shows(`"oops"`, "remove it")
	s.press("SCHEDULE ").
		paste("T1: R(A) W(A)\rT2: R(A) W(A)")
	s.press("enter").shows("not how their steps interleave").hides("expected steps")
}

func TestLogDoesNotCutNameToAnother(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("MSET A 100 joe 1 zoe 1").
		enter("PLAY r1(A) w1(A=A-50) r2(A) w2(A=A*2) c2 a1")
	s.hides("COMMITTED T1…", "COMMITTED T1 of…", "COMMITTED T1 @")
}

func TestPlayStepsWithoutEvents(t *testing.T) {
	s := newHarness(t, "PLAY w1(a) w2(b) c1 c2\n", 80, 24)
	s.press("n").shows("▸w1(a) w2(b)").press("n").shows("✓w1(a) ▸w2(b)").press("n").
		shows("✓w2(b) ▸c1")
	s.press("B", "space").shows("order w1(a) w2(b) c1 c2").press("b").shows("✓c1 ▸c2")
}

func TestLongScheduleShowsCurrentStep(t *testing.T) {
	s := newHarness(t, "PLAY "+strings.Repeat("w1(a_long_name_of_an_item) ", 9)+"c1\n", 80, 24)
	s.press("n").shows("PLAY ▸w1").hides("PLAY…").pressUntil("n", "▸c1").shows("PLAY…")
}

func TestFaultDuringPlayIsSaved(t *testing.T) {
	s := pausedPlay(t, "PLAY w1(X) w1(Y) c1 r2(X) c2").press("esc")
	s.pressUntil("n", "is at the commit point").press("esc")
	s.ticks = 10_000
	s.press("KILL n1", "enter").shows("[c1 outcome unknown] [r2(X) waiting] [c2 deferred]").
		hides("timeline")
	s.press("RECOVER n1", "enter").
		shows("[c1 committed] ✓r2(X)→T1 ✓c2", "order w1(X) w1(Y) c1 r2(X) c2")
	file := filepath.Join(t.TempDir(), "it.kv")
	s.press("SAVE '"+file+"'", "enter")
	saved, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	again := newHarness(t, string(saved), 80, 24).press("g")
	again.shows("finished", "order w1(X) w1(Y) c1 r2(X) c2")
}

func TestScreenAnswersExamQuestions(t *testing.T) {
	script, err := os.ReadFile("../engine/testdata/statements/play_exams.kv")
	if err != nil {
		t.Fatal(err)
	}
	s := newHarness(t, string(script), 80, 24)
	for _, answer := range [][]string{
		{"order r1(x) r2(x) w1(y) c1 w2(x) c2"},
		{
			"T3 → T1 → T2 → T3",
			"[X4(B) waiting]",
			"order S1(A) r1(A) X2(B) w2(B) S3(C) r3(C) a3 X2(C)",
		},
		{"→ wounded", "✓X3(D) [X4(C) waiting] [X3(A) waiting]", "[X2(D) skipped]"},
		{"[X4(C) dies]", "[X3(A) dies]", "[S1(B) waiting]", "✓X2(D)"},
		{"T2 ✗ victim", "at n2", "at n3", "x1=101 x2=102"},
		{"lock lost", "x1=100 x2=20 x3=300 x4=400"},
		{"[c2 conflict]"},
		{"✓r2(x2)→20", "✓r2(x1)→10", "finished"},
	} {
		s.press("space").shows(answer...)
	}
}

func TestTimelineShowsExplicitBegins(t *testing.T) {
	for lines, want := range map[string]string{
		"PLAY b2 w1(A) c1 r2(A) c2":         "┌ b2",
		"PLAY w1(A) b2 r2(A) c1 c2":         "┌ b2",
		"PLAY b2\nPLAY w1(A) c1 r2(A) c2":   "┌ b2",
		"T2: BEGIN; PLAY w1(A) c1 r2(A) c2": "┌ b2",
		"PLAY w1(A) c1 r2(A) c2":            "┌ r2(A)",
	} {
		s := newHarness(t, "", 120, 40)
		s.ticks = 1000
		for line := range strings.SplitSeq(lines, "\n") {
			s.press(line, "enter")
		}
		s.shows(want, "┌ w1(A)", "└ c2").hides("┌ b1")
	}
}
