package session

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"conclave/repl/lang"
	"conclave/repl/load"
)

// Interrupt ends a long computation, and rolls its transaction back. The environment's Poll stands
// in for the Ctrl-C that arrives in the middle of it.
func TestInterruptEndsAComputation(t *testing.T) {
	for _, query := range []string{
		"SELECT count(*) FROM generate_series(1, 1000000)",
		"INSERT INTO t SELECT a.n FROM t a, t b, t c",
		"SELECT sum(length(repeat('x', 100000 + n))) FROM t",
		"SELECT 1 FROM t a WHERE a.n > (SELECT count(*) FROM t b, t c WHERE b.n + c.n > a.n)",
	} {
		s := newAfter(t, "CREATE TABLE t (n INT); INSERT INTO t SELECT generate_series(1, 100)")
		exec(t, s, "BEGIN; DELETE FROM t WHERE n = 1")
		polls := 0
		s.clients.current.conn.Env.Poll = func() error {
			polls++
			s.Interrupt()
			return nil
		}
		r := exec(t, s, query)[0]
		if r.Error == nil || !strings.HasPrefix(r.Error.Message, "interrupted") || polls != 1 {
			t.Errorf("%s: got %v after %d polls", query, r.Error, polls)
		}
		exec(t, s, "COMMIT")
		if r := exec(t, s, "SELECT count(*) FROM t")[0]; r.Selected(1) != "100" {
			t.Errorf("%s: %q rows remain", query, r.Selected(1))
		}
	}
}

// A replay stops a computation where the user did: neither at its end, nor at the next event.
func TestReplayOfAnInterruptedComputation(t *testing.T) {
	// The query polls four times, and the third poll sees the interrupt.
	const count = "SELECT count(random()) FROM generate_series(1, 130) a, generate_series(1, 130) b"
	for _, begin := range []string{
		"", "BEGIN; PUT bob 1", "SET dialect postgres; BEGIN; PUT bob 1", "BEGIN; LOCK zoe; alice: PUT zoe 2",
	} {
		for _, statement := range []string{
			count, count + ", t", "INSERT INTO t " + count, "INSERT INTO t SELECT generate_series(1, 500)",
		} {
			s := newOnEngine(t, Config{})
			exec(t, s, "CREATE TABLE t (n INT PRIMARY KEY); INSERT INTO t "+count+";\n"+begin)
			env, polls := &s.clients.current.conn.Env, 0
			env.Poll = func() error {
				if polls++; polls == 2 {
					s.Interrupt()
				}
				return nil
			}
			if r := exec(t, s, statement)[0]; r.Error == nil || !strings.Contains(r.Error.Message, "interrupted") {
				t.Fatalf("%s; %s: got %s", begin, statement, formatResult(r))
			}
			env.Poll = nil
			for _, next := range []string{"NODES", "COMMIT; " + count + "; NODES"} {
				exec(t, s, next)
				want, random := dumpState(t, s), s.catalog.Random
				exec(t, s, "PUT ann 1; BACK; NODES")
				if got := dumpState(t, s); got != want {
					t.Errorf("%s; %s: %s", begin, statement, firstDiff(got, want))
				} else if s.catalog.Random != random {
					t.Errorf("%s; %s: the replay has computed other rows", begin, statement)
				}
			}
		}
	}
}

// BACK and SAVE run earlier statements again. An interrupt stops them within one, and leaves the
// journal as it is.
func TestInterruptReachesAReplay(t *testing.T) {
	const duration = 50 * time.Minute
	for _, statement := range []string{"BACK", "SAVE f.kv"} {
		s := newOnEngine(t, Config{WriteFile: func(string, []byte) error { return nil }})
		s.watcher = func(*load.Report) []lang.After { s.Interrupt(); return nil }
		exec(t, s, "LOAD transfer FOR 1h; PUT bob 1")
		s.journal.Extra(0).Load.InterruptedAt = duration // as if the user had waited
		replayed := make(chan Store)
		go func() {
			for ; ; runtime.Gosched() {
				if i := s.interrupt.replay.Load(); i != nil && i.loadStore().Now() > 0 {
					s.Interrupt()
					replayed <- i.loadStore()
					return
				}
			}
		}()
		if r := exec(t, s, statement)[0]; r.Error == nil || !strings.Contains(r.Error.Message, "interrupted") {
			t.Fatalf("got %s", formatResult(r))
		}
		reached := time.Duration((<-replayed).Now())
		if recorded := s.journal.Extra(0).Load.InterruptedAt; reached >= duration || recorded != duration {
			t.Errorf("%s has run to %v, and the journal has %v", statement, reached, recorded)
		}
	}
}

// An interrupted CHECK gives no verdict, and does not affect the next one.
func TestInterruptedCheck(t *testing.T) {
	s := newOnEngine(t, Config{WriteFile: func(string, []byte) error { return nil }})
	exec(t, s, "a: BEGIN; GET x; PUT y 1; b: BEGIN; GET y; PUT x 1; COMMIT; a: COMMIT")
	statements := parse(t, "CHECK SERIALIZABLE; SAVE HISTORY h.json")
	for _, st := range statements {
		s.interrupt.setRunning(true)
		s.Interrupt()
		if r := s.Look(st.Node); r.Error == nil || !strings.Contains(r.Error.Message, "interrupted") {
			t.Errorf("got %s", formatResult(r))
		}
		s.interrupt.setRunning(false)
		if r := s.Look(statements[0].Node); len(r.Anomalies) != 1 {
			t.Errorf("afterwards, got %s", formatResult(r))
		}
	}
	s.cluster.Tooling().CancelHistoryWhen(func() bool { return true })
	if s.cluster.History() != nil {
		t.Error("the whole history was read")
	}
}

// The script cannot draw the SERIAL values that an interrupted INSERT drew, so SAVE warns.
func TestSaveWarnsOfAnInterruptedStatement(t *testing.T) {
	s := newOnEngine(t, Config{WriteFile: func(string, []byte) error { return nil }})
	exec(t, s, "CREATE TABLE t (id SERIAL PRIMARY KEY, n INT);")
	if notes := exec(t, s, "SAVE f.kv")[0].Notes; notes != nil {
		t.Errorf("without an interrupt, the notes are %q", notes)
	}
	env := &s.clients.current.conn.Env
	env.Poll = func() error { s.Interrupt(); return nil }
	exec(t, s, "INSERT INTO t (n) SELECT generate_series(1, 5000);")
	env.Poll = nil
	notes := exec(t, s, "SAVE f.kv")[0].Notes
	if len(notes) != 1 || !strings.Contains(notes[0], "only approximates the interrupted INSERT") {
		t.Errorf("the notes are %q", notes)
	}
}
