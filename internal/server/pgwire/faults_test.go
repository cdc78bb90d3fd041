package pgwire

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/explain/verdict"
)

const charge = "UPDATE accounts SET balance = balance - 1 WHERE id = 1"

func TestFaultKinds(t *testing.T) {
	for _, test := range []struct{ kind, atWrite, atCommit, outcome string }{
		{"conflict", "UPDATE 1", "40001", "aborted"},
		{"conflict-statement", "40001", "ROLLBACK", "aborted"},
		{"deadlock", "40P01", "ROLLBACK", "aborted"},
		{"unknown-committed", "UPDATE 1", "40003", "committed"},
		{"unknown-aborted", "UPDATE 1", "40003", "aborted"},
		{"disconnect-committed", "UPDATE 1", "closed", "committed"},
		{"disconnect-aborted", "UPDATE 1", "closed", "aborted"},
	} {
		t.Run(test.kind, func(t *testing.T) {
			s := startServer(t, Config{})
			tester := s.connect()
			tester.script("FAULT " + test.kind + ` => ~armed
				CREATE TABLE t (id int); INSERT INTO t VALUES (1) => INSERT 0 1
				DELETE FROM accounts WHERE id = 0 => DELETE 0`)
			s.connect().script("BEGIN; " + charge + " => " + test.atWrite + "\nCOMMIT => " + test.atCommit)
			tester.script("FAULTS => ~|" + test.kind + "|" + test.outcome + "|" + charge)

			tester.script("FAULT " + test.kind + " ONCE => ~armed")
			c, want := s.connect(), strings.Replace(test.atCommit, "ROLLBACK", test.atWrite, 1)
			if _, err := c.Exec(c.ctx, charge+" AND $1", true); err == nil || stateOf(err) != want {
				t.Errorf("autocommit: got %v, want %s", err, want)
			}
			balance := map[string]string{"aborted": "99", "committed": "97"}[test.outcome]
			tester.script(charge + " RETURNING balance => " + balance)
		})
	}
}

func TestFaultSchedules(t *testing.T) {
	pattern := func(fault string) (hits string) {
		c := startServer(t, Config{}).connect()
		c.script("FAULT " + fault + " => ~armed")
		for range 12 {
			hits += map[string]string{"UPDATE 1": ".", "40001": "x"}[c.run(charge)]
		}
		c.script("FAULT CLEAR; " + charge + " => UPDATE 1\nFAULT conflict 0% => 42601")
		return hits
	}
	if got := pattern("conflict EVERY 3"); got != "..x..x..x..x" {
		t.Errorf("EVERY 3 hit %s", got)
	}
	first, second := pattern("conflict 50%"), pattern("conflict 50%")
	if first != second || !strings.Contains(first, "x") || !strings.Contains(first, ".") {
		t.Errorf("with one seed, 50%% hit %s and then %s", first, second)
	}
}

// TestCrashOutcomes checks that FAULTS and the client's answer agree with the data.
func TestCrashOutcomes(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script("ALTER TABLE accounts SPLIT AT VALUES (2) => ALTER TABLE")
	c.script("CONCLAVE SET vote-timeout 1ms; FAULT crash EVERY 1 => ~armed")
	balance, seen := 100, map[string]bool{}
	for range 20 {
		answer := c.run("UPDATE accounts SET balance = balance - 1")
		c.script("NODES => ~down\nADVANCE 1s => ~ok\nADVANCE 11s => ~ok")
		faults := c.run("FAULTS")
		committed := strings.Contains(faults[strings.LastIndex(faults, "|crash|"):], "|committed|")
		if seen[answer] = true; answer != "40003" && committed != (answer == "UPDATE 2") {
			t.Fatalf("the client saw %s, but FAULTS says %s", answer, faults)
		}
		if committed {
			balance--
		}
		c.script("SELECT DISTINCT balance FROM accounts => " + strconv.Itoa(balance))
	}
	if len(seen) != 3 {
		t.Errorf("want success, 40001 and 40003, got %v", seen)
	}
}

func TestLostUpdateReport(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	a.script("SET application_name = 'Web Shop'; CHECK => ~no anomaly")
	for _, c := range []*client{a, b} {
		c.script("BEGIN; SELECT balance FROM accounts WHERE id = 42 => 100")
	}
	for i, c := range []*client{a, b} {
		if _, err := c.Exec(c.ctx, "UPDATE accounts SET balance = $1 WHERE id = 42", 90-i); err != nil {
			t.Fatal(err)
		}
		c.script("COMMIT => COMMIT")
	}
	a.script(`CHECK => ~lost update
		CHECK READ COMMITTED => ~no anomaly
		CONCLAVE RESET; CHECK => ~no anomaly`)
	report, outcome := s.db.Close()
	failed := outcome == verdict.Fail
	for _, want := range []string{
		"allowed at READ COMMITTED", "read the row with FOR UPDATE",
		"lost update", "row (id)=(42) of accounts", "(web_shop, READ COMMITTED)",
		"SELECT balance FROM accounts WHERE id = 42", "balance = $1 WHERE id = 42  -- $1 = 89",
	} {
		if !failed || !strings.Contains(report, want) {
			t.Errorf("the report (failed: %v) lacks %q:\n%s", failed, want, report)
		}
	}
}

func TestWriteSkewReportNamesTables(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	const begin = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT sum(balance) FROM accounts => 200"
	a.script(begin)
	b.script(begin)
	a.script("UPDATE accounts SET balance = 0 WHERE id = 1; COMMIT => COMMIT")
	b.script(`UPDATE accounts SET balance = 0 WHERE id = 42; COMMIT => COMMIT
		CHECK SERIALIZABLE => ~T3 searched accounts without T4's write to row (id)=(42) of accounts.`)
}

