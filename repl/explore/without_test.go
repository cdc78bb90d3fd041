package explore

import (
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

const (
	twoSites      = "CLUSTER SITES C: | P: A=100 | Q: B=100\n"
	plainTransfer = "T1: BEGIN; PUT A 90; PUT B 110; COMMIT\n"
)

// omissions has a search that needs each rule of the commit protocols and of concurrency control.
var omissions = []struct {
	rule, script string
	faults       Options
}{
	{"forced-prepare", plainTransfer, Options{Crashes: 1}},
	{"forced-decision", plainTransfer, Options{Crashes: 1}},
	{"forced-commit", plainTransfer, Options{Crashes: 1}},
	{"all-votes", plainTransfer, Options{Crashes: 1}},
	{"all-votes", plainTransfer, Options{Drops: 1}},
	{"all-acks", plainTransfer, Options{Crashes: 1}},
	{"all-acks", plainTransfer, Options{Drops: 1}},
	{"wait-before-abort", plainTransfer, Options{Crashes: 1}},
	{"wait-before-commit", plainTransfer, Options{Crashes: 1}},
	{"primary-first", "SET protocol percolator\n" + plainTransfer, Options{Crashes: 1}},
	{"held-locks", plainTransfer + "T2: BEGIN; GET A; GET B; COMMIT\n", Options{}},
	{"conflict-check", "T1: BEGIN; INCR A; COMMIT\nT2: BEGIN; INCR A; COMMIT\n", Options{}},
}

func TestSearchFindsTheHarmOfEachRule(t *testing.T) {
	for _, c := range omissions {
		t.Run(c.rule, func(t *testing.T) {
			script := twoSites + "SET without " + c.rule + "\n" + c.script
			r := mustExplore(t, script, c.faults)
			if !strings.HasSuffix(r.Wrong, "(without the rule "+c.rule+")") || strings.Contains(r.Text(), "did not need") {
				t.Fatal(r.Text())
			}
			if failure := firstFailure(t, r.Script, nil); !strings.Contains(failure, "The rule "+c.rule+" is left out") {
				t.Errorf("the counterexample ends with %q:\n%s", failure, r.Script)
			}
			if !testsize.IsFull() {
				return
			}
			c.faults.NoReduction = true
			if exact := mustExplore(t, script, c.faults); exact.Wrong == "" || exact.Length != r.Length {
				t.Errorf("without reductions:\n%s\nwith them:\n%s", exact.Text(), r.Text())
			}
		})
	}
}

// The reductions rely on the rules, so SET without turns them off. Even if they were on, they would hide the harm
// of no rule.
func TestReductionsHideNoMissingRule(t *testing.T) {
	for _, c := range testsize.Sample(t, omissions, 4) {
		intact, _ := Read("x.kv", []byte(twoSites+c.script))
		c.faults.States = 50_000
		found, _ := findingsOf(t, twoSites+"SET without "+c.rule+"\n"+c.script, c.faults, func(s *search) {
			if s.reduce || s.reductions.On {
				t.Errorf("%s: the reductions are on", c.rule)
			}
			s.reduce = true
			s.reductions = intact.reductions(false)
		})
		if !found[violationFound] {
			t.Errorf("%s, %+v: no violation", c.rule, c.faults)
		}
	}
}

func TestPassWithoutARuleIsNoProof(t *testing.T) {
	for setting, isQualified := range map[string]bool{
		"SET without forced-prepare":                      true,
		"SET without forced-prepare; SET without nothing": false,
	} {
		text := strings.Join(strings.Fields(mustExplore(t, twoSites+setting+"\n"+plainTransfer, Options{}).Text()), " ")
		if strings.Contains(text, "did not need the rule forced-prepare; that is no proof of safety") != isQualified {
			t.Errorf("%s: %s", setting, text)
		}
	}
}

const oneRaftGroup = "CLUSTER NODES 3 REPLICAS 3 RANGES 1\n"

func TestSearchFindsTheHarmOfRaftRules(t *testing.T) {
	for _, c := range testsize.Sample(t, []struct{ rule, logs string }{
		{"consistency-check", ""},
		{"forced-entry", ""},
		{"own-term-commit", "LOGS 1 2 | 1 | 1 3\n"},
		{"commit-quorum", ""},
	}, 2) {
		t.Run(c.rule, func(t *testing.T) {
			r := mustExplore(t, oneRaftGroup+"SET without "+c.rule+"\n"+c.logs+"a: PUT k 1\n", Options{Crashes: 2, Drops: 2})
			if !strings.HasSuffix(r.Wrong, "(without the rule "+c.rule+")") {
				t.Fatal(r.Text())
			}
			if failure := firstFailure(t, r.Script, nil); !strings.Contains(failure, "The rule "+c.rule+" is left out") {
				t.Errorf("the counterexample ends with %q:\n%s", failure, r.Script)
			}
			checkPrintedDeliveries(t, r)
		})
	}
}

func TestSearchSaysWhyItCannotFindTwoCandidates(t *testing.T) {
	for _, rule := range []string{"one-vote", "forced-vote"} {
		text := mustExplore(t, oneRaftGroup+"SET without "+rule+"\na: PUT k 1\n", Options{}).Text()
		if !strings.Contains(text, "does not reorder Raft's messages") {
			t.Errorf("%s: %s", rule, text)
		}
	}
}

func TestPaperRaftIsRefused(t *testing.T) {
	_, errs := Read("paper.kv", []byte(oneRaftGroup+"SET raft paper\na: PUT k 1\n"))
	if len(errs) != 1 || !strings.Contains(errs[0].Error(), "grow without bound") {
		t.Errorf("got %v", errs)
	}
}
