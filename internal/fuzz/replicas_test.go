package fuzz

import (
	"os"
	"slices"
	"strings"
	"testing"

	"conclave/engine/enginetest"
)

// Raft entries outlive the step that created them, so they must not point into reused memory.
func TestMemoryReuseIsInvisibleToReplicas(t *testing.T) {
	for seed := *from; seed < *from+uint64(*seeds/5); seed++ {
		for _, name := range []string{"replicas", "moves"} {
			lines := slices.DeleteFunc(scenarioNamed(name).simulate(seed).lines, func(line string) bool {
				return strings.HasPrefix(line, "SAY ")
			})
			want, untraced := replay(t, lines, traceKept), replay(t, lines, -1)
			restore := enginetest.Poison()
			poisoned := replay(t, lines, -1)
			restore()
			for _, got := range []string{untraced, poisoned} {
				if got != want {
					t.Errorf("seed %d of %s: %s", seed, name, firstDifference(want, got))
				}
			}
		}
	}
}

// Interleaved clients get the same results from unreplicated ranges as from replicated ranges whose
// leaders move and crash between statements. All clients connect to n1, which stays up.
func TestResultsAreIndependentOfReplication(t *testing.T) {
	disruptions := []string{
		"LEAD a ON n2", "KILL n2", "CHECKPOINT n3", "MOVE i FROM n2 TO n5", "RECOVER n2", "LEAD v ON n5",
		"KILL n5 AT entry.committed", "SPLIT i2", "KILL CLEAR; RECOVER ALL", "MOVE a FROM n1 TO n4",
	}
	for seed := *from; seed < *from+uint64(*seeds/5); seed++ {
		script, p, got := interleavedScript(seed), general.newSimulation(), ""
		p.exec("CLUSTER NODES 5 REPLICAS 3" + []string{"", " LATENCY 1ms 20ms"}[seed%2])
		for i, line := range script {
			if got += resultsOn(p, []string{line}); i%10 == 9 {
				p.exec(disruptions[i/10%len(disruptions)])
			}
		}
		if want := resultsOf(script); got != want {
			t.Errorf("seed %d: %s", seed, firstDifference(want, got))
		}
	}
}

// In this run several elections in a row fail, and a commit times out although its range has a
// quorum. Raft allows that.
func TestTimeoutAfterSplitVotesIsNoViolation(t *testing.T) {
	script, err := os.ReadFile("testdata/split_votes.txt")
	if err != nil {
		t.Fatal(err)
	}
	sim := replicaScenario.newSimulation()
	for line := range strings.Lines(string(script)) {
		sim.exec(strings.TrimSpace(line))
	}
	if !strings.Contains(transcript(sim), "did not reply in time") {
		t.Fatal("no statement times out in this run any more: record another run")
	}
	if len(sim.violations) > 0 {
		t.Errorf("%+v", sim.violations)
	}
}
