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
var unreleased = regexp.MustCompile(`SPREAD|LOGS .*=`)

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

// Today's program gives the results of the last release on generated input, apart from their wording.
func TestSameResultsAsRelease(t *testing.T) {
	if *programFolder == "" {
		t.Skip("run .ci/compare-release")
	}
	listed := readCorrections(t, *correctionsFile)
	t.Run("scripts", func(t *testing.T) { compareScripts(t, listed) })
	t.Run("verdicts", func(t *testing.T) { compareVerdicts(t, listed) })
	t.Run("imports", func(t *testing.T) { compareImports(t, listed) })
	// What users have stored must open unchanged, so no correction applies to a saved run.
	t.Run("saved", compareSavedRuns)

	isComplete := !strings.Contains(flag.Lookup("test.run").Value.String(), "/")
	if isComplete {
		for name := range listed {
			t.Errorf("%s lists %s, which is not compared", *correctionsFile, name)
		}
	}
}

// corrections is the set of the cases that differ on purpose, such as "services/3".
type corrections map[string]bool

// compare runs one subtest for each seed of a kind of input, and removes those cases from the set.
// findDifference returns the empty string if both programs agree on the seed's input.
func (c corrections) compare(t *testing.T, kind string, numSeeds uint64, findDifference func(*testing.T, uint64) string) {
	for seed := uint64(1); seed <= numSeeds; seed++ {
		name := fmt.Sprintf("%s/%d", kind, seed)
		isListed := c[name]
		delete(c, name)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			found := findDifference(t, seed)
			switch {
			case isListed && found == "":
				t.Errorf("the results are those of %s, so remove the seed from %s", *oldProgram, *correctionsFile)
			case !isListed && found != "":
				t.Error(found)
			}
		})
	}
}

// compareScripts compares each result of the simulation scenarios' scripts.
func compareScripts(t *testing.T, listed corrections) {
	var numScripts uint64
	compare := func(kind string, numSeeds uint64, generate func(seed uint64) []string) {
		numScripts += numSeeds
		listed.compare(t, kind, numSeeds, func(t *testing.T, seed uint64) string {
			lines := slices.DeleteFunc(generate(seed), unreleased.MatchString)
			return diffScript(t, statementFiles, append(lines, "CHECK SERIALIZABLE"))
		})
	}
	for _, s := range append([]*scenario{general}, scenarios...) {
		compare(s.name, comparedSeeds(s), func(seed uint64) []string { return s.simulate(seed).lines })
	}
	compare("outages", 200, outageScript)
	if numScripts < 1000 {
		t.Errorf("only %d scripts are compared", numScripts)
	}
}

// diffScript runs a script with both programs, beside the files that it reads, and describes the first difference.
func diffScript(t *testing.T, files map[string]string, lines []string) string {
	found := compareResults(
		pipeScript(t, *oldProgram, folderWith(t, files), lines),
		pipeScript(t, *newProgram, folderWith(t, files), lines))
	if found == nil {
		return ""
	}
	return fmt.Sprintf("line %d differs\n%s: %s\n%s: %s\nThe script, up to that line:\n%s",
		found.line, *oldProgram, found.want, *newProgram, found.got,
		strings.Join(lines[:min(found.line, len(lines))], "\n"))
}

// folderWith returns a new folder that has the given files.
func folderWith(t *testing.T, files map[string]string) string {
	folder := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// pipeScript pipes a script to a program, and returns its results, of which the exit code is the last.
func pipeScript(t *testing.T, program, folder string, lines []string) []comparedResult {
	output, exitCode := runProgram(t, program, folder, lines, "--json", "--keep-going")
	results, err := parseResults(output)
	if err != nil {
		t.Fatalf("%s: %v", program, err)
	}
	return append(results, comparedResult{len(lines), fmt.Sprint("exit code ", exitCode)})
}

// runProgram runs a program in a folder, with the lines as its standard input.
func runProgram(t *testing.T, program, folder string, lines []string, args ...string) (output []byte, exitCode int) {
	script := strings.Join(lines, "\n") + "\n"
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(*programFolder, program), args...)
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
	return output, cmd.ProcessState.ExitCode()
}

// readCorrections returns the cases that a file lists as corrected. The file explains its format.
func readCorrections(t *testing.T, path string) corrections {
	isListed := corrections{}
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
