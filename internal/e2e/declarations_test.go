package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/repl/grade"
	"conclave/util/testutil/testsize"
)

// settingsAfter pipes in a script, which must succeed, and returns what SHOW then prints.
func settingsAfter(t *testing.T, o repl.Options, script string) string {
	t.Helper()
	const marker = "The settings:"
	r := run(t, o, script+"\nSAY "+marker+"\nSHOW\n")
	_, shown, found := strings.Cut(r.stdout, marker)
	if r.code != 0 || !found {
		t.Fatalf("exit code %d from\n%s\n%s", r.code, script, r.stderr)
	}
	return shown
}

// TestOwnSettingsReturn runs each lesson and exercise under the user's flags and settings. None may be
// broken by those, or leave a setting of its own behind.
func TestOwnSettingsReturn(t *testing.T) {
	const own = "SET isolation serializable; SET sync 2ms\n"
	flags := repl.Options{Nodes: 5, Replicas: 3, Seed: 9}
	starts := map[string]string{}
	for _, l := range course(t) {
		isSlow := strings.Contains(string(l.Source), "\nLOAD ")
		if !isSlow || testsize.IsFull() {
			starts["lesson "+l.Name] = "LESSON " + l.Name
		}
	}
	for _, e := range grade.Exercises() {
		starts["exercise "+e.Name] = "EXERCISE " + e.Name + "\nEXERCISE OFF"
	}
	for name, start := range starts {
		t.Run(name, func(t *testing.T) {
			// RESET keeps the nodes and ranges, and with them what SITES and REPLICAS imply.
			saved := filepath.Join(t.TempDir(), "run.kv")
			got := settingsAfter(t, flags, fmt.Sprintf("%s%s\nSAVE %q\nRESET\nBACK\nRESET", own, start, saved))
			cluster := savedCluster(t, saved)
			if want := settingsAfter(t, repl.Options{}, own+cluster); got != want {
				t.Errorf("after RESET: got%s\nwant%s", got, want)
			}

			got = settingsAfter(t, flags, fmt.Sprintf("SOURCE %q\nCLUSTER\nNODES => ROWS 5", saved))
			if want := settingsAfter(t, flags, ""); got != want {
				t.Errorf("after the saved run and CLUSTER: got%s\nwant%s", got, want)
			}
		})
	}
}

// savedCluster returns the CLUSTER of a saved run, without its LATENCY.
func savedCluster(t *testing.T, path string) string {
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	cluster := regexp.MustCompile(`(?m)^(CLUSTER .*) => OK`).FindStringSubmatch(string(src))[1]
	return regexp.MustCompile(` LATENCY \S+`).ReplaceAllString(cluster, "")
}

// TestExerciseIgnoresClusterFlags checks that SCORE grades on the cluster of `conclave grade`.
func TestExerciseIgnoresClusterFlags(t *testing.T) {
	for _, e := range grade.Exercises() {
		script := "EXERCISE " + e.Name + "\n" + e.Solution + "\nSCORE\n"
		want := run(t, repl.Options{KeepGoing: true}, script)
		got := run(t, repl.Options{KeepGoing: true, Nodes: 5, Replicas: 3, Seed: 9}, script)
		if got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", e.Name, got.stdout, want.stdout)
		}
	}
}

// TestLessonAsArgument checks a lesson that the command line names, and an exercise that it starts.
func TestLessonAsArgument(t *testing.T) {
	want := settingsAfter(t, repl.Options{}, "")
	for _, name := range []string{"in-doubt", "no-protocol", "routes"} {
		o := repl.Options{Names: []string{name}, Stay: true, Replicas: 3}
		if got := settingsAfter(t, o, "RESET"); got != want {
			t.Errorf("%s: got%s\nwant%s", name, got, want)
		}
	}
	e, _ := grade.FindExercise("forced-decision")
	if got := settingsAfter(t, repl.Options{Exercise: e.Rubric}, "EXERCISE OFF\nRESET"); got != want {
		t.Errorf("%s: got%s\nwant%s", e.Name, got, want)
	}
}
