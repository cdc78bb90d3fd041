package fuzz

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// .ci/compare-release builds the programs, and sets these flags.
var (
	programFolder   = flag.String("programs", "", "the folder of the programs to compare, named by their commits")
	oldProgram      = flag.String("old", "", "the program whose results are expected")
	newProgram      = flag.String("new", "", "the program to check")
	correctionsFile = flag.String("corrections", "testdata/corrections.txt", "the runs that differ on purpose")
)

// unreleased matches a line with a statement or a setting that the last release lacks. Neither program runs it.
var unreleased = regexp.MustCompile(
	`LOGS |SET raft |one-vote|forced-vote|forced-entry|commit-quorum|own-term-commit|consistency-check`)

// comparedSeeds returns the number of a scenario's seeds that are compared with the release.
func comparedSeeds(s *scenario) uint64 {
	switch {
	case slices.Contains(s.events, covAutoCheckpoint):
		return 0 // its scripts write megabytes
	case s == swarmScenario, s == statementScenario:
		return 150
	case s == serviceScenario, s == sagaScenario, s == sqlScenario:
		return 60
	}
	return 15
}

// Random scripts give the results of the last release, apart from their wording.
func TestSameResultsAsRelease(t *testing.T) {
	if *programFolder == "" {
		t.Skip("run .ci/compare-release")
	}
	corrections := readCorrections(t, *correctionsFile)
	numScripts := 0
	compare := func(kind string, numSeeds uint64, generate func(seed uint64) []string) {
		for seed := uint64(1); seed <= numSeeds; seed++ {
			name := fmt.Sprintf("%s/%d", kind, seed)
			isListed := corrections[name]
			delete(corrections, name)
			numScripts++
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				lines := slices.DeleteFunc(generate(seed), unreleased.MatchString)
				compareWithRelease(t, append(lines, "CHECK SERIALIZABLE"), isListed)
			})
		}
	}
	for _, s := range append([]*scenario{general}, scenarios...) {
		compare(s.name, comparedSeeds(s), func(seed uint64) []string { return s.simulate(seed).lines })
	}
	compare("outages", 200, outageScript)
	for name := range corrections {
		t.Errorf("%s lists %s, which is not compared", *correctionsFile, name)
	}
	if numScripts < 1000 {
		t.Errorf("only %d scripts are compared", numScripts)
	}
}

// compareWithRelease runs a script with both programs. isListed means that the run differs on purpose.
func compareWithRelease(t *testing.T, lines []string, isListed bool) {
	found := compareResults(runProgram(t, *oldProgram, lines), runProgram(t, *newProgram, lines))
	switch {
	case isListed && found == nil:
		t.Errorf("the results are those of %s, so remove the seed from %s", *oldProgram, *correctionsFile)
	case !isListed && found != nil:
		t.Errorf("line %d differs\n%s: %s\n%s: %s\nThe script, up to that line:\n%s",
			found.line, *oldProgram, found.want, *newProgram, found.got,
			strings.Join(lines[:min(found.line, len(lines))], "\n"))
	}
}

// runProgram pipes a script to a program, in a new folder that has the files that scripts read.
func runProgram(t *testing.T, program string, lines []string) []comparedResult {
	folder := t.TempDir()
	for name, text := range statementFiles {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	script := strings.Join(lines, "\n") + "\n"
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(*programFolder, program), "--json", "--keep-going")
	var stderr bytes.Buffer
	cmd.Dir = folder
	cmd.Stdin = strings.NewReader(script)
	cmd.Stderr = &stderr
	output, err := cmd.Output()
	var exit *exec.ExitError
	hasExited := err == nil || (errors.As(err, &exit) && exit.Exited())
	if !hasExited || len(output) == 0 {
		t.Fatalf("%s: %v\n%s\nThe script:\n%s", program, err, &stderr, script)
	}
	results, err := parseResults(output)
	if err != nil {
		t.Fatalf("%s: %v", program, err)
	}
	return append(results, comparedResult{len(lines), fmt.Sprint("exit code ", cmd.ProcessState.ExitCode())})
}

// readCorrections returns the runs that a file lists as corrected, such as "services/3". The file
// explains its format.
func readCorrections(t *testing.T, path string) map[string]bool {
	isListed := map[string]bool{}
	if path == "" {
		return isListed
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for paragraph := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		if !strings.HasPrefix(paragraph, "# ") {
			t.Fatalf("%s: these seeds have no reason:\n%s", path, paragraph)
		}
		for line := range strings.SplitSeq(paragraph, "\n") {
			if !strings.HasPrefix(line, "#") {
				for run := range strings.FieldsSeq(line) {
					isListed[run] = true
				}
			}
		}
	}
	return isListed
}
