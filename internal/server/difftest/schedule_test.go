//go:build unix

package difftest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/repl/session"
	"conclave/util/testutil/testsize"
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
			files[name] = append(files[name], schedule{
				name:  strings.TrimPrefix(lines[0], "# "),
				setup: strings.Split(parts[0], "\n"),
				steps: lines[1:],
			})
		}
	}
	return files
}

// stillWaits is the result of a step that was not run, because its session waits.
const stillWaits = "still waits"

// playStep runs a line of a schedule, and describes its results.
func (s *sessions) playStep(step string) string {
	i := int(step[0] - 'a')
	before := slices.Clone(s.status)
	if before[i] == waits {
		return stillWaits
	}
	if s.run(i, step[2:])[i] == waits && step[1] == '!' {
		s.status[i] = <-s.results[i]
	}
	return describeStep(i, before, s.status)
}

// run records the schedule. It stops at the first step that differs from want, unless that is nil.
func (sc schedule) run(s *sessions, empty string, want *recording) recording {
	mustRun(s.t, s.monitor, empty)
	for _, text := range sc.setup {
		mustRun(s.t, s.monitor, text)
	}
	r := recording{name: sc.name}
	for n, step := range sc.steps {
		got := s.playStep(step)
		if got == stillWaits {
			s.t.Fatalf("%s: the session of %q still waits", sc.name, step)
		}
		r.add(step, got)
		if want != nil && got != want.answer(s.t, n, step) {
			s.t.Errorf("%s, step %d: %s\n got %s\nwant %s", sc.name, n+1, step, got, want.steps[n].answer)
			break
		}
	}
	return r
}

// playSchedule runs a schedule on new connections.
func playSchedule(t *testing.T, url string, sc schedule, empty string, want *recording) (r recording) {
	t.Run(sc.name, func(t *testing.T) {
		r = sc.run(connectSessions(t, url, 3), empty, want)
	})
	return r
}

func TestSchedulesOfPostgres(t *testing.T) {
	url := startPostgres(t)
	for name, schedules := range readSchedules(t) {
		var cases []recording
		for _, sc := range schedules {
			cases = append(cases, playSchedule(t, url, sc, emptyPostgres, nil))
		}
		checkRecordings(t, name, cases...)
	}
}

func TestRecordedSchedules(t *testing.T) {
	testsize.NeedFull(t)
	for _, replicas := range []int{1, 3} {
		t.Run(fmt.Sprint("replicas=", replicas), func(t *testing.T) {
			url := startCluster(t, session.Config{Replicas: replicas})
			for name, schedules := range readSchedules(t) {
				want := readRecordings(t, name)
				for i, sc := range schedules {
					if i >= len(want) || want[i].name != sc.name {
						t.Fatalf("%s is out of date at %s", name, sc.name)
					}
					playSchedule(t, url, sc, emptyConclave, &want[i])
				}
			}
		})
	}
}
