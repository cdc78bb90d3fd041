package lang

import (
	"os"
	"strings"
	"testing"

	"conclave/internal/sql/parse"
	"conclave/internal/testutil/testsize"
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

// endsEarly reports whether one of the first lines of a statement is a whole statement that needs no semicolon.
func endsEarly(dialect, layout string) bool {
	for i, c := range layout {
		if c != '\n' {
			continue
		}
		if _, isValid := describeFile(dialect + layout[:i] + "\nGET a"); isValid {
			return true
		}
	}
	return false
}

func TestGapsBetweenTokens(t *testing.T) {
	sample, err := os.ReadFile("testdata/gaps.sql")
	if err != nil {
		t.Fatal(err)
	}
	gaps := testsize.Pick([]string{"\n", " /* c */ "}, []string{"\n", " /* c */ ", "/**/ ", " -- c;\n\n  ", " /* a\nb */ "})
	for line := range strings.Lines(string(sample)) {
		statement := strings.TrimSuffix(line, ";\n")
		for _, dialect := range []string{"", "SET dialect postgres\n"} {
			want, isValid := describeFile(dialect + statement + ";\nGET z")
			if !isValid {
				t.Fatal(want)
			}
			for _, gap := range gaps {
				everywhere, end := "", 0
				var layouts []string
				for _, i := range gapsOf(statement) {
					layouts = append(layouts, statement[:i]+gap+statement[i:])
					everywhere += statement[end:i] + gap
					end = i
				}
				for _, layout := range append(layouts, everywhere+statement[end:]) {
					got, _ := describeFile(dialect + layout + ";\nGET z")
					if got != want && !endsEarly(dialect, layout) {
						t.Errorf("%q\n got %s\nwant %s", dialect+layout, got, want)
					}
				}
			}
		}
	}
}

func TestLineAfterStatement(t *testing.T) {
	const missing = "has no `;`"
	const postgres = "SET dialect postgres\n"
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
