package session

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang/notation"
	"conclave/repl/lang/play"
	"conclave/util/testutil/testsize"
)

// withRandomBegins gives most transactions a begin step, anywhere before their first step.
func withRandomBegins(r *rand.Rand, steps []play.Step) []play.Step {
	for txn := 1; txn <= 4; txn++ {
		first := slices.IndexFunc(steps, func(s play.Step) bool { return s.Txn == txn })
		if first >= 0 && r.IntN(4) > 0 {
			steps = slices.Insert(steps, r.IntN(first+1), play.Step{Kind: play.Begin, Txn: txn})
		}
	}
	return steps
}

// successfulRow matches a row of SCHEDULE's run in which a read or a commit has succeeded.
var successfulRow = regexp.MustCompile(`(?m)^ *(\S+) +T\d: (?:GET \w|COMMIT) +(?:resumed: )?(T\d|NIL|committed)`)

// scheduleOutcomes returns the successful reads and commits of SCHEDULE's run, sorted.
func scheduleOutcomes(results []Result) (outcomes []string) {
	for _, m := range successfulRow.FindAllStringSubmatch(results[len(results)-1].Text, -1) {
		outcomes = append(outcomes, m[1]+" "+m[2])
	}
	slices.Sort(outcomes)
	return outcomes
}

// playOutcomes is like scheduleOutcomes, for the results of a PLAY.
func playOutcomes(results []Result) (outcomes []string) {
	for _, r := range results {
		switch {
		case r.By != play.By, r.Error != nil, r.Status == Waiting:
		case r.Subject[0] == play.Commit:
			outcomes = append(outcomes, r.Subject+" committed")
		case r.Subject[0] == play.Read && r.Value.Null:
			outcomes = append(outcomes, r.Subject+" NIL")
		case r.Subject[0] == play.Read:
			outcomes = append(outcomes, r.Subject+" "+r.Value.S)
		}
	}
	slices.Sort(outcomes)
	return outcomes
}

func TestScheduleRunAgreesWithPlay(t *testing.T) {
	numOutcomes := 0
	for seed := range uint64(testsize.Scale(108, 1080, 5400)) {
		r := rand.New(rand.NewPCG(seed, 2))
		// SCHEDULE judges the given locks, and does not take them.
		steps := play.Format(withRandomBegins(r, slices.DeleteFunc(randomSchedule(r), notation.IsLock)))
		setup := fmt.Sprintf("SET mode %s; SET deadlock %s; SET isolation %s\n",
			[]string{"optimistic", "pessimistic", "locking"}[seed%3],
			[]string{"detect", "wait-die", "wound-wait"}[seed/3%3],
			[]string{"snapshot", "serializable", "read committed"}[seed/9%3])
		s := newOnEngine(t, Config{})
		scheduled := scheduleOutcomes(exec(t, s, setup+"SCHEDULE "+steps))
		played := playOutcomes(exec(t, s, "PLAY "+steps))
		if !slices.Equal(scheduled, played) {
			t.Errorf("%s%s\nSCHEDULE: %q\nPLAY:     %q", setup, steps, scheduled, played)
		}
		numOutcomes += len(played)
	}
	if numOutcomes < 100 {
		t.Errorf("only %d outcomes were compared", numOutcomes)
	}
}

func TestBeginStepsOfSchedule(t *testing.T) {
	for steps, want := range map[string]string{
		"b1 b2 w2(A) c2 r1(A) w1(A) c1": "c2 committed, r1(A) NIL",
		"w2(A) b1 r1(A)":                "c1 committed, c2 committed, r1(A) T2",
		"w2(A) b1 r1(A) ...":            "c1 committed, c2 committed, r1(A) NIL",
		"X2(A) w2(A) U2(A) b1 c2 r1(A)": "c1 committed, c2 committed, r1(A) NIL",
		"b3 r1(A) b2":                   "c1 committed, r1(A) NIL",
	} {
		written := files{}
		s := newOnEngine(t, Config{WriteFile: written.write})
		results := exec(t, s, "SCHEDULE "+steps)
		if got := strings.Join(scheduleOutcomes(results), ", "); got != want {
			t.Errorf("%s: got %s, want %s", steps, got, want)
		}
		exec(t, s, "EXPECT property=serial\nSAVE it.kv")
		if !strings.Contains(written["it.kv"], "SCHEDULE "+steps) {
			t.Errorf("%s is saved as:\n%s", steps, written["it.kv"])
		}
	}
}
