package fuzz

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

// compareVerdicts compares what EXPLORE finds in small scripts with one fault.
func compareVerdicts(t *testing.T, listed corrections) {
	compare := func(kind string, numSeeds uint64, fault string, generate func(*rand.Rand) []string) {
		listed.compare(t, kind, numSeeds, func(t *testing.T, seed uint64) string {
			script := strings.Join(generate(rand.New(rand.NewPCG(seed, 0))), "\n") + "\n"
			want := exploreWith(t, *oldProgram, script, fault)
			got := exploreWith(t, *newProgram, script, fault)
			if got == want {
				return ""
			}
			return fmt.Sprintf("explore %s 1 differs\n%s: %+v\n%s: %+v\nThe script:\n%s",
				fault, *oldProgram, want, *newProgram, got, script)
		})
	}
	compare("commit-crash", 20, "--crashes", commitScript)
	compare("commit-drop", 20, "--drops", commitScript)
	// A deadlock between nodes has too many orders with a crash.
	compare("deadlock-crash", 10, "--crashes", func(r *rand.Rand) []string { return deadlockScript(r, 1) })
	compare("deadlock-drop", 6, "--drops", func(r *rand.Rand) []string { return deadlockScript(r, 3) })
}

// verdict is the report of EXPLORE without its counts, examples and wording.
type verdict struct {
	exitCode int
	// results lists the possible results of each statement. It is empty after a violation.
	results    string
	hasBlocked bool
}

var (
	possibleResults = regexp.MustCompile(`(?m)^Possible results:\n((?:  .+\n)+)`)
	blockedStates   = regexp.MustCompile(`(?m)^[\d,]+ terminal states? (is|are) blocked`)
)

// exploreWith explores a script with one fault of a kind, such as "--drops".
func exploreWith(t *testing.T, program, script, fault string) verdict {
	folder := folderWith(t, map[string]string{"script.kv": script})
	output, exitCode := runProgram(t, program, folder, nil, "explore", "script.kv", fault, "1", "--json", "--jobs", "1")
	var report struct{ Text string }
	if err := json.Unmarshal(output, &report); err != nil {
		t.Fatalf("%s: %v", program, err)
	}
	const violationCode = 1
	if exitCode == violationCode {
		return verdict{exitCode: exitCode}
	}
	results := possibleResults.FindStringSubmatch(report.Text)
	if exitCode != 0 || results == nil {
		t.Fatalf("%s gives no verdict:\n%s\nThe script:\n%s", program, output, script)
	}
	return verdict{
		results:    strings.Join(strings.Fields(results[1]), " "),
		hasBlocked: blockedStates.MatchString(report.Text),
	}
}

// commitScript returns a transaction on two sites, under one of the protocols, with or without all its rules.
func commitScript(r *rand.Rand) []string {
	lines := []string{
		"CLUSTER SITES x=0 | y=0",
		"SET " + pick(r, "protocol two-phase", "protocol percolator", "protocol presumed-nothing",
			"protocol basic", "protocol none", "ask-peers off", "mode locking",
			"without forced-prepare", "without forced-decision"),
		fmt.Sprintf("a: BEGIN; %s; PUT y 1; COMMIT", pick(r, "PUT x 1", "INCR x", "GET x")),
	}
	if r.IntN(3) == 0 {
		lines = append(lines, "b: "+pick(r, "GET x", "GET y"))
	}
	return lines
}

// deadlockScript returns two transactions that lock two keys in opposite orders.
func deadlockScript(r *rand.Rand, numNodes int) []string {
	lines := []string{
		fmt.Sprint("CLUSTER NODES ", numNodes),
		"SET deadlock " + pick(r, "detect", "detect", "wait-die", "wound-wait"),
	}
	begin := "BEGIN PESSIMISTIC"
	if r.IntN(2) == 0 {
		lines = append(lines, "SET mode locking")
		begin = "BEGIN"
	}
	return append(lines,
		fmt.Sprintf("a: %s; %s; PUT uma 1; COMMIT", begin, pick(r, "PUT dan 1", "LOCK dan")),
		fmt.Sprintf("b: %s; %s; PUT dan 2; %s", begin, pick(r, "PUT uma 2", "LOCK uma"), pick(r, "COMMIT", "ROLLBACK")))
}
