//go:build unix

package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/repl/repltest"
)

// TestServedDashboard does what a teacher does with `conclave serve --dash`: it holds a student's
// COMMIT, steps to the votes, and kills the coordinator.
func TestServedDashboard(t *testing.T) {
	t.Parallel()
	program := filepath.Join(t.TempDir(), "conclave") // under this name, the test binary runs main
	if self, err := os.Executable(); err != nil || os.Symlink(self, program) != nil {
		t.Fatal("cannot link to the test binary")
	}
	x := repltest.NewTmux(t, 80, 24, nil,
		"sh", "-c", `"$0" serve --listen 0 --dash; echo exit code $?; exec cat`, program)
	x.Shows("Connect to ") // the URL alone is also printed before the dashboard starts
	url := regexp.MustCompile(`Connect to (\S+)`).FindStringSubmatch(x.Shows("sslmode=disable"))
	conn, err := pgconn.Connect(t.Context(), url[1]+"&application_name=ann")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	run := func(sql string) error { return conn.Exec(t.Context(), sql).Close() }
	// The two tables are placed on different nodes, so the commit has two phases.
	if err := errors.Join(run("CREATE TABLE a (id int PRIMARY KEY)"),
		run("CREATE TABLE b (id int PRIMARY KEY)"),
		run("BEGIN; INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)")); err != nil {
		t.Fatal(err)
	}
	x.Shows("ann    T3  INSERT INTO b VALUES (1)")

	x.Type(" ")
	x.Shows("paused")
	committed := make(chan error, 1)
	go func() { committed <- run("COMMIT") }()
	x.Shows("votes 0/2")
	x.Type("nnn")
	x.Shows("votes 1/2")
	if len(committed) > 0 {
		t.Fatalf("COMMIT did not wait: %v", <-committed)
	}
	x.Type(":KILL n1\r")
	x.Shows("T3 of ann is in doubt on n1 and n2")
	var failure *pgconn.PgError
	if err := <-committed; !errors.As(err, &failure) || failure.Code != "40003" {
		t.Errorf("COMMIT returned %v, want an unknown outcome", err)
	}

	x.Type(":BACK\r")
	x.Shows("the dashboard of a server only inspects")
	x.Type("q")
	x.Shows("conclave: 2 commits")
	x.Shows("exit code 0")
}
