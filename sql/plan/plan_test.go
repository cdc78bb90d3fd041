package plan_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/sql/bind/bindtest"
	"conclave/sql/plan"
)

// The expected plans follow from the rules in the package comment.

const tables = `CREATE TABLE a (x int, y int, code int UNIQUE, n int, PRIMARY KEY (x, y));
	CREATE TABLE b (id int PRIMARY KEY, m int);
	CREATE TABLE words (word text, n int, PRIMARY KEY (word, n))`

// scansOf returns the scans of a query, in the order in which they first run.
func scansOf(t *testing.T, sql string) []*plan.Scan {
	t.Helper()
	st, err := bindtest.Bind(t, tables, sql)
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return scansBelow(plan.Build(st, true).Root)
}

func scansBelow(n plan.Node) []*plan.Scan {
	switch n := n.(type) {
	case *plan.Scan:
		return []*plan.Scan{n}
	case *plan.Join:
		if n.Lookup != nil {
			return append(scansBelow(n.Left), scansBelow(n.Lookup)...)
		}
		return append(scansBelow(n.Left), scansBelow(n.Right)...)
	case *plan.Project:
		return scansBelow(n.Input)
	case *plan.Filter:
		return scansBelow(n.Input)
	case *plan.Sort:
		return scansBelow(n.Input)
	case *plan.Limit:
		return scansBelow(n.Input)
	case *plan.Group:
		return scansBelow(n.Input)
	}
	panic(fmt.Sprintf("scansBelow lacks the operator %T", n))
}

// describe returns the table and the conditions that narrow its index, as in a(x= y<).
func describe(s *plan.Scan) string {
	accesses := s.Alternatives
	if accesses == nil {
		accesses = []plan.Access{s.Access}
	}
	var parts []string
	for _, a := range accesses {
		name := func(i int) string { return s.Table.Columns[a.Index.Columns[i]].Name }
		var terms []string
		for i := range a.Equal {
			terms = append(terms, name(i)+"=")
		}
		for _, b := range a.Bounds {
			terms = append(terms, name(len(a.Equal))+b.Op.String())
		}
		parts = append(parts, strings.Join(terms, " "))
	}
	return s.Table.Name + "(" + strings.Join(parts, " or ") + ")"
}

func TestChoiceOfIndex(t *testing.T) {
	for _, c := range []struct {
		rule, from, want string
		isExact          bool
	}{
		{"equalities match in any order", "a WHERE 2 = y AND x = 1", "a(x= y=)", true},
		{"a bound follows the equalities", "a WHERE x = 1 AND y >= 2", "a(x= y>=)", true},
		{"a bound is mirrored", "a WHERE 1 < x AND 9 >= x", "a(x> x<=)", true},
		{"nothing follows a bound", "a WHERE x > 1 AND y = 2", "a(x>)", false},
		{"an index needs its first column", "a WHERE y = 2", "a()", false},
		{"a second equality is left to the filter", "a WHERE x = 1 AND x = 2", "a(x=)", false},
		{"an inequality is no bound", "a WHERE x <> 1", "a()", false},
		{"a value must not depend on the row", "a WHERE x IN (1, n)", "a()", false},
		{"a value must not be volatile", "a WHERE x = random()::int", "a()", false},
		{"a unique value beats part of the key", "a WHERE x = 1 AND code = 2", "a(code=)", false},
		{"the primary key wins a tie", "a WHERE code > 1 AND x > 1", "a(x>)", false},
		{"an OR on one column is a list", "a WHERE x = 1 OR x = 2", "a(x=)", true},
		{"an OR reads each part", "a WHERE x = 1 OR code = 2", "a(x= or code=)", false},
		{"an OR needs an index for each part", "a WHERE x = 1 OR n = 2", "a()", false},
		{"a string inside a key sorts otherwise", "words WHERE word > 'a'", "words(word>)", false},
		{"a pattern needs a prefix", "words WHERE word LIKE '_a'", "words()", false},
		{"ILIKE is no bound", "words WHERE word ILIKE 'a%'", "words()", false},
	} {
		s := scansOf(t, "SELECT * FROM "+c.from)[0]
		if got := describe(s); got != c.want || s.Exact != c.isExact {
			t.Errorf("%s: got %s, exact %t; want %s, exact %t", c.rule, got, s.Exact, c.want, c.isExact)
		}
	}
}

func TestJoinsAndSubqueries(t *testing.T) {
	for _, c := range []struct {
		rule, from, want string
	}{
		{"the right table is looked up", "a JOIN b ON id = n WHERE x < 9", "a(x<) b(id=)"},
		{"the second table is read first", "a JOIN b ON x = m WHERE id = 1", "b(id=) a(x=)"},
		{"ON does not narrow the preserved side", "a LEFT JOIN b ON m = n AND x = 1", "a() b()"},
		{"WHERE does not narrow the nullable side", "a LEFT JOIN b ON m = n WHERE id IS NULL", "a() b()"},
		{"rejecting NULLs makes an inner join", "a LEFT JOIN b ON x = m WHERE id = 1", "b(id=) a(x=)"},
		{"ON narrows neither side of FULL", "a FULL JOIN b ON m = n AND id = 1", "a() b()"},
		{"a comparison applies inside a subquery", "(SELECT * FROM b) s WHERE id = 1", "b(id=)"},
		{"an equality connects before another term", "b, words, a WHERE id > 1 AND m < words.n AND word > 'a' " +
			"AND a.n = m AND a.y = words.n", "b(id>) a() words(word>)"},
		{"an outer column applies inside a subquery",
			"b, LATERAL (SELECT * FROM (SELECT x, sum(n) FROM a GROUP BY x) s WHERE x = m) l", "b() a(x=)"},
		{"an outer column beats the rows of a subquery",
			"b, LATERAL (SELECT * FROM a WHERE x = m AND code IN (SELECT n FROM words)) l", "b() a(x=)"},
		{"a comparison does not pass LIMIT", "(SELECT * FROM b LIMIT 5) s WHERE id = 1", "b()"},
		{"a comparison does not pass OFFSET", "(SELECT * FROM b OFFSET 5) s WHERE id = 1", "b()"},
	} {
		var scans []string
		for _, s := range scansOf(t, "SELECT * FROM "+c.from) {
			scans = append(scans, describe(s))
		}
		if got := strings.Join(scans, " "); got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, got, c.want)
		}
	}
}

func TestLimitStopsAScan(t *testing.T) {
	for _, c := range []struct {
		rule, sql  string
		stopsEarly bool
	}{
		{"the key gives the order", "SELECT * FROM a ORDER BY x, y LIMIT 1", true},
		{"the key gives the reverse order", "SELECT * FROM a ORDER BY x DESC, y DESC LIMIT 1", true},
		{"an equality fixes the first column", "SELECT * FROM a WHERE x = 1 ORDER BY y LIMIT 1", true},
		{"max needs one row", "SELECT max(id) FROM b", true},
		{"a second column gives no order", "SELECT * FROM a ORDER BY y LIMIT 1", false},
		{"a sum needs all rows", "SELECT sum(id) FROM b LIMIT 1", false},
	} {
		s := scansOf(t, c.sql)[0]
		if stopsEarly := s.StopsEarly || s.Order != nil; stopsEarly != c.stopsEarly {
			t.Errorf("%s: StopsEarly is %t, and Order is %+v", c.rule, s.StopsEarly, s.Order)
		}
	}
}
