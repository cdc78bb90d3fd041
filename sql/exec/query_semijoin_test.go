package exec_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/repl/session"
)

// Each template has more outer rows than a join or an EXISTS looks up. Without the keys of their tables, the
// queries get neither a semi-join nor a change of roles.
func TestHashedJoinsAgreeWithFullScans(t *testing.T) {
	s := newPlannedStore(t)
	random := rand.New(rand.NewPCG(5, 6))
	for _, template := range []string{
		"SELECT id FROM {a} a WHERE id < 500 AND [|NOT] EXISTS (SELECT FROM {c} c WHERE " +
			"[c.id = a.n|a.id = c.u|c.m = a.n|c.t = a.s|c.x = a.n AND c.y = a.k|c.id % 9 = a.n] " +
			"[|AND c.f|AND c.x = 1|AND c.id > 99|AND (c.x = 1 OR c.u = 7)] [|LIMIT 1|LIMIT 0])",
		"SELECT id, EXISTS (SELECT FROM {b} b WHERE b.[a|id] = a.[id|n] [|AND name = 'x y']) FROM {a} a WHERE id < 300",
		"SELECT id FROM {a} a WHERE id < 400 AND [|NOT] EXISTS (SELECT FROM {c} c WHERE c.[id|m|x] = a.n AND " +
			"[a.k > 1|a.s IS NULL|(a.k = 1 OR a.id > 300)|c.u IN (SELECT id FROM b WHERE id > 9)])",
		"SELECT c.[x|t|m], count(*), count(a.id), sum(a.n), count(DISTINCT a.s) FROM {c} c [|LEFT] JOIN {a} a " +
			"ON a.[n|k + 1] = c.[id|u|x] [|AND a.id > c.id * 9] [|WHERE a.id IS NULL|WHERE c.y > 0] GROUP BY 1",
		"SELECT count(*), count(c.id), sum(a.id + c.y) FROM {a} a [|LEFT] JOIN {c} c ON c.[id|x|y + 1] = a.n " +
			"[|LEFT JOIN {b} b ON b.a = c.id] [|WHERE a.k = 1|WHERE a.n > 30]",
	} {
		for range 25 {
			s.compareWithFullScans(chooseAmong(template, random))
		}
	}
}

// A left side of more rows than are read ahead keeps its role, and loses none of them.
func TestJoinOfALargeLeftSide(t *testing.T) {
	s := newStoreOfSize(t, 0)
	s.run("CREATE TABLE l AS SELECT g AS n FROM generate_series(1, 17000) g; INSERT INTO t (id, v) VALUES (1, 0), (2, 1)")
	if got := s.run("SELECT count(*), count(t.id), sum(l.n) FROM l LEFT JOIN t ON t.v = l.n % 4"); got != "[[17000 8500 144508500]]" {
		t.Errorf("got %s", got)
	}
}

// The subquery would not reach the row on which its condition fails, so the semi-join must not fail either.
func TestSemiJoinDoesNotFailOnOtherRows(t *testing.T) {
	s := newStoreOfSize(t, 400)
	const query = "SELECT count(*) FROM generate_series(1, %d) g WHERE EXISTS (SELECT FROM t WHERE id = g AND 800 / (400 - n) > 2)"
	if got := s.run(fmt.Sprintf(query, 399)); got != "[[266]]" {
		t.Errorf("got %s", got)
	}
	if got := s.run(fmt.Sprintf(query, 400)); !strings.Contains(got, "division by zero") {
		t.Errorf("got %s", got)
	}
}

// A term on the outer row alone leaves the semi-join in place, and fails only where the subquery would.
func TestSemiJoinWithTermsOnTheOuterRow(t *testing.T) {
	s := newStoreOfSize(t, 400)
	const query = "SELECT count(*) FROM generate_series(1, 500) g WHERE EXISTS (SELECT FROM t WHERE id = g AND 900 / (%d - g) > 2)"
	if s.plan(fmt.Sprintf(query, 450)).SemiJoins == nil {
		t.Error("the plan has no semi-join")
	}
	if got := s.run(fmt.Sprintf(query, 450)); got != "[[251]]" {
		t.Errorf("got %s", got)
	}
	if got := s.run(fmt.Sprintf(query, 400)); !strings.Contains(got, "division by zero") {
		t.Errorf("got %s", got)
	}
}

