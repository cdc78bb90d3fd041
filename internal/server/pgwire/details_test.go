package pgwire

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	wire "github.com/jackc/pgx/v5/pgproto3"

	"conclave/explain/verdict"
	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
	"conclave/sql/memory"
	"conclave/util/testutil/testsize"
)

func newLanguage() database.Language { return console.New(session.Config{}) }

// failure returns the fields of the error of a query.
func (c *client) failure(sql string) string {
	c.t.Helper()
	_, err := c.PgConn().Exec(c.ctx, sql).ReadAll()
	e := pgErrorOf(c.t.(*testing.T), err)
	return strings.Join([]string{e.Code, e.Message, e.Detail, e.Hint}, "|")
}

func TestSettingsOfAConnection(t *testing.T) {
	runScripts(t, map[string]string{
		"modes as settings": `
			BEGIN; SET transaction_read_only = on; DELETE FROM accounts => 25006
			ROLLBACK; BEGIN; SELECT 1; SET transaction_isolation = serializable => 25001
			ROLLBACK; BEGIN ISOLATION LEVEL READ UNCOMMITTED => BEGIN
			SELECT current_setting('transaction_isolation') => read uncommitted
			ROLLBACK; BEGIN PRIORITY HIGH; SELECT 1; SET TRANSACTION READ ONLY => SET
			SET TRANSACTION PRIORITY LOW => 25001`,
		"order": `
			SHOW ALL => ~,DateStyle|ISO, MDY,deadlock_`,
		"rollback": `
			CREATE SCHEMA app; BEGIN; SET search_path = app; ROLLBACK => ROLLBACK
			SELECT count(*) FROM accounts => 2
			SET IntervalStyle = iso_8601; SELECT interval '1 day' => P1D
			RESET ALL; SELECT interval '1 day' => 1 day`,
		"savepoints": `
			BEGIN; SAVEPOINT a; SAVEPOINT b; ROLLBACK TO a; RELEASE b => 3B001`,
		"commands": `
			FAULTS x => 42601
			HELP FAULT => ~FAULT CLEAR
			GET k; SELECT 'a;b' => a;b`,
	})
	s := startServer(t, Config{})
	wantParts(t, replay(New(s.db, Config{}), startupMessage("user", "bob", "lock_timeout", "5s"),
		&wire.Query{String: "SET lock_timeout = 0; RESET lock_timeout; SHOW lock_timeout"}), "D[5s]")

	c := s.connect()
	c.wantReplies("WARNING[01000] T[a:16:0] D[f] C[SELECT 1] Z[I]", "SELECT pg_advisory_unlock(1) a")
	c.wantReplies("C[SET] S[IntervalStyle=iso_8601] Z[I]", "SET IntervalStyle = iso_8601")
	c.wantReplies("1 2 D["+strings.Repeat("\x00", 11)+"\x01\x00\x00\x00\x00] C[SELECT 1] Z[I]",
		parseUnnamed("SELECT interval '1 day'"), &wire.Bind{ResultFormatCodes: []int16{1}}, runUnnamed,
		syncMessage)
	c.wantReplies("H d[\"a\"\"\"\n] c C[COPY 1] Z[I]", `COPY (SELECT 'a"') TO STDOUT (FORMAT csv)`)
	c.wantReplies("H d[a\n] d[1\n] c C[COPY 1] Z[I]", `COPY (SELECT 1 a) TO STDOUT (FORMAT csv, HEADER)`)
	c.wantReplies("ERROR[22023] Z[I]", "COPY accounts TO STDOUT (DELIMITER '')")

	// A custom parameter stays known after a rollback, so the names have a limit of their own.
	var query strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&query, "BEGIN; SET my.s%d = 1; ROLLBACK;", i)
	}
	c.script(query.String() + "SET my.s0 = 2; SET lock_timeout = 1 => SET\nSET my.t = 1 => 54000")
}

func TestTextOfPreparedStatementsIsLimited(t *testing.T) {
	testsize.NeedFull(t)
	c := startServer(t, Config{}).connect()
	large := func(name string) any {
		return &wire.Parse{Name: name + strings.Repeat("x", 11<<20), Query: "SELECT 1"}
	}
	rest := strings.Repeat("x", 32<<20-2*(1+11<<20+8)-8)
	c.wantReplies("1 1 ERROR[54000] Z[I]",
		large("a"), large("b"), &wire.Parse{Name: rest, Query: "SELECT 12"}, syncMessage)
	for range 2 {
		c.wantReplies("1 3 Z[I]", &wire.Parse{Name: rest, Query: "SELECT 1"},
			&wire.Close{ObjectType: 'S', Name: rest}, syncMessage)
	}
}

