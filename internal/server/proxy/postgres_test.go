//go:build unix

package proxy

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
	"conclave/util/testutil/pgtest"
)

const schema = `CREATE TABLE t (n int);
CREATE TABLE once (n int UNIQUE DEFERRABLE INITIALLY DEFERRED);
CREATE SEQUENCE ids;
CREATE FUNCTION f() RETURNS int LANGUAGE plpgsql
  AS $$ BEGIN INSERT INTO t VALUES (1); RETURN 1; END $$;
CREATE VIEW v AS SELECT f();
CREATE TABLE closed (n int);
CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'closed'; END $$;
CREATE TRIGGER refuse BEFORE INSERT ON closed EXECUTE FUNCTION refuse();
CREATE ROLE blind; GRANT ALL ON t TO blind; REVOKE SELECT ON pg_locks FROM PUBLIC;
CREATE PROCEDURE p() LANGUAGE plpgsql AS $$ BEGIN COMMIT; INSERT INTO t VALUES (1); END $$`

const insert = "INSERT INTO t VALUES (1)"

func TestPostgres(t *testing.T) {
	server := pgtest.Start(t, map[string]string{
		"postgresql.auto.conf": "max_prepared_transactions = 2\nescape_string_warning = off",
	})
	direct := fmt.Sprintf("127.0.0.1:%d", server.Port)
	connect(t, direct).expect(schema, "CREATE PROCEDURE, I")
	for name, test := range map[string]func(t *testing.T, url, direct string){
		"Faults": testFaults, "Spared": testSpared, "FailedState": testFailedState,
		"Commands": testCommands, "Transparency": testTransparency, "Report": testReport,
		"Streams": testStreams, "Retries": testRetries, "PrepareTransaction": testPrepareTransaction,
		"FailedCopy": testFailedCopy, "Replication": testReplication, "Transcripts": testTranscripts,
		"OpenTransactions": testOpenTransactions, "HalfClose": testHalfClose,
	} {
		t.Run(name, func(t *testing.T) {
			// nextval assigns a transaction ID only when it writes to the WAL, as its first call does.
			connect(t, direct).expect("TRUNCATE t, once; ALTER SEQUENCE ids RESTART", "I")
			test(t, server.URL(), direct)
		})
	}
}

