package lang

import (
	"fmt"
	"slices"
	"testing"

	"conclave/repl/lang/trait"
)

func TestWalkEntersAfterSourceAndPlay(t *testing.T) {
	files := map[string]string{
		"main.kv":  "AFTER 1s b: AFTER 2s KILL n1\nSOURCE outer.kv\nPLAY r1(x) c1\nSOURCE missing.kv",
		"outer.kv": "SOURCE inner.kv",
		"inner.kv": "SOURCE outer.kv\nQUIT",
	}
	load := func(_, name string) (string, []Statement) {
		stmts, _ := ParseFile(name, []byte(files[name]))
		return name, stmts
	}
	_, script := load("", "main.kv")
	var got []string
	for file, st := range Walk("main.kv", script, load) {
		got = append(got, fmt.Sprintf("%s:%d %s %s", file, st.Pos.Line, st.Session, Keyword(st.Node)))
	}
	want := []string{
		"main.kv:1  AFTER", "main.kv:1 b AFTER", "main.kv:1 b KILL",
		"main.kv:2  SOURCE", "outer.kv:1  SOURCE", "inner.kv:1  SOURCE", "inner.kv:2  QUIT",
		"main.kv:3  PLAY", "main.kv:3 T1 GET", "main.kv:3 T1 COMMIT", "main.kv:4  SOURCE",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestEachStatementAmongTheFaultsHasAKindOfFault(t *testing.T) {
	for _, row := range Rows() {
		if row.Group == GroupFault && !row.Does.Has(trait.Faults) {
			t.Errorf("%s has no trait of a fault", row.Form)
		}
	}
}

func TestFactsThatDependOnArguments(t *testing.T) {
	for text, want := range map[string]struct {
		Boundary
		mayAccessAnyKey bool
	}{
		"BEGIN":              {Boundary: Boundary{Begins: true}},
		"PREPARE p":          {Boundary: Boundary{Ends: true}},
		"ROLLBACK AND CHAIN": {Boundary: Boundary{Ends: true, Begins: true}},
		"ROLLBACK TO s":      {},
		"AFTER 1s MSET a 1":  {},
		"AFTER 1s SELECT 1":  {mayAccessAnyKey: true},
		"COMMIT PREPARED p":  {mayAccessAnyKey: true},
		"DO PUT a 1":         {mayAccessAnyKey: true},
		"SOURCE other.kv":    {mayAccessAnyKey: true},
	} {
		stmts, _ := ParseLine(text, 1)
		if st := stmts[0].Node; BoundaryOf(st) != want.Boundary || MayAccessAnyKey(st) != want.mayAccessAnyKey {
			t.Errorf("%s has the boundary %+v, and MayAccessAnyKey is %t", text, BoundaryOf(st), MayAccessAnyKey(st))
		}
	}
}
