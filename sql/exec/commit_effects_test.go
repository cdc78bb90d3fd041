package exec_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/parse"
)

// effectNames returns the names of the constants of catalog.Effects, in the order of their bits.
func effectNames(t *testing.T) (names []string) {
	file, err := parser.ParseFile(token.NewFileSet(), "../catalog/conflicts.go", nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for _, decl := range file.Decls {
		if block, is := decl.(*ast.GenDecl); is && block.Tok == token.CONST {
			for _, spec := range block.Specs {
				names = append(names, spec.(*ast.ValueSpec).Names[0].Name)
			}
			break
		}
	}
	return names
}

// describeEffects lists the effects of a transaction as the design page does: "t: a, b; p: c".
func describeEffects(txn *catalog.Txn, names []string) string {
	var tables []string
	for _, table := range []string{"t", "p", "n"} {
		var effects []string
		for bit, name := range names {
			if catalog.HasEffect(txn, table, 1<<bit) {
				effects = append(effects, name)
			}
		}
		if effects != nil {
			tables = append(tables, table+": "+strings.Join(effects, ", "))
		}
	}
	return strings.Join(tables, "; ")
}

var (
	effectsSetup = regexp.MustCompile("(?s)\n## Effects\n.*?```sql\n(.*?)```")
	effectsRow   = regexp.MustCompile("(?m)^\\| `(.*)` \\| (.*) \\|$")
)

// Each statement in the table of the design page must have the effects that the table gives, and the page must name
// every effect.
func TestEffectsInDesignPage(t *testing.T) {
	text, err := os.ReadFile("../../docs/internals/schema-changes.md")
	page := string(text)
	setup, rows := effectsSetup.FindStringSubmatch(page), effectsRow.FindAllStringSubmatch(page, -1)
	if setup == nil || rows == nil {
		t.Fatal("schema-changes.md has no table of effects: ", err)
	}
	s := newMapStore(t, false, engine.TxnOptions{Isolation: engine.ReadCommitted})
	s.catalog.Shared = false
	for _, statement := range parse.Split(setup[1]) {
		if result := s.run(statement); strings.HasPrefix(result, "error") {
			t.Fatalf("%s: %s", statement, result)
		}
	}
	initial := s.values
	s.isDryRun = true
	names := effectNames(t)
	for _, row := range rows {
		statement, want := row[1], row[2]
		s.values = maps.Clone(initial)
		if result := s.run(statement); strings.HasPrefix(result, "error") {
			t.Errorf("%s: %s", statement, result)
		} else if got := describeEffects(&s.txn, names); got != want {
			t.Errorf("the row should be\n| `%s` | %s |", statement, got)
		}
	}
	for _, name := range names {
		if !regexp.MustCompile(`\b` + name + `\b`).MatchString(page) {
			t.Errorf("schema-changes.md does not name the effect %s", name)
		}
	}
}
