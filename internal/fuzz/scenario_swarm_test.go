package fuzz

import (
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/repl/lang"
)

// A new setting is drawn automatically, unless it is a duration, which needs a value.
func TestSwarmDrawsEverySetting(t *testing.T) {
	for _, s := range lang.Settings() {
		if len(s.Values) == 0 && !s.Count && durations[s.Name] == "" {
			t.Errorf("durations has no value for %s", s.Name)
		}
	}
	for _, values := range settingFeatures {
		for _, f := range values {
			sim := swarmScenario.newSimulation()
			sim.exec(f.lines[0])
			if pairsOf(sim, []*feature{&f})[[2]string{f.name, f.name}] != 1 {
				t.Errorf("%s is not in effect:\n%s", f.name, transcript(sim))
			}
		}
	}
}

// The draws are independent, so a few hundred seeds have every pair.
func TestSwarmDrawsEveryPair(t *testing.T) {
	pairs := featurePairs{}
	for seed := range uint64(200) {
		p := newPlan(seed)
		drawFeatures(&p, rand.New(rand.NewPCG(seed, 6)))
		for _, a := range p.features {
			for _, b := range p.features {
				pairs[[2]string{a.name, b.name}]++
			}
		}
	}
	if report := pairs.summary(true); strings.Contains(report, "except") {
		t.Error(report)
	}
}

// A pair counts only if the cluster has accepted both features.
func TestSwarmReportsRefusedPairs(t *testing.T) {
	sim := swarmScenario.newSimulation()
	var drawn []*feature
	for _, name := range []string{"timestamps truetime", "protocol none", "gc on"} {
		drawn = append(drawn, &feature{name: name, lines: []string{"SET " + name}})
		sim.exec("SET " + name)
	}
	report := strings.Join(strings.Fields(pairsOf(sim, drawn).summary(true)), " ")
	if !strings.HasPrefix(report, "1 of ") || !strings.Contains(report, "protocol none (not accepted)") {
		t.Error(report)
	}
}
