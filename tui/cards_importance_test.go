package tui

import (
	"strings"
	"testing"
)

// partShows checks that a part of a node's card has some texts, however they are wrapped.
func (s *harness) partShows(node, part string, texts ...string) {
	s.t.Helper()
	card, _ := readCard(s.screen(), node)
	withoutSpaces := strings.NewReplacer(" ", "").Replace
	shown := withoutSpaces(strings.Join(card.parts[part], ""))
	for _, text := range texts {
		if !strings.Contains(shown, withoutSpaces(text)) {
			s.t.Errorf("%s of %s lacks %q:\n%s", part, node, text, s.screen())
		}
	}
}

func TestEveryReplicaShowsItsValuesAtTheCommitPoint(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("CLUSTER REPLICAS 3", "BEGIN; PUT checking 950; PUT savings 2050; COMMIT").press("left")
	for _, node := range []string{"n1", "n2", "n3"} {
		s.partShows(node, "versions", "checking=950", "savings=2050 uncommitted")
	}
	s.partShows("n3", "locks", "savings held by T1")
}

func TestSQLRowKeepsItsChangedColumn(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("CREATE TABLE staff (id INT PRIMARY KEY, name TEXT, pay INT, office TEXT);",
		"INSERT INTO staff VALUES (1, 'a name of many long words', 500, 'on the second floor'), "+
			"(7, 'another name of many words', 700, 'on the ground floor');",
		"ALTER TABLE staff SPLIT AT VALUES (5);",
		"BEGIN; UPDATE staff SET pay = pay + 1;")
	s.partShows("n1", "phase", "pay=501", "pay=701")
	s.enter("COMMIT;")
	s.partShows("n1", "versions", "pay=701", "pay=700")
	s.partShows("n1", "WAL", "pay=701")
}

func TestSiteThatCausesAnAbortHasACard(t *testing.T) {
	for _, fault := range []string{"VOTE n4 NO", "KILL n4 AT prepare.logged"} {
		s := newHarness(t, "", 60, 24)
		s.enter("CLUSTER SITES A | B | C", "BEGIN; MSET A 1 B 2 C 3; "+fault+"; COMMIT")
		s.partShows("n4", "phase", "T101")
	}
}

func TestNarrowCardKeepsEveryWrite(t *testing.T) {
	s := newHarness(t, "", 60, 24)
	s.enter("CLUSTER SITES checking_alice=1 checking_bob=2 | savings_alice=3",
		"BEGIN; MSET checking_alice 950 checking_bob 20 savings_alice 20040")
	s.partShows("n1", "phase", "checking_alice=950", "checking_bob=20", "savings_alice=20040")
	s.enter("VOTE n3 NO; COMMIT").hides("checking_alic│")
	s.partShows("n2", "WAL", "checking_alice=950", "checking_bob=20")
}

func TestNarrowRecordKeepsItsTransaction(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("CLUSTER SITES A | B | C", "MSET A 1 B 2 C 3")
	s.partShows("n2", "WAL", "COMMITTED T101")
}

func TestBackupCoordinatorShowsItsPrecommitRecord(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("CLUSTER SITES A=1000 | B=2000; SET protocol three-phase",
		"BEGIN; PUT A 950; PUT B 2050; KILL n1 AT precommit.sent; COMMIT")
	s.partShows("n2", "WAL", "PRECOMMITTED T101", "● COMMITTED T101")
}

func TestWaitingReaderShowsItsSnapshot(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter(strings.Repeat("INCR owner; ", 9) + "MSET checking 400 savings 300")
	s.enter("KILL n1 AT decision.logged", "MSET checking 350 savings 350", "ann: GET savings")
	s.partShows("n2", "phase", "waits for T11", "snapshot @")
}

func TestOnePhaseCommitHasOnePhaseRow(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("BEGIN; GET zoe; PUT ann 1; COMMIT")
	if card := cardOf(s.screen(), "n1"); strings.Count(card, "T1 committed") != 1 {
		t.Error(card)
	}
}

