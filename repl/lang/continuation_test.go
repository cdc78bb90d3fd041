package lang

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"conclave/sql/parse"
	"conclave/util/testutil/testsize"
)

// describeFile returns the statements of a script in canonical form, or else its errors.
func describeFile(src string) (description string, isValid bool) {
	stmts, errs := ParseFile("", []byte(src))
	var texts []string
	for _, st := range stmts {
		texts = append(texts, st.Canonical())
	}
	for _, e := range errs {
		texts = append(texts, e.Error())
	}
	return strings.Join(texts, "|"), errs == nil
}

// gapsOf returns the offsets between the tokens of a statement at which white space is optional or present.
func gapsOf(statement string) (offsets []int) {
	for token := range parse.Scan(statement, false) {
		isInArrow := token.IsSign(">") && statement[token.Offset-1] == '='
		if token.Offset > 0 && !isInArrow {
			offsets = append(offsets, token.Offset)
		}
	}
	return offsets
}

const postgres = "SET dialect postgres\n"

// wholeStarts lists the starts of the statements in gaps.sql that are whole statements and need no semicolon. A line
// break after one of them ends it. Those of wholeStartsInConclave do so only in that dialect.
var (
	wholeStarts = []string{
		"BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ", "START TRANSACTION", "COMMIT", "ROLLBACK", "ROLLBACK TO SAVEPOINT",
		"RELEASE SAVEPOINT", "PREPARE p", "PREPARE TRANSACTION", "SHOW", "RESET", "SET search_path = a",
		"FETCH FORWARD", "LOCK a", "LOCK a,", "LOCK public", "LOCK public.", "LOCK public.t",
	}
	wholeStartsInConclave = []string{"LOCK TABLE"}
)

// endsEarly reports whether line breaks at the given offsets end a statement before its last token.
func endsEarly(dialect, statement string, breaks []int) bool {
	for i, offset := range breaks {
		start := strings.TrimSpace(statement[:offset])
		deletesKey := start == "DELETE FROM" && i == 0
		endsInConclave := deletesKey || slices.Contains(wholeStartsInConclave, start)
		if slices.Contains(wholeStarts, start) || (endsInConclave && dialect != postgres) {
			return true
		}
	}
	return false
}

// withGaps returns statement with gap inserted at each of the offsets.
func withGaps(statement, gap string, offsets []int) string {
	for _, offset := range slices.Backward(offsets) {
		statement = statement[:offset] + gap + statement[offset:]
	}
	return statement
}

func TestGapsBetweenTokens(t *testing.T) {
	sample, err := os.ReadFile("testdata/gaps.sql")
	if err != nil {
		t.Fatal(err)
	}
	gaps := testsize.Pick([]string{"\n", " /* c */ "}, []string{"\n", " /* c */ ", "/**/ ", " -- c;\n\n  ", " /* a\nb */ "})
	for line := range strings.Lines(string(sample)) {
		statement := strings.TrimSuffix(line, ";\n")
		everywhere := gapsOf(statement)
		places := append(slices.Collect(slices.Chunk(everywhere, 1)), everywhere)
		for _, dialect := range []string{"", postgres} {
			want, isValid := describeFile(dialect + statement + ";\nGET z")
			if !isValid {
				t.Fatal(want)
			}
			layouts := []string{strings.ReplaceAll(statement, " ", "\t")}
			for _, gap := range gaps {
				endsLine := !strings.Contains(gap, "/*")
				for _, offsets := range places {
					if !endsLine || !endsEarly(dialect, statement, offsets) {
						layouts = append(layouts, withGaps(statement, gap, offsets))
					}
				}
			}
			for _, layout := range layouts {
				if got, _ := describeFile(dialect + layout + ";\nGET z"); got != want {
					t.Errorf("%q\n got %s\nwant %s", dialect+layout, got, want)
				}
			}
		}
	}
}

