package main

import (
	"os"
	"path"
	"strings"
	"testing"
	"time"

	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/testutil/testport"
)

func TestPostgresDeadlockVictim(t *testing.T) {
	client := connect(t, sharedPostgres(t).newDB().url())
	client.run("a: BEGIN; PUT x 1\nb: BEGIN; PUT y 2\na: PUT y 1 => WAITING")
	on := client.Clients()[1].Waits[0].For
	if on != (result.WaitsFor{Key: "y", Txn: 2, Reason: "lock"}) {
		t.Errorf("a waits for %+v", on)
	}
	results := ""
	for _, r := range client.Execute(parse("b: PUT x 2")[0], session.Place{}) {
		results += "<" + r.Answer() + ">"
	}
	assertContains(t, results, "<ERROR DEADLOCK>", "<OK>")
}

func TestSlowStatementIsNotWaiting(t *testing.T) {
	pg := sharedPostgres(t)
	testdb := pg.newDB()
	client := connect(t, testdb.url())
	pg.sql(t, "ALTER TABLE "+path.Base(testdb.path)+
		".kv ADD CHECK (pg_sleep(value::float)::text = '')")
	client.run("PUT a 0.3 => OK; BEGIN")
	ended := make(chan session.Result)
	go func() { ended <- client.try("PUT a 100") }()
	waitUntil(t, "it sleeps", func() bool {
		return pg.sql(t, "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'") != "[]"
	})
	client.Interrupt()
	assertContains(t, (<-ended).Error.Message, "interrupted: T2 is rolled back")
	client.run("GET a => ERROR TXN_ABORTED; ROLLBACK; CPUT a 0.3 0 => 0")
}

func TestWaitingForAnotherProgram(t *testing.T) {
	url := sharedPostgres(t).newDB().url()
	client, other := connect(t, url), connect(t, url)
	other.run("BEGIN; PUT a 1")
	client.run("INCR a => WAITING")
	other.run("COMMIT")
	client.run("AWAIT main; EXPECT 2")
	other.run("DELETE a")
	client.run("INCR a => 1; CHECK SERIALIZABLE")
}

func TestClosedConnectionIsReplaced(t *testing.T) {
	pg := sharedPostgres(t)
	client := connect(t, pg.newDB().url())
	client.run("zed: PUT a 1")
	assertContains(t, pg.sql(t, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "+
		"WHERE application_name = 'conclave zed'"), "[[t]]")
	client.run("zed: GET a => 1")
}

// A sequence is incremented in a second transaction of the session, like the record of an ENLIST.
func TestSideTransactionsShareAConnection(t *testing.T) {
	pg := sharedPostgres(t)
	testdb := pg.newDB()
	client := connect(t, testdb.url())
	client.run("CREATE TABLE t (id SERIAL PRIMARY KEY, n INT);")
	for range 5 {
		client.run("BEGIN; INSERT INTO t (n) VALUES (1); COMMIT")
	}
	// Each connection that has committed a write has a receipt.
	assertContains(t, pg.sql(t, "SELECT count(*) FROM "+path.Base(testdb.path)+".receipts"), "[[2]]")
}

// A session needs its own connection and the monitor, also for the reads of a key outside its transaction.
func TestDuplicateKeyNeedsNoThirdConnection(t *testing.T) {
	pg := sharedPostgres(t)
	pg.sql(t, "CREATE USER two PASSWORD '"+password+"' CONNECTION LIMIT 2; GRANT CREATE ON DATABASE postgres TO two")
	client := connect(t, strings.Replace(pg.newDB().url(), "ann:", "two:", 1))
	client.run("CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE); INSERT INTO t VALUES (1, 1)")
	client.run("CREATE TABLE c (id INT PRIMARY KEY, parent INT REFERENCES t)")
	client.run("INSERT INTO t VALUES (1, 2) => ERROR UNIQUE")
	for _, level := range []string{"READ COMMITTED", "SNAPSHOT", "SERIALIZABLE"} {
		for _, mode := range []string{"OPTIMISTIC", "PESSIMISTIC"} {
			client.run("BEGIN " + level + " " + mode + `
				INSERT INTO t VALUES (1, 2) => ERROR UNIQUE
				INSERT INTO t VALUES (2, 1) => ERROR UNIQUE
				INSERT INTO t VALUES (1, 1) ON CONFLICT DO NOTHING => 0
				INSERT INTO c VALUES (1, 1) => 1
				PUT "` + level + mode + `/1" 1; ROLLBACK`)
		}
	}
}

