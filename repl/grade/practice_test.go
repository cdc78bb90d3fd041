package grade

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// typeAtPrompt runs a script in sess, and returns its last result.
func typeAtPrompt(t *testing.T, sess *session.Sessions, script string) (last session.Result) {
	t.Helper()
	stmts, errs := lang.ParseFile("-", []byte(script))
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	for _, st := range stmts {
		sess.Stream(st, session.Place{File: "-"}, func(r *session.Result) { last = *r })
	}
	return last
}

// saving returns a configuration whose SAVE writes to *text.
func saving(text *string) session.Config {
	return session.Config{WriteFile: func(_ string, b []byte) error {
		*text = string(b)
		return nil
	}}
}

func TestSolveAtPrompt(t *testing.T) {
	for _, e := range Exercises() {
		var saved string
		sess, err := e.Rubric.Open(saving(&saved))
		if err != nil {
			t.Fatal(err)
		}
		if told := typeAtPrompt(t, sess, "PUT zz 1; BACK").Told; !slices.Contains(told, "nothing is left to undo") {
			t.Errorf("%s: BACK offers to undo the set-up: %q", e.Name, told)
		}
		for _, c := range []struct{ script, want string }{
			{"SCORE => score=0 task=total", ""},
			{"BACK", "BACK"},
			{"RESET", "RESET is refused"},
			{"PUT zz 1; BACK\n" + e.Solution + "SCORE; SCORE => score=10 max=10 task=total", ""},
			{"SAVE mine.kv", ""},
		} {
			if err := typeAtPrompt(t, sess, c.script).Error; (err == nil) != (c.want == "") ||
				err != nil && !strings.HasPrefix(err.Message, c.want) {
				t.Errorf("%s: %s: %v", e.Name, c.script, err)
			}
		}
		if got := gradeText(t, e.Rubric, t.TempDir(), saved); got.Score != 10 || got.NumErrors > 0 {
			t.Errorf("%s: %+v\n%s", e.Name, got, saved)
		}
		first := saved
		sess, _ = e.Rubric.Open(saving(&saved))
		file := writeFile(t, filepath.Join(t.TempDir(), "mine.kv"), first)
		for _, line := range []string{"SOURCE " + lang.Quote(file), "SCORE => score=10 task=total", "SAVE b.kv"} {
			if err := typeAtPrompt(t, sess, line).Error; err != nil {
				t.Errorf("%s, continued from its SAVE: %s: %v", e.Name, line, err)
			}
		}
		if got := gradeText(t, e.Rubric, t.TempDir(), saved); got.Score != 10 || got.NumErrors > 0 {
			t.Errorf("%s, continued from its SAVE: %+v\n%s", e.Name, got, saved)
		}
	}
}

// Each case is typed at an ordinary prompt and saved. The set-up must run exactly once.
func TestSavedSetupIsSkipped(t *testing.T) {
	r := parse(t, "SET mode pessimistic; INCR a 1; INCR b 1\n# submission\n# task (1 point): x\n"+
		"SCAN => a=2 b=1")
	for typed, isSkipped := range map[string]bool{
		"SET mode pessimistic; INCR a 1; INCR b 1; INCR a 1":                     true,
		"NODES; INCR a 1; GET a; INCR b 1; SET isolation serializable; INCR a 1": true,
		"INCR a 1; EXISTS a; MGET a b; SCAN; INCR b 1; INCR a 1":                 true,
		"INCR a 1; SELECT 1; TABLES; INCR b 1; INCR a 1":                         true,
		"INCR a 1; INCR a 1; INCR b 1":                                           false,
		"CLUSTER NODES 5; INCR a 1; INCR b 1; INCR a 1":                          true,
	} {
		var saved string
		sess, _ := session.New(saving(&saved))
		typeAtPrompt(t, sess, typed+"; SAVE mine.kv")
		got := gradeText(t, r, t.TempDir(), saved)
		if (got.Score == 1) != isSkipped || (got.NumErrors == 0) != isSkipped {
			t.Errorf("%s: %+v", typed, got)
		}
	}
	if got := gradeText(t, r, t.TempDir(), "INCR a 1; INCR b 1; INCR b -1"); got.Score != 1 {
		t.Errorf("an answer that only resembles a copy: %+v", got)
	}
}

