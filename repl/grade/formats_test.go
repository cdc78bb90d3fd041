package grade

import "testing"

const (
	format4Header = "# A saved conclave run: each statement with its result. Format 4.\n"
	format6Header = "# A saved conclave run: each statement with its result. Format 6.\n"
	columnTable   = "CREATE TABLE t (id TEXT PRIMARY KEY, n INT) LAYOUT COLUMNS"
)

// Under old rules, an INCR can create a row without its key column.
func TestSubmissionKeepsItsRulesToItself(t *testing.T) {
	const tasks = "# submission\n# task (1 point): old\nGET t/a/n => 1\n# task (2 points): new\nINCR t/b/n 1 => ERROR NOT_NULL\n"
	for _, rubric := range []string{tasks, format4Header + "PUT a 1\n" + tasks} {
		for submission, want := range map[string]float64{
			format4Header + columnTable + ";\nINCR t/a/n 1":            3,
			format6Header + columnTable + " FORMAT4;\nINCR t/a/n 1":    3,
			"# Rules of format 4.\n" + columnTable + ";\nINCR t/a/n 1": 3,
			columnTable + ";\nINCR t/a/n 1":                            2,
		} {
			if got := gradeText(t, parse(t, rubric), t.TempDir(), submission); got.Score != want {
				t.Errorf("%s\nwith the rubric\n%s\n%+v", submission, rubric, got)
			}
		}
	}
}

func TestSetupKeepsItsFormat(t *testing.T) {
	r := parse(t, format4Header+columnTable+" => OK\nINCR t/a/n 1 => 1\n# submission\n# task (1 point): n\nGET t/a/n => 2\n")
	// The second submission is what a release has saved: it added an option to the set-up.
	for _, submission := range []string{
		"INCR t/a/n 1",
		format6Header + "CLUSTER NODES 3 SEED 1 => OK\n" + columnTable + " FORMAT4 => OK\nINCR t/a/n 1 => 1\nINCR t/a/n 1 => 2",
	} {
		if got := gradeText(t, r, t.TempDir(), submission); got.Score != 1 || got.NumErrors != 0 {
			t.Errorf("%s\n%+v", submission, got)
		}
	}
}
