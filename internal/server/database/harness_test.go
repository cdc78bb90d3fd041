package database_test

import (
	"cmp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
	"conclave/sql/builtin"
	"conclave/sql/conn"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// These tests use a database without the protocol, on the fake clock of package synctest. The tests
// of package pgwire cover what a client sees.

// testDB is a database with the table t. It counts what the database asks of its cluster.
type testDB struct {
	*database.DB
	t              *testing.T
	cluster        *engine.Cluster // the first one
	uses, advances int
	isClosed       bool
}

type countingLanguage struct {
	database.Language
	db *testDB
}

type countingConsole struct {
	database.Console
	db *testDB
}

func (l countingLanguage) Start() (database.Console, error) {
	c, err := l.Language.Start()
	if err != nil || l.db.cluster != nil {
		return c, err
	}
	l.db.cluster = c.Cluster()
	return countingConsole{c, l.db}, nil
}

func (c countingConsole) Cluster() *engine.Cluster {
	c.db.uses++
	return c.Console.Cluster()
}

func (c countingConsole) Advance(d time.Duration) {
	c.db.advances++
	c.Console.Advance(d)
}

// withDB runs a test on a new database. dir is its data folder, or "".
func withDB(t *testing.T, dir string, config database.Config, test func(*testDB)) {
	synctest.Test(t, func(t *testing.T) {
		db := &testDB{t: t}
		config.Language = countingLanguage{console.New(session.Config{Dir: dir}), db}
		config.Level = cmp.Or(config.Level, database.DefaultLevel)
		var err error
		if db.DB, err = database.Open(config); err != nil {
			t.Fatal(err)
		}
		defer db.close()
		if db.Recovered() == "" {
			c := db.connect()
			c.script("CREATE TABLE t (k int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0) => INSERT 0 2")
			c.Close()
		}
		test(db)
	})
}

func (db *testDB) close() (report string, failed bool) {
	if db.isClosed {
		return "", false
	}
	db.isClosed = true
	report, outcome := db.Close()
	return report, outcome == verdict.Fail
}

// client is a connection. Its function work(ms) holds the database's mutex for that long.
type client struct {
	*database.Conn
	db      *database.DB
	t       *testing.T
	timeout time.Duration // of each wait
	// interrupted, if it is set, answers whether a computing statement must stop.
	interrupted func() *sqlerr.Error
}

func (db *testDB) connect() *client {
	return db.connectAs(database.Identity{User: "ann", IsAdmin: true})
}

func (db *testDB) connectAs(identity database.Identity) *client {
	c, functions := &client{db: db.DB, t: db.t, timeout: time.Minute}, conn.Functions{}
	functions.Define("work", types.Bool, func(_ *builtin.Context, v []types.Value) (types.Value, *sqlerr.Error) {
		time.Sleep(time.Duration(v[0].N) * time.Millisecond)
		return types.OfBool(c.Poll() == nil), nil
	}, types.Int4)
	c.Conn = db.Connect(identity, c, functions)
	if err := c.SelectDatabase(); err != nil {
		db.t.Fatal(err)
	}
	return c
}

func (c *client) Wait(done <-chan struct{}, _ bool) *sqlerr.Error {
	select {
	case <-done:
		return nil
	case <-time.After(c.timeout):
		return sqlerr.New(sqlerr.QueryCanceled, "timeout")
	}
}

func (*client) Copy(*conn.Statement) (conn.Result, *sqlerr.Error) {
	return conn.Result{}, sqlerr.Unsupported("COPY")
}

func (c *client) Interrupted() *sqlerr.Error {
	if c.interrupted == nil {
		return nil
	}
	return c.interrupted()
}

func (*client) Terminate(uint32) {}

// run runs a query. It returns the rows of its last statement, or else its tag, or the SQLSTATE.
func (c *client) run(query string) string {
	result, err := c.execute(query)
	if err != nil {
		return err.State
	}
	return cmp.Or(formatRows(result), result.Tag)
}

// execute runs a query, and returns the result of its last statement.
func (c *client) execute(query string) (result conn.Result, err *sqlerr.Error) {
	for _, text := range conn.Split(query, c.db) {
		st, err := conn.Parse(text, c.db)
		if err == nil {
			result, err = c.SQL.Execute(st, nil)
		}
		if err != nil {
			c.Abort(err)
			return result, err
		}
	}
	if err := c.SQL.CommitImplicit(); err != nil {
		c.Abort(err)
		return result, err
	}
	return result, nil
}

func formatRows(result conn.Result) string {
	var rows []string
	for _, row := range result.Rows {
		var cells []string
		for _, v := range row {
			cells = append(cells, v.Text(nil))
		}
		rows = append(rows, strings.Join(cells, "|"))
	}
	return strings.Join(rows, ",")
}

// script runs lines of the form "query => part of the result".
func (c *client) script(lines string) {
	c.t.Helper()
	for line := range strings.Lines(lines) {
		query, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		if got := c.run(query); !strings.Contains(got, want) {
			c.t.Fatalf("%.200s: got %.300q, want %q", query, got, want)
		}
	}
}

// takes runs a script that must last exactly d.
func (c *client) takes(d time.Duration, lines string) {
	c.t.Helper()
	start := time.Now()
	if c.script(lines); time.Since(start) != d {
		c.t.Errorf("%.200s took %v, want %v", lines, time.Since(start), d)
	}
}

// background starts a query, and returns when it has ended or waits.
func (c *client) background(query string) <-chan string {
	result := make(chan string, 1)
	go func() { result <- c.run(query) }()
	synctest.Wait()
	return result
}

// sleep returns after d, when no other goroutine can run.
func sleep(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}
