package session

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
)

// bounded holds the settings under which memory use is constant.
const bounded = "SET gc on; SET journal off; SET history 500; SET trace 1000"

// writeMany writes n values to a few keys, from two sessions.
func writeMany(t testing.TB, s *Sessions, from, n int) {
	for i := from; i < from+n; i++ {
		st := lang.Statement{Pos: lang.Pos{Line: i + 1, Col: 1}, Session: []string{"", "you"}[i/3%2]}
		st.Node = lang.Put{Key: fmt.Sprintf("%c%d", 'a'+i%26, i%100), Value: strconv.Itoa(i)}
		s.Stream(st, Place{File: "-"}, func(r *Result) {
			if r.Error != nil {
				t.Fatal(r.Error)
			}
		})
	}
}

// stats returns the values of STATS by name.
func stats(t testing.TB, s *Sessions) map[string]int {
	t.Helper()
	reported := map[string]int{}
	for _, row := range s.Look(lang.Stats{}).Rows.Rows {
		n, err := strconv.Atoi(row[1].S)
		if err != nil {
			t.Fatal(err)
		}
		reported[row[0].S] = n
	}
	return reported
}

// heap returns the live heap after a checkpoint and a garbage collection.
func heap(t testing.TB, s *Sessions) int {
	s.Execute(parse(t, "CHECKPOINT")[0], Place{File: "-"})
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// With limits, neither the STATS figures nor the heap may grow. Without them, the heap must grow by
// about what STATS reports.
func TestLimitsKeepMemoryConstant(t *testing.T) {
	testsize.NeedFull(t) // it writes 200,000 values
	const few, many = 30_000, 70_000
	grown := func(first string) (heapBytes, reported int, last map[string]int) {
		s := newOnEngine(t, Config{Trace: 1000})
		for _, st := range parse(t, first) {
			s.Execute(st, Place{File: "-"})
		}
		writeMany(t, s, 0, few)
		before, statsBefore := heap(t, s), stats(t, s)
		writeMany(t, s, few, many)
		after, statsAfter := heap(t, s), stats(t, s)
		for name, n := range statsAfter {
			if strings.HasSuffix(name, "-bytes") && name != "disk-bytes" {
				reported += n - statsBefore[name]
			}
		}
		return after - before, reported, statsAfter
	}
	flat, reported, last := grown(bounded)
	if reported > 64<<10 {
		t.Errorf("%d statements took %d bytes according to STATS", many, reported)
	}
	for name, most := range map[string]int{
		"history-transactions": 700, "history-records": 700, "outcomes": 700, "trace-events": 1000,
		"journal-statements": 0,
	} {
		if n := last[name]; n > most || n < most/2 {
			t.Errorf("%s is %d, of %d", name, n, most)
		}
	}
	steep, reported, last := grown("SET gc on")
	if each := reported / many; each < 80 || each > 200 || last["journal-statements"] < many {
		t.Errorf("a statement takes %d bytes according to STATS", each)
	}
	if flat > steep/3 { // the simulated disks still grow until their next checkpoint
		t.Errorf("the heap grew by %d bytes with bounds, by %d without", flat, steep)
	}
	if steep < reported*9/10 || steep > reported*2 {
		t.Errorf("the heap grew by %d bytes, STATS reports %d", steep, reported)
	}
}

// CHECK must name the first transaction of a truncated history.
func TestCheckNotesPartialHistory(t *testing.T) {
	s := newOnEngine(t, Config{})
	s.Execute(parse(t, "SET history 100")[0], Place{File: "-"})
	writeMany(t, s, 0, 1000)
	r := s.Execute(parse(t, "CHECK")[0], Place{File: "-"})[0]
	first := s.Cluster().History().Txns[0].ID
	want := fmt.Sprintf("no verdict: transactions before T%d were not checked: no earlier history was kept.", first)
	if r.Error == nil || r.Error.Code != errcode.NotChecked || r.Error.Message != want || first < 800 {
		t.Errorf("%v %v, want %q", r.Error, r.Warnings, want)
	}
	want = fmt.Sprintf("from T%d on: no earlier history was kept", first)
	s.config.WriteFile = func(string, []byte) error { return nil }
	r = s.Execute(parse(t, "SAVE HISTORY h.jsonl")[0], Place{File: "-"})[0]
	if r.Error != nil || len(r.Notes) != 1 || r.Notes[0] != want {
		t.Errorf("%v %q, want %q", r.Error, r.Notes, want)
	}
	r = s.Execute(parse(t, "INVARIANT some SUM KEYS a0 = 3")[0], Place{File: "-"})[0]
	if r.Error == nil || r.Error.Code != errcode.Limit {
		t.Errorf("%+v", r)
	}
}

// TRACE must add a note if, and only if, more events were requested than are kept.
func TestTraceNotesDroppedEvents(t *testing.T) {
	s := newOnEngine(t, Config{})
	writeMany(t, s, 0, 300)
	say := func(text string) []string {
		return s.Execute(parse(t, text)[0],
			Place{File: "-"})[0].Notes
	}
	if notes := say("TRACE"); len(notes) > 0 {
		t.Errorf("unexpected notes on a complete trace: %q", notes)
	}
	s.Execute(parse(t, "SET trace 1000")[0], Place{File: "-"})
	gone := s.Cluster().TraceTotal() - 1000
	want := fmt.Sprintf("the trace keeps 1000 events (SET trace): %d earlier ones were dropped", gone)
	for _, text := range []string{"TRACE", "TRACE 1001"} {
		if notes := say(text); len(notes) != 1 || notes[0] != want {
			t.Errorf("%s: got %q, want %q", text, notes, want)
		}
	}
	if notes := say("TRACE 1000"); len(notes) > 0 {
		t.Errorf("unexpected notes within the limit: %q", notes)
	}
}

// TestOwners compares the run-length encoding with a map.
func TestOwners(t *testing.T) {
	var o owners
	names := map[uint64]string{}
	for i := range uint64(1000) {
		txn, name := i*7919%1009, string(rune('a'+i*i/50%3))
		if names[txn] == "" {
			names[txn] = name
		}
		o.add(txn, name)
	}
	for txn := range uint64(1100) {
		if o.of(txn) != names[txn] {
			t.Fatalf("T%d was begun by %q, want %q", txn, names[txn], o.of(txn))
		}
	}
	o = nil
	for txn := range uint64(1000) {
		o.add(txn, "main")
	}
	if len(o) != 1 {
		t.Errorf("%d runs for one session, want 1", len(o))
	}
}

// BenchmarkSessionMemory measures the heap after n statements, with and without limits.
func BenchmarkSessionMemory(b *testing.B) {
	for _, c := range []struct{ name, first string }{{"usual", "SET gc on"}, {"bounded", bounded}} {
		for _, n := range []int{100_000, 300_000, 1_000_000} {
			b.Run(fmt.Sprintf("%s/statements=%d", c.name, n), func(b *testing.B) {
				for b.Loop() {
					s, err := New(Config{})
					if err != nil {
						b.Fatal(err)
					}
					for _, st := range parse(b, c.first) {
						s.Execute(st, Place{File: "-"})
					}
					writeMany(b, s, 0, n)
					b.ReportMetric(float64(heap(b, s))/(1<<20), "heap-MB")
					runtime.KeepAlive(s)
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*n), "ns/statement")
			})
		}
	}
}

