package fuzz

import "testing"

// A step that was reported as failed must leave no write behind. Each script ends with a failing
// DO; the test then forges the step's write, which the checker must detect.
func TestSagaCheckerDetectsWriteOfFailedStep(t *testing.T) {
	const (
		undoable = "sam: DO INCR a/1 UNDO INCR a/1-undone"
		rejected = "sam: DO INCR z/2 & CPUT z/2 never so UNDO INCR z/2-undone"
		plain    = "sam: DO INCR z/2 UNDO INCR z/2-undone"
	)
	for name, lines := range map[string][]string{
		"compensated":       {undoable, rejected},
		"no UNDO":           {"sam: DO INCR a/1", rejected},
		"taken over":        {undoable, "sue: SAGA s", plain},
		"unavailable range": {undoable, "SPLIT y ON n2", "KILL n2", plain, "RECOVER n2"},
	} {
		sim := scenarioNamed("sagas").newSimulation()
		sim.exec("sam: SAGA s")
		for _, line := range lines {
			sim.exec(line)
		}
		if sim.checkers[0].onEnd(sim); sim.failed() {
			t.Errorf("%s: false alarm: %v\n%s", name, sim.violations, transcript(sim))
		}
		sim.exec("PUT z/2 1")
		if sim.checkers[0].onEnd(sim); !sim.hasViolation("failed step") {
			t.Errorf("%s: violations are %v\n%s", name, sim.violations, transcript(sim))
		}
	}
}
