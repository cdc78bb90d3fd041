package pgwire

import (
	"fmt"
	"strings"
	"testing"

	wire "github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/database"
	"conclave/sql/memory"
	"conclave/util/testutil/testsize"
)

// These tests cover the guards and the limits of a connection's state.

func TestGuardsOfTransactions(t *testing.T) {
	runScripts(t, map[string]string{
		"a failed block is not prepared": `
			BEGIN; DELETE FROM accounts; SAVEPOINT s; SELECT 1 / 0 => 22012
			PREPARE TRANSACTION 'g' => ROLLBACK
			SELECT count(*) FROM accounts FULL JOIN pg_prepared_xacts ON false => 2`,
		"prepared transactions": `
			BEGIN; SET lock_timeout = 7000; PREPARE TRANSACTION 'g' => PREPARE TRANSACTION
			BEGIN; SET lock_timeout = 8000; DELETE FROM accounts; PREPARE TRANSACTION 'g' => 42710
			SHOW lock_timeout => 7s
			BEGIN; COMMIT PREPARED 'g' => 25001
			ROLLBACK; DELETE FROM accounts; ROLLBACK PREPARED 'g' => 25001
			ROLLBACK PREPARED 'g' => ROLLBACK PREPARED
			SELECT count(*) FROM accounts => 2`,
		"statements that need a block, or none": `
			COMMIT AND CHAIN => 25P01
			RELEASE s => 25P01
			ROLLBACK TO s => 25P01
			DECLARE c CURSOR FOR SELECT 1 => 25P01
			DECLARE c CURSOR FOR SELECT 1; FETCH c => 1
			LOCK TABLE accounts => 25P01
			SELECT 1; VACUUM => 25001
			VACUUM => VACUUM
			BEGIN; VACUUM => 25001
			NODES => ~n1
			ROLLBACK; BEGIN; DISCARD ALL => 25001
			ROLLBACK; BEGIN; SAVEPOINT cockroach_restart => 0A000`,
		"chains": `
			BEGIN ISOLATION LEVEL SERIALIZABLE; ROLLBACK AND CHAIN => ROLLBACK
			SHOW transaction_isolation => serializable
			FAULT conflict; DELETE FROM accounts; COMMIT AND CHAIN => 40001
			SHOW transaction_isolation => read committed`,
		"read only": `
			BEGIN; SELECT 1; SAVEPOINT s; SET transaction_read_only = on => SET
			SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SHOW transaction_read_only => on
			SET TRANSACTION READ ONLY; SET TRANSACTION READ WRITE => 25001
			ROLLBACK TO s; SET TRANSACTION READ WRITE; SHOW transaction_read_only => off
			SET TRANSACTION READ ONLY; RELEASE s; DELETE FROM accounts => DELETE 2
			ROLLBACK; SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY => SET
			DELETE FROM accounts => 25006
			BEGIN READ WRITE; DELETE FROM accounts => DELETE 2`,
		"nested savepoints": `
			BEGIN; SAVEPOINT a; DELETE FROM accounts WHERE id = 1 => DELETE 1
			SAVEPOINT b; SAVEPOINT a => SAVEPOINT
			DELETE FROM accounts; ROLLBACK TO a; SELECT id FROM accounts => 42
			RELEASE a; ROLLBACK TO a; SELECT count(*) FROM accounts => 2
			RELEASE b => 3B001
			ROLLBACK TO a; RELEASE a; ROLLBACK TO a => 3B001`,
		"cursors and savepoints": `
			BEGIN; DECLARE a CURSOR FOR SELECT 1; SAVEPOINT s => SAVEPOINT
			DECLARE b CURSOR FOR SELECT 1 => DECLARE CURSOR
			RELEASE s; SAVEPOINT s; DECLARE c CURSOR FOR SELECT 1; ROLLBACK TO s => ROLLBACK
			SELECT name FROM pg_cursors => a,b
			CLOSE a; SELECT name FROM pg_cursors => b
			CLOSE a => 34000
			ROLLBACK TO s; DECLARE b CURSOR FOR SELECT 1 => 42P03`,
	})
}