// An entry must take little more than its text.
func TestJournalEntrySize(t *testing.T) {
	s := newOnEngine(t, Config{})
	for i := range 10_000 {
		st := lang.Statement{Pos: lang.Pos{Line: i + 1, Col: 1}}
		st.Node = lang.Put{Key: fmt.Sprintf("key%07d", i), Value: "value"}
		s.Stream(st, Place{File: "-"}, func(*Result) {})
	}
	if each := s.journal.Size() / s.journal.Len(); each > len("PUT key0000000 value")+6 {
		t.Errorf("a statement of 20 bytes takes %d in the journal", each)
	}
}

func TestLongLoadDropsVersionsOnlyWhileItRuns(t *testing.T) {
	for setting, wantVersions := range map[string]int{"history on": 1, "history 100": 1, "history 99999": 2} {
		s := newAfter(t, "SET "+setting)
		l := startLoad(s, &callState{entry: -1}, parse(t, "LOAD read CLIENTS 1 KEYS 2 FOR 1ms")[0].Node.(lang.Load))
		l.To(l.For)
		l.Begun = loadHistoryLimit + 1
		l.limitMemory()
		mustPass(t, s, fmt.Sprint("PUT a 1; PUT a 2; VERSIONS a => ROWS ", wantVersions))
		l.end()
		mustPass(t, s, "PUT b 1; PUT b 2; VERSIONS b => ROWS 2")
	}
}
