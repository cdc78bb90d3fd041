package exec_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/sql/parse"
	"conclave/util/testutil/testsize"
)

func TestLimits(t *testing.T) {
	testsize.NeedFull(t)
	s := newSessions(t, session.Config{})
	execLine(t, s, "SET dialect postgres")
	for query, state := range map[string]string{
		"SELECT repeat('x', 2000000000)":                            "54000",
		"SELECT repeat('x', 1000000) FROM generate_series(1, 1000)": "54000",
	} {
		if r := execLine(t, s, query); r.Error == nil || r.Error.State != state {
			t.Errorf("%s: got %v, want %s", query, r.Error, state)
		}
	}
	deep := strings.Repeat("SELECT (", 200) + "SELECT 1" + strings.Repeat(")", 200)
	if _, err := parse.Parse(deep, parse.Pos{}); err == nil || err.State != "54001" {
		t.Errorf("deep nesting: %v", err)
	}
}

// A filtered scan with a LIMIT reads one page, a long IN list reads only its keys, and a join of
// many rows stops looking them up.
func TestOperationCounts(t *testing.T) {
	s := newSessions(t, session.Config{})
	execLine(t, s, "CREATE TABLE t (id INT PRIMARY KEY, n INT);"+
		"INSERT INTO t SELECT g, g % 7 FROM generate_series(1, 3000) g; PUT t/E99999 junk")
	for query, want := range map[string]string{
		"SELECT id FROM t WHERE n = 3 LIMIT 1":                                        "3",
		"SELECT COUNT(*) FROM t WHERE id IN (" + numbers(500) + ")":                   "500",
		"SELECT COUNT(*) FROM t a JOIN t b ON b.id = a.n WHERE a.id < 8":              "6",
		"SELECT COUNT(*) FROM t a JOIN t b ON b.id = a.n AND b.id < 7 AND a.id < 701": "600",
	} {
		if r := execLine(t, s, query); r.Selected(1) != want { // reading the junk would fail
			t.Errorf("%.80s: got %q, %v, want %s", query, r.Selected(1), r.Error, want)
		}
	}
}

// Each statement must fail once, with 0A000, and nothing inside it may run.
func TestUnsupportedFeaturesAreNamed(t *testing.T) {
	for text, feature := range map[string]string{
		"DO $$\nBEGIN\nDELETE FROM t;\nCOMMIT;\nEND $$;":           "procedural code",
		"MERGE INTO t USING u ON true\nWHEN MATCHED THEN\nDELETE;": "MERGE",
		"DECLARE c SCROLL CURSOR FOR\nSELECT 1;":                   "cursors with options",
		"GRANT ALL ON t TO bob;":                                   "privileges",
		"CALL transfer(1, 2);":                                     "procedures",
		"ALTER TABLE t ADD CHECK (n > 0) NOT VALID;":               "NOT VALID",
		"SELECT isfinite(now());":                                  "isfinite",
		"ALTER TABLE t ADD UNIQUE USING INDEX i;":                  "USING INDEX",
		"SELECT (SELECT max(t.n)) FROM t;":                         "aggregate of the outer query",
		"SELECT xmin FROM t;":                                      "system columns",
		"SELECT INTERVAL '1 2' DAY TO HOUR;":                       "intervals",
	} {
		s := newSessions(t, session.Config{})
		execLine(t, s, "SET dialect postgres; CREATE TABLE t (n INT)")
		var parser lang.Parser
		var stmts []lang.Statement
		for i, line := range strings.Split(text, "\n") {
			stmts, _ = parser.Line(stmts, line, i+1)
		}
		if len(stmts) != 1 {
			t.Errorf("%s is read as %d statements", text, len(stmts))
		} else if err := s.Execute(stmts[0], session.Place{})[0].Error; err == nil ||
			err.State != "0A000" || !strings.Contains(err.Message, feature) {
			t.Errorf("%s: %+v", text, err)
		}
	}
}

func numbers(n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprint(i + 1)
	}
	return strings.Join(list, ", ")
}

func TestDefaultDialectHasSQLStates(t *testing.T) {
	s := newSessions(t, session.Config{})
	execLine(t, s, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1); PUT k x")
	for line, state := range map[string]string{
		"INSERT INTO t VALUES (1)": "23505", "SELECT 1 / 0": "22012", "SELECT * FROM u": "42P01",
		"INCR k 1": "", // not SQL
	} {
		if r := execLine(t, s, line); r.Error == nil || r.Error.State != state {
			t.Errorf("%s: got %+v, want SQLSTATE %q", line, r.Error, state)
		}
	}
}

func TestErrorsDescribeWhatWasWritten(t *testing.T) {
	s := newSessions(t, session.Config{})
	for _, c := range []struct{ expr, want string }{
		{"to_char(interval '26 hours', 'HH24:MI')", "to_char for (interval, unknown)"},
		{"lower(1, 'a')", "lower does not accept (INT, unknown)"},
		{"to_date('2024-02-30', 'YYYY-MM-DD')", "a field of '2024-02-30' is out of range"},
		{"to_timestamp('3.2.2024 25', 'DD.MM.YYYY HH24')", "a field of '3.2.2024 25' is out of range"},
		{"make_time(25, 1, 1)", "a field of the date or time is out of range"},
	} {
		if err := execLine(t, s, "SELECT "+c.expr).Error; err == nil || !strings.Contains(err.Message, c.want) {
			t.Errorf("%s: got %+v, want %q", c.expr, err, c.want)
		}
	}
}
