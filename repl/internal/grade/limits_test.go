package grade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLinesOfErrors(t *testing.T) {
	r := parse(t, "# submission\n# task (1 point): x\nGET a => 1")
	for text, want := range map[string]string{
		"CREATE TABLE t (\na int);\nPUT a 1; SELECT\n1 / 0;": "line 3: TYPE: division by zero (line 4",
		"CREATE TABLE t (\na int); COMMIT\nPUT a 1":          "line 2: NO_TXN",
		"SELECT (1,\n2 3,\nPUT a 1":                          "line 1: SYNTAX",
		"PUT a 1; FROB\nPUT a 1":                             "line 1: SYNTAX",
		"PUT a 1\r\nCOMMIT\r\n":                              "line 2: NO_TXN",
	} {
		got := gradeText(t, r, t.TempDir(), text)
		if got.Score != 1 || len(got.Errors) == 0 || !strings.HasPrefix(got.Errors[0], want) {
			t.Errorf("%q: %+v", text, got)
		}
	}
}

// A failed task leaves its transaction to the next one. A variable refers to the result of the
// task's own statement, not to one that resumes meanwhile.
func TestWhatTasksShare(t *testing.T) {
	r := parse(t, `# submission
		# task (1 point): fails
		BEGIN; PUT a 1; GET a => 2
		# task (2 points): goes on
		GET a => 1
		ROLLBACK
		# task (4 points): has a variable
		PUT b 1; AFTER 0s PUT c 1
		VERSIONS b => txn=$x`)
	if got := gradeText(t, r, t.TempDir(), ""); got.Score != 6 {
		t.Errorf("%+v", got)
	}
}

func TestRelativeFolderIsConfined(t *testing.T) {
	t.Chdir(t.TempDir())
	r := parse(t, "# submission\n# task (1 point): x\nGET a => 1")
	writeFile(t, "secret.csv", "a,1")
	inside, _ := filepath.Abs(writeFile(t, "ann/own.csv", "a,1"))
	for path, want := range map[string]float64{"own.csv": 1, inside: 1, "../secret.csv": 0} {
		if got := gradeText(t, r, "ann", `IMPORT "`+filepath.ToSlash(path)+`"`); got.Score != want {
			t.Errorf("%s: %+v", path, got)
		}
	}
}

// The set-up may fail only in a later run, or end its worker.
func TestSetupThatCannotRun(t *testing.T) {
	data := writeFile(t, filepath.Join(t.TempDir(), "data.kv"), "PUT a 1")
	g := newGrader(t, `SOURCE "`+filepath.ToSlash(data)+"\"\n# submission\n# task (1 point): x\nGET a => 1")
	g.Args = []string{"worker", "exits", "at once"}
	if err := g.Run(nil, nil); err == nil || !strings.Contains(err.Error(), "set-up fails: crashed") {
		t.Errorf("got %v", err)
	}
	g.Args, g.Cluster.Nodes = []string{"worker"}, 100
	if err := g.Run(nil, nil); err == nil || strings.Contains(err.Error(), "crashed") {
		t.Errorf("with 100 nodes: %v", err)
	}
	if err := os.Remove(data); err != nil {
		t.Fatal(err)
	}
	if got := gradeText(t, g.Rubric, t.TempDir(), "PUT a 1"); !got.Ungraded || got.Score != 0 {
		t.Errorf("%+v", got)
	}
}
