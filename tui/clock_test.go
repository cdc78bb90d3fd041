package tui

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/screen"
	"conclave/util/testutil/testsize"
)

// transfer is a commit on three nodes that does not pause by itself.
const transfer = "BEGIN; PUT bob 4; PUT joe 5; PUT zoe 6; COMMIT"

// pauseAt starts a line, and pauses it after the given number of steps.
func (s *harness) pauseAt(line string, steps int) *harness {
	return s.start(line, 0).press("space").press(slices.Repeat([]string{"right"}, steps)...)
}

// resume lets a paused line, and the clock after it, play to the end.
func (s *harness) resume() *harness {
	s.ticks = 100_000
	return s.press("space")
}

// clickOn clicks the last place at which the screen has text.
func (s *harness) clickOn(text string) *harness {
	s.t.Helper()
	for y, line := range slices.Backward(strings.Split(s.screen(), "\n")) {
		if before, _, found := strings.Cut(line, text); found {
			s.send(tea.MouseClickMsg{X: len([]rune(before)), Y: y, Button: tea.MouseLeft})
			return s
		}
	}
	s.t.Fatalf("the screen lacks %q:\n%s", text, s.screen())
	return s
}

// outcomes describes what time could still change: transactions, locks, data, leaders and waits.
func outcomes(sess *session.Sessions) string {
	c := sess.Cluster()
	locks, _ := c.LockViews("")
	txns := slices.DeleteFunc(c.TxnViews(), func(t engine.TxnView) bool {
		return t.State == view.TxnFailed
	})
	text := fmt.Sprintln(txns, locks, c.VersionViews(""), c.Counters().Records)
	for _, g := range c.Groups() {
		text += fmt.Sprintln(g.Range, g.Leader, g.Serves)
	}
	for _, client := range sess.Clients() {
		text += fmt.Sprintln(client.Name, len(client.Waits))
	}
	return text
}

// checkTimeHasStopped checks that the saved script reproduces the run, and that nothing changes in
// the time after it.
func (s *harness) checkTimeHasStopped(after time.Duration) {
	s.t.Helper()
	sess := s.m.world.Sessions
	script := savedScript(s.t, sess)
	if s.m.hasLineInFlight() || s.m.status.NeedsTime || !sess.Cluster().Auto() {
		s.t.Fatalf("time has not stopped:\n%s\n%s", s.screen(), script)
	}
	replay := newHarness(s.t, script, 80, 24).press("g").m
	if f := replay.driver.Failed(); f != nil || stateOf(replay.world.Sessions) != stateOf(sess) {
		s.t.Fatalf("the script does not reproduce the run: %+v\n%s", f, script)
	}
	replay.world.Sessions.Control(lang.Advance{By: lang.D(after)}, func(*session.Result) {})
	if now, later := outcomes(sess), outcomes(replay.world.Sessions); now != later {
		s.t.Fatalf("time has stopped at\n%sbut later there is\n%s%s", now, later, script)
	}
}

// allOffers returns the statements that a pause offers for any node or message.
func (s *harness) allOffers() (statements []string) {
	var groups []screen.ButtonGroup
	for i := range s.m.scene.Nodes {
		groups = append(groups, s.m.faultMenu().nodeButtons(&s.m.scene.Nodes[i]))
	}
	for i := range s.m.scene.Network.Messages {
		groups = append(groups, s.m.faultMenu().messageButtons(&s.m.scene.Network.Messages[i]))
	}
	for _, g := range groups {
		for _, o := range g.Buttons {
			statements = append(statements, o.Statement)
		}
	}
	slices.Sort(statements)
	return slices.Compact(statements)
}

// intervention is a statement that is typed at a stop of a commit.
type intervention struct {
	setup  string
	stop   int
	action string
}

func (c intervention) String() string { return fmt.Sprint(c.setup, "/", c.stop, "/", c.action) }

// choices leaves out the number of a message, which depends on the stop.
func (c intervention) choices() []any {
	verb, target, _ := strings.Cut(c.action, " ")
	if strings.HasPrefix(target, "m") {
		target = "a message"
	}
	return []any{c.setup, c.stop, verb, target}
}

func TestEveryOfferAtEveryStop(t *testing.T) {
	t.Parallel()
	var cases []intervention
	for _, setup := range []string{
		"SET protocol two-phase", "SET protocol three-phase", "CLUSTER REPLICAS 3",
	} {
		walk := newHarness(t, "", 120, 40).enter(setup).pauseAt(transfer, 0)
		for stop := 0; walk.m.hasLineInFlight(); stop++ {
			for _, action := range walk.allOffers() {
				cases = append(cases, intervention{setup, stop, action})
			}
			walk.press("right")
		}
	}
	for _, c := range testsize.Sample(t, testsize.Pairwise(cases, intervention.choices), 53) {
		t.Run(c.String(), func(t *testing.T) {
			t.Parallel()
			s := newHarness(t, "", 120, 40).enter(c.setup).pauseAt(transfer, 0)
			for range c.stop {
				s.m.driver.Player().Step()
			}
			s.runCmd(s.m.runText(c.action))
			if s.shows(c.action); s.last.Error != nil && !s.last.Resumed {
				t.Fatal(s.last.Error)
			}
			s.press("enter", "enter").checkTimeHasStopped(time.Hour)
			s.checkVerdict()
		})
	}
}

