package tui

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// withWork returns a dashboard with more results, records, keys and events than its screen can show.
// Its 3rd and 18th statements have failed.
func withWork(t *testing.T) *harness {
	var lines []string
	for i := range 26 {
		lines = append(lines, fmt.Sprintf("PUT a%02d x", i))
	}
	// Each line costs a scene, so only a failure ends one.
	lines[2], lines[17] = "INCR a00 1\n", "INCR a01 1\n"
	text := strings.ReplaceAll(strings.Join(lines, "; "), "\n; ", "\n")
	return newHarness(t, "", 100, 24).paste(text + "; BEGIN; PUT bob 1; PUT zoe 2; COMMIT\n")
}

func (s *harness) focusOn(panel screen.Panel) *harness {
	s.m.ui.Focus = screen.Focus{Panel: panel}
	return s
}

func inLesson(t *testing.T) *harness {
	return newHarness(t, "in-doubt", 100, 24).press("space", "space", "space")
}

func inScript(t *testing.T) *harness {
	return newHarness(t, latencyScript+strings.Repeat("GET bob\n", 30), 100, 24).press("space", "space")
}

func onServer(t *testing.T) *harness {
	return newFakeServer(t).serve("ann: PUT bob 1; ann: MSET bob 2 zoe 2")
}

// footerViews has every view, in a state in which each key of its footer has something to act on.
var footerViews = map[string]func(t *testing.T) *harness{
	"empty prompt": func(t *testing.T) *harness { return withWork(t) },
	"typing":       func(t *testing.T) *harness { return withWork(t).press("GE") },
	"SQL":          func(t *testing.T) *harness { return withWork(t).enter("SELECT 1").press("+") },
	"history search": func(t *testing.T) *harness {
		return withWork(t).ctrl('r').press("PUT").ctrl('r')
	},
	"table":             func(t *testing.T) *harness { return withWork(t).enter("WAL n1") },
	"table, no prompt":  func(t *testing.T) *harness { return withWork(t).enter("HELP").press("esc") },
	"help at prompt":    func(t *testing.T) *harness { return withWork(t).press("?") },
	"playing":           func(t *testing.T) *harness { return withWork(t).start("MSET bob 2 zoe 3", 2) },
	"paused":            func(t *testing.T) *harness { return withWork(t).pauseAt("MSET bob 2 zoe 3", 2) },
	"paused, no prompt": func(t *testing.T) *harness { return withWork(t).pauseAt("MSET bob 2 zoe 3", 2).press("esc") },
	"revisit":           func(t *testing.T) *harness { return withWork(t).press("left") },
	"schedule": func(t *testing.T) *harness {
		return newHarness(t, "", 100, 24).pauseAt("PLAY r1(A) w2(A) c1 c2", 2)
	},
	"single keys":  func(t *testing.T) *harness { return withWork(t).press("esc") },
	"undone":       func(t *testing.T) *harness { return withWork(t).press("esc", "pgup") },
	"command line": func(t *testing.T) *harness { return withWork(t).press("esc", ":GE") },
	"card":         func(t *testing.T) *harness { return withWork(t).press("esc", "1") },
	"down card":    func(t *testing.T) *harness { return withWork(t).enter("KILL n1").press("esc", "1") },
	"kill dialog":  func(t *testing.T) *harness { return withWork(t).press("esc", "1K") },
	"quit dialog":  func(t *testing.T) *harness { return withWork(t).press("esc", "q") },
	"log":          func(t *testing.T) *harness { return withWork(t).press("esc", "1", "enter") },
	"log filter":   func(t *testing.T) *harness { return withWork(t).press("esc", "1", "enter", "/a1") },
	"keys":         func(t *testing.T) *harness { return withWork(t).press("esc", "1", "enter", "enter") },
	"help":         func(t *testing.T) *harness { return withWork(t).press("esc", "?") },
	"events":       func(t *testing.T) *harness { return withWork(t).press("esc", "E") },
	"all events":   func(t *testing.T) *harness { return withWork(t).press("esc", "E", "enter") },
	"diagram":      func(t *testing.T) *harness { return withWork(t).press("esc").focusOn(screen.Diagram) },
	"full diagram": func(t *testing.T) *harness {
		return withWork(t).press("esc").focusOn(screen.Diagram).press("enter")
	},
	"sessions": func(t *testing.T) *harness {
		return newHarness(t, deadlockScript, 100, 24).pressUntil("space", "waits for bob").focusOn(screen.Sessions)
	},
	"results":         func(t *testing.T) *harness { return withWork(t).press("@", "[") },
	"results, text":   func(t *testing.T) *harness { return withWork(t).enter("NODES").press("@") },
	"results, above":  func(t *testing.T) *harness { return withWork(t).press("@", "enter") },
	"script":          inScript,
	"script's list":   func(t *testing.T) *harness { return inScript(t).focusOn(screen.Script) },
	"whole script":    func(t *testing.T) *harness { return inScript(t).focusOn(screen.Script).press("enter") },
	"script's prompt": func(t *testing.T) *harness { return inScript(t).enter("GET bob") },
	"script's end":    func(t *testing.T) *harness { return inScript(t).press("g") },
	"log at the end":  func(t *testing.T) *harness { return inScript(t).press("g", "1", "enter") },
	"prompt at the end": func(t *testing.T) *harness {
		return inScript(t).press("g").enter("GET bob")
	},
	"message": func(t *testing.T) *harness { return inScript(t).pressUntil("n", "PREPARE joe").focusOn(screen.Wire) },
	"message's details": func(t *testing.T) *harness {
		return inScript(t).pressUntil("n", "PREPARE joe").focusOn(screen.Wire).press("enter")
	},
	"lesson":       inLesson,
	"question":     func(t *testing.T) *harness { return inLesson(t).pressUntil("space", "↑↓ pick") },
	"LOAD":         func(t *testing.T) *harness { return inLoad(t).press("esc") },
	"LOAD, prompt": inLoad,
	"server":       onServer,
	"server's log": func(t *testing.T) *harness { return onServer(t).press("1", "enter") },
}

