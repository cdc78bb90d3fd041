package pgwire

import (
	"strings"
	"testing"
)

func TestReportCountsClientsTxns(t *testing.T) {
	s := startServer(t, Config{})
	a := s.connect()
	a.script("CREATE TABLE t (id serial PRIMARY KEY) => CREATE TABLE")
	a.script("BEGIN; " + strings.Repeat("INSERT INTO t DEFAULT VALUES; ", 20) + "ROLLBACK => ROLLBACK")
	report, _ := s.db.Close()
	wantParts(t, report, "1 commit, 1 abort", "no anomaly in 2 transactions")
}

func TestAnomalyListsFailedStatements(t *testing.T) {
	for _, c := range []struct{ sql, arg, listed, state string }{
		{sql: "INSERT INTO t VALUES (1)", state: "23505"},
		{sql: "INSERT INTO t VALUES ($1)", arg: "1", listed: "  -- $1 = 1", state: "23505"},
		{sql: "INSERT INTO t VALUES ($1)", arg: "one", state: "22P02"},
		{sql: "SELECT missing FROM t WHERE id = $1", arg: "1", state: "42703"},
		{sql: "INSERT INTO", state: "42601"},
		{sql: "INSERT INTO t VALUES (777)", state: "40P01"},
	} {
		s := startServer(t, Config{})
		a, b := s.connect(), s.connect()
		a.script("CREATE TABLE t (id int PRIMARY KEY) => CREATE TABLE")
		a.run("FAULT deadlock MATCHING '777'")
		a.script("BEGIN; SELECT id FROM t WHERE id = 1; SAVEPOINT s => SAVEPOINT")
		b.script("INSERT INTO t VALUES (1) => INSERT 0 1")
		if c.arg == "" {
			a.run(c.sql)
		} else {
			a.PgConn().ExecParams(a.ctx, c.sql, [][]byte{[]byte(c.arg)}, nil, nil, nil).Read()
		}
		a.script("ROLLBACK TO s; SELECT id FROM t WHERE id = 1 FOR UPDATE; COMMIT => COMMIT")
		report, _ := s.db.Close()
		wantParts(t, report, "SAVEPOINT s\n    "+c.sql+c.listed+"\n      failed with SQLSTATE "+c.state+
			"\n    ROLLBACK TO s\n    SELECT id")
	}
}
