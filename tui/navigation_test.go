package tui

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

// position describes what must be the same whenever the user returns to a place in the run.
func (s *harness) position() string {
	c := s.m.world.Sessions.Cluster()
	text := fmt.Sprintln(c.TraceTotal(), c.Now(), c.Auto(), c.LiveNodes(), s.m.prompt.label,
		s.m.driver.Player().Status())
	f := facts{}
	f.addStep(s.m.displayedScene())
	for _, name := range []string{"step", "next", "mode", "caption", "lines", "waiting", "timers"} {
		text += fmt.Sprintln(name, f[name])
	}
	return text
}

// navigatedScript has ten steps. In each, the key n stops before an event or between two
// statements.
const navigatedScript = `# steps: paragraphs
SAY One.
MSET zoe 1 bob 1

a: BEGIN ON n3; LOCK bob
PAUSE
SAY Three.
b: PUT bob 2

a: INCR joe; COMMIT
SAY Four.

CPUT zoe 7 8 => ERROR CONDITION_FAILED
ASK "Sure?" CHOICES oh | ah ANSWER oh
SET latency 1ms 5ms; INCR zoe

KILL n3 AT vote.sent; MSET bob 4 zoe 4

SAY Eight.
RECOVER n3

PUT a 1 # hidden
d: BEGIN; PUT x 1; GET zoe

DELETE bob
`

// visit is an entry of the reference model of a script's keys, which is a stack.
type visit struct {
	step        int
	isOffScript bool
	position    string
}

func TestScriptKeysAgreeWithAStack(t *testing.T) {
	t.Parallel()
	const questionStep, last = 5, 10
	var straight []visit
	for s := newHarness(t, navigatedScript, 80, 24); len(straight) <= last; s.press("space") {
		straight = append(straight, visit{step: len(straight), position: s.position()})
	}
	for seed := range testsize.Seeds(t, testsize.PickExhaustive(2, 100)) {
		r := rand.New(rand.NewPCG(uint64(seed), 4))
		s := newHarness(t, navigatedScript, 80, 24)
		stack := []visit{straight[0]}
		top := func() visit { return stack[len(stack)-1] }
		var pressed []string
		press := func(keys ...string) {
			pressed = append(pressed, keys...)
			// The home key keeps the letters of two moves from forming a word.
			s.press("home").press(keys...)
		}
		for range 30 {
			switch oneOf(r, "next", "next", "back", "seek", "change", "return", "detour") {
			case "next":
				if top().step == last {
					continue
				}
				if top().isOffScript {
					press("space")
					stack = append(stack, visit{top().step + 1, true, s.position()})
				} else {
					// At the question, the first b picks a choice.
					back := ifElse(top().step+1 == questionStep, "bb", "b")
					press(oneOf(r, "space", "right", "n ", " "+back+" "))
					stack = append(stack, straight[top().step+1])
				}
			case "back":
				press(oneOf(r, "B", "left"))
				stack = stack[:max(len(stack)-1, 1)]
			case "seek":
				stack = slices.Clone(straight[:1+r.IntN(last+1)])
				press(oneOf(r, "", "n", "b", "g"), fmt.Sprint("#", top().step), "enter")
			case "change":
				press(oneOf(r, ":KILL n2", ":c: PUT zoe 9", ":c: COMMIT", ":VOTE n3 NO"), "enter")
				stack = append(stack, visit{top().step, true, s.position()})
			case "return":
				press("u")
				stack = slices.DeleteFunc(stack, func(v visit) bool { return v.isOffScript })
			case "detour":
				// The letters act as single keys, until they are recognized as a statement.
				press(oneOf(r, "get", "BEG", "begin", "nod", "put", "upd", "PA"), "esc")
			}
			want := fmt.Sprint(top().step, " of ", last, textIf(top().isOffScript, " off script"))
			if s.fact("step") != want || s.position() != top().position {
				t.Fatalf("seed %d, after %q:\n%s\nwant step %s:\n%s",
					seed, pressed, s.position(), want, top().position)
			}
		}
	}
}

