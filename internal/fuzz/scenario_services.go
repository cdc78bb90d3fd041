package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// In this scenario two services consume the change feed and mirror the clients' writes, and are
// killed at random. Each mirrored write is a CPUT from the old value to the new one and increments
// a counter, so a change that is duplicated, reordered or lost shows in the data.

var serviceScenario = &scenario{
	name: "services",
	setup: func(p *plan, _ *rand.Rand, lines []string) []string {
		for i, letter := range []string{p.letters[0], p.letters[len(p.letters)-1]} {
			lines = slices.Insert(lines, 1, mirrorService(mirrorServices[i], letter))
		}
		return lines
	},
	next: func(gen *generator) string {
		switch {
		case gen.chance(80):
			return gen.oneOf("", "AFTER "+millis(gen.IntN(60))+" ") +
				gen.oneOf("KILL ", "RECOVER ", "RECOVER ") +
				gen.oneOf(mirrorServices...)
		case gen.manual && gen.chance(100):
			return "RUN" // services start only when the cluster is idle
		}
		return ""
	},
	checkers: checkers{func() checker { return checker{onHealed: recoverServices, onEnd: checkMirrors} }},
}

var mirrorServices = []string{"first", "last"}

// mirrorService returns the WHEN of a service that mirrors each key with the prefix under 0NAME/,
// counts its reactions in ~NAME, and counts failed reactions in ~wrong.
func mirrorService(name, prefix string) string {
	return fmt.Sprintf("WHEN %[1]s PREFIX %[2]s DO CPUT 0%[1]s/{key} {old} {value} & INCR ~%[1]s "+
		"ELSE INCR ~wrong", name, prefix)
}

func recoverServices(sim *simulation) {
	sim.exec("AFTER CLEAR")
	for _, v := range sim.sessions.Services() {
		if v.State == "stopped" {
			sim.exec("RECOVER " + v.Name)
		}
	}
}

func checkMirrors(sim *simulation) {
	for _, v := range sim.sessions.Services() {
		if v.State != "running" || v.Doing != "" {
			sim.fail("service", "after healing, %s is %s %s", v.Name, v.State, v.Doing)
		}
		sim.exec("WHEN " + v.Name + " OFF")
		if sim.ledger.heuristicUsed {
			continue
		}
		sim.expectValue("reaction", "~wrong", "NIL")
		changes := 0
		for _, version := range sim.Cluster().VersionViews("") {
			key, under := strings.CutPrefix(version.Key, v.Prefix)
			if under && !strings.HasPrefix(version.Key, "when/") {
				changes++
				sim.expectValue("reaction", "0"+v.Name+"/"+key, sim.latestValue(version.Key))
			}
		}
		if changes > 0 && !sim.ledger.gcUsed {
			sim.expectValue("reaction", "~"+v.Name, strconv.Itoa(changes))
		}
	}
}
