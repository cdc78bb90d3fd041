package screen

import (
	"strings"
	"testing"
	"time"

	"conclave/repl/session/traffic"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

func TestTrafficView(t *testing.T) {
	const insert = "INSERT INTO pgbench_history (tid, bid, aid, delta, mtime) " +
		"VALUES (7, 1, 51234, -312, CURRENT_TIMESTAMP)"
	s := &scene.Scene{
		Nodes:    []scene.Node{{Name: "n1", State: "up"}},
		Sessions: []scene.Session{{Name: "pgbench", Statement: insert, Answer: "waits for T3"}},
		Step:     scene.Step{Waiting: []string{"pgbench"}},
		Traffic: &traffic.Report{
			Seconds: []traffic.Second{
				{Commits: 2400}, {Aborts: 9, HadNodeDown: true},
				{
					Commits: 1200,
					Aborts:  3,
					Median:  2 * time.Millisecond,
					Tail:    40 * time.Millisecond,
				},
			},
			HotKeys: []traffic.Key{{Name: "pgbench_branches/1", Writes: 6000, Waits: 5000}},
		},
	}
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		screen := Screen(s, new(UI), size[0], size[1], style.New("plain", style.NoColour))
		for _, want := range []string{
			"1,200", "2,400", "2ms", "40ms", "█ █", "─✗─", "5,000 waits  pgbench_branches/1",
			"1 of 1 waiting", "CURRENT_TIMESTAMP)",
		} {
			if !strings.Contains(screen, want) {
				t.Errorf("no %q on\n%s", want, screen)
			}
		}
	}
}

func TestTrafficChartsTheLatestSeconds(t *testing.T) {
	s := sceneOf(1)
	s.Sessions = []scene.Session{
		{Name: "a", Statement: "BEGIN"},
		{Name: "b", Statement: "COMMIT"},
		{Name: "c", Statement: "END"},
	}
	s.Step.Waiting = []string{"b"}
	s.Traffic = &traffic.Report{Seconds: make([]traffic.Second, 100)}
	// This second is out of view.
	s.Traffic.Seconds[0].Commits = 9000
	copy(s.Traffic.Seconds[97:], []traffic.Second{
		{Commits: 1, Aborts: 16, Tail: time.Second},
		{Commits: 800, Aborts: 2, HadNodeDown: true},
		{Commits: 700, Aborts: 12, Median: time.Millisecond, Tail: 5 * time.Millisecond},
	})
	checkInOrder(t, rowsOf(painted(s, new(UI), 80, 34).c),
		"commits/s 700 │ █▄\npeak 800", "▁██\naborts/s 12 │ █ ▄\npeak 16 │ █▂█",
		"p99 5ms │ █\npeak 1s", "p50 1ms │ █ ▁",
		"─✗─\n", "1 of 3 waiting", "b COMMIT\na BEGIN\nc END")
}
