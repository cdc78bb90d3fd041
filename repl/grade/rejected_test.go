package grade

import (
	"strings"
	"testing"
)

func TestErrorAboveSolutionCostsNoPoints(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, e := range Exercises() {
		for _, mistake := range []string{
			"CREATE VIEW v AS SELECT 1",
			"CREATE FUNCTION f() RETURNS int AS $$\nQUIT\n$$ LANGUAGE sql",
		} {
			got := gradeText(t, e.Rubric, dir, mistake+"\n"+e.Solution)
			if got.Score != 10 || got.NumErrors == 0 || !strings.HasPrefix(got.Errors[0], "line 1: ") {
				t.Errorf("%s after %q: %v points, errors %q", e.Name, mistake, got.Score, got.Errors)
			}
		}
	}
}

func TestErrorCostsItsLineOrItsBody(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e, _ := FindExercise("write-skew")
	// A slash separates lines. QUIT costs all points if it runs. want has the start of each error.
	for text, want := range map[string][]string{
		"CREATE VIEW v AS / SELECT 1;":                            {"line 1: SYNTAX: "},
		"CREATE RULE r AS ON INSERT TO t WHERE (a) DO NOTHING":    {"line 1: SYNTAX: "},
		"DO $$ / QUIT / $$;":                                      {"line 1: SYNTAX: lines 1 to 3 were skipped: "},
		"DO / $x$ / QUIT / $x$":                                   {"line 1: SYNTAX: lines 1 to 4 were skipped: "},
		"SELECT $$ / QUIT / $$ FROM FROM;":                        {"line 1: SYNTAX: lines 1 to 3 were skipped: "},
		"SELECT $$ / QUIT / $$":                                   {"line 1: SYNTAX: lines 1 to 3 were skipped: "},
		"CREATE PROCEDURE p() / BEGIN ATOMIC / QUIT; / END;":      {"line 1: SYNTAX: lines 1 to 4 were skipped: "},
		"CREATE RULE r AS ON INSERT TO t DO ( / QUIT; / );":       {"line 1: SYNTAX: lines 1 to 3 were skipped: "},
		"CREATE FUNCTION f() / AS $$ x $$ /  / LANGUAGE sql;":     {"line 1: SYNTAX: lines 1 to 4 were skipped: "},
		"CREATE PROCEDURE p() / BEGIN / SELECT 1; / QUIT; / END;": {"line 1: SYNTAX: lines 1 to 5 were skipped: "},
		"/* /* */ / QUIT / */ SELEC 1":                            {"line 1: SYNTAX: lines 1 to 3 were skipped: "},
		"SELECT /* / QUIT / */ FROM FROM;":                        {"line 1: SYNTAX: lines 1 to 3 were skipped: "},
		"SELECT 1 / DO $$ / QUIT / $$;": {
			"line 1: SYNTAX: the SELECT", "line 2: SYNTAX: lines 2 to 4 were skipped: ",
		},
	} {
		got := gradeText(t, e.Rubric, dir, strings.ReplaceAll(text, " / ", "\n")+"\n"+e.Solution)
		if got.Score != 10 || len(got.Errors) != len(want) {
			t.Errorf("%s: %v points, errors %q", text, got.Score, got.Errors)
			continue
		}
		for i, message := range got.Errors {
			namesLines := strings.Contains(message, "skipped")
			if !strings.HasPrefix(message, want[i]) || namesLines != strings.Contains(want[i], "skipped") {
				t.Errorf("%s: got %q, want %q", text, message, want[i])
			}
		}
	}
}

func TestErrorAbortsBlockInPostgresDialect(t *testing.T) {
	t.Parallel()
	rubric := parse(t, "SET dialect postgres\n# submission\n# task (1 point): nothing is kept\nGET a => NIL\n")
	for _, mistake := range []string{"UPDTE t SET v = 1;", "UPDATE t\nSET v = = 1;"} {
		if got := gradeText(t, rubric, t.TempDir(), "BEGIN\nPUT a 1\n"+mistake+"\nCOMMIT\n"); got.Score != 1 {
			t.Errorf("%q: %+v", mistake, got)
		}
	}
}
