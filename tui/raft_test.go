package tui

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"conclave/engine/enginetest"
	"conclave/internal/fuzz"
	"conclave/repl"
	"conclave/repl/diagram"
)

func TestElectionStepByStep(t *testing.T) {
	s := newHarness(t, "CLUSTER REPLICAS 3; KILL n1\n", 80, 24).press("g")
	for _, want := range []string{
		"r1's leader n1 is down", "r1 PRE-CANDIDATE", "r1 CANDIDATE term 2", "RequestVote r1",
		"Reply r1 yes", "won term 2 of r1", "term 2 #1+1", "r1 LEADER term 2 #2",
	} {
		for i := 0; i < 10 && !strings.Contains(s.screen(), want); i++ {
			s.press("n").m.detector.reset()
		}
		s.mustShow(want)
	}
	s.press("b").mustShow("won term 2")
	s.press(":KILL n2", "enter").mustShow("has no quorum")
}

func TestReplicasOfManyNodes(t *testing.T) {
	s := newHarness(t, "", 80, 24).press(":CLUSTER NODES 9 REPLICAS 3", "enter", "9", "K", "enter")
	s.mustShow("[n9]", "≥ y", "DOWN")
	s.press("space", ":PUT zoe 1", "enter").mustShow("r9 LEADER term 2", "zoe=1 committed @")
	for _, nodes := range []string{"3", "5", "99"} {
		s.press(":CLUSTER REPLICAS 3 NODES "+nodes, "enter")
		for _, size := range [][2]int{{60, 16}, {80, 24}, {200, 60}} {
			s.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			s.mustShow("LEADER")
		}
	}
}

// In step (c) the leader knows that a majority has index 2, so only the rule keeps it uncommitted.
func TestFigure8(t *testing.T) {
	for _, size := range lectureSizes {
		s := newHarness(t, "figure-8", size[0], size[1])
		s.pressUntil("space", "r1's leader n5 cannot reach a quorum").
			pressUntil("space", "step (c)")
		s.shows("r1   term 4   leader n1   commit index 1", "quorum: 3 of 5",
			"leader        term 4 [1] (2) (4)", "n2  follower      term 4 [1] (2)  ",
			"n5  down          term 3 [1] (3)", "cut off",
			"rejected: no match at #3", "AppendEntries prev 1/1, entries #2–#3")
		for _, r := range s.m.scene.Raft.Table.Replicas[1:3] {
			if r.Match < 2 {
				t.Errorf("the leader has match %d for %s", r.Match, r.Node)
			}
		}
		s.pressUntil("space", "✗ #2 of term 2 overwritten on n2")
		s.pressUntil("space", "term 4 [1] [2] [4]").shows("commit index 3")
	}
}

// A leader applies a write before its entry is committed, but its card must not show a version yet.
func TestUncommittedEntryOnACard(t *testing.T) {
	s := newHarness(t, "CLUSTER REPLICAS 3 RANGES 1; PARTITION n1\nAUTO OFF; PUT ann new => WAITING\n"+
		"RUN 1ms\n", 120, 40).pressUntil("space", "[1] (1)").press("v")
	s.shows("ENTRY T1", "ann=new by T1, uncommitted").hides("COMMITTED", "new committed")
}

func TestNarrowRaftViewKeepsTheVerdict(t *testing.T) {
	s := newHarness(t, "figure-8", 60, 24).pressUntil("space", "step (c)")
	s.shows("rejected: no match at #3", "AppendEntries prev 1/1, entries #2–#3")
}

func TestTimersRunDown(t *testing.T) {
	s := newHarness(t, "", 80, 24).press(":CLUSTER REPLICAS 3 RANGES 1", "enter")
	s.shows("Heartbeat every 50ms", "━━━━━━━━ heartbeats")
	s.press(":KILL n1", "enter").shows("━━━━━━━━ 282ms").hides("Heartbeat")
	s.press("n").shows("━━━━━━━─ 232ms").press("n").shows("━━━━━─── 182ms")
	s.press("b").shows("232ms")
	for _, want := range []string{
		"pre-candidate term 1", "1 vote", "PreVote term 2, last 1/1", "candidate     term 2",
		"for n3", "RequestVoteReply yes", "[1] (2)", "[1] [2]",
	} {
		s.pressUntil("n", want)
	}
}

func TestRoleInATitleNamesItsRange(t *testing.T) {
	t.Parallel()
	newHarness(t, "", 80, 24).enter("CLUSTER REPLICAS 3", "RAFT a").shows("n1 r1 LEADER", "n2 r1 follower")
	s := newHarness(t, "", 120, 40).enter("CLUSTER REPLICAS 3", "RAFT a")
	s.shows("n1 r1 LEADER · leads < j", "n2 r1 follower · leads j–r")
	s.enter("RAFT joe").shows("n1 r2 follower · leads < j", "n2 r2 LEADER")
}

func TestRepliesPointLeft(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).enter("CLUSTER REPLICAS 3 RANGES 1", "PUT a 1")
	s.shows("entry #2 ─▸ n2 n3", "n1 ◂─ AppendEntriesReply ok", "─┤ n2 n3", "n1 ◂─ committed")
	s.press(":KILL n1", "enter").pressUntil("n", "n3 ◂─ PreVoteReply").pressUntil("n", "n3 ◂─ RequestVoteReply")
}

