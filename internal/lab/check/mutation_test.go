package check

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/internal/lab/labtest"
	"conclave/internal/lab/wire"
	"conclave/util/testutil/testsize"
)

var numMutants = flag.Int("mutants", testsize.Scale(0, 2, 50),
	"the number of mutants in TestAgreesWithSimulator")

const runsPerMutant = 300

var mutatedSolutions = []string{"", "no-resend no-acks", "presumed-nothing no-polling no-unilateral-abort", "cooperative"}

// mutant is a solution with one rule replaced.
type mutant struct {
	options string
	index   int
	rule    labtest.Rule
}

func (m mutant) start(seed int) wire.Process {
	s := labtest.New(m.options, seed)
	s.Rules[m.index] = m.rule
	return s
}

func (m mutant) String() string {
	return fmt.Sprintf("%q with %v for %v", m.options, m.rule, labtest.New(m.options, 0).Rules[m.index])
}

// replacements has what a mutation may write instead of an argument, or of a verb and its argument.
var replacements = map[string][]string{
	"commit": {"abort"}, "abort": {"commit"}, "commits": {"aborts"}, "aborts": {"commits"},
	"yes": {"no"}, "no": {"yes"}, "ask": {"ack", "yes"}, "prepared": {"working", "commit"},
	"none": {"commit", "voting"}, "once": {"again"}, "complete": {"two", "from-p2"},
	"send all": {"p1", "others"}, "send pending": {"p1"}, "send sender": {"p1", "all"},
	"replay all": {"first", "last"}, "for all": {"first", "last"},
}

// mutations returns a rule with each small change: to its status, an action deleted, two actions
// swapped, an argument replaced, or an action inserted that confuses transactions.
func mutations(rule labtest.Rule) (rules []labtest.Rule) {
	splice := func(from, to int, actions ...[]string) {
		changed := rule
		changed.Actions = slices.Concat(rule.Actions[:from], actions, rule.Actions[to:])
		rules = append(rules, changed)
	}
	for _, status := range []string{"*", "none"} {
		if status != rule.Status {
			rules = append(rules, labtest.Rule{Role: rule.Role, Event: rule.Event, Status: status, Actions: rule.Actions})
		}
	}
	splice(0, 0, []string{"forget-others"})
	for i, action := range rule.Actions {
		splice(i, i+1)
		splice(i, i, []string{"switch", []string{"first", "last"}[i%2]})
		if i > 0 {
			splice(i-1, i+1, action, rule.Actions[i-1])
		}
		for j := 1; j < len(action); j++ {
			for _, word := range slices.Concat(replacements[action[j]], replacements[action[0]+" "+action[j]]) {
				splice(i, i+1, slices.Replace(slices.Clone(action), j, j+1, word))
			}
		}
	}
	return rules
}

// shuffledMutants returns all mutants, in the same order at each call.
func shuffledMutants() (all []mutant) {
	for _, options := range mutatedSolutions {
		for i, rule := range labtest.New(options, 0).Rules {
			for _, changed := range mutations(rule) {
				all = append(all, mutant{options, i, changed})
			}
		}
	}
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// findBrokenRun returns the first random run that breaks a rule, or nil.
func findBrokenRun(p wire.Process) *simulator {
	answers, random := map[string]wire.Answer{}, rand.New(rand.NewPCG(2, 2))
	ask := func(input string) wire.Answer {
		if _, isKnown := answers[input]; !isKnown {
			answers[input] = p.Ask(input)
		}
		return answers[input]
	}
	for range runsPerMutant {
		if s := simulate(ask, random); s.broken != nil {
			return s
		}
	}
	return nil
}

// Whatever the simulator breaks must fail the lab, and each run that the lab reports must replay
// in the simulator.
func TestAgreesWithSimulator(t *testing.T) {
	testsize.NeedFull(t)
	t.Parallel()
	for _, options := range mutatedSolutions {
		if s := findBrokenRun(labtest.New(options, 0)); s != nil {
			t.Fatalf("the right solution %q breaks %q in %+v", options, s.broken, s.history)
		}
	}
	mutants, counts := shuffledMutants(), map[string]int{}
	for _, m := range mutants[:min(*numMutants, len(mutants))] {
		c, r := &Checker{Start: m.start}, Result{}
		for i := 0; i < len(Stages) && r.Failure == nil; i++ {
			r = runStage(t, c, Stages[i])
		}
		s := findBrokenRun(m.start(0))
		counts[fmt.Sprintf("lab=%t,simulator=%t", r.Failure != nil, s != nil)]++
		if r.Failure != nil {
			counts[fmt.Sprintf("stage=%d,faults=%d", r.Stage.Number, r.Failure.Faults)]++
			if err := replayInSimulator(m.start(0).Ask, r); err != nil {
				t.Errorf("%v: %v", m, err)
			}
		} else if s != nil {
			t.Errorf("%v passes, but a run with %d faults breaks %q", m, s.faults, s.broken)
		}
	}
	t.Logf("of %d mutants, failures were found by: %v", len(mutants), counts)
}
