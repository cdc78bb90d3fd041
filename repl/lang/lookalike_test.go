package lang

import (
	"strings"
	"testing"
)

// TestLookalikesInScripts checks that a Unicode space separates words, except in a saved run of format 0.
func TestLookalikesInScripts(t *testing.T) {
	for _, c := range []struct{ src, want string }{
		{"PUT\u00a0bob 10", "PUT bob 10"},
		{"SCAN a\u00a0b", "SCAN a b"},
		{"GET a\u200b; GET b", "GET a ~ GET b"},
		{"SCAN\t'a\u00a0b'\u00a0", "SCAN \"a\u00a0b\""},
		{format0Header + "\nPUT a\u00a0b 1 => OK\nGET \u201cx\u201d", "PUT \"a\u00a0b\" 1 ~ " +
			"EXPECT OK ~ GET \"\u201cx\u201d\""},
		{"GET \u201cx\u201d", "\u201c is not a quote character: use \" or '"},
		{"kv> PUT bob 1\nok            T1 committed", "this looks like pasted output: " +
			"delete the line, or start it with #"},
	} {
		stmts, errs := ParseFile("t.kv", []byte(c.src))
		var texts []string
		for _, st := range stmts {
			text := st.Canonical()
			if st.Remark != "" {
				text += " (" + st.Remark + ")"
			}
			texts = append(texts, text)
		}
		if len(errs) > 0 {
			texts = []string{errs[0].Message}
		}
		if got := strings.Join(texts, " ~ "); got != c.want {
			t.Errorf("%q\n got %s\nwant %s", c.src, got, c.want)
		}
	}
}

func TestRemarks(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"PUT alice=100 bob=200", `the key is "alice=100", because only white space separates words`},
		{"MSET a x=1 b=2 c=3", `the key is "b=2", because only white space separates words`},
		{"DO PUT a x=1 UNDO INCR a=1", `the key is "a=1", because only white space separates words`},
		{"AFTER 1s b: PUT a=1 b=2", `the key is "a=1", because only white space separates words`},
		{"put alice= 100", `the key is "alice=", because only white space separates words`},
		{"put alice =100", `the value is "=100", because only white space separates words`},
		{"GET alice=100", `the key is "alice=100", because only white space separates words`},
		{"PUT bob １０", `"１０" is not "10"`},
		{"PUT bob −5", `"−5" is not "-5"`},
		{"DEL user*", `the key is "user*", not a pattern`},
		{"DEL 'user*'", ""},
		{"PUT a *", ""},
		{"HELP --raw", `"--raw" is ignored, because -- starts a comment: HELP SCRIPTS lists the flags for scripts`},
		{"PUT 'alice=100' 5", ""},
		{"PUT bob x=5", ""},
		{"PUT l’eau é", ""},
		{"GET a => x=1", ""},
		{"get foo --rev=2", `"--rev=2" is ignored, because -- starts a comment: BEGIN AS OF reads past values`},
		{"del foo --prefix", `"--prefix" is ignored, because -- starts a comment: ` +
			"SCAN PREFIX lists the keys with a prefix"},
		{"GET foo --keys-only now", `"--keys-only" is ignored, because -- starts a comment`},
		{"INCR a --5", `"--5" is ignored, because -- starts a comment`},
		{"GET a -- a comment", ""},
		{"GET a; --comment", ""},
		{"BEGIN --T1", ""},
		{"SELECT 1 --comment", ""},
	} {
		if stmts, _ := ParseLine(c.line, 1); stmts[0].Remark != c.want {
			t.Errorf("%s: %q, want %q", c.line, stmts[0].Remark, c.want)
		}
	}
}

func TestFullWidthSemicolon(t *testing.T) {
	for src, want := range map[string]bool{
		"BEGIN；": true, "PUT a 1；GET a": true, `PUT a "x"；GET a`: true, "GET a => 1；GET b": true,
		"INSERT INTO t VALUES (1)；": true, "DELETE FROM t WHERE a = 1；\nGET a": true,
		"PUT '；' 1 2": false, "PUT a # b；": false, "PUT a；b 1; GET": false,
	} {
		_, errs := ParseFile("t.kv", []byte(src))
		if len(errs) == 0 || strings.Contains(errs[0].Message, "full-width semicolon") != want {
			t.Errorf("%q: %v", src, errs)
		}
	}
}

// Indexing HELP is slow, and a script that has halted has little time to count the rest of a pipe.
func TestUnknownWordDoesNotSearchHelp(t *testing.T) {
	original := searchablePages
	defer func() { searchablePages = original }()
	searches := 0
	searchablePages = func() []searchablePage {
		searches++
		return nil
	}
	ParseLine("NIL; x = 5", 1)
	if searches > 0 {
		t.Errorf("HELP was searched %d times", searches)
	}
}
