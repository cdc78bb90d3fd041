package lang

import (
	"slices"
	"strings"
	"testing"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// Each of these is one statement, with a space between any two tokens.
var blocks = []string{
	"DO $$ BEGIN IF false THEN DELETE FROM t ; END IF ; END $$",
	"do language plpgsql $a$ BEGIN PERFORM $$ ; $$ ; SET work_mem = 64 ; ROLLBACK ; END $a$",
	"DO ' BEGIN DELETE FROM t ; END ' LANGUAGE plpgsql",
	"DO E' BEGIN DELETE FROM t ; END '",
	"CALL p($$ ; DELETE FROM t ; $$)",
	"CREATE FUNCTION f ( ) RETURNS int AS $$ DELETE FROM t ; SELECT 1 ; $$ LANGUAGE sql",
	"CREATE FUNCTION f ( a int = g ( b => 1 ) ) RETURNS int RETURN CASE WHEN true THEN 1 END",
	"create or replace function f ( ) returns int begin atomic select case when true then 1 end ; " +
		"select g ( a => 1 ) , 'end;' , a [ b:c ] , t . end , 1 as case from t ; end",
	"CREATE PROCEDURE p ( ) LANGUAGE sql BEGIN ATOMIC SELECT 1 ; DELETE FROM t ; END",
	"CREATE PROCEDURE p ( begin atomic ) BEGIN ATOMIC END",
	"CREATE TRIGGER g AFTER INSERT OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION f ( $$ ; $$ )",
	"CREATE TRIGGER g AFTER UPDATE ON t BEGIN ATOMIC DELETE FROM t ; END",
	"CREATE OR REPLACE RULE r AS ON INSERT TO t DO INSTEAD ( SELECT ( 1 ) ; DELETE FROM t ; )",
	"CREATE RULE r AS ON UPDATE TO t DO DELETE FROM t",
	"CREATE VIEW v AS SELECT begin atomic FROM t",
}

// layouts returns text with a line break at each of its gaps, and at all of them.
func layouts(text string) (all []string) {
	// CALL ends with its line unless that opens a dollar quote.
	text = strings.Replace(text, "CALL ", "CALL\t", 1)
	for _, gap := range []string{"\n", "\r\n\n\t", " -- end;\n", "/* end;\n ( */"} {
		all = append(all, strings.ReplaceAll(text, " ", gap))
		for i, c := range text {
			if c == ' ' {
				all = append(all, text[:i]+gap+text[i+1:])
			}
		}
	}
	return all
}

// readLines describes the statements that p finds in text.
func readLines(p Parser, text string) string {
	var stmts []Statement
	for i, line := range strings.Split(text, "\n") {
		stmts, _ = p.Line(stmts, line, i+1)
	}
	stmts, _ = p.End(stmts)
	var texts []string
	for _, st := range stmts {
		bad, isInvalid := st.Node.(Invalid)
		switch {
		case !isInvalid:
			texts = append(texts, st.Canonical())
		case bad.Err.State == sqlerr.FeatureNotSupported:
			texts = append(texts, "unsupported")
		case strings.Contains(bad.Err.Message, "usage: DO"):
			texts = append(texts, "bare DO")
		default:
			texts = append(texts, "error")
		}
	}
	return strings.Join(texts, "|")
}

func TestBlockIsRefusedOnce(t *testing.T) {
	const want = "BEGIN|unsupported|SELECT 7"
	for _, block := range blocks {
		for _, layout := range layouts(block) {
			text := "BEGIN; " + layout + ";\nSELECT 7;"
			for _, p := range []Parser{{Typed: true}, {postgres: true}, {postgres: true, isFile: true}} {
				if got := readLines(p, text); got != want {
					t.Fatalf("%q: %s", text, got)
				}
			}
			if got := readLines(Parser{}, Pasted(text, "main")); got != want {
				t.Fatalf("%q, joined: %s", text, got)
			}
			if got := parse.Split(text); !slices.Equal(got, []string{"BEGIN", layout, "SELECT 7"}) {
				t.Fatalf("%q, in a query: %q", text, got)
			}
		}
	}
}

func TestBodyWithoutAtomicIsRefusedOnce(t *testing.T) {
	for _, routine := range []string{
		"CREATE PROCEDURE p ( ) BEGIN SELECT 1 ; DELETE FROM t ; END",
		"CREATE PROCEDURE p ( ) l: BEGIN IF a THEN BEGIN SELECT t . end ; END ; END IF ; DELETE FROM t ; END l",
		"CREATE FUNCTION f ( ) RETURNS int BEGIN CASE a WHEN 1 THEN SELECT 1 ; END CASE ; DELETE FROM t ; END",
		"CREATE OR ALTER PROCEDURE p AS BEGIN SELECT CASE WHEN a THEN 1 END ; DELETE FROM t ; END",
		"CREATE PROCEDURE p AS BEGIN TRY SELECT 1 ; END TRY BEGIN CATCH SELECT 1 ; DELETE FROM t ; END CATCH",
		"CREATE DEFINER = `a`@`b` TRIGGER g AFTER INSERT ON t BEGIN LOOP SELECT 1 ; END LOOP ; DELETE FROM t ; END",
	} {
		for _, layout := range layouts(routine) {
			for _, p := range []Parser{{Typed: true}, {postgres: true}} {
				got := readLines(p, layout+";\nSELECT 7;")
				if got != "unsupported|SELECT 7" && got != "error|SELECT 7" {
					t.Fatalf("%q: %s", layout, got)
				}
			}
		}
	}
}

func TestCommentsHideNoCode(t *testing.T) {
	for text, want := range map[string]string{
		"/*\nSELECT 1; /* note */\nDELETE FROM t;\n-- */\nSELECT 7;": "SELECT 7",
		"/* a /* b */ DELETE FROM t;\n-- */ SELECT\n7;":              "SELECT 7",
		"SELECT 7 /* a /* b */;\nDELETE FROM t;\n*/;":                "SELECT 7",
		"COMMIT /* a /* b */;\nDELETE FROM t;\n*/;":                  "COMMIT",
		"BEGIN /* a\nDELETE FROM t;\n*/;":                            "BEGIN",
		"/* a /* b */\nDELETE FROM t;":                               "error",
		"UPDATE t SET v = 4 # 1 WHERE id = 1;":                       "error",
		"UPDATE t\nSET v = 4 # 1 WHERE id = 1;":                      "error",
		"UPDATE t SET j = j #- p WHERE id = 1\n;":                    "error",
		"SELECT 7; # SELECT 8;":                                      "SELECT 7",
		"SHOW work_mem # or SHOW ALL;":                               "SHOW work_mem",
	} {
		for _, form := range []string{text, OneLine(text)} {
			for _, p := range []Parser{{}, {Typed: true}, {postgres: true}} {
				if got := readLines(p, form); got != want {
					t.Errorf("%q, typed %t: got %s, want %s", form, p.Typed, got, want)
				}
			}
		}
	}
}

func TestEndsBesideBlocks(t *testing.T) {
	for text, want := range map[string]string{
		"DO":                  "bare DO",
		"DO; GET a":           "bare DO|GET a",
		"DO PUT a $$\nGET a":  "DO PUT a $$|GET a",
		"DO\nPUT a 1":         "bare DO|PUT a 1",
		"DO\nDO\n$$;$$;":      "bare DO|unsupported",
		"DO\n$1\nGET a":       "bare DO|error|GET a",
		"DO\nlanguage: GET a": "bare DO|GET a",
		"DO # c\n\n-- $$\nDELETE FROM t\nWHERE a;":               "bare DO|DELETE FROM t WHERE a",
		"CALL p($1)\nGET a":                                      "unsupported|GET a",
		"CREATE TABLE t (a INT;\nGET a":                          "error|GET a",
		"CREATE FUNCTION begin(;\nGET a":                         "unsupported|GET a",
		"CREATE PROCEDURE p() BEGIN ATOMIC SELECT 1 END;\nGET a": "unsupported|GET a",
		"CREATE RULE r AS ON DELETE TO t DO (;) => ERROR SYNTAX": "unsupported|EXPECT ERROR SYNTAX",
	} {
		for _, form := range []string{text, OneLine(text)} {
			if got := readLines(Parser{}, form); got != want {
				t.Errorf("%q: got %s, want %s", form, got, want)
			}
		}
	}
}