// testFaults runs each fault in each way to commit one row.
func testFaults(t *testing.T, url, direct string) {
	_, address := startProxy(t, url)
	admin, observer := connect(t, address), connect(t, direct)
	for _, test := range []struct{ kind, state, outcome string }{
		{"conflict", "40001", "aborted"}, {"conflict-statement", "40001", "aborted"},
		{"deadlock", "40P01", "aborted"},
		{"unknown-committed", "40003", "committed"}, {"unknown-aborted", "40003", "aborted"},
		{"disconnect-committed", "closed", "committed"}, {"disconnect-aborted", "closed", "aborted"},
	} {
		for _, script := range []string{
			insert, insert + " RETURNING n", "SELECT f()", "CALL p()", "DO $$ BEGIN PERFORM f(); END $$",
			"WITH i AS (" + insert + ") SELECT 1", "SELECT 1; " + insert + "; SELECT 2",
			"BEGIN | " + insert + " | /* ; */ end work", "BEGIN | SELECT f() | COMMIT AND CHAIN",
			"BEGIN; " + insert + "; COMMIT; " + insert, insert + "; COMMIT; " + insert,
			"BEGIN; TABLE v; COMMIT", "E BEGIN | E TABLE v | E COMMIT | S",
			"TABLE v", "SELECT 1; SELECT * FROM v", "E SELECT * FROM v | S",
			"PREPARE q AS " + insert + " | EXECUTE q", "COPY t FROM STDIN | d 1 | c",
			"E " + insert + " | S", "E SELECT f() | S", "E CALL p() | S",
			"L " + insert + " RETURNING n | S",
			"P i " + insert + " | P c COMMIT | S | BEGIN | X i | S | X c | S",
			"E BEGIN | E " + insert + " | E COMMIT | E " + insert + " | S",
			"E SELECT 1 | S | E " + insert + " | E SELECT 2 | S | E SELECT 3 | S",
			"E COPY t FROM STDIN | d 1 | c | S", "E " + insert + " | SELECT 1",
		} {
			isAtWrite := test.kind == "deadlock" || test.kind == "conflict-statement"
			if isAtWrite && strings.HasSuffix(script, " | SELECT 1") {
				continue // the error makes PostgreSQL skip the query
			}
			admin.expect("FAULT "+test.kind, "SELECT 1, I")
			c := connect(t, address)
			got := c.run(script)
			switch {
			case !strings.Contains(got, test.state), strings.Contains(got, "COMMIT"):
				t.Errorf("%s, %s: got %s", test.kind, script, got)
			case test.state == "closed" && strings.HasSuffix(got, " 1, closed"):
				if !strings.Contains(script, "BEGIN") {
					t.Errorf("%s, %s: the client saw a result: %s", test.kind, script, got)
				}
			case isAtWrite:
				c.expect("ROLLBACK | SELECT 7", "[7], SELECT 1, I")
			case test.state != "closed":
				c.expect("SELECT 7", "<T>, [7], SELECT 1, I")
			}
			c.close()
			rows := map[string]string{"aborted": "DELETE 0, I", "committed": "DELETE 1, I"}[test.outcome]
			list := admin.run("FAULTS")
			list = list[strings.LastIndex(list, "[T"):]
			if left := observer.run("DELETE FROM t"); left != rows ||
				!strings.Contains(list, test.kind+" "+test.outcome) {
				t.Errorf("%s, %s: got %s, and FAULTS has %s", test.kind, script, left, list)
			}
		}
	}
}

// testSpared runs transactions that no fault may hit, or that fail by themselves.
func testSpared(t *testing.T, url, direct string) {
	connect(t, direct).run(insert)
	for _, kind := range []string{"conflict", "disconnect-committed"} {
		_, address := startProxy(t, url, kind+" 100%")
		c := connect(t, address)
		for _, script := range []string{
			"SELECT nextval('ids')", "BEGIN | SELECT * FROM t FOR UPDATE | COMMIT",
			"UPDATE t SET n = 2 WHERE false", "BEGIN | SAVEPOINT a | SELECT f() | ROLLBACK TO a | END",
			"BEGIN; SAVEPOINT a; " + insert + "; ROLLBACK TO a; COMMIT", "VACUUM t",
			"CREATE TABLE u (n int); INSERT INTO u VALUES (1); DROP TABLE u",
			"BEGIN | " + insert + " | SELECT 1/0 | COMMIT",
		} {
			if got := c.run(script); strings.Contains(got, "40001") || !strings.HasSuffix(got, "I") {
				t.Errorf("%s, %s: got %s", kind, script, got)
			}
		}
		const twice = "INSERT INTO once VALUES (1), (1)"
		if got := c.run(twice); got != "23505, I" {
			t.Errorf("%s: got %s", kind, got)
		}
		c.expect("BEGIN | "+twice+" | COMMIT", "T, 23505, I")
		c.expect("E "+twice+" | S", "INSERT 0 2, 23505, I")
		c.expect("E BEGIN | E "+twice+" | E COMMIT | E SELECT 1 | S", "<n>, 23505, I")
		c.expect("FAULTS", "<T>, SELECT 0, I")
	}
}

func testFailedState(t *testing.T, url, _ string) {
	_, address := startProxy(t, url, "deadlock 100% MATCHING 'values (2)'")
	c := connect(t, address)
	c.expect("BEGIN; "+insert+"; SAVEPOINT a | INSERT INTO t VALUES (2) RETURNING n", "<T>, 40P01, E")
	c.expect("SELECT 1", "25P02, E")
	c.expect("ROLLBACK TO a; INSERT INTO t VALUES (2); COMMIT; SELECT sum(n) FROM t",
		"[3], SELECT 1, I")
	c.expect("FAULTS", "deadlock committed "+insert+"], SELECT 1, I")
}

