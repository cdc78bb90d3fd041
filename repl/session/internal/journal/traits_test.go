package journal

import (
	"reflect"
	"regexp"
	"slices"
	"testing"

	"conclave/repl/lang"
)

// A statement that can reach outside the process has an OutsideEffect, unless it is listed here as one that
// only reads. So the author of a new statement must decide.
func TestNoStatementOmitsItsOutsideEffect(t *testing.T) {
	onlyRead := []string{
		"ASK", "COMPARE", "EXERCISE", "EXPLORE", "IMPORT", "LESSON", "PAUSE", "QUIT", "SCORE", "SOURCE", "SPREAD",
	}
	namesOutside := regexp.MustCompile(`\b(file|dir|participant)\b`)
	for _, row := range lang.Rows() {
		st, hasPath := withPath(row.Stmt)
		reachesOutside := hasPath || namesOutside.MatchString(row.Form) || row.Does.Has(lang.Outside)
		want := reachesOutside && !slices.Contains(onlyRead, row.Word)
		if got := TraitsOf(st).Has(OutsideEffect); got != want {
			t.Errorf("%s: OutsideEffect is %v, want %v", row.Form, got, want)
		}
		if got := TraitsOf(lang.After{Then: st}).Has(OutsideEffect); got != want {
			t.Errorf("AFTER with %s: OutsideEffect is %v, want %v", row.Form, got, want)
		}
	}
}

// withPath returns st with a value in its field File or Dir, and whether it has such a field.
func withPath(st lang.Stmt) (lang.Stmt, bool) {
	node := reflect.New(reflect.TypeOf(st)).Elem()
	for _, name := range []string{"File", "Dir"} {
		if field := node.FieldByName(name); field.IsValid() {
			field.SetString("out")
			return node.Interface().(lang.Stmt), true
		}
	}
	return st, false
}

func TestTraitsOfOutputClause(t *testing.T) {
	for _, c := range []struct {
		st   lang.Stmt
		want Traits
	}{
		{lang.Diagram{}, ReadOnly},
		{lang.Diagram{File: "out"}, ReadOnly | External | OutsideEffect},
		{lang.Load{}, 0},
		{lang.Load{File: "out"}, OutsideEffect},
	} {
		if got := TraitsOf(c.st); got != c.want {
			t.Errorf("%#v has the traits %08b, want %08b", c.st, got, c.want)
		}
	}
}
