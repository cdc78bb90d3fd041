package session

import (
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
)

func TestSessionsAreCreatedOnFirstUse(t *testing.T) {
	s := newOnFake(newFake(), Config{})
	wantResults(t,
		exec(t, s, "alice: BEGIN; PUT x 1\nGET x\nalice:\nCOMMIT\nUSE main; GET x\nbob: SAY hi"),
		"alice T1 BEGIN: ok [new session alice]",
		"alice T1 PUT x 1: ok",
		"main T2 GET x: ok NIL",
		"main USE alice: ok",
		"alice T1 COMMIT: ok committed phases 0",
		"alice USE main: ok",
		"main T3 GET x: ok NIL",
		"bob SAY hi: ok [new session bob]")
	if got := strings.Join(s.Names(), " "); got != "main alice bob" {
		t.Errorf("sessions are %q", got)
	}
	if e := s.Journal()[4]; e.Statement.Session != "alice" || e.At.Line != 4 {
		t.Errorf("the journal has %+v", e)
	}
	wantResults(t, exec(t, s, "USE carol; carla: GTE"),
		"main USE carol: ok [new session carol]",
		"carla : error SYNTAX [new session carla]")
}

func TestCoordinatorFailsOverToNextLiveNode(t *testing.T) {
	store := newFake()
	s := newOnFake(store, Config{})
	wantResults(t, exec(t, s, "BEGIN; USE a ON n3; USE main; a: GET x"),
		"main T1 BEGIN: ok",
		"main T1 USE a ON n3: ok [new session a]",
		"a USE main: ok",
		"a T2 GET x: ok NIL")
	store.live = []string{"n2"}
	wantResults(t, exec(t, s, "a: BEGIN; b: GET x; BEGIN ON n1; USE c ON n1"),
		"a T3 BEGIN: ok [n3 is down: n2 coordinates]",
		"b T4 GET x: ok NIL [new session b] [n1 is down: n2 coordinates]",
		"b BEGIN ON n1: error NODE_DOWN",
		"b USE c ON n1: ok [new session c] [n1 is down: the next live node coordinates meanwhile]")
	if store.calls[0] != "begin snapshot on n1" || store.calls[2] != "begin snapshot on n2" {
		t.Errorf("asked %q", store.calls)
	}
	store.live = nil
	wantResults(t, exec(t, s, "d: GET x; BEGIN; BEGIN ON n9; a: ROLLBACK"),
		"d GET x: error UNAVAILABLE [new session d]",
		"d BEGIN: error UNAVAILABLE",
		"d BEGIN ON n9: error NO_SUCH_NODE",
		"a T3 ROLLBACK: ok rolledback")
}

func TestAutocommitReportsLastAttempt(t *testing.T) {
	info := engine.CommitInfo{CommitTS: 9, Phases: 1,
		Participants: []engine.Participant{{Node: "n1", Vote: "yes"}}}
	s := newOnFake(newFake(plan{attempts: 3, result: engine.Result{Commit: info}}), Config{})
	got := exec(t, s, "PUT x 1; STATUS; GET y")
	wantResults(t, got,
		"main T3 PUT x 1: ok",
		"main STATUS: ok committed @7 rows 1",
		"main T4 GET y: ok NIL")
	if a := got[0].Auto; a.CommitTS != 9 || a.Phases != 1 || len(a.Participants) != 1 {
		t.Errorf("the commit is %+v", a)
	}
	if got[1].Subject != "T3" {
		t.Errorf("STATUS is about %q", got[1].Subject)
	}
}

func TestTransactionErrorAdvice(t *testing.T) {
	const stillOpen = "T1 is still open without this write: retry it, or ROLLBACK."
	for _, c := range []struct {
		script string
		kind   error
		fails  bool
		advice string
	}{
		{"PUT x 1", engine.ErrConflict, false,
			"Every retry failed, and nothing was changed."},
		{"PUT x 1", engine.ErrOutcomeUnknown, false,
			"STATUS T1 reports its outcome."},
		{"PUT x 1", engine.ErrUnavailable, false, ""},
		{"BEGIN; GET x", engine.ErrUnavailable, false, ""},
		{"BEGIN; PUT x 1", engine.ErrUnavailable, false, stillOpen},
		{"BEGIN; PUT x 1", engine.ErrUnavailable, true, "ROLLBACK, then BEGIN again and retry."},
		{"BEGIN; PUT x 1", engine.ErrDeadlock, true,
			"T1 has changed nothing: ROLLBACK, then BEGIN RETRY."},
		{"BEGIN; COMMIT", engine.ErrConflict, false,
			"T1 has changed nothing: BEGIN again and retry."},
		{"BEGIN; COMMIT", engine.ErrUnavailable, false,
			"T1 has changed nothing: BEGIN again and retry."},
		{"BEGIN; COMMIT", engine.ErrOutcomeUnknown, false,
			"STATUS T1 reports its outcome."},
		{"BEGIN; INCR x", engine.ErrNotInteger, false, stillOpen},
	} {
		s := newOnFake(newFake(plan{result: failing(c.kind), fails: c.fails}), Config{})
		got := exec(t, s, c.script)
		err := got[len(got)-1].Error
		message := strings.TrimSpace("it went wrong " + c.advice)
		if err == nil || err.Advice != c.advice || err.Message != message {
			t.Errorf("%s, %v: %+v", c.script, c.kind, err)
		}
	}
}

