//go:build unix

package difftest

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/util/testutil/testsize"
)

// These tests overlap two random transactions that change or use a sequence or an enum, in each dialect,
// mode and level, and on the server. Either may wait or fail, but what commits must be sound.

// playground is an empty database with the sessions a, b and c.
type playground struct {
	t      *testing.T
	start  func(i int, text string)
	status []string
	log    []string
}

// inEachPlace runs a test in scripts and on the server. empty returns a new playground.
func inEachPlace(t *testing.T, test func(t *testing.T, empty func() *playground)) {
	for _, dialect := range []string{"conclave", "postgres"} {
		for _, mode := range []string{"optimistic", "pessimistic", "locking"} {
			t.Run(dialect+"-"+mode, func(t *testing.T) {
				test(t, func() *playground {
					p := newPrompt(t, dialect)
					p.mustRun("SET mode " + mode)
					return &playground{t: t, start: func(i int, text string) { p.run(i, text) }, status: p.status}
				})
			})
		}
	}
	t.Run("server", func(t *testing.T) {
		s := connectSessions(t, startConclave(t), 3)
		test(t, func() *playground {
			mustRun(t, s.monitor, emptyConclave)
			return &playground{t: t, start: s.runUntilNoDeadlock, status: s.status}
		})
	})
}

// runUntilNoDeadlock is run for the sessions a and b, which can deadlock. pg_blocking_pids may show their cycle just
// before the server breaks it.
func (s *sessions) runUntilNoDeadlock(i int, text string) {
	s.run(i, text)
	if s.status[0] != waits || s.status[1] != waits {
		return
	}
	select {
	case s.status[0] = <-s.results[0]:
	case s.status[1] = <-s.results[1]:
	case <-time.After(time.Minute):
	}
	s.settle()
}

func isError(status string) bool { return strings.HasPrefix(status, "error") }

// ask runs a query in session c, and returns its status.
func (g *playground) ask(text string) string {
	g.start(2, text)
	return g.status[2]
}

func (g *playground) must(text string) string {
	status := g.ask(text)
	if isError(status) || status == waits {
		g.fail("%s: %s", text, status)
	}
	return status
}

func (g *playground) fail(format string, args ...any) {
	g.t.Helper()
	g.t.Errorf("%s\nafter\n%s", fmt.Sprintf(format, args...), strings.Join(g.log, "\n"))
}