func TestLineAfterStatement(t *testing.T) {
	const missing = "has no `;`"
	for src, want := range map[string]string{
		"DELETE FROM t\nEND;":                          missing,
		"DELETE FROM t\nCOMMIT":                        missing,
		"DELETE FROM t\nexit":                          missing,
		"DELETE FROM t\nVACUUM;":                       missing,
		"DELETE FROM t\nSTART TRANSACTION;":            missing,
		"DELETE FROM t\nUPDATE u\nSET a = 1;":          missing,
		"DELETE FROM t WHERE a\nPUT a":                 missing,
		"SELECT 1\nDELETE FROM t;":                     missing,
		"SELECT * FROM t\nFETCH c":                     missing,
		"SELECT * FROM t\nHELP JOIN":                   missing,
		"SELECT 1\nWITH a AS (SELECT 1)\nTABLE a;":     missing,
		"SELECT 1\nCREATE PROCEDURE p()\nBEGIN ATOMIC": missing,
		"CREATE SEQUENCE q\nSTART TRANSACTION":         missing,

		"CREATE SEQUENCE q\nSTART WITH x;":          "2:12: SYNTAX: expected",
		"SELECT * FROM t\nFETCH FIRST 1 ROWS ONLX;": "2:20: SYNTAX: expected ONLY",

		// An incomplete statement takes no line that is a statement by itself, and no key.
		"CLOSE\nCOMMIT":                          "1:6: SYNTAX: expected ALL or a name",
		"LOCK\n\n-- c\nCOMMIT":                   "1:5: SYNTAX: expected a key",
		"SAVEPOINT\nCOMMIT":                      "1:10: SYNTAX: expected",
		"TABLE\nCOMMIT":                          "1:1: SYNTAX: unknown word",
		"DELETE\na":                              "1:7: SYNTAX: expected a key",
		"SET\nCREATE PROCEDURE p() BEGIN ATOMIC": "does not support procedures",
		"SET search_path =\na: GET x":            "1:18: SYNTAX: expected a value",

		"SELECT EXISTS -- c\n(SELECT 1);": "SELECT EXISTS",
		"DELETE -- c\nFROM /* a\nb */ t;": "DELETE FROM t",

		// The key FROM is deleted only if no table can follow.
		"DELETE\nFROM\nmessages;":             "DELETE FROM messages",
		"DELETE\nFROM\n\nhistory h\nWHERE a;": "DELETE FROM history AS h WHERE a",
		"DELETE\nFROM\nt WHER a = 1;":         "did you mean WHERE",
		"DELETE\nFROM\nmessages => 2":         "DELETE FROM messages|EXPECT 2",
		"DELETE\nFROM\nPUT a 1":               "DELETE FROM|PUT a 1",
		"DELETE FROM\nmessages;":              "DELETE FROM|MESSAGES",

		"GRANT ALL ON SCHEMA public\nTO PUBLIC;":           "GRANT ALL ON SCHEMA public TO PUBLIC",
		"REVOKE ALL ON DATABASE d FROM a, b CASCADE;":      "REVOKE ALL ON DATABASE d FROM a, b CASCADE",
		"GRANT ALL ON SCHEMA s TO a\nUPDATE t\nSET a = 1;": missing,
		"GRANT ALL ON t TO a\nGTE a":                       "everything|2:1: SYNTAX",

		// A key with /* hides no later line.
		"SET acct/* 0\nGTE a\n/* c */":    "|2:1: SYNTAX",
		"LOCK acct/* x\nGTE a":            "|2:1: SYNTAX",
		"LOCK acct/* x\nGTE a\nPUT b*/ c": "|2:1: SYNTAX",
		"SAVEPOINT s/* a\nb\nc */":        "SAVEPOINT s",
		"SET /* a\nGET a":                 "not closed with */",

		// These have always been valid.
		postgres + "SAVEPOINT\nstep":       "SAVEPOINT step",
		postgres + "DELETE FROM\nhistory;": "DELETE FROM history",
		"DELETE FROM/*c*/t":                "DELETE FROM/*c*/t",
		"SAVEPOINT /*c*/":                  "SAVEPOINT",
	} {
		if got, _ := describeFile(src); !strings.Contains(got, want) {
			t.Errorf("%q\n got %s\nwant %s", src, got, want)
		}
	}
}

func TestHashInSQL(t *testing.T) {
	const operator, comment, refused = "operator", "comment", "refused"
	for text, want := range map[string]string{
		"j #- '{a}'": operator, "j #>\t'{a}'": operator, "j #>> p": operator, "j #- ('{a}')": operator,
		"j #> ( (ARRAY['a']))": operator, "j #-($1)": operator, "j #- cast (p AS text[])": operator,
		"j #--- totals": comment, "j # - p": comment, "j #-> p": comment, "j\n#- p": comment, "1, #- p\n2": comment,
		"j #- p": refused, "f(j) /* c */ #>p": refused, "j #- (only one)": refused, "j #- cast to text": refused,
		"4 # 1 WHERE a;": refused, "4 # 1; -- c": refused, "4 # 1; => OK": refused, "4\n# it's;  ": refused,
		"(4 # 1;\n)": refused, "4 # a; b": comment, "4 -- a;": comment, "4 -- # a;": comment, "4 /* # a;\n*/": comment,
	} {
		stmts, errs := ParseFile("", []byte("SELECT "+text+"\n;"))
		got := comment
		if errs != nil {
			got = errs[0].Message
			if strings.HasPrefix(got, "# starts a comment") {
				got = refused
			}
		} else if strings.Contains(stmts[0].Canonical(), "#") {
			got = operator
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

// longStatements are made of a head, a part that repeats, and a tail. Each part has a line that starts with a keyword.
var longStatements = []struct{ name, head, part, tail string }{
	{"union", "", "SELECT 1 UNION ALL\n", "SELECT 1"},
	{"formatted", "", "SELECT 1\nUNION\n", "SELECT 1"},
	{"case", "SELECT CASE\n", "WHEN a = 1 THEN 2\n", "END"},
	{"cases", "SELECT 1\n", ", CASE\nWHEN a THEN 2\nEND\n", "FROM t"},
	{"alter", "ALTER TABLE t\n", "ALTER a\nSET DEFAULT 1,\n", "DROP b"},
}

func TestLongStatementIsNotParsedForEachLine(t *testing.T) {
	for _, s := range longStatements {
		var p Parser
		for line := range strings.Lines(s.head + strings.Repeat(s.part, 200) + s.tail) {
			p.Line(nil, line, 1)
		}
		if n := p.pending.endCheck.numParses; n > 10 {
			t.Errorf("%s: parsed %d times", s.name, n)
		}
		if _, errs := p.Line(nil, "END;", 2); len(errs) != 1 || !strings.Contains(errs[0].Message, "has no `;`") {
			t.Errorf("%s: errors %v, want a missing semicolon", s.name, errs)
		}
	}
}

// Ten times the lines may take 15 times as long.
func BenchmarkLongStatement(b *testing.B) {
	for _, s := range longStatements {
		for _, n := range []int{100, 1000} {
			src := []byte(s.head + strings.Repeat(s.part, n) + s.tail + ";")
			b.Run(fmt.Sprint(s.name, "/", n), func(b *testing.B) {
				for b.Loop() {
					if _, errs := ParseFile("", src); errs != nil {
						b.Fatal(errs)
					}
				}
			})
		}
	}
}
