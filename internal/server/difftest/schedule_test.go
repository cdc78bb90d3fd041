//go:build unix

package difftest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/internal/testutil/testsize"
	"conclave/repl/session"
)

// A .schedules file has fixed schedules of three sessions, separated by empty lines:
//
//	# the name of the schedule
//	a: BEGIN; UPDATE t SET v = 1     runs until it ends or waits
//	b! SELECT ...                    runs until it ends
//
// A statement with $1 is sent as an unnamed statement of the extended protocol, with the value 1.
// The lines before the first name set up each schedule. NAME.answers has, for each line, the results
// that it has brought on PostgreSQL, also those of statements that were waiting.

type schedule struct {
	name         string
	setup, steps []string
}

// readSchedules returns the schedules of each file, by the name of its recording.
func readSchedules(t *testing.T) map[string][]schedule {
	files := map[string][]schedule{}
	paths, _ := filepath.Glob("testdata/*.schedules")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(filepath.Base(path), ".schedules") + ".answers"
		parts := strings.Split(strings.TrimSpace(string(text)), "\n\n")
		for _, part := range parts[1:] {
			lines := strings.Split(part, "\n")
			files[name] = append(files[name], schedule{lines[0], strings.Split(parts[0], "\n"), lines[1:]})
		}
	}
	return files
}

// run returns the name, and a line for each step. It stops at the first that differs from want,
// unless that is nil.
func (sc schedule) run(s *sessions, empty string, want []string) []string {
	mustRun(s.t, s.monitor, empty)
	for _, text := range sc.setup {
		mustRun(s.t, s.monitor, text)
	}
	lines := []string{sc.name}
	for _, step := range sc.steps {
		i, before := int(step[0]-'a'), slices.Clone(s.status)
		if before[i] == waits {
			s.t.Fatalf("%s: the session of %q still waits", sc.name, step)
		}
		if s.run(i, step[2:])[i] == waits && step[1] == '!' {
			s.status[i] = <-s.results[i]
		}
		line := s.describeStep(i, before)
		lines = append(lines, line)
		if n := len(lines) - 1; want != nil && line != want[n] {
			s.t.Errorf("%s, step %d: %s\n got %s\nwant %s", sc.name, n, step, line, want[n])
			break
		}
	}
	return lines
}

// playSchedule runs a schedule on new connections.
func playSchedule(t *testing.T, url string, sc schedule, empty string, want []string) (lines []string) {
	t.Run(strings.TrimPrefix(sc.name, "# "), func(t *testing.T) {
		lines = sc.run(connectSessions(t, url, 3), empty, want)
	})
	return lines
}

func TestSchedulesOfPostgres(t *testing.T) {
	url := startPostgres(t)
	for name, schedules := range readSchedules(t) {
		var lines []string
		for _, sc := range schedules {
			lines = append(lines, playSchedule(t, url, sc, emptyPostgres, nil)...)
		}
		checkRecording(t, name, lines)
	}
}

func TestRecordedSchedules(t *testing.T) {
	for _, replicas := range testsize.Pick([]int{1}, []int{1, 3}) {
		t.Run(fmt.Sprint("replicas=", replicas), func(t *testing.T) {
			url := startCluster(t, session.Config{Replicas: replicas})
			for name, schedules := range readSchedules(t) {
				want := readRecording(t, name)
				for _, sc := range schedules {
					if len(want) <= len(sc.steps) || want[0] != sc.name {
						t.Fatalf("%s is out of date at %s", name, sc.name)
					}
					playSchedule(t, url, sc, emptyConclave, want)
					want = want[1+len(sc.steps):]
				}
			}
		})
	}
}
