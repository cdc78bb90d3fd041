package tui

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
)

// heavyRun is a few lines that run many events.
type heavyRun struct {
	name  string
	lines []string
}

// heavyRuns returns runs of which each has about 1/divisor of the events of the benchmark's.
func heavyRuns(t testing.TB, divisor int) []heavyRun {
	var rows strings.Builder
	rows.WriteString("key,value\n")
	for i := range 100_000 / divisor {
		fmt.Fprintf(&rows, "k%06d,%d\n", i, i)
	}
	file := filepath.Join(t.TempDir(), "keys.csv")
	if err := os.WriteFile(file, []byte(rows.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	table := []string{
		"CREATE TABLE t (id INT PRIMARY KEY, v INT);", "INSERT INTO t SELECT generate_series(1, 1000), 0;",
	}
	return []heavyRun{
		{"load", []string{fmt.Sprintf("LOAD transfer FOR %dms", 300_000/(divisor*divisor))}},
		{"loads", slices.Repeat([]string{fmt.Sprintf("LOAD transfer FOR %dms", 3000/min(divisor, 2))}, 5)},
		{"updates", append(table, slices.Repeat([]string{"UPDATE t SET v = v + 1;"}, 100/min(divisor, 5))...)},
		{"import", []string{"IMPORT " + lang.Quote(file)}},
	}
}

// enterAtOnce runs lines without playing them, and without the scenes of a LOAD.
func (s *harness) enterAtOnce(lines ...string) *harness {
	s.m.driver.Enter(parseScript(s.t, strings.Join(lines, "\n")+"\n").Statements())
	s.m.refreshScene()
	return s
}

func (s *harness) replayedEvents() uint64 {
	return s.m.world.Sessions.Tooling().ReplayedEvents()
}

// savedRun returns what SAVE writes now.
func (s *harness) savedRun() string {
	file := filepath.Join(s.t.TempDir(), "run.kv")
	s.enterAtOnce("SAVE " + lang.Quote(file))
	text, err := os.ReadFile(file)
	if err != nil {
		s.t.Fatal(err)
	}
	return string(text)
}

const distributedWrite = "MSET ann 1 zoe 2"

// Two dashboards get the same keys, and only one has snapshots.
func TestHeavyStatementsAreNotReplayed(t *testing.T) {
	const maxReplayed = 30_000
	runs := heavyRuns(t, 8)
	runs = append(runs, heavyRun{"reset", slices.Concat(runs[0].lines, []string{"RESET"})})
	for _, run := range runs {
		t.Run(run.name, func(t *testing.T) {
			fast, slow := newHarness(t, "", 80, 24), newHarness(t, "", 80, 24)
			both := func(name string, act func(*harness)) {
				slow.m.world.Sessions.Tooling().DropSnapshots()
				before := fast.replayedEvents()
				act(fast)
				act(slow)
				if replayed := fast.replayedEvents() - before; replayed > maxReplayed {
					t.Errorf("%s has replayed %d events", name, replayed)
				}
				if got, want := fast.screen(), slow.screen(); got != want {
					t.Fatalf("after %s, the screen is\n%s\nand without snapshots\n%s", name, got, want)
				}
			}
			both("the run", func(s *harness) { s.enterAtOnce(run.lines...) })
			both("the commit", func(s *harness) { s.enter(distributedWrite) })
			for range 3 {
				both("←", func(s *harness) { s.press("left") })
			}
			both("a crash", func(s *harness) { s.enter("KILL n3", "RECOVER n3") })
			if fast.savedRun() != slow.savedRun() {
				t.Error("the saved runs differ")
			}
			if slow.replayedEvents() < 3*max(fast.replayedEvents(), maxReplayed) {
				t.Errorf("%d events were replayed, and %d without snapshots", fast.replayedEvents(), slow.replayedEvents())
			}
		})
	}
}

func TestRunToEndBuildsFewScenes(t *testing.T) {
	s := newHarness(t, strings.Repeat("INCR a\n", 1999)+"GET a => 0\nINCR a\n", 80, 24)
	numJobs := 0
	for _, cmd := s.m.Update(keyOf("g")); s.m.playback.state == runningToEnd; numJobs++ {
		_, cmd = s.m.Update(cmd())
	}
	s.shows("✗ failed", "1999")
	if numJobs < maxJobsToEnd/2 || numJobs > maxJobsToEnd+1 {
		t.Errorf("g has taken %d jobs", numJobs)
	}
}
