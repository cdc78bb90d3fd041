package main

import (
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testport"
)

func TestScripts(t *testing.T) {
	runProgram(t, 0, "test", "testdata/all")
	forEachStore(t, func(t *testing.T, testdb testDB) {
		runProgram(t, 0, "test", "--store", testdb.url(), "testdata/all", "testdata/"+path.Base(t.Name()))
	})
}

// No statement, including any added later, may use the simulated cluster when there is none.
func TestEveryStatementHasResult(t *testing.T) {
	t.Chdir(t.TempDir())
	forEachStore(t, func(t *testing.T, testdb testDB) {
		for _, row := range lang.Rows() {
			t.Run(row.Word, func(t *testing.T) {
				client := connect(t, testdb.url())
				for _, st := range parse(row.Example + "\nSAVE saved.kv") {
					if len(client.Execute(st, session.Place{})) == 0 && !client.Quit() {
						t.Errorf("%s has no result", st.Canonical())
					}
				}
			})
		}
		assertContains(t, connect(t, testdb.url()).run(`CLUSTER NODES 3 SEED 1; PUT kept 1
			KILL n1 => ERROR UNSUPPORTED; WAL => ERROR UNSUPPORTED; STEP => ERROR UNSUPPORTED
			BACK => ERROR UNSUPPORTED; CLUSTER => ERROR UNSUPPORTED; RESET => ERROR UNSUPPORTED
			SET sync 1ms => ERROR UNSUPPORTED; BEGIN ON n1 => ERROR UNSUPPORTED
			GET kept => 1; NODES => node=n1 state=up role=leader`), "cannot kill a node")
	})
}

func TestPersistenceAndWipe(t *testing.T) {
	forEachStore(t, func(t *testing.T, testdb testDB) {
		other := testdb
		other.path += "2"
		for _, db := range []testDB{testdb, other} {
			assertLacks(t, runProgram(t, 0, "--json", "--store", db.url(),
				"-e", "PUT bob 1; PUT b 2; DELETE b"), `"time"`)
		}
		runProgram(t, 2, "--store", testdb.url(), "--wipe", "-e", "PUT")
		runProgram(t, 0, "compare", "hello", "--with", testdb.url())
		assertContains(t, runProgram(t, 0, "bench", "--store", testdb.url(),
			"--keys", "200", "--time", "50ms", "--clients", "2"), "per second")
		runProgram(t, 0, "--store", testdb.url(), "-e", "SCAN => bob=1; INCR bob; CHECK SERIALIZABLE")
		assertContains(t, runProgram(t, 0, "--store", testdb.url(), "--wipe"), "1 key deleted")
		runProgram(t, 0, "--store", testdb.url(), "-e", "SCAN => EMPTY")
		runProgram(t, 0, "--store", other.url(), "-e", "SCAN => bob=1")
		if testdb.scheme == "etcd://" {
			assertContains(t, "<"+etcdKeys(t, testdb.path+"/")+">", "<>")
		} else {
			assertContains(t,
				sharedPostgres(t).sql(t, "SELECT tablename FROM pg_tables WHERE schemaname = '"+
					path.Base(testdb.path)+"' ORDER BY 1"), "[[kv] [receipts]]")
		}
	})
}

func TestSaveRecordsServerResults(t *testing.T) {
	url, file := sharedPostgres(t).newDB().url(), filepath.Join(t.TempDir(), "run.kv")
	must(t, os.WriteFile(file+".csv", []byte("id,n\n1,2\n"), 0o666))
	runProgram(t, 0, "--store", url, "-e", "IMPORT "+lang.Quote(file+".csv")+" INTO t",
		"-e", `a: BEGIN; PUT k 1
		b: INCR k
		WAL => ERROR UNSUPPORTED
		a: COMMIT; SAVE `+lang.Quote(file))
	saved, err := os.ReadFile(file)
	must(t, err)
	assertContains(t, string(saved), "b: INCR k => WAITING\na: COMMIT => COMMITTED\nb: EXPECT 2\n")
	assertLacks(t, string(saved), password)
	assertContains(t, runProgram(t, 0, "--store", url, "--wipe", file), "CLUSTER is ignored")
}

func TestURLErrorsHidePassword(t *testing.T) {
	unused := testport.Address(t).String()
	for _, c := range []struct {
		url, want string
		code      int
	}{
		{"postgres://ann:PW@HOST/db", "connection refused", 1},
		{"postgres://HOST/db?password=PW", "connection refused", 1},
		{"etcd://HOST", "connection refused", 1},
		{"etcd://ann:PW@HOST?timeout=100ms", "UNAVAILABLE", 1},
		{"postgres://HOST/db?sslpassword=PW&sslmode=maybe", "sslmode", 2},
		{"postgres://ann:1/PW@HOST/db", "%2F", 2},
		{"postgres://ann:PW%@HOST/db", "%25", 2},
		{"postgres://ann:PW", "host:port", 2},
		{"mysql://ann:PW@HOST", "no store mysql", 2},
		{"password=PW", "is a URL", 2},
		{"", "is a URL", 2},
		{"etcd://", "host is missing", 2},
		{"etcd://HOST/a/b", "one word", 2},
		{"etcd://HOST?pasword=PW", "parameters", 2},
	} {
		url := strings.NewReplacer("PW", password, "HOST", unused).Replace(c.url)
		assertContains(t, runProgram(t, c.code, "--store", url, "-e", "GET a"), c.want)
	}
	assertContains(t, runProgram(t, 2, "postgres://ann:"+password+"@"+unused), "after --store")
	assertContains(t, runProgram(t, 2, "--wipe"), "needs --store")
}

func TestTablesPersist(t *testing.T) {
	forEachStore(t, func(t *testing.T, testdb testDB) {
		for _, statement := range []string{
			"CREATE TABLE t (id INT PRIMARY KEY, n INT)", "CREATE UNIQUE INDEX i ON t (n)",
			"INSERT INTO t VALUES (1, 1)", "INSERT INTO t VALUES (2, 1) => ERROR UNIQUE", "TABLES => ROWS 1",
			"EXPLAIN SELECT * FROM t", "DROP INDEX i", "INSERT INTO t VALUES (2, 1)",
		} {
			connect(t, testdb.url()).run(statement)
		}
	})
}

func TestSagasOfOtherProcesses(t *testing.T) {
	forEachStore(t, func(t *testing.T, testdb testDB) {
		client := connect(t, testdb.url())
		connect(t, testdb.url()).run("ann: SAGA trip; DO INCR a UNDO INCR a -1; PUT saga/other text")
		client.run("SAGAS => ROWS 1; EXPECT saga=trip state=open steps=1 session=ann")
		connect(t, testdb.url()).run("SAGA trip; SAGA CANCEL")
		client.run("SAGAS => saga=trip state=undone")
	})
}

func TestCompareLoadsValuesOfSites(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sites.kv")
	must(t, os.WriteFile(file, []byte(`CLUSTER SITES A=100 | B=50 C
		T1: BEGIN; INCR A; SCAN; COMMIT; STATUS T1
		RESET; SCAN
		CLUSTER; SCAN`), 0o666))
	forEachStore(t, func(t *testing.T, testdb testDB) {
		assertContains(t, runProgram(t, 0, "compare", file, "--with", testdb.url()), "the same results for 7")
	})
}
