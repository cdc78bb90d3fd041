//go:build unix

package difftest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/internal/server/pgwire"
	"conclave/repl/session"
	"conclave/util/testutil/pgtest"
)

var (
	statementCount = flag.Int("statements", 250, "compare this many random statements with PostgreSQL")
	firstSeed      = flag.Uint64("seed", 1000, "the seed of the first random case")
	maxFailures    = flag.Int("failures", 20, "stop comparing after this many differences")
)

// startConclave starts a server with an empty cluster, and returns its URL.
func startConclave(t *testing.T) string { return startCluster(t, session.Config{}) }

func startCluster(t *testing.T, config session.Config) string {
	db, err := database.Open(database.Config{Language: console.New(config)})
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := pgwire.New(db, pgwire.Config{})
	go server.Serve(l)
	t.Cleanup(func() {
		l.Close()
		server.Close()
		db.Close()
	})
	return fmt.Sprintf("postgres://test@%s/postgres?sslmode=disable", l.Addr())
}

// startPostgres returns the URL of a new PostgreSQL, or skips the test. Deadlocks are left to the
// tests, so that no result depends on a timer. A brief wait for autovacuum would look like one for a session.
func startPostgres(t *testing.T) string {
	settings := map[string]string{"postgresql.auto.conf": "max_prepared_transactions = 2\nautovacuum = off"}
	return pgtest.Start(t, settings).URL() + "&deadlock_timeout=1h"
}

// The statements that empty a server.
const (
	emptyPostgres = "DROP SCHEMA public CASCADE; CREATE SCHEMA public"
	emptyConclave = "CONCLAVE RESET"
)

func connect(t *testing.T, url string) *pgconn.PgConn {
	c, err := pgconn.Connect(context.Background(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Conn().Close() })
	return c
}

// answer is what a server has answered to the last statement of a query.
type answer struct {
	state   string   // the SQLSTATE of an error, or ""
	columns []string // as name:OID
	rows    []string // as psql prints them
	tag     pgconn.CommandTag
}

// query runs statements. One with $1 gets the value 1 through the extended protocol.
func query(c *pgconn.PgConn, text string) (a answer) {
	var err error
	if hasParameter(text) {
		a, err = readAnswer(c.ExecParams(context.Background(), text, [][]byte{[]byte("1")}, nil, nil, nil))
	} else {
		results := c.Exec(context.Background(), text)
		for results.NextResult() {
			a, _ = readAnswer(results.ResultReader()) // results.Close returns the error too
		}
		err = results.Close()
	}
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		return answer{state: pgErr.Code}
	} else if err != nil {
		return answer{state: err.Error()}
	}
	if !hasOrder(text) {
		slices.Sort(a.rows)
	}
	return a
}

func hasParameter(text string) bool {
	return strings.Contains(text, " $1") && !strings.Contains(text, "PREPARE")
}

// hasOrder reports whether the order of a statement's rows counts: it ends in ORDER BY, or fetches them.
func hasOrder(text string) bool {
	i := strings.LastIndex(text, "ORDER BY")
	endsInOrderBy := i >= 0 && strings.Count(text[i:], ")") <= strings.Count(text[i:], "(")
	return endsInOrderBy || strings.HasPrefix(text, "FETCH")
}

func readAnswer(r *pgconn.ResultReader) (a answer, err error) {
	for _, f := range r.FieldDescriptions() {
		a.columns = append(a.columns, fmt.Sprintf("%s:%d", f.Name, f.DataTypeOID))
	}
	for r.NextRow() {
		cells := make([]string, len(r.Values()))
		for i, cell := range r.Values() {
			cells[i] = string(cell)
			if cell == nil {
				cells[i] = "NULL"
			}
		}
		a.rows = append(a.rows, strings.Join(cells, "|"))
	}
	a.tag, err = r.Close()
	return a, err
}

func mustRun(t *testing.T, c *pgconn.PgConn, text string) {
	t.Helper()
	if a := query(c, text); a.state != "" {
		t.Fatalf("%s: error %s", text, a.state)
	}
}
