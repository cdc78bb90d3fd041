package fuzz

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine/enginetest"
	"conclave/repl/session"
)

// Mutation tests show that the checkers detect every mutant of the engine. The long search runs
// with -hunt and saves a shrunk script for each mutant. Every saved script must pass on the
// unmodified engine and fail with its mutant. Package explore saves its own scripts, and
// testdata/by-hand has a few that were written directly.

var (
	hunt         = flag.String("hunt", "", "search for M3,M7, or all; writes testdata/mutations")
	huntScenario = flag.String("subject", general.name, "the scenario that -hunt searches in")
	huntSeeds    = flag.Uint64("patience", 3000, "how many seeds -hunt runs per mutant")
)

const mutationDir = "testdata/mutations"

// TestHuntMutants searches for mutants with simulation runs, and saves the shortest script for
// each.
func TestHuntMutants(t *testing.T) {
	enginetest.NeedMutants(t)
	if *hunt == "" {
		t.Skip("-hunt says what to look for")
	}
	for _, m := range enginetest.All() {
		if *hunt == "all" || strings.Contains(","+*hunt+",", ","+m.String()+",") {
			huntMutant(t, m)
		}
	}
}

// failuresToCompare is the number of failing seeds from which the shortest script is chosen.
const failuresToCompare = 4

func huntMutant(t *testing.T, m enginetest.Mutant) {
	began, first, tries := time.Now(), uint64(0), 0
	kinds := map[string]int{}
	shortest, suffix := "", ""
	s := scenarioNamed(*huntScenario)
	if s == nil {
		t.Fatalf("-subject is one of %s", scenarioNames())
	} else if s != general {
		suffix = " of " + s.name
	}
	for seed := *from; seed < *from+*huntSeeds && tries < failuresToCompare; seed++ {
		restore := enginetest.Activate(m)
		sim := s.simulate(seed)
		f := sim.bestViolation()
		if f == nil {
			restore()
			continue
		}
		if kinds[f.kind]++; f.isTraceOnly() || f.kind == "livelock" {
			restore()
			continue // prefer a seed that damages data
		}
		if first == 0 {
			first = seed - *from + 1
		}
		tries++
		lines, runs := shrink(sim, f.symptom)
		t.Logf("seed %d: %s: %d lines of %d in %d runs",
			seed, f.message, len(lines), len(sim.lines), runs)
		expected := collectErrors(lines)
		restore()
		expected.merge(collectErrors(lines))
		text := formatScript([]string{
			fmt.Sprintf("%v: %s", m, m.Description()),
			fmt.Sprintf("found by fuzz after %d seeds%s: %s", first, suffix, f.kind),
		}, lines, finalChecks(f.kind), expected)
		if !killsMutant(t, m, text) {
			text = withRowCounts(text)
		}
		if !killsMutant(t, m, text) {
			t.Logf("this script does not kill it:\n%s", text)
			continue // the script's writes were computed from the mutant's wrong reads
		}
		text = minimize(t, m, text)
		if shortest == "" || countStatements(text) < countStatements(shortest) {
			shortest = text
		}
	}
	t.Logf("%v: %v %v\n%s", m, time.Since(began).Round(time.Millisecond), kinds, shortest)
	if shortest == "" {
		t.Errorf("%v: not found in %d seeds, %v", m, *huntSeeds, kinds)
		return
	}
	os.MkdirAll(mutationDir, 0o755)
	name := filepath.Join(mutationDir, m.String()+".kv")
	if err := os.WriteFile(name, []byte(shortest), 0o644); err != nil {
		t.Fatal(err)
	}
}

// killsMutant reports whether a script passes on the unmodified engine and fails with the mutant.
func killsMutant(t *testing.T, m enginetest.Mutant, text string) bool {
	if failures, _ := runScript(t, text); len(failures) > 0 {
		return false
	}
	defer enginetest.Activate(m)()
	failures, _ := runScript(t, text)
	return len(failures) > 0
}

// withRowCounts adds the row counts of the unmodified engine as expectations: to VERSIONS, LOCKS
// and WAL, and after each full SCAN. CHECK ignores versions that can no longer be read.
func withRowCounts(text string) string {
	var b strings.Builder
	sim := general.newSimulation()
	for line := range strings.Lines(text) {
		results := sim.exec(strings.TrimSpace(line))
		if line == "VERSIONS\n" || line == "LOCKS\n" || line == "WAL\n" {
			line = fmt.Sprintf("%s => ROWS %d\n", results[0].Statement, len(results[0].Rows.Rows))
		}
		b.WriteString(line)
		if line == "main: SCAN\n" {
			fmt.Fprintf(&b, "VERSIONS => ROWS %d\n", len(sim.Cluster().VersionViews("")))
		}
	}
	return b.String()
}

// minimize removes every line that the script does not need in order to kill the mutant.
func minimize(t *testing.T, m enginetest.Mutant, text string) string {
	lines := strings.SplitAfter(text, "\n")
	for again := true; again; {
		again = false
		for i, line := range slices.Backward(lines) {
			less := slices.Delete(slices.Clone(lines), i, i+1)
			if !strings.HasPrefix(line, "#") && killsMutant(t, m, strings.Join(less, "")) {
				lines, again = less, line != "" && line != "\n"
			}
		}
	}
	return strings.TrimRight(strings.Join(lines, ""), "\n") + "\n"
}