func TestOnlyQueriesRunEarly(t *testing.T) {
	c := startServer(t, Config{}).connect()
	for _, sql := range []string{
		"WITH d AS (DELETE FROM accounts) SELECT 1", "TRUNCATE accounts", "SELECT 1 / 0",
	} {
		c.wantReplies("C[BEGIN] Z[T] 1 2 C[UPDATE 1] C[ROLLBACK] Z[I]", "BEGIN", parseUnnamed(sql),
			&wire.Bind{DestinationPortal: "p"}, charge+"; ROLLBACK")
	}
	c.wantReplies("C[BEGIN] Z[T] 1 2 C[TRUNCATE TABLE] Z[T] D[2] C[SELECT 1] Z[T]", "BEGIN",
		parseUnnamed("SELECT count(*) FROM accounts"), &wire.Bind{DestinationPortal: "p"},
		"TRUNCATE accounts", &wire.Execute{Portal: "p"}, syncMessage)
}

func TestDisconnectInExtendedQuery(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script("FAULT disconnect-aborted; BEGIN; " + charge + " => UPDATE 1")
	c.wantReplies("EOF", parseUnnamed("COMMIT"), bindUnnamed, runUnnamed, syncMessage)
}

func TestMemoryIsGivenBack(t *testing.T) {
	budget := memory.NewBudget(1 << 20)
	s := serveDB(t, openDBWithBudget(t, budget), Config{})
	c := s.connect()
	c.script(`CREATE TABLE t (k text PRIMARY KEY, s text) => CREATE TABLE
		SELECT repeat('x', 400000) => 53200
		SELECT repeat('x', 50000) FROM generate_series(1, 30) => 53200`)
	large := parseUnnamed("SELECT repeat('x', 30000) FROM generate_series(1, 20)")
	c.script("BEGIN => BEGIN")
	for _, name := range []string{"a", "b", "c", "d"} { // a portal that has ended keeps no rows
		wantParts(t, c.exchange(large, &wire.Bind{DestinationPortal: name},
			&wire.Execute{Portal: name}, syncMessage), "DCZ")
	}
	c.script("SAVEPOINT s => SAVEPOINT")
	for i, got := 0, ""; got != "53200" && i < 8; i++ { // a written value counts twice
		got = c.run(fmt.Sprintf("INSERT INTO t VALUES ('%d', repeat('x', 100000))", i))
	}
	c.script("ROLLBACK TO s => 53200\nROLLBACK; SELECT count(*) FROM t => 0")
	if c.wantReplies("3", &wire.Close{ObjectType: 'S'}, &wire.Flush{}); budget.Used() != 0 {
		t.Errorf("%d bytes remain in use", budget.Used())
	}
}

func TestCopyInsertsBatchesAsTheyArrive(t *testing.T) {
	c := startServer(t, Config{}).connect()
	const start = "COPY accounts FROM STDIN"
	duplicates := &wire.CopyData{Data: bytes.Repeat([]byte("1\t0\n"), copyBatch)}
	c.wantReplies("G[0 0] ERROR[23505] Z[I]", start, duplicates)
	c.script("FAULT conflict => ~armed")
	c.wantReplies("G[0 0] ERROR[40001] Z[I]", start, &wire.CopyData{Data: []byte("2\t0\n3\t0\n")},
		&wire.CopyDone{})
	wantParts(t, c.run("FAULTS"), start+" -- rows 1 to 2, CRC ", "!CRC 00000000")
}

