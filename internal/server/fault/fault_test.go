package fault

import (
	"strings"
	"testing"
	"time"

	"conclave/sql/types"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"Conflict": "conflict ONCE",
		"conflict-statement every 3 -- a comment":  "conflict-statement EVERY 3",
		"deadlock .5 % matching 'It''s  -- /* ;'":  "deadlock 0.5% MATCHING 'It''s  -- /* ;'",
		"crash /* why */ MATCHING'once'":           "crash ONCE MATCHING 'once'",
		"conflict MATCHING":                        "error",
		"conflict MATCHING ''":                     "error",
		"conflict MATCHING 'a":                     "error",
		"conflict MATCHING payments":               "error",
		"conflict MATCHING 'a' ONCE":               "error",
		"conflict 'a'":                             "error",
		"conflict EVERY 0":                         "error",
		"conflict - statement MATCHING 'payments'": "error",
	} {
		f, err := Parse(text)
		if got := f.String(); (err != nil) != (want == "error") || err == nil && got != want {
			t.Errorf("%s: got %s and %v, want %s", text, got, err, want)
		}
	}
}

// harness runs transactions through an injector whose clock it controls.
type harness struct {
	*Injector
	now    time.Time
	lastID uint64
}

func newHarness(t *testing.T, text string) *harness {
	f, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	h := &harness{Injector: NewInjector(Config{Faults: []Fault{f}}), now: time.Unix(1, 0)}
	h.duplicates.now = func() time.Time { return h.now }
	return h
}

func (h *harness) begin() *Txn {
	h.lastID++
	return h.Begin(h.lastID, "app", "")
}

// finish runs statements, separated by semicolons, and commits unless the last is ROLLBACK. It
// returns the fault that has hit, and for a write its number.
func finish(t *Txn, script string, args ...types.Value) (kind Kind, at int) {
	effects := map[string]Effect{
		"INSERT": Insert, "UPDATE": Write, "DELETE": Write, "TRUNCATE": DDL, "CALL": Call,
	}
	for i, text := range strings.Split(script, "; ") {
		word, _, _ := strings.Cut(text, " ")
		kind = t.Record(Statement{Text: text, Args: args, Effect: effects[word], Rows: 1})
		if kind != None || word == "ROLLBACK" {
			t.End(Aborted)
			return kind, i + 1
		}
	}
	kind = t.AtCommit(false)
	if kind == None || kind.Commits() {
		t.End(Committed)
	} else {
		t.End(Aborted)
	}
	return kind, 0
}

func (h *harness) run(script string, args ...types.Value) (Kind, int) {
	return finish(h.begin(), script, args...)
}

func TestMatching(t *testing.T) {
	h, hits := newHarness(t, "conflict EVERY 2 MATCHING 'Into Pay'"), ""
	for range 4 {
		for _, script := range []string{"INSERT INTO users", "UPDATE a; insert into PAYMENTS"} {
			kind, _ := h.run(script)
			hits += map[Kind]string{None: ".", Conflict: "x"}[kind]
		}
	}
	if hits != "...x...x" {
		t.Errorf("EVERY 2 hit %s", hits)
	}
	h = newHarness(t, "deadlock 100% MATCHING 'ÜBER'")
	for script, want := range map[string]int{
		"UPDATE a; UPDATE über; UPDATE b": 2, "SELECT über; SELECT b; UPDATE c": 3, "UPDATE a": 0,
		"UPDATE a; CALL über()": 2, "CALL über()": 0,
	} {
		if _, at := h.run(script); at != want {
			t.Errorf("%s: hit at statement %d, want %d", script, at, want)
		}
	}
}

func TestSuspend(t *testing.T) {
	h := newHarness(t, "conflict")
	h.Suspend()
	before, _ := h.run("UPDATE a")
	h.Resume()
	after, _ := h.run("UPDATE a")
	want := Report{Totals: "0 commits, 1 abort, 1 fault\n"}
	if r := h.Report(); before != None || after != Conflict || r != want {
		t.Errorf("got %q, %q and %+v", before, after, r)
	}
}

func TestUnfiredFaults(t *testing.T) {
	for _, test := range []struct{ fault, script, want string }{
		{"conflict", "INSERT INTO t; ROLLBACK", "1 transaction changed rows and then rolled back:\n" +
			"    T1: INSERT INTO t\n"},
		{"conflict", "CALL p(); ROLLBACK", "called functions and then rolled back"},
		{"conflict EVERY 2", "UPDATE t", "only 1 transaction"},
		{"conflict MATCHING 'x'", "UPDATE t; ROLLBACK", "No statement contained"},
		{"conflict MATCHING 'x'", "SELECT x", "No transaction with such"},
		{"conflict", "TRUNCATE t; INSERT INTO t", "DDL"},
		{"deadlock", "SELECT 1; ROLLBACK", "No transaction changed rows"},
		{"deadlock", "UPDATE t; ROLLBACK", ""},
	} {
		h := newHarness(t, test.fault)
		h.run(test.script)
		got := h.Report().Warnings
		if !strings.Contains(got, test.want) ||
			strings.Contains(got, "never fired") != (test.want != "") {
			t.Errorf("%+v:\n%s", test, got)
		}
	}
}

func TestDuplicates(t *testing.T) {
	const (
		first = `INSERT INTO t VALUES (5, '2026-01-02 03:04:05.678+00', ` +
			`'{"id": "0b7e7dee-87b0-4c1e-9d0a-6f1f0a3c5e11"}', $1) /* trace 1 */`
		retry = `INSERT INTO t VALUES (5, '2026-01-02T03:04:06Z', ` +
			`'{"id": "F47AC10B-58CC-4372-A567-0E02B2C3D479"}', $1) /* trace 2 */`
	)
	at := func(n int64) types.Value { return types.Value{Type: types.TimestampTZ, N: n} }
	wait := func(d time.Duration) func(*harness) { return func(h *harness) { h.now = h.now.Add(d) } }
	run := func(script string) func(*harness) { return func(h *harness) { h.run(script) } }
	nothing := wait(0)
	for name, test := range map[string]struct {
		between      func(*harness)
		second       string
		beginsBefore bool
		warns        bool
	}{
		"new timestamps and UUIDs": {nothing, retry, false, true},
		"another amount":           {nothing, strings.Replace(retry, "5,", "6,", 1), false, false},
		"began before the fault":   {nothing, retry, true, false},
		"after a pause":            {wait(retryWindow), retry, false, true},
		"much later":               {wait(retryWindow + 1), retry, false, false},
		"after TRUNCATE":           {run("TRUNCATE t"), retry, false, false},
		"after a procedure":        {run("CALL truncate_all()"), retry, false, false},
		"after DELETE":             {run("DELETE FROM t"), retry, false, false},
		"after other work":         {run("DELETE FROM u WHERE a"), retry, false, true},
	} {
		h := newHarness(t, "unknown-committed")
		second := h.begin()
		h.run(first, at(1))
		test.between(h)
		if !test.beginsBefore {
			second = h.begin()
		}
		finish(second, test.second, at(2))
		if got := h.Report().Warnings; strings.Contains(got, "possible duplicate") != test.warns {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

// A ONCE fault that hits is removed from the armed ones, which must not be the configured ones.
func TestEachResetArmsAgain(t *testing.T) {
	h := newHarness(t, "conflict")
	for round := range 4 {
		first, _ := finish(h.begin(), "INSERT a")
		second, _ := finish(h.begin(), "INSERT a")
		if first != Conflict || second != None {
			t.Fatalf("after %d resets: got %v and %v", round, first, second)
		}
		h.Reset()
	}
}
