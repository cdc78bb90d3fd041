package pgwire

import (
	"fmt"
	"strings"
	"testing"
)

// runParsed runs a query through the extended protocol. It returns the rows or the SQLSTATE.
func (c *client) runParsed(query string) string {
	result := c.PgConn().ExecParams(c.ctx, query, nil, nil, nil, nil).Read()
	if result.Err != nil {
		return stateOf(result.Err)
	}
	return fmt.Sprintf("%s", result.Rows)
}

// The caches have the latest schema and its plans, which an older snapshot must not get.
func TestSnapshotKeepsItsSchema(t *testing.T) {
	const query = "SELECT * FROM accounts"
	for _, read := range []func(*client, string) string{(*client).run, (*client).runParsed} {
		s := startServer(t, Config{})
		migrator := s.connect()
		for _, migration := range []string{
			"ALTER TABLE accounts ADD n int DEFAULT 5",
			"ALTER TABLE accounts DROP balance; ALTER TABLE accounts ADD s text DEFAULT 'x'",
			"ALTER TABLE accounts ALTER n TYPE numeric(3, 1)",
			"DROP TABLE accounts; CREATE TABLE accounts AS SELECT 'new' AS s",
		} {
			reader := s.connect()
			reader.script("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1 => 1")
			want := read(migrator, query)
			migrator.script(migration + "; SELECT 1 => 1")
			if read(migrator, query) == want {
				t.Errorf("%s has changed nothing", migration)
			}
			if got := read(reader, query); got != want {
				t.Errorf("after %s: got %s, want %s", migration, got, want)
			}
			reader.script("COMMIT => COMMIT")
		}
	}
}

// Each query follows one with the same text or shape, whose plan does not suit it.
func TestPlansAreSharedOnlyWhereValid(t *testing.T) {
	for _, read := range []func(*client, string) string{(*client).run, (*client).runParsed} {
		s := startServer(t, Config{})
		a, b := s.connect(), s.connect()
		expect := func(c *client, query, want string) {
			t.Helper()
			if got := strings.Trim(read(c, query), "[]"); got != want {
				t.Errorf("%s: got %s, want %s", query, got, want)
			}
		}
		for _, c := range []*client{a, b} {
			expect(c, "SELECT pg_backend_pid()", fmt.Sprint(c.PgConn().PID()))
		}

		const isMidnightUTC = "SELECT timestamptz '2024-01-01' = '2024-01-01 00:00+00'"
		b.script("SET TIME ZONE 'Asia/Tokyo' => SET")
		expect(a, isMidnightUTC, "t")
		expect(b, isMidnightUTC, "f")

		a.script(`CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE t (m mood) => CREATE TABLE
			BEGIN; ALTER TYPE mood ADD VALUE 'calm' => ALTER TYPE`)
		expect(a, "SELECT count(*) FROM t WHERE m = 'sad'", "0")
		expect(a, "SELECT count(*) FROM t WHERE m = 'calm'", "55P04")
	}
}

// The parser does not list the nodes of a large statement, so the cache cannot compare their positions.
func TestLargeStatementKeepsPositions(t *testing.T) {
	c := startServer(t, Config{}).connect()
	query := "id / 0 FROM accounts WHERE id IN (1" + strings.Repeat(", 1", 1000) + ")"
	for start, want := range map[string]string{"SELECT ": "line 1", "SELECT\n": "line 2"} {
		err := c.PgConn().ExecParams(c.ctx, start+query, nil, nil, nil, nil).Read().Err
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
