package pgwire

import (
	"fmt"
	"strings"
	"testing"

	"conclave/internal/server/console"
	"conclave/internal/sessionapi/live"
	"conclave/repl/session"
)

func TestDashboardGetsEveryStatementOnce(t *testing.T) {
	s := startServer(t, Config{})
	var listed []string
	cluster := console.Live(s.db)
	cluster.Lock()
	cluster.(live.ResultSource).ObserveResults(func(_ *session.Sessions, r *session.Result, _ bool) {
		outcome := r.Outcome
		if r.Error != nil {
			outcome = r.Error.State
		}
		listed = append(listed, strings.Join(strings.Fields(fmt.Sprintln(r.Txn, r.Statement, outcome)), " "))
	})
	cluster.Unlock()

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

	cluster.Lock()
	defer cluster.Unlock()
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
	if got := strings.Join(listed, "\n"); got != want {
		t.Errorf("the dashboard got:\n%s\nwant:\n%s", got, want)
	}
}
