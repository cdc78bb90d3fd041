//go:build unix

package server

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"conclave/internal/server/child"
	"conclave/internal/server/fault"
	"conclave/repl"
	"conclave/util/testutil/pgtest"
)

const shop = `DROP TABLE IF EXISTS accounts, payments, ledger, jobs, tags, docs;
CREATE TABLE accounts (id int PRIMARY KEY, balance int, plan text, seen timestamptz, version int DEFAULT 1);
CREATE TABLE payments (key text PRIMARY KEY, amount int);
CREATE TABLE ledger (id serial PRIMARY KEY, n int, note text);
CREATE TABLE jobs (id int PRIMARY KEY, state text DEFAULT 'new', tries int DEFAULT 0);
CREATE TABLE tags (account int, tag text);
CREATE TABLE docs (id int PRIMARY KEY, doc jsonb, log jsonb, lines text, seen timestamptz);
INSERT INTO docs VALUES (1, '{"log": [{"a": "["}]}', '[]', '');
INSERT INTO accounts (id, balance) VALUES (1, 100), (2, 100);
INSERT INTO jobs (id) VALUES (1), (2), (3)`

// The verdicts on a program.
const (
	passes       = "passes"
	fails        = "fails"
	hasNoVerdict = "has no verdict"
)

var exitCodes = map[string]int{passes: 0, fails: 1, hasNoVerdict: 2}

// retrier is a program with a retry loop. The first commit of its first request is hidden from it.
type retrier struct {
	name string
	// script has the statements of a request, separated by "; ". One that ends in "?" ends the request if it finds
	// no row, and one that ends in "!" if it finds one. These values are bound as parameters:
	//
	//	{request}  the request's number       {key}    a random key of the request
	//	{attempt}  a count of all attempts    {new}    a random key of the attempt
	//	{read}     the latest integer result  {less}   that minus 30
	//	{now}      the client's time
	script   string
	later    string // the script of all attempts after the first, if that differs
	between  string // a transaction after an error, before the retry
	requests int    // 1 if it is 0
	goesOn   bool   // after an error it goes on to its next request
	lookup   string // a statement after an error; if it finds a row, the request is not retried
	fault    string // a second fault
	ignore   string

	want         string
	wantUpstream string // if that differs
	wantText     string
}

const (
	debit    = "UPDATE accounts SET balance = balance - 30 WHERE id = 1"
	read     = "SELECT balance FROM accounts WHERE id = 1"
	claim    = "SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED"
	next     = "SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1"
	note     = "INSERT INTO tags VALUES (1, 'note')"
	touch    = "UPDATE accounts SET seen = now() WHERE id = 2"
	finish   = "UPDATE jobs SET state = 'done', tries = tries + 1 WHERE id = {read}"
	useKey   = "INSERT INTO payments VALUES ({key}, 30)"
	newKey   = "INSERT INTO payments VALUES ({new}, 30)"
	orIgnore = " ON CONFLICT DO NOTHING?"
	findKey  = "SELECT 1 FROM payments WHERE key = {key}"
	record   = "INSERT INTO ledger (n) VALUES (30)"
	collect  = "UPDATE accounts SET balance = balance + (SELECT count(*) FROM jobs WHERE state = 'new'), seen = now() " +
		"WHERE id = 1"
	event  = `'{"event": "paid"}'`
	upsert = "INSERT INTO accounts (id, balance) VALUES "
	onID   = " ON CONFLICT (id) DO UPDATE SET balance = "
)

