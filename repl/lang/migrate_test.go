package lang

import (
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang/saveformat"
)

const format1Header = "# A saved conclave run: each statement with its result."

func TestMigrate(t *testing.T) {
	const say = "SAY Refused when this run was saved, and not run: "
	for _, c := range []struct{ header, script, want string }{
		{format1Header, "a: TRACE 5 => ROWS 5\nNODES => ROWS 3", "a: TRACE 5 => OK\nNODES => ROWS 3"},
		{SaveHeader("etcd"), "WAL n1 => ROWS 5", "WAL n1 => OK"},
		{SaveHeader(""), "a: SELECT f(1) => ERROR SYNTAX",
			"a: SELECT omitted() => ERROR SYNTAX; " + say + "a: SELECT f(1)"},
		{format1Header, "SELECT FROM WHERE => ERROR UNSUPPORTED",
			"SELECT omitted() => ERROR SYNTAX; " + say + "SELECT FROM WHERE"},
		{format1Header, "BREAK x.y => ERROR NO_SUCH_POINT", say + "BREAK x.y"},
		{format1Header, "COMMIT => ERROR UNSUPPORTED", "COMMIT => ERROR UNSUPPORTED"},
		{format1Header, "SELECT 1 => WAITING\nRUN\nmain: EXPECT ERROR SYNTAX\nGET a",
			"SELECT omitted() => ERROR SYNTAX; " + say + "SELECT 1\nRUN\n\nGET a"},
		{format1Header, "SELECT 1 => WAITING\nEXPECT 1\nEXPECT ERROR SYNTAX", "SELECT 1 => WAITING\nEXPECT 1\nEXPECT ERROR SYNTAX"},
		{format1Header, "SELECT 1 => WAITING\nLOCKS", "SELECT 1 => WAITING\nLOCKS"},
		{format1Header, "WHEN s PREFIX o DO PUT a 1\nWHEN s OFF\na: AFTER 1s WHEN s PREFIX \"o p\" DO PUT a 1",
			"WHEN s PREFIX o DO PUT a 1\nWHEN s OFF\na: AFTER 1s WHEN s PREFIX \"o p\" FROM NOW DO PUT a 1"},
		{format1Header + " Format 5.", "a: IMPORT f INTO t DATA x => WAITING\na: EXPECT ERROR NO_SUCH_TABLE",
			"a: IMPORT f REFUSED NO_SUCH_TABLE INTO t DATA x => WAITING\na: EXPECT ERROR NO_SUCH_TABLE"},
		{format1Header + " Format 4.", "IMPORT f INTO t LEGACY DATA x => ERROR OUTCOME_UNKNOWN\nIMPORT g INTO t => 1",
			"IMPORT f INTO t LEGACY DATA x => ERROR OUTCOME_UNKNOWN\nIMPORT g INTO t => 1"},
		{format0Header, "SCAN for => a\u00a0b=1\nSAY a\u00a0b", "SCAN \"for\" => \"a\u00a0b\"=1\nSAY a\u00a0b"},
	} {
		want := c.header + "\n" + c.want
		if got := Migrate(c.header + "\n" + c.script); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
		if again := Migrate(want); again != want {
			t.Errorf("a second migration gives\n%s", again)
		}
		if other := "GET a\n" + c.header + "\n" + c.script; Migrate(other) != other {
			t.Errorf("a script that SAVE did not write has changed:\n%s", other)
		}
	}
}

// A pipe may stay open, so a line must wait only as long as a later one can change it.
func TestMigratorHoldsLinesOnlyDuringWait(t *testing.T) {
	var m Migrator
	var counts []int
	for _, line := range []string{format1Header, "b: SELECT 1 => WAITING", "a: COMMIT => OK", "b: EXPECT 1", "GET a"} {
		counts = append(counts, len(m.Add(line)))
	}
	if want := []int{1, 0, 0, 3, 1}; !slices.Equal(counts, want) {
		t.Errorf("the numbers of ready lines are %v, want %v", counts, want)
	}
}

func TestStatementsHaveTheirFormat(t *testing.T) {
	for script, want := range map[string][]saveformat.Number{
		"GET a\n" + format1Header + "\nGET a":                                       {0, 0},
		format0Header + "\nGET a":                                                   {1},
		format1Header + " Format 4.\nGET a => 1":                                    {4, 4},
		WithoutHeader("\n" + format1Header + " Format 4.\nGET a"):                   {4},
		SaveHeader("") + "\nGET a\n" + RulesComment(4) + "\r\nGET a":                {saveformat.Latest, 4},
		"GET a\n" + RulesComment(6) + "\nGET a\n# Rules of format 5 differ.\nGET a": {0, 6, 6},
	} {
		stmts, _ := ParseFile("a.kv", []byte(script))
		var got []saveformat.Number
		for _, st := range stmts {
			got = append(got, st.Format)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s\nhas the formats %v, want %v", script, got, want)
		}
	}
	typed := Parser{Typed: true}
	typed.Line(nil, RulesComment(4), 1)
	if stmts, _ := typed.Line(nil, "GET a", 2); stmts[0].Format != 0 {
		t.Errorf("a typed statement has format %d", stmts[0].Format)
	}
}

func TestNewerFormatIsRejected(t *testing.T) {
	for _, number := range []string{"999", strings.Repeat("9", 30)} {
		stmts, errs := ParseFile("new.kv", []byte(format1Header+" Format "+number+".\nFUTURE x\nPUT a 1\n"))
		if len(stmts) != 0 || len(errs) != 1 || !strings.Contains(errs[0].Message, "a newer conclave") {
			t.Errorf("format %s: %v, %v", number, stmts, errs)
		}
	}
}