func testCommands(t *testing.T, url, _ string) {
	_, address := startProxy(t, url)
	c := connect(t, address)
	c.expect("conclave fault conflict MATCHING 'into T'; "+insert,
		"[armed: conflict ONCE MATCHING 'into T'], SELECT 1, 40001, I")
	c.expect("P list FAULTS | S | E FAULT deadlock | E "+insert+" | S", "40P01, I")
	c.expect("FAULT conflict | E "+insert+" | E "+insert+" | S",
		"INSERT 0 1, <1>, <2>, <n>, 40001, I")
	c.expect("X list | S", "conflict aborted "+insert+"], SELECT 3, I")
	c.expect("FAULT conflict MATCHING 'pay' | "+insert+" | -- name: Pay\n"+insert, "1, I, 40001, I")
	c.expect("E FAULT conflict | S | FAULT CLEAR | "+insert, "INSERT 0 1, I")
	c.expect("FAULT crash | CONCLAVE KILL n1 | E FAULT x | E SELECT 1 | S",
		"0A000, I, 0A000, I, <1>, <2>, <T>, 42601, I")
}

var idleFaults = []string{"conflict EVERY 1000000", "deadlock EVERY 1000000"}

// testTransparency sends the same random scripts to PostgreSQL, to a proxy without faults, and to
// one whose faults could hit everywhere and never do.
func testTransparency(t *testing.T, url, direct string) {
	_, idle := startProxy(t, url)
	_, armed := startProxy(t, url, idleFaults...)
	statements := []string{
		insert, insert, insert + " RETURNING n", "SELECT f()", "SELECT count(*) FROM t",
		"BEGIN", "BEGIN",
		"COMMIT", "COMMIT", "ROLLBACK", "COMMIT AND CHAIN", "SAVEPOINT a", "ROLLBACK TO a", "RELEASE a",
		"SELECT 1/0", "SELECT 'é', missing", "SELEC", "INSERT INTO once VALUES (1), (1)", "CALL p()",
		"LOCK t", "SET LOCAL work_mem = '1MB'", "COPY (SELECT 1) TO STDOUT", "DISCARD ALL", "",
		"DO $$ BEGIN RAISE NOTICE 'a;'; END $$", "BEGIN ISOLATION LEVEL SERIALIZABLE",
		"UPDATE t SET n = 1 WHERE false", "SELECT generate_series(1, 3)",
		"DECLARE c CURSOR FOR SELECT f()", "DECLARE d CURSOR FOR TABLE v", "TABLE v", "FETCH d",
		"SET standard_conforming_strings = off", "SET LOCAL standard_conforming_strings = off",
		"RESET ALL", "SELECT set_config('client_encoding', 'LATIN1', false)",
		`SELECT 'a\nb', length('é'), chr(233)`, `SELECT 'a\nb', length('é'), chr(233)`, `SELECT '\' x`,
	}
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(list ...string) string { return list[random.IntN(len(list))] }
	some := func(prefix, separator string) (parts string) {
		for range random.IntN(4) {
			parts += prefix + pick(statements...) + separator
		}
		return parts + prefix + pick(statements...)
	}
	named := func() (parts string) {
		for range 1 + random.IntN(4) {
			parts += pick("P a "+pick(statements...), "P a "+insert, "X a", "X a", "D a", "C a", "E DEALLOCATE a",
				"E EXECUTE a", "K", "M", "H", "S") + " | "
		}
		return parts + "S"
	}
	clients := []*client{connect(t, direct), connect(t, idle), connect(t, armed)}
	for range 600 {
		script := ""
		for range 1 + random.IntN(5) {
			script += pick(some("", "; "), pick(statements...), some("E ", pick(" | ", " | H | "))+" | S",
				named(),
				some("", "; "), "L "+pick(statements...)+" | M | S",
				"E COPY t FROM STDIN | d "+pick("1", "1", "x")+pick(" | c | S", " | f | S"),
				"COPY t FROM STDIN; "+pick(statements...)+" | d "+pick("1", "1", "x")+" | c") + " | "
		}
		script += "ROLLBACK | RESET ALL | DEALLOCATE ALL | " +
			"WITH d AS (DELETE FROM t RETURNING n) SELECT count(*) FROM d"
		want := clients[0].run(script)
		for i, c := range clients[1:] {
			if got := c.run(script); got != want {
				t.Fatalf("proxy %d: %s\n got %s\nwant %s", i, script, got, want)
			}
		}
	}
}