// At each stop of a commit, the offers and the note agree with the engine. A step, or a statement
// that is undone, leads back to the same stop.
func TestEveryPauseIsTrueAndCanBeReturnedTo(t *testing.T) {
	t.Parallel()
	numPartialSends := 0
	for seed := range testsize.Seeds(t, testsize.PickExhaustive(3, 140)) {
		r := rand.New(rand.NewPCG(uint64(seed), 5))
		setup := randomSetups[2*seed%len(randomSetups)] +
			"; SPLIT x ON n2; MSET ann 0 tom 0; a: BEGIN ON n1\n" +
			oneOf(r, "", "", "VOTE n2 NO; ", "DROP n1 n3; ", "DELAY n2 n3 4ms; ") +
			"BEGIN ON " + oneOf(r, "n2", "n3") + "; MSET zoe 1 bob 2 tom 3 joe 4\n"
		s := newHarness(t, "", 80, 24).paste(setup).pauseAt("COMMIT", 0)
		for stop := 0; s.m.hasLineInFlight() && stop < 24; stop++ {
			check := func(what, got, want string) {
				if got != want {
					t.Fatalf("%sstop %d, %s:\n got %s\nwant %s\n%s",
						setup, stop, what, got, want, s.screen())
				}
			}
			check("offers", fmt.Sprint(s.allOffers()), fmt.Sprint(s.possibleFaults()))
			if _, receivers, isPartial := strings.Cut(s.m.status.Note,
				"has sent COMMIT only to "); isPartial {
				numPartialSends++
				check("note", receivers, s.receiversOfCommit())
			}
			here := s.position()
			if stop > 0 && r.IntN(4) == 0 {
				check("after left and right", s.press("left", "right").position(), here)
			}
			if r.IntN(4) == 0 {
				detour := oneOf(r, "KILL n1", "PARTITION n3", "c: PUT eve 1")
				s.runCmd(s.m.runText(detour))
				if r.IntN(2) == 0 && s.m.hasLineInFlight() {
					s.press("left")
				} else {
					s.start("BACK", 0)
				}
				check("after undoing "+detour, s.position(), here)
			}
			s.press("right")
		}
	}
	if numPartialSends == 0 {
		t.Error("no stop was inside a broadcast")
	}
}

// possibleFaults returns the faults of a cluster in which all nodes are up and connected, sorted.
func (s *harness) possibleFaults() (faults []string) {
	c := s.m.world.Sessions.Cluster()
	for _, node := range c.NodeNames() {
		faults = append(faults, "KILL "+node, "PARTITION "+node)
	}
	for _, m := range c.Messages() {
		faults = append(faults, "DUP "+m.Message, "DELIVER "+m.Message)
		if m.From != m.To {
			faults = append(faults, "DROP "+m.Message)
		}
		if m.Kind == view.MsgPrepare && !s.m.scene.Step.Cards[m.To].WillVoteNo {
			faults = append(faults, "VOTE "+m.To+" NO")
		}
	}
	slices.Sort(faults)
	return slices.Compact(faults)
}

// receiversOfCommit lists the nodes to which the latest broadcast of COMMIT has been sent.
func (s *harness) receiversOfCommit() string {
	var nodes []string
	for _, e := range s.m.world.Sessions.Cluster().Trace(0) {
		name := strings.ReplaceAll(e.Peer, e.Node, "itself")
		switch {
		case e.EventKind() != engine.TraceSend:
		case e.MessageType() != view.MsgCommit:
			nodes = nil
		case !slices.Contains(nodes, name):
			nodes = append(nodes, name)
		}
	}
	return phrase.And(nodes)
}

// The following tests cover going back into a commit that has ended.

func (s *harness) typeCommit() *harness {
	return s.enter("BEGIN", "PUT bob 1", "PUT zoe 2", "COMMIT")
}