func TestCaptionDoesNotLeaveTheRowsOfResultsBlank(t *testing.T) {
	s := newHarness(t, "", 120, 32).enter(transfer, "SAY Done.")
	if strings.Contains(strings.ReplaceAll(s.screen(), " ", ""), "\n\n\n") {
		t.Errorf("several rows are blank:\n%s", s.screen())
	}
}

func TestLogSkipsNoRecordForAnOlderOne(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("PUT melons 4", "MSET apples 5 tickets 253")
	s.enter("BEGIN ON n2; MSET apples 4 tickets 254; COMMIT")
	s.enter("BEGIN; MSET melons 1 tickets 256; KILL n3 AT prepare.logged; COMMIT", "RECOVER n3")
	s.partShows("n1", "WAL", "COMMITTED T3")
	s.partHides("n1", "WAL", "END T2")
}

func TestRecordWithoutRoomForItsWritesCountsThem(t *testing.T) {
	const a, b, ticket = "flight:LH400:seat:12A", "flight:LH400:seat:12B", "ticket:2024-000017"
	s := newHarness(t, "", 80, 24).enter("MSET " + a + " free " + b + " free " + ticket + " none")
	s.enter("BEGIN; PUT " + a + " Smith; PUT " + b + " Jones; PUT " + ticket + " paid; COMMIT")
	s.press("left").partShows("n1", "WAL", "PREPARED T2", "Smith", "COMMIT T2")
	s.m.h = 21
	s.partShows("n1", "WAL", "PREPARED T2 (2 writes)", "COMMIT T2")
}

func TestLostUpdateShowsTheLostValue(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("CLUSTER SITES X=10 | Y=20")
	s.enter("SET isolation read committed", "PLAY r1(X) r2(X) w1(X=11) w2(X=12) c1 c2")
	s.partShows("n2", "versions", "X=12 @9, was 11 @8, 10 @1")
}

func TestLongKeyKeepsItsLockAndItsOldValue(t *testing.T) {
	s := newHarness(t, "", 60, 24).enter("MSET checking 1500000 savings 2500000")
	s.enter("BEGIN; INCR checking -250000; INCR savings 250000; COMMIT").press("left")
	s.partShows("n1", "locks", "held by T2")
	s.partShows("n1", "versions", "checking=1250000 uncommitted", "=1500000 @2")
}

func TestThreePhaseLogShowsTheOutcome(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("CLUSTER SITES A=100 | B=200; SET protocol three-phase")
	s.enter("KILL n1 AT precommit.sent", "KILL n2 AT precommit.logged")
	s.enter("T1: BEGIN; INCR A -20; INCR B 20; COMMIT", "RECOVER n2")
	s.partShows("n2", "WAL", "PREPARED T1 A=80", "ABORTED T1")

	s = newHarness(t, "", 80, 24).enter("CLUSTER SITES A=1 | B=2 | C=3; SET protocol three-phase")
	s.enter("T1: BEGIN; INCR A 20; INCR B 20; INCR C 20; COMMIT")
	s.partShows("n2", "WAL", "● COMMITTED T1")
}

func TestRecordQuotesAnEmptyValue(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter(`MSET k "" z 1`)
	s.partShows("n2", "WAL", `PREPARED T1 k=""`)
}

func TestPartitionNoteKeepsTheUnreachableNodes(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("CLUSTER SITES A=100 | B=200")
	s.enter("T1: BEGIN; INCR A -20; INCR B 20", "PARTITION n3", "T1: COMMIT")
	s.partShows("n1", "notes", "cannot reach n3")
}

func TestRecordNamesAllParticipantsOrNone(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("KILL n1 AT decision.logged")
	s.enter("MSET alice 1 kim 2 zoe 3", "RECOVER n1")
	s.partShows("n1", "WAL", "COMMIT T1 @2")
	s.partHides("n1", "WAL", "n1…", "n2…")
}

func TestTableWithoutARowForLocksSaysThatThereAreNone(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("KILL n1 AT decision.logged", "MSET alice 1 kim 2 zoe 3")
	s.shows("kim held by T1").hides("no locks")
	s.enter("RECOVER n1").shows("no locks╰")
}

