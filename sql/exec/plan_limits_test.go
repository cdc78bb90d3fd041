package exec_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/sql/plan"
	"conclave/util/testutil/golden"
	"conclave/util/testutil/testsize"
)

// {n} stands for each of some sizes, at which the executor changes its strategy. The table z has the rows
// 1 to 17,000, and y those up to 4,095.
var thresholdQueries = []struct {
	template string
	sizes    []int
}{
	// An index dive takes the first access with fewer entries than its limit.
	{"SELECT count(*) FROM {z} z WHERE one = 1 AND id <= {n}", []int{63, 64, 255, 256, 16_383, 16_384}},
	{"SELECT id FROM {z} z WHERE n <= {n} ORDER BY id DESC LIMIT 1", []int{1023, 1024}},
	{"SELECT count(*) FROM {y} y WHERE m IN (SELECT generate_series(1, {n})) AND id < 9", []int{0, 1, 63, 64}},
	// A scan of an index with all the columns that it needs stops getting its rows.
	{"SELECT sum(id) FROM {z} z WHERE n <= {n}", []int{31, 32}},
	// A join and a subquery change from lookups to a copy of the table.
	{"SELECT count(*) FROM generate_series(1, {n}) g LEFT JOIN {y} y ON y.id = g", []int{200, 201}},
	{"SELECT count(*) FROM generate_series(1, {n}) g WHERE EXISTS (SELECT FROM y WHERE m = g)", []int{200, 201}},
	{"SELECT count(*) FROM generate_series(1, {n}) g WHERE NOT EXISTS (SELECT FROM y WHERE b7 = g)", []int{1, 2, 300}},
	{"SELECT sum((SELECT m FROM y WHERE id = g)) FROM generate_series(1, {n}) g", []int{2000, 2001}},
	{"SELECT sum((SELECT count(*) FROM {y} y WHERE id < g)) FROM generate_series(1, {n}) g", []int{21, 22}},
	{"SELECT sum((SELECT count(*) FROM y WHERE id BETWEEN g AND g + 1)) FROM generate_series(1, {n}) g", []int{30, 300}},
	{"SELECT sum((SELECT count(*) FROM y WHERE id = g OR m = -g)) FROM generate_series(1, {n}) g", []int{30, 300}},
	{"SELECT sum((SELECT count(*) FROM y WHERE id = g OR m < -g)) FROM generate_series(1, {n}) g", []int{30, 300}},
	{"SELECT sum((SELECT count(*) FROM y WHERE id IN (g, -g))) FROM generate_series(1, {n}) g", []int{2001}},
	// The copy serves an equality that the index misses, unless the table or each bucket is large.
	{"SELECT sum((SELECT min(id) FROM {y} y WHERE b{n} = g)) FROM generate_series(0, 2) g", []int{7, 8}},
	{"SELECT sum((SELECT min(id) FROM z WHERE b = g)) FROM generate_series(1, {n}) g", []int{3, 300}},
}

// The golden file has the work on either side of each threshold.
func TestThresholdsOfPlans(t *testing.T) {
	testsize.NeedFull(t)
	s := newPlannedStore(t)
	s.sortedKeys = nil
	s.run(`CREATE TABLE z (id int PRIMARY KEY, one int, n int, b int); CREATE INDEX ON z (one);
		CREATE INDEX ON z (n); CREATE TABLE y (id int PRIMARY KEY, m int, b7 int, b8 int); CREATE INDEX ON y (m);
		INSERT INTO z SELECT g, 1, g, g % 999 FROM generate_series(1, 17000) g;
		INSERT INTO y SELECT g, g, g % 7, g % 8 FROM generate_series(1, 4095) g`)
	s.sortedKeys = slices.Sorted(maps.Keys(s.values))
	var b strings.Builder
	b.WriteString("# {operations locks keys polls} for a script, and for a client of the server\n")
	for _, q := range thresholdQueries {
		fmt.Fprintln(&b, q.template)
		for _, n := range q.sizes {
			_, planned := s.compareWithFullScans(strings.ReplaceAll(q.template, "{n}", fmt.Sprint(n)))
			fmt.Fprintf(&b, "    %d: %v %v\n", n, planned[0], planned[1])
		}
	}
	golden.Hold(t, "testdata/thresholds.golden", b.String())
}

// An index serves the IN lists of two columns only while they have at most 10,000 combinations.
func TestCombinationsOfInLists(t *testing.T) {
	s := newPlannedStore(t)
	list := func(n int) string { return strings.Repeat("1, ", n-1) + "2" }
	for sizes, want := range map[[2]int]int{
		{100, 100}: 2, {100, 101}: 1, {1, 10_001}: 2, {10_001, 1}: 2, {2, 5001}: 1, {5001, 2}: 1,
	} {
		p := s.plan(fmt.Sprintf("SELECT v FROM d WHERE p IN (%s) AND q IN (%s)", list(sizes[0]), list(sizes[1])))
		if got := len(p.Root.(*plan.Scan).Equal); got != want {
			t.Errorf("%v: the index serves %d columns", sizes, got)
		}
	}
}

// A lock is a statement's only source of rows below any operator with one input.
func TestLockAsTheOnlySource(t *testing.T) {
	lock := new(plan.Lock)
	p := newMapStore(t, false, engine.TxnOptions{}).plan("SELECT 1")
	for _, input := range []plan.Node{lock, new(plan.Lock), &plan.Join{Left: lock}} {
		p.Root = &plan.Write{Input: &plan.Project{Input: &plan.Limit{
			Input: &plan.Sort{Input: &plan.Filter{Input: &plan.Group{Input: input}}},
		}}}
		if p.ReadsOnly(lock) != (input == lock) {
			t.Errorf("wrong for the input %T", input)
		}
	}
}
