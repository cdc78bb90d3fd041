//go:build linux

package tui

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"golang.org/x/sys/unix"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/style"
	"conclave/util/gctuning"
)

// largeCluster returns a 200x60 dashboard of nine nodes with 10,000 keys and 100,000 log records.
// One node is down and one transaction is in doubt.
func largeCluster(t testing.TB) *harness {
	t.Helper()
	sess, err := session.New(session.Config{Nodes: 9})
	if err != nil {
		t.Fatal(err)
	}
	exec := func(text string) {
		stmts, errs := lang.ParseLine(text, 1)
		if len(errs) > 0 {
			t.Fatal(errs[0])
		}
		for _, st := range stmts {
			if r := sess.Execute(st, session.Place{File: "-"}); r[0].Error != nil {
				t.Fatal(text, r[0].Error)
			}
		}
	}
	exec("SET checkpoint off")
	for round := range 10 {
		for i := range 10_000 {
			exec(fmt.Sprintf("PUT %c%04d %d", 'a'+i%26, i, round))
		}
	}
	exec("USE alice ON n9; USE main; alice: BEGIN; PUT a0000 x; PUT e0004 x; PUT h0007 x")
	exec("KILL n9 AT decision.logged")
	for _, st := range parseScript(t, "alice: COMMIT\nGET b0001").Statements() {
		sess.Execute(st, session.Place{File: "-"})
	}
	m := newModel(&World{Sessions: sess, Profile: style.True})
	s := &harness{t: t, m: m}
	s.send(tea.WindowSizeMsg{Width: 200, Height: 60})
	return s
}

// BenchmarkView measures building a scene and rendering it. A frame must take under 16 ms.
// cpu-p99-ms is thread CPU time, and p99-ms is wall time, which includes other load on the machine.
// The GC target matches the program's, because it has a large effect on the p99.
func BenchmarkView(b *testing.B) { benchmarkFrames(b, largeCluster(b)) }

func benchmarkFrames(b *testing.B, s *harness) {
	defer gctuning.Use(gctuning.Dashboard)()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var wall, cpu []time.Duration
	for b.Loop() {
		at, spent := time.Now(), threadTime()
		s.m.refreshScene()
		s.m.View()
		wall, cpu = append(wall, time.Since(at)), append(cpu, threadTime()-spent)
	}
	b.ReportMetric(p99(wall), "p99-ms")
	b.ReportMetric(p99(cpu), "cpu-p99-ms")
}

func p99(times []time.Duration) float64 {
	slices.Sort(times)
	return float64(times[len(times)*99/100].Microseconds()) / 1000
}

// threadTime returns the CPU time used by the current thread.
func threadTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t)
	return time.Duration(t.Nano())
}

// BenchmarkStep measures typing and running a statement, and rendering the result.
func BenchmarkStep(b *testing.B) {
	s := largeCluster(b)
	for b.Loop() {
		s.press(":GET a0026", "enter", "esc")
		s.m.View()
	}
}

// BenchmarkSelectedCard measures rendering with a selected card, which holds all its keys.
func BenchmarkSelectedCard(b *testing.B) {
	s := largeCluster(b).press("esc", "2", "down")
	for b.Loop() {
		s.m.View()
	}
}

// BenchmarkEnding measures rendering the steps of an account, whose diagram must omit most of its
// rows.
func BenchmarkEnding(b *testing.B) {
	s := newHarness(b, "", 80, 24)
	s.enter("CLUSTER NODES 9; KILL n1 AT votes.in", "MSET a 1 d 1 g 1 j 1 m 1 p 1 s 1 v 1 y 1").
		press("esc", "e")
	for b.Loop() {
		s.m.View()
	}
}

// BenchmarkIdle measures rendering an unchanged scene.
func BenchmarkIdle(b *testing.B) {
	s := largeCluster(b)
	for b.Loop() {
		s.m.View()
	}
}

// BenchmarkWaitGraph is BenchmarkView with a deadlock among 200 waiting transactions.
func BenchmarkWaitGraph(b *testing.B) {
	lines := "SET mode locking\na: BEGIN; GET ann\nb: BEGIN; GET ann; PUT zoe 1\n"
	for i := range 200 {
		lines += fmt.Sprintf("w%d: BEGIN; %s\n",
			i, []string{"PUT ann 1", "GET ann", "GET zoe"}[i%3])
	}
	s := newHarness(b, "", 200, 60)
	s.m.driver.Enter(parseScript(b, lines+"a: GET zoe\n").Statements())
	s.m.driver.Enter(parseScript(b, "b: PUT ann 2\n").Statements())
	s.m.refreshScene()
	benchmarkFrames(b, s.shows("✗"))
}

