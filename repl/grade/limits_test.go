package grade

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"conclave/repl/session"
)

func TestLinesOfErrors(t *testing.T) {
	r := parse(t, "# submission\n# task (1 point): x\nGET a => 1")
	for text, want := range map[string]string{
		"CREATE TABLE t (\na int);\nPUT a 1; SELECT\n1 / 0;": "line 3: TYPE: division by zero (line 4",
		"CREATE TABLE t (\na int); COMMIT\nPUT a 1":          "line 2: NO_TXN",
		"SELECT (1,\n2 3,\nPUT a 1":                          "line 1: SYNTAX",
		"PUT a 1; FROB\nPUT a 1":                             "line 1: SYNTAX",
		"PUT a 1; SELECT\n1; COMMIT\nCOMMIT":                 "line 2: NO_TXN",
		"PUT a 1\nSELECT 1\nCOMMIT":                          "line 2: SYNTAX",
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
		if got := gradeText(t, r, "ann", `IMPORT "`+filepath.ToSlash(path)+`"`, "own.csv"); got.Score != want {
			t.Errorf("%s: %+v", path, got)
		}
	}
}

// The set-up may fail only in a later run, or end its worker.
func TestSetupThatCannotRun(t *testing.T) {
	data := writeFile(t, filepath.Join(t.TempDir(), "data.kv"), "PUT a 1")
	g := newGrader(t, `SOURCE "`+filepath.ToSlash(data)+"\"\n# submission\n# task (1 point): x\nGET a => 1")
	g.Args = []string{"exit-at-once"}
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

// A folder that cannot be listed is reported as ungraded. Here its path is too long.
func TestFindListsUnreadableFolder(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows can list a path of this length")
	}
	dir := t.TempDir()
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	if err := root.MkdirAll(strings.Repeat(strings.Repeat("x", 200)+"/", 22), 0o777); err != nil {
		t.Skip(err)
	}
	if found, _, err := Find([]string{dir}, &Rubric{}, findOptions(t)); len(found) != 1 || !found[0].isUnreadable {
		t.Errorf("%+v, %v", found, err)
	}
}

// SCORE runs the tasks again on another cluster, which must not touch the terminal.
func TestScoreDoesNotPause(t *testing.T) {
	r := parse(t, "# submission\n# task (1 point): x\nPAUSE; GET a => NIL")
	sess, err := r.Open(session.Config{Pause: func() { t.Error("SCORE has paused") }})
	if err != nil {
		t.Fatal(err)
	}
	if err := typeAtPrompt(t, sess, "SCORE => score=1 task=total").Error; err != nil {
		t.Error(err)
	}
	if _, err := r.Open(session.Config{Nodes: -1}); err == nil {
		t.Error("a cluster of -1 nodes has been opened")
	}
}

func TestScoreReportsSetupThatNoLongerRuns(t *testing.T) {
	data := writeFile(t, filepath.Join(t.TempDir(), "data.kv"), "PUT b 1")
	sess, err := parse(t, `SOURCE "`+filepath.ToSlash(data)+"\"\n"+trivialRubric).Open(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, data, "COMMIT")
	if err := typeAtPrompt(t, sess, "SCORE").Error; err == nil ||
		!strings.Contains(err.Message, "the set-up fails") {
		t.Errorf("got %v", err)
	}
}

// A variable refers to the task's own last statement, and never stands for an empty cell.
func TestResultsThatVariablesIgnore(t *testing.T) {
	for task, passes := range map[string]bool{
		"PUT b 1; AFTER 1s PUT c 1; AFTER 2s VERSIONS b; ADVANCE 3s => txn=$x": false,
		"PUT b 1; AFTER 1s VERSIONS b; WAL; ADVANCE 3s => txn=$x":              false,
		"KILL n1; RECOVER n1; WAL n1 => txn=$x type=START":                     false,
		"PUT b 1; WAL n1 => txn=$x":                                            true,
	} {
		got := gradeText(t, parse(t, "# submission\n# task (1 point): x\n"+task), t.TempDir(), "")
		if got.Tasks[0].Passed != passes {
			t.Errorf("%s: %+v", task, got)
		}
	}
}

// A SET among the lines that repeat the set-up runs again, since it is the student's.
func TestSettingBeforeRepeatedSetupIsKept(t *testing.T) {
	r := parse(t, "INCR a 1\n# submission\n# task (1 point): x\nGET a => 1")
	var saved string
	sess, _ := session.New(saving(&saved))
	typeAtPrompt(t, sess, "INCR a 1; SAVE mine.kv")
	text := strings.Replace(saved, "INCR a 1", "SET mode pessimistic\nINCR a 1", 1) +
		"BEGIN; TXNS => mode=pessimistic\nROLLBACK"
	if got := gradeText(t, r, t.TempDir(), text); got.Score != 1 || got.NumErrors > 0 {
		t.Errorf("%+v\n%s", got, text)
	}
}
