package tui

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"conclave/tui/internal/screen"
	"conclave/tui/internal/watch"
)

// TestPlainLecture plays a script without any comment, which has three acts, two questions and a missing rule.
func TestPlainLecture(t *testing.T) {
	source, err := os.ReadFile("testdata/talk.kv")
	if err != nil {
		t.Fatal(err)
	}
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			s := newHarness(t, string(source), size[0], size[1])
			s.press("space").shows("Act 1.", "step 4 of 37")
			s.pressUntil("space", "shown above").press("space").shows("Act 2.").hides("─ WHY")

			const inDoubt = "T101 is in doubt on Paris and Delhi"
			s.pressUntil("space", "What can Paris do now?").shows("a) commit   b) wait   c) abort").hides(inDoubt)
			s.press("b").shows("▸b) wait").hides(inDoubt)
			s.press("enter").shows("✓ right", inDoubt)

			s.pressUntil("space", "─ WHY").showsOnce("T101 aborted, because").shows("T101 ABORTED")
			s.press("space").shows("Waiting is slow.", "T101 aborted, because").hides("─ WHY")
			s.press("space").shows("Act 3.")

			s.pressUntil("space", "Will the sum be 200").shows("network partition").hides("T101 is in doubt")
			s.pressUntil("space", "─ WHY T101").showsOnce("T101 committed, but")
			s.press("space").shows("That is why", "finished").hides("the script failed", "─ WHY")
			if passed := s.passedErrors(); len(passed) != 2 {
				t.Errorf("the script has passed %q, and not one unknown outcome and one anomaly", passed)
			}
		})
	}
}

func (s *harness) showsOnce(text string) *harness {
	s.t.Helper()
	if n := strings.Count(s.screen(), text); n != 1 {
		s.t.Errorf("the screen has %q %d times:\n%s", text, n, s.screen())
	}
	return s
}

func TestSetupRunsWithTheNextStep(t *testing.T) {
	const script = "CLUSTER NODES 2\nSET mode locking\nPUT a 1\nRESET\nINVARIANT m SUM = 0\nGET a\nRESET\n"
	for _, keys := range [][2]string{{"space", "B"}, {"pgdown", "pgup"}} {
		next, back := keys[0], keys[1]
		s := newHarness(t, script, 80, 24)
		for _, step := range []int{3, 6, 7} {
			s.press(next).shows(fmt.Sprintf("step %d of 7", step))
		}
		for _, step := range []int{6, 3, 0} {
			s.press(back).shows(fmt.Sprintf("step %d of 7", step))
		}
	}
	// Links and --step reach each step, as they did when each took a key press.
	s := newHarness(t, script, 80, 24)
	for _, step := range []int{1, 2, 5, 4, 7, 1} {
		s.press(fmt.Sprint("#", step), "enter").shows(fmt.Sprintf("step %d of 7", step))
	}
	s.press("space").shows("step 3 of 7")
}

func TestWhereSetupEndsAKeyPress(t *testing.T) {
	for script, want := range map[string]string{
		"INVARIANT m SUM = 5\nSAY Next.\n":                   "step 1 of 2",
		"SET mode locking\nPAUSE\nSAY Next.\n":               "step 1 of 2",
		"RESET\nASK Why ANSWER x\nSAY Next.\n":               "step 1 of 2",
		"# steps: paragraphs\nSET mode locking\n\nSAY Next.": "step 1 of 2",
	} {
		newHarness(t, script, 80, 24).press("space").shows(want).hides("┃ Next.")
	}
	// The remote starts a schedule after the set-up, and does not run all of it.
	s := newHarness(t, "SET mode locking\nPLAY r1(a) w1(a) c1\n", 80, 24)
	s.press("pgdown").shows("step 2 of 2").hides("finished")
}

func TestScriptPassesViolations(t *testing.T) {
	for script, code := range map[string]string{
		"MSET a 1 z 1\nINVARIANT m SUM = 2\nPUT a 5\n":                                      "INVARIANT",
		"INVARIANT m SUM = 0\nAFTER 1s PUT a 5\nBEGIN; PUT z 0\nADVANCE 2s\nCOMMIT\n":       "INVARIANT",
		"SET without conflict-check\na: BEGIN; INCR k\nb: INCR k\na: COMMIT\nmain: CHECK\n": "ANOMALY",
	} {
		s := newHarness(t, script+"PUT last 0\nSAY The end.\n", 80, 24)
		s.pressUntil("space", "The end.").hides("the script failed")
		if passed := s.passedErrors(); len(passed) == 0 || !strings.HasSuffix(passed[0], "=> ERROR "+code) {
			t.Errorf("%q has passed %q", script, passed)
		}
	}
}

func TestLabelPicksItsChoice(t *testing.T) {
	const script = "PUT a 1\nASK Which CHOICES one | two | three | four | five ANSWER five\nPUT a 2\n"
	open := func() *harness { return newHarness(t, script, 80, 24).press("space") }
	open().press("e").shows("▸e) five").press("enter").shows("✓ right")
	open().press("a", "enter").shows("✗ wrong")
	// A label can still start a statement, and b goes back once its choice is picked.
	open().press("begin", "enter").shows("began").hides("▸b)")
	open().press("b", "b").hides("Which")
}

