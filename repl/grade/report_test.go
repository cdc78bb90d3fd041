package grade

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/repl/grade/class"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

func TestFormats(t *testing.T) {
	r := parse(t, "# submission\n# task (1 point): a<b\nGET a => 1\n"+
		"# task (0.5 points): c\nGET c => 1")
	long := strings.Repeat("x", 61)
	results := []Result{
		{File: "ann", Score: 1.5, Tasks: []TaskResult{{Passed: true}, {Passed: true}}},
		{File: "bob", Score: 1, Tasks: []TaskResult{{Passed: true}, {Output: "no c"}},
			Errors: []string{"line 1"}, NumErrors: 3},
		r.ungraded("eve\n", errors.New("why")),
	}
	render := func(f Format) string {
		text := f.Header()
		for _, res := range results {
			text += f.Row(res)
		}
		return text
	}
	const details = "  line 1\n  and 2 more\n  #2: no c\n"
	const table = `#1  a<b (1 point)
#2  c (0.5 points)

submission  #1   #2    score  note
ann          1  0.5  1.5/1.5
bob          1    0    1/1.5  3 errors
` + details + `eve\n        0    0    0/1.5  not graded: why
`
	for got, want := range map[string]string{
		render(Table(r, nil, true)):  table,
		render(Table(r, nil, false)): strings.Replace(table, details, "", 1),
		render(CSV(r)): "file,score,max_score,a<b,c,note\nann,1.5,1.5,1,0.5,\n" +
			"bob,1,1.5,1,0,3 errors\neve\\n,,1.5,,,not graded: why\n",
	} {
		if got != want {
			t.Errorf("got:\n%swant:\n%s", got, want)
		}
	}
	const failed = `"name":"a<b","score":0,"max_score":1,` +
		`"status":"failed","output":"not graded: why"`
	if got := render(JSON(r)); !strings.Contains(got, failed) || !results[2].Ungraded {
		t.Errorf("got %s", got)
	}
	if row := Table(r, oneEach(long), false).Row(results[0]); row != "ann"+strings.Repeat(" ", 57)+
		"   1  0.5  1.5/1.5\n" {
		t.Errorf("beside a long name, the row is %q", row)
	}
}

func TestTextOfAssignment(t *testing.T) {
	const tasks, points = "# submission\n# task (2 points): x\nGET a => 1", "Points:|  2  x"
	const before = "These statements run before yours:|  PUT a 1||"
	for setup, want := range map[string]string{
		"":          points,
		"PUT a 1\n": before + points,
		"#!x\n# Do it. \r\n#\n#  Now.\n\nPUT a 1\n": "Do it.|| Now.||" + before + points,
	} {
		if got := strings.Join(parse(t, setup+tasks).Assignment(), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, e := range Exercises() {
		if text := e.Text(); !strings.Contains(text, e.Title+"\n") ||
			!strings.HasSuffix(text, "conclave exercise "+e.Name+" --start\n") {
			t.Errorf("the text of %s is:\n%s", e.Name, text)
		}
	}
	second := Exercises()[1].Name
	for name, want := range map[string]string{"2": second, strings.ToUpper(second): second,
		"0": ""} {
		if e, ok := FindExercise(name); e.Name != want || ok != (want != "") {
			t.Errorf("%s is the exercise %q", name, e.Name)
		}
	}
}

// A task reports its first failure. It may source its expectations, and follow a prologue.
func TestOutcomesOfTasks(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "holds.kv"), "GET a => 1")
	writeFile(t, filepath.Join(dir, "fails.kv"), "GET a => 2")
	for task, want := range map[string]string{
		"GET p => 1": "", "GET a => 2\nGET a => 3": "expected 2", "SOURCE holds.kv": "",
		"SOURCE fails.kv": "expected 2", "SOURCE none.kv\nGET a => 1": "none.kv",
		"SOURCE none.kv => ERROR IO": "", "COMMIT\nGET a => 1": "",
		"SAVE out.kv => ERROR IO": "", "VERSIONS => txn=$x value=$y": "no such row",
		"VERSIONS => value=$y": "value=", "NODES => txn=$x": "no such row",
		"VERSIONS => txn=T9": "T9",
	} {
		r, err := ParseRubric(filepath.Join(dir, "r.kv"),
			[]byte("# submission\nPUT p 1\n# task (1 point): x\n"+task))
		if err != nil {
			t.Fatal(err)
		}
		got := gradeText(t, r, t.TempDir(), "PUT a 1").Tasks[0]
		if got.Passed != (want == "") || !strings.Contains(got.Output, want) {
			t.Errorf("%s: %+v", task, got)
		}
	}
}

