package tui

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

func (s *harness) bottomOfTable() int {
	return slices.IndexFunc(strings.Split(s.screen(), "\n"), bottomBorder.MatchString)
}

// linesWithoutFaults returns n lines of PUT, GET and COMMIT on three keys.
func linesWithoutFaults(seed, n int) []string {
	l := &lecturer{r: rand.New(rand.NewPCG(uint64(seed), 69))}
	l.keys = [][]string{
		{"coffee", "milk", "tea"}, {"alice", "bob", "zoe"}, {"a", "b", "c"},
		{"checking", "savings", "wallet"},
	}[seed%4]
	for len(l.lines) < n {
		switch l.r.IntN(5) {
		case 0, 1:
			l.addf("put %s %s", l.key(), l.value())
		case 2:
			l.addf("get %s", l.key())
		case 3:
			l.beginTransfer()
			l.addf("commit")
		default:
			l.addf("begin")
			l.addf("put %s %s", l.key(), l.value())
			l.addf("put %s %s", l.key(), l.value())
			l.addf("commit")
		}
	}
	return l.lines[:n]
}

func (s *harness) topOfLog() int {
	hasLabel := func(row string) bool { return strings.HasPrefix(row, "disk WAL") }
	return slices.IndexFunc(strings.Split(s.screen(), "\n"), hasLabel)
}

// checkStillness plays lines without faults. The table's bottom border may move once in four lines,
// and on a tall screen so may the log's first row.
func (s *harness) checkStillness(lines []string) {
	bottoms, logTops := []int{s.bottomOfTable()}, []int{s.topOfLog()}
	for _, line := range lines {
		s.playFrames(line, func() {
			bottoms = append(bottoms, s.bottomOfTable())
			logTops = append(logTops, s.topOfLog())
		})
	}
	bottoms, logTops = slices.Compact(bottoms), slices.Compact(logTops)
	s.t.Logf("the border was in rows %v, and the log began in rows %v", bottoms, logTops)
	maxPlaces := 1 + len(lines)/4
	if len(bottoms) > maxPlaces || (s.m.h >= 40 && len(logTops) > maxPlaces) {
		s.t.Errorf("the table has moved too often in %s", strings.Join(lines, " / "))
	}
}

func TestTableMovesAtMostOnceInFourLines(t *testing.T) {
	const numLines = 20
	for seed := range testsize.Seeds(t, testsize.Scale(1, 4, 24)) {
		for _, size := range [][2]int{{80, 24}, {120, 30}, {120, 40}} {
			t.Run(fmt.Sprint(seed, size), func(t *testing.T) {
				t.Parallel()
				newHarness(t, "", size[0], size[1]).checkStillness(linesWithoutFaults(seed, numLines))
			})
		}
	}
}

func TestTableIsStillWithReplicas(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Seeds(t, testsize.Scale(1, 2, 4)) {
		s := newHarness(t, "", 120, 40).enter("CLUSTER REPLICAS 3")
		s.checkStillness(linesWithoutFaults(seed, 20))
	}
}

func TestTableIsStillBesideASaga(t *testing.T) {
	t.Parallel()
	var lines []string
	for i, end := range []string{"SAGA END", "SAGA CANCEL", "SAGA END", "SAGA CANCEL"} {
		lines = append(lines, fmt.Sprint("SAGA s", i))
		for _, key := range []string{"bob", "joe", "zoe"} {
			lines = append(lines, fmt.Sprintf("DO PUT %s %d UNDO PUT %[1]s 0", key, i+1))
		}
		lines = append(lines, end)
	}
	newHarness(t, "", 80, 24).checkStillness(lines)
	newHarness(t, "", 120, 40).checkStillness(lines)
}

// playFrames lets a line play, and calls visit after each of its events.
func (s *harness) playFrames(line string, visit func()) {
	for s.start(line, 0); s.m.playback.state == linePlaying; {
		visit()
		s.send(tick{s.m.playback.generation, s.m.playback.frames})
	}
	visit()
}

func TestPutShowsTheVersionThatItHasReplaced(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("MSET milk 1 tea 1")
	for _, key := range []string{"apples", "bread", "cheese", "coffee", "dates", "eggs", "flour"} {
		s.enter("PUT "+key+" stale", "PUT "+key+" fresh")
		card, _ := readCard(s.screen(), "n1")
		versions := strings.Join(card.parts["versions"], " ")
		if !factPattern(key + `=fresh @\d+, was stale`).MatchString(versions) {
			t.Fatalf("the old value of %s is missing:\n%s", key, s.screen())
		}
	}
}

func TestBackRestoresTheHeights(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("PUT milk 1")
	before := s.bottomOfTable()
	if s.enter("MSET a 1 b 1 c 1 d 1 e 1 f 1 g 1 h 1 i 1").bottomOfTable() == before {
		t.Fatalf("the table has not grown:\n%s", s.screen())
	}
	if s.enter("BACK").bottomOfTable() != before {
		t.Errorf("the table ended in row %d:\n%s", before, s.screen())
	}
}

func TestStepOfAScriptDoesNotDependOnThePathToIt(t *testing.T) {
	t.Parallel()
	const script = "PUT milk 1\nMSET a 1 b 1 c 1 d 1 e 1 f 1 g 1 h 1 i 1\nRESET\nPUT tea 2\n"
	stepped := newHarness(t, script, 80, 24)
	// RESET, which is step 3, runs with step 4.
	for _, step := range []int{1, 2, 4} {
		direct := newHarness(t, script, 80, 24)
		direct.runCmd(direct.m.seek(step))
		if got, want := direct.screen(), stepped.press("space").screen(); got != want {
			t.Errorf("--step %d shows\n%s\nand space shows\n%s", step, got, want)
		}
	}
}

func TestVotesTakeTheBlankRowsOfAPlayingCommit(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("begin; put kim 1; put zoe 2", "kill n2 at vote.sent")
	s.pauseAt("commit", 0).pressUntil("right", "commit point")
	for ; s.m.hasLineInFlight(); s.press("right") {
		s.drawsRows("YES", "commit point")
	}
}
