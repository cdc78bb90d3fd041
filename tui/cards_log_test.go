package tui

import (
	"fmt"
	"strings"
	"testing"
)

// showsEveryRecord checks that each card has as many records as its node's log.
func (s *harness) showsEveryRecord() *harness {
	s.t.Helper()
	cluster, screen := s.m.driver.Sessions().Cluster(), s.screen()
	for _, node := range cluster.NodeNames() {
		log, _ := cluster.Records(node, 0)
		card, _ := readCard(screen, node)
		numShown := 0
		for _, row := range card.parts["WAL"] {
			if recordRow.MatchString(row) {
				numShown++
			}
		}
		if numShown != len(log) {
			s.t.Errorf("%s shows %d of %d records:\n%s", node, numShown, len(log), screen)
		}
	}
	return s
}

func TestTallScreenShowsEveryRecordOfAShortLecture(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).enter(transfer).press("left")
	s.enter("KILL n1").showsEveryRecord().enter("RECOVER n1").showsEveryRecord()

	s = newHarness(t, "", 120, 40)
	for i := range 3 {
		s.enter(fmt.Sprintf("BEGIN; PUT bob %d; PUT zoe 3; COMMIT", i)).showsEveryRecord()
	}
}

func TestLogTakesTheRowsBesideASagaAndReturnsThem(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).enter("SAGA d")
	for i := range 4 {
		s.enter(fmt.Sprintf("DO PUT a %d UNDO PUT a 0", i)).shows("─ saga d").showsEveryRecord()
	}
	s.shows("saga/d=(open, 4 steps committed)").hides("0 steps committed")
	s.enter("SAGA END", "BEGIN; PUT bob 1; PUT zoe 3; COMMIT")
	s.drawsRows("↺ PREPARE", "↺ YES", "↺ COMMIT", "↺ ACK")
}

func TestCrowdedCardBesideASagaKeepsARecord(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24)
	s.enter("MSET s 1 t 1 u 1 v 1 w 1 x 1 y 1 z 1 z1 1 z2 1 z3 1 z4 1", "SAGA d")
	s.enter("DO PUT warehouse 1000 UNDO PUT warehouse 0").shows("─ saga d")
	s.partShows("n3", "WAL", "● COMMITTED T3")
}

func TestTableRegainsItsRowsAfterTheWaitForGraph(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("SET mode locking", "a: BEGIN; PUT bob 1")
	before := s.enter("b: BEGIN; PUT zoe 1").bottomOfTable()
	if s.enter("a: PUT zoe 2", "b: PUT bob 2").bottomOfTable() >= before {
		t.Fatalf("the table has not shrunk:\n%s", s.screen())
	}
	if s.enter("a: ROLLBACK").bottomOfTable() != before {
		t.Errorf("the table ended in row %d:\n%s", before, s.screen())
	}
}

func TestTableRegainsItsRowsAfterTheCommitOfADeadlocksSurvivor(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("MSET apple 3 lime 4 yam 5", "MSET apple 2 yam 6")
	before := s.enter("SET mode locking").bottomOfTable()
	s.enter("a: BEGIN; PUT apple 1", "b: BEGIN; PUT yam 1", "a: PUT yam 2", "b: PUT apple 2")
	if s.enter("a: COMMIT", "b: ROLLBACK", "PUT lime 9").bottomOfTable() < before {
		t.Errorf("the table ended in row %d:\n%s", before, s.screen())
	}
}

func TestLogUsesTheReservedRowsFromAFaultToTheNextCommit(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40)
	for range 3 {
		s.enter("MSET bob 1 zoe 2")
	}
	before := s.enter("PUT bob 2", "PUT bob 3").shows("+2 older records").bottomOfTable()
	s.enter("KILL n1").showsEveryRecord().enter("RECOVER n1").showsEveryRecord()
	s.partShows("n1", "notes", "replayed")
	s.enter("GET zoe").showsEveryRecord().enter("PUT zoe 3").showsEveryRecord()
	if s.start("MSET bob 2 zoe 4", 0); s.bottomOfTable() != before {
		t.Errorf("the table ended in row %d:\n%s", before, s.screen())
	}
}

func TestReplicasShowEveryRecordThroughAnElection(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).enter("CLUSTER REPLICAS 3", "PUT bob 1", "MSET bob 2 zoe 3")
	for _, line := range []string{"GET zoe", "KILL n1", "ADVANCE 1s", "PUT bob 4", "RECOVER n1"} {
		s.enter(line).showsEveryRecord()
	}
}

