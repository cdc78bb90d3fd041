package tui

import (
	"strings"
	"testing"
)

// partHides checks that a part of a node's card has none of some texts.
func (s *harness) partHides(node, part string, texts ...string) {
	s.t.Helper()
	card, _ := readCard(s.screen(), node)
	shown := strings.Join(card.parts[part], " ")
	for _, text := range texts {
		if strings.Contains(shown, text) {
			s.t.Errorf("%s of %s has %q:\n%s", part, node, text, s.screen())
		}
	}
}

func TestCardHasNoOutcomeThatItsNodeHasNotLearned(t *testing.T) {
	const transfer = "T1: BEGIN; INCR A -20; INCR B 20"
	for name, test := range map[string]struct {
		lines []string
		want  string
	}{
		"lost messages": {[]string{transfer, "PARTITION n3", "T1: COMMIT"}, "T1 not known here"},
		"crash before the vote": {
			[]string{transfer, "KILL n3", "T1: COMMIT", "RECOVER n3; STATUS T101"},
			"T1 not known here",
		},
		"crash after a no": {
			[]string{transfer, "VOTE n3 NO", "T1: COMMIT", "KILL n3; RECOVER n3"},
			"T1 not known here",
		},
		"own no": {[]string{transfer, "VOTE n3 NO", "T1: COMMIT"}, "T1 aborted"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newHarness(t, "", 80, 24).enter("CLUSTER SITES A=100 | B=200")
			s.enter(test.lines...).partShows("n3", "phase", test.want)
		})
	}
}

func TestCoordinatorKnowsTheDecisionOfItsOwnReplica(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("CLUSTER REPLICAS 3", "MSET alice 100 zed 50")
	s.enter("BEGIN; INCR alice -30; INCR zed 30; COMMIT").press("left")
	s.partShows("n1", "phase", "T2 committed", "T2 decided: commit")
	s.enter("STATUS T2").shows("T2 committed; T2 commits")

	s = newHarness(t, "", 80, 24).enter("CLUSTER REPLICAS 3")
	s.enter("BEGIN ON n2; MSET alice 100 zed 50; COMMIT").press("left")
	s.partShows("n2", "phase", "T1 awaits decision")
}
