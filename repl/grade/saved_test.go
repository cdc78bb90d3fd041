package grade

import (
	"path/filepath"
	"testing"
)

const (
	savedHeader = "# A saved conclave run: each statement with its result.\n"
	oneTask     = "CREATE TABLE t (id INT PRIMARY KEY);\n# submission\n# task (1 point): t\n"
)

func TestSavedRefusalHasNoEffect(t *testing.T) {
	const insert = "INSERT INTO t VALUES (1)"
	r := parse(t, oneTask+"SELECT * FROM t => ROWS 0\nGET a => 1\nNO EVENT statement=INSERT")
	for _, script := range []string{
		"BEGIN\n" + insert + " => ERROR SYNTAX\nPUT a 1\nCOMMIT",
		"SET dialect postgres\nAUTO OFF\n" + insert + " => WAITING\nRUN\nEXPECT ERROR SYNTAX\nAUTO ON\nPUT a 1",
	} {
		dir := t.TempDir()
		script = savedHeader + script + "\nTRACE => ROWS 1"
		writeFile(t, filepath.Join(dir, "saved.sql"), script)
		for _, submission := range []string{script, "SOURCE saved.sql"} {
			if got := gradeText(t, r, dir, submission, "saved.sql"); got.Score != 1 || got.NumErrors != 0 {
				t.Errorf("%s\n%+v", submission, got)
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

func TestRubricFromSavedRunMigratesOnlyItsSetup(t *testing.T) {
	// Only a function that does not exist is really refused.
	for function, want := range map[string]float64{"nothing": 1, "abs": 0} {
		r := parse(t, savedHeader+"TRACE => ROWS 99\n"+oneTask+"INSERT INTO t VALUES ("+function+"(1)) => ERROR SYNTAX\n")
		if got := gradeText(t, r, t.TempDir(), "PUT a 1"); got.Score != want {
			t.Errorf("%s: %+v", function, got)
		}
	}
}
