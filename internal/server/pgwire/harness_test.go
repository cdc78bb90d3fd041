package pgwire

import (
	"conclave/sql/memory"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
)

const accounts = `CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
INSERT INTO accounts VALUES (1, 100), (42, 100);`

// testServer is a server on a loopback port, with the table accounts.
type testServer struct {
	t    testing.TB
	db   *database.DB
	port int
}

func openDB(t testing.TB) *database.DB { return openDBWithBudget(t, nil) }

func openDBWithBudget(t testing.TB, budget *memory.Budget) *database.DB {
	db, err := database.Open(database.Config{
		Language: console.New(session.Config{}),
		Level:    database.DefaultLevel, Check: true, Memory: budget,
		Init: func(db *database.DB) error { return RunScript(db, "accounts.sql", accounts) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return db
}

func startServer(t testing.TB, config Config) *testServer { return serveDB(t, openDB(t), config) }

func serveDB(t testing.TB, db *database.DB, config Config) *testServer {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := New(db, config)
	go server.Serve(l)
	t.Cleanup(func() {
		l.Close()
		server.Close()
	})
	return &testServer{t, db, l.Addr().(*net.TCPAddr).Port}
}

func (s *testServer) url(user string) string {
	return fmt.Sprintf("postgres://%s@127.0.0.1:%d/test?sslmode=disable", user, s.port)
}

// client is a connection whose methods fail the test on an unexpected result.
type client struct {
	*pgx.Conn
	t   testing.TB
	ctx context.Context // ends a statement that hangs
}

func (s *testServer) connect() *client { return s.connectAs("alice") }

func (s *testServer) connectAs(user string) *client {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	s.t.Cleanup(cancel)
	conn, err := pgx.Connect(ctx, s.url(user))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { conn.PgConn().Conn().Close() })
	return &client{conn, s.t, ctx}
}

// stateOf returns the SQLSTATE of an error, or "closed" if it has none.
func stateOf(err error) string {
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
		return failure.Code
	}
	return "closed"
}

// run sends a simple query. It returns the last statement's rows as "a|b,c|d", its tag if it has no
// result set, or the SQLSTATE.
func (c *client) run(sql string) string {
	results, err := c.PgConn().Exec(c.ctx, sql).ReadAll()
	if err != nil {
		c.t.Logf("%s: %v", sql, err)
		return stateOf(err)
	}
	if len(results) == 0 {
		return ""
	}
	last := results[len(results)-1]
	if len(last.Rows) == 0 {
		return last.CommandTag.String()
	}
	var rows []string
	for _, row := range last.Rows {
		var fields []string
		for _, field := range row {
			fields = append(fields, string(field))
		}
		rows = append(rows, strings.Join(fields, "|"))
	}
	return strings.Join(rows, ",")
}

// script runs lines of the form "query => result". A result that starts with ~ must only be
// contained in the answer.
func (c *client) script(lines string) {
	c.t.Helper()
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		sql, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		got := c.run(sql)
		if part, is := strings.CutPrefix(want, "~"); is && !strings.Contains(got, part) ||
			!is && got != want {
			c.t.Fatalf("%s: got %q, want %q", sql, got, want)
		}
	}
}

// start runs a query that blocks, and returns once observer sees it wait.
func (c *client) start(observer *client, sql string) <-chan string {
	c.t.Helper()
	pid, result := c.PgConn().PID(), make(chan string, 1)
	go func() { result <- c.run(sql) }()
	for observer.run(fmt.Sprintf("SELECT pg_isolation_test_session_is_blocked(%d, '')", pid)) != "t" {
		if len(result) > 0 || c.ctx.Err() != nil {
			c.t.Fatalf("%s did not block: %s", sql, <-result)
		}
	}
	return result
}

func expect(t testing.TB, result <-chan string, want string) {
	t.Helper()
	if got := <-result; got != want {
		t.Fatalf("got %q, want %q", got, want)
	}
}