func TestSnapshotInRaftView(t *testing.T) {
	s := newHarness(t, "CLUSTER REPLICAS 3 RANGES 1; KILL n3; PUT a 1; PUT a 2; PUT a 3\n"+
		"CHECKPOINT n1; RECOVER n3\n", 80, 24).press("g")
	s.shows("n3  follower      term 1 [snapshot    1]", "InstallSnapshot up to 4/1")
}

func TestViewsAndRanges(t *testing.T) {
	s := newHarness(t, "CLUSTER REPLICAS 3\nPUT bob 1; PUT zoe 1\nKILL n1\n", 80, 24).press("g")
	s.hides("election timer")
	if n := strings.Count(s.screen(), "bob=1 committed @"); n != 2 {
		t.Errorf("%d cards have the data of the range without a leader:\n%s", n, s.screen())
	}
	s.press("v").shows("r1   term 1   no leader").press("v").shows("r2   term 1   leader n2")
	s.press("V", "V").hides("election timer").press(":RAFT zoe", "enter").shows("r3   term 1")

	newHarness(t, "CLUSTER REPLICAS 3\nPUT sue 1; PUT zoe 1\n", 80, 24).press("g").
		shows("r3   term 1")
	newHarness(t, "", 80, 24).press("esc", "v").shows("─ timeline ", "No transaction has begun")
}

func TestAllReplicasFit(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.press(":CLUSTER NODES 9 REPLICAS 9 RANGES 1; PUT a 1", "enter", "esc")
	if n := strings.Count(s.screen(), "term 1 [1] [1]"); n != 9 {
		t.Errorf("%d of 9 replicas are shown:\n%s", n, s.screen())
	}
	s.press(":CLUSTER NODES 99 REPLICAS 99 RANGES 1", "enter", "esc")
	for _, size := range [][2]int{{60, 16}, {80, 24}, {200, 60}} {
		s.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
		s.shows("more replicas", "n1 ")
	}
}

func TestRaftViewNamesTheHeartbeatOfARead(t *testing.T) {
	t.Parallel()
	newHarness(t, "stale-read", 80, 24).pressUntil("space", "#4: T3 bob=3").
		shows("Heartbeat for ReadIndex")
}

// End to end: the simulation test finds a mutant and shrinks the failing run, and the dashboard
// plays that script up to the alarm. Without the mutant, the same script runs to its end.
func TestMutantReproducerFailsOnDashboard(t *testing.T) {
	enginetest.NeedMutants(t)
	name := filepath.Join(t.TempDir(), "found.kv")
	// With this mutant, a blocked in-doubt participant aborts unilaterally.
	deactivate := enginetest.Activate(4)
	defer func() { deactivate() }()
	found := runFuzz(t, "--seeds", "100", "--jobs", "1", "--subject", "general", "--out", name)
	src, err := os.ReadFile(name)
	if err != nil || !strings.Contains(found, "FAIL conclave fuzz --from ") {
		t.Fatalf("%v\n%s", err, found)
	}
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		// Space steps by statement, and n steps by event.
		for _, key := range []string{"space", "n"} {
			s := newHarness(t, string(src), size[0], size[1])
			s.pressUntil(key, "the script failed").shows("ANOMALY")
			if a := s.m.scene.Alarms; len(a) == 0 || a[0].Tone != diagram.Bad {
				t.Errorf("the alarm is not red: %+v", a)
			}
			t.Log("\n" + s.screen())
		}
	}
	deactivate()
	s := newHarness(t, string(src), 120, 40)
	for range strings.Count(string(src), "\n") {
		s.press("space")
	}
	s.hides("the script failed")
	if at := s.m.scene.Script; at.Next < len(at.Lines) {
		t.Errorf("the script stopped at line %d of %d\n%s", at.Next, len(at.Lines), s.screen())
	}
}

// runFuzz runs `conclave fuzz` and returns its output.
func runFuzz(t *testing.T, args ...string) string {
	t.Helper()
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	o := &repl.Options{Stdout: out, Stderr: out}
	c := fuzz.Command()
	flags := flag.NewFlagSet(c.Name, flag.ContinueOnError)
	c.Flags(o, flags)
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	c.Run(o, flags.Args())
	text, err := os.ReadFile(out.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The lesson figure-8 must depend on the rule that it teaches.
func TestFigure8FailsOnMutantWithoutItsRule(t *testing.T) {
	enginetest.NeedMutants(t)
	// With this mutant, an entry of an earlier term is committed by counting replicas.
	defer enginetest.Activate(28)()
	s := newHarness(t, "figure-8", 120, 40).pressUntil("space", "What does it commit?")
	s.pressUntil("space", "the script failed").shows("commit index 2")
}

func TestLogsStayAboveTextAboutTheirRange(t *testing.T) {
	const row = "n3  follower      term 4 [1] [2] [4]"
	s := newHarness(t, "", 80, 24)
	s.press(":CLUSTER NODES 3 REPLICAS 3 RANGES 1; SET raft paper", "enter").mustShow("Raft (paper), 3 replicas")
	s.press(":SET without consistency-check; LOGS 1 3 | 1 3 | 1 2", "enter").mustShow("[1] (2)", "n1 can win")
	s.press(":LEAD ON n1", "enter").mustShow(row, "next match")
	s.press(":WHY r1", "enter").mustShow(row, "State Machine Safety is violated. n1 leads r1")
	s.press(":CHECK", "enter").mustShow(row, "ANOMALY")
}
