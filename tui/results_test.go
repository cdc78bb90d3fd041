package tui

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"conclave/tui/internal/screen"
)

// A table stays during the captions after it, until the next statement.
func TestTableStaysDuringCaptions(t *testing.T) {
	script := "PUT bob 10\nNODES\nSAY Read the first line.\nSAY\nSAY Another matter.\nPUT bob 11\n"
	for _, size := range lectureSizes {
		s := newHarness(t, script, size[0], size[1]).press("space", "space").shows("─ NODES ─")
		s.press("space").shows("─ NODES ─", "Read the first line.", "bob=10 committed @2")
		s.press("space", "space").shows("Another matter.", "bob=11 committed @4").hides("─ NODES ─")
		s.press("B").shows("─ NODES ─")
	}
}

// Under a caption, WAL marks the records on the cards if they all fit, and is otherwise a table.
func TestInspectionMarksCards(t *testing.T) {
	s := newHarness(t, strings.Join([]string{
		"# steps: paragraphs\nSAY Look.\nPUT bob 10; WAL", strings.Repeat("INCR bob; ", 14) + "WAL",
		"VERSIONS bob",
		"BEGIN PESSIMISTIC; PUT joe 1; LOCKS", "PUT zoe 1; AUTO OFF; COMMIT; MESSAGES",
	}, "\n\n"), 80, 24)
	s.press("space").shows("▶1 ● COMMITTED T1", "bob=10 @2 one phase").hides("─ WAL ─")
	s.press("space").shows("─ WAL ─", "lsn").hides("▶")
	s.press("space").shows("─ VERSIONS bob ─", "commit_ts")
	s.press("space").shows("▶joe X-locked by T16")
	s.press("space").shows("▶m", "PREPARE joe")
}

func TestCheckShowsAnomaly(t *testing.T) {
	s := newHarness(t, `a: BEGIN; GET zoe; PUT ann 1
b: BEGIN; GET ann; PUT zoe 1
a: COMMIT
b: COMMIT
CHECK SERIALIZABLE => CHECK ANOMALY G2-item
SAY Read the arrows.
`, 80, 24)
	s.pressUntil("space", "G2-item").shows("T1 -rw zoe-> T2").press("space")
	s.shows("T1 -rw zoe-> T2", "Read the arrows.")
}

func TestDiagramLifelinesAlign(t *testing.T) {
	for _, w := range []int{80, 100, 120} {
		s := newHarness(t, "SET latency 10ms\nBEGIN ON n3; PUT bob 1; PUT joe 1; COMMIT\nDIAGRAM\n",
			w, 40)
		s.pressUntil("space", "shown above").press("3", "tab", "enter")
		column := -1
		for line := range strings.Lines(s.screen()) {
			for _, event := range []string{"start_ts", "commit_ts"} {
				before, _, ok := strings.Cut(line, "│ "+event)
				at := utf8.RuneCountInString(before)
				if ok && column >= 0 && at != column {
					t.Errorf("width %d: n3's lifeline is at columns %d and %d:\n%s",
						w, column, at, s.screen())
				}
				if ok {
					column = at
				}
			}
		}
		if column < 0 {
			t.Errorf("no lifeline at %d columns:\n%s", w, s.screen())
		}
	}
}

// Records that a checkpoint removed from the log must not be shown as lost in a crash.
func TestCheckpointedRecordsAreNotLost(t *testing.T) {
	s := newHarness(t, "PUT bob 10; PUT bob 11\nCHECKPOINT n1\nKILL n1\nRECOVER n1\n", 80, 24)
	s.pressUntil("space", "memory lost").hides("✗ COMMITTED", "synced: lost")
	s.press("space").shows("loaded a checkpoint")
	s = newHarness(t, "SET sync 5ms\nPUT bob 10\nAUTO OFF\nPUT bob 11\nSTEP\nKILL n1\n", 80, 24)
	s.pressUntil("space", "memory lost").shows("✗")
}

func TestRecentAndWaitingSessionsAreShown(t *testing.T) {
	s := newHarness(t, `PUT bob 10; PUT joe 10
ann: BEGIN PESSIMISTIC; PUT bob 1
carl: PUT bob 2
dora: PUT joe 2
eve: GET bob
SAY She found ten.
SAY She did not wait.
PAUSE
NODES
SAY Three nodes.
`, 80, 24)
	s.pressUntil("space", "She found ten").shows("eve ", "GET bob", "carl   T4")
	s.press("space", "space").shows("Three nodes.", "carl   T4")
}

func TestSessionShowsResultDetail(t *testing.T) {
	script := "BEGIN; PUT bob 10; PUT joe 10\nCOMMIT\nKILL n2\nGET joe => ERROR UNAVAILABLE\n"
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := newHarness(t, script, size[0], size[1])
		s.pressUntil("space", "committed @2").shows("in two phases, 8 messages")
		s.pressUntil("space", "→ unavailable").shows("RECOVER")
	}
}

