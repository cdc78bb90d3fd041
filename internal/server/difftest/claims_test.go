//go:build unix

package difftest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/repl/lang"
	"conclave/scripts"
	"conclave/util/testutil/pgtest"
)

// claim is what a lesson or HELP says about PostgreSQL, and a run that shows it on a real server.
//
// A line of run is "session: statement", and may end in "=> result": the values of the rows, an
// SQLSTATE, or "waits". "session: ..." is the result of the statement that waited. The line "crash"
// restarts the server, and "crash, and damage the log after the mark" also flips a byte of the first
// record that was written after the line "mark".
type claim struct{ quote, run string }

const seat = `
	alice: CREATE TABLE t (k TEXT PRIMARY KEY, v TEXT, coins INT)
	alice: INSERT INTO t VALUES ('alice', '', 100), ('bob', '', 100), ('seat', 'free', 0)
	alice: BEGIN %[1]s
	bob: BEGIN %[1]s
	alice: SELECT v FROM t WHERE k = 'seat' => free
	bob: SELECT v FROM t WHERE k = 'seat' => free
	alice: UPDATE t SET v = 'alice' WHERE k = 'seat'
	alice: UPDATE t SET coins = coins - 40 WHERE k = 'alice'
	bob: UPDATE t SET v = 'bob' WHERE k = 'seat' => waits
	alice: COMMIT`

const apples = `
	alice: CREATE TABLE t (n INT); INSERT INTO t VALUES (10)
	bob: BEGIN ISOLATION LEVEL %s
	bob: SELECT n FROM t => 10
	alice: BEGIN; UPDATE t SET n = 9
	bob: SELECT n FROM t => 10
	alice: COMMIT`

const writeSkew = `
	ann: CREATE TABLE t (k TEXT PRIMARY KEY, n INT); INSERT INTO t VALUES ('ann', 50), ('zoe', 50)
	ann: BEGIN ISOLATION LEVEL %[1]s
	zoe: BEGIN ISOLATION LEVEL %[1]s
	ann: SELECT n FROM t WHERE k = 'zoe' => 50
	zoe: SELECT n FROM t WHERE k = 'ann' => 50
	ann: UPDATE t SET n = -30 WHERE k = 'ann'
	zoe: UPDATE t SET n = -30 WHERE k = 'zoe'
	ann: COMMIT`

const oneRow = `
	alice: CREATE TABLE t (n INT); INSERT INTO t VALUES (1)`

