package fuzz

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// passingCheck is the closing statement of most scripts.
const passingCheck = "CHECK => CHECK PASS"

// formatScript formats a run as a .kv file, with head as its opening comment and checks as its
// closing statements. Errors that are not violations get an EXPECT.
func formatScript(head, lines, checks []string, expected expectedErrors) string {
	var b strings.Builder
	for _, line := range head {
		b.WriteString(strings.TrimRight("# "+line, " ") + "\n")
	}
	b.WriteString("\n")
	for i, line := range lines {
		if i == len(lines)-1 && line == "CHECK" {
			break // checks replaces it
		}
		if i == len(lines)-1 && strings.HasPrefix(line, "CHECK STRICT") {
			return b.String() + line + " => CHECK PASS\n"
		}
		b.WriteString(line + "\n")
		for _, name := range slices.Sorted(maps.Keys(expected[i])) {
			fmt.Fprintf(&b, "%s: EXPECT OK | WAITING | ERROR %s\n", name,
				strings.Join(expected[i][name], " | ERROR "))
		}
	}
	for _, line := range checks {
		b.WriteString(line + "\n")
	}
	return b.String()
}

// finalChecks returns the closing statements that expose a violation of this kind.
func finalChecks(kind string) []string {
	switch {
	case kind == "INVARIANT":
		return nil // the violating COMMIT itself fails
	case kind == backDiffers || kind == saveDiffers:
		return nil // only a comparison with another run shows it
	case kind == "CORRUPT":
		return []string{"EXPECT ERROR CORRUPT"} // applies to the RECOVER that missed the corruption
	case kind == "not CORRUPT":
		return []string{"EXPECT OK"}
	case kind == heuristicSpread: // CHECK would report the heuristic decision itself
		return []string{"VERSIONS"}
	case kind == falseVictim || kind == unresolvedCycle || kind == woundedPrepared:
		return []string{"RUN", "LOCKS", "VERSIONS"}
	case kind == wrongLog:
		return []string{"WAL"}
	case kind == stalledFeed:
		return []string{"CHANGES"}
	case kind == intentConflict:
		return []string{"LOCKS"}
	case kind == "liveness":
		return []string{"LOCKS => ROWS 0", "TXNS => ROWS 0"}
	}
	return []string{passingCheck}
}

// formatFailure formats a shrunk run of a scenario, which shows the given symptom. The
// script fails at the prompt only for that violation; isVisible is false if it passes there.
func formatFailure(s *scenario, lines []string, target symptom, command string) (text string, isVisible bool) {
	sim := (&shrinker{scenario: s, symptom: target}).run(lines)
	head := []string{target.kind, command}
	for _, v := range sim.violations { // shrinking changes the transactions and keys that it names
		if v.symptom == target {
			head[0] += ": " + lang.Escape(v.message)
		}
	}
	checks := finalChecks(target.kind)
	if slices.Contains(checks, passingCheck) && sim.allowsAnomaly() {
		checks = []string{"VERSIONS"}
	}
	expected := collectErrors(lines)
	text = formatScript(head, lines, checks, expected)
	if failsStandalone(text) {
		return text, true
	}
	head = append(head, "",
		"This script passes at the prompt: only the command above detects the violation.")
	return formatScript(head, lines, checks, expected), false
}

// allowsAnomaly reports whether CHECK would now fail only for anomalies that the scenario expects.
func (sim *simulation) allowsAnomaly() bool {
	if sim.engineFailed || sim.scenario.allows == nil {
		return false
	}
	found := sim.Cluster().Tooling().Search(engine.CheckOwn).Anomalies
	return len(found) > 0 && !slices.ContainsFunc(found, func(a engine.Anomaly) bool {
		return !sim.scenario.allows(sim, "CHECK "+a.Name)
	})
}

// failsStandalone reports whether a script fails when run without this package's checkers.
// Trace-only violations and the SAY directives have no effect there.
func failsStandalone(text string) (failed bool) {
	defer func() { failed = failed || recover() != nil }()
	s, err := session.New(session.Config{
		Policy: session.KeepGoing, Tooling: session.ToolingConfig{Exercises: grade.BuiltIn{}},
	})
	if err != nil {
		return false
	}
	stmts, _ := lang.ParseFile("found.kv", []byte(text))
	for _, st := range stmts {
		s.Execute(st, session.Place{File: "found.kv"})
	}
	return len(s.End().Failures) > 0 || len(s.Failures()) > 0
}

// expectedErrors holds the error codes that are not violations, by line and session.
type expectedErrors []map[string][]string

// collectErrors runs lines and returns their errors. It omits INVARIANT and ANOMALY, which are the
// failures that the script is meant to show.
func collectErrors(lines []string) expectedErrors {
	sim := general.newSimulation()
	defer sim.removeFolder()
	list := make(expectedErrors, len(lines))
	for i, line := range lines {
		list[i] = map[string][]string{}
		for _, r := range sim.exec(line) {
			if r.By == "" && r.Error != nil && r.Error.Code != errcode.Invariant && r.Error.Code != errcode.Anomaly {
				list.add(i, r.Session, r.Error.Code)
			}
		}
	}
	return list
}

func (e expectedErrors) add(line int, session, code string) {
	if !slices.Contains(e[line][session], code) {
		e[line][session] = append(e[line][session], code)
	}
}