func testReport(t *testing.T, url, _ string) {
	s, address := startProxy(t, url, "disconnect-committed", "conflict MATCHING 'once'")
	const charge = "SELECT f(), '2026-01-01 00:00:0%d'::timestamp"
	early := connect(t, address)
	early.run("BEGIN")
	connect(t, address).expect(fmt.Sprintf(charge, 1), "closed")
	early.expect(fmt.Sprintf(charge, 2)+"; COMMIT", "COMMIT, I")
	connect(t, address).expect(fmt.Sprintf(charge, 3), "SELECT 1, I")
	early.expect("BEGIN; INSERT INTO once VALUES (1); ROLLBACK", "I")
	s.Close()
	r := s.faults.Report()
	for _, want := range []string{
		"3 commits, 1 abort, 1 fault", "T1 committed", "T3 looks like its retry",
		"'once' never fired", "T4: INSERT INTO once VALUES (1)",
	} {
		if !strings.Contains(r.Totals+r.Warnings, want) {
			t.Errorf("the report lacks %q:\n%v", want, r)
		}
	}
}

// testRetries runs transactions twice, with 1 and then 2 in place of #.
func testRetries(t *testing.T, url, direct string) {
	const order = "BEGIN | INSERT INTO t VALUES (nextval('ids')) RETURNING 'text', n | "
	const duplicate, unchecked = "possible duplicate: T1", "T2 looks like its retry. Its statements show no certain"
	for script, want := range map[string]string{
		"TABLE v": unchecked, "E TABLE v | S": unchecked,
		order + "INSERT INTO t VALUES (#), (1) | COMMIT":                          duplicate,
		"BEGIN | SELECT nextval('ids') | INSERT INTO t VALUES (#), (#0) | COMMIT": unchecked,
		"BEGIN | E SELECT nextval('ids') | S | INSERT INTO t VALUES (#) | COMMIT": duplicate,
		"BEGIN | B INSERT INTO t SELECT nextval('ids') RETURNING n | S | " +
			"INSERT INTO t VALUES (#) | COMMIT": duplicate,
	} {
		connect(t, direct).run("ALTER SEQUENCE ids RESTART")
		s, address := startProxy(t, url, "unknown-committed")
		c := connect(t, address)
		c.expect(strings.ReplaceAll(script, "#", "1"), "40003, I")
		c.run(strings.ReplaceAll(script, "#", "2"))
		if got := s.faults.LostAnswers(); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

func testPrepareTransaction(t *testing.T, url, direct string) {
	_, address := startProxy(t, url, "conflict EVERY 1000")
	const prepare = "PREPARE TRANSACTION 'g'"
	for _, query := range []string{
		prepare + "; " + insert, insert + "; " + prepare + "; " + insert, prepare,
		"BEGIN; " + insert + "; COMMIT; " + prepare, prepare + "; " + prepare + "; " + insert,
	} {
		script := query + " | COMMIT PREPARED 'g' | DELETE FROM t"
		connect(t, address).expect(script, connect(t, direct).run(script))
	}
}

// testStreams checks what must reach the client before its query has ended.
func testStreams(t *testing.T, url, direct string) {
	_, address := startProxy(t, url, "conflict EVERY 1000")
	c, other := connect(t, address), connect(t, direct)
	c.run("LISTEN news")
	other.run("NOTIFY news; SELECT pg_advisory_lock(1)")
	if got := c.read("A", 1); got != "<A>" {
		t.Errorf("got %s, want a notification", got)
	}
	_, _ = c.socket.Write(encode("SELECT repeat('x', 100000), " +
		"CASE WHEN n = 9 THEN pg_advisory_lock(1) END FROM generate_series(1, 9) n"))
	if got := c.read("D", 5); strings.HasSuffix(got, "closed") {
		t.Error("the rows were not streamed")
	}
	other.run("SELECT pg_advisory_unlock(1)")
	c.read("Z", 1)
	// libpq sends a Sync before the data of a COPY, which PostgreSQL ignores.
	_, _ = c.socket.Write(encode("E COPY t FROM STDIN | S"))
	c.read("G", 1)
	c.expect("d 1 | c | S | SELECT length('"+strings.Repeat("x", 3<<20)+"')",
		"COPY 1, I, <T>, [3145728], SELECT 1, I")
}

// testFailedCopy checks that the client of a COPY gets its error at once, and an answer to each Sync
// that PostgreSQL would answer.
func testFailedCopy(t *testing.T, url, direct string) {
	_, idle := startProxy(t, url)
	_, armed := startProxy(t, url, idleFaults...)
	// Each part is sent in one piece. The client then waits for the type of answer after "?".
	for _, parts := range [][]string{
		{"COPY t FROM STDIN ?G", "d x ?Z", "d 1 | c"},
		{"SELECT 1; COPY t FROM STDIN; SELECT 2 ?G", "d x ?Z"},
		{"E COPY t FROM STDIN | S ?G", "d x ?E", "c | S ?Z"},
		{"E COPY closed FROM STDIN | S ?Z", "c | S ?Z"},
		{"BEGIN ?Z", "E COPY closed FROM STDIN | S | S | d 1 | c | E SELECT 1 | S | ROLLBACK"},
		{"E COPY t FROM STDIN | S | d 1 | S | d x | S | S | c | E SELECT 1 | S"},
		{"E COPY t FROM STDIN | S | d x | c | E SELECT 1 | SELECT 2 | S"},
		{"E COPY t FROM STDIN | S | d 1 | f | S"}, {"E COPY t FROM STDIN | S | d 1 | H | S | c | S"},
		{"COPY closed FROM STDIN | S | c"}, {"COPY t FROM STDIN | S | d x | S | S | c"},
		{"COPY t FROM STDIN; COPY closed FROM STDIN; SELECT 1 | S | c | S | c"},
	} {
		talk := func(address string) (answers string) {
			c := connect(t, address)
			defer c.close()
			for _, part := range append(parts, "P end SELECT | C end | H ?3") {
				script, last, waits := strings.Cut(part, " ?")
				_, _ = c.socket.Write(encode(script))
				if waits {
					answers += c.read(last, 1) + ", "
				}
			}
			return answers + c.run("S")
		}
		for range 5 { // the error races with the client's messages
			if want, a, b := talk(direct), talk(idle), talk(armed); a != want || b != want {
				t.Fatalf("%q\n idle %s\narmed %s\n want %s", parts, a, b, want)
			}
		}
	}
}

func testReplication(t *testing.T, url, _ string) {
	_, address := startProxy(t, url, idleFaults...)
	c := connectWith(t, address, frame.Encode(&pgproto3.StartupMessage{
		ProtocolVersion: pgproto3.ProtocolVersion30,
		Parameters:      map[string]string{"user": "test", "database": "postgres", "replication": "database"},
	}))
	c.expect("SELECT pg_catalog.set_config('search_path', '', false)", "<T>, [], SELECT 1, I")
	c.expect("IDENTIFY_SYSTEM", "IDENTIFY_SYSTEM, I")
}