// checkVerdict compares what the screen says of T1 with STATUS, and with the data of the live
// nodes.
func (s *harness) checkVerdict() {
	s.t.Helper()
	c := s.m.world.Sessions.Cluster()
	// The check comes last, because it resizes the screen.
	defer s.checkPictures(s.t.Name())
	status, _ := c.Status(1)
	outcome := strings.ToUpper(status.Outcome)
	switch written := len(c.VersionViews("")); {
	case len(c.InDoubt()) > 0:
		s.shows("! T1 ", "in doubt")
		return
	case written == 0:
		s.shows("! T1 aborted", "! T1 "+status.Outcome).hides("participant, committed")
	case written < len(c.LiveNodes()):
		// A partition has split three-phase commit.
		s.shows("! PARTIAL COMMIT: T1")
	default:
		s.shows("participant, committed", "participant, "+strings.ToLower(outcome)).
			hides("ABORTED", "aborted")
	}
	s.hides("is in doubt", "IN DOUBT")
}

// beforeCrash lists the messages, log writes and replies that precede the first crash.
func beforeCrash(sess *session.Sessions) (events string) {
	for _, e := range sess.Cluster().Trace(1000) {
		if e.EventKind() == engine.TraceCrash {
			break
		} else if e.EventKind() != engine.TracePoint {
			events += fmt.Sprintln(e.Node, e.Event, e.Detail)
		}
	}
	return events
}

// The rows are those of the lesson crash-table, without the two crashes before a sync.
func TestPauseReachesTheCrashTable(t *testing.T) {
	t.Parallel()
	const line = "BEGIN ON n3; PUT bob 3; PUT joe 9; COMMIT"
	rows := []string{
		"n3 AT votes.in", "n3 AT decision.logged", "n1 AT prepare.logged",
		"n3 AT decision.sent.first", "n1 AT vote.sent", "n1 AT decision.applied",
	}
	for setup, rows := range map[string][]string{"RESET": rows, "CLUSTER REPLICAS 3": rows[:3]} {
		stops := map[string]bool{}
		for s := newHarness(t, "", 80, 24).enter(setup).pauseAt(line, 0); s.m.driver.UnderWay(); {
			s.m.driver.Step()
			stops[beforeCrash(s.m.world.Sessions)] = true
		}
		for _, row := range rows {
			armed := newHarness(t, "", 80, 24).paste(setup + "; KILL " + row + "; " + line + "\n")
			if want := beforeCrash(armed.m.world.Sessions); !stops[want] {
				t.Errorf("%s: no pause is at KILL %s:\n%s", setup, row, want)
			}
		}
	}
}

func TestTimeStopsOnlyWhenNothingCanChange(t *testing.T) {
	t.Parallel()
	faults := []string{
		"KILL n1", "KILL n2", "KILL n3", "PARTITION n1", "PARTITION n3", "DROP n1 n3 5",
		"DROP n2 n1",
		"RECOVER ALL", "HEAL", "KILL alice", "DISK n2 FAIL",
	}
	for seed := range testsize.Seeds(t, uint64(testsize.Scale(3, 10, 200))) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(seed, 3))
			s := newHarness(t, "", 80, 24).withoutScenes().
				enter(pick(r, randomSetups), pick(r, randomSetups))
			for i := range 4 {
				line := pick(r,
					[]string{transfer, transfer, "INCR zoe", "BEGIN PESSIMISTIC; PUT zoe 1"})
				s.start(pick(r, []string{"alice: ", fmt.Sprint("c", i, ": ")})+line, r.IntN(40))
				if s.m.playback.state == linePlaying {
					s.press("space")
				}
				s.start(pick(r, faults), 0).press("enter", "enter")
			}
			s.checkTimeHasStopped(time.Minute)
		})
	}
}