// A transaction asks which of the parents 1 to 300 have a child. Another changes a child, and overlaps it in a
// write skew. That is an anomaly only if the change could have altered the answer.
func TestSemiJoinKeepsTheVerdictsOfCheck(t *testing.T) {
	const script = `CREATE TABLE child (id INT PRIMARY KEY, parent INT, n INT); CREATE INDEX ON child (parent);
		INSERT INTO child VALUES (1, 250, 1), (2, 250, 1), (3, 400, 1), (4, 260, 0); PUT x 0;
		a: BEGIN; SELECT count(*) FROM generate_series(1, 300) g
			WHERE EXISTS (SELECT 1 FROM child WHERE parent = g AND n > 0);
		b: BEGIN; GET x; %s; COMMIT;
		a: PUT x 1; COMMIT; CHECK SERIALIZABLE => CHECK %s`
	for change, verdict := range map[string]string{
		"UPDATE child SET n = 0 WHERE id = 1":  "ANOMALY G2",
		"UPDATE child SET n = 1 WHERE id = 4":  "ANOMALY G2",
		"INSERT INTO child VALUES (5, 270, 1)": "ANOMALY G2",
		"UPDATE child SET n = 0 WHERE id = 2":  "PASS", // its parent has an earlier child
		"UPDATE child SET n = 0 WHERE id = 3":  "PASS", // its parent was not asked for
		"INSERT INTO child VALUES (5, 500, 1)": "PASS",
		"INSERT INTO child VALUES (5, 270, 0)": "PASS",
	} {
		t.Run(change, func(t *testing.T) {
			s := newSessions(t, session.Config{Policy: session.KeepGoing})
			execLine(t, s, strings.Join(strings.Fields(fmt.Sprintf(script, change, verdict)), " "))
			if failures := s.Failures(); len(failures) > 0 {
				t.Error(failures)
			}
		})
	}
}

// A few hundred outer rows are not worth reading a large table, and thousands are.
func TestHashTablesReplaceOnlyManyLookups(t *testing.T) {
	s := newMapStore(t, false, engine.TxnOptions{})
	s.catalog.Shared = false
	s.run(`CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent SELECT generate_series(1, 4000);
		CREATE TABLE child (id int PRIMARY KEY, n int); INSERT INTO child SELECT 2 * g, g FROM generate_series(1, 30000) g`)
	s.sortedKeys = slices.Sorted(maps.Keys(s.values))
	for _, from := range []string{
		"parent p WHERE EXISTS (SELECT FROM child c WHERE c.id = p.id AND n > 3) AND",
		"parent p WHERE NOT EXISTS (SELECT FROM child c WHERE c.id = p.id) AND",
		"parent p LEFT JOIN child c ON c.id = p.id WHERE",
	} {
		query := "SELECT count(*), sum(p.id) FROM " + from
		for _, isClient := range []bool{false, true} {
			if _, w := s.work(query+" p.id <= 250", isClient); w.keys > 6000 {
				t.Errorf("%s: %+v for 250 rows", query, w)
			}
			if _, w := s.work(query+" true", isClient); w.operations > 250 {
				t.Errorf("%s: %+v for 4,000 rows", query, w)
			}
		}
	}
	// The hash table is completed between lookups.
	for n := 200; n <= 4000; n += 475 {
		got, _ := s.work(fmt.Sprintf("SELECT count(c.n), count(*) FILTER (WHERE EXISTS (SELECT FROM child WHERE id = p.id) "+
			"AND NOT EXISTS (SELECT FROM child WHERE id = p.id AND n < 0)) "+
			"FROM parent p LEFT JOIN child c ON c.id = p.id WHERE p.id <= %d", n), true)
		if want := fmt.Sprintf("[[%d %[1]d]]", n/2); got != want {
			t.Errorf("%d rows: got %s, want %s", n, got, want)
		}
	}
}
