package explore

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// If a WAITING is lost, no probe passes its coordinator, and only the timeout of that request ends the deadlock.
func TestDeadlockEndsAfterALostMessage(t *testing.T) {
	const script = "a: BEGIN; PUT dan 1; PUT uma 1; COMMIT\nb: BEGIN; PUT uma 2; PUT dan 2; COMMIT\n"
	for _, mode := range []string{"pessimistic", "locking"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			r := mustExplore(t, "SET mode "+mode+"\n"+script, Options{Drops: 1, NoReduction: testsize.IsFull()})
			if !r.Whole || r.blocked > 0 || !strings.Contains(r.Text(), "DEADLOCK") {
				t.Error(r.Text())
			}
		})
	}
}

// generateDeadlock returns the settings and the sessions of two transactions that take two keys in opposite orders,
// with a budget of faults.
func generateDeadlock(r *rand.Rand) (settings, sessions string, o Options) {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	budgets := []Options{{Drops: 1}, {Drops: 1}, {Drops: 1}, {Crashes: 1}, {Drops: 2}, {Dups: 1}, {Crashes: 1, Drops: 1}}
	// Only a search that ends finds endless retries, so the searches have no delay.
	o = withDelays(budgets[r.IntN(testsize.PickExhaustive(4, len(budgets)))], 0)
	o.States = testsize.PickExhaustive(3000, 30_000)
	settings = "CLUSTER NODES 2\n" + pick("SET mode pessimistic\n", "SET mode locking\n", "") +
		pick("", "", "SET deadlock wait-die\n", "SET deadlock wound-wait\n") +
		pick("", "", "SET protocol basic\n", "SET votes all; SET ask-peers off\n")
	sessions = "a: BEGIN; " + pick("PUT", "PUT", "INCR") + " dan 1; PUT uma 1; COMMIT\n" +
		"b: " + pick("BEGIN", "BEGIN ON n2") + "; " + pick("PUT uma 2", "PUT uma 2", "GET uma") + "; PUT dan 2; COMMIT\n"
	return settings, sessions, o
}

// With all rules in place there is no violation, and nothing is blocked while every node is up.
func TestGeneratedDeadlocksHaveNoViolation(t *testing.T) {
	t.Parallel()
	numEnded := 0
	for seed := range testsize.Seeds(t, testsize.Scale[uint64](6, 12, 80)) {
		settings, sessions, o := generateDeadlock(rand.New(rand.NewPCG(seed, 7)))
		found, _ := findingsOf(t, settings+sessions, o, nil)
		if found != nil {
			numEnded++
		}
		for finding := range found {
			if finding == violationFound || strings.HasPrefix(finding, "up [n1 n2], blocked true") {
				t.Errorf("%+v: %s\n%s%s", o, finding, settings, sessions)
			}
		}
	}
	if numEnded < 3 {
		t.Errorf("only %d searches have ended", numEnded)
	}
}

// Without a rule, the replay of each counterexample shows what its report claims.
func TestGeneratedCounterexamplesShowTheirClaim(t *testing.T) {
	t.Parallel()
	rules := []string{"all-votes", "all-acks", "forced-prepare", "forced-decision", "held-locks", "conflict-check"}
	numViolations := 0
	for seed := range testsize.Seeds(t, testsize.Scale[uint64](6, 12, 80)) {
		random := rand.New(rand.NewPCG(seed, 11))
		settings, sessions, o := generateDeadlock(random)
		script := settings + "SET without " + rules[random.IntN(len(rules))] + "\n" + sessions
		r := mustExplore(t, script, o)
		if r.Wrong == "" {
			continue
		}
		numViolations++
		if failure := firstFailure(t, r.Script, nil); !showsClaim(failure, r) {
			t.Errorf("%+v\n%s\n%s\nThe counterexample fails with %q", o, script, r.Text(), failure)
		}
	}
	if numViolations == 0 {
		t.Error("no script has a violation")
	}
}

var neverCompletes = regexp.MustCompile(`^(\w+)'s .* never completes`)

// showsClaim reports whether the first failure of a counterexample is the violation that its report states.
func showsClaim(failure string, r *Report) bool {
	if m := neverCompletes.FindStringSubmatch(r.Wrong); m != nil {
		return strings.Contains(failure, "BUSY") && strings.HasSuffix(r.Script, m[1]+": BEGIN => OK\n")
	}
	if strings.Contains(r.Wrong, " is in doubt on ") {
		return strings.Contains(failure, "EXPECTATION") && strings.HasSuffix(r.Script, "LOCKS => ROWS 0\n")
	}
	anomaly, _, _ := strings.Cut(r.Wrong, ":")
	return strings.Contains(failure, " ANOMALY: ") && strings.Contains(failure, anomaly)
}
