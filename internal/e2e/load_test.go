package e2e

import (
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// runLine runs a line that must not fail.
func runLine(t testing.TB, line string) *session.Sessions {
	t.Helper()
	s, err := session.New(session.Config{Policy: session.Stop})
	stmts, errs := lang.ParseLine(line, 1)
	if err != nil || errs != nil {
		t.Fatal(err, errs)
	}
	for _, st := range stmts {
		s.Execute(st, session.Place{File: "-"})
	}
	if s.End(); len(s.Failures()) > 0 {
		t.Errorf("%s: %v", line, s.Failures())
	}
	return s
}

func TestLoadStatement(t *testing.T) {
	for _, line := range []string{
		"PUT ann 1; BEGIN; PUT bob 2; LOAD orders FOR 100ms => ROWS 20; COMMIT; SCAN an b => ann=1",
		"PUT a/load/0 7; LOAD read FOR 50ms; GET a/load/0 => 7; GET j/load/1 => 1000",
		"PUT a/load/0 x; LOAD update KEYS 1 FOR 50ms; GET a/load/0 => x",
		"LOAD read FOR 1ms; INVARIANT m SUM = 100000; LOAD hot FOR 1s; " +
			"LOAD update FOR 50ms => ERROR INVARIANT",
		"BREAK votes.in; LOAD hot; LOAD hot => ERROR BUSY; BREAK CLEAR; RUN; TXNS => ROWS 0",
		"LOAD hot TO chart.png => ERROR IO; LOAD hot FOR 0s => ERROR LIMIT; SCAN => EMPTY",
		"CLUSTER 30; LOAD read FOR 10ms; NODES => ROWS 30; SCAN => ROWS 100",
		"SET protocol none; SET latency 1ms; LOAD hot FOR 1s; CHECK => CHECK ANOMALY atomicity",
	} {
		runLine(t, line)
	}
}

func TestLongLoadBoundsHistory(t *testing.T) {
	testsize.NeedFull(t)
	c := runLine(t, "LOAD mix CLIENTS 50 FOR 24s; CHECK").Cluster()
	txns, _, partial := c.HistorySpan()
	if versions := len(c.VersionViews("")); !partial || txns > 51_000 || versions > 2000 {
		t.Errorf("%d transactions and %d versions are kept", txns, versions)
	}
}

func BenchmarkAMinute(b *testing.B) {
	for b.Loop() {
		runLine(b, "LOAD transfer CLIENTS 64 KEYS 10000 FOR 1m")
	}
}