func TestPostgresPasswords(t *testing.T) {
	url := strings.Replace(sharedPostgres(t).newDB().url(), ":"+password, "", 1)
	assertContains(t, runProgram(t, 1, "--store", url, "-e", "GET a"), "PGPASSWORD")
	file := t.TempDir() + "/pgpass"
	must(t, os.WriteFile(file, []byte("*:*:*:ann:"+password), 0o600))
	for name, value := range map[string]string{"PGPASSWORD": password, "PGPASSFILE": file} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, value)
			runProgram(t, 0, "--store", url, "-e", "NODES")
		})
	}
}

func TestForeignTableIsNotWiped(t *testing.T) {
	pg := sharedPostgres(t)
	testdb := pg.newDB()
	pg.sql(t, "SET ROLE ann; CREATE SCHEMA "+path.Base(testdb.path)+" CREATE TABLE kv (k int, v int)")
	assertContains(t, runProgram(t, 1, "--store", testdb.url(), "--wipe"), "is not conclave's")
}

func TestNodesListsURLHosts(t *testing.T) {
	testdb := sharedPostgres(t).newDB()
	connect(t, testdb.via(testport.Address(t).String()+","+testdb.hosts)).
		run("PUT a 1; NODES => node=n1 state=down; EXPECT node=n2 state=up")
}

func TestScriptWaitsForAnotherProgram(t *testing.T) {
	url := sharedPostgres(t).newDB().url()
	other := connect(t, url)
	for _, c := range []struct{ held, next, failure string }{
		{"1", "", ""}, {"1", "EXPECT 2; GET n => 2", ""}, {"x", "", "NOT_INTEGER"},
	} {
		client := connect(t, url)
		other.run("BEGIN; PUT n " + c.held)
		client.SetPolicy(session.Stop)
		assertContains(t, client.Execute(parse("INCR n")[0], session.Place{})[0].Answer(), "WAITING")
		committed := make(chan session.Result)
		time.AfterFunc(100*time.Millisecond, func() { committed <- other.try("COMMIT") })
		client.run(c.next)
		failure := ""
		for _, f := range client.End().Failures {
			failure += f.Code
		}
		if <-committed; failure != c.failure {
			t.Errorf("%+v: the script ends with %q", c, failure)
		} else if failure == "" {
			other.run("GET n => 2")
		}
	}
}

func TestMissingStandbyIsUnknown(t *testing.T) {
	pg := sharedPostgres(t)
	url := strings.Replace(pg.newDB().url(), longTimeout, "?timeout=1s&client_min_messages=error", 1)
	client := connect(t, url)
	admin, err := pg.connect("admin") // pg.sql cannot restore the setting once the test has failed
	must(t, err)
	defer admin.Close(t.Context())
	setStandby := func(name string) {
		_, err := admin.Exec(t.Context(), "ALTER SYSTEM SET synchronous_standby_names = '"+name+"'")
		must(t, err)
		_, err = admin.Exec(t.Context(), "SELECT pg_reload_conf()")
		must(t, err)
	}
	setStandby("absent")
	defer setStandby("")
	waitUntil(t, "commits wait for the standby", func() bool {
		return client.try("INCR a").Error != nil
	})
	assertContains(t, client.run(`EXPECT ERROR OUTCOME_UNKNOWN; STATUS => UNKNOWN
		GET a => ERROR UNAVAILABLE; GET b => NIL`), "standby")
	setStandby("")
	waitUntil(t, "it can be read", func() bool { return client.try("GET a").Error == nil })
	client.run("STATUS T" + client.try("GET a").Value.S + " => COMMITTED")
}

// The test server's WAL writer is slow, so a crash loses every asynchronous commit.
func TestCommitSurvivesCrashWhateverTheDefault(t *testing.T) {
	pg := sharedPostgres(t)
	url := pg.newDB().url()
	connect(t, url).run("PUT a 0")
	pg.sql(t, "ALTER ROLE ann SET synchronous_commit = off")
	defer pg.sql(t, "ALTER ROLE ann RESET synchronous_commit")
	connect(t, url).run("PUT a 1")
	connect(t, url+"&synchronous_commit=off").run("PUT b 1")
	pg.crash()
	pg.start(t)
	connect(t, url).run("SCAN => a=1 b=1")
}

func TestCoordinatorWarnsOfUnsafeServer(t *testing.T) {
	pg := sharedPostgres(t)
	testdb := pg.newDB()
	args := []string{"--store", testdb.url(), "-e", "GET a"}
	assertLacks(t, runProgram(t, 0, args...), "warning")
	pg.sql(t, "ALTER TABLE "+path.Base(testdb.path)+".kv SET UNLOGGED")
	args = append(args, "--participant", "stock="+testport.Address(t).String())
	assertContains(t, runProgram(t, 0, args...), "decisions: fsync is off, kv is an unlogged table")
}