// run describes everything that has happened, and what SAVE would write.
func (s *harness) run() string {
	return stateOf(s.m.world.Sessions) + savedScript(s.t, s.m.world.Sessions)
}

func TestLeftArrowStopsAtTheDecision(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ setup, stop, fault, ending string }{
		{
			"SET protocol two-phase",
			"n1 is at the commit point",
			"KILL n1",
			"T1 is blocked, and time has stopped",
		},
		{"SET protocol basic", "n1 is at the commit point", "KILL n1", "T1 is in doubt"},
		{"SET protocol three-phase", "n1 is at the commit point", "KILL n1", "T1 committed"},
		{"SET protocol percolator", "n1 is at the commit point", "KILL n1", "outcome unknown"},
		{"SET protocol none", "n1 has logged COMMITTED", "KILL n3", "PARTIAL COMMIT"},
		{"CLUSTER REPLICAS 3", "n1 is at the commit point", "KILL n1", "T1 committed"},
		{
			"CLUSTER SITES bob | zoe",
			"n1 is at the commit point",
			"KILL n1",
			"in doubt on n2 and n3",
		},
		{"VOTE n1 NO", "the decision is to abort", "KILL n1", "IN DOUBT"},
		{"SET protocol basic; VOTE n3 NO", "n1 has decided to abort", "KILL n1", "on disk: ABORT"},
		{"KILL n1 AT decision.logged", "n1 has all the votes", "KILL n3", "outcome unknown"},
	} {
		s := newHarness(t, "", 80, 24).withoutScenes().enter(c.setup).typeCommit().
			shows("← back into the commit, to KILL")
		first := s.press("left").shows(c.stop).run()
		s.enter(c.fault).shows(c.ending).enter("RECOVER ALL")
		if s.press("left").shows(c.stop, "without "+c.fault).run() != first {
			t.Errorf("%s: the second try differs from the first:\n%s", c.setup, s.screen())
		}
	}
}

func TestOneCommitIsCrashedAtThreePoints(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().typeCommit()
	s.press("left").enter("KILL n1", "RECOVER n1").shows("T1 committed")
	s.press("left", "left").shows("has not decided").enter("KILL n1", "RECOVER n1").
		shows("T1 aborted")
	s.press("left", "right").enter("KILL n3", "RECOVER n3").shows("T1 committed")
	s.press("left").resume().shows("the ending without KILL n3").enter("GET zoe")
	if s.run() != newHarness(t, "", 80, 24).withoutScenes().typeCommit().enter("GET zoe").run() {
		t.Errorf("the tries have left a trace:\n%s", savedScript(t, s.m.world.Sessions))
	}
}

func TestGoingForwardRestoresLaterStatements(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().typeCommit().enter("BEGIN", "PUT joe 3")
	want := s.run()
	for name, goForward := range map[string]func(){
		"arrows":         func() { s.pressUntil("right", "interactive") },
		"space":          func() { s.resume() },
		"enter":          func() { s.press("enter") },
		"an inspection":  func() { s.enter("WAL").resume() },
		"mistakes":       func() { s.enter("KLIL n1", "KILL n9").press("enter") },
		"a fault undone": func() { s.enter("KILL n1", "BACK").press("enter") },
	} {
		s.press("left").shows("undoes 2 later statements")
		goForward()
		if s.hasPrompt("kv[T2*]> ").run() != want {
			t.Fatalf("%s: the run has changed:\n%s", name, s.screen())
		}
	}
}

func TestWhichCommitIsRevisited(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().press("left").shows("no commit to go back into").
		hides("paused")
	s.typeCommit().enter("PUT joe 7").press("left").shows("n2 has logged COMMITTED")
	s.pressUntil("left", "n1 is at the commit point").press("enter").shows("=7 committed @")
	s.enter("BACK").press("left").shows("n1 is at the commit point").press("enter")
	s.press("left").enter("KILL n1", "carol: PUT zoe 4").press("left").shows("without KILL n1")
	s.enter("RESET").hides("back into").press("left").shows("no commit")
}

