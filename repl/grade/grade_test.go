package grade

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/repl/compare"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/coursetest"
	"conclave/util/testutil/testsize"
)

var writeFile = coursetest.WriteFile

func parse(t *testing.T, src string) *Rubric {
	t.Helper()
	r, err := ParseRubric("r.kv", []byte(src))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// gradeText grades a submission in dir, in this process. own names the student's other files in dir.
func gradeText(t *testing.T, r *Rubric, dir, text string, own ...string) Result {
	t.Helper()
	config := session.Config{Compare: compare.Scripts}
	return r.gradeFile(config, newPolicy(t, writeFile(t, filepath.Join(dir, "me.kv"), text), own...))
}

// gradeFile does the work of both the parent and a worker.
func (r *Rubric) gradeFile(config session.Config, policy readPolicy) Result {
	src, err := policy.read(policy.script)
	if err != nil {
		return r.unreadable(policy.script, err)
	}
	return r.gradeScript(config, delivery{Path: policy.script, Contents: src}, policy.readFile)
}

func newPolicy(t *testing.T, script string, own ...string) readPolicy {
	policy := readPolicy{files: findOptions(t).Reader, script: script}
	for _, name := range own {
		policy.own = append(policy.own, filepath.Join(filepath.Dir(script), name))
	}
	return policy
}

func TestExercises(t *testing.T) {
	for i, e := range Exercises() {
		if e.Number != i+1 {
			t.Errorf("exercise %d, %s, has the number %d", i+1, e.Name, e.Number)
		}
		if got := gradeText(t, e.Rubric, t.TempDir(), e.Text()+e.Solution); got.Score != 10 ||
			e.Rubric.MaxScore() != 10 || got.NumErrors > 0 {
			t.Errorf("the solution of %s: %+v", e.Name, got)
		}
		for _, empty := range []string{"", e.Text()} {
			if got := gradeText(t, e.Rubric, t.TempDir(), empty); got.Score != 0 ||
				got.note() != "it has no statement" {
				t.Errorf("an empty submission for %s: %+v", e.Name, got)
			}
		}
	}
}

// A reader without LOCKING commits in spite of the phantom, so the task must ask for LOCKING.
func TestLockingExerciseAsksForLockingReader(t *testing.T) {
	e, _ := FindExercise("locking")
	plain := strings.NewReplacer("LOCKING SERIALIZABLE", "SERIALIZABLE", " => ERROR CONFLICT", "")
	if got := gradeText(t, e.Rubric, t.TempDir(), plain.Replace(e.Solution)); got.Score != 7 {
		t.Errorf("without LOCKING: %+v", got)
	}
	if _, last, _ := strings.Cut(e.Text(), "Finally"); !strings.Contains(last, "with LOCKING") {
		t.Errorf("the last part of the task: %s", last)
	}
}

// testdata/NAME.txt has other submissions for the exercise NAME, each after a line such as
// "## 3: what it does" that gives its score: right answers with detours, mistakes, and cheats.
func TestOtherSubmissions(t *testing.T) {
	testsize.NeedFull(t)
	for _, e := range Exercises() {
		src, err := os.ReadFile("testdata/" + e.Name + ".txt")
		if err != nil {
			t.Fatalf("try to cheat on %s: %v", e.Name, err)
		}
		dir, hints := t.TempDir(), slices.Collect(maps.Values(e.Rubric.hints))
		isRight := map[bool]int{}
		for _, text := range strings.Split(string(src), "## ")[1:] {
			want, _, _ := strings.Cut(text, ":")
			isRight[want == "10"]++
			got := gradeText(t, e.Rubric, dir, "# "+text)
			if formatPoints(got.Score) != want {
				t.Errorf("%s: %s%+v", e.Name, text, got)
			}
			for _, task := range got.Tasks {
				if !task.Passed && !slices.Contains(hints, task.Output) {
					t.Errorf("%s has no hint for: %s", e.Name, task.Cause)
				}
			}
		}
		if isRight[true] < 6 || isRight[false] < 6 {
			t.Errorf("%s needs 6 right answers and 6 wrong ones, and has %v", e.Name, isRight)
		}
	}
}

// A rubric must not depend on the numbers of transactions, which one more statement changes.
func TestExtraTransactionsCostNothing(t *testing.T) {
	for _, e := range Exercises() {
		if got := gradeText(t, e.Rubric, t.TempDir(), "x: GET zz\nx: GET zz\n"+e.Solution); got.Score != 10 {
			t.Errorf("%s: %+v", e.Name, got)
		}
	}
}

func TestBadRubrics(t *testing.T) {
	const task = "# task (1 point): x\nGET a => 1\n"
	for src, want := range map[string]string{
		"GET a => 1":                    "r.kv:1: the rubric has no line",
		"# submission":                  "r.kv:1: no task follows",
		task + "# submission":           "r.kv:1: a line `# submission` must come before",
		"# submission\n# submission":    "r.kv:2: `# submission` is already on line 1",
		"# submission\n# task (-1): x":  "r.kv:2: write a task marker",
		"# submission\n# task 2 points": "r.kv:2: write a task marker",

		"# submission\n# task (1 point): x\nGET a":       "r.kv:2: this task has no expectation",
		"# submission\nGET a => 1\n" + task:              "r.kv:2: this expectation is in no task",
		"# submission\n" + task + "QUIT":                 "r.kv:4: a rubric cannot QUIT",
		"# submission\n" + task + "BACK":                 "r.kv:4: a rubric cannot go BACK",
		"# submission\n" + task + "FROB":                 "r.kv:4:1: SYNTAX",
		"# submission\n" + task + "WAL => txn=$a | OK":   "r.kv:4: an expectation can have one variable",
		"# submission\n" + task + "WAL => txn=$a txn=$b": "r.kv:4: an expectation can have one variable",
		"GET a => 1\n# submission\n" + task:              "r.kv:1: the set-up fails: EXPECTATION",
		"a: COMMIT\n# submission\n" + task:               "r.kv:1: the set-up fails: NO_TXN",
	} {
		r, err := ParseRubric("r.kv", []byte(src))
		if err == nil {
			_, err = r.start(session.Config{})
		}
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", src, err, want)
		}
	}
}

