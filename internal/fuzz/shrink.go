package fuzz

import (
	"slices"
	"strconv"
	"strings"

	"conclave/repl/session"
)

// A failing run is shrunk for as long as it fails the same check (symptom). The first pass
// removes lines before the final phase and regenerates that phase for each attempt. The second pass
// writes the final phase out and removes lines from it too. Both passes also simplify the remaining
// statements.
//
// Lines are removed by delta debugging (Zeller and Hildebrandt 2002): large chunks first, then
// smaller ones, until no single line can be removed.

// shrinker holds the state of shrinking one script.
type shrinker struct {
	scenario *scenario
	symptom
	work         int  // lines and events simulated so far
	appendFinish bool // append a generated final phase to each attempt
	// the violation is detectable without the trace, which halves the cost of a run
	untraced bool
	passed   map[string]bool // scripts that were tried and did not fail
	runs     int
}

// maxShrinkWork bounds the lines and events simulated during one shrink, to about a minute. It is
// not a time limit, so a seed gives the same script on every machine.
const maxShrinkWork = 5_000_000

// shrink returns a minimal script that shows a symptom of sim, and the number of runs that it took.
func shrink(sim *simulation, target symptom) (lines []string, runs int) {
	s := &shrinker{scenario: sim.scenario, symptom: target}
	lines = slices.Clone(sim.lines)
	s.appendFinish = sim.finalPhase > 0
	if s.appendFinish {
		lines = lines[:sim.finalPhase]
	}
	s.untraced = showsInResults(s.kind) && s.scenario.allows == nil
	if s.untraced {
		s.untraced = s.run(lines).shows(target)
	}
	lines = s.simplify(s.removeLines(s.symbolize(lines)))

	// Write out the final phase, and see whether the script still fails.
	full := s.run(lines).lines
	s.appendFinish, s.passed = false, nil
	if isAboutIdleCluster(s.kind) {
		return s.removeIdleHealing(full), s.runs
	}
	if !s.fails(full) {
		return full, s.runs
	}
	lines = s.removeLines(s.run(s.simplify(s.removeLines(s.symbolize(full)))).lines)
	return lines, s.runs
}

// isAboutIdleCluster reports whether a kind of violation counts only after the final phase has
// healed all faults and let time pass.
func isAboutIdleCluster(kind string) bool {
	return kind == "liveness" || kind == stalledFeed || kind == loneVictim
}

// showsInResults reports whether a kind of violation can be detected without the trace.
func showsInResults(kind string) bool {
	kinds := []string{"INVARIANT", "atomicity", "durability", "reported ABORTED", "liveness", "panic"}
	return strings.HasPrefix(kind, "CHECK ") || slices.Contains(kinds, kind)
}

func (s *shrinker) newSimulation() *simulation {
	if s.untraced {
		return s.scenario.newSimulationWith(session.Config{Trace: -1})
	}
	return s.scenario.newSimulation()
}

// run executes lines, stopping early at the violation. Without appendFinish it checks the cluster
// in the state that the lines leave it in.
func (s *shrinker) run(lines []string) *simulation {
	s.runs++
	sim := s.newSimulation()
	defer sim.removeFolder()
	for _, line := range lines {
		sim.execSymbolic(line)
		if sim.shows(s.symptom) {
			return sim
		}
	}
	switch {
	case s.appendFinish:
		sim.finish()
	case isAboutIdleCluster(s.kind):
		sim.checkNoneWaits()
		sim.checkQuiescent("at the end")
	case !sim.engineFailed:
		sim.ledger.verify(sim)
	}
	return sim
}

func (s *shrinker) fails(lines []string) bool {
	text := strings.Join(lines, "\n")
	if s.passed[text] || s.work >= maxShrinkWork {
		return false
	}
	if s.passed == nil {
		s.passed = map[string]bool{}
	}
	sim := s.run(lines)
	s.work += len(sim.lines)
	if !sim.engineFailed {
		s.work += int(sim.Cluster().Counters().Events)
	}
	s.passed[text] = !sim.shows(s.symptom)
	return !s.passed[text]
}