var correctRetriers = []retrier{
	{name: "DO NOTHING", script: useKey + orIgnore + "; " + debit, requests: 2},
	{name: "23505", script: useKey + "; " + debit, requests: 2},
	{name: "23505 after the update", script: debit + "; " + useKey, requests: 2},
	{name: "rollback after the update", script: debit + "; " + useKey + orIgnore, requests: 2},
	{name: "key by SELECT", script: findKey + "!; " + useKey + "; " + debit, requests: 2},
	{name: "key by SELECT under a lock", script: read + " FOR UPDATE; " + findKey + "!; " + useKey + "; " + debit, requests: 2},
	{name: "key by SELECT after the error", script: useKey + "; " + debit, lookup: findKey, requests: 2},
	{name: "numbered keys", script: "INSERT INTO payments VALUES ('p' || {request}::int, 30)" + orIgnore + "; " + debit, requests: 2},
	{name: "a retry that conflicts", script: debit + "; " + useKey, requests: 2, fault: "deadlock EVERY 2"},
	{name: "key in WITH", requests: 2,
		script: "WITH k AS (" + useKey + " ON CONFLICT DO NOTHING RETURNING 1) " + debit + " AND EXISTS (SELECT 1 FROM k)"},
	{name: "constant", script: "UPDATE accounts SET plan = 'pro' WHERE id = 1"},
	{name: "constant after a read", script: "SELECT 1, plan FROM accounts; UPDATE accounts SET plan = 'pro', seen = {now}"},
	{name: "two constants", script: "SELECT 1, plan FROM accounts; UPDATE accounts SET plan = 'a', seen = now(); " +
		"UPDATE accounts SET plan = 'b'"},
	{name: "upsert of constants", script: upsert + "(7, 5)" + onID + "excluded.balance, seen = now()"},
	{name: "now", script: "UPDATE accounts SET seen = now() WHERE id = 1"},
	{name: "new token", script: "SELECT 1, plan FROM accounts WHERE id = 1; UPDATE accounts SET plan = {new} WHERE id = 1"},
	{name: "worker", script: claim + "?; " + finish, requests: 3},
	{name: "worker with results", script: claim + "?; " + finish + "; INSERT INTO ledger (n) VALUES ({read})", requests: 3},
	{name: "worker with equal results and a total", script: claim + "?; " + finish + "; " + record + "; " + debit, requests: 3},
	{name: "worker in one statement", requests: 3,
		script: "UPDATE jobs SET state = 'done', tries = tries + 1 WHERE id = (" + claim + ") RETURNING id?; " + record},
	{name: "worker that waits for its lock", script: next + " FOR UPDATE?; " + finish + "; " + debit, requests: 3},
	{name: "worker without a lock", script: next + "?; DELETE FROM jobs WHERE id = {read}; " + record, requests: 3},
	{name: "worker that picks in its UPDATE", requests: 3,
		script: "UPDATE jobs SET state = 'done' WHERE id = (" + next + ")?; " + debit},
	{name: "23505 after a lock", script: useKey + "; " + debit, later: read + " FOR UPDATE; " + useKey + "; " + debit, requests: 2},
	{name: "constant after a lock", script: "UPDATE accounts SET plan = 'pro'", later: read + "; UPDATE accounts SET plan = 'pro'"},
	{name: "a part of it before the retry", script: useKey + "; " + debit, between: debit},
	{name: "a part of it after a lookup", script: useKey + "; " + debit, lookup: findKey, later: debit, requests: 2},
	{name: "another kind of request", script: note + "; " + debit, later: record + "; " + debit},
	{name: "loader", script: "INSERT INTO ledger (n) VALUES ({request}) RETURNING id", requests: 3, goesOn: true,
		wantText: "No retry was recognized."},
	{name: "each account", script: "UPDATE accounts SET balance = balance + 1 WHERE id = {request}", requests: 2, goesOn: true},
	{name: "guard by state", script: "UPDATE jobs SET state = 'done' WHERE id = 1 AND state = 'new'?; " + debit},
	{name: "guard by version", script: "UPDATE accounts SET balance = balance - 30, version = 2 WHERE id = 1 AND version = 1"},
	{name: "replacement", script: "DELETE FROM tags WHERE account = 1; INSERT INTO tags VALUES (1, 'a')"},
	{name: "COALESCE", script: "UPDATE accounts SET plan = coalesce(plan, 'free') WHERE id = 1"},
	{name: "batches", requests: 3,
		script: "UPDATE jobs SET tries = tries + 1 WHERE id IN (SELECT id FROM jobs WHERE tries = 0 ORDER BY id LIMIT 1)"},
	{name: "ignored table", script: "UPDATE accounts SET plan = 'pro'; " + record, ignore: "public.Ledger"},
	{name: "ignored column", script: "UPDATE accounts SET plan = 'pro', version = version + 1", ignore: "accounts.version",
		wantText: "Its only certain repetitions are those of --ignore."},
	{name: "minus zero", script: "UPDATE accounts SET balance = balance - 0", wantUpstream: hasNoVerdict},
	{name: "negative default", script: "UPDATE accounts SET balance = COALESCE(balance, -1)"},
	{name: "settlement", script: "UPDATE accounts SET balance = balance + version, version = 0"},
	{name: "guard by CASE",
		script: "UPDATE accounts SET balance = CASE WHEN plan IS NULL THEN balance - 30 ELSE balance END, plan = 'pro'"},
	{name: "upsert that adds zero", script: upsert + "(7, 0)" + onID + "accounts.balance + excluded.balance",
		wantUpstream: hasNoVerdict},
	{name: "settlement of deleted rows", script: collect + "; DELETE FROM jobs WHERE id > 0"},
	{name: "settlement in WITH", script: "WITH gone AS (DELETE FROM jobs WHERE id > 0 RETURNING id) " +
		"UPDATE accounts SET balance = balance + (SELECT count(*) FROM gone), seen = now() WHERE id = 1"},
	{name: "settlement of marked rows", script: collect + "; UPDATE jobs SET state = 'done' WHERE state = 'new'",
		want: hasNoVerdict},
	{name: "merge", script: "UPDATE docs SET doc = doc || " + event + ", seen = now()"},
	{name: "merge of a list", script: `UPDATE docs SET doc = doc || '{ "items": [{"id": 1}]}', seen = now()`},
	{name: "merge of a time and a token",
		script: "UPDATE docs SET doc = doc || jsonb_build_object('at', now(), 'token', {new}::text)"},
	{name: "merge after another one", script: "UPDATE docs SET doc = doc || " + event,
		between: `UPDATE docs SET doc = doc || '{"b": {"c": 1}}' WHERE id = 1`},
	{name: "merge beside an ignored log", ignore: "docs.log",
		script: "UPDATE docs SET doc = doc || " + event + ", log = log || " + event},
	{name: "ignored arithmetic", script: "UPDATE accounts SET version = version + id", ignore: "accounts.version"},
}