func TestAutocommitCountsTheMessagesThatWhyCounts(t *testing.T) {
	s := newHarness(t, "SET mode locking\nMSET alice 1 zoe 2\nWHY\n", 120, 40)
	s.press("space").shows("in two phases, 8 messages")
	s.press("space").shows("Cost: 8 messages")
}

func TestWhyDoesNotRepeatTheCaptionOfAnAccount(t *testing.T) {
	const script = "SAY It commits as T1.\nBEGIN; PUT a 1; PUT zoe 2\nCOMMIT\n"
	s := newHarness(t, script, 80, 24).press("#4", "enter", ":KILL n1 AT votes.in", "enter", ":COMMIT", "enter")
	s.press(":WHY", "enter").showsOnce("T1 is in doubt")
}

func TestOpenQuestionHidesWhatFollows(t *testing.T) {
	const script = "ASK \"Which node must die?\" CHOICES n1 | n2 | n3 ANSWER n1\nKILL n1\n"
	s := newHarness(t, script, 80, 24).press("space").shows("Which node must die?").hides("KILL n1")
	s.m.ui.Focus.Panel = screen.Script
	s.shows("ASK …").hides("KILL n1")
	s.m.ui.Focus = defaultFocus
	s.press("a", "enter").shows("✓ right", "next  KILL n1")
	newHarness(t, "ASK \"What does it return?\" ANSWER 1\nINCR n1\n", 80, 24).press("space").shows("next  INCR n1")
}

func TestHiddenCaptionTakesNoKeyPress(t *testing.T) {
	const notice = "are hidden: u undoes"
	for _, script := range []string{
		"SAY One\nPUT a 1\nSAY Two\nPUT a 2\nSAY Three\n",
		"SAY One\nPUT a 1\nSAY Two\nPAUSE\nPUT a 2\nSAY Three\n",
		"# steps: paragraphs\nSAY One\n\nPUT a 1\n\nSAY Two\nGET a # hidden\n\nPUT a 2\n\nSAY Three\n",
	} {
		s := newHarness(t, script, 80, 24).press("#2", "enter", ":KILL n3", "enter").shows("next  PUT a 2")
		s.press("space").shows("step 4 of 5", "PUT a 2", notice).hides("Two", "press space")
		s.press("space").shows("finished", notice).hides("Three")
		s.press("u", "space").shows("┃ Two").hides(notice)
	}
	s := newHarness(t, "PUT a 1\nSAY Two\nASK Why ANSWER x\nPUT a 2\n", 80, 24).press("space", ":KILL n3", "enter")
	s.press("space").shows("┃ Two", "┃ Why").hides(notice)
}

func TestPauseAtAnErrorNamesItsPlace(t *testing.T) {
	s := newHarness(t, "KILL n1\nGET bob\nSAY That failed.\nRECOVER n1\n", 80, 24)
	s.press("g").shows("┃ That failed.", "paused at line 4, because of the error in line 2")
}

func TestHiddenStepRunsWithTheNext(t *testing.T) {
	const script = "# steps: paragraphs\nPUT a 1 # hidden\n\nGET a => 1 # hidden\n\nSAY Hello\nGET a\n"
	s := newHarness(t, script, 80, 24)
	s.press("space").shows("┃ Hello", "step 3 of 3")
	s.press("B").shows("step 0 of 3")
	s.press("#1", "enter").shows("step 1 of 3")
}

func TestReloadKeepsTheAnswersToUnchangedQuestions(t *testing.T) {
	const sum, other = "ASK \"Two plus two?\" ANSWER 4\n", "ASK \"One plus three?\" ANSWER 4\n"
	for edited, want := range map[string]string{
		sum + "PUT a 1\nSAY The end.\n":         "1 of 1 right",
		"PUT b 1\n" + other + sum + "PUT a 1\n": "1 of 2 right, 1 skipped",
		sum + sum + "PUT a 1\n":                 "1 of 2 right, 1 skipped",
		other + "PUT a 1\n":                     "0 of 1 right, 1 skipped",
	} {
		s := newHarness(t, sum+"PUT a 1\nSAY The edn.\n", 80, 24)
		s.press("space", "4", "enter", "g").shows("1 of 1 right")
		r := &reloader{m: s.m, shown: watch.Of(s.m.driver.Script(), nil), pending: watch.Of(parseScript(t, edited), nil)}
		s.runCmd(r.start())
		s.shows(want)
	}
}

func TestResultListCountsTheMessagesThatWhyCounts(t *testing.T) {
	s := newHarness(t, "SET mode locking\nMSET alice 1 zoe 2\nPUT bob 1\n", 120, 40).press("g")
	s.press("@").shows("in two phases, 8 messages").hides("12 messages")
}
