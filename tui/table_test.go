package tui

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"conclave/tui/internal/scene"
	"conclave/util/testutil/testsize"
)

// tablePlace is where the table's parts and cards are.
type tablePlace struct {
	rows   map[string]int // of each part; those of the notes, which come and go, count as the log's
	widths string
	layout scene.Layout
}

// tablePlaces holds, by the size of the screen, where the table was last seen.
type tablePlaces map[[2]int]tablePlace

// check reports a part or a border that has moved. On 24 rows, a part or the diagram may take more
// rows if it fills them. So may the phases at any size, when another transaction is unblocked.
func (places tablePlaces) check(s *harness, where string) {
	s.t.Helper()
	for _, size := range append([][2]int{{60, 24}, {80, 24}}, truthSizes[1:]...) {
		before, isKnown := places[size]
		// Each size has its own previous frame.
		layout := s.m.scene.Step.Facts.Layout
		*layout = before.layout
		s.m.w, s.m.h = size[0], size[1]
		s.m.keepLayout()
		screen := s.screen()
		now, numFilled := readTablePlace(screen)
		now.layout = *layout
		places[size] = now
		hasMoved := now.widths != before.widths
		for part, rows := range now.rows {
			isNeeded := (size[1] == 24 || part == "phase") && numFilled[part] == rows
			hasMoved = hasMoved || (rows > before.rows[part] && !isNeeded)
		}
		if isKnown && hasMoved {
			s.t.Errorf("%s: the table was at %v, and is at %v:\n%s", where, before, now, screen)
		}
	}
}

// readTablePlace also counts the rows of each part that are not blank. All that follows the table
// is the part "below".
func readTablePlace(screen string) (place tablePlace, numFilled map[string]int) {
	partOfRow, isFilled := map[int]string{}, map[int]bool{}
	for _, c := range readPage(screen).cells {
		partOfRow[c.y] = ifElse(c.node == "", "below", strings.Replace(c.part, "notes", "WAL", 1))
		isFilled[c.y] = isFilled[c.y] || c.text != ""
	}
	place.rows, numFilled = map[string]int{}, map[string]int{}
	for y, part := range partOfRow {
		place.rows[part]++
		if isFilled[y] {
			numFilled[part]++
		}
	}
	for _, title := range cardTitle.FindAllString(screen, -1) {
		place.widths += fmt.Sprint(" ", len([]rune(title)))
	}
	return place, numFilled
}

var commitSetups = []string{
	"PUT bob 9", "SET protocol three-phase", "CLUSTER NODES 3 REPLICAS 3",
	"SET protocol percolator", "CLUSTER NODES 5",
	"CLUSTER SITES bob=1 ann=2 | joe=3 | zoe",
	"CLUSTER NODES 9", "SET latency 2ms; SET sync 3ms", "SET protocol none",
	"CLUSTER NODES 5 REPLICAS 3",
	"SET protocol basic; SET sync 3ms", "a: BEGIN PESSIMISTIC; PUT ann 1",
}

func pausedCommit(t *testing.T, setup string) *harness {
	return newHarness(t, "", 80, 24).enter(setup).pauseAt(transfer, 0)
}

func TestCardsAtEveryStop(t *testing.T) {
	for _, setup := range commitSetups[:testsize.Pick(2, len(commitSetups))] {
		t.Run(setup, func(t *testing.T) {
			t.Parallel()
			s, places := pausedCommit(t, setup), tablePlaces{}
			for stop := 0; s.m.hasLineInFlight() && !t.Failed(); stop++ {
				places.check(s, fmt.Sprint("stop ", stop))
				s.press("right").checkPictures(fmt.Sprint("stop ", stop))
			}
			s.m.w, s.m.h = 80, 24
			if card, _ := readCard(s.screen(), "n1"); !regexp.MustCompile(
				`committed|decided: commit|commits`,
			).MatchString(card.parts["phase"][0]) {
				t.Errorf("the outcome does not stay:\n%s", s.screen())
			}
		})
	}
}

