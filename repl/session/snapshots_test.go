package session

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl/lang"
)

func setSnapshotGap(t *testing.T, entries int) {
	before := snapshotGap
	snapshotGap = entries
	t.Cleanup(func() { snapshotGap = before })
}

// statefulLines start work that spans statements, or continue such work.
var statefulLines = []string{
	"AFTER 3ms INCR ann", "AUTO OFF", "RECOVER ALL; HEAL", "RUN", "AUTO ON", "STEP 2; STEP",
	"erin: SAGA s; DO INCR ann UNDO INCR ann -1; DO INCR zoe", "erin: SAGA CANCEL", "KILL alice",
	"WHEN w PREFIX a DO INCR zoe", "fay: INSERT INTO t VALUES (1, 2), (3, 4)",
	"fay: UPDATE t SET v = v + 1", "fay: SELECT * FROM t", "bob: SAVEPOINT s", "bob: ROLLBACK TO s",
	"carol: GET ann FOR SHARE", "LEAD ann ON n2",
}

// Two runs execute the same statements, with frequent BACK and Return. Only one uses snapshots.
func TestSnapshotEqualsFullReplay(t *testing.T) {
	setSnapshotGap(t, 2)
	fromSnapshot := 0
	for seed := range max(1, *seeds/4) {
		p := newGenerator(seed+2000, true)
		fast, slow := newOnEngine(t, Config{}), newOnEngine(t, Config{})
		if seed%2 == 1 {
			fast.ExpectBack()
		}
		var got, want []Result
		both := func(st lang.Statement) {
			slow.snapshots = snapshots{}
			got = append(got, fast.Execute(st, Place{File: "-"})...)
			want = append(want, slow.Execute(st, Place{File: "-"})...)
		}
		both(parse(t, []string{"CLUSTER REPLICAS 3", "SET protocol three-phase", "RESET"}[seed%3])[0])
		both(parse(t, "CREATE TABLE t (id INT PRIMARY KEY, v INT)")[0])
		var marks [][2]Mark
		for range 16 {
			for _, st := range p.statements(1 + p.IntN(16)) {
				both(st)
			}
			for _, st := range parse(t, p.pick(statefulLines...)+"; "+p.pick(statefulLines...)) {
				both(st)
			}
			marks = append(marks, [2]Mark{fast.Mark(), slow.Mark()})
			tape := fast.snapshots.tape
			if m := marks[max(0, len(marks)-1-p.IntN(3))]; p.IntN(4) > 0 {
				both(parse(t, fmt.Sprint("BACK ", 1+p.IntN(8)))[0])
			} else if fast.Return(m[0]) != nil || slow.Return(m[1]) != nil {
				t.Fatal("Return failed")
			}
			if tape != nil && tape == fast.snapshots.tape {
				fromSnapshot++
			}
			if a, b := dumpState(t, fast), dumpState(t, slow); a != b {
				t.Fatalf("seed %d: %s", seed, firstDiff(a, b))
			}
		}
		// compared last, to check that no restore has overwritten a returned result
		for i := range want {
			all := func(r Result) string {
				return fmt.Sprint(formatResult(r), r.Notes, r.Told,
					r.Participants)
			}
			if a, b := all(got[i]), all(want[i]); a != b {
				t.Fatalf("seed %d: got\n%s\nwant\n%s", seed, a, b)
			}
		}
	}
	if fromSnapshot < *seeds {
		t.Errorf("only %d replays started from a snapshot", fromSnapshot)
	}
}

func TestInterruptedRebuildChangesNothing(t *testing.T) {
	setSnapshotGap(t, 2)
	s := newOnEngine(t, Config{})
	exec(t, s, strings.Repeat("INCR a; ", 80)+"BACK; alice: BEGIN; LOCK a; bob: PUT a 1")
	want, log := dumpState(t, s), s.journal.Prefix(60)
	if s.snapshots.latestFor(&log) < 0 {
		t.Fatal("there is no snapshot")
	}
	s.interrupt.cancelled.Store(true)
	if _, err := s.rebuild(log); err == nil {
		t.Fatal("it was not interrupted")
	}
	if got := dumpState(t, s); got != want {
		t.Error(firstDiff(got, want))
	}
}

func TestSourceTakesOneSnapshot(t *testing.T) {
	setSnapshotGap(t, 2)
	s := withFiles(Prompt, map[string]string{"a.kv": strings.Repeat("SOURCE b.kv\n", 50), "b.kv": "INCR a"})
	s.ExpectBack()
	exec(t, s, "SOURCE a.kv")
	if n := len(s.snapshots.taken); n != 1 {
		t.Fatalf("%d snapshots, want 1", n)
	}
	tape := s.snapshots.tape
	exec(t, s, "BACK")
	if s.snapshots.tape != tape {
		t.Error("the whole journal was replayed")
	}
}

func TestExpectBackTakesSnapshots(t *testing.T) {
	setSnapshotGap(t, 2)
	s := newOnEngine(t, Config{})
	s.ExpectBack()
	exec(t, s, strings.Repeat("INCR a; ", 100)+"NODES")
	want, tape := dumpState(t, s), s.snapshots.tape
	exec(t, s, "INCR a; BACK; NODES")
	if tape == nil || s.snapshots.tape != tape {
		t.Error("the whole journal was replayed")
	}
	if got := dumpState(t, s); got != want {
		t.Error(firstDiff(got, want))
	}
}