func TestPlaybackClearsMarks(t *testing.T) {
	s := newHarness(t, "PUT bob 10\nWAL n1\nPUT bob 11\nPUT bob 12\n", 80, 24)
	s.ticks = 1000
	s.press("p").shows("finished", "=12 committed @6").hides("▶")
}

// The sourced file is not on the screen, so each result is shown with its statement.
func TestSourceResultsNameStatements(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("x.kv", []byte("PUT bob 1 => OK\nalice: GET bob => 1\n"),
		0o600); err != nil {
		t.Fatal(err)
	}
	s := newHarness(t, "", 80, 24).press(":SOURCE x.kv", "enter")
	s.shows("main   T1  PUT bob 1 ", "alice  T2  GET bob ").hides("=> 1", "EXPECT")
}

// The following tests cover what must stay in view.

// rowOf returns the first row of the screen that contains text.
func (s *harness) rowOf(text string) int {
	s.t.Helper()
	for y, line := range strings.Split(s.screen(), "\n") {
		if strings.Contains(line, text) {
			return y
		}
	}
	s.t.Fatalf("no row has %q:\n%s", text, s.screen())
	return -1
}

// An open transaction's buffered writes appear on its coordinator's card.
func TestBufferedWritesAreShown(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := newHarness(t, "", size[0], size[1]).
			press(":BEGIN ON n3; PUT joe 9; PUT bob 3", "enter", "esc")
		s.shows("buffered bob=3 joe=9").press(":DELETE joe", "enter", "esc").
			shows("bob=3 joe", " deleted")
		s.press(":COMMIT", "enter").hides("buffered")
		s.press(":a: BEGIN; PUT bob 1", "enter", ":b: BEGIN; PUT ann 2", "enter", "esc")
		s.shows("buffered bob=1", "buffered ann=2")
	}
}

func TestKeysKeepTheirOrder(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := newHarness(t, "", size[0], size[1]).press(":PUT bob 1; PUT ann 1", "enter", "esc")
		ann, bob := s.rowOf("ann=1 "), s.rowOf("bob=1 ")
		for range 2 {
			for _, put := range []string{":PUT bob 1", ":PUT ann 1"} {
				s.press(put, "enter", "esc")
				if a, b := s.rowOf("ann=1 "), s.rowOf("bob=1 "); b-a != bob-ann {
					t.Errorf("%s moves ann from %d to %d, and bob from %d to %d",
						put, ann, a, bob, b)
				}
			}
		}
	}
}

func TestWhyKeepsNodesVisible(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := newHarness(t, inDoubtScript, size[0], size[1]).pressUntil("space", "waits for bob").
			press("e")
		s.shows("─ WHY carol ─", "● PREPARED", "COMMIT T4", "bob=3", "joe=9", "uncommitted")
		if n := strings.Count(s.press("e").screen(), "─ WHY carol ─"); n != 1 {
			t.Errorf("%d WHY overlays are open, want 1", n)
		}
	}
}

func TestMessageOverlayKeepsArrowVisible(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := newHarness(t, latencyScript, size[0], size[1]).pressUntil("space", "joe 9").
			press("space").pressUntil("n", "PREPARE joe")
		s.m.ui.Focus = screen.Focus{Panel: screen.Wire}
		s.press("enter").shows("D drops it.", "PREPARE")
	}
}

func TestExpectationsAreHiddenUntilRun(t *testing.T) {
	s := newHarness(t, "PUT bob 1 => OK\nGET bob => 1; GET joe => NIL\nEXPECT NIL\nGET ann\n",
		120, 40)
	s.m.ui.Focus = screen.Focus{Panel: screen.Script}
	s.hides("=>", "NIL").shows("GET bob; GET joe")
	s.press("enter").hides("=>", "NIL").press("esc", "space", "space", "space")
	s.press("enter").shows("GET bob => 1")
}

// The following tests cover the screens of concurrent transactions.

const waitForScript = `alice: BEGIN LOCKING; PUT bob 1
carol: BEGIN LOCKING; PUT zoe 1; GET bob => WAITING
alice: GET zoe => NIL
carol: EXPECT ERROR DEADLOCK
SAY A cycle.
TIMELINE
SAY The same in time.
carol: ROLLBACK
alice: COMMIT
SAY The end.
`

func TestWaitForGraphAndTimeline(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := newHarness(t, waitForScript, size[0], size[1]).hides("wait-for graph")
		s.pressUntil("space", "wait-for graph").
			shows("S(bob)", "│ carol │───────▸│ alice │", "at n1").hides("a cycle")
		s.pressUntil("space", "A cycle.").
			shows("│ carol ✗ victim │", "carol is the victim: the youngest in the cycle")
		s.pressUntil("space", "The same in time.")
		s.shows("─ timeline ", "GET bob … waits for T1", "─wait─")
		s.pressUntil("space", "The end.").hides("─ timeline ", "wait-for graph")
		s.press("v").shows("─ timeline ", "alice: T1")
	}
}