func TestTableStaysStillWhileAStatementPlays(t *testing.T) {
	t.Parallel()
	const data = "PUT checking 500; PUT savings 200; "
	for _, c := range []struct{ setup, line string }{
		{"PUT alice 1", "PUT zoe 1"},
		{data + "BEGIN; GET checking; MSET checking 400 savings 300", "COMMIT"},
		{data + "BEGIN SERIALIZABLE; GET savings; PUT kim 1; DELETE checking", "COMMIT"},
		{data + "KILL n1 AT decision.logged; MSET checking 400 savings 300", "RECOVER n1"},
		{
			data + "SET mode locking; a: BEGIN; MSET checking 1 savings 2\nb: GET savings",
			"a: COMMIT",
		},
	} {
		s := newHarness(t, "", 80, 24).enter(strings.Split(c.setup, "\n")...).pauseAt(c.line, 0)
		places := tablePlaces{}
		for ; s.m.hasLineInFlight(); s.press("right") {
			places.check(s, c.setup)
		}
		if len(places) == 0 {
			t.Errorf("%s has not played", c.line)
		}
	}
}

// In the README's demonstration, the table keeps every record of the transaction.
func TestTableOfTheDemonstration(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter(transfer).press("left")
	for i, line := range []string{"", "KILL n1", "carol: GET joe", "RECOVER n1"} {
		if line != "" {
			s.enter(line)
		}
		card := cardOf(s.screen(), "n1")
		numRecords := len(regexp.MustCompile(`[●·] [A-Z]+ T1`).FindAllString(card, -1))
		if numRecords != []int{2, 2, 2, 4}[i] {
			t.Errorf("after %q:\n%s", line, s.screen())
		}
	}
}

func TestCardsAfterACrashAtEveryStop(t *testing.T) {
	for _, setup := range commitSetups[:testsize.Pick(1, 4)] {
		t.Run(setup, func(t *testing.T) {
			t.Parallel()
			for stop := 0; !t.Failed(); stop += testsize.PickExhaustive(9, 1) {
				for _, node := range []string{"n1", "n2"}[:testsize.Pick(1, 2)] {
					s := pausedCommit(t, setup)
					for i := 0; i < stop && s.m.hasLineInFlight(); i++ {
						s.press("right")
					}
					if !s.m.hasLineInFlight() {
						return
					}
					for _, line := range []string{"KILL " + node, "RECOVER " + node} {
						where := fmt.Sprint("stop ", stop, ", ", line)
						s.enter(line).checkPictures(where)
					}
				}
			}
		})
	}
}

// Each node restarts after each kind of ending. Some nodes have no role, and the logs differ in
// length.
func TestCardsAfterARestart(t *testing.T) {
	const writes = "MSET bob 1 zoe 2"
	for name, line := range map[string]string{
		"in doubt":       "BEGIN ON n2; " + writes + "; KILL n2 AT decision.logged",
		"partial commit": "SET protocol none; BEGIN; " + writes + "; VOTE n3 NO",
		"replicated":     "CLUSTER NODES 5 REPLICAS 3; PUT zoe 1; PUT zoe 2; PUT zoe 3; BEGIN ON n1; PUT bob 1",
	} {
		for _, node := range testsize.Pick([]string{"n3"}, []string{"n1", "n2", "n3"}) {
			t.Run(name+"/"+node, func(t *testing.T) {
				t.Parallel()
				s := newHarness(t, "", 80, 24)
				for _, next := range []string{
					line + "; COMMIT", "KILL " + node, "RECOVER " + node,
				} {
					s.m.driver.Enter(parseScript(t, next+"\n").Statements())
					s.m.refreshScene()
					s.checkPictures(next)
				}
			})
		}
	}
}

