//go:build unix

package difftest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/sql/parse"
)

const (
	perSchema     = 250 // random statements, after which the tables are replaced
	recordedSeeds = 2
)

// script is a list of statements that start from an empty database.
type script struct {
	name       string
	statements []string
	isRandom   bool
}

func randomScript(seed uint64) script {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	return script{fmt.Sprint("seed-", seed), g.script(perSchema), true}
}

// recordedScripts returns the .sql files of testdata and some random scripts. NAME.answers has
// PostgreSQL's answers to each.
func recordedScripts(t *testing.T) (scripts []script) {
	paths, _ := filepath.Glob("testdata/*.sql")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(filepath.Base(path), ".sql")
		scripts = append(scripts, script{name: name, statements: parse.Split(string(text))})
	}
	for seed := range uint64(recordedSeeds) {
		scripts = append(scripts, randomScript(seed+1))
	}
	return scripts
}

// record runs the script on a new connection, after the statement that empties the server. The
// answer to a statement is the SQLSTATE, or the columns, their types, the rows and the tag.
func (s script) record(t *testing.T, url, empty string) recording {
	c := connect(t, url)
	defer c.Close(context.Background())
	mustRun(t, c, empty)
	r := recording{name: s.name}
	for _, text := range s.statements {
		if a := query(c, text); a.state != "" {
			r.add(text, "error "+a.state)
		} else {
			r.add(text, fmt.Sprintf("%q %q %s", a.columns, a.rows, a.tag))
		}
	}
	return r
}

// compare runs the script on conclave, and returns the number of answers that differ from the
// recorded ones. In a random script it stops at the first that can have changed a table.
func (s script) compare(t *testing.T, url string, recorded recording) (failures int) {
	if len(recorded.steps) != len(s.statements) {
		t.Fatalf("%s has %d statements, and %d answers", s.name, len(s.statements), len(recorded.steps))
	}
	for i, got := range s.record(t, url, emptyConclave).steps {
		want := recorded.answer(t, i, s.statements[i])
		if got.answer == want {
			continue
		}
		t.Errorf("%s, statement %d: %s\n got %.600s\nwant %.600s", s.name, i+1, s.statements[i], got.answer, want)
		failures++
		if s.isRandom && !strings.HasPrefix(s.statements[i], "SELECT") {
			break
		}
	}
	return failures
}

func TestAnswersOfPostgres(t *testing.T) {
	postgres, conclave := startPostgres(t), startConclave(t)
	for _, s := range recordedScripts(t) {
		checkRecordings(t, s.name+".answers", s.record(t, postgres, emptyPostgres))
	}
	for n, failures := 0, 0; n*perSchema < *statementCount && failures < *maxFailures; n++ {
		s := randomScript(*firstSeed + uint64(n))
		failures += s.compare(t, conclave, s.record(t, postgres, emptyPostgres))
	}
}

func TestRecordedAnswers(t *testing.T) {
	url := startConclave(t)
	for _, s := range recordedScripts(t) {
		t.Run(s.name, func(t *testing.T) { s.compare(t, url, readRecordings(t, s.name+".answers")[0]) })
	}
}

// PostgreSQL answers each of these statements, and conclave cannot give the same answer.
const unsupportedStatements = `SET extra_float_digits = 0; SET DateStyle = 'ISO, DMY';
SET DateStyle = German; SET IntervalStyle = sql_standard; SET bytea_output = escape;
SET standard_conforming_strings = off; SET transform_null_equals = on; SET array_nulls = off;
SET client_encoding = LATIN1; SET search_path = information_schema;
INSERT INTO t (v) SELECT currval('t_id_seq') FROM generate_series(1, 2);
UPDATE t SET v = nextval('t_id_seq') + 1 RETURNING currval('t_id_seq');
SELECT DISTINCT ON (v) v, generate_series(1, 2) FROM t ORDER BY v;
SELECT (SELECT count(*) FILTER (WHERE v > 0)) FROM t; SELECT ARRAY(SELECT ARRAY[1]);
CREATE TABLE c (k int REFERENCES t (v)); SELECT 'aa' ~ '(a)\1'; SELECT 'a' ~ '\ma';
SELECT regexp_replace('a', '^a', '', 'n'); SELECT substring('a b' FROM '.*? +');
SELECT date '01/02/03'; SELECT date '0044-03-15 BC'; SELECT date '9999-12-31' + 1;
SELECT timestamptz '2024-01-01 10:00 MSK'; SELECT interval 'P0001-02-03';
SELECT to_char(now(), 'DDth'); SELECT to_char(now(), 'CC'); SELECT to_char(interval '1h', 'HH24');
SELECT to_timestamp('2024 1.5', 'YYYY SS.FF3'); SELECT date_trunc('century', now());
SELECT sinh(1); SELECT md5('a'::bytea); SELECT concat(VARIADIC ARRAY[1]); SELECT x'1f'; SELECT @ 1;
SELECT NULL::t; SELECT hashint4(1); SELECT '1.2.3.4'::inet + 1;
SELECT '10/8'::inet; SELECT * FROM pg_timezone_abbrevs; SELECT relfilenode FROM pg_class;
SELECT * FROM information_schema.parameters; SELECT v FROM t GROUP BY id, ROLLUP (v);
WITH RECURSIVE a AS (SELECT * FROM t), t AS (SELECT 1) SELECT * FROM a;
SELECT to_char(1e10::float8, '99999999999.999999'); SELECT substring('ab' FROM 'a#"b#"' FOR '#');
CREATE TABLE c (s text COMPRESSION pglz); CREATE TABLE pg_temp.c (n int); SELECT 1e120000;
SELECT 'a' ~<~ 'b'; SELECT ROW(); SELECT pg_relation_size('t'); SELECT interval '-2147483648 days';
SELECT 't[]'::regtype; SET plpgsql.speed = 1; SELECT date 'J7'; SELECT 1 AS U&"a"; SET TIME ZONE 40; SET search_path = pg_temp;
SELECT 'pg_monitor'::regrole; SELECT has_table_privilege('pg_monitor', 't', 'select');
SELECT 'abs(int)'::regprocedure; SELECT oid FROM pg_class WHERE relname = 'pg_type';
SELECT oid FROM pg_proc WHERE proname IN ('lower'); SELECT 1 FROM pg_type WHERE typinput = 0;
CREATE TABLE c (k int CHECK (NULL::t IS NULL));
SELECT has_column_privilege('pg_class', 'oid', 'select')`

func TestUnsupportedIsRefused(t *testing.T) {
	check := func(t *testing.T, url, want string) {
		c := connect(t, url)
		mustRun(t, c, "CREATE TABLE t (id serial, v numeric UNIQUE); INSERT INTO t DEFAULT VALUES")
		for _, text := range parse.Split(unsupportedStatements) {
			if got := query(c, "BEGIN; "+text).state; got != want {
				t.Errorf("%s: SQLSTATE %q, want %q", text, got, want)
			}
			mustRun(t, c, "ROLLBACK")
		}
	}
	t.Run("conclave", func(t *testing.T) { check(t, startConclave(t), "0A000") })
	t.Run("postgres", func(t *testing.T) { check(t, startPostgres(t), "") })
}