func TestErrorsOfSubmission(t *testing.T) {
	r := parse(t, "KILL n3 AT vote.sent\n# submission\n# task (1 point): x\nGET a => NIL")
	for text, want := range map[string][]string{
		"\nFROB":                                       {"line 2: SYNTAX"},
		"GET a\nCREATE TABLE t (a int,\nGET a":         {"line 2: SYNTAX"},
		"COMMIT => OK":                                 {"line 1: NO_TXN", "line 1: EXPECTATION"},
		"GET a => 1\nEXPECT NIL":                       {"line 1: EXPECTATION"},
		"COMMIT\nSAY\nEXPECT ERROR NO_TXN":             nil,
		"COMMIT\nGET a\nEXPECT NIL":                    {"line 1: NO_TXN"},
		"COMMIT\nGET a => NIL\nCOMMIT => ERROR NO_TXN": {"line 1: NO_TXN"},
		"CREATE TABLE t (\na int PRIMARY KEY\n)":       nil,
		"QUIT\nCREATE TABLE t (a,\nGET a":              nil,
	} {
		got := gradeText(t, r, t.TempDir(), text).Errors
		if !slices.EqualFunc(got, want, strings.HasPrefix) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// A submission that starts with CLUSTER may repeat the set-up, as the rubric has it.
func TestRepeatedSetup(t *testing.T) {
	r := parse(t, "CLUSTER NODES 3\nINCR a 1\nx: INCR b 1\n"+
		"# submission\n# task (1 point): x\nGET a => 1")
	const cluster = "CLUSTER NODES 3\n"
	for text, want := range map[string]int{ // the number of skipped lines
		"# mine\n" + cluster + "INCR a 1\nSCAN; NODES\nx: INCR b 1\nPUT c 1": 4,
		cluster + "SET mode pessimistic\nINCR a 1\nx: INCR b 1":              3,
		cluster + "INCR a 1\ny: INCR b 1":                                    0,
		cluster + "INCR a 1\nUSE y\nx: INCR b 1":                             0,
		cluster + "INCR a 1\nSOURCE f\nx: INCR b 1":                          0,
		cluster + "INCR a 1":                                                 0,
		"GET a\n" + cluster + "INCR a 1\nx: INCR b 1":                        0,
	} {
		got := 0
		for _, line := range splitLines(r.parseSubmission(session.Config{}, []byte(text)).variants()[0]) {
			if line == "" {
				got++
			}
		}
		if got != want {
			t.Errorf("%q: %d lines are skipped, want %d", text, got, want)
		}
	}
}

// The reason for refusing a file does not show what exists outside the submission's folder.
func TestReasonsForRefusingFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"secret", "me/own", "me/bob/b.kv", "me/bob/deep/data"} {
		writeFile(t, name, "")
	}
	for path, want := range map[string]error{
		"me/own": nil, "secret": errNotAllowed, "none": errNotAllowed,
		"me/none": errNotAllowed, "me/bob/b.kv": errNotAllowed, "me/bob/deep/data": errNotAllowed,
	} {
		if _, err := newPolicy(t, "me/me.kv", "own").readFile(path); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", path, err, want)
		}
	}
	r := parse(t, "# submission\n# task (1 point): x\nGET a => NIL")
	reasons := map[string]string{"none": "no such file"}
	if testsize.TrySymlink(t, "../secret", "me/link") {
		reasons["me/link"] = "it is a symbolic link"
		if _, err := newPolicy(t, "me/me.kv", "link").readFile("me/link"); !errors.Is(err, class.ErrSymlink) {
			t.Errorf("a link out of the folder: %v", err)
		}
	}
	for path, want := range reasons {
		got := r.gradeFile(session.Config{}, newPolicy(t, path))
		if !strings.HasPrefix(got.Reason, "cannot read it: "+want) ||
			got.Ungraded == (path == "me/link") {
			t.Errorf("%s: %+v", path, got)
		}
	}
	writeFile(t, ".class/a.kv", "")
	if !testsize.TrySymlink(t, "gone", "dangling.kv") {
		return
	}
	if got := rows(t, ".class", "dangling.kv"); got != "a.kv\ndangling.kv" {
		t.Error(got)
	}
}

func TestScoreAtPromptExplainsFailedTasks(t *testing.T) {
	r := parse(t, "# submission\n# task (1 point): x\nGET a => 1\n# task (2 points): y\nGET b => 1")
	table, remarks := r.scoreSheet(gradeText(t, r, t.TempDir(), "PUT a 1"))
	if len(table.Rows) != 3 || !strings.HasPrefix(remarks, "Task 2: expected 1") {
		t.Errorf("%v\n%s", table.Rows, remarks)
	}
}
