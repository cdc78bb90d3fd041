package tui

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
	"conclave/util/testutil/testsize"
)

const scriptWithError = "PUT alice 1\nKILL n1\nGET alice\nRECOVER n1\nGET alice\n"

// passedErrors returns the messages that the dashboard would print for the errors that it has passed.
func (s *harness) passedErrors() (messages []string) {
	for _, f := range s.m.world.Sessions.Tooling().ScriptReport().PassedErrors() {
		messages = append(messages, f.Message)
	}
	return messages
}

func TestScriptPassesError(t *testing.T) {
	const paragraph = "# steps: paragraphs\nSAY One step.\n" + scriptWithError
	for _, script := range []string{scriptWithError, paragraph} {
		for _, key := range []string{"g", "p"} {
			s := newHarness(t, script, 80, 24)
			s.ticks = 1000
			s.press(key).shows("‖ press space", "RECOVER n1 first.", "n1 is down").hides("failed")
			s.press("space").pressUntil("space", "finished").hides("failed")
			got := s.passedErrors()
			if len(got) != 1 || !strings.HasSuffix(got[0], "write GET alice => ERROR UNAVAILABLE") {
				t.Errorf("%s has passed %q", key, got)
			}
			if s.press("#0", "enter"); s.passedErrors() != nil {
				t.Errorf("at the start, the script has passed %q", s.passedErrors())
			}
		}
	}
	s := newHarness(t, scriptWithError, 80, 24)
	s.reopen("--step=5")
	s.shows("finished").press("B", "B", "B").shows("step 2 of 5")
}

func TestErrorIsReportedOncePlaybackHasPausedAtIt(t *testing.T) {
	// carol's error is still open at the pause, but the script expects it.
	const script = "KILL n1\ncarol: GET bob\nGET alice\nRECOVER n1\ncarol: EXPECT ERROR UNAVAILABLE\n"
	for _, test := range []struct {
		keys       []string
		isReported bool
	}{
		{[]string{"g"}, true},
		{[]string{"p"}, true},
		{[]string{"g", ":NODES", "enter"}, true},
		{[]string{"g", ":RECOVER n1", "enter"}, true},
		{[]string{"g", ":bob: PUT zoe 1", "enter"}, true},
		{[]string{"g", "space"}, true},
		{[]string{"g", "B"}, false},
		{[]string{"space", "space"}, false},
	} {
		s := newHarness(t, script, 80, 24)
		s.ticks = 1000
		got := s.press(test.keys...).passedErrors()
		isReported := len(got) == 1 && strings.HasSuffix(got[0], "write GET alice => ERROR UNAVAILABLE")
		if isReported != test.isReported || len(got) > 1 {
			t.Errorf("after %q, the command reports %q", test.keys, got)
		}
	}
}

func TestScriptStopsAtOtherErrors(t *testing.T) {
	saved := filepath.Join(t.TempDir(), "run.kv")
	for script, advice := range map[string]string{
		"PUT a x\nINCR a\nGET a\n":                                "INCR a => ERROR NOT_INTEGER",
		"KILL n1\nGET a => 1\nGET zoe\n":                          "1 statement was not run. To go on, correct line 2",
		"KILL n1\nBEGIN ON n1\nPUT zoe 1\n":                       "No transaction then begins",
		"KILL n3\nBEGIN\nPUT a 1\nINCR zoe\nCOMMIT\n":             "An open transaction then goes on",
		scriptWithError + "SAVE " + lang.Quote(saved) + "\nGET a": "expect each earlier error",
	} {
		s := newHarness(t, script, 200, 40).press("g", "g")
		s.shows("✗ failed", advice).hides("keep-going")
	}
	if _, err := os.Stat(saved); err == nil {
		t.Error("SAVE has run after the error")
	}
}