var claims = []claim{
	{"In PostgreSQL, Bob's write would wait for Alice's COMMIT. At REPEATABLE READ it would then fail",
		fmt.Sprintf(seat, "ISOLATION LEVEL REPEATABLE READ") + `
		bob: ... => 40001`},
	{"At the default level, READ COMMITTED, he would commit too, and both would pay for one seat.",
		fmt.Sprintf(seat, "") + `
		bob: ...
		bob: SHOW transaction_isolation => read committed
		bob: UPDATE t SET coins = coins - 40 WHERE k = 'bob'; COMMIT
		alice: SELECT coins FROM t WHERE k <> 'seat' => 60 60`},
	// A fourth level, READ UNCOMMITTED, behaves as READ COMMITTED.
	{"There are three levels here, as in PostgreSQL", fmt.Sprintf(apples, "READ UNCOMMITTED") + `
		bob: SELECT n FROM t => 9`},
	{"PostgreSQL calls it REPEATABLE READ", fmt.Sprintf(writeSkew, "REPEATABLE READ") + `
		zoe: SELECT sum(n) FROM t => 20
		zoe: COMMIT
		ann: SELECT sum(n) FROM t => -60`},
	{"PostgreSQL's REPEATABLE READ would already reject his write.", fmt.Sprintf(apples, "REPEATABLE READ") + `
		bob: SELECT n FROM t => 10
		bob: UPDATE t SET n = 9 => 40001`},
	{"PostgreSQL's SERIALIZABLE tracks anti-dependencies, and aborts Zoe too.",
		fmt.Sprintf(writeSkew, "SERIALIZABLE") + `
		zoe: COMMIT => 40001`},
	{"PostgreSQL differs: it takes the first bad record for the end of the log.", oneRow + `
		mark
		alice: INSERT INTO t VALUES (2)
		alice: INSERT INTO t VALUES (3)
		crash, and damage the log after the mark
		alice: SELECT n FROM t => 1`},
	{"like a prepared transaction in XA and PostgreSQL. It holds its keys, across crashes", oneRow + `
		alice: BEGIN; UPDATE t SET n = 2; PREPARE TRANSACTION 'p'
		alice: SELECT n FROM t => 1
		crash
		bob: UPDATE t SET n = n * 10 => waits
		carol: COMMIT PREPARED 'p'
		bob: ...
		bob: SELECT n FROM t => 20`},
	{"the postgres dialect releases those taken since the savepoint", oneRow + `
		alice: BEGIN; SAVEPOINT s; UPDATE t SET n = 2
		bob: UPDATE t SET n = 3 => waits
		alice: ROLLBACK TO s
		bob: ...`},
	{"In the postgres dialect, every error aborts the transaction instead", oneRow + `
		alice: BEGIN; UPDATE t SET n = 2
		alice: SELECT 1 / 0 => 22012
		alice: COMMIT
		alice: SELECT n FROM t => 1`},
	{"the postgres dialect recovers from errors", oneRow + `
		alice: BEGIN; UPDATE t SET n = 2; SAVEPOINT s
		alice: SELECT 'x'::int => 22P02
		alice: ROLLBACK TO s; COMMIT
		alice: SELECT n FROM t => 2`},
	{"an open transaction is unchanged, except that it fails in the postgres dialect", oneRow + `
		alice: BEGIN; UPDATE t SET n = 2
		bob: BEGIN; SELECT n FROM t FOR UPDATE NOWAIT => 55P03
		bob: SELECT 1 => 25P02`},
	{"nothing has changed, except that it fails in the postgres dialect", `
		alice: BEGIN; ROLLBACK TO s => 3B001
		alice: SELECT 1 => 25P02`},
	{"until the transaction ends. In the postgres dialect they wait", oneRow + `
		alice: BEGIN; LOCK TABLE t
		bob: INSERT INTO t VALUES (2) => waits
		alice: COMMIT
		bob: ...`},
	{"Changes one of PostgreSQL's parameters for this session, or with LOCAL until the", `
		alice: SET application_name = 'session'
		alice: BEGIN; SET LOCAL application_name = 'local'
		alice: SHOW application_name => local
		alice: COMMIT
		alice: SHOW application_name => session
		bob: SELECT current_setting('application_name') = 'session' => f`},
	{"Comments nest, so each /* needs its own */", `
		alice: SELECT 1 /* a /* b */ ; */ + 1 => 2`},
	{"As in PostgreSQL, RENAME VALUE does not test a CHECK again, although one on mood::text can then fail", `
		alice: CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE t (m mood CHECK (m::text = 'sad'))
		alice: INSERT INTO t VALUES ('sad')
		alice: ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'
		alice: UPDATE t SET m = m => 23514`},
	{"The syntax is PostgreSQL's. The types are", `
		alice: CREATE TABLE t (a SMALLINT, b INT, c BIGINT, d SERIAL, e NUMERIC(5,2), f REAL, g DOUBLE PRECISION)
		alice: CREATE TABLE u (a TEXT, b VARCHAR(3), c CHAR(3), d BOOL, e DATE, f TIME, g TIMESTAMP)
		alice: CREATE TABLE v (a TIMESTAMPTZ, b INTERVAL, c UUID, d BYTEA, e JSON, f JSONB)`},
}

// notClaims are the sentences that name PostgreSQL and need no run of their own.
var notClaims = []string{
	"on PostgreSQL or etcd (--store)",
	"on PostgreSQL and etcd, that value can repeat at once", // these are conclave's stores too
	"SET dialect conclave | postgres",
	"sets isolation and mode: conclave, postgres",
	"PostgreSQL, MySQL and Redis syntax",
	// The other tests of this package compare the dialect with a real server.
	"SET dialect postgres also gives PostgreSQL's behaviour",
	"postgres: SQL behaves as in PostgreSQL",
}

// TestClaimsAreComplete checks that each quote is still said, and that a quote covers each place
// where a lesson or HELP names PostgreSQL.
func TestClaimsAreComplete(t *testing.T) {
	var text strings.Builder
	_ = fs.WalkDir(scripts.Lessons, ".", func(path string, _ fs.DirEntry, _ error) error {
		src, _ := fs.ReadFile(scripts.Lessons, path) // empty for a folder
		text.WriteString(regexp.MustCompile(`(?m)^SAY( Source: .*)?`).ReplaceAllString(string(src), ""))
		return nil
	})
	for _, topic := range lang.Topics() {
		page, _ := lang.Help(topic)
		text.WriteString(" " + page)
	}
	all := strings.Join(strings.Fields(text.String()), " ")
	rest := all
	for _, c := range claims {
		if !strings.Contains(all, c.quote) {
			t.Errorf("no lesson and no HELP says %q", c.quote)
		}
		rest = strings.ReplaceAll(rest, c.quote, "")
	}
	for _, sentence := range notClaims {
		rest = strings.ReplaceAll(rest, sentence, "")
	}
	for sentence := range strings.SplitSeq(rest, ". ") {
		if strings.Contains(strings.ToLower(sentence), "postgres") {
			t.Errorf("add a claim with a run for: %s", sentence)
		}
	}
}

