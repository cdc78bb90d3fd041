package exec_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/repl/session"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/util/testutil/golden"
)

// meter counts the work of a statement. It is the statement's host, as a server's connection is.
type meter struct {
	counts map[string]int
	held   int
	only   string // the prefix of the keys whose operations count
}

func (m *meter) Poll() error { m.counts["polls"]++; return nil }
func (m *meter) Unlock()     { m.counts["turns for others"]++ }
func (m *meter) Lock()       {}

func (m *meter) Hold(bytes int) *sqlerr.Error {
	m.held = max(m.held, bytes)
	return nil
}

func (m *meter) count(op *engine.Op, got *engine.Result) {
	if !strings.HasPrefix(op.Key, m.only) {
		return
	}
	kind, _, _ := strings.Cut(opNames[op.Kind], " ")
	if op.NoLock {
		kind += " without lock"
	} else if op.Lock != 0 && op.Kind != engine.OpLock {
		kind += " with lock"
	}
	if m.counts[kind]++; len(got.Pairs) > 0 {
		m.counts["scanned keys"] += len(got.Pairs)
	}
}

// newServedStore returns a store with the settings of a server's connection, and a table t of 2,500
// rows. measure runs statements, and leaves the tables as they were.
func newServedStore(t *testing.T) (measure func(string) (string, *meter)) {
	s := newMapStore(t, false, engine.TxnOptions{Isolation: engine.ReadCommitted, Pessimistic: true})
	s.catalog.Shared, s.env.Postgres, s.env.IsClient = false, true, true
	s.env.Poll = func() error { return nil }
	s.meter = &meter{counts: map[string]int{}}
	s.run(`CREATE TABLE t (id int PRIMARY KEY, n int); CREATE TABLE log (n int);
		INSERT INTO t SELECT g, g % 10 FROM generate_series(1, 2500) g;
		CREATE TABLE s (id int PRIMARY KEY, a int, u int UNIQUE, b text); CREATE INDEX ON s (a);
		INSERT INTO s SELECT g, g / 2, g, 'k' || g FROM generate_series(1, 100) g; CREATE INDEX ON s (b);
		CREATE TABLE c (s int PRIMARY KEY REFERENCES s); INSERT INTO c VALUES (1), (2), (3)`)
	saved := s.values
	return func(text string) (string, *meter) {
		s.values, s.meter, s.isDryRun = maps.Clone(saved), &meter{counts: map[string]int{}}, true
		return s.run(text), s.meter
	}
}

const measuredStatements = `SELECT count(*) FROM t; SELECT id FROM t WHERE n = 3 LIMIT 1;
	SELECT id FROM t LIMIT 1 OFFSET 2; SELECT count(*) FROM (SELECT id FROM t FOR NO KEY UPDATE NOWAIT) l;
	SELECT id FROM t LIMIT 1 FOR UPDATE SKIP LOCKED; SELECT id FROM t WHERE n = 3 LIMIT 1 FOR UPDATE;
	SELECT max(id) FROM t; SELECT min(id) FROM t WHERE n = 0 AND id > 7;
	SELECT id FROM t WHERE id + 0 = 2400 ORDER BY id DESC LIMIT 1;
	SELECT id FROM s WHERE id + 0 = 70 ORDER BY a LIMIT 1; SELECT id FROM s ORDER BY a DESC LIMIT 1;
	SELECT id FROM s ORDER BY a DESC, id DESC LIMIT 1; SELECT id FROM s WHERE a > 3 LIMIT 1;
	SELECT count(*) FROM s WHERE b LIKE 'k7%'; SELECT count(*) FROM s WHERE a IS NULL;
	SELECT count(*) FROM t WHERE id = 7 OR id > 2490; SELECT count(*) FROM t WHERE id IN (3, 1, 3);
	SELECT EXISTS (SELECT id FROM t WHERE n = 1);
	SELECT count(*) FROM generate_series(1, 200) g JOIN t ON id = g;
	SELECT count(*) FROM generate_series(1, 201) g JOIN t ON id = g;
	SELECT sum((SELECT count(*) FROM c WHERE s + 0 > g)) FROM generate_series(1, 30) g;
	SELECT sum((SELECT count(*) FROM c WHERE s > g)) FROM generate_series(1, 30) g;
	SELECT sum((SELECT count(*) FROM c WHERE s BETWEEN g AND g + 1)) FROM generate_series(1, 50) g;
	SELECT sum((SELECT count(*) FROM c WHERE s = g OR s > g + 1)) FROM generate_series(1, 30) g;
	SELECT count(*), sum(id) FROM generate_series(-2999, 60) g JOIN s ON a = g OR u = g OR b = 'k' || g + 1;
	SELECT sum((SELECT s FROM c WHERE s = g)) FROM generate_series(1, 5010) g;
	SELECT count(*) FROM s a, s b WHERE a.id + b.id = 0;
	SELECT length(md5(repeat('x', 5000))) + length(repeat('x', 5000) || 'x');
	UPDATE t SET n = 0 WHERE id = 1; UPDATE t SET n = 0 WHERE id < 300; UPDATE s SET u = 0 WHERE id = 1;
	UPDATE s SET a = a WHERE id = 1; DELETE FROM s WHERE id = 9; INSERT INTO c VALUES (7), (8);
	INSERT INTO log SELECT n FROM t; INSERT INTO t VALUES (0, 0) ON CONFLICT DO NOTHING;
	ALTER TABLE t ADD m int; ALTER TABLE t ADD m int DEFAULT 0; ALTER TABLE t ADD CHECK (n >= 0);
	ALTER TABLE s ADD m int DEFAULT 0; ALTER TABLE c ADD m int DEFAULT 0; CREATE INDEX ON t (n);
	TRUNCATE t; DROP TABLE c`

