package fuzz

import (
	"math/rand/v2"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/repl/lang"
)

// This scenario is the scenario swarm without one rule (SET without), which the seed selects. The data
// may then be wrong in any way, but the engine must not panic or hang, and must stay deterministic.
var withoutScenario = &scenario{
	name: "without", isExtra: true, events: []string{covRuleOmitted},
	plan: drawFeaturesWithoutRule, setup: enableFeatures,
	next: func(gen *generator) string {
		switch {
		case gen.chance(25): // the points at which most rules matter
			return "KILL " + gen.anyNode() + " AT " +
				gen.oneOf("prepare.sent", "vote.sent", "votes.in", "client.told", "decision.sent.first", "ack.sent")
		case gen.chance(25):
			return "RECOVER ALL"
		}
		return combine("", gen.someLayers(3)...).next(gen)
	},
	begin:    swarmScenario.begin,
	checkers: append(slices.Clip(swarmScenario.checkers), newOmissionChecker),
	allows: func(sim *simulation, kind string) bool {
		return !slices.Contains([]string{"panic", "livelock", "liveness", "S3"}, kind) ||
			swarmScenario.allows(sim, kind)
	},
}

const covRuleOmitted = "without: a missing rule changes a step"

func newOmissionChecker() checker {
	return checker{
		onTrace: func(sim *simulation, e *engine.TraceView) {
			if e.EventKind() == engine.TraceOmission {
				sim.covered[covRuleOmitted]++
			}
		},
		// A transaction is prepared by name again if a crash has lost its COMMIT PREPARED.
		onIdle: func(sim *simulation) {
			if sim.Cluster().Tooling().Without() != safety.ForcedDecision {
				return
			}
			for _, p := range sim.Cluster().Prepared() {
				sim.exec("main: COMMIT PREPARED " + lang.Quote(p.Name) + "; ADVANCE 1m")
			}
		},
	}
}

// ruleOfSeed returns the rule that a seed leaves out. Consecutive seeds take the rules in turn.
func ruleOfSeed(seed uint64) *safety.Descriptor {
	return &safety.All()[seed%uint64(len(safety.All()))]
}

// drawFeaturesWithoutRule is like drawFeatures. Most runs then get the protocol, the replicas and the
// timestamps that the rule needs.
func drawFeaturesWithoutRule(p *plan, r *rand.Rand) {
	rule := ruleOfSeed(p.seed)
	drawn := drawFeatureList(r)
	remove := func(prefix string) {
		drawn = slices.DeleteFunc(drawn, func(f *feature) bool { return strings.HasPrefix(f.name, prefix) })
	}
	set := func(name, value string) {
		remove(name + " ")
		drawn = append(drawn, new(settingFeature(name, value)))
	}
	remove("data folder") // it refuses the setting
	set("without", rule.Name)
	if r.IntN(8) > 0 {
		if rule.Protocols != nil {
			set("protocol", pick(r, rule.Protocols...).String())
		}
		if rule.NeedsTrueTime {
			set("timestamps", engine.TrueTime.String())
		}
		if rule.NeedsReplicas || rule.ExcludesReplicas {
			remove("replicas")
		}
		if rule.NeedsReplicas {
			drawn = append(drawn, featureNamed("replicas"))
		}
	}
	for _, name := range []string{"crashes", "network faults"} {
		if f := featureNamed(name); !slices.Contains(drawn, f) && r.IntN(2) == 0 {
			drawn = append(drawn, f)
		}
	}
	p.useFeatures(drawn, r)
}

func featureNamed(name string) *feature {
	return &features[slices.IndexFunc(features, func(f feature) bool { return f.name == name })]
}