var wrongRetriers = []retrier{
	{name: "ledger with the new balance", script: debit + " RETURNING balance; INSERT INTO ledger (n) VALUES ({read})",
		wantText: "pass --ignore accounts.balance.\n  That stops checking accounts.balance"},
	{name: "new key", script: newKey + orIgnore + "; " + debit, wantText: "--ignore payments --ignore accounts.balance"},
	{name: "new key by SELECT", script: "SELECT 1 FROM payments WHERE key = {new}!; " + newKey + "; " + debit},
	{name: "new key after the update", script: debit + "; " + newKey, requests: 2},
	{name: "new key in WITH",
		script: "WITH k AS (" + newKey + " ON CONFLICT DO NOTHING RETURNING 1) " + debit + " AND EXISTS (SELECT 1 FROM k)"},
	{name: "plain INSERT", script: record, wantText: "inserts into ledger again"},
	{name: "INSERT with a time and a key", script: "INSERT INTO ledger (note) VALUES ({new}::text || {now}::timestamptz::text)"},
	{name: "read and write back", script: read + "; UPDATE accounts SET balance = {less} WHERE id = 1"},
	{name: "optimistic lock", script: read + "; UPDATE accounts SET balance = {less} WHERE id = 1 AND balance = {read}"},
	{name: "names of an ORM",
		script: `UPDATE public."accounts" AS a SET "balance" = (a."balance" - 30) WHERE (a."id" = 1 AND a.balance >= 30)`},
	{name: "upsert that adds", script: upsert + "(7, 5)" + onID + "accounts.balance + excluded.balance"},
	{name: "upsert without columns", wantUpstream: hasNoVerdict,
		script: "INSERT INTO accounts VALUES (7, 5)" + onID + "accounts.balance + excluded.balance"},
	{name: "two constants", script: "UPDATE accounts SET balance = balance - 30 - 1", wantUpstream: hasNoVerdict},
	{name: "a fee that is set again", script: "UPDATE accounts SET balance = balance - version, version = 1",
		wantUpstream: hasNoVerdict},
	{name: "a subquery whose rows are not all deleted", wantUpstream: passes,
		script: "UPDATE accounts SET balance = balance - (SELECT count(*) FROM jobs); DELETE FROM jobs WHERE id = 1"},
	{name: "GREATEST", script: "UPDATE accounts SET balance = greatest(balance - 30, 0)", wantUpstream: hasNoVerdict},
	{name: "price by a subquery", wantUpstream: hasNoVerdict, wantText: "--ignore accounts.balance",
		script: "UPDATE accounts SET balance = balance - (SELECT id FROM jobs WHERE id = 3) WHERE id = 1"},
	{name: "parameter with casts",
		script: "UPDATE accounts SET balance = (COALESCE(accounts.balance, 0)::int - CAST({request} AS int)) WHERE id = 1"},
	{name: "append", script: "UPDATE jobs SET state = state || '!' WHERE id = 1"},
	{name: "append of an object", script: "UPDATE docs SET log = log || " + event + "::jsonb", wantUpstream: passes},
	{name: "append of a built object", wantUpstream: passes,
		script: "UPDATE docs SET log = log || jsonb_build_object('at', now()), seen = now()"},
	{name: "append of an object in an array", wantUpstream: hasNoVerdict,
		script: "UPDATE docs SET log = log || jsonb_build_array(jsonb_build_object('event', 'paid'))"},
	{name: "append to an inner array", wantUpstream: passes,
		script: "UPDATE docs SET doc = doc || jsonb_build_object('log', (doc->'log') || " + event + "::jsonb)"},
	{name: "append of an object to a text", script: "UPDATE docs SET lines = lines || " + event, wantUpstream: passes},
	{name: "rate limit", wantUpstream: hasNoVerdict, script: "UPDATE accounts SET seen = now(), " +
		"version = CASE WHEN seen < now() - interval '1 minute' THEN 1 ELSE version + 1 END"},
	{name: "rate limit by the client's clock", wantUpstream: hasNoVerdict, script: "UPDATE accounts SET seen = {now}, " +
		"version = CASE WHEN seen < now() - interval '1 minute' THEN 1 ELSE version + 1 END"},
	{name: "append with a separator", script: "UPDATE jobs SET state = concat_ws(',', state, '!') WHERE id = 1",
		wantUpstream: hasNoVerdict},
	{name: "append of a column", script: "UPDATE jobs SET state = state || id WHERE id = 1", wantUpstream: hasNoVerdict},
	{name: "upsert that appends, without columns", wantUpstream: hasNoVerdict,
		script: "INSERT INTO jobs VALUES (1, '!') ON CONFLICT (id) DO UPDATE SET state = jobs.state || excluded.state"},
	{name: "sum of deleted rows", wantUpstream: hasNoVerdict,
		script: "UPDATE accounts SET balance = balance + (SELECT sum(id) FROM jobs); DELETE FROM jobs WHERE id > 0"},
	{name: "after a deadlock", script: debit, fault: "deadlock EVERY 2"},
	{name: "after a conflict", script: debit, fault: "conflict EVERY 2"},
	{name: "after a second disconnect", script: debit, fault: "disconnect-aborted EVERY 2"},
	{name: "key that guards nothing", script: useKey + " ON CONFLICT DO NOTHING; " + debit, requests: 2},
	{name: "job that is never finished", script: claim + "?; " + debit},
	{name: "health check in the retry", script: debit, later: "SELECT 1; " + debit},
	{name: "health check before the retry", script: "SELECT 1; " + debit, between: "SELECT 1"},
	{name: "lock in the retry", script: debit, later: read + " FOR UPDATE; " + debit},
	{name: "log in the retry", script: debit, later: note + "; " + debit},
	{name: "log in the first attempt", script: note + "; " + debit, later: debit},
	{name: "a harmless part before the retry", script: debit + "; " + touch, between: touch},
	{name: "lock with LIMIT, and a ledger",
		script: read + " LIMIT 1 FOR UPDATE; " + debit + "; INSERT INTO ledger (n) VALUES ({less})"},
	{name: "the same job again", script: next + "; UPDATE jobs SET state = 'new' WHERE id = {read}; " + debit},
	{name: "account by a subquery",
		script: "UPDATE accounts SET balance = balance - 30 WHERE id = (SELECT id FROM accounts ORDER BY id LIMIT 1); " + record},
	{name: "update of its own new row", script: "SELECT count(*) FROM payments WHERE amount > 0; " + newKey +
		"; UPDATE payments SET amount = 0 WHERE key = {new}; " + debit},
	// This cannot be told from a loop that empties the table.
	{name: "DELETE of the first row", script: "DELETE FROM jobs WHERE id = (SELECT min(id) FROM jobs)", want: passes},
	{name: "another column is ignored", script: debit, ignore: "accounts.version"},
	{name: "EXECUTE", script: "PREPARE pay (int) AS UPDATE accounts SET balance = balance - $1 WHERE id = 1; EXECUTE pay (30)"},
	{name: "upsert of what was read", script: read + "; " + upsert + "(1, {less})" + onID + "excluded.balance", wantUpstream: passes},
	{name: "update in WITH", script: "WITH u AS (" + debit + " RETURNING balance) SELECT balance FROM u",
		wantUpstream: hasNoVerdict},
	// A counter cannot be told from the number of the next request.
	{name: "counter as a key", script: "INSERT INTO payments VALUES ('p' || {attempt}::int, 30); " + debit, want: passes},
}