func inLoad(t *testing.T) *harness {
	return newHarness(t, "", 100, 24).start("LOAD transfer FOR 1s", 0).loadFrames(2)
}

// keysOfLabel has the labels that do not simply list their keys. Each string is a sequence of keys.
var keysOfLabel = map[string][]string{
	"↑↓": {"up", "down"}, "← →": {"left", "right"}, "←": {"left"}, "→": {"right"}, "pgdn": {"pgdown"},
	"1…9": {"2"}, "type": {"x"}, "KILL": {"KILL space n2 enter"}, "esc e": {"esc e"}, "esc n b": {"esc n", "esc b"},
}

var controlKeys = map[string]rune{
	"ctrl-c": 'c', "ctrl-d": 'd', "ctrl-g": 'g', "ctrl-l": 'l',
	"ctrl-o": 'o', "ctrl-r": 'r', "ctrl-s": 's',
}

// oppositeKeys has the keys that leave the end of a list, at which a key has nothing to do.
var oppositeKeys = map[string]string{"up": "down", "down": "up", "[": "]", "]": "home [", "pgdown": "pgup"}

// visibleState returns what the user can tell of the dashboard. It leaves out the notice unless asked,
// because a refusal such as "nothing to step" is no effect.
func (s *harness) visibleState(withNotice bool) string {
	notice, feedback := s.m.notice, s.m.ui.State.Feedback
	if !withNotice {
		s.m.notice, s.m.ui.State.Feedback.Notice = "", ""
	}
	state := fmt.Sprint(s.screen(), s.quit, s.m.playback.speed, s.m.driver.Stopped())
	s.m.notice, s.m.ui.State.Feedback = notice, feedback
	return state
}

// hasEffect presses a sequence of keys, and reports whether its last key has changed anything.
func (s *harness) hasEffect(sequence string) bool {
	keys := strings.Fields(sequence)
	key := keys[len(keys)-1]
	s.press(keys[:len(keys)-1]...)
	if key == "f" {
		// An open field is not enough: its text must select rows.
		s.press("f", "nothing-has-this", "enter")
		return strings.Contains(s.screen(), "matches")
	}
	if key == "space" {
		// Closing a view is not what the footer promises.
		s.m.overlays.close()
	}
	withNotice := key == "s"
	if withNotice {
		s.m.notice = ""
	}
	before := s.visibleState(withNotice)
	if control, isControl := controlKeys[key]; isControl {
		s.ctrl(control)
	} else {
		s.press(key)
	}
	if s.m.load != nil {
		// A LOAD runs a key's statement when it resumes.
		s.loadFrames(min(len(s.m.load.queued), 1))
	}
	return s.visibleState(withNotice) != before
}

// fitsWhole reports whether the top overlay has nothing to scroll.
func (s *harness) fitsWhole() bool {
	return s.m.overlays.isOpen() && !s.m.canScroll(forward) && !s.m.canScroll(backward)
}

func TestEveryOfferedKeyWorks(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(footerViews)) {
		t.Run(name, func(t *testing.T) {
			// Each key starts from a new dashboard, which may read a lesson from the repository.
			open := func() *harness { return footerViews[name](t) }
			isOffered := map[string]bool{}
			for _, hint := range open().m.hints() {
				if isOffered[hint.Key] {
					t.Errorf("the footer offers %s twice", hint.Key)
				}
				isOffered[hint.Key] = true
				sequences := keysOfLabel[hint.Key]
				if sequences == nil {
					sequences = strings.Fields(hint.Key)
				}
				for _, keys := range sequences {
					checkOfferedKey(t, open(), keys, hint.Words)
				}
			}
			if len(isOffered) == 0 {
				t.Error("the footer is empty")
			}
		})
	}
}