func TestGuardsOfConnections(t *testing.T) {
	runScripts(t, map[string]string{
		"the position of a cursor": `
			BEGIN; DECLARE c CURSOR FOR SELECT generate_series(1, 3); FETCH 0 FROM c => FETCH 0
			MOVE 2 FROM c => MOVE 2
			FETCH 0 FROM c => 2
			FETCH c; FETCH 0 FROM c => 3
			FETCH c; FETCH 0 FROM c => FETCH 0`,
		"prepared statements": `
			PREPARE p AS SELECT 1; PREPARE p AS SELECT 2 => 42P05
			PREPARE q AS SELECT * FROM nothing => 42P01
			PREPARE q (text) AS SELECT $1; EXECUTE q ('007') => 007
			DEALLOCATE nothing => 26000
			DEALLOCATE ALL => DEALLOCATE ALL
			PREPARE p AS SELECT 1 => PREPARE
			DISCARD ALL => DISCARD ALL
			EXECUTE p => 26000`,
		"sequences": `
			CREATE TABLE t (id serial); SELECT nextval('t_id_seq') => 1
			DISCARD PLANS; SELECT currval('t_id_seq') => 1
			DISCARD SEQUENCES; SELECT currval('t_id_seq') => 55000
			SELECT nextval('t_id_seq') => ~
			DISCARD ALL => DISCARD ALL
			SELECT currval('t_id_seq') => 55000`,
		"settings": `
			SET server_version = '1' => 55P02
			RESET nothing => 42704
			SHOW nothing => 42704
			SHOW my.nothing => 42704
			SHOW ALL => ~,lc_collate|C,lc_ctype|C,
			SELECT current_setting('my.a', true) IS NULL, current_setting('lc_ctype', true) => t|C
			SELECT current_setting('my.a', false) => 42704
			SELECT set_config('lock_timeout', 'soon', false) => 22023
			SELECT set_config('lock_timeout', '9000', false), set_config('my.a', 'x', true) => 9s|x
			BEGIN; SET LOCAL my.b = 1; SET my.b = 2; SHOW my.b => 2
			SET LOCAL my.b = 3; COMMIT; SHOW my.b => 2
			RESET lock_timeout; SHOW lock_timeout => 0
			SET CONSTRAINTS ALL IMMEDIATE => SET CONSTRAINTS
			BEGIN; SET transaction_isolation = serializable => SET
			SHOW transaction_isolation => serializable
			RESET transaction_isolation; SHOW transaction_isolation => read committed
			COMMIT; SET TIME ZONE 'CET'; SET TIME ZONE 'UTC' => SET
			SELECT '2024-01-01 12:00Z'::timestamptz => 2024-01-01 12:00:00+00`,
		"search_path": `
			SET search_path = pg_catalog; SELECT count(*) FROM public.accounts => 2
			TABLE accounts => 42P01
			COPY accounts TO STDOUT => 42P01
			CREATE TABLE public.t (n int) => CREATE TABLE
			DROP TABLE IF EXISTS accounts => ~
			SELECT count(*) FROM public.accounts => 2`,
		"the catalog comes before a table of the same name": `
			CREATE TABLE pg_tables (n int); SELECT count(*) FROM pg_tables => 2`,
		"commands": `
			CONCLAVE RESET now => 42601
			CHECK sometimes => 42601
			CHECK 'serializable' => ~check at level serializable: no anomaly
			ADVANCE 1ms; ADVANCE 1ms; SELECT ';' => ;
			SELECT 1; ADVANCE 1ms; PUT k 'a;b'; GET k => a;b`,
	})
}

