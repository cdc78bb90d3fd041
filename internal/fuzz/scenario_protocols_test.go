package fuzz

import (
	"slices"
	"strings"
	"testing"
)

// The three-phase-cut scenario tolerates lost atomicity only if a node decided to abort, and not
// if a transaction was partially applied for another reason.
func TestHasPartialCommit(t *testing.T) {
	const begin = "a: BEGIN ON n1; PUT kim 1; PUT zoe 1"
	for _, c := range []struct {
		lines []string
		want  bool
	}{
		{[]string{"SET protocol none", begin, "KILL n1 AT prepare.sent", "a: COMMIT"}, false},
		{[]string{"SET protocol three-phase", begin, "BREAK precommit.send", "a: COMMIT",
			"PARTITION n1 n2 | n3", "BREAK CLEAR", "RUN", "ADVANCE 1m", "HEAL"}, true},
	} {
		sim := general.newSimulation()
		for _, line := range append(c.lines, "RECOVER ALL", "ADVANCE 1m", "CHECK") {
			sim.exec(line)
		}
		if got := hasPartialCommit(sim); got != c.want || !sim.hasViolation("CHECK atomicity") {
			t.Errorf("split is %t, want %t; violations %v\n%s", got, c.want, sim.violations,
				transcript(sim))
		}
	}
}

// T3 commits a2 @5 and n1 @7, without a protocol. T2 overwrites a2 @6, and gc collects T3's version.
var collectedPart = strings.Split(`SET gc on
SET protocol none
AUTO OFF
alice: BEGIN
erin: BEGIN READ COMMITTED ON n3
erin: PUT a2 v1
carol: BEGIN
alice: PUT a1 v3
carol: PUT a2 v5
carol: PUT n1 v8
carol: COMMIT
erin: COMMIT
RUN
alice: COMMIT
ADVANCE 1m`, "\n")

func TestPartOfUnprotectedCommitMayBeCollected(t *testing.T) {
	sim := (&shrinker{scenario: scenarioNamed("no-protocol")}).run(collectedPart)
	if versions := sim.Cluster().VersionViews("a2"); len(versions) != 1 || len(sim.violations) > 0 {
		t.Fatalf("versions %v, violations %v", versions, sim.violations)
	}
	// A write that no later version can have replaced is still missed.
	sim.ledger.byTxn["T3"].startTS = 6
	sim.ledger.verify(sim)
	if !sim.hasViolation("durability") {
		t.Error("a lost write is not reported")
	}
}

// The scenario allows the anomaly that CHECK finds, so the script must not fail for it.
func TestScriptFailsOnlyForItsViolation(t *testing.T) {
	text, isVisible := formatFailure(scenarioNamed("no-protocol"), collectedPart, symptom{kind: "durability"}, "")
	if isVisible || failsStandalone(text) {
		t.Errorf("the script fails:\n%s", text)
	}
	lines := append(slices.Clone(collectedPart), "CHECK")
	text, isVisible = formatFailure(general, lines, symptom{"CHECK G-single", "CHECK finds %s: %s"}, "")
	if !isVisible || !strings.HasPrefix(text, "# CHECK G-single: CHECK finds G-single: T3") {
		t.Errorf("the script passes, or has another header:\n%s", text)
	}
}
