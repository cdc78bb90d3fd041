package lang

import (
	"fmt"
	"strings"
	"testing"
)

func TestSQLBoundaries(t *testing.T) {
	for src, want := range map[string]string{
		"select A,count( * )from T -- why; not\r\ngroup by a;GET a": "1 SELECT a, COUNT(*) FROM " +
			"t " +
			"GROUP BY a|2 GET a",
		"a: BEGIN; UPDATE t\nSET\nstatus='x;''\nGET y' \n=> " +
			"1": `1a BEGIN|1a UPDATE t SET status = E'x;''\nGET y'|5a EXPECT 1`,
		"SELECT - -1 /* ;\n */; => 1": "1 SELECT - -1|2 EXPECT 1",
		"DELETE FROM\nDELETE FROM => OK\nDELETE from/x\nDROP n1 n2": "1 DELETE FROM|2 DELETE " +
			"FROM|2 " +
			"EXPECT OK|3 DELETE from/x|4 DROP n1 n2",
		"select: GET a\nupdate-2: GET a":                         "1select GET a|2update-2 GET a",
		"AFTER 1s b: delete from \"T\"\n;":                       `1 AFTER 1s b: DELETE FROM "T"`,
		"GET a -- T1\n-- sessions: T1\nSELECT 1; GET a -- T1, x": "1 GET a|3T1 SELECT 1|3T1 GET a",

		"\n\nselect * from t\n\nCOMMIT": "3:1: SYNTAX: the SELECT on line 3 has no `;`",
		"DELETE FROM t\nalice: GET a":   "1:1: SYNTAX: the DELETE on line 1 has no `;`",
		"DROP TABLE t\nSELECT 1;":       "1:1: SYNTAX: the DROP on line 1 has no `;`",
		"SELECT *\n  FORM t;": "2:3: SYNTAX: expected `,` or FROM, found \"FORM\": " +
			"did you mean FROM?",
		"SELECT 'a;\nGET a": "1:8: SYNTAX: this quote is not closed",
		"SELECT " + strings.Repeat("(",
			20000): "1:10009: SYNTAX: an expression can have at most 10000 " +
			"operators and parentheses",
	} {
		stmts, errs := ParseFile("", []byte(src))
		var got []string
		for _, st := range stmts {
			got = append(got, fmt.Sprintf("%d%s %s", st.Pos.Line, st.Session, st.Canonical()))
		}
		for _, e := range errs {
			got = append(got, e.Error())
		}
		if got := strings.Join(got, "|"); got != want {
			t.Errorf("%.80q\n got %s\nwant %s", src, got, want)
		}
	}
}

func TestUnsupportedSQLHints(t *testing.T) {
	for src, want := range map[string]string{
		"CREATE VIEW v AS SELECT 1":    "views",
		"DROP TRIGGER g ON t":          "triggers",
		"SELECT SUM(a) OVER () FROM t": "window functions",
		"CREATE TEMP TABLE t (a INT)":  "temporary tables",
		"CREATE TABLE t (price MONEY)": "the type money",
		"SELECT * FROM t WHERE a == 1": "a single =",
	} {
		if _, errs := ParseLine(src, 1); len(errs) != 1 ||
			!strings.Contains(errs[0].Message, want) {
			t.Errorf("%s: %v", src, errs)
		}
	}
}

func TestNoFixEndsWrite(t *testing.T) {
	for statement, hasFix := range map[string]bool{
		"SELECT 1": true, "INSERT INTO t VALUES (1)": false, "UPDATE t SET a = 1": false, "DELETE FROM t": false,
		"WITH i AS (INSERT INTO t VALUES (1) RETURNING a) SELECT 1": false, "EXECUTE q(1)": false,
	} {
		_, errs := ParseFile("", []byte(statement+"\nCOMMIT"))
		if len(errs) != 1 || (errs[0].Meant != "") != hasFix {
			t.Errorf("%s: %+v", statement, errs)
		}
	}
}

func TestOneLineKeepsSQLTogether(t *testing.T) {
	got := OneLine("BEGIN\nDELETE FROM t -- not all\n  WHERE a = '--'\n;\nCOMMIT")
	if got != "BEGIN; DELETE FROM t WHERE a = '--' ; COMMIT" {
		t.Error(got)
	}
}

func TestScriptInAnotherEncoding(t *testing.T) {
	for _, line := range []string{
		"SELECT 'caf\xe9';", "SELECT caf\xe9;", "SELECT \"caf\xe9\";", "SELECT\xa01;", "PUT caf\xe9 1", "PUT a caf\xe9 noir",
	} {
		_, errs := ParseFile("-", []byte(line))
		if len(errs) == 0 || !strings.Contains(errs[0].Message, "save the script as UTF-8") || errs[0].Meant != "" {
			t.Errorf("%q: %v", line, errs)
		}
	}
}
