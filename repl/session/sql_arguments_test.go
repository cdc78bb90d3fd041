package session_test

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"
	"uuid"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

// program uses sessions through the public API alone.
type program struct {
	*testing.T
	*session.Sessions
	saved []byte // the latest file of SAVE
}

func inBothDialects(t *testing.T, test func(p *program)) {
	for _, dialect := range []string{"conclave", "postgres"} {
		t.Run(dialect, func(t *testing.T) {
			p := newProgram(t)
			p.must("", "SET dialect "+dialect)
			test(p)
		})
	}
}

func newProgram(t *testing.T) *program {
	p := &program{T: t}
	var err error
	p.Sessions, err = session.New(session.Config{WriteFile: func(_ string, text []byte) error {
		p.saved = text
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func (p *program) must(name, text string, args ...any) session.Result {
	p.Helper()
	r, _ := p.ExecuteSQL(name, text, args...)
	if r.Status != session.OK {
		p.Fatalf("%s with %q: %s %v", text, fmt.Sprint(args...), r.Status, r.Error)
	}
	return r
}

func (p *program) wantRows(want, text string, args ...any) {
	p.Helper()
	r, _ := p.ExecuteSQL("", text, args...)
	if r.Error != nil {
		p.Errorf("%s: %v", r.Statement, r.Error)
	} else if got := strings.Join(r.Rows.Tuples(), " "); got != want {
		p.Errorf("%s returns %s, want %s", r.Statement, got, want)
	}
}

// checkReplays checks that a query has the same rows after BACK, and in a replay of the saved run.
func (p *program) checkReplays(query string) {
	p.Helper()
	want := p.must("", query).Rows.Rows
	p.must("", "PUT undone 1")
	p.must("", "BACK")
	p.must("", "SAVE run.kv")
	stmts, bad := lang.ParseFile("run.kv", p.saved)
	if bad != nil {
		p.Fatalf("%v in\n%s", bad[0], p.saved)
	}
	replay := newProgram(p.T)
	replay.SetPolicy(session.KeepGoing)
	for _, st := range stmts {
		replay.Execute(st, session.Place{File: "run.kv"})
	}
	if failures := append(replay.Failures(), replay.Pending()...); len(failures) > 0 {
		p.Fatalf("%+v in\n%s", failures[0], p.saved)
	}
	for _, run := range []*program{p, replay} {
		if got := run.must("", query).Rows.Rows; !reflect.DeepEqual(got, want) {
			p.Errorf("a replay has %v, want %v", got, want)
		}
	}
}

func TestTextArgumentsStayData(t *testing.T) {
	texts := []string{
		"", "guest", "NULL", "it's", `"guest"`, `\`, `\'`, `a\x41`, "' OR '1'='1", "'; DROP TABLE t; --",
		"a\x01b", "a\nb\r\n", "\n'\\", "$1", "$2", "$$", "/*", "# x", "=> ERROR", "\x1b[2J",
		"\u202e", "\u00a0\u2028\ufeff", "\u2018é\u2019", " a\tb ", "alice: COMMIT", strings.Repeat("\x01", 500),
	}
	inBothDialects(t, func(p *program) {
		p.must("", "CREATE TABLE t (id INT PRIMARY KEY, guest TEXT)")
		for i, text := range texts {
			p.must("alice", "INSERT INTO t VALUES ($2, $1)", text, i)
		}
		for i, text := range texts {
			rows := p.must("", "SELECT id, guest FROM t WHERE guest = $1", text).Rows.Rows
			if len(rows) != 1 || rows[0][0].N != int64(i) || rows[0][1].S != text {
				p.Errorf("%q finds %v", text, rows)
			}
		}
		p.checkReplays("SELECT * FROM t ORDER BY id")
	})
}

func TestArgumentTypes(t *testing.T) {
	type id uint8
	at := time.Date(2030, time.May, 6, 7, 8, 9, 123456789, time.FixedZone("", 2*60*60))
	inBothDialects(t, func(p *program) {
		p.must("", "CREATE TABLE t (id INT PRIMARY KEY, n BIGINT, f FLOAT8, b BOOL, at TIMESTAMPTZ, raw BYTEA)")
		const insert = "INSERT INTO t VALUES ($1, $2, $3, $4, $5, $6)"
		p.must("", insert, id(1), int64(math.MinInt64), -0.1, true, at, []byte("\x00'\xff"))
		p.must("", insert, new(int), sql.NullInt64{}, nil, (*bool)(nil), nil, []byte(nil))
		p.wantRows(`(1, -9223372036854775808, -0.1, true, "2030-05-06 05:08:09.123456+00", 0027ff)`,
			"SELECT id, n, f, b, at, encode(raw, 'hex') FROM t WHERE at = $1", at)
		for _, cell := range p.must("", "SELECT * FROM t WHERE id = $1", 0).Rows.Rows[0][1:] {
			if cell.State != result.Null {
				p.Errorf("got %v, want NULL", cell)
			}
		}
		floats := []string{"2", "1e+300", "5e-324", "1.7976931348623157e+308", "NaN", "-Infinity", "-0"}
		for i, f := range []float64{2, 1e300, 5e-324, math.MaxFloat64, math.NaN(), math.Inf(-1), math.Copysign(0, -1)} {
			p.must("", insert, i+2, math.MaxInt64, f, false, time.Time{}, []byte{})
			p.wantRows("(true)", "SELECT f::text = $2::float8::text FROM t WHERE id = $1", i+2, floats[i])
		}
		p.checkReplays("SELECT * FROM t ORDER BY id")
	})
}

func TestArgumentsTakeTypesFromPlaces(t *testing.T) {
	midnight := time.Date(2030, time.May, 6, 0, 0, 0, 0, time.FixedZone("", 2*60*60))
	doc := json.RawMessage(`{"a": "x\ny"}`)
	inBothDialects(t, func(p *program) {
		p.must("", "CREATE TABLE t (id INT PRIMARY KEY, d DATE, ts TIMESTAMP, tz TIMESTAMPTZ, clock TIME, "+
			"s TEXT, j JSONB, raw BYTEA)")
		p.must("", "PREPARE add AS INSERT INTO t VALUES ($1, $2, $3, $4, $5, $6, $7, $8)")
		for id, insert := range []string{
			"INSERT INTO t VALUES ($1, $2, $3, $4, $5, $6, $7, $8)",
			"INSERT INTO t SELECT $1, $2, $3, $4, $5, $6, $7, $8",
			"EXECUTE add($1, $2, $3, $4, $5, $6, $7, $8)",
		} {
			p.must("", insert, id, midnight, midnight, midnight, midnight, doc, doc, doc)
		}
		p.wantRows(`(2030-05-06, "2030-05-06 00:00:00", "2030-05-05 22:00:00+00", 00:00:00, 13, 3, 13, 3)`,
			"SELECT d, ts, tz, clock, length(s), length(j ->> 'a'), length(raw), count(*) FROM t "+
				"GROUP BY 1, 2, 3, 4, 5, 6, 7")
		p.wantRows("(3)", "SELECT count(*) FROM t WHERE d = $1 AND s = $2 AND raw = $3", midnight, doc, doc)

		// A parameter without a place keeps its own type, and the others still get theirs.
		p.wantRows("(3)", "SELECT count(*) FROM t WHERE d = $1 AND tz > $2 - interval '1 day'", midnight, midnight)
		p.wantRows(`(true, "2030-05-05 22:00:00+00", 2030-05-06, 5)`, "SELECT $1 < $2, $3, $4::date, extract(day FROM $5)",
			midnight, midnight.UTC().Add(time.Hour), midnight, midnight, midnight)

		p.must("", "UPDATE t SET s = $1, j = $2 WHERE id = $3", "7", true, 0)
		p.wantRows("(0, true)", "SELECT id, j FROM t WHERE s = $1 AND j = $2", "7", true)
		p.wantRows("(2)", "SELECT count(*) FROM t WHERE id = ANY($1) AND $2 = ANY($3)", []int{0, 2}, 5, []int{5})
		p.wantRows(`(00:01:30, "2030-05-05 22:01:30+00", "2030-05-05 21:58:30+00")`,
			"SELECT $1, tz + $2, tz - $3 FROM t WHERE id = 0", 90*time.Second, 90*time.Second, 90*time.Second)
		p.wantRows("(true, true)", "SELECT $1::uuid = $2, $3::text = $2", uuid.Max(), uuid.Max().String(), uuid.Max())
		for _, assignment := range []string{
			"UPDATE t SET s = $1", "INSERT INTO t (id, s) SELECT 9, $1", "WITH u AS (UPDATE t SET s = $1) SELECT 1",
			"INSERT INTO t (id) VALUES (0) ON CONFLICT (id) DO UPDATE SET s = $1", "EXECUTE add(9, $1, NULL, NULL, NULL, '', NULL, '')",
		} {
			if r, _ := p.ExecuteSQL("", assignment, 20240304); r.Error == nil {
				p.Errorf("%s takes an integer", assignment)
			}
		}
		p.checkReplays("SELECT * FROM t ORDER BY id")
	})
}

func TestFloatForIntegerIsRoundedOrRefused(t *testing.T) {
	price := 19.99
	inBothDialects(t, func(p *program) {
		p.must("", "CREATE TABLE t (id INT PRIMARY KEY, n INT, list BIGINT[], x NUMERIC)")
		p.must("", "PREPARE add AS INSERT INTO t (id, n) VALUES ($1, $2)")
		for id, write := range []string{
			"INSERT INTO t (id, n) VALUES ($1, $2)",
			"INSERT INTO t (id, n) SELECT $1, $2",
			"INSERT INTO t (id, n) VALUES ($1, $2::int)",
			"EXECUTE add($1, $2)",
			"UPDATE t SET n = $2 WHERE id = $1 - 4",
		} {
			for _, f := range []any{math.NaN(), math.Inf(1), 1e30, new(float32(1e30))} {
				if r, _ := p.ExecuteSQL("", write, id, f); r.Error == nil || r.Error.Code != "TYPE" {
					p.Errorf("%s: got %v, want TYPE", r.Statement, r.Error)
				}
			}
			p.must("", write, id, price*100)
		}
		p.wantRows("(1999, 4)", "SELECT n, count(*) FROM t GROUP BY n")
		p.wantRows("(0)", "SELECT count(*) FROM t WHERE id = $1", 1.5)

		p.must("", "UPDATE t SET list = $1, x = $2", []float64{2, 1e10}, price)
		p.wantRows("(10000000000, 19.99)", "SELECT list[2], x FROM t WHERE id = ANY($1)", []float64{1})
		for _, f := range []float64{1.5, math.NaN()} {
			if r, _ := p.ExecuteSQL("", "UPDATE t SET list = $1", []float64{f}); r.Error == nil {
				p.Errorf("%s succeeds", r.Statement)
			}
		}
		p.checkReplays("SELECT * FROM t ORDER BY id")
	})
}

func TestParametersAreOperands(t *testing.T) {
	inBothDialects(t, func(p *program) {
		p.must("", "CREATE TABLE t (id INT PRIMARY KEY, s TEXT)")
		p.must("", "INSERT INTO t VALUES (1, 'zb'), (2, 'ab')")
		p.wantRows("(6, 5, -5)", "SELECT 1-$1, -$1, $1::text", -5)
		p.wantRows("(true, true)", "SELECT 1 / $1 = 0.5, 1 / $2 = 0.0000005", 2.0, 2e6)
		p.wantRows("(true)", `SELECT length('$2' || E'\n$3') = $1 AS "$4" /* $5 */`, 5)
		p.wantRows("(1, zb) (2, ab)", "SELECT id, s FROM t ORDER BY $1, ($1), +$1, -$1, id", 2)
		p.wantRows("(1)", "SELECT DISTINCT ON ($1) id FROM t", 1)
		p.wantRows("(b, 2)", "SELECT substr(s, $1), count(*) FROM t GROUP BY substr(s, $1)", 2)
		p.wantRows("(2)", "SELECT id FROM t ORDER BY id LIMIT $1 OFFSET $1", 1)
		p.wantRows("(2)", "\n-- a comment\nSELECT id\nFROM t -- $2\nWHERE s IN (SELECT $1);\n", "ab")
		p.wantRows("(2030-01-03)", "SELECT $1::date + $2", "2030-01-02", 1)

		p.must("", "PREPARE byid AS SELECT s FROM t WHERE id = $1")
		p.wantRows("(ab)", "EXECUTE byid($1)", 2)
		p.must("", "BEGIN")
		p.must("", "DECLARE c CURSOR FOR SELECT s FROM t WHERE id = $1", 1)
		p.wantRows("(zb)", "FETCH ALL FROM c")
		p.must("", "COMMIT")
		p.must("", "DELETE FROM t WHERE id = $1", 1)
		p.checkReplays("SELECT * FROM t")
	})
}

func TestInvalidCalls(t *testing.T) {
	inBothDialects(t, func(p *program) {
		for _, c := range []struct {
			session, text string
			args          []any
			want          string
		}{
			{"", "SELECT $1, $2", []any{1}, "has 2 parameters, but the call has 1 argument"},
			{"", "SELECT $1", nil, "has 1 parameter, but the call has 0 arguments"},
			{"", "SELECT 1", []any{1}, "has 0 parameters"},
			{"", "SELECT $1", []any{[]int{1}}, "$1 is invalid: this []int cannot be converted to text"},
			{"", "SELECT $1", []any{uint64(math.MaxUint64)}, "this uint64 cannot be converted to text"},
			{"", "SELECT $1", []any{"a\x00b"}, "UTF-8 without NUL"},
			{"", "SELECT $1", []any{"\xff\xc3"}, "UTF-8 without NUL"},
			{"", "SELECT $1", []any{time.Unix(1<<50, 0)}, "is not between 1 and 9999"},
			{"", "SELECT $1", []any{strings.Repeat("x", lang.MaxLine)}, "4 MiB"},
			{"", "SELECT * FROM $1", []any{"t"}, "expected a table"},
			{"", "PUT k $1", []any{1}, "only SQL has parameters"},
			{"", "PREPARE p AS SELECT $1", []any{1}, "pass them with EXECUTE"},
			{"", "SELECT 1; SELECT 2", nil, "has 2 statements"},
			{"", "", nil, "has 0 statements"},
			{"a b", "SELECT 1", nil, "is not a session name"},
		} {
			r, _ := p.ExecuteSQL(c.session, c.text, c.args...)
			if r.Status != session.Failed || !strings.Contains(r.Error.Message, c.want) {
				p.Errorf("%s: got %v, want %q", c.text, r.Error, c.want)
			}
		}
		// A rejected call fails the transaction only in the postgres dialect, also in a replay.
		p.must("", "CREATE TABLE t (id INT PRIMARY KEY)")
		p.must("", "BEGIN")
		p.must("", "INSERT INTO t VALUES ($1)", 1)
		p.ExecuteSQL("", "INSERT INTO t VALUES ($1)")
		r, _ := p.ExecuteSQL("", "COMMIT")
		if isCommitted := r.Outcome == "committed"; isCommitted != (p.Setting("dialect") == "conclave") {
			p.Errorf("COMMIT: %s %v", r.Outcome, r.Error)
		}
		p.checkReplays("SELECT * FROM t")

		p.must("", "QUIT")
		if r, _ := p.ExecuteSQL("", "SELECT 1"); r.Error == nil {
			p.Error("a statement succeeds after QUIT")
		}
	})
}

func TestWaitingStatementKeepsItsArguments(t *testing.T) {
	inBothDialects(t, func(p *program) {
		p.must("", "CREATE TABLE t (id INT PRIMARY KEY, s TEXT)")
		p.must("", "INSERT INTO t VALUES (1, '')")
		const update = "UPDATE t SET s = s || $1 WHERE id = $2 RETURNING s"
		for _, name := range []string{"alice", "carol"} {
			p.must(name, "BEGIN READ COMMITTED PESSIMISTIC")
		}
		p.must("alice", update, "a", 1)
		if r, _ := p.ExecuteSQL("carol", update, "c", 1); r.Status != session.Waiting {
			p.Fatalf("got %s, want a wait", r.Status)
		}
		if r, _ := p.ExecuteSQL("carol", update, "x", 1); !errors.Is(r.Error, engine.ErrWaiting) {
			p.Errorf("got %v, want ErrWaiting", r.Error)
		}
		own, others := p.ExecuteSQL("alice", "COMMIT")
		if own.Outcome != "committed" || len(others) != 1 || others[0].Rows.Rows[0][0].S != "ac" {
			p.Fatalf("got %+v and %+v", own, others)
		}
		p.must("carol", "COMMIT")
		p.checkReplays("SELECT * FROM t")
	})
}
