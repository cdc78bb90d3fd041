package exec_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/engine"
)

// A sort below a LIMIT returns the first rows of the whole sort, with ties in the same order.
func TestSortKeepsTheBestRows(t *testing.T) {
	s := newPlannedStore(t)
	random := rand.New(rand.NewPCG(7, 8))
	for range 60 {
		sorted := chooseAmong("SELECT id, w FROM a ORDER BY [|k,|k DESC,] [n + 0|concat(s, w)|-id|id % 3|w] [|DESC] [|NULLS FIRST]", random)
		limit := chooseAmong(" LIMIT [1|7|32|33|500|2000] [|OFFSET 3|OFFSET 100]", random)
		want := s.run("SELECT * FROM (SELECT *, 1 FROM (" + sorted + ") s OFFSET 0) t (id, w, one)" + limit)
		got := s.run("SELECT *, 1 FROM (" + sorted + limit + ") s")
		if got != want || strings.HasPrefix(got, "error") {
			t.Errorf("%s%s\n got %.200s\nwant %.200s", sorted, limit, got, want)
		}
	}
}

// Neither the rows that a LIMIT discards nor the duplicates of a DISTINCT argument are held.
func TestSortsHoldOnlyNeededRows(t *testing.T) {
	measure := newServedStore(t)
	for _, query := range []string{
		"SELECT id FROM t, generate_series(1, 20) g ORDER BY id + g DESC LIMIT 5",
		"SELECT count(DISTINCT n), sum(DISTINCT n) FROM t, generate_series(1, 20)",
	} {
		if result, m := measure(query); m.held > 0 || strings.HasPrefix(result, "error") {
			t.Errorf("%s => %s holds %d bytes", query, result, m.held)
		}
	}
}

// An aggregate gives the same result whether or not its rows are sorted first.
func TestAggregatesOfUnsortedRows(t *testing.T) {
	s := newMapStore(t, false, engine.TxnOptions{})
	s.catalog.Shared, s.env.Postgres = false, true
	s.run(`CREATE TABLE a (id int PRIMARY KEY, n int, m numeric, at timestamptz); CREATE INDEX ON a (n); CREATE INDEX ON a (at);
		INSERT INTO a SELECT g, nullif(g * 7 % 50, 3), round(g % 3, g % 4),
			timestamptz '1999-12-30 00:00Z' + nullif(g % 90, 5) * interval '17 hours 1.25 seconds' FROM generate_series(1, 200) g;
		INSERT INTO a VALUES (0, 0, 0, 'infinity'), (-1, 0, 0, '-infinity')`)
	random := rand.New(rand.NewPCG(9, 10))
	for range 100 {
		s.compareWithFullScans(chooseAmong("SELECT [count(*)|sum(id)|min(m)|max(at), min(n)|string_agg(id::text, '')|count(at), min(at)] "+
			"FROM {a} WHERE [n > 5|n < 40|at > '2000-01-01'|at < '2000-02-01'] [|GROUP BY n|GROUP BY m|GROUP BY at]", random))
	}
	for _, call := range []string{"count(DISTINCT n", "sum(DISTINCT n", "avg(DISTINCT n", "count(DISTINCT m", "sum(DISTINCT m"} {
		want := s.run("SELECT " + call + " ORDER BY " + call[len(call)-1:] + ") FROM a GROUP BY id % 3")
		if got := s.run("SELECT " + call + ") FROM a GROUP BY id % 3"); got != want || strings.HasPrefix(got, "error") {
			t.Errorf("%s): got %s, want %s", call, got, want)
		}
	}
}