func TestReportShowsKeyValues(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	a.script(`CREATE TABLE t (day date, name text, n int, PRIMARY KEY (name, day)) => CREATE TABLE
		INSERT INTO t VALUES ('2024-02-29', 'a/b c', 0) => INSERT 0 1
		BEGIN; SELECT n FROM t => 0`)
	b.script("UPDATE t SET n = 1 => UPDATE 1")
	a.script("UPDATE t SET n = 1; COMMIT; CHECK => ~row (name, day)=(a/b c, 2024-02-29) of t")
}

func TestPossibleDuplicates(t *testing.T) {
	const (
		readThenWrite = "SELECT balance FROM accounts WHERE id = 1; UPDATE accounts SET balance = "
		idempotent    = "INSERT INTO accounts VALUES (7, 0) ON CONFLICT DO NOTHING"
	)
	for _, test := range []struct {
		fault, first, second string
		warns                bool
	}{
		{"unknown-committed", charge, charge, true},
		{"disconnect-committed", readThenWrite + "90", readThenWrite + "80", true},
		{"unknown-aborted", charge, charge, false},
		{"unknown-committed", idempotent, idempotent, false},
		{"unknown-committed", charge, charge + " + 41", false},
	} {
		s := startServer(t, Config{})
		s.connect().run("FAULT " + test.fault + "; " + test.first)
		s.connect().run(test.second)
		if report, outcome := s.db.Close(); outcome == verdict.Fail ||
			strings.Contains(report, "possible duplicate") != test.warns {
			t.Errorf("%+v:\n%s", test, report)
		}
	}
}

func TestRetryOfAnOrderWithLines(t *testing.T) {
	s := startServer(t, Config{})
	c := s.connect()
	c.run("CREATE TABLE orders (id serial); CREATE TABLE lines (id int, n int)")
	c.run("FAULT unknown-committed")
	for range 2 {
		var id int
		c.run("BEGIN")
		row := c.QueryRow(c.ctx, "INSERT INTO orders DEFAULT VALUES RETURNING id")
		if err := row.Scan(&id); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Exec(c.ctx, "INSERT INTO lines VALUES ($1, $2)", id, 1); err != nil {
			t.Fatal(err)
		}
		c.run("COMMIT")
	}
	if report, _ := s.db.Close(); !strings.Contains(report, "possible duplicate") {
		t.Error(report)
	}
}

func TestInjectedErrorLeavesFailedState(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script(`BEGIN; INSERT INTO accounts VALUES (2, 0); SAVEPOINT test => SAVEPOINT
		FAULT deadlock EVERY 1 MATCHING 'ID = 1 -- ;' => ~armed
		` + charge + ` => UPDATE 1
		` + charge + ` -- ; => 40P01
		SELECT 1 => 25P02
		ROLLBACK TO test; ` + charge + ` -- ; => UPDATE 1
		COMMIT; SELECT sum(balance) FROM accounts => 199
		FAULTS => ~|deadlock|committed|`)
}

func TestMatchingSearchesComments(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script(`FAULT conflict 100% MATCHING 'name: pay'; ` + charge + ` => UPDATE 1
		SELECT 1; /* name: Pay */ ` + charge + " => 40001")
	if _, err := c.Exec(c.ctx, "-- name: Pay\n"+charge+" AND $1", true); stateOf(err) != "40001" {
		t.Errorf("a prepared statement: %v", err)
	}
}

func TestBlockBegunBeforeFaultIsNoRetry(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	a.script("BEGIN => BEGIN")
	b.script("FAULT unknown-committed; " + charge + " => 40003")
	a.script(charge + "; COMMIT => COMMIT")
	if report, _ := s.db.Close(); strings.Contains(report, "possible duplicate") {
		t.Error(report)
	}
}

func TestReportOnGuardedProgram(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	a.script(`CREATE TABLE it (id int PRIMARY KEY, name text UNIQUE, n int) => CREATE TABLE
		INSERT INTO it VALUES (123, 'a', 0) => INSERT 0 1
		BEGIN; SELECT n FROM it WHERE name = 'a' => 0`)
	b.script("UPDATE it SET n = 1, name = 'b' => UPDATE 1")
	a.script("SELECT n" + strings.Repeat(" + 0", 200) + ` FROM it FOR UPDATE => 1
		UPDATE it SET n = 2, name = 'a'; COMMIT; DROP TABLE it => DROP TABLE`)
	report := a.run("CHECK")
	if !strings.Contains(report, "allowed at READ COMMITTED") ||
		!strings.Contains(report, "a row of it") ||
		strings.Contains(report, "with FOR UPDATE") || strings.ContainsAny(report, "/@#") {
		t.Error(report)
	}
}

func TestMissingFeatureNamesUpstream(t *testing.T) {
	c := startServer(t, Config{}).connect()
	for sql, isMissing := range map[string]bool{
		"CREATE TRIGGER t AFTER INSERT ON accounts EXECUTE FUNCTION f()": true, "LISTEN a": true,
		"COPY (DELETE FROM accounts) TO STDOUT": false,
	} {
		_, err := c.Exec(c.ctx, sql)
		if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Code != "0A000" ||
			strings.Contains(e.Hint, "--upstream") != isMissing {
			t.Errorf("%s: %#v", sql, err)
		}
	}
}
