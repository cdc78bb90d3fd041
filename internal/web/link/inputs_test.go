package link

import (
	"fmt"
	"testing"

	"conclave/repl/lang"
	"conclave/scripts"
)

func TestCheckInputs(t *testing.T) {
	const advice = ", which is not in the link: list it after a.kv"
	others := []file{
		{name: "sub/b.kv", text: []byte("IMPORT c.csv\n")}, {name: "c.csv"}, {name: "typo.kv", text: []byte("GET a\nGET\n")},
	}
	for script, want := range map[string]string{
		"GET a\nSOURCE x.kv":        "a.kv:2: SOURCE reads x.kv" + advice,
		"SOURCE ./sub/b.kv":         "sub/b.kv:1: IMPORT reads c.csv" + advice,
		"EXPLORE x.kv CRASHES 1":    "a.kv:1: EXPLORE reads x.kv" + advice,
		"COMPARE x.kv":              "a.kv:1: COMPARE reads x.kv" + advice,
		"EXPLORE sub/b.kv":          "sub/b.kv:1: IMPORT reads c.csv" + advice,
		"EXPLORE; EXPLORE hello":    "<nil>",
		"SOURCE hello":              "a.kv:1: SOURCE reads hello" + advice,
		"IMPORT c.csv; SOURCE a.kv": "<nil>",
		"SAVE x.kv; SOURCE x.kv":    "<nil>",
		"SOURCE x.kv => ERROR IO":   "<nil>",
		"SOURCE typo.kv => SYNTAX":  "<nil>",
		"IMPORT x.csv DATA 'a,1'":   "<nil>",
	} {
		stmts, _ := lang.ParseFile("a.kv", []byte(script))
		files := append([]file{{name: "a.kv", text: []byte(script)}}, others...)
		if got := fmt.Sprint(checkInputs(files, stmts, scripts.Lessons)); got != want {
			t.Errorf("%q gives %s, want %s", script, got, want)
		}
	}
}