// processTime returns the CPU time used by all threads. A job runs in a goroutine of its own.
func processTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &t)
	return time.Duration(t.Nano())
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// BenchmarkAfterHeavyStatements measures a commit that plays after statements with many events: all its
// frames, and the longest, which must take under 50 ms. It then measures the slowest of five steps back.
func BenchmarkAfterHeavyStatements(b *testing.B) {
	defer gctuning.Use(gctuning.Dashboard)()
	for _, run := range heavyRuns(b, 1) {
		b.Run(run.name, func(b *testing.B) {
			var commit, longestFrame, slowestBack time.Duration
			for b.Loop() {
				s := newHarness(b, "", 80, 24).enterAtOnce(run.lines...)
				commit, longestFrame = timeFrames(s, func() { s.enter(distributedWrite) })
				slowestBack = 0
				for range 5 {
					back, _ := timeFrames(s, func() { s.press("left") })
					slowestBack = max(slowestBack, back)
				}
			}
			b.ReportMetric(milliseconds(commit), "cpu-ms/commit")
			b.ReportMetric(milliseconds(longestFrame), "cpu-ms/longest-frame")
			b.ReportMetric(milliseconds(slowestBack), "cpu-ms/back")
		})
	}
}

// timeFrames returns the CPU time of all frames that act causes, and of the longest. A frame is a job, if there
// is one, the handling of a message, and the rendering.
func timeFrames(s *harness, act func()) (sum, longest time.Duration) {
	runtime.GC()
	start := processTime()
	s.onUpdate = func(tea.Msg) {
		s.screen()
		frame := processTime() - start
		sum += frame
		longest = max(longest, frame)
		start += frame
	}
	act()
	s.onUpdate = nil
	return sum, longest
}

// lectureLines returns n lines of a lecture: writes, reads, commits on two nodes, faults and BACK.
func lectureLines(n int) (lines []string) {
	for i := 0; len(lines) < n; i++ {
		lines = append(lines,
			fmt.Sprintf("PUT k%d %d", i%50, i), fmt.Sprintf("GET k%d", i%50), "INCR count 1",
			"BEGIN", fmt.Sprint("PUT ann ", i), fmt.Sprint("PUT zoe ", i), "COMMIT",
			fmt.Sprintf("MSET bob %d sue %d", i, i), "SCAN")
		switch i % 10 {
		case 0:
			lines = append(lines, "KILL n2", "RECOVER n2")
		case 5:
			lines = append(lines, "DELETE ann", "BACK")
		}
	}
	return lines[:n]
}

// BenchmarkLongSession measures the live heap after typed lines that have played to their end. With the
// program's GC target, the process takes about twice as much.
func BenchmarkLongSession(b *testing.B) {
	table := []string{
		"CREATE TABLE t (id INT PRIMARY KEY, v INT);", "INSERT INTO t SELECT generate_series(1, 4000), 0;",
	}
	for _, run := range []heavyRun{
		{"mixed", lectureLines(2000)},
		{"table", append(table, slices.Repeat([]string{"PUT k 1"}, 100)...)},
		{"loads", slices.Repeat([]string{"LOAD transfer FOR 5s"}, 6)},
	} {
		b.Run(run.name, func(b *testing.B) {
			var stats runtime.MemStats
			for b.Loop() {
				s := newHarness(b, "", 80, 24).enter(run.lines...)
				runtime.GC()
				runtime.ReadMemStats(&stats)
				runtime.KeepAlive(s)
			}
			b.ReportMetric(float64(stats.HeapAlloc)/1e6, "live-MB")
		})
	}
}

// BenchmarkRunToEnd measures the key g on a script of 10,000 statements.
func BenchmarkRunToEnd(b *testing.B) {
	defer gctuning.Use(gctuning.Dashboard)()
	var script strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&script, "PUT %c%d %d\n", 'a'+i%26, i%500, i)
	}
	var spent time.Duration
	for b.Loop() {
		s := newHarness(b, script.String(), 80, 24)
		start := processTime()
		s.press("g").shows("finished")
		spent = processTime() - start
	}
	b.ReportMetric(milliseconds(spent), "cpu-ms")
}