// removeLines removes every line that is not needed for the failure.
func (s *shrinker) removeLines(lines []string) []string {
	for size := max(1, len(lines)/2); ; size = max(1, size/2) {
		before := len(lines)
		// back to front, so earlier indexes stay valid
		for at := len(lines) - size; at > -size; at -= size {
			from, to := max(at, 0), at+size
			if less := slices.Delete(slices.Clone(lines), from, to); s.fails(less) {
				lines = less
			}
		}
		if size == 1 && len(lines) == before {
			return lines
		}
	}
}

// simplify replaces each line with its simplest form that still fails.
func (s *shrinker) simplify(lines []string) []string {
	for again := true; again; {
		again = false
		for i := range lines {
			for _, simpler := range simpler(lines[i]) {
				changed := slices.Clone(lines)
				changed[i] = simpler
				if s.fails(changed) {
					lines, again = changed, true
					break
				}
			}
		}
	}
	return lines
}

// simpler returns simpler forms of a line, simplest first.
func simpler(line string) []string {
	words := strings.Fields(line)
	var list []string
	// only shorter or lexically smaller forms, so that simplify terminates
	add := func(w ...string) {
		candidate := strings.Join(w, " ")
		if len(candidate) < len(line) || len(candidate) == len(line) && candidate < line {
			list = append(list, candidate)
		}
	}
	at := slices.IndexFunc(words, func(w string) bool { return !strings.HasSuffix(w, ":") })
	if at < 0 {
		return nil
	}
	head, rest := words[:at+1], words[at+1:]
	switch words[at] {
	case "CLUSTER":
		for _, nodes := range []string{"1", "2", "3"} {
			add("CLUSTER", "NODES", nodes)
		}
		add(append([]string{"CLUSTER"}, words[1:min(3, len(words))]...)...)
		add(words[:min(5, len(words))]...)
	case "BEGIN", "STEP", "RUN", "KILL", "DROP", "DUP":
		add(head...)
		for i := range rest {
			add(slices.Concat(head, rest[:i], rest[i+1:])...)
		}
		for i, w := range rest {
			if smaller := half(w); smaller != "" {
				add(slices.Concat(head, rest[:i], []string{smaller}, rest[i+1:])...)
			}
		}
	case "ADVANCE":
		add("ADVANCE", "1s")
		add("ADVANCE", "100ms")
	case "LATENCY":
		add("LATENCY", "1ms")
		add("LATENCY", "10ms")
	case "SCAN":
		add(head...)
	}
	return list
}

// half returns half of a decimal number, or "" if word is not a number of at least 2.
func half(word string) string {
	n := 0
	for _, c := range word {
		if c < '0' || c > '9' || n > 1000 {
			return ""
		}
		n = 10*n + int(c-'0')
	}
	if n < 2 {
		return ""
	}
	return strconv.Itoa(n / 2)
}

// healedBy maps each healing statement to substrings of the faults that it heals.
var healedBy = map[string][]string{
	"BREAK CLEAR": {"BREAK "}, "KILL CLEAR": {" AT "}, "AUTO ON": {"AUTO OFF"},
	"HEAL":        {"PARTITION ", "DROP ", "DUP ", "DELAY "},
	"RECOVER ALL": {"KILL ", "DISK ", " crashes before "},
}

// removeIdleHealing removes the healing statements that have no fault to heal, as long as the
// script still fails.
func (s *shrinker) removeIdleHealing(lines []string) []string {
	for i := range slices.Backward(lines) {
		if less := slices.Delete(slices.Clone(lines), i, i+1); isIdleHealing(lines, i) && s.fails(less) {
			lines = less
		}
	}
	return lines
}

// isIdleHealing reports whether lines[i] is a healing statement with no earlier fault to heal.
func isIdleHealing(lines []string, i int) bool {
	patterns, heals := healedBy[lines[i]]
	if node, ok := strings.CutSuffix(lines[i], " OK"); ok {
		// DISK n OK heals DISK n FULL and DISK n FAIL.
		patterns, heals = []string{node + " F"}, true
	}
	return heals && !slices.ContainsFunc(lines[:i], func(l string) bool {
		return slices.ContainsFunc(patterns, func(w string) bool { return strings.Contains(l, w) })
	})
}
