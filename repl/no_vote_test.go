package repl

import (
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
)

// The reason looks like a node, a transaction, a format and a template, and must stay as it is.
const oddReason = "n2 T1 %d {a|b}"

func TestNoVoteShowsItsReason(t *testing.T) {
	const vote = `VOTE n3 NO "` + oddReason + `"`
	commits := []string{"PUT zoe 1", "MSET bob 1 zoe 1", "BEGIN; PUT zoe 1; COMMIT", "BEGIN; MSET bob 1 zoe 1; COMMIT"}
	for _, setting := range commitSettings() {
		for _, commit := range commits {
			for _, fault := range []string{"", "DUP n1 n3"} {
				for _, last := range []string{commit, "WHY", "DIAGRAM"} {
					lines := slices.Compact([]string{setting, vote, fault, commit, last})
					text, _ := printLastLine(t, lines...)
					// A diagram may wrap the reason at any space.
					isWanted := strings.Contains(text, oddReason) ||
						(last == "DIAGRAM" && strings.Contains(text, "%d") && strings.Contains(text, "{a|b}"))
					for _, unwanted := range []string{"injected", "VOTE", "retry", "on request"} {
						isWanted = isWanted && !strings.Contains(text, unwanted)
					}
					if !isWanted {
						t.Errorf("%s:\n%s", strings.Join(lines, "; "), text)
					}
				}
			}
		}
	}
}

func TestEachNoVoteKeepsItsOwnReason(t *testing.T) {
	// n2 has two ranges, and each PREPARE to n3 arrives twice.
	_, events := printLastLine(t, "CLUSTER SITES A C | B | D",
		"VOTE n2 NO full; VOTE n3 NO closed; VOTE n4 NO old; VOTE n4 NO; DUP n1 n3", "MSET A 1 B 1 C 1 D 1")
	var got []string
	for _, e := range events {
		if e.EventKind() == engine.TraceSend && e.MessageType() == view.MsgVote {
			got = append(got, e.Node+":"+e.NoVoteReason())
		}
	}
	slices.Sort(got)
	if want := []string{"n2:full", "n2:full", "n3:closed", "n3:closed", "n4:"}; !slices.Equal(got, want) {
		t.Errorf("the votes are %v, want %v", got, want)
	}
}

func TestNoVoteUsesUpItsReason(t *testing.T) {
	text, _ := printLastLine(t, "VOTE n3 NO full; PUT zoe 1; VOTE n3 NO", "PUT zoe 1")
	if !strings.Contains(text, "because of VOTE n3 NO") {
		t.Errorf("the second vote has no reason, but PUT says: %s", text)
	}
}