func TestOldRecordsDoNotDisplaceTheReplicas(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).enter("CLUSTER REPLICAS 3")
	for key := range strings.FieldsSeq("a b c d e f") {
		s.enter("PUT " + key + " 1")
	}
	s.enter("BEGIN; PUT a 2").partShows("n1", "replicas", "r1 LEADER", "r2 follower", "r3 follower")
}

func TestEmptyLogKeepsItsRowBesideTheRaftTable(t *testing.T) {
	t.Parallel()
	const script = "CLUSTER REPLICAS 3\nSAY Nothing is logged yet.\nRAFT a\nSAY The end.\n"
	s := newHarness(t, script, 120, 40)
	s.pressUntil("space", "commit index").shows("disk WAL")
}

func TestLongLogTakesNoRowOfACommitsDiagram(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40)
	for range 5 {
		s.enter("BEGIN; PUT bob 1; PUT zoe 2; COMMIT").drawsRows("start_ts", "↺ YES", "END")
	}
}

func TestDiagramGetsTheRowsThatACheckpointFrees(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).enter("SET protocol three-phase")
	for range 12 {
		s.enter("PUT bob 1")
	}
	before := s.bottomOfTable()
	if s.enter("CHECKPOINT", "MSET bob 2 joe 2 zoe 2").bottomOfTable() >= before {
		t.Errorf("the log keeps blank rows beside a shortened diagram:\n%s", s.screen())
	}
}

func TestNewClusterStartsAtTheUsualHeight(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40)
	usual := s.enter("PUT a 1").bottomOfTable()
	grown := s.enter("MSET a 1 z 1", "MSET a 1 z 1", "MSET a 1 z 1").bottomOfTable()
	if s.enter("RESET").bottomOfTable() != usual || grown == usual {
		t.Errorf("the table ended in row %d, and then in row %d:\n%s", usual, grown, s.screen())
	}
}

func TestLogOfOneRowShowsTheNewestRecord(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("BEGIN; PUT bob 1; PUT zoe 3; COMMIT")
	s.enter("PUT account:bob 1000", "PUT alice 1000", "PUT joe 1")
	s.enter("p: BEGIN PESSIMISTIC; PUT zoe 5", "q: BEGIN PESSIMISTIC; PUT zoe 6")
	s.partShows("n1", "WAL", "● COMMITTED T3")
	s.hides("newer")
}

func TestRecoveryShowsTheCheckpointThatItHasLoaded(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("MSET copper 40 nickel 25 zinc 60", "CHECKPOINT n2")
	s.enter("PUT nickel 27", "PUT nickel 28", "KILL n2", "RECOVER n2")
	s.partShows("n2", "WAL", "● checkpoint", "● COMMITTED T2", "● COMMITTED T3", "● START")

	// The scene no longer has the records that follow the checkpoint.
	s.enter(strings.Repeat("INCR nickel; ", 14)+"KILL n2", "RECOVER n2")
	s.partShows("n2", "WAL", "● checkpoint", "● START")
	s.shows(" between")
}

func TestBorderCountsTheRecordsInAGap(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("SAGA trip", "DO PUT car ann UNDO DELETE car")
	s.enter("DO PUT room ann UNDO DELETE room", "KILL n2", "SAGA CANCEL").shows(", 1 between")
}

func TestBorderNamesRecordsBesideAnotherCount(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("SET mode pessimistic", "MSET a 1 b 2 c 3 d 4 z 9")
	s.enter("a: BEGIN; PUT a 5; PUT b 5; PUT c 5", "b: BEGIN; PUT z 1; PUT a 6", "c: PUT b 9")
	s.enter("TXNS").shows("+1 phase, +3 records")
}

func TestOmittedCheckpointIsCounted(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("PUT a 1", "CHECKPOINT n1")
	for range 4 {
		s.enter("PUT a 1")
	}
	s.shows("+checkpoint").hides("● checkpoint")
}

func TestLogLeavesTheRowsOfAReplicatedCommit(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).enter("CLUSTER REPLICAS 3", "PUT bob 1")
	s.enter("BEGIN; PUT bob 2; PUT zoe 3; COMMIT").showsEveryRecord().drawsRows("↺ PREPARE", "↺ YES")
}