// The golden file shows how much each statement reads, locks and writes. docs/reference/sql.md describes the
// plans. A count that grows is a regression.
func TestWorkOfStatements(t *testing.T) {
	measure := newServedStore(t)
	var b strings.Builder
	for _, text := range parse.Split(measuredStatements) {
		result, m := measure(text)
		var counts []string
		for _, kind := range slices.Sorted(maps.Keys(m.counts)) {
			counts = append(counts, fmt.Sprint(m.counts[kind], " ", kind))
		}
		fmt.Fprintf(&b, "%s => %s\n    %s\n", text, result, strings.Join(counts, ", "))
	}
	golden.Hold(t, "testdata/work.golden", b.String())
}

// The memory that a statement reports is at least what its values need, and at most a few times that.
func TestMemoryOfStatements(t *testing.T) {
	measure := newServedStore(t)
	const text = "lpad(id::text, 200, 'x')" // 500 kB in all
	for query, least := range map[string]int{
		"SELECT count(*) FROM t": 0, "SELECT sum((SELECT id)) FROM t": 0,
		"SELECT count(*) FROM (SELECT DISTINCT " + text + " FROM t) d":          500,
		"SELECT count(*) FROM (SELECT 1 FROM t GROUP BY " + text + ") g":        1200,
		"SELECT count(*) FROM (SELECT " + text + " FROM t UNION SELECT '') u":   500,
		"SELECT length(string_agg(" + text + ", '')) FROM t":                    1500,
		"SELECT array_agg(1) IS NULL FROM t, generate_series(1, 4)":             320,
		"SELECT max(length(repeat('x', 300 + n))) FROM t":                       750,
		"SELECT count(*) FROM (SELECT * FROM t ORDER BY n) o":                   160,
		"INSERT INTO log SELECT n FROM t":                                       800,
		"ALTER TABLE t ADD m int DEFAULT 0":                                     0,
		"SELECT length(concat(v, v, v, v)) FROM repeat('x', 100000) v":          1200,
		"SELECT count(*) FROM repeat('x', 100000) v GROUP BY v, v || '', 1 = 1": 600,
	} {
		result, m := measure(query)
		if kB := m.held / 1000; kB < least || kB > 2*least+300 || strings.HasPrefix(result, "error") {
			t.Errorf("%s => %s holds %d kB, want at least %d", query, result, kB, least)
		}
	}
}

// Reading a table in reverse touches no key outside it, whichever keys sort before and after it.
func TestReverseReadStaysInItsTable(t *testing.T) {
	measure := newServedStore(t)
	for _, table := range []string{"c", "s", "t"} { // less than a page, a few pages, and many
		query := "SELECT count(*) FROM (SELECT * FROM " + table + " ORDER BY 1 DESC LIMIT 5000) r"
		const others = `CREATE TABLE "A" AS SELECT 1 AS n; CREATE TABLE z AS SELECT 1 AS n; `
		want, _ := measure("SELECT count(*) FROM " + table)
		if got, _ := measure(others + query); !strings.HasSuffix(got, want) {
			t.Errorf("%s => %s, want %s", query, got, want)
		}
	}
}

// Each new child changes the descriptor of its parent, and reads those of the earlier children. Twice the children may
// therefore cost four times as much, but no more. Allocations stand for the time.
func TestCostOfManyChildrenInOneTransaction(t *testing.T) {
	allocations := func(numChildren int) float64 {
		script := "CREATE TABLE p (id INT PRIMARY KEY); BEGIN;"
		for i := range numChildren {
			script += fmt.Sprintf("CREATE TABLE c%d (id INT PRIMARY KEY REFERENCES p);", i)
		}
		return testing.AllocsPerRun(1, func() {
			s := newSessions(t, session.Config{})
			execLine(t, s, script+"COMMIT")
			if failures := s.Failures(); len(failures) > 0 {
				t.Fatal(failures)
			}
		})
	}
	if few, many := allocations(40), allocations(80); many > 4*few {
		t.Errorf("40 children take %.0f allocations, and 80 take %.0f", few, many)
	}
}