func TestSessionNameAmongSingleKeys(t *testing.T) {
	const script = "PUT a 1\nPUT a 2\nPUT a 3\n"
	for _, name := range []string{"t1", "b", "T2", "n1", "g_2", "t-1", "t1a", "s1", "p", "Kyle", "eve", "é1"} {
		s := newHarness(t, script, 120, 40).press("space")
		theme := s.m.styles.Name
		for _, r := range name + ": GET a" {
			s.press(ifElse(r == ' ', "space", string(r)))
		}
		s.press("enter").shows("step 1 of 3")
		if s.last.Session != name || s.last.Value.S != "1" {
			t.Errorf("%s: the statement has run in %s, and has read %v", name, s.last.Session, s.last.Value)
		}
		if s.m.styles.Name != theme || s.m.playback.speed != 1 || s.m.selectedCard() >= 0 {
			t.Errorf("%s: a key was not undone:\n%s", name, s.screen())
		}
	}
	// These keys stay keys. A slash stands for a pause.
	for _, keys := range []string{"g: ", "n: ", "t1/: ", "b/: ", "t1:G", "f1: "} {
		s := newHarness(t, script, 120, 40).press("space")
		for _, r := range keys {
			if r == '/' {
				later := s.m.now().Add(time.Second)
				s.m.now = func() time.Time { return later }
			} else {
				s.press(ifElse(r == ' ', "space", string(r)))
			}
		}
		if s.m.prompt.isOpen {
			t.Errorf("%q has opened the prompt with %q", keys, s.m.ui.Command.Text)
		}
	}
}

// playWithoutPauses plays the script as --no-pause does, and returns the header's mode before each timer.
func (s *harness) playWithoutPauses() (modes []scene.Mode) {
	s.t.Helper()
	const maxTicks = 20_000
	s.reopen("--no-pause")
	for s.m.playback.state == scriptPlaying && len(modes) < maxTicks {
		modes = append(modes, s.m.headerMode())
		s.send(s.timer)
	}
	s.shows("■ finished")
	return modes
}

func TestNoPause(t *testing.T) {
	caption := strings.Repeat("word ", 20) + "end"
	const commit = "BEGIN ON n2; PUT a 1; PUT zoe 2\n"
	for name, script := range map[string]string{
		"question":   `ASK "` + caption + `" CHOICES a | b ANSWER a` + "\nGET a\n",
		"pause":      "SAY " + caption + "\nPAUSE\nGET a\n",
		"error":      scriptWithError + "SAY " + caption,
		"breakpoint": commit + "BREAK decision.logged\nCOMMIT\nSAY " + caption,
		"wait":       commit + "KILL n2 AT decision.logged\nCOMMIT\nbob: GET a\nSAY " + caption,
		"no quorum":  "CLUSTER REPLICAS 3 RANGES 1\nKILL n1 n2\nSAY " + caption,
	} {
		t.Run(name, func(t *testing.T) {
			s := newHarness(t, script, 80, 24)
			for i, mode := range s.playWithoutPauses() {
				if mode != scene.Playing {
					t.Fatalf("before timer %d, the mode is %v", i, mode)
				}
			}
			if longest := slices.Max(s.delays); longest < readingTime([]string{caption}) {
				t.Errorf("the longest delay is %v", longest)
			}
		})
	}
}

func TestLessonsFinishWithoutPauses(t *testing.T) {
	testsize.NeedFull(t)
	for _, name := range lang.Lessons() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newHarness(t, name, 80, 24)
			s.playWithoutPauses()
			if passed := s.passedErrors(); passed != nil {
				t.Errorf("the lesson has passed %q", passed)
			}
		})
	}
}

func TestScriptWithoutCaptionsNamesSay(t *testing.T) {
	newHarness(t, "PUT a 1 # the answer\n", 80, 24).shows("SAY Bob pays Joe.").hides("the answer")
	newHarness(t, "PUT a 1\nSAY Done.\n", 80, 24).shows("press space to start").hides("SAY")
}

func TestDashboardShowsResultsOfPrompt(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	sess := s.m.world.Sessions
	stmts, _ := lang.ParseLine("GET bob", 1)
	sess.Tooling().SetPromptResults(sess.Execute(stmts[0], session.Place{File: "-"}))
	s.reopen("DASHBOARD")
	s.shows("GET bob", "you can type statements")
	if s.m.isEditing() {
		t.Error("the prompt is open, so a first q would not quit")
	}
}
