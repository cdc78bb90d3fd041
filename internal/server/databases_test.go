package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"conclave/repl"
)

// startWith starts a server with a file of --init for each script.
func startWith(t *testing.T, scripts ...string) *instance {
	opts := Options{Listen: "0"}
	for i, script := range scripts {
		path := filepath.Join(t.TempDir(), strconv.Itoa(i)+".sql")
		if err := os.WriteFile(path, []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		opts.Init = append(opts.Init, path)
	}
	in, err := start(repl.Process(nil), opts)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { in.stop() })
	return in
}

// execIn runs a query on a new connection to a database.
func execIn(t *testing.T, in *instance, database, query string) error {
	endpoint := in.endpoint
	endpoint.Database = database
	conn, err := pgx.Connect(t.Context(), endpoint.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	_, err = conn.Exec(t.Context(), query)
	return err
}

func TestProgramGetsTheDatabaseOfADump(t *testing.T) {
	const create = "CREATE TABLE t (a int);\n"
	const dump = "SET row_security = off;\nCREATE DATABASE shop;\n\\connect shop\n" + create
	for _, test := range []struct {
		scripts []string
		want    string
	}{
		{[]string{dump}, "shop"},
		{[]string{dump, "INSERT INTO t VALUES (1)"}, "shop"},
		{[]string{"CREATE TABLE u (a int)", dump}, "shop"},
		{[]string{"CREATE DATABASE \"A b\";\n\\connect -reuse-previous=on \"dbname='A b'\"\n" + create}, "A b"},
		{[]string{create + dump}, "conclave"},
		{[]string{create}, "conclave"},
	} {
		in := startWith(t, test.scripts...)
		if err := execIn(t, in, in.endpoint.Database, "TABLE t"); err != nil || in.endpoint.Database != test.want {
			t.Errorf("%q: the program gets %s, and %v", test.scripts, in.endpoint.Database, err)
		}
	}
}

func TestCreateDatabaseHidesNoTablesOfAClient(t *testing.T) {
	const create = "CREATE TABLE t (a int)"
	for _, test := range []struct {
		init, name string
		queries    []string // under that name
		isRefused  bool
	}{
		{"", "app", []string{create}, true},
		{"", "conclave", []string{create}, true},
		{"", "app", []string{"SELECT 1"}, false},
		{"", "app", []string{create, "DROP TABLE t"}, false},
		{"", "app", []string{create, "DROP DATABASE IF EXISTS app"}, false},
		{create, "app", []string{"CREATE TABLE IF NOT EXISTS t (a int)"}, false},
		{create, "app", []string{"BEGIN; CREATE TABLE u (a int); ROLLBACK"}, false},
		{create, "app", []string{"CREATE TABLE u (a int)", "CONCLAVE RESET"}, false},
	} {
		in := startWith(t, test.init)
		for _, query := range test.queries {
			if err := execIn(t, in, test.name, query); err != nil {
				t.Fatal(err)
			}
		}
		err := execIn(t, in, "postgres", "CREATE DATABASE "+test.name)
		if (err != nil) != test.isRefused || (err != nil && !strings.Contains(err.Error(), "42P04")) {
			t.Errorf("%+v: got %v", test, err)
		}
		if err := execIn(t, in, test.name, "TABLE t"); (err == nil) != test.isRefused {
			t.Errorf("%+v: TABLE t returns %v", test, err)
		}
		if err := execIn(t, in, "postgres", "CREATE DATABASE other"); err != nil {
			t.Error(err)
		}
	}
}

func TestSettingsOfADumpNameTheirLine(t *testing.T) {
	for _, line := range []string{
		`ALTER DATABASE shop SET "TimeZone" TO 'Europe/Paris'`, "ALTER ROLE ann IN DATABASE shop SET work_mem TO '1MB'",
	} {
		path := filepath.Join(t.TempDir(), "dump.sql")
		if err := os.WriteFile(path, []byte("CREATE DATABASE shop;\n"+line+";\n\\connect shop\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := start(repl.Process(nil), Options{Listen: "0", Init: []string{path}})
		if got := fmt.Sprint(err); !strings.Contains(got, "dump.sql:2: ") || !strings.Contains(got, "Delete this line") ||
			strings.Contains(got, "--upstream") {
			t.Errorf("%s: got %s", line, got)
		}
	}
}