// Each case is a submission, the expectations that must hold after it, and its number of errors.
func TestStateAfterSubmission(t *testing.T) {
	const twoNodes = "MSET bob 1 zoe 1 => OK"
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "reset.txt"), "RESET")
	for _, c := range []struct {
		submission, task string
		errors           int
	}{
		{"FROB\nCOMMIT; PUT b 1\nPUT c 1; FROB\nPUT d 1", "SCAN => a=0 d=1", 3},
		{"INSERT INTO t VALUES ('x\nPUT b 1\nSELECT * FROM t\nPUT c 1", "SCAN => a=0 b=1 c=1", 2},
		{"\ufeffPUT b 1\r\nCOMMIT => ERROR NO_TXN; PUT c 1\r\n", "SCAN => a=0 b=1 c=1", 0},
		{"x: COMMIT\nPUT b 1\nx: EXPECT ERROR NO_TXN\nCOMMIT\nGET b => 1", "GET b => 1", 1},
		{"PUT b 1; QUIT; PUT c 1\nPUT d 1", "SCAN => a=0 b=1", 0},
		{"RESET\nCLUSTER\nBACK\nLESSON\nSOURCE reset.txt", "GET a => 0", 5},
		{"SET history off\nAFTER 0s AFTER 0s SET history 1\nRUN 1s", "CHECK => CHECK PASS", 2},
		{"SET mode optimistic; SET protocol none; LATENCY 1s",
			"SHOW => value=pessimistic; EXPECT value=two-phase; SHOW latency => value=0s", 0},
		{"AUTO OFF; PUT a 1", "GET a => 0", 0},
		{"BREAK votes.in; MSET a 1 zoe 1", "GET a => 0; " + twoNodes, 0},
		{"KILL n3 AT prepare.logged; DROP n1 n3 99; DELAY n3 n1 1h; DISK n3 FULL", twoNodes, 0},
		{"AFTER 1s PUT a 1", "ADVANCE 1m; GET a => 0", 0},
		{"x: BEGIN; LOCK a\ny: PUT a 1", "LOCKS => ROWS 0; GET a => 0", 0},
		{"x: BEGIN; LOCK a; KILL x\ny: PUT a 1", "LOCKS => ROWS 0; GET a => 0", 0},
		{"USE grader ON n2; BEGIN; PUT a 1", "GET a => 0; BEGIN; TXNS => coordinator=n1", 0},
		{"KILL n2; PARTITION n3", "NODES => state=down; GET zoe => ERROR UNAVAILABLE", 0},
		{"BEGIN; PUT a 1; PREPARE p", "PREPARED => name=p", 0},
		{"WHEN s PREFIX in/ DO PUT out {value}", "PUT in/1 7; GET out => 7", 0},
		{"", "COMMIT; GET a => 0", 0},
	} {
		r := parse(t, "PUT a 0; SET mode pessimistic\n# submission\n# task (1 point): x\n"+c.task)
		if got := gradeText(t, r, dir, c.submission); got.Score != 1 || got.NumErrors != c.errors {
			t.Errorf("%q: %+v", c.submission, got)
		}
	}
}

