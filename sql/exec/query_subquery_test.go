package exec_test

import (
	"strings"
	"testing"
)

func TestCorrelatedSubqueryReleasesMemory(t *testing.T) {
	measure := newServedStore(t)
	for _, subquery := range []string{
		"SELECT max(s + g) FROM c", "SELECT s FROM c ORDER BY s * g DESC LIMIT 1",
		"SELECT count(DISTINCT s + g) FROM c", "SELECT DISTINCT g FROM c", "SELECT g UNION SELECT g",
	} {
		result, m := measure("SELECT count(*) FROM generate_series(1, 5000) g WHERE (" + subquery + ") > 0")
		if result != "[[5000]]" || m.held > 0 {
			t.Errorf("%s => %s holds %d bytes", subquery, result, m.held)
		}
	}
}

func TestExplainOfLimitBySubquery(t *testing.T) {
	measure := newServedStore(t)
	for query, want := range map[string]string{
		"SELECT * FROM t LIMIT (SELECT 1)":              "SCAN PREFIX t/ LIMIT n",
		"SELECT * FROM t LIMIT 1 OFFSET (SELECT 1)":     "the\n        first ones are enough",
		"SELECT * FROM t WHERE id = 7 LIMIT (SELECT 1)": "GET t/7",
	} {
		if got, _ := measure("EXPLAIN " + query); !strings.Contains(got, want) || strings.Contains(got, "<") {
			t.Errorf("EXPLAIN %s lacks %s:\n%s", query, want, got)
		}
	}
}

// NULL is compared with one row of a subquery, so the others do not count as examined.
func TestNullInALargeSubquery(t *testing.T) {
	s := newStoreOfSize(t, 0)
	const query = "SELECT count(*) FROM generate_series(1, 5000) g WHERE (nullif(g, g) IN (SELECT generate_series(1, 9000))) IS NULL"
	if got := s.run(query); got != "[[5000]]" {
		t.Errorf("got %s", got)
	}
}