// overlap runs two transactions in a random order of their statements, and reports which have committed.
// Each is a list of statements with semicolons between them.
func (g *playground) overlap(random *rand.Rand, transactions [2]string) (isCommitted [2]bool) {
	var steps [2][]string
	for i, text := range transactions {
		level := pick(random, "READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")
		end := pick(random, "COMMIT", fmt.Sprintf("PREPARE TRANSACTION 'x%d'; COMMIT PREPARED 'x%[1]d'", i))
		steps[i] = strings.Split(fmt.Sprintf("BEGIN ISOLATION LEVEL %s; SELECT 1; %s; %s", level, text, end), "; ")
		isCommitted[i] = true
	}
	var hasRun [2]bool
	for {
		var ready []int
		for i := range steps {
			if hasRun[i] && isCommitted[i] && isError(g.status[i]) {
				steps[i], isCommitted[i] = []string{"ROLLBACK"}, false
			}
			if len(steps[i]) > 0 && g.status[i] != waits {
				ready = append(ready, i)
			}
		}
		if ready == nil {
			break
		}
		i := pick(random, ready...)
		before := slices.Clone(g.status)
		g.start(i, steps[i][0])
		g.log = append(g.log, fmt.Sprintf("%c: %s => %s", 'a'+i, steps[i][0], describeStep(i, before, g.status)))
		steps[i], hasRun[i] = steps[i][1:], true
	}
	if slices.Contains(g.status, waits) {
		g.fail("a session still waits")
		g.t.FailNow()
	}
	return isCommitted
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// Each value that a committed transaction draws ends up in the table drawn.
var (
	sequenceSetups = []string{
		"CREATE TABLE t (id serial, v int)",
		"CREATE TABLE t (id serial, v int); ALTER SEQUENCE t_id_seq INCREMENT 7",
		"CREATE SEQUENCE t_id_seq INCREMENT 7; CREATE TABLE t (id int DEFAULT nextval('t_id_seq'), v int)",
		"CREATE TABLE t (id serial, v int); ALTER SEQUENCE t_id_seq OWNED BY t.v",
	}
	sequenceDraws = []string{
		"INSERT INTO drawn (v) SELECT generate_series(1, 12)",
		"INSERT INTO drawn (n) SELECT nextval('t_id_seq') FROM generate_series(1, 12)",
		"WITH r AS (INSERT INTO t (v) SELECT generate_series(1, 12) RETURNING id) INSERT INTO drawn (n) SELECT id FROM r",
		"INSERT INTO drawn DEFAULT VALUES",
	}
	sequenceChanges = []string{
		"ALTER SEQUENCE t_id_seq INCREMENT 1",
		"ALTER SEQUENCE t_id_seq INCREMENT 10",
		"ALTER SEQUENCE t_id_seq INCREMENT 3; ALTER SEQUENCE t_id_seq INCREMENT 20",
		"ALTER SEQUENCE t_id_seq INCREMENT 20; ALTER SEQUENCE t_id_seq RENAME TO s",
		"ALTER SEQUENCE t_id_seq START 5",
		"ALTER SEQUENCE t_id_seq AS bigint",
		"ALTER SEQUENCE t_id_seq OWNED BY t.v",
		"ALTER SEQUENCE t_id_seq RENAME TO s",
		"ALTER TABLE t RENAME TO r",
		"ALTER TABLE t RENAME TO r; CREATE TABLE t (id serial, w int)",
		"ALTER TABLE t RENAME id TO k",
		"ALTER TABLE t SET SCHEMA z",
		"ALTER TABLE t ALTER id DROP DEFAULT",
		"ALTER TABLE t DROP id",
		"DROP TABLE t",
	}
	// Only one of the transactions may jump, because the other would go back.
	sequenceJumps = []string{"ALTER SEQUENCE t_id_seq RESTART 9000", "SELECT setval('t_id_seq', 9000)"}
)

func TestSequenceRepeatsNoValue(t *testing.T) {
	inEachPlace(t, func(t *testing.T, empty func() *playground) {
		for seed := 0; seed < testsize.Scale(15, 150, 1000) && !t.Failed(); seed++ {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			g := empty()
			setup := "CREATE SCHEMA z; " + pick(random, sequenceSetups...) +
				"; CREATE TABLE drawn (n bigint DEFAULT nextval('t_id_seq'), v int)" +
				pick(random, "", "; INSERT INTO drawn (v) VALUES (1), (2), (3)")
			g.log = []string{setup}
			g.must(setup)
			draw := func() string { return pick(random, sequenceDraws...) }
			withDraws := func(text string) string { return pick(random, text, text, draw()+"; "+text, text+"; "+draw()) }
			jump := withDraws(pick(random, sequenceJumps...))
			change := func() string { return withDraws(pick(random, sequenceChanges...)) }
			g.overlap(random, [2]string{pick(random, change(), change(), jump), pick(random, draw(), draw(), change())})
			g.must(pick(random, "SELECT 1", "ALTER SEQUENCE IF EXISTS t_id_seq INCREMENT 1"))
			g.must("INSERT INTO drawn (v) SELECT generate_series(1, 40)")
			if repeated := g.must("SELECT n FROM drawn WHERE n > 0 GROUP BY n HAVING count(*) > 1"); repeated != noRows {
				g.fail("the sequence has repeated %s", repeated)
			}
		}
	})
}

func TestDefaultKeepsItsSequence(t *testing.T) {
	changes := append([]string{"DROP SEQUENCE t_id_seq CASCADE", "DROP TABLE t CASCADE"}, sequenceChanges...)
	inEachPlace(t, func(t *testing.T, empty func() *playground) {
		for seed := 0; seed < testsize.Scale(10, 100, 500) && !t.Failed(); seed++ {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			g := empty()
			setup := "CREATE SCHEMA z; CREATE TABLE u (n int, v int); " + pick(random, sequenceSetups...)
			g.log = []string{setup}
			g.must(setup)
			use := pick(random,
				"DROP TABLE u; CREATE TABLE u (n int DEFAULT nextval('t_id_seq'), v int)",
				"ALTER TABLE u ALTER n SET DEFAULT nextval('t_id_seq')",
				"ALTER TABLE u ADD m int DEFAULT nextval('t_id_seq')")
			g.overlap(random, [2]string{pick(random, changes...), use})
			g.must("INSERT INTO u (v) VALUES (1)")
		}
	})
}

func TestServerBreaksDeadlockThroughDraw(t *testing.T) {
	s := connectSessions(t, startConclave(t), 2)
	mustRun(t, s.monitor, "CREATE TABLE t (id serial); CREATE TABLE u (v int); INSERT INTO u VALUES (0)")
	s.run(0, "BEGIN; ALTER SEQUENCE t_id_seq RESTART 100")
	s.run(1, "BEGIN; UPDATE u SET v = 2; SELECT nextval('t_id_seq')")
	if got := statusOf(query(s.conns[0], "UPDATE u SET v = 1")); got != "error 40P01" {
		t.Fatalf("the statement that closes the cycle gives %s", got)
	}
	mustRun(t, s.conns[0], "ROLLBACK")
	if got := <-s.results[1]; got != `["1"] 1` {
		t.Errorf("the draw gives %s", got)
	}
}

const enumSetup = "CREATE SCHEMA z; CREATE TYPE e AS ENUM ('a', 'b'); CREATE TYPE unused AS ENUM ('a', 'b'); " +
	"CREATE TABLE t (k int PRIMARY KEY, m e, v int); CREATE INDEX ON t (m); INSERT INTO t VALUES (1, 'a', 0), (2, 'b', 0); " +
	"CREATE TABLE plain (k int PRIMARY KEY, s text, v int); INSERT INTO plain VALUES (1, 'a', 0)"

var (
	enumChanges = []string{
		"ALTER TYPE e ADD VALUE 'c'",
		"ALTER TYPE e ADD VALUE 'd' BEFORE 'a'",
		"ALTER TYPE e RENAME VALUE 'a' TO 'c'",
		"ALTER TYPE e RENAME VALUE 'b' TO 'd'",
		"ALTER TYPE e RENAME TO f",
		"ALTER TYPE e SET SCHEMA z",
		"DROP TYPE e CASCADE",
		"DROP TYPE e CASCADE; CREATE TYPE e AS ENUM ('a', 'b')",
		"DROP TYPE unused",
		"ALTER TYPE unused RENAME VALUE 'a' TO 'c'",
	}
	enumUses = []string{
		"INSERT INTO t VALUES (3, 'a', 0)",
		"UPDATE t SET m = 'a' WHERE k = 2",
		"UPDATE t SET v = 1 WHERE k = 1",
		"DELETE FROM t WHERE k = 1",
		"CREATE TABLE u (k int, m e DEFAULT 'a', v int); INSERT INTO u (k) VALUES (1)",
		"CREATE TABLE u (k int, m unused, v int); INSERT INTO u VALUES (1, 'a')",
		"CREATE TABLE u AS SELECT * FROM t",
		"CREATE TABLE u AS SELECT 1 AS k, 'a'::e AS m, 0 AS v",
		"ALTER TABLE plain ADD m e DEFAULT 'a'",
		"ALTER TABLE plain ADD ms e[] DEFAULT '{a}'",
		"ALTER TABLE plain ALTER s TYPE e USING s::e",
		"ALTER TABLE t ALTER m SET DEFAULT 'a'",
		"ALTER TABLE t ALTER m TYPE text",
		"ALTER TABLE t RENAME TO u",
		"DROP TABLE t",
		"TRUNCATE t",
	}
)

// enumState returns the types and the tables, and which labels each column accepts.
func (g *playground) enumState() string {
	state := []string{g.ask("SELECT typname, enumlabel FROM pg_type t, pg_enum WHERE enumtypid = t.oid"),
		g.ask("SELECT table_name, column_name, udt_schema, udt_name, column_default FROM information_schema.columns " +
			"WHERE table_schema = 'public'")}
	for _, table := range []string{"t", "u", "plain"} {
		state = append(state, g.ask("SELECT * FROM "+table))
		for _, label := range []string{"a", "c", "d"} {
			state = append(state, g.ask(fmt.Sprintf("SELECT k FROM %s WHERE m = '%s'", table, label)))
		}
		state = append(state, g.ask("INSERT INTO "+table+" (k) VALUES (9) RETURNING *"))
	}
	return strings.Join(state, "\n")
}

// serialEnumState returns the enumState after some transactions, one after the other.
func serialEnumState(g *playground, transactions []string) string {
	g.must(enumSetup)
	for _, text := range transactions {
		if status := g.ask("BEGIN; " + text + "; COMMIT"); isError(status) {
			g.ask("ROLLBACK")
			return text + ": " + status
		}
	}
	return g.enumState()
}

// isKnownWriteSkew reports whether a seed of TestChangesOfEnumsAreSerializable has a write skew, which its level
// REPEATABLE READ allows. One transaction copies a column of an enum type. The other does not see the copy, drops the
// type with CASCADE, and creates an equal one, so the copy stays valid.
func isKnownWriteSkew(t *testing.T, seed int) bool {
	place := path.Base(t.Name())
	return seed == 499 && (place == "conclave-optimistic" || place == "conclave-pessimistic")
}

func TestChangesOfEnumsAreSerializable(t *testing.T) {
	inEachPlace(t, func(t *testing.T, empty func() *playground) {
		for seed := 0; seed < testsize.Scale(10, 100, 700) && !t.Failed(); seed++ {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			g := empty()
			g.must(enumSetup)
			pair := [2]string{pick(random, enumChanges...), pick(random, slices.Concat(enumUses, enumChanges)...)}
			var committed []string
			for i, isCommitted := range g.overlap(random, pair) {
				if isCommitted {
					committed = append(committed, pair[i])
				}
			}
			got := g.enumState()
			want := serialEnumState(empty(), committed)
			reversed := want
			if got != want {
				slices.Reverse(committed)
				reversed = serialEnumState(empty(), committed)
			}
			isSerial := got == reversed
			isKnown := isKnownWriteSkew(t, seed)
			switch {
			case isSerial && isKnown:
				g.fail("seed %d passes, so remove it from isKnownWriteSkew", seed)
			case !isSerial && !isKnown:
				g.fail("seed %d: no serial order gives\n%s\nThey give\n%s\nand\n%s", seed, got, want, reversed)
			}
		}
	})
}