func TestLimitsOfAConnection(t *testing.T) {
	testsize.NeedFull(t)
	s := startServer(t, Config{})
	for _, limit := range []struct {
		statement string
		count     int
	}{
		{"DECLARE c%d CURSOR FOR SELECT 1;", 64},
		{"SAVEPOINT s%d;", 10_000},
		{"PREPARE p%d AS SELECT 1;", 10_000},
		{"SET LOCAL my.s%d = 1;", 1000},
	} {
		var query strings.Builder
		for i := range limit.count {
			fmt.Fprintf(&query, limit.statement, i)
		}
		c := s.connect()
		c.script("BEGIN;" + query.String() + "SELECT 1 => 1")
		c.script(fmt.Sprintf(limit.statement+" => 54000", limit.count))
	}
	c := s.connect()
	name := func(i int) string { return fmt.Sprint(i, strings.Repeat("x", 8<<20-1)) }
	for i := range 4 { // the names and the texts have 32 MB together
		c.wantReplies("1 Z[I]", &wire.Parse{Name: name(i)}, syncMessage)
	}
	c.wantReplies("ERROR[54000] Z[I]", &wire.Parse{Name: "p"}, syncMessage)
	c.wantReplies("C[DEALLOCATE ALL] Z[I] 1 Z[I]",
		"DEALLOCATE ALL", &wire.Parse{Name: "p"}, syncMessage)
	half := &wire.CopyData{Data: []byte(name(0))}
	c.wantReplies("G[0 0] ERROR[54000] Z[I]", "COPY accounts FROM STDIN", half, half,
		&wire.CopyData{Data: []byte("x")}, &wire.CopyDone{})

	value := strings.Repeat("x", 4096-len("my.a"))
	s.connect().script("SET my.a = '" + value + "' => SET\nSET my.ab = '" + value + "' => 54000")
}

func TestErrorFields(t *testing.T) {
	c := startServer(t, Config{}).connect()
	for sql, want := range map[string]string{
		"INSERT INTO accounts VALUES (1, 0)":    "public|accounts||accounts_pkey",
		"INSERT INTO accounts VALUES (2, NULL)": "public|accounts|balance|",
		"SELECT 1 / 0":                          "|||",
	} {
		_, err := c.PgConn().Exec(c.ctx, sql).ReadAll()
		e := pgErrorOf(t, err)
		got := strings.Join([]string{e.SchemaName, e.TableName, e.ColumnName, e.ConstraintName},
			"|")
		if got != want {
			t.Errorf("%s: got %s, want %s", sql, got, want)
		}
	}
	for sql, isAdvised := range map[string]bool{"SET latency 1ms": true, "SET latency x y": false} {
		_, err := c.PgConn().Exec(c.ctx, sql).ReadAll()
		if hint := pgErrorOf(t, err).Hint; strings.Contains(hint, "CONCLAVE SET") != isAdvised {
			t.Errorf("%s: the hint is %q", sql, hint)
		}
	}
}

func TestMessagesBeyondTheBudget(t *testing.T) {
	budget := memory.NewBudget(1 << 20)
	s := serveDB(t, openDBWithBudget(t, budget), Config{})
	c := s.connect()
	large := &wire.CopyData{Data: make([]byte, 1<<20)}
	c.wantReplies("ERROR[53200] Z[I]", parseUnnamed(strings.Repeat(" ", 1<<20)), "", syncMessage)
	c.wantReplies("ERROR[53200] Z[I]", &wire.FunctionCall{Arguments: [][]byte{large.Data}})
	c.wantReplies("G[0 0] ERROR[53200] Z[I] I Z[I]", "COPY accounts FROM STDIN", large, large, "")
	c.wantReplies("G[0 0] ERROR[53200] Z[I]", "COPY accounts FROM STDIN",
		&wire.CopyData{Data: large.Data[:100_000]})

	tooLong := s.connect()
	_, _ = tooLong.PgConn().Conn().Write([]byte("Q\x01\x00\x00\x05"))
	tooLong.wantReplies("FATAL[08P01] EOF")

	// Each holder gives its memory back.
	value := [][]byte{[]byte(strings.Repeat("x", 300_000))}
	bind := func(name string) any { return &wire.Bind{DestinationPortal: name, Parameters: value} }
	c.wantReplies("1 2 2 2 2 2 Z[I]", parseUnnamed("SELECT $1::text"),
		bind(""), bind(""), bind(""), bind(""), bind(""), syncMessage)
	c.wantReplies("2 2 2 ERROR[53200] Z[I]", bind("a"), bind("b"), bind("c"), bind("d"),
		syncMessage)
	write := "BEGIN; CREATE TABLE t (s text);" +
		strings.Repeat("INSERT INTO t VALUES (repeat('x', 50000));", 7)
	c.script(write + "PREPARE TRANSACTION 'g' => PREPARE TRANSACTION")
	if c.script("SELECT 1 => 1"); budget.Used() == 0 {
		t.Error("a prepared transaction uses no memory")
	}
	if c.script("ROLLBACK PREPARED 'g' => ~ROLLBACK\nSELECT 1 => 1"); budget.Used() != 0 {
		t.Errorf("%d bytes remain in use", budget.Used())
	}
	c.script(write + "PREPARE TRANSACTION 'g' => PREPARE TRANSACTION\nCONCLAVE RESET => ok")
	c.script(write + "SELECT 1 => 1")
	if c.wantReplies("EOF", &wire.Terminate{}); budget.Used() != 0 {
		t.Errorf("%d bytes remain in use after RESET and a disconnect", budget.Used())
	}
}