func TestTimelineScrolls(t *testing.T) {
	script := "alice: BEGIN\ncarol: BEGIN\n"
	for range 10 {
		script += "alice: GET bob\ncarol: GET zoe\n"
	}
	s := newHarness(t, script, 80, 24).press("g")
	s.shows("alice: T1", " above ").hides("┌ BEGIN")
	s.press("home").shows("alice: T1", "┌ BEGIN")
}

// Each case is typed at 80x24.
func TestScreensOfLocks(t *testing.T) {
	t.Parallel()
	const sites = "CLUSTER SITES X=0 | Y=0; SET mode locking\n"
	const writers = sites + "T1: BEGIN; PUT X 1\nT3: BEGIN\nT2: BEGIN; PUT X 2\nT3: PUT X 3"
	crowd := sites + "a: BEGIN; PUT X 1\nb: BEGIN; PUT Y 1\n"
	for i := range 12 {
		crowd += fmt.Sprintf("w%d: BEGIN; GET X\n", i)
	}
	for _, c := range []struct{ typed, shows string }{
		{
			writers + "\nT1: COMMIT\nT3: GET Y",
			"still waiting for X: T2 holds|PUT X 3          → waits for X: T2 holds it",
		},
		{
			sites + "T1: BEGIN; GET X\nT3: BEGIN; PUT X 1\nT2: BEGIN; GET X",
			"X S-locked by T1|T3 (X), T2 (S) wait",
		},
		{
			sites +
				"SET deadlock wound-wait\nT5: BEGIN\nT10: BEGIN; PUT X 1\nT15: BEGIN; PUT X 2\nT5: PUT X 3",
			"T10 ✗ wounded|T15 ✗ wounded|T10 and T15 are wounded by the older T5|ok, then wounded",
		},
		{
			sites +
				"SET deadlock wait-die\nT1: BEGIN; PUT X 1\nT2: BEGIN; GET X\nT2: ROLLBACK; BEGIN RETRY; GET X",
			"│ T2 retry ✗ dies │|T2 retry dies rather than wait for the older T1",
		},
		{sites + "T1: BEGIN PRIORITY LOW; PUT X 1\nT2: BEGIN; PUT Y 1\nT1: GET Y\nT2: GET X",
			"S(X)|S(Y)|at n2|at n3|T1 is the victim: the lowest priority"},
		{
			"SET mode locking; PUT X 0\nPLAY r1(X) r2(X) w1(X) w2(X)",
			"│ T2 ✗ victim │|; T2 is the victim",
		},
		{crowd + "b: PUT X 2\na: PUT Y 2", "b is the victim|more ─|b ✗"},
		{"PUT ann 1; PUT ann 2; PUT ann 3\nBEGIN AS OF 2\nGET ann", "T4 open, snapshot @2"},
		{"PUT joe 1\nBEGIN\nGET joe", "read by T2"},
		{"CLUSTER SITES A=1 | B=2\nT1: BEGIN; MSET A 2 B 3\nT1: COMMIT", "T1:        COMMIT"},
		{"BEGIN; LOCK zoe\nKILL n1", "not voted: aborts"},
		{
			"SET protocol three-phase; KILL n1 AT votes.in\nMSET kim 1 zoe 2\nADVANCE 1s\nRECOVER n1",
			"does not ask: the",
		},
	} {
		s := newHarness(t, "", 80, 24)
		for line := range strings.SplitSeq(c.typed, "\n") {
			s.press(":").paste(line).press("enter")
		}
		s.shows(strings.Split(c.shows, "|")...)
	}
}

func TestCardsUseTheirRoom(t *testing.T) {
	t.Parallel()
	keys := "MSET"
	for i := range 20 {
		keys += fmt.Sprintf(" a%d 1", 10+i)
	}
	newHarness(t, "", 200, 50).enter(keys).shows("a29=1 committed @2").hides("……", "more…")
	newHarness(t, "", 120, 40).enter("CLUSTER NODES 5 REPLICAS 5 RANGES 1").
		shows("n1 r1 LEADER", "n2 r1 follower")
	newHarness(t, "", 120, 40).enter("CLUSTER SITES A | B", "MSET A 1 B 2").shows("@3 n2, n3")
}

// The failure of another session's statement with the same text does not skip the rest of a line.
func TestOnlyItsOwnFailureStopsALine(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).
		enter("b: BEGIN; LOCK bob; PUT bob 1; PUT zoe 1", "a: BEGIN; PUT bob 2; COMMIT")
	s.pauseAt("b: COMMIT; PUT ann 7", 1).start("LOCKS", 0).resume().hides("skipped").
		shows("PUT ann 7")
	s.enter("KILL n3", "BEGIN; PUT bob 3; PUT zoe 3")
	s.pauseAt("COMMIT; PUT ann 8", 1).start("LOCKS", 0).resume().shows("skipped: PUT ann 8")
}

func TestVersionsAlignsLongValues(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("PUT a 1", "PUT a "+strings.Repeat("b", 40), "VERSIONS a")
	s.shows("  1"+strings.Repeat(" ", 39)+"  T1   n1", "bbb  T2   n1")
}