func TestKeyWithASlashDoesNotMakeItsPrefixASchema(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("PUT user 1; PUT user 2; PUT user/1 ann; PUT web 3", "BEGIN; GET user; GET user/1")
	card, _ := readCard(s.screen(), "n3")
	if first := card.parts["versions"][0]; !strings.HasPrefix(first, "user=2") {
		t.Errorf("the first key is %q:\n%s", first, s.screen())
	}
}

func TestCardKeepsItsLastLoggedWrite(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter(strings.Repeat("MSET apples 1 pears 2 walnuts 3; ", 9) + "MSET apples 4 walnuts 23")
	s.enter("BEGIN; PUT apples 5; PUT pears 6", "KILL n1 AT votes.in")
	s.partShows("n1", "WAL", "● PREPARED T10 apples=4", "● COMMITTED T10")
	s.partShows("n2", "WAL", "● PREPARED T9 pears=2 ● COMMITTED T9")
	s.partShows("n3", "WAL", "● PREPARED T10 walnuts=23 ● COMMITTED T10")
	s.partShows("n1", "phase", "T11 open, as of @21")
}

func TestLongKeyIsCutBeforeItsValue(t *testing.T) {
	const alice, alicia = "account:checking:alice", "account:checking:alicia"
	s := newHarness(t, "", 80, 24).enter("MSET " + alice + " 100 " + alicia + " 200")
	s.enter("BEGIN ON n2; MSET " + alice + " 150 " + alicia + " 250 zed 1")
	s.enter("KILL n2 AT decision.logged; COMMIT")
	s.partShows("n1", "versions", ":alice=150 uncommitted", ":alicia=250 uncommitted")
	s.shows("✗ crash: decision.logged")
}

func TestCardSaysThatItsLogGoesOn(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("CLUSTER SITES A=10 | B=20 | C=30; SET protocol three-phase",
		"T2: BEGIN; INCR A -2; INCR B 1; INCR C 1",
		"KILL n1 AT precommit.sent; KILL n2 AT precommit.logged; T2: COMMIT", "RECOVER n2")
	s.partShows("n2", "WAL", "PREPARED T2", "ABORTED T2")

	s = newHarness(t, "", 60, 16).enter("MSET bob 1 zoe 2")
	if card := cardOf(s.screen(), "n1"); !strings.Contains(card, " newer") {
		t.Error(s.screen())
	}
}

func TestAdviceIsWholeUnlessEssentialFactsNeedItsRows(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("PUT kim 1; PUT tom 2")
	s.enter("SPLIT y").enter("BEGIN; MSET checking 1 balance 2; COMMIT")
	s.shows("one phase: both keys", "repeat it after SPLIT", "checking; MOVE checking TO n2")
	tally := &omissionTally{counts: map[string]int{}, examples: map[string]failedScreen{}}
	const lectureWithLongAdvice = 66
	tally.playLecture(newHarness(t, "", 80, 24), lectureWithLongAdvice)
	tally.report(t)
}

func TestRecordIsShownOnlyWithItsOutcome(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("put milk 8", "begin on n2; put coffee 1; put tea 2; commit",
		"begin on n2; put coffee 5; put tea 6; kill n2 at votes.in; commit")
	s.partShows("n2", "WAL", "COMMIT T2")

	s = newHarness(t, "three-phase", 80, 24)
	s.runCmd(s.m.seek(9))
	s.partShows("n2", "WAL", "COMMITTED T6")
}

func TestCardWithBufferedWritesSaysThatItCoordinates(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("begin; put kim 1; put zoe 2")
	s.shows("n1 coord. of T1", "buffered kim=1 zoe=2").hides("n1 keys < j")
	s.enter("rollback").shows("n1 keys < j")
}

func TestSecondaryLockNamesItsPrimary(t *testing.T) {
	s := newHarness(t, "percolator", 80, 24)
	s.runCmd(s.m.seek(3))
	s.partShows("n2", "phase", "secondary lock → bob")
}

func TestPhaseOfOneRowKeepsItsDetail(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter(strings.Repeat("mset coffee 1 kim 1 milk 1 tea 1; ", 9),
		"begin; put milk 4; put tea 4; break votes.in; commit", "partition n3", "break clear; run")
	s.partShows("n1", "phase", "commits, acks 1/2")
	s.partShows("n3", "phase", "prepared, blocked")
}