func TestFooterNamesBreakWithoutBack(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().enter("SET journal 1").typeCommit().
		shows(breakStatement, "KILL")
	s.press("left").shows("cannot go back")
	s.enter(breakStatement).typeCommit().shows("breakpoint").enter("KILL n1").shows("IN DOUBT")
}

func TestFaultRemovesTheCaptionOfItsPause(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().typeCommit().press("left").
		enter("SAY Crash it now.").shows("Crash it")
	s.enter("KILL n1").hides("Crash it").enter("SAY It restarts.", "RECOVER n1").
		shows("It restarts.")
}

func TestWarningCountsAllLaterCommits(t *testing.T) {
	t.Parallel()
	const commits = 5
	rule := []string{"run PUT zoe 1" + strings.Repeat("; INCR zoe", commits-1), "press left"}
	for txn := commits - 1; txn > 0; txn-- {
		rule = append(rule, fmt.Sprintf("until left subject = T%d", txn),
			fmt.Sprintf("notice + undoes %d later", commits-txn))
	}
	s := newHarness(t, "", 120, 40)
	for _, line := range rule {
		if err := s.runRuleLine(line); err != nil {
			t.Error(err)
		}
	}
}

// Arrows alone never change a run, and its saved script reproduces the faults of its revisits.
func TestRandomRevisits(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Seeds(t, uint64(testsize.PickExhaustive(3, 60))) {
		r := rand.New(rand.NewPCG(seed, 3))
		s := newHarness(t, "", 80, 24).withoutScenes().
			enter(randomSetups[int(seed)%len(randomSetups)], transfer)
		finish := func() {
			for s.m.hasLineInFlight() || s.m.status.IsRevisit {
				s.press("enter")
			}
		}
		for range 5 {
			s.enter(randomLine(r))
			finish()
			want := s.run()
			s.press("left").press(slices.Repeat([]string{pick(r, []string{"left", "right"})},
				r.IntN(14))...)
			isChanged := r.IntN(2) == 0
			if isChanged {
				s.enter(pick(r, randomInterventions))
			}
			finish()
			if !isChanged && s.run() != want {
				t.Fatalf("seed %d: the arrows have changed the run:\n%s", seed, s.screen())
			}
		}
		script := savedScript(t, s.m.world.Sessions)
		replay := newHarness(t, script, 80, 24).press("g").m
		if replay.driver.Failed() != nil ||
			stateOf(replay.world.Sessions) != stateOf(s.m.world.Sessions) {
			t.Fatalf("seed %d: the script does not reproduce the run:\n%s", seed, script)
		}
	}
}

func TestSaveInsideACommitSaysHowToSaveTheWholeRun(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "run.kv")
	save := "SAVE " + lang.Quote(file)
	s := newHarness(t, "", 120, 40).typeCommit().enter("BEGIN", "PUT joe 3")
	s.press("left").enter(save).shows("press enter and SAVE again")
	s.press("enter").enter(save).hides("SAVE again")
	if script, err := os.ReadFile(file); err != nil ||
		!strings.Contains(string(script), "PUT joe 3") {
		t.Errorf("the file lacks the last statement: %v\n%s", err, script)
	}
}

// Typed in the order of its results, KILL n3; COMMIT would abort.
func TestFaultSaysThatItCameDuringTheCommit(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("BEGIN; PUT bob 1; PUT zoe 2; COMMIT").press("left").
		enter("KILL n3")
	s.shows("KILL n3 (during COMMIT)", "→ committed")
	s.enter("RECOVER n3").shows("✓ T1 committed").hides("RECOVER n3 (during")
}

func TestSentenceOfAStopFollowsACrashInThePause(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("BEGIN; PUT bob 1; PUT zoe 2; COMMIT").press("left").shows("n1 is at the commit point")
	s.press("esc", "1", "K", "y").shows("paused", "── n1 has crashed").
		hides("is at the commit point")
}