func TestDuplicates(t *testing.T) { testRetriers(t, nil) }

func TestDuplicatesWithPostgres(t *testing.T) {
	url := pgtest.Start(t, nil).URL()
	testRetriers(t, &url)
}

func TestExitCodeWithoutAVerdictWithPostgres(t *testing.T) {
	url := pgtest.Start(t, nil).URL()
	lostReply, _ := fault.Parse("unknown-committed")
	const charge = `psql -Xc 'UPDATE t SET n = n - 30 - 1'`
	for _, test := range []struct {
		opts Options
		code int
		text string
	}{
		{Options{}, 2, "--strict=false"},
		{Options{Strict: new(bool)}, 0, "no verdict: "},
		{Options{Ignore: []string{"t.n"}}, 0, "those of --ignore"},
	} {
		opts := test.opts
		opts.Upstream = &url
		opts.Faults = []fault.Fault{lostReply}
		opts.Setup = []string{`psql -Xc 'DROP TABLE IF EXISTS t; CREATE TABLE t AS SELECT 100 AS n'`}
		opts.Command = child.Shell(charge + " || " + charge)
		o := repl.Process(nil)
		output, err := os.Create(filepath.Join(t.TempDir(), "output"))
		if err != nil {
			t.Fatal(err)
		}
		o.Stdout, o.Stderr = output, output
		code := Run(o, opts)
		output.Close()
		if text, _ := os.ReadFile(output.Name()); code != test.code || !strings.Contains(string(text), test.text) {
			t.Errorf("%+v: got %d and\n%s", test, code, text)
		}
	}
}