func TestElectionCountsDown(t *testing.T) {
	t.Parallel()
	crash := func(ticks int) *harness {
		return newHarness(t, "", 80, 24).paste("CLUSTER REPLICAS 3; PUT zoe 1\n").
			start("KILL n3", ticks)
	}
	played := crash(10_000).shows("time has stopped: n2 now leads r3").hides("leader n3 is down")
	want := stateOf(played.m.world.Sessions)
	for name, s := range map[string]*harness{
		"enter":         crash(5).press("enter"),
		"an inspection": crash(28).enter("NODES"),
		"a held clock": crash(5).ctrl('o').shows("clock is held").ctrl('o').
			press("enter"),
		"BACK": crash(28).enter("KILL n2", "BACK").shows("‖ paused").resume(),
	} {
		if stateOf(s.m.world.Sessions) != want {
			t.Errorf("%s has changed the election:\n%s", name, s.screen())
		}
	}
	crash(0).shows("election r3")
	if s := crash(5).start("KILL n2", 0); s.m.scene.Now != 0 {
		t.Errorf("a fault has not interrupted the countdown:\n%s", s.screen())
	}
}

func TestTimeFindsADeadlockWhoseProbeWasLost(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().
		enter("a: BEGIN; LOCK bob", "b: BEGIN ON n3; LOCK zoe", "a: LOCK zoe")
	s.paste("AUTO OFF; b: LOCK bob; STEP 2; PARTITION n1; AUTO ON; PARTITION n1 n2 n3\n").
		hides("victim")
	s.resume().shows("victim")
}

func TestParticipantAsksTheOneThatWasTold(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().enter(suggested).press("right", "right").
		enter("carol: GET ann")
	s.shows("n1 has sent COMMIT only to itself and n2").enter("KILL n1").
		shows("ASK T1?", "! T1 committed")
}

func TestTimeOutlastsDroppedMessages(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().enter(suggested, "DROP n1 n3 9; DROP n2 n3 9")
	s.shows("✓ T1 committed").checkTimeHasStopped(time.Hour)
}

func TestClockStandsStill(t *testing.T) {
	t.Parallel()
	const crash = "CLUSTER REPLICAS 3; KILL n3"
	fresh := func() *harness { return newHarness(t, "", 80, 24).withoutScenes().enter("NODES") }
	for name, s := range map[string]*harness{
		"a paste":     fresh().paste(crash + "\n").enter("NODES").shows("space lets time run"),
		"a colon":     fresh().press(":"+crash, "enter"),
		"ctrl-o":      fresh().ctrl('o').enter(crash).shows("clock held"),
		"AFTER":       fresh().enter("AFTER 1s KILL n2").shows("ADVANCE or LOAD"),
		"STEP":        fresh().enter(crash + "; STEP"),
		"a lock wait": fresh().enter("a: BEGIN; LOCK bob", "b: BEGIN; LOCK bob"),
		"PREPARE": fresh().enter("BEGIN; PUT bob 1; PUT zoe 2; PREPARE x").
			hides("! T1 is in doubt"),
	} {
		if s.m.scene.Now != 0 || s.m.hasLineInFlight() {
			t.Errorf("time runs after %s:\n%s", name, s.screen())
		}
	}
}

func TestOnlyATypedFaultEndsThePause(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().pauseAt(transfer, 4)
	for _, line := range []string{
		"KILL n9", "RECOVER n2", "PTU kim 2", "GET bob", "carol: GET ann", "WAL",
	} {
		s.enter(line).shows("‖ paused")
	}
	s.press("esc", "*").shows("DUP m3", "‖ paused").press(">").shows("DELIVER m3", "‖ paused")
	s.press("2", "P").shows("PARTITION n2", "still arrive", "‖ paused").press("D").shows("DROP m5")
	s.press("esc").enter("HEAL").hides("paused")
	s.pauseAt(transfer, 0).press("esc", "3", "!").shows("VOTE n3 NO").resume().shows("conflict")
}

func TestBreakpointSuggestsRun(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().enter("BREAK votes.in", transfer, "KILL n1").
		shows("tab types RUN")
	s.enter("RUN").shows("! T1 is in doubt", "tab types RECOVER n1")
}

func TestOffersByClick(t *testing.T) {
	t.Parallel()
	lesson := newHarness(t, "PUT bob 1; PUT zoe 2", 80, 24)
	lesson.m.world.Mouse = true
	lesson.press("p").clickOn("j–r").shows("‖ paused").clickOn("▶ resume").shows("▶ playing")
	for _, w := range []int{60, 120} {
		s := newHarness(t, "", w, 30)
		s.m.world.Mouse = true
		s.start(transfer, 0).clickOn("PREPARE zoe").shows("‖ paused").clickOn("[DROP m3]").
			shows("is lost")
		s.ticks = 10_000
		s.clickOn("▶ resume").shows("unavailable")
		s.send(tea.MouseClickMsg{X: w / 2, Y: 3, Button: tea.MouseLeft})
		s.clickOn("[KILL n2]").shows("n2 is down").clickOn("[RECOVER n2]").shows("→ replayed")
	}
}
