package tui

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/tui/internal/style"
	"conclave/util/testutil/testsize"
)

// decidingRow matches a row of a card that has the mark. Its groups are the LSN, if shown, and the type.
var decidingRow = regexp.MustCompile(`(?m)^.◆ *(\d*) ?● ([A-Z]+)`)

// decidingMarkFaults checks that the cards mark the record of the commit point and no other, and
// that they do so just if the diagram has that point.
func (s *harness) decidingMarkFaults(screen string) (faults []string) {
	c, scene := s.m.driver.Sessions().Cluster(), s.m.displayedScene()
	rows, _ := sequenceRows(screen)
	isInDiagram := strings.Contains(strings.Join(rows, ""), "◆")
	account := scene.Step.Facts.Account
	if account == nil || !strings.Contains(screen, "◆") {
		return nil
	}
	commit := txntrace.Of(c, account.Txn).CommitPoint()
	numMarked, numLogged := 0, 0
	for _, node := range c.NodeNames() {
		card := cardOf(screen, node)
		log, _ := c.Records(node, 0)
		at := slices.IndexFunc(log, func(r engine.RecordView) bool {
			return commit != nil && r.LSN == commit.LSNOn[node] && r.Type != view.RecordDamaged && r.Synced
		})
		if at >= 0 && card != "" {
			numLogged++
		}
		if !strings.Contains(card, "◆") {
			continue
		}
		numMarked++
		m := decidingRow.FindStringSubmatch(card)
		if m == nil || at < 0 || strings.Count(card, "◆") > 1 {
			faults = append(faults, node+" has a stray mark")
			continue
		}
		isSameType := m[2] == log[at].Type || m[2] == "ENTRY"
		if !isSameType || (m[1] != "" && m[1] != fmt.Sprint(log[at].LSN)) {
			faults = append(faults, node+" marks the wrong record")
		}
	}
	// The diagram may also have the commit points of other transactions.
	drawsOnlyThisTxn := slices.Equal(scene.Step.Focus.Txns, []uint64{account.Txn})
	// The record keeps its mark if the diagram has no row left for the commit point.
	isShortOfRows := len(scene.Network.Messages) > 0 || s.m.h <= 24
	isCrowdedOut := isShortOfRows && omittedRows.MatchString(strings.Join(rows, ""))
	switch {
	case !drawsOnlyThisTxn, len(rows) == 0, scene.Raft != nil:
	case isInDiagram && numLogged > 0 && numMarked == 0:
		faults = append(faults, "no card marks the commit point")
	case !isInDiagram && !isCrowdedOut && numMarked > 0:
		faults = append(faults, "the diagram lacks the commit point")
	}
	return faults
}

func TestDecidingRecordAfterTwelveTransactions(t *testing.T) {
	var setups []string
	for _, protocol := range []string{"two-phase", "basic", "three-phase", "percolator"} {
		setups = append(setups, "SET protocol "+protocol, "CLUSTER REPLICAS 3; SET protocol "+protocol)
	}
	for _, setup := range testsize.Sample(t, setups, 3) {
		t.Run(setup, func(t *testing.T) {
			t.Parallel()
			s := newHarness(t, "", 80, 24).withoutScenes()
			s.m.driver.Enter(parseScript(t, setup+strings.Repeat("; MSET bob 1 zoe 1", 12)+"\n").Statements())
			check := func(when string) {
				for _, size := range truthSizes[:2] {
					s.m.w, s.m.h = size[0], size[1]
					screen := s.screen()
					faults := s.decidingMarkFaults(screen)
					if faults != nil || !decidingRow.MatchString(cardOf(screen, "n1")) {
						t.Errorf("%s: the mark is missing or wrong: %v\n%s", when, faults, screen)
					}
				}
				s.m.w, s.m.h = 80, 24
			}
			s.enter(commitOnTwoNodes)
			check("after the commit")
			s.press("left")
			check("at the commit point")
			s.enter("KILL n1")
			check("after the crash")
			s.enter("RECOVER n1")
			check("after the recovery")
		})
	}
}

func TestDecidingRecordIsBold(t *testing.T) {
	t.Parallel()
	bold := style.StrongGood
	s := newHarness(t, "", 80, 24).withoutScenes().enter(commitOnTwoNodes)
	for _, theme := range []string{"dark", "light", "plain"} {
		s.useTheme(theme).wantInk(`◆● COMMIT T1 @2 n1, n3`, bold, true)
		s.wantInk(`● (PREPARED|COMMITTED) T1`, bold, false)
	}
	s.press("esc", "1", "enter").shows("log of n1").wantInk(`◆2 ● COMMIT +T1`, bold, true)
}

func TestNoRecordDecidesBeforeTheCommitPoint(t *testing.T) {
	t.Parallel()
	for _, setup := range []string{"SET sync 1ms", "CLUSTER REPLICAS 3"} {
		s := newHarness(t, "", 80, 24).withoutScenes().enter(setup, commitOnTwoNodes)
		s.press("left").shows("◆● COMMIT").press("left").hides("◆")
	}
	newHarness(t, "", 80, 24).enter("PUT bob 1").hides("◆")
}

func TestReplicatedCommitNamesItsRanges(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).withoutScenes().enter("CLUSTER REPLICAS 3", commitOnTwoNodes)
	s.press("left").shows("COMMIT T1 r1 @2",
		"n1 is at the commit point: decided on a majority of r1; r3 has not been told")
	s.m.w = 120
	s.shows("COMMIT T1 in r1 @2 for r1, r3", "the decision is on a majority of r1, and r3 has not been told")
	s.enter("KILL n1", "KILL n2", "PUT zoe 1").shows("timeout: r3 has no leader").hides("n3 did not reply")
	s.m.h = 50
	checkRule(t, "the rejections", strings.Count(s.screen(), "NOT_LEADER"), 1)
}
