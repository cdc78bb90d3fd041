package pgwire

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// urlOf returns the URL of a database.
func (s *testServer) urlOf(database string) string { return s.url("alice") + "&dbname=" + database }

func (s *testServer) connectTo(database string) *client {
	conn, err := pgx.Connect(s.t.Context(), s.urlOf(database))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { conn.PgConn().Conn().Close() })
	return &client{conn, s.t, s.t.Context()}
}

func TestDatabases(t *testing.T) {
	s := startServer(t, Config{})
	c := s.connect()
	c.script(`CREATE SCHEMA app; CREATE TYPE app.mood AS ENUM ('sad') => CREATE TYPE
CREATE TABLE app.t (id serial PRIMARY KEY, up int REFERENCES app.t, m app.mood) => CREATE TABLE
INSERT INTO app.t (m) VALUES ('sad') => INSERT 0 1
CREATE DATABASE empty => CREATE DATABASE
CREATE DATABASE empty => 42P04
CREATE DATABASE twin TEMPLATE conclave => CREATE DATABASE
SELECT pg_try_advisory_lock(1) => t`)
	s.connectTo("postgres").script("SELECT count(*) FROM app.t => 1")
	s.connectTo("empty").script(`SELECT * FROM accounts => 42P01
SELECT count(*) FROM pg_class => 0
DROP DATABASE empty => 55006`)
	s.connectTo("twin").script(`INSERT INTO app.t (up) VALUES (1) RETURNING id => 2
INSERT INTO app.t (up) VALUES (9) => 23503
ALTER TYPE app.mood RENAME VALUE 'sad' TO 'glad'; SELECT m FROM app.t WHERE id = 1 => glad
SELECT pg_try_advisory_lock(1) => t`)
	c.script(`SELECT m FROM app.t => sad
DROP DATABASE twin WITH (FORCE) => DROP DATABASE
DROP DATABASE twin => 3D000`)
	_, err := pgx.Connect(t.Context(), s.urlOf("twin"))
	if err == nil || !strings.Contains(err.Error(), "3D000") {
		t.Errorf("connecting to a dropped database: %v", err)
	}
	c.script("CREATE DATABASE twin => CREATE DATABASE")
	s.connectTo("twin").script("SELECT * FROM app.t => 42P01")
}

func TestDetailOfExpressionIndex(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script("CREATE TABLE t (e text); CREATE UNIQUE INDEX ON t (lower(e)); INSERT INTO t VALUES ('A') => INSERT 0 1")
	_, err := c.Exec(t.Context(), "INSERT INTO t VALUES ('a')")
	var pgErr *pgconn.PgError
	if !errors.As(err, &pgErr) || pgErr.Detail != "Key (lower(e))=(a) already exists." {
		t.Errorf("got %#v", err)
	}
}

func TestDeadlockOfSessionLocks(t *testing.T) {
	s := startServer(t, Config{})
	clients, results := []*client{s.connect(), s.connect()}, make(chan string)
	clients[0].script("SELECT pg_try_advisory_lock(0) => t")
	clients[1].script("SELECT pg_try_advisory_lock(1) => t")
	for i, c := range clients {
		go func() {
			result := c.run(fmt.Sprintf("SELECT 'granted' FROM pg_advisory_lock(%d)", 1-i))
			c.run("SELECT pg_advisory_unlock_all()")
			results <- result
		}()
	}
	if got := <-results + " " + <-results; got != "40P01 granted" && got != "granted 40P01" {
		t.Errorf("got %s", got)
	}
}

func TestPsqlCommandsInScript(t *testing.T) {
	const script = "\\restrict 9x\n\\set ON_ERROR_STOP on\nCREATE TABLE t (v text DEFAULT '\n\\i a');\n" +
		"COPY t FROM stdin;\n\\N\n\\.\n"
	if err := RunScript(openDB(t), "x.sql", script); err != nil {
		t.Error(err)
	}
	err := RunScript(openDB(t), "x.sql", script+"\\i other.sql\n")
	if err == nil || !strings.HasPrefix(err.Error(), `x.sql:8: \i is a command of psql`) {
		t.Errorf("got %v", err)
	}
}

func TestDeadlockOfReaderAndDDL(t *testing.T) {
	s := startServer(t, Config{})
	clients, results := []*client{s.connect(), s.connect()}, make(chan string)
	clients[0].run("CREATE TABLE t0 (k int); CREATE TABLE t1 (k int)")
	for i, c := range clients {
		c.run(fmt.Sprintf("BEGIN; SELECT * FROM t%d", i))
	}
	for i, c := range clients {
		go func() {
			result := c.run(fmt.Sprintf("TRUNCATE t%d", 1-i))
			c.run("ROLLBACK")
			results <- result
		}()
	}
	if got := <-results + " " + <-results; strings.Count(got, "40P01") != 1 {
		t.Errorf("got %s, want one deadlock", got)
	}
}