func checkOfferedKey(t *testing.T, s *harness, keys, words string) {
	t.Run(keys, func(t *testing.T) {
		t.Chdir(t.TempDir()) // for the files of s
		s.ticks = 0
		before := s.screen()
		if (words == "scroll" && s.fitsWhole()) || s.hasEffect(keys) {
			return
		}
		if opposite := oppositeKeys[keys]; opposite == "" || !s.hasEffect(opposite+" "+keys) {
			t.Errorf("%q (%s) does nothing on this screen:\n%s", keys, words, before)
		}
	})
}

func TestFilterOfLogAndKeys(t *testing.T) {
	s := withWork(t).press("esc", "1", "enter", "f", "A1 commit", "enter")
	s.shows("a10=x", "a19=x", "/A1 commit: 9 of 28 records").hides("a09=x", "bob")
	s.press("/", "esc").shows("bob").hides("records")
	s.press("/a2", "enter", "enter").shows("keys of n1", "a25", "/a2: 6 of 25 keys").hides("a19")
	s.press("/x", "enter").shows("No key matches the filter.")
	s.press("esc", "E").shows("f filters")
}

func TestFiltersSayHowMuchTheyHaveSearched(t *testing.T) {
	var lines []string
	for i := range 510 {
		lines = append(lines, fmt.Sprintf("a%03d x", i))
	}
	s := newHarness(t, "", 100, 24).paste("PUT first 1\nMSET " + strings.Join(lines, " ") + "\n")
	s.press("esc", "1", "enter", "enter", "/absent").shows("0 of 511 keys").hides("not searched")
	s.press("esc", "esc", "esc").paste(strings.Repeat("GET zoe\n", 80))
	if slices.ContainsFunc(s.m.scene.Events, func(e scene.Event) bool { return strings.Contains(e.Words, "first") }) {
		t.Fatal("the scene still has the first statement")
	}
	s.press("esc", "/first", "enter").shows("PUT first 1").hides("not searched")
	s.press("esc").paste(strings.Repeat("GET zoe\n", 1200)).press("esc", "/first", "enter").
		shows("matches none of the 10,000 events searched")
}

func TestTablesCloseWithoutAScript(t *testing.T) {
	const title = "─ WAL n1 ─"
	s := withWork(t).enter("WAL n1").shows(title, "ctrl-l close")
	s.press("GET a").ctrl('l').hides(title, "ctrl-l").hasPrompt("kv> GET a").press("ctrl+c")
	s.enter("WAL n1").press("esc").shows(title, "esc close").press("esc").hides(title).hasPrompt("kv> ▏")
	s.press("esc", "E").shows("[events]", "esc close").press("esc").hides("[events]")
	// A typed statement opens the prompt, and leaves the events in view until a table arrives.
	s.press("esc", "E").enter("GET bob").shows("[events]").enter("WAL n1").shows(title).hides("[events]")
}

func TestUndoWithoutAScriptIsReportedAndRestored(t *testing.T) {
	for _, keys := range [][2]string{{"pgup", "pgdown"}, {"left", "right"}, {"B", "pgdown"}} {
		s := newHarness(t, "", 80, 24).enter("PUT cat 41", "INCR cat 1")
		want := s.run()
		s.press("esc", keys[0]).shows("undone: INCR cat", "pgdn restore").press(keys[0]).shows("undone: PUT cat 41")
		s.press(keys[1]).shows("restored: PUT cat 41").press(keys[1]).shows("restored: INCR cat").hides("pgdn restore")
		checkRule(t, "the run after "+keys[1], s.run(), want)
		s.press(keys[0], "esc", keys[1]).shows("restored: INCR cat")
		s.press("esc", keys[0], "esc").enter("GET cat").press("esc", keys[1]).shows("→ 41").hides("restored")
	}
	s := newHarness(t, "", 80, 24).enter("PUT cat 41", "INCR cat 1").press("esc", "pgup", "space")
	s.shows("nothing to step").press("pgdown").shows("restored")
}

func TestPageKeysStepInAScript(t *testing.T) {
	s := newHarness(t, latencyScript, 80, 50).press("1", "pgdown", "pgdown", "pgup").hasRun(1).hides("undone")
	s.press("?", "end").shows("step, even on a card")
}

func TestHomeAndEndInTheSessions(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	for i := range 20 {
		s.paste(fmt.Sprintf("s%02d: GET a\n", i))
	}
	s.press("esc").focusOn(screen.Sessions).press("end").shows("▸ s19").press("home").shows("▸ main")
}

func TestKeysShowTheirEffectBelowAView(t *testing.T) {
	s := withWork(t).press("esc", "1", "enter")
	t.Chdir(t.TempDir())
	s.press("P").shows("log of n1", "PARTITION n1").press("down").hides("PARTITION n1")
	s.press("s").shows("log of n1", "saved: conclave-1.txt").press("K").shows("kill n1? y or K confirms")
	s.press("n", "+").shows("speed: 2x").press("t").shows("theme").press("?", "s").shows("saved: conclave-2.txt")
}
