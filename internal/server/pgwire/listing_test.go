package pgwire

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
)

// observeListing returns a function that returns the statements that a dashboard has got, one a line.
func observeListing(db *database.DB) func() string {
	var listed []string
	cluster := console.Live(db)
	cluster.Lock()
	cluster.ObserveResults(func(_ *session.Sessions, r *session.Result, _ bool) {
		outcome := r.Outcome
		if r.Error != nil {
			outcome = r.Error.State
		}
		listed = append(listed, strings.Join(strings.Fields(fmt.Sprintln(r.Txn, r.Statement, outcome)), " "))
	})
	cluster.Unlock()
	return func() string {
		cluster.Lock()
		defer cluster.Unlock()
		return strings.Join(listed, "\n")
	}
}

func TestDashboardGetsEveryStatementOnce(t *testing.T) {
	s := startServer(t, Config{})
	listed := observeListing(s.db)
	c := s.connectAs("admin:teacher")
	c.script(`CREATE TABLE t (id int PRIMARY KEY) => CREATE TABLE
		BEGIN; INSERT INTO t VALUES (1); COMMIT => ~COMMIT
		INSERT INTO t VALUES (1) => 23505
		SELEC => 42601
		SET lock_timeout = 0 => SET
		GET k => ~
		CONCLAVE RESET => ok`)
	// These use the extended protocol.
	for _, sql := range []string{"BEGIN", "SHOW timezone", "COMMIT"} {
		if _, err := c.PgConn().ExecParams(c.ctx, sql, nil, nil, nil, nil).Close(); err != nil {
			t.Fatal(err)
		}
	}

	// The server's own transactions come first.
	const want = `T3 CREATE TABLE t (id int PRIMARY KEY)
BEGIN
T4 INSERT INTO t VALUES (1)
T4 COMMIT committed
T5 INSERT INTO t VALUES (1) 23505
SELEC 42601
SET lock_timeout = 0
T6 GET k
CONCLAVE RESET
BEGIN
SHOW timezone
COMMIT committed`
	if got := listed(); got != want {
		t.Errorf("the dashboard got:\n%s\nwant:\n%s", got, want)
	}
}

func TestDashboardGetsWhatTheClientGets(t *testing.T) {
	s := startServer(t, Config{})
	c := s.connectAs("admin:teacher")
	c.script(`CREATE TABLE p (id int PRIMARY KEY) => CREATE TABLE
		CREATE TABLE t (id int REFERENCES p DEFERRABLE INITIALLY DEFERRED) => CREATE TABLE
		INSERT INTO p VALUES (1) => ~INSERT`)
	listed := observeListing(s.db)
	c.script(`INSERT INTO t VALUES (1) => ~INSERT
		INSERT INTO t VALUES (2) => 23503
		SET statement_timeout = 200 => SET
		SELECT pg_sleep(600) => 57014`)

	const want = `INSERT INTO t VALUES (1)
INSERT INTO t VALUES (2) 23503
SET statement_timeout = 200
SELECT pg_sleep(600) 57014`
	if got := regexp.MustCompile(`T\d+ `).ReplaceAllString(listed(), ""); got != want {
		t.Errorf("the dashboard got:\n%s\nwant:\n%s", got, want)
	}
}
