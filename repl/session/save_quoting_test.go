package session

import (
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/sql/types"
	"conclave/util/testutil/testsize"
	"conclave/util/text/kvtext"
)

// awkwardParts are the texts that mean something to one of the lexers or parsers.
var awkwardParts = []string{
	"/*", "*/", "/*x*/", "--", "#", ";", "=>", "=", "|", "&", ",", ":", "(", ")", "'", `"`, `\`, "$$", "$", "*", "/",
	" ", "\t", "\n", "\r", "\x00", "\xff", "\u00a0", "\u2028", "\ufeff", "“", "；", "é", "kv>", "->", "a", "1", "n1", "T1",
	"FROM", "TABLE", "IN", "AS", "NIL", "NULL", "OK", "SAY", "DO", "ELSE", "LIMIT", "PREFIX", "FOR", "UPDATE", "TO",
	"SAVEPOINT", "PREPARED", "TRANSACTION", "SHARED", "NOWAIT", "EMPTY", "CONFLICT", "public.",
}

// awkwardScripts have a word at each of <a>, <b> and <c>, and a string of SQL at <s>.
var awkwardScripts = []string{
	"PUT <a> <b>; GET <a>; SCAN",
	"MSET <a> <b> <c> <a>; MGET <a> <c>; EXISTS <a> <b>; SCAN <a> <b>; SCAN PREFIX <c>",
	"CPUT <a> NIL <b>; CPUT <a> <b> <c>; DELETE <a>; INCR <b>; VERSIONS <a>",
	"x: BEGIN; LOCK <a> SHARED; SAVEPOINT <b>; PUT <a> <c>; ROLLBACK TO <b>; RELEASE <b>; PREPARE <c>; COMMIT PREPARED <c>",
	"x: BEGIN; LOCK <a>; GET <b> FOR UPDATE; COMMIT",
	"SPLIT <a>; MOVE <a> TO n1; AFTER 1ms PUT <b> <c>; ADVANCE 1s; GET <b>",
	"SAGA <a>; DO PUT <b> <c> UNDO PUT <b> <a>; GET <b>",
	"WHEN w PREFIX <a> DO PUT <b> <c>; PUT <a> 1; SCAN",
	"CREATE TABLE t (id INT PRIMARY KEY, s TEXT); INSERT INTO t VALUES (1, <s>); SELECT s FROM t; SELECT * FROM t; SCAN",
}

func TestSavedRunKeepsAwkwardText(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	awkward := func() string {
		text := ""
		for range 1 + random.IntN(2)*random.IntN(3) {
			text += awkwardParts[random.IntN(len(awkwardParts))]
		}
		return text
	}
	check := func(dialect, script, a, b, c string) {
		fill := strings.NewReplacer("<a>", kvtext.Quoted(a), "<b>", kvtext.Quoted(b), "<c>", kvtext.Quoted(c),
			"<s>", types.OfText(a+b).Literal())
		text := "SET dialect " + dialect + "\n" + fill.Replace(script)
		stmts, _ := lang.ParseFile("typed", []byte(text))
		saved, _ := savedScript(t, Config{}, text)
		replayed, errs := lang.ParseFile("it.kv", []byte(saved))
		if errs != nil {
			t.Fatalf("%s\n%v", saved, errs[0])
		}
		s := newOnEngine(t, Config{})
		var own []string
		for _, st := range replayed {
			s.Execute(st, Place{File: "it.kv"})
			if _, isExpect := st.Node.(lang.Expect); !isExpect {
				own = append(own, st.Canonical())
			}
		}
		if s.End(); len(s.Failures()) > 0 {
			t.Fatalf("%s\n%v", saved, s.Failures()[0])
		}
		for i, st := range stmts {
			if got := own[len(own)-len(stmts)+i]; got != st.Canonical() {
				t.Fatalf("%s has become %s", st.Canonical(), got)
			}
		}
	}
	for _, dialect := range []string{"conclave", "postgres"} {
		for _, script := range awkwardScripts {
			check(dialect, script, "/*x*/", "/*", "*/")
			check(dialect, script, "a,", "FROM", "p(")
			for range testsize.Scale(4, 40, 600) {
				check(dialect, script, awkward(), awkward(), awkward())
			}
		}
	}
}