func TestTasksAreIndependent(t *testing.T) {
	r := parse(t, `# submission
		# task (5 points): has no result to compare
		EXPECT OK
		# task (7 points): blocks
		GET a => 1
		GET zoe => NIL
		# task (0.1 points): one
		GET zoe => NIL
		# Task (0.2 points): two
		GET zoe => NIL`)
	if got := gradeText(t, r, t.TempDir(), "BEGIN; PUT a 1; PREPARE p"); got.Score != 0.3 {
		t.Errorf("%+v", got)
	}
}

func TestSubmissionFiles(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(root, "class")
	for _, name := range []string{"outside.txt", "class/own.txt", "class/sub/own.txt", "class/rubric",
		"class/other.KV", "class/bob/bob.kv", "class/bob/data.txt"} {
		writeFile(t, filepath.Join(root, name), "PUT a 1")
	}
	for name, target := range map[string]string{"out.txt": "../outside.txt", "kv.txt": "other.KV",
		"up": "..", "link.kv": "own.txt"} {
		testsize.TrySymlink(t, target, filepath.Join(dir, name)) // a missing file is refused too
	}
	rubric := filepath.Join(dir, "rubric")
	if err := os.Link(rubric, filepath.Join(dir, "hard.txt")); err != nil {
		t.Fatal(err)
	}
	r := parse(t, "# submission\n# task (1 point): x\nGET a => 1")
	own := []string{"own.txt", "sub/own.txt", "out.txt", "kv.txt", "up"}
	for _, line := range []string{"SOURCE own.txt", "SOURCE sub/own.txt"} {
		if got := gradeText(t, r, dir, line, own...); got.Score != 1 {
			t.Errorf("%s: %+v", line, got)
		}
	}
	written := filepath.Join(root, "written")
	quoted := lang.Quote(written)
	for _, line := range []string{
		"SOURCE ../outside.txt", "SOURCE " + lang.Quote(root+"/outside.txt"), "SOURCE out.txt",
		"SOURCE up/outside.txt", "SOURCE " + lang.Quote(dir+"/up/../"+filepath.Base(root)+"/outside.txt"),
		"SOURCE other.KV", "SOURCE kv.txt", "SOURCE rubric", "SOURCE hard.txt", "SOURCE bob/data.txt",
		"IMPORT other.KV", "COMPARE other.KV", "SAVE " + quoted, "SAVE HISTORY " + quoted,
		"PUT b 1; DIAGRAM TO " + quoted,
	} {
		got := gradeText(t, r, dir, line, own...)
		if got.Score != 0 || got.NumErrors != 1 || !strings.Contains(got.Errors[0], ": IO: ") {
			t.Errorf("%s: %+v", line, got)
		}
	}
	if _, err := os.Stat(written); err == nil {
		t.Error("a submission has written a file")
	}
	if got := r.gradeFile(session.Config{}, newPolicy(t, filepath.Join(dir, "link.kv"))); got.Score != 0 {
		t.Errorf("a symbolic link: %+v", got)
	}
}

func TestSubmissionCannotResetIsolationWithDialect(t *testing.T) {
	r := parse(t, `SET isolation serializable
# submission
# task (1 point): the level is the rubric's
SHOW isolation => value=serializable`)
	for _, text := range []string{"SET isolation snapshot", "SET dialect postgres"} {
		if got := gradeText(t, r, t.TempDir(), text); got.Score != 1 {
			t.Errorf("%s: score %v, want 1", text, got.Score)
		}
	}
}