func TestTransactionStateErrors(t *testing.T) {
	conflict := failing(engine.ErrConflict)
	conflict.Commit.Participants = []engine.Participant{{Node: "n1", Vote: "no"}}
	s := newOnFake(newFake(
		plan{result: failing(engine.ErrNotInteger)},
		plan{result: failing(engine.ErrUnavailable)},
		plan{result: failing(engine.ErrConflict), fails: true},
		plan{result: conflict},
	), Config{})
	wantResults(t, exec(t, s, "COMMIT; ROLLBACK; LOCK x; BEGIN; BEGIN; INCR x; GET x; PUT x 1; "+
		"GET x; BEGIN; NODE; ABORT; STATUS T1"),
		"main COMMIT: error NO_TXN",
		"main ROLLBACK: error NO_TXN",
		"main LOCK x: error NO_TXN",
		"main T1 BEGIN: ok",
		"main T1 BEGIN: error TXN_OPEN",
		"main T1 INCR x: error NOT_INTEGER",
		"main T1 GET x: error UNAVAILABLE",
		"main T1 PUT x 1: error CONFLICT",
		"main T1 GET x: error TXN_ABORTED",
		"main T1 BEGIN: error TXN_ABORTED",
		"main T1 : error SYNTAX",
		"main T1 ROLLBACK: ok rolledback",
		"main STATUS T1: ok committed @7 rows 1")
	wantResults(t, exec(t, s, "BEGIN; COMMIT; COMMIT"),
		"main T2 BEGIN: ok",
		"main T2 COMMIT: error CONFLICT n1=no",
		"main COMMIT: error NO_TXN")
}

func TestLimitErrorBeginsNoTransaction(t *testing.T) {
	s := newOnFake(newFake(), Config{})
	long := strings.Repeat("k", lang.MaxKey+1)
	for _, line := range []string{
		"GET " + long, "GET ''", "PUT x " + strings.Repeat("v", lang.MaxValue+1), "SCAN LIMIT 0",
		"SCAN LIMIT -1", "INCR x 99999999999999999999", "BEGIN AS OF 0",
		"BEGIN AS OF 99999999999999999999",
	} {
		r := exec(t, s, line)[0]
		if r.Error == nil || r.Error.Code != errcode.Limit {
			t.Errorf("%.30s: %s", line, formatResult(r))
		}
	}
	wantResults(t, exec(t, s, "GET x"), "main T1 GET x: ok NIL")
}

func TestBeginOverridesSettings(t *testing.T) {
	store := newFake()
	s := newOnFake(store, Config{})
	s.settings.Isolation = lang.Serializable
	exec(t, s, "BEGIN; ROLLBACK; BEGIN READ COMMITTED ON n2; ROLLBACK")
	if store.calls[0] != "begin serializable on n1" ||
		store.calls[2] != "begin read-committed on n2" {
		t.Errorf("asked %q", store.calls)
	}
}

func TestStanding(t *testing.T) {
	store := newFake(plan{wait: lockedBy(3, "x")})
	s := newOnFake(store, Config{})
	if got := s.Standing(); got != (Standing{Session: "main", Up: 3, All: 3}) {
		t.Errorf("at first %+v", got)
	}
	exec(t, s, "USE a; BEGIN; GET x")
	store.live = []string{"n1", "n3"}
	s.clients.current.Txn.(*fakeTxn).wrote = true
	got := s.Standing()
	if got != (Standing{Session: "a", Txn: "T1", Written: true, Waits: true, Up: 2, All: 3}) {
		t.Errorf("then %+v", got)
	}
	if dead := s.DeadNodes(); len(dead) != 1 || dead[0] != "n2" {
		t.Errorf("dead are %q", dead)
	}
}

func TestQuitAndTiming(t *testing.T) {
	s := newOnFake(newFake(), Config{})
	wantResults(t, exec(t, s, "TIMING ON; QUIT; GET x"), "main TIMING ON: ok", "main QUIT: ok")
	if !s.Quit() || !s.Timing() {
		t.Error("QUIT or TIMING had no effect")
	}
}

func TestSharedResultIsNotReused(t *testing.T) {
	s := newOnFake(newFake(), Config{})
	exec(t, s, "PUT x 1")
	last := s.Clients()[0].Last
	exec(t, s, "PUT x 2; PUT x 3; PUT x 4")
	if last.Statement != "PUT x 1" || s.Clients()[0].Last.Statement != "PUT x 4" {
		t.Errorf("PUT x 1 became %s", last.Statement)
	}
}

// JSON has no NaN, so one such value makes strings of its whole column.
func TestColumnWithNaNHasStrings(t *testing.T) {
	r := exec(t, newOnEngine(t, Config{}), "SELECT 1::float, 2::float UNION ALL SELECT 3::float, 'NaN'::float")[0]
	if r.Error != nil || r.Rows.Columns[0].Kind != result.Decimal || r.Rows.Columns[1].Kind != result.String {
		t.Errorf("got %+v, %v", r.Rows, r.Error)
	}
}
