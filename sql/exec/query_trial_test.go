package exec_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
)

// newStoreOfSize returns a script's store with a table t of some rows.
func newStoreOfSize(t *testing.T, numRows int) *mapStore {
	s := newMapStore(t, false, engine.TxnOptions{})
	s.catalog.Shared = false
	s.run(fmt.Sprintf(`CREATE TABLE t (id int PRIMARY KEY, one int, n int, name text, v int);
		CREATE INDEX o ON t (one); CREATE INDEX n ON t (n); CREATE INDEX name ON t (name);
		INSERT INTO t SELECT g, 1, g, 'n ' || g / 2, 0 FROM generate_series(1, %d) g`, numRows))
	return s
}

// A small table is read by a plain scan, and no key of it twice. The same plan reads little of a large one.
func TestPlansDependOnWhatIsRead(t *testing.T) {
	small, large := newStoreOfSize(t, 2), newStoreOfSize(t, 5000)
	for query, want := range map[string]string{
		"SELECT v FROM t WHERE one = 1 AND n < 3":                        "SCAN t@o/1/, GET t/1, GET t/2",
		"SELECT v FROM t WHERE one = 1 AND n < 3 ORDER BY id LIMIT 1":    "SCAN t@o/1/, GET t/1, GET t/2",
		"SELECT v FROM t WHERE n > 0 LIMIT 1":                            "SCAN t@n/1/, GET t/1, GET t/2",
		"SELECT v FROM t ORDER BY name LIMIT 1":                          "SCAN t@name/, GET t/1, GET t/2",
		"SELECT min(id), max(n) FROM t":                                  "SCAN t/",
		"SELECT name, sum(v) FROM t GROUP BY name ORDER BY name LIMIT 2": "SCAN t/",
	} {
		small.run(query)
		var starts []string
		for _, op := range small.log {
			start, _, _ := strings.Cut(op, "..")
			starts = append(starts, start)
		}
		if got := strings.Join(starts, ", "); got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
		result, w := large.work(query, false)
		if w.keys > 2000 || w.operations > 60 || strings.HasPrefix(result, "error") {
			t.Errorf("%s => %s does %+v on 5,000 rows", query, result, w)
		}
	}
}