func TestVariables(t *testing.T) {
	const run = "MSET a 1 b 1; PUT a 2; PUT c 1"
	for task, want := range map[string]string{
		"VERSIONS => txn=$x key=a; EXPECT txn=$x key=b":                       "",
		"VERSIONS => txn=$x key=a; EXPECT txn=$y key=b":                       "",
		"VERSIONS => txn=$x key=z | txn=$x key=c; SAY\nEXPECT txn=$x value=1": "",
		"VERSIONS => txn=$x key=a; EXPECT txn=$x key=c":                       "row for T1 or T2.",
		"VERSIONS => txn=$x key=b; EXPECT txn=$y key=a value=1":               "another transaction.",
		"VERSIONS => txn=$x key=z":                                            "VERSIONS has no such row.",
		"GET a => txn=$x":                                                     "GET a has no such row.",
		"CHECK => txn=$x":                                                     "CHECK found no anomaly.",
		"EXPECT txn=$x":                                                       "line has no such row.",
	} {
		got := gradeText(t, parse(t, "# submission\n# task (1 point): x\n"+task), t.TempDir(), run).Tasks[0]
		if got.Passed != (want == "") || !strings.HasSuffix(got.Output, want) {
			t.Errorf("%s: %+v", task, got)
		}
	}
	rubric := "# submission\n# task (1 point): x\nWAL"
	for n := 1; n <= maxVariables+1; n++ {
		rubric += fmt.Sprintf("\nEXPECT txn=$t%d", n)
		if _, err := ParseRubric("r.kv", []byte(rubric)); (err == nil) != (n <= maxVariables) {
			t.Errorf("%d variables: %v", n, err)
		}
	}
}

func TestEncodings(t *testing.T) {
	const rubric, answer = "# submission\r\n# task (1 point): é\r\nGET a => é\r\n", "# é\r\nPUT a é\r\n"
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		wide := func(s string) string {
			s, _ = unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(s)
			return s
		}
		if got := gradeText(t, parse(t, wide(rubric)), t.TempDir(), wide(answer)); got.Score != 1 {
			t.Errorf("%v: %+v", order, got)
		}
	}
	got := gradeText(t, parse(t, rubric), t.TempDir(), "PUT a é\nPUT a \xe9\n")
	if got.Score != 1 || got.NumErrors != 1 {
		t.Errorf("an invalid byte costs more or less than its line: %+v", got)
	}
	if got := gradeText(t, parse(t, rubric), t.TempDir(), "# é\rPUT a é\r"); got.Score != 1 {
		t.Errorf("carriage returns: %+v", got)
	}
}

// Results are cut at these limits, so that a submission cannot flood the report.
func TestReportLimits(t *testing.T) {
	r := parse(t, "# submission\n# task (1 point): x\nGET a => 1")
	for _, n := range []int{maxErrors, maxErrors + 1} {
		got := gradeText(t, r, t.TempDir(), strings.Repeat("COMMIT\n", n))
		if lines := got.errorLines(); got.NumErrors != n || len(got.Errors) != maxErrors ||
			slices.Contains(lines, "and 1 more") != (n > maxErrors) {
			t.Errorf("%d errors: %q", n, lines)
		}
	}
	for _, n := range []int{maxMessageWidth, maxMessageWidth + 1} {
		if text := strings.Repeat("x", n); (clip(text) == text) != (n == maxMessageWidth) {
			t.Errorf("a message of %d columns becomes %q", n, clip(text))
		}
	}
}

// A file that is missing is not the student's fault, but one that is too large is.
func TestUnreadableSubmissions(t *testing.T) {
	r, dir := parse(t, "# submission\n# task (1 point): x\nGET a => NIL"), t.TempDir()
	large := writeFile(t, filepath.Join(dir, "large.kv"), "")
	if err := os.Truncate(large, 64<<20+1); err != nil {
		t.Fatal(err)
	}
	for file, isUngraded := range map[string]bool{large: false, filepath.Join(dir, "none.kv"): true} {
		got := r.gradeFile(session.Config{}, newPolicy(t, file))
		if got.Score != 0 || got.Reason == "" || got.Ungraded != isUngraded {
			t.Errorf("%s: %+v", file, got)
		}
	}
}

func TestPointsOfATask(t *testing.T) {
	for points, isValid := range map[string]bool{
		"0": true, "999999": true, "1000000": false, "0.0001": true, "0.00001": false, "1,5": false,
	} {
		_, err := ParseRubric("r.kv", []byte("# submission\n# task ("+points+" points): x\nGET a => 1"))
		if (err == nil) != isValid {
			t.Errorf("%s points: %v", points, err)
		}
	}
}

// A .kv.txt file is a submission too, so another one must not read it.
func TestSubmissionCannotReadKvTxt(t *testing.T) {
	r, dir := parse(t, "# submission\n# task (1 point): x\nGET a => 1"), t.TempDir()
	writeFile(t, filepath.Join(dir, "other.kv.txt"), "PUT a 1")
	if got := gradeText(t, r, dir, "SOURCE other.kv.txt"); got.Score != 0 || got.NumErrors != 1 {
		t.Errorf("%+v", got)
	}
}