func testRetriers(t *testing.T, upstream *string) {
	for usual, programs := range map[string][]retrier{passes: correctRetriers, fails: wrongRetriers} {
		for _, p := range programs {
			t.Run(p.name, func(t *testing.T) {
				want := cmp.Or(p.want, usual)
				if upstream != nil {
					want = cmp.Or(p.wantUpstream, want)
				}
				report, got := p.serve(t, upstream), passes
				if strings.Contains(report.Warnings, "possible duplicate") {
					got = fails
				} else if strings.Contains(report.Warnings, "no verdict: ") {
					got = hasNoVerdict
				} else if !strings.Contains(report.Warnings, "The rows were not checked") {
					got = "says nothing"
				}
				hasExitCode := report.Verdict.ExitCode() == exitCodes[want]
				if got != want || !hasExitCode || !strings.Contains(report.Warnings, p.wantText) {
					t.Errorf("it %s, want that it %s with %q:\n%s", got, want, p.wantText, report.Warnings)
				}
			})
		}
	}
}

// serve runs the program against a new server.
func (p retrier) serve(t *testing.T, upstream *string) fault.Report {
	in, err := start(repl.Process(nil), Options{Listen: "0", Upstream: upstream, Ignore: strings.Fields(p.ignore)})
	if err != nil {
		t.Fatal(err)
	}
	defer in.stop()
	c := &retryingClient{t: t, url: in.endpoint.URL()}
	for _, sql := range []string{shop, "FAULT disconnect-committed", "FAULT " + p.fault} {
		if sql == "FAULT " {
			continue
		}
		conn := c.connect()
		if _, err := conn.Exec(t.Context(), sql, pgx.QueryExecModeSimpleProtocol); err != nil {
			t.Fatal(err)
		}
		conn.Close(t.Context())
	}
	script := p.script
	for c.request = 1; c.request <= max(p.requests, 1); c.request++ {
		for c.mustRetry(script) && !p.goesOn {
			script = cmp.Or(p.later, script)
			if p.between != "" {
				c.mustRetry(p.between)
			}
			if p.lookup != "" && c.finds(p.lookup) {
				break
			}
		}
	}
	return in.faults.Report()
}

