package tui

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

const (
	sitesAB      = "CLUSTER SITES A=1000 | B=2000"
	sitesABC     = "CLUSTER SITES A=1000 | B=2000 | C=5"
	transferAB   = "T1: BEGIN; INCR A -50; INCR B 50; COMMIT"
	transferABC  = "T1: BEGIN; INCR A -50; INCR B 50; INCR C 1; COMMIT"
	inThreePhase = "SET protocol three-phase"
)

// drawsRows checks that the sequence diagram has a row for each pattern, from top to bottom.
func (s *harness) drawsRows(patterns ...string) *harness {
	s.t.Helper()
	screen := s.screen()
	rows, _ := sequenceRows(screen)
	missing := patterns
	for _, row := range rows {
		if len(missing) > 0 && regexp.MustCompile(missing[0]).MatchString(row) {
			missing = missing[1:]
		}
	}
	if len(missing) > 0 {
		s.t.Errorf("the diagram lacks %q of %q:\n%s", missing[0], patterns, screen)
	}
	return s
}

func TestSharedRowHasTheTimesOfAllItsEvents(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter(sitesAB, "DELAY n1 n3 60ms")
	s.enter("T1: BEGIN; PUT A 950; PUT B 2050; COMMIT").drawsRows(
		`^ 0–60ms .* PREPARED .* PREPARED`, `^ 60ms .*commit point`,
		`^ 60–120ms .* COMMITTED .* COMMITTED`)

	s = newHarness(t, "", 80, 24).enter(sitesAB, "LATENCY 5ms 40ms", transferAB)
	s.press("left", "left").drawsRows(`^ 97–115ms .* PREPARED .* PREPARED`)
}

func TestMessageToDownNodeIsNotCalledLost(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter(sitesAB, "KILL n2 AT vote.sent")
	s.enter("KILL n1 AT decision.sent.first", transferAB)
	s.drawsRows(`COMMIT.*, n2 is down`).hides(", lost")
}

func TestResultDoesNotCallPartialCommitAborted(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter(sitesAB, "SET protocol none", "VOTE n3 NO", transferAB)
	s.shows("T1 committed only on n2", "T1 failed in").hides("T1 aborted:")

	s = newHarness(t, "", 80, 24).enter(sitesAB, "SET protocol none", "VOTE n2 NO; VOTE n3 NO")
	s.enter(transferAB).shows("aborted: n2 refused to commit").hides("in part")
}

func TestCrashHasItsPointBetweenNodesInDoubt(t *testing.T) {
	t.Parallel()
	check := func(point string, lines ...string) {
		s := newHarness(t, "", 80, 24).enter(lines...)
		s.drawsRows(`crash(: |[ ✗║]+at[ ✗║]+)` + point)
		s.checkPictures(strings.Join(lines, "\n"))
	}
	for _, point := range []string{"decision.appended", "decision.logged", "decision.sent.first"} {
		for _, node := range []string{"n1", "n2", "n3"} {
			check(point, "BEGIN ON "+node+"; MSET ann 4 kim 1 zoe 2",
				fmt.Sprint("KILL ", node, " AT ", point), "COMMIT")
		}
	}
	for _, node := range []string{"n2", "n3", "n4"} {
		check("prepare.logged", sitesABC, "KILL "+node+" AT prepare.logged", transferABC)
	}
}

func TestDiagramHasTheRecordBeforeACrash(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter(sitesAB, "KILL n3 AT prepare.logged", transferAB)
	s.drawsRows(`● PREPARED B=2050`, `crash`)
	s = newHarness(t, "", 80, 24).enter(sitesAB, "KILL n3 AT prepare.appended", transferAB)
	s.drawsRows(`PREPARED.*, not synced`, `crash`)
	s = newHarness(t, "", 80, 24).enter(sitesAB, "KILL n1 AT decision.appended", transferAB)
	s.drawsRows(`○ COMMIT.*, not synced`, `crash`)
}

func TestReadsDoNotDisplaceTheRecordsOfTheirCommit(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"optimistic", "pessimistic"} {
		s := newHarness(t, "", 80, 24).enter(sitesABC, inThreePhase, "SET mode "+mode, transferABC)
		s.shows("● COMMITTED").hides("─ READ", "─ LOCK")
	}
}

func TestDiagramHasTheStatesThatDecideATermination(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter(sitesAB, inThreePhase, "KILL n1 AT precommit.sent")
	s.enter("KILL n2 AT precommit.logged", transferAB, "RECOVER n2")
	s.drawsRows(`─ PRECOMMIT`, `crash`, `crash`, `backup coordinator`, `● ABORTED`, `↻`, `─ aborted`)

	for _, width := range []int{80, 120} {
		s = newHarness(t, "", width, 40).enter(sitesABC, inThreePhase)
		s.enter("KILL n1 AT precommit.sent", transferABC).drawsRows(`─ POLL`, `◂.* prepared`)
	}
}

func TestDiagramKeepsTheChangedColumnOfARow(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).enter(
		"CREATE TABLE account (id int PRIMARY KEY, owner text, branch text, balance int);",
		"ALTER TABLE account SPLIT AT VALUES (200);",
		"INSERT INTO account VALUES (101,'Hayes','Downtown',500),(215,'Smith','Mianus',700);",
		"BEGIN;",
		"UPDATE account SET balance=balance-50 WHERE id=101;",
		"UPDATE account SET balance=balance+50 WHERE id=215;",
		"COMMIT;", "DIAGRAM")
	s.drawsRows(`C101=…balance=450 .*C215=…balance=750`)
}

func TestDiagramShowsHowAReplicaCatchesUp(t *testing.T) {
	t.Parallel()
	for _, lines := range [][]string{
		{"kill n1", "put fig 1", "recover n1"},
		{"partition n1", "use main on n2; put fig 1", "heal"},
	} {
		s := newHarness(t, "", 80, 24).enter("cluster replicas 3").enter(lines...)
		s.drawsRows("recovers|HEAL", "◂.* Append(Entries)? r1 #2–3").hides("Heartbeat r2")
		s.checkPictures(lines[0])
	}
}
