package exec_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/repl/session"
)

// Each group has statements of one shape. A statement must give the same output after the others of
// its group as it does when no plan is cached for it.
func TestCachedPlansChangeNothing(t *testing.T) {
	const setup = "CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(2), n NUMERIC(4,1), d DATE);" +
		"INSERT INTO t VALUES (1, 'a', 1.5, '2026-01-01'), (2, 'ab', 2, NULL), (3, 'b', NULL, NULL)"
	groups := []struct{ form, literals string }{
		{"SELECT * FROM t WHERE id = ?", "1 2 -1 3000000000 1.0 1.5 '2' 'x' '3' NULL"},
		{"SELECT id FROM t WHERE id + ? > 3", "1 2147483647 3000000000 9223372036854775807"},
		{"SELECT id FROM t WHERE ? < 4 AND 1 / (id - ?) = 0", "0 -100 2 3"},
		{"SELECT id FROM t WHERE d = ?", "'2026-01-01' 'today' '2026-01-02' 'tomorrow' 'now' 'x'"},
		{"SELECT id FROM t WHERE id = ?::numeric::int", "'1' '1.6' '3'"},
		{"SELECT id FROM t WHERE s LIKE ?", "'a%' '%b' 'b'"},
		{"SELECT id, n FROM t WHERE id IN (?, 3) ORDER BY ? DESC LIMIT ?", "1 2 3"},
		{"SELECT id + ? FROM t WHERE ? BETWEEN id AND n GROUP BY id + ?", "1 2 '2'"},
		{"UPDATE t SET s = ?, n = n WHERE id = 1 RETURNING *", "'x' 'xyz' 'y' 12 123"},
		{"INSERT INTO t (id, n) VALUES (9, ?) RETURNING n", "1 1000 2 1.25 999.99 '3.14' '4.15'"},
	}
	for _, dialect := range []string{"conclave", "postgres"} {
		warm, cold := newSessions(t, session.Config{}), newSessions(t, session.Config{})
		execLine(t, warm, "SET dialect "+dialect+"; "+setup)
		execLine(t, cold, "SET dialect "+dialect+"; "+setup)
		alias := "t"
		for _, g := range groups {
			for literal := range strings.FieldsSeq(g.literals) {
				text := strings.ReplaceAll(g.form, "?", literal)
				// An unused element of WITH, with a new name each time, makes the shape unique.
				alias += "x"
				with := "WITH " + alias + " AS (SELECT 1) "
				got, want := output(t, warm, strings.Repeat(" ", len(with))+text), output(t, cold, with+text)
				if got != want {
					t.Errorf("%s: %s gives\n%swant\n%s", dialect, text, got, want)
				}
			}
		}
	}
}

// output runs a statement in a transaction that is rolled back, and returns what it prints.
func output(t *testing.T, s *session.Sessions, text string) string {
	execLine(t, s, "BEGIN")
	r := execLine(t, s, text)
	printed := string(new(repl.Text).Append(nil, &r))
	execLine(t, s, "ROLLBACK")
	return printed
}

func TestCachedPlanFollowsSchema(t *testing.T) {
	s := newSessions(t, session.Config{})
	for _, step := range [][2]string{
		{"CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 7)", "7"},
		{"BEGIN; ALTER TABLE t DROP n, ADD m INT, ADD n INT DEFAULT 8", "8"},
		{"ROLLBACK", "7"},
		{"DROP TABLE t; CREATE TABLE t (n TEXT, id TEXT); INSERT INTO t VALUES ('9', '1')", "9"},
		{"BACK 4", "7"},
	} {
		execLine(t, s, step[0])
		if r := execLine(t, s, "SELECT n FROM t WHERE id = '1'"); r.Selected(1) != step[1] {
			t.Errorf("after %s: got %q, %v, want %s", step[0], r.Selected(1), r.Error, step[1])
		}
	}
}

// A statement that repeats with other literals allocates less than one that must be planned.
func TestPlanIsReused(t *testing.T) {
	s := newSessions(t, session.Config{})
	execLine(t, s, "CREATE TABLE t (id INT PRIMARY KEY, n INT)")
	allocations := func(form string) float64 {
		n := 0
		return testing.AllocsPerRun(50, func() {
			n++
			execLine(t, s, fmt.Sprintf(form, n))
		})
	}
	reused, planned := allocations("SELECT n AS a FROM t WHERE id = %d"),
		allocations("SELECT n AS a%d FROM t WHERE id = 1")
	if reused > planned-10 {
		t.Errorf("%v allocations with a repeated shape, and %v without", reused, planned)
	}
}