type retryingClient struct {
	t                      *testing.T
	url                    string
	request, attempt, read int
}

func (c *retryingClient) connect() *pgx.Conn {
	conn, err := pgx.Connect(c.t.Context(), c.url)
	if err != nil {
		c.t.Fatal(err)
	}
	return conn
}

func (c *retryingClient) finds(sql string) bool {
	conn := c.connect()
	defer conn.Close(c.t.Context())
	rows, err := c.run(conn, sql)
	return err == nil && rows > 0
}

// mustRetry makes one attempt on a new connection.
func (c *retryingClient) mustRetry(script string) bool {
	c.attempt++
	conn := c.connect()
	defer conn.Close(c.t.Context())
	var err error
	for sql := range strings.SplitSeq("BEGIN; "+script+"; COMMIT", "; ") {
		var rows int64
		rows, err = c.run(conn, strings.TrimRight(sql, "?!"))
		if err != nil || (strings.HasSuffix(sql, "?") && rows == 0) || (strings.HasSuffix(sql, "!") && rows > 0) {
			_, _ = conn.Exec(c.t.Context(), "ROLLBACK") // the connection may be lost
			break
		}
	}
	var failure *pgconn.PgError
	if errors.As(err, &failure) && failure.Code == "23505" {
		return false
	}
	isTransient := conn.IsClosed() || (failure != nil && strings.HasPrefix(failure.Code, "40"))
	if err != nil && (!isTransient || c.attempt > 20) {
		c.t.Fatal(err)
	}
	return err != nil
}

// run binds the values of a statement, and returns the count of its command tag.
func (c *retryingClient) run(conn *pgx.Conn, sql string) (int64, error) {
	randomKey := func(seed ...any) string {
		sum := sha256.Sum256(fmt.Append(nil, seed...))
		return fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])
	}
	var args []any
	for _, v := range []struct {
		name  string
		value any
	}{
		{"{request}", c.request}, {"{key}", randomKey("request", c.request)}, {"{attempt}", c.attempt},
		{"{new}", randomKey("attempt", c.attempt)}, {"{read}", c.read}, {"{less}", c.read - 30}, {"{now}", time.Now()},
	} {
		if strings.Contains(sql, v.name) {
			args = append(args, v.value)
			sql = strings.ReplaceAll(sql, v.name, "$"+strconv.Itoa(len(args)))
		}
	}
	if args == nil {
		args = []any{pgx.QueryExecModeSimpleProtocol}
	}
	if strings.HasPrefix(sql, "PREPARE") { // its parameters are not the driver's
		_, err := conn.PgConn().Exec(c.t.Context(), sql).ReadAll()
		return 0, err
	}
	rows, _ := conn.Query(c.t.Context(), sql, args...) // rows.Err repeats the error
	for rows.Next() {
		if values, err := rows.Values(); err == nil {
			c.read, _ = strconv.Atoi(fmt.Sprint(values[0]))
		}
	}
	return rows.CommandTag().RowsAffected(), rows.Err()
}
