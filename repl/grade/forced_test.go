package grade

import (
	"path/filepath"
	"strings"
	"testing"
)

const (
	savedHeader = "# A saved conclave run: each statement with its result.\n"
	oneTask     = "CREATE TABLE t (id INT PRIMARY KEY);\n# submission\n# task (1 point): t\n"
)

func TestForcedRefusalEarnsNothing(t *testing.T) {
	const insert = "INSERT INTO t VALUES (FUNCTION(1))"
	const refused = insert + " => ERROR SYNTAX"
	for _, c := range []struct{ script, task string }{
		{refused, "EVENT op=error value=SYNTAX"},
		{refused, "EVENT statement=INSERT"},
		{refused, "EVENT op=rollback"},
		{"a: " + refused, "a: EXPECT ERROR SYNTAX"},
		{"SET dialect postgres\nBEGIN\n" + refused + "\nCOMMIT", "EVENT op=error value=TXN_ABORTED"},
		{"SET dialect postgres\nAUTO OFF\n" + insert + " => WAITING\nRUN\nEXPECT ERROR SYNTAX", "EVENT op=error value=SYNTAX"},
	} {
		// Only a function that does not exist is really refused.
		for function, want := range map[string]float64{"nothing": 1, "abs": 0} {
			dir := t.TempDir()
			script := savedHeader + strings.Replace(c.script, "FUNCTION", function, 1)
			writeFile(t, filepath.Join(dir, "saved.sql"), script)
			for _, submission := range []string{script, "SOURCE saved.sql"} {
				if got := gradeText(t, parse(t, oneTask+c.task), dir, submission); got.Score != want {
					t.Errorf("%s\n%s: %+v", submission, c.task, got)
				}
			}
		}
	}
}

func TestCommentForcesNoConflict(t *testing.T) {
	r := parse(t, oneTask+"EVENT op=error statement=COMMIT value=CONFLICT")
	got := gradeText(t, r, t.TempDir(), savedHeader+"BEGIN\nCOMMIT => ERROR CONFLICT # not supported")
	if got.Score != 0 || got.NumErrors != 1 {
		t.Errorf("%+v", got)
	}
}

func TestForcedRefusalIsReportedAndCostsNothing(t *testing.T) {
	r := parse(t, oneTask+"GET a => 1\nEVENT op=write key=a outcome=committed")
	const refused = "INSERT INTO t VALUES (1) => ERROR SYNTAX\n"
	got := gradeText(t, r, t.TempDir(), savedHeader+"BEGIN\n"+refused+"PUT a 1\nCOMMIT\n"+refused)
	if got.Score != 1 || !strings.Contains(CSV(r).Row(got), "2 forced refusals") {
		t.Errorf("%+v", got)
	}
	for _, report := range []string{Table(r, nil, true).Row(got), JSON(r).Row(got), Feedback(r, got)} {
		if !strings.Contains(report, "line 3: warning: ") || !strings.Contains(report, "would work in this version") {
			t.Errorf("the warning is missing in %s", report)
		}
	}
}

func TestRubricFromSavedRunForcesNoRefusal(t *testing.T) {
	// Only a function that does not exist is really refused.
	for function, want := range map[string]float64{"nothing": 1, "abs": 0} {
		r := parse(t, savedHeader+oneTask+"INSERT INTO t VALUES ("+function+"(1)) => ERROR SYNTAX\n")
		if got := gradeText(t, r, t.TempDir(), "PUT a 1"); got.Score != want {
			t.Errorf("%s: %+v", function, got)
		}
	}
}
