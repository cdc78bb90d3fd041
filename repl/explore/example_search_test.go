package explore

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl/session"
)

var faultLine = regexp.MustCompile(`(?m)^(op: )?(KILL|DROP|DUP) [nm]\d`)

func countFaults(example string) int { return len(faultLine.FindAllString(example, -1)) }

func TestExampleOfADeadlockHasNoCrash(t *testing.T) {
	t.Parallel()
	const script = "CLUSTER SITES A=1 B=1\nSET sync 0s\nT1: BEGIN; LOCK A; LOCK B\nT2: BEGIN; LOCK B; LOCK A\n"
	_, files := writtenExamples(t, script, Options{Crashes: 1})
	for name, want := range map[string]int{
		"T2-LOCK-A-DEADLOCK.kv": 0, "T1-LOCK-B-DEADLOCK.kv": 0, "T1-LOCK-B-UNAVAILABLE.kv": 1,
	} {
		if files[name] == "" || countFaults(files[name]) != want {
			t.Errorf("%s should have %d faults:\n%s", name, want, files[name])
		}
	}
}

// No result may have an example with more faults than a budget within which a search lists that result.
func TestExamplesHaveTheFewestFaults(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*exampleScripts) {
		script, _ := generateCase(rand.New(rand.NewPCG(*compareFrom+seed, 37)))
		r, files := writtenExamples(t, script, Options{Crashes: 1, Drops: 1, States: 500})
		for _, o := range []Options{{}, {Crashes: 1}, {Drops: 1}} {
			o.States = 300
			smaller := mustExplore(t, script, o)
			for i, name := range r.exampleNames() {
				e := r.examples[i]
				isListed := !e.isBlocked && e.later == "" && slices.Contains(smaller.answers[e.thread][e.index], e.text)
				if isListed && countFaults(files[name]) > o.Crashes+o.Drops {
					t.Errorf("%s\n%s needs only %+v:\n%s", script, name, o, files[name])
				}
			}
		}
	}
}

func TestExamplesOfAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	const sites = "CLUSTER SITES A=1 | B=1\n"
	const transfer = "T1: BEGIN; INCR A; INCR B; COMMIT\n"
	for name, setup := range map[string]string{
		"two-phase":   sites,
		"basic":       sites + "SET protocol basic\n",
		"three-phase": sites + "SET protocol three-phase\n",
		"percolator":  sites + "SET protocol percolator\n",
		"one-phase":   "CLUSTER NODES 2 SPLIT 0\n",
		"replicas":    "CLUSTER REPLICAS 3 SPLIT B C\n",
	} {
		t.Run(name, func(t *testing.T) {
			_, files := writtenExamples(t, setup+transfer, Options{Crashes: 1, States: 3000})
			for _, outcome := range laterOutcomes {
				text := files["T1-COMMIT-OUTCOME_UNKNOWN-"+outcome+".kv"]
				if text == "" {
					t.Fatalf("no example has %s: %v", outcome, slices.Sorted(maps.Keys(files)))
				}
				checkLaterOutcome(t, text, outcome)
			}
		})
	}
}

// checkLaterOutcome checks that an example of two increments leads through RECOVER and STATUS to the outcome,
// and that the data agree with it.
func checkLaterOutcome(t *testing.T, example, outcome string) {
	t.Helper()
	ending := regexp.MustCompile(fmt.Sprintf(`(?s)ERROR OUTCOME_UNKNOWN\n.*RECOVER n.*STATUS T1 => %s\n`,
		strings.ToUpper(outcome)))
	if !ending.MatchString(example) || countFaults(example) != 1 || strings.Contains(example, "SEED") {
		t.Errorf("want one crash, RECOVER and STATUS, and no seed:\n%s", example)
	}
	var values []string
	failure := firstFailure(t, example+"reader: GET B\n", func(_ int, r *session.Result) {
		if r.Statement == "INCR B" || r.Statement == "GET B" {
			values = append(values, summarize(r))
		}
	})
	values = slices.DeleteFunc(values, func(value string) bool { return value == "waiting" })
	isVisible := len(values) == 2 && values[0] == values[1]
	if failure != "" || isVisible != (outcome == "committed") {
		t.Errorf("%s\nINCR B and GET B return %v. %s", example, values, failure)
	}
}

func TestBlockedExampleNamesEveryNodeInDoubt(t *testing.T) {
	t.Parallel()
	const script = "CLUSTER SITES A=1 | B=1\nT1: BEGIN; INCR A; INCR B; COMMIT\n"
	_, files := writtenExamples(t, script, Options{Crashes: 1})
	const want = "LOCKS => node=n2 txn=T1\nEXPECT node=n3 txn=T1\nWHY T1\n" +
		"SAY This run ends blocked: T1 is in doubt on n2 and n3.\n"
	if !strings.HasSuffix(files["blocked.kv"], want) {
		t.Errorf("blocked.kv does not end with\n%sbut is\n%s", want, files["blocked.kv"])
	}
}

func TestInterruptedSearchStillWritesItsExamples(t *testing.T) {
	t.Parallel()
	const script = "CLUSTER SITES A=1 | B=1\nT1: BEGIN; INCR A; INCR B; COMMIT\n"
	// The second search is the first for examples.
	searches := 0
	countSearches := func(p Progress) {
		if p.Depth == 0 {
			searches++
		}
	}
	r, files := writtenExamples(t, script, Options{
		Crashes: 1, Progress: countSearches, Stop: func() bool { return searches > 1 },
	})
	if !r.Whole || !r.hasInterruptedExamples || files["T1-COMMIT-OUTCOME_UNKNOWN.kv"] == "" {
		t.Errorf("whole %t, interrupted %t: %v", r.Whole, r.hasInterruptedExamples, slices.Sorted(maps.Keys(files)))
	}
}