// Each case is typed at 80x24. What it shows is listed from top to bottom.
func TestScreensOfFaults(t *testing.T) {
	t.Parallel()
	const commit = "MSET kim 1 zoe 2"
	const precommit = "SET protocol three-phase; KILL n1 AT precommit.sent; KILL n2 AT precommit.logged\n" + commit
	const update = "CREATE TABLE accounts (id int primary key, name text, balance int);\n" +
		"INSERT INTO accounts VALUES (1, 'alice', 100), (2, 'bob', 50);\nALTER TABLE accounts SPLIT AT VALUES (2);\n" +
		"BEGIN;\nUPDATE accounts SET balance = balance + 10;"
	for _, c := range []struct{ typed, shows, hides string }{
		{
			"KILL n1 AT votes.in\n" + commit,
			"T1 on disk: no record|kim held by T1",
			"T1 main coordinator",
		},
		{
			"KILL n1 AT votes.in\n" + commit + "\nRECOVER n1",
			"T1 aborted|recovers|! T1 aborted, because n1 crashed",
			"",
		},
		{"KILL n1 AT decision.logged\n" + commit + "\nRECOVER n1", "recovers|✓ T1 committed", ""},
		{
			"KILL n1 AT decision.sent.first\n" + commit + "\nADVANCE 1s",
			"ASK T1?|✓ T1 committed",
			"",
		},
		{
			"SET protocol three-phase; KILL n1 AT votes.in\n" + commit + "\nADVANCE 1s",
			"✗ crash|─ POLL|─ STATE|! T1 aborted",
			"",
		},
		{
			"KILL n1 AT decision.logged\n" + commit + "\nADVANCE 1s",
			"✗ crash|blocked|! T1 is in doubt",
			"",
		},
		{"DROP n3 n1\n" + commit, "YES, lost|timeout|─ ABORT|! T1 aborted", ""},
		{"DROP n3 n1\n" + commit, "two-phase commit", "default"},
		{
			commit + "\nBACK\nSET protocol three-phase; KILL n3\n" + commit,
			"three-phase commit ·",
			"default",
		},
		{"BEGIN SERIALIZABLE; KILL n3\nLOCK zoe", "· serializable", ""},
		{"KILL n3 AT vote.sent\n" + commit, "! T1 committed", ""},
		{"KILL n1 AT prepare.sent\n" + commit + "\nADVANCE 1s", "ASK T1?|ABORTED|! T1 aborted", ""},
		{"KILL n1 AT votes.in\n" + commit + "\nb: " + commit + "\nRECOVER n1", "! T1 aborted", ""},
		{"PARTITION n3\n" + commit, "T1 aborted|T1 not known here", ""},
		{"KILL n1 AT onephase.logged\nPUT a 1", "✓ T1 committed", ""},
		{precommit + "\nADVANCE 1s", "PRECOMMITTED|! T1 aborted", ""},
		{precommit + "\nADVANCE 1s\nRECOVER n1", "T1 outcome unknown|T1 aborted", ""},
		{
			precommit + "\nKILL n3; RECOVER n1\nRECOVER n2; ADVANCE 1s",
			"reads |! T1 is in doubt",
			"",
		},
		{precommit + "\nPARTITION n2; RECOVER n1 n2", "ISOLATED|! T1 ", ""},
		{
			"SET protocol three-phase; BREAK precommit.send\nMSET bob 1 kim 2 zoe 3\nDROP n1 n3; STEP; KILL n1; PARTITION n2\nRUN; ADVANCE 5s; RECOVER n1",
			"T1 aborted|! PARTIAL COMMIT",
			"",
		},
		{
			"BEGIN ON n2; MSET bob 1 zoe 2; KILL n2 AT decision.sent.first; COMMIT\nCORRUPT n2 1; RECOVER n2; ADVANCE 5s",
			"presumes abort|! PARTIAL COMMIT",
			"commit point",
		},
		{"AUTO OFF\n" + commit + "\nSTEP 2\nKILL n1", "✗ crash|YES, lost", ""},
		{
			"AUTO OFF\n" + commit + "\nSTEP 2\nPARTITION n1\nHEAL",
			"YES|═ PARTITION n1|already sent|═ HEAL",
			"",
		},
		{
			"CLUSTER NODES 3 REPLICAS 3\nPUT zoe 1",
			"zoe=1 committed @2|zoe=1 committed @2|zoe=1 committed @2",
			"",
		},
		{"CLUSTER NODES 3 REPLICAS 3\n" + commit + "\nKILL n1", "✗ crash", "ACK"},
		{
			"CLUSTER NODES 3 REPLICAS 3\nKILL n1; ADVANCE 1s",
			"r1 LEADER term 2|RequestVote|LEADER of r1, term 2",
			"",
		},
		{
			"PUT bob 10\nold: BEGIN\nINCR bob\nold: GET bob",
			"bob=11 committed @5|was 10 @2 (read)|COMMITTED T1 bob=10",
			"",
		},
		{
			"PUT bob 1\nold: BEGIN\nINCR bob; INCR bob\nold: SCAN",
			"bob=3 committed @7|was 2 @5, 1 @2 (read)",
			"",
		},
		{"PUT bob 1; CHECKPOINT", "● checkpoint", ""},
		{
			"KILL n3\nMSET bob 1 zoe 2\nCHECKPOINT n1; KILL n1; RECOVER n1",
			"START (restart)|recovers",
			"reads",
		},
		{"BEGIN; LOCK bob\nLOCKS", "─ LOCKS|exclusive", ""},
		{
			"CLUSTER SITES A=1 | B=2 C\nVOTE n3 NO",
			"n1 coordinator|has A|has B, C|will vote no",
			"T100",
		},
		{
			"SET mode locking\nPLAY r3(A) r1(A) w2(A)",
			"A S-locked by T3, T1|T2 (X) waits|[w2(A) waiting]",
			"T1 and T2 hold",
		},
		{"SET deadlock wound-wait\nPLAY b1 X2(A) X1(A)", "a2 ", "STATUS"},
		{
			"SET mode locking\na: BEGIN; PUT ann 4\nb: BEGIN; PUT zed 9; GET ann",
			"T2 waits for a lock|T2 open|T2 (S) waits",
			"T2 active",
		},
		{"SET protocol percolator\nMSET joe 1 zoe 2", "T1 primary committed|T1 committed", ""},
		{strings.Repeat("INCR bob; ", 12), "COMMITTED T12|older records", ""},
		{"SET mode locking", "two-phase locking", "snapshot"},
		{
			"CLUSTER SITES A\nSET mode locking\nT1: BEGIN; GET A\nT2: BEGIN; PUT A 1\nT3: BEGIN; GET A",
			"waits for A: queued behind T2",
			"behind T1",
		},
		{
			"CLUSTER SITES A | B\nT1: BEGIN; GET A; PUT B 1\nT2: BEGIN; GET B; PUT A 1; COMMIT\nT1: COMMIT\nCHECK",
			"no anomaly|CHECK SERIALIZABLE fails",
			"CHECK failed",
		},
		{"CLUSTER SITES A=1 | B=2", " A=1 committed @1", "▸A"},
		{
			"CLUSTER SITES A | B\nSET protocol basic; VOTE n3 NO\nMSET A 1 B 2",
			"● PREPARING T101|n2, n3|● ABORT T101 n2, n3|· END T101 unforced",
			"r1",
		},
		{
			"CLUSTER SITES A | B\nT1: BEGIN; ROLLBACK\nKILL n1 AT votes.in\nT1: BEGIN; MSET A 1 B 2; COMMIT\nADVANCE 1s",
			"ASK T1?",
			"",
		},
		{
			"CLUSTER SITES A=1 | B=2\nVOTE n3 NO\nT1: BEGIN; MSET A 3 B 4; COMMIT",
			"· ABORTED T1 unforced|! T1 aborted, because n3 voted no",
			"T1 T1",
		},
		{"PUT bob 1\nT1: BEGIN", "T1 open", "T2 open"},
		{
			"CLUSTER REPLICAS 3\nBEGIN ON n2; MSET bob 1 zoe 2; BREAK decision.logged; COMMIT",
			"phase│ T1 committed|bob=1 committed|COMMIT T1 r1 @2",
			"",
		},
		{
			"CLUSTER REPLICAS 3\nPARTITION n1; ADVANCE 1s\nPUT bob 2",
			"r1 follower|r1 follower|r1 LEADER",
			"",
		},
		{update, "read by T3|balance=100|+1 key", ""},
		{
			update + "\nBREAK decision.logged; COMMIT",
			`…balance=110 uncommitted|…balance=60 uncommitted|…balance=100 @4|…balance=50 @4`,
			"",
		},
		{
			"SET mode locking\na: BEGIN; GET zoe\nKILL n1\nUSE b ON n2; PUT joe 1",
			"zoe S-locked by T1|T1's lock stays",
			"",
		},
	} {
		s := newHarness(t, "", 80, 24)
		for line := range strings.SplitSeq(c.typed, "\n") {
			s.press(":").paste(line).press("enter")
		}
		inOrder := regexp.MustCompile("(?s)" +
			strings.ReplaceAll(regexp.QuoteMeta(c.shows), `\|`, ".*"))
		if screen := s.screen(); !inOrder.MatchString(screen) ||
			c.hides != "" && strings.Contains(screen, c.hides) {
			t.Errorf("%+v:\n%s", c, screen)
		}
	}
}

func TestPartitionBeforeTheDecisionShowsWhoIsBlocked(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).pauseAt(transfer, 0).pressUntil("right", "has not decided yet")
	s.enter("PARTITION n3").drawsRows("PARTITION", "commit point", "║ blocked")
}