func TestTotalsOfTheReport(t *testing.T) {
	s := startServer(t, Config{})
	c := s.connect()
	c.script("BEGIN; " + charge + "; PREPARE TRANSACTION 'a'; BEGIN; PREPARE TRANSACTION 'b' => ~PREPARE")
	c.script(`COMMIT PREPARED 'a' => ~COMMIT
		ROLLBACK PREPARED 'b' => ~ROLLBACK
		COMMIT PREPARED 'a' => 42704
		BEGIN; SAVEPOINT s; ` + charge + `; SAVEPOINT s; RELEASE s; ROLLBACK TO s => ROLLBACK
		FAULT conflict; COMMIT => COMMIT
		` + charge + ` => 40001
		BEGIN; ` + charge + "; CONCLAVE RESET; COMMIT => 40001")
	report, outcome := s.db.Close()
	failed := outcome == verdict.Fail
	if wantParts(t, report, "2 commits, 2 aborts, 1 fault\n", "no anomaly"); failed {
		t.Error("the report has failed")
	}
}

func TestAdviceOfErrors(t *testing.T) {
	c := startServer(t, Config{}).connect()
	wantParts(t, c.failure("SELECT 1 / 0"), "!upstream", "!STATUS")
	wantParts(t, c.failure("SELECT 'conclave does not support'::int"), "!upstream")
	wantParts(t, c.failure("DELETE k"), "42601", "!CONCLAVE")
	c.script("BEGIN; " + charge + "; KILL n1 AT onephase.logged => ~")
	wantParts(t, c.failure("COMMIT"), "40003", "STATUS T")
}

func TestAnomaliesOfSeveralResets(t *testing.T) {
	s := startServer(t, Config{})
	a, b := s.connect(), s.connect()
	for range 6 {
		a.run("CONCLAVE RESET")
		a.run("BEGIN; SELECT balance FROM accounts WHERE id = 1")
		b.run("BEGIN ISOLATION LEVEL REPEATABLE READ; " + charge + "; COMMIT")
		a.run(charge + "; COMMIT")
	}
	wantParts(t, a.run("CHECK"), "allowed at READ COMMITTED, the level at which T3 ran")
	if report, _ := s.db.Close(); strings.Count(report, "anomaly: lost update") != 5 {
		t.Error(report)
	}
}

func TestAccessesOfLocks(t *testing.T) {
	s := startServer(t, Config{})
	c := s.connect()
	s.db.RecordAccesses()
	for sql, want := range map[string]bool{"LOCK TABLE accounts; SELECT 1": true, charge: false} {
		c.run(sql)
		if got := slices.ContainsFunc(s.db.TakeAccesses(c.PgConn().PID()), func(a database.Access) bool {
			return a.IsWrite && strings.HasPrefix(a.From, "accounts#")
		}); got != want {
			t.Errorf("%s: the lock of the table counts as a write: %v", sql, got)
		}
	}
}

func TestRestoredValuesIncludeEmptyOnesAndRowIDs(t *testing.T) {
	s := startServer(t, Config{})
	c := s.connect()
	c.script("CREATE TABLE t (n int); CREATE INDEX ON accounts (balance) => CREATE INDEX")
	saved := s.db.Values()
	s.db.RecordAccesses()
	var after []string
	for range 2 {
		c.script("INSERT INTO t VALUES (1); DELETE FROM accounts => DELETE 2")
		after = append(after, fmt.Sprint(s.db.Values()))
		if err := s.db.SetValues(saved); err != nil {
			t.Fatal(err)
		}
		c.script("SELECT id FROM accounts WHERE balance = 100 => 1,42")
	}
	if after[0] != after[1] {
		t.Errorf("from one state, two runs gave\n%s", strings.Join(after, "\n"))
	}
	if c.script("KILL n1; KILL n2; KILL n3 => ~"); s.db.SetValues(nil) == nil {
		t.Error("the values of a cluster that is down have been set")
	}
}

type unstartableLanguage struct{ database.Language }

func (unstartableLanguage) Start() (database.Console, error) { return nil, errors.ErrUnsupported }

// A start that fails releases the data folder, and leaves it empty.
func TestFailedStart(t *testing.T) {
	if _, err := database.Open(database.Config{Language: unstartableLanguage{}}); err == nil {
		t.Error("no error")
	}
	dir := t.TempDir()
	if _, err := database.Open(database.Config{
		Language: console.New(session.Config{Dir: dir}),
		Init:     func(db *database.DB) error { return RunScript(db, "x.sql", accounts+"SELEC") },
	}); err == nil {
		t.Error("no error")
	}
	s, stop := serveDir(t, dir)
	defer stop()
	s.connect().script("SELECT count(*) FROM accounts => 2")
}