// countStatements returns the number of lines that are neither blank nor comments.
func countStatements(text string) (n int) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			n++
		}
	}
	return n
}

// runScript runs a script to its end, and returns its failures and the checkers' violations.
func runScript(t *testing.T, text string) (failures []session.Failure, found []violation) {
	t.Helper()
	sim := general.newSimulationWith(session.Config{Policy: session.KeepGoing, Trace: traceKept})
	for line := range strings.SplitSeq(text, "\n") {
		sim.exec(line)
	}
	if sim.engineFailed {
		return nil, sim.violations
	}
	end := sim.sessions.End()
	return append(sim.sessions.Failures()[:len(sim.sessions.Failures())-len(end.Failures)], end.Failures...),
		sim.violations
}

// detectors lists the directories of scripts that kill mutants, by how the scripts were found.
var detectors = []struct{ name, dir string }{
	{"fuzz", mutationDir}, {"explore", "../../repl/explore/testdata/mutations"},
	{"by hand", "testdata/by-hand"},
}

// TestEveryMutantIsKilled runs all saved scripts and prints which detector kills each mutant. The
// search effort comes from each script's header.
func TestEveryMutantIsKilled(t *testing.T) {
	enginetest.NeedMutants(t)
	var table strings.Builder
	for _, m := range enginetest.All() {
		fmt.Fprintf(&table, "%-4v %s\n", m, m.Description())
		foundBySearch := false
		for _, detector := range detectors {
			src, err := os.ReadFile(filepath.Join(detector.dir, m.String()+".kv"))
			if err != nil {
				continue
			}
			how := checkScript(t, m, detector.name, string(src))
			if detector.name == "fuzz" {
				checkSeedStillKills(t, m, how)
			}
			foundBySearch = foundBySearch || how != "" && detector.name != "by hand"
			fmt.Fprintf(&table, "     %-8s %s\n", detector.name, how)
		}
		if !foundBySearch {
			t.Errorf("neither fuzz nor explore kills %v", m)
		}
	}
	t.Log("\n" + table.String())
}

// checkScript runs a script with and without its mutant. It returns a table row with the search
// effort, the script's length and the failure.
func checkScript(t *testing.T, m enginetest.Mutant, name, text string) string {
	if failures, found := runScript(t, text); len(failures)+len(found) > 0 {
		t.Errorf("%v: the %s script fails on the unmodified engine: %v %v", m, name, failures, found)
	}
	restore := enginetest.Activate(m)
	failures, found := runScript(t, text)
	restore()
	if len(failures)+len(found) == 0 {
		t.Errorf("%v survives the %s script", m, name)
		return ""
	}
	after := ""
	for line := range strings.Lines(text) {
		if how, ok := strings.CutPrefix(line, "# found by "+name+" "); ok {
			after, _, _ = strings.Cut(how, ":")
		}
	}
	what := ""
	if len(failures) > 0 {
		what = failures[0].Code + ": " + failures[0].Message
	} else {
		what = found[0].kind + ": " + found[0].message
	}
	what, _, _ = strings.Cut(what, "\n")
	if _, hasNotice, found := strings.Cut(what, "CHECK answered ANOMALY: "); found {
		what = hasNotice
	}
	return fmt.Sprintf("%-32s %3d lines  %s", after, countStatements(text), what)
}

// checkSeedStillKills reruns the seed that a script's header credits with finding the mutant.
func checkSeedStillKills(t *testing.T, m enginetest.Mutant, how string) {
	seed, name := uint64(0), general.name
	fmt.Sscanf(how, "after %d seeds of %s", &seed, &name)
	defer enginetest.Activate(m)()
	if f := scenarioNamed(name).simulate(seed).bestViolation(); f == nil || f.isTraceOnly() {
		t.Errorf("%v: seed %d no longer finds it: search again with -hunt %v -subject %s",
			m, seed, m, name)
	}
}

var (
	try  = flag.String("try", "", "run this script and print its results")
	with = flag.String("with", "", "with this mutant: M7")
)

// TestTry runs a script with a mutant active, as an aid to writing one.
func TestTry(t *testing.T) {
	if *try == "" {
		t.Skip("-try names a script")
	}
	src, err := os.ReadFile(*try)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range enginetest.All() {
		if m.String() == *with {
			defer enginetest.Activate(m)()
		}
	}
	p := general.newSimulationWith(session.Config{Policy: session.KeepGoing, Trace: traceKept})
	for line := range strings.SplitSeq(string(src), "\n") {
		p.exec(line)
	}
	t.Logf("\n%s\n%+v\n%+v", transcript(p), p.violations, append(p.sessions.Failures(), p.sessions.End().Failures...))
}

// merge adds the errors of another run of the same lines.
func (e expectedErrors) merge(o expectedErrors) {
	for i := range o {
		for name, codes := range o[i] {
			for _, code := range codes {
				e.add(i, name, code)
			}
		}
	}
}