func TestClaimsHoldOnPostgres(t *testing.T) {
	server := pgtest.Start(t, map[string]string{
		"postgresql.auto.conf": "max_prepared_transactions = 2\nautovacuum = off",
	})
	for _, c := range claims {
		t.Run(c.quote[:30], func(t *testing.T) {
			r := &claimRun{t: t, server: server, sessions: map[string]*claimSession{}}
			defer r.disconnect()
			r.query("setup", "DROP SCHEMA public CASCADE; CREATE SCHEMA public")
			for line := range strings.Lines(strings.TrimSpace(c.run)) {
				r.runLine(strings.TrimSpace(line))
			}
		})
	}
}

// claimRun is the run of one claim.
type claimRun struct {
	t        *testing.T
	server   pgtest.Server
	sessions map[string]*claimSession

	markFile   string // the segment of the log at the line "mark"
	markOffset int64
}

type claimSession struct {
	conn   *pgconn.PgConn
	result chan string // of the running statement
}

func (r *claimRun) runLine(line string) {
	name, rest, _ := strings.Cut(line, ": ")
	statement, want, _ := strings.Cut(rest, " => ")
	var got string
	switch {
	case line == "mark":
		place := r.query("setup", "SELECT * FROM pg_walfile_name_offset(pg_current_wal_insert_lsn())")
		if _, err := fmt.Sscan(place, &r.markFile, &r.markOffset); err != nil {
			r.t.Fatal(place, err)
		}
	case line == "crash":
		r.disconnect()
		r.server.Crash(func(string) {})
	case strings.HasPrefix(line, "crash, and damage"):
		r.disconnect()
		r.server.Crash(r.damageLog)
	case statement == "...":
		got = <-r.sessions[name].result
	default:
		got = r.resultOrWait(r.start(name, statement))
	}
	if got != want {
		r.t.Fatalf("%s: the result is %q", line, got)
	}
}

// start sends a statement in a session, which connects on first use.
func (r *claimRun) start(name, statement string) *claimSession {
	if r.sessions[name] == nil {
		conn, err := pgconn.Connect(r.t.Context(), r.server.URL())
		if err != nil {
			r.t.Fatal(err)
		}
		r.sessions[name] = &claimSession{conn: conn, result: make(chan string, 1)}
	}
	s := r.sessions[name]
	go func() { s.result <- describeResults(s.conn.Exec(r.t.Context(), statement).ReadAll()) }()
	return s
}

func (r *claimRun) query(name, statement string) string { return <-r.start(name, statement).result }

// resultOrWait returns the result of the session's statement, or "waits" once another blocks it.
func (r *claimRun) resultOrWait(s *claimSession) string {
	isBlocked := fmt.Sprintf("SELECT cardinality(pg_blocking_pids(%d)) > 0", s.conn.PID())
	for r.query("setup", isBlocked) != "t" {
		select {
		case result := <-s.result:
			return result
		default:
		}
	}
	return "waits"
}

// describeResults returns the SQLSTATE of err, or else the values of all rows.
func describeResults(results []*pgconn.Result, err error) string {
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		return pgErr.Code
	} else if err != nil {
		return err.Error()
	}
	var values []string
	for _, result := range results {
		for _, value := range slices.Concat(result.Rows...) {
			values = append(values, string(value))
		}
	}
	return strings.Join(values, " ")
}

// damageLog flips a byte in the header of the record at the mark.
func (r *claimRun) damageLog(dataDir string) {
	path := filepath.Join(dataDir, "pg_wal", r.markFile)
	segment, err := os.ReadFile(path)
	if err == nil {
		const txnIDOffset = 4
		segment[r.markOffset+txnIDOffset] ^= 0xff
		err = os.WriteFile(path, segment, 0o600)
	}
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *claimRun) disconnect() {
	for name, s := range r.sessions {
		s.conn.Conn().Close()
		delete(r.sessions, name)
	}
}