// Each step leaves more memory with the connection than it may have outside the budget, or not.
func TestWhatIsCharged(t *testing.T) {
	budget := memory.NewBudget(1 << 30)
	c := serveDB(t, openDBWithBudget(t, budget), Config{}).connect()
	c.script("CREATE TABLE t (n int PRIMARY KEY) => CREATE TABLE")
	wantCharge := func(what string, want bool) {
		t.Helper()
		c.wantReplies("3", &wire.Close{ObjectType: 'S'}, &wire.Flush{}) // waits for the step
		if used := budget.Used(); (used > 0) != want {
			t.Errorf("%.50s: %d bytes are in use", what, used)
		}
		c.script("COMMIT => COMMIT")
	}
	for _, step := range []struct {
		sql       string
		isCharged bool
	}{
		{"BEGIN; INSERT INTO t SELECT generate_series(1, 3000)", true},
		{"BEGIN; SELECT count(*) FROM t", false},
		{"BEGIN; SELECT 1 FROM t FOR UPDATE", true},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT n FROM t", true},
		{"BEGIN; SELECT repeat('x', 600000)", false},
	} {
		c.run(step.sql)
		wantCharge(step.sql, step.isCharged)
	}
	named := &wire.Bind{DestinationPortal: "p"}
	c.wantReplies("1 2 D[] s", parseUnnamed("VALUES (''), (repeat('x', 600000))"), named,
		&wire.Execute{Portal: "p", MaxRows: 1}, &wire.Flush{})
	wantCharge("a suspended portal", true)
	c.wantReplies("1 2", parseUnnamed("SELECT 1 IN (1"+strings.Repeat(",1", 5000)+")"), named,
		&wire.Flush{})
	wantCharge("a portal whose statement is closed", true)
}

// The model checker must tell apart the states that later statements can tell apart.
func TestFingerprintOfConnection(t *testing.T) {
	db := openDB(t)
	fingerprint := func(sql string) string {
		c := newConnection(New(db, Config{}), new(scriptInput))
		c.connect(database.Identity{User: "bob"})
		defer c.db.Close()
		if err := c.handleQuery(sql); err != nil {
			t.Fatal(sql, err)
		}
		return c.sql.Fingerprint()
	}
	const declare = "BEGIN; DECLARE c CURSOR FOR SELECT id FROM accounts"
	seen := map[string]string{fingerprint("CREATE TABLE t (id serial)"): "no state"}
	for _, sql := range []string{
		"SET my.a = 1", "SET my.a = 2", "SELECT nextval('t_id_seq')", declare,
		declare + "; FETCH c",
	} {
		got := fingerprint(sql)
		if seen[got] != "" {
			t.Errorf("%s has the fingerprint of %s", sql, seen[got])
		}
		seen[got] = sql
	}
}
