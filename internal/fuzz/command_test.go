package fuzz

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"conclave/engine/enginetest"
	"conclave/repl"
	"conclave/repl/lang"
)

// runCommand runs `conclave fuzz` with the flags in f, and returns its exit code and output.
func runCommand(t *testing.T, f *fuzzCommand) (code int, out, stderr string) {
	t.Helper()
	files := [2]*os.File{}
	for i := range files {
		file, err := os.Create(filepath.Join(t.TempDir(), "out"))
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		files[i] = file
	}
	code = f.run(&repl.Options{Stdout: files[0], Stderr: files[1]})
	read := func(file *os.File) string {
		b, err := os.ReadFile(file.Name())
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	return code, read(files[0]), read(files[1])
}

// A violation ends the command, which prints the seed and writes a short script that parses and
// fails with the mutant.
func TestCommandReportsMutantAndWritesScript(t *testing.T) {
	enginetest.NeedMutants(t)
	name := filepath.Join(t.TempDir(), "found.kv")
	// Mutant M15 reports an unknown outcome as aborted.
	restore := enginetest.Activate(15)
	defer func() { restore() }()
	f := &fuzzCommand{seeds: 200, from: 1, jobs: 2, out: name, scenario: general.name}
	code, out, stderr := runCommand(t, f)
	if code != 1 || strings.Count(stderr, "\n") != 1 {
		t.Fatalf("exit code %d\n%s\n%s", code, out, stderr)
	}
	if !strings.HasPrefix(out, "FAIL conclave fuzz --from ") ||
		!strings.Contains(out, "conclave "+name) {
		t.Errorf("unexpected output:\n%s", out)
	}
	src, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if _, errs := lang.ParseFile(name, src); len(errs) > 0 || strings.Count(string(src), "\n") > 40 {
		t.Errorf("%v\n%s", errs, src)
	}
	if failures, _ := runScript(t, string(src)); len(failures) == 0 {
		t.Errorf("the script does not fail:\n%s", src)
	}
}

// A trace-only violation yields a script that passes at the prompt, and the report says so.
func TestCommandFlagsTraceOnlyMutant(t *testing.T) {
	enginetest.NeedMutants(t)
	// Mutant M8 does not sync the ABORTED record of rule D4.
	defer enginetest.Activate(8)()
	f := &fuzzCommand{from: 1, seeds: 300, jobs: 1, out: filepath.Join(t.TempDir(), "found.kv")}
	f.scenario = general.name
	code, out, _ := runCommand(t, f)
	src, err := os.ReadFile(f.out)
	if code != 1 || err != nil || !strings.Contains(out, "\n     D4: ") {
		t.Fatalf("exit code %d, %v\n%s", code, err, out)
	}
	const notice = "only the command above detects the violation"
	hasNotice := strings.Contains(string(src), notice) && strings.Contains(out, notice)
	if hasNotice == failsStandalone(string(src)) {
		t.Errorf("script fails: %v, but report says it passes: %v\n%s", !hasNotice, hasNotice, src)
	}
}

// Seeds after the first failure are not counted in the report.
func TestReportIsIndependentOfJobs(t *testing.T) {
	summary := func(jobs int, arrivals ...uint64) string {
		c := newCampaign(1, 9, jobs)
		for _, seed := range arrivals {
			res := &seedResult{seed: seed, sim: general.newSimulation()}
			res.sim.stats.Statements = int(seed)
			if seed == 3 || seed == 5 {
				res.sim.fail("durability", "seed %d", seed)
			}
			c.record(res)
		}
		return c.failure.sim.violations[0].message + "\n" + c.summary()
	}
	one, many := summary(1, 1, 2, 3), summary(4, 5, 2, 4, 6, 3, 1)
	if one != many || !strings.HasPrefix(one, "seed 3\n") {
		t.Errorf("one core:\n%s\nmany:\n%s", one, many)
	}
}

// Without a violation the command prints its statistics and the events that were not covered.
func TestCommandPrintsStats(t *testing.T) {
	code, out, stderr := runCommand(t, &fuzzCommand{seeds: 3, from: 1})
	if code != 0 || !strings.HasSuffix(stderr, " statements a second\n") {
		t.Fatalf("exit code %d\n%s", code, stderr)
	}
	for _, part := range []string{
		"3 seeds, each run twice\n", " hours of virtual time\n", " committed, ",
		"\nfaults\n", "\nrare events\n", "not covered  ",
	} {
		if !strings.Contains(out, part) {
			t.Errorf("no %q in\n%s", part, out)
		}
	}
}

// The command stops when --time has elapsed.
func TestCommandTimeLimit(t *testing.T) {
	if code, out, _ := runCommand(t, &fuzzCommand{from: 1, time: 50 * time.Millisecond,
		jobs: 1}); code != 0 {
		t.Errorf("exit code %d\n%s", code, out)
	}
}
