package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// This is the scenario services in a data folder that is large enough for automatic garbage
// collection. The services also end, and resume later. They must still mirror every change.

var backlogScenario = &scenario{
	name: "backlogs", isExtra: true,
	plan:  func(p *plan, _ *rand.Rand) { p.shares[faultCorruption] = 0 }, // CORRUPT is refused
	setup: setUpBacklogs,
	next: func(gen *generator) string {
		if !gen.chance(80) {
			return serviceScenario.next(gen)
		}
		i := gen.IntN(len(mirrorServices))
		return gen.oneOf("WHEN "+mirrorServices[i]+" OFF", resumingMirror(gen.letters, i))
	},
	checkers: checkers{newBacklogChecker},
	allows: func(sim *simulation, kind string) bool {
		return kind == "reaction" && slices.Contains(sim.lines, explicitGC)
	},
}

// explicitGC may delete the backlog of a service that has ended.
const explicitGC = "SET gc on"

func resumingMirror(letters []string, i int) string {
	when := mirrorService(mirrorServices[i], letters[i%len(letters)])
	return strings.Replace(when, " DO ", " RESUME DO ", 1)
}

// setUpBacklogs declares the services, and writes more than 1 MiB in enough statements for the
// sessions to notice.
func setUpBacklogs(p *plan, _ *rand.Rand, lines []string) []string {
	setup := []string{folderLine, lines[0], resumingMirror(p.letters, 0), resumingMirror(p.letters, 1)}
	for i := range 64 {
		setup = append(setup, fmt.Sprintf("PUT ~filler/%d %s", i, strings.Repeat("x", 20<<10)))
	}
	rest := slices.DeleteFunc(lines[1:], func(line string) bool { return line == explicitGC })
	return append(setup, rest...)
}

func newBacklogChecker() checker {
	var declarations []string
	return checker{
		onResult: func(sim *simulation, r *session.Result) {
			sim.ledger.gcUsed = true // no SET announces it
			when, _ := r.Stmt.(lang.When)
			if when.Resume && !slices.Contains(declarations, r.Statement) {
				declarations = append(declarations, r.Statement)
			}
		},
		onHealed: func(sim *simulation) {
			recoverServices(sim)
			for _, line := range declarations {
				sim.exec(line) // it fails if the service exists
			}
		},
		onEnd: func(sim *simulation) {
			services := sim.sessions.Services()
			checkMirrors(sim)
			for _, v := range services {
				sim.exec("main: DELETE when/" + v.Name) // so that old versions must be collected
			}
		},
	}
}
