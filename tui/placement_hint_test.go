package tui

import (
	"strings"
	"testing"
)

func TestScriptOnOneNodeEndsWithItsClusterLine(t *testing.T) {
	s := newHarness(t, "SAY A transfer\nMSET alice 1 bob 2\nGET bob\n", 80, 24)
	s.press("n").hides("CLUSTER").press("g").shows("hint: alice and bob", "CLUSTER SPLIT alice bob", "A transfer", "GET bob")
	s.press("b").hides("CLUSTER")

	s = newHarness(t, "KILL n2 AT vote.sent\nMSET alice 1 bob 2\nRECOVER n2\nGET alice\nGET bob\n", 80, 24).press("g")
	if screen := s.hides("=> ERROR").screen(); strings.Count(screen, "CLUSTER SPLIT alice bob") != 1 {
		t.Error(screen)
	}
}