// Each case may leave a snapshot that its last BACK must not use as it is.
func TestBackPassesOverUnusableSnapshots(t *testing.T) {
	setSnapshotGap(t, 2)
	writes := strings.Repeat("INCR a; ", 10)
	for rule, script := range map[string]string{
		"a replay has skipped an inspection": "b: NODES\n" + writes + "b: GET a\nPUT z 1; BACK; BACK",
		"a session's last result is a BACK":  "b: GET a; GET b; BACK\n" + writes + "BACK",
		"the journal has been replaced":      writes + "SET journal off; SET journal on; CLUSTER NODES 2; " + writes + "BACK",
		"an undone error halts the script":   writes + "b: COMMIT\nINCR a; BACK 2",
	} {
		fast, slow := newOnEngine(t, Config{Policy: Stop}), newOnEngine(t, Config{Policy: Stop})
		fast.ExpectBack()
		for _, st := range parse(t, script) {
			slow.snapshots = snapshots{}
			fast.Execute(st, Place{File: "-"})
			slow.Execute(st, Place{File: "-"})
		}
		if diff := firstDiff(dumpState(t, fast), dumpState(t, slow)); diff != "" {
			t.Errorf("%s: %s", rule, diff)
		}
	}
}

func TestSnapshotsAreDenserTowardsTheEnd(t *testing.T) {
	setSnapshotGap(t, 2)
	s := newAfter(t, strings.Repeat("INCR a; ", 71)+"BACK")
	var entries []int
	for _, snap := range s.snapshots.taken {
		entries = append(entries, snap.entries)
	}
	if got, want := fmt.Sprint(entries), fmt.Sprint([]int{70 - 2*gapFactor, 70 - 2}); got != want {
		t.Errorf("the snapshots follow the entries %s, want %s", got, want)
	}
	for length, want := range map[int]int{37: -1, 38: 0, 67: 0, 68: 1} {
		if log := s.journal.Prefix(length); s.snapshots.latestFor(&log) != want {
			t.Errorf("a replay of %d entries does not start from snapshot %d", length, want)
		}
	}
	if !s.snapshots.isDue(69, &s.journal, costlyEvents) || s.snapshots.isDue(60, &s.journal, costlyEvents) {
		t.Error("a costly statement must be followed by a snapshot near the end, and only there")
	}
}

// BenchmarkBack measures a statement and its BACK. The first BACK is reported separately.
func BenchmarkBack(b *testing.B) {
	for _, size := range [][2]int{{10_000, 100}, {100_000, 100}, {100_000, 100_000}} {
		b.Run(fmt.Sprintf("statements=%d/keys=%d", size[0], size[1]), func(b *testing.B) {
			s, _ := New(Config{})
			s.ExpectBack()
			run := func(line string) {
				stmts, _ := lang.ParseLine(line, 1)
				s.Execute(stmts[0], Place{File: "-"})
			}
			for i := range size[0] {
				run(fmt.Sprintf("PUT k%d 1", i%size[1]))
			}
			b.ResetTimer()
			run("BACK")
			first := b.Elapsed()
			for b.Loop() {
				run("PUT a 1")
				run("BACK")
			}
			b.ReportMetric(float64(first.Milliseconds()), "ms/first")
		})
	}
}

func TestBlockedChainResumesAfterBack(t *testing.T) {
	s := newOnEngine(t, Config{})
	exec(t, s, "CREATE TABLE t (id INT PRIMARY KEY); AUTO OFF; fay: INSERT INTO t VALUES (1)")
	exec(t, s, "STEP; BACK; RUN")
	if last := s.clients.find("fay").last; last.Status != OK {
		t.Error(formatResult(*last))
	}
}

func TestSnapshotsAfterEventsAreBounded(t *testing.T) {
	const insert = "BEGIN; INSERT INTO t SELECT generate_series(1, 4000); ROLLBACK"
	s := newAfter(t, "CREATE TABLE t (id INT PRIMARY KEY)")
	s.ExpectBack()
	if exec(t, s, strings.Repeat(insert+"; ", 4)); len(s.snapshots.taken) > 0 {
		t.Error("the plain prompt has taken a snapshot")
	}
	mostTaken := 0
	for range 3 * maxSnapshots {
		exec(t, s, insert)
		s.Mark()
		mostTaken = max(mostTaken, len(s.snapshots.taken))
	}
	if mostTaken != maxSnapshots {
		t.Errorf("the tape had up to %d snapshots, want %d", mostTaken, maxSnapshots)
	}
}

func TestSnapshotsOfReplaysAreBounded(t *testing.T) {
	const insert = "INSERT INTO t SELECT generate_series(1, 4000), 1 ON CONFLICT (id) DO UPDATE SET n = t.n + 1; "
	s := newAfter(t, "CREATE TABLE t (id INT PRIMARY KEY, n INT); "+strings.Repeat(insert, 10)+"BACK")
	var distances []int
	for _, snap := range s.snapshots.taken {
		distances = append(distances, s.journal.Len()-snap.entries)
	}
	if got, want := fmt.Sprint(distances), "[8 4 2 1 0]"; got != want {
		t.Errorf("the snapshots are %s entries before the end, want %s", got, want)
	}
	for range maxSnapshots {
		exec(t, s, insert+"PUT a 1; BACK")
	}
	if len(s.snapshots.taken) != maxSnapshots {
		t.Errorf("the tape has %d snapshots, want %d", len(s.snapshots.taken), maxSnapshots)
	}
}
