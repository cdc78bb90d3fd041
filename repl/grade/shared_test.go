package grade

import (
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/grade/class"
	"conclave/repl/session"
)

func TestSubmissionReadsOnlyAllowedFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, file := range []string{"class/grades.csv", "class/cy/own.csv", "teacher/set-up.csv", "teacher/extra.csv"} {
		writeFile(t, file, "a,1")
	}
	writeFile(t, "class/ann.txt", "PUT a 1")
	g := newGrader(t, "IMPORT teacher/set-up.csv; DELETE a\n# submission\n# task (1 point): x\nGET a => 1")
	g.Allowed = []string{"teacher/extra.csv"}
	for _, c := range []struct {
		script, text, arg string
		isAllowed         bool
	}{
		{"class/bob.kv", "IMPORT grades.csv", "class", false},
		{"class/bob.kv", "SOURCE ann.txt", "class/bob.kv", false},
		{"class/bob.kv", "IMPORT set-up.csv", "class", true},
		{"class/bob.kv", "IMPORT ../teacher/extra.csv", "class/bob.kv", true},
		{"class/cy/cy.kv", "IMPORT own.csv", "class", true},
		{"class/bob.kv", "IMPORT cy/own.csv", "class", false},
	} {
		writeFile(t, c.script, c.text)
		found, _, err := Find([]string{c.arg}, g.Rubric, class.Options{Reader: g.Files})
		if err != nil {
			t.Fatal(err)
		}
		var got Result
		err = g.Run(found, func(res Result) bool {
			if strings.ReplaceAll(res.File, `\`, "/") == c.script {
				got = res
			}
			return true
		})
		isRefused := strings.Contains(strings.Join(got.Errors, ""), errNotAllowed.Error())
		if err != nil || (got.Score == 1) != c.isAllowed || isRefused == c.isAllowed {
			t.Errorf("%s: %+v, %v", c.text, got, err)
		}
	}
}

func TestRubricReadsItsOwnFilesOnThePage(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"data.csv": "key,value\na,1\n", "check.kv": "GET a => 1\nGET b => 2\n"} {
		writeFile(t, name, text)
		writeFile(t, "original/"+name, text)
	}
	webpage.Current = &webpage.Page{OriginalFolder: "original", ShowExercise: func(webpage.Exercise) {}}
	t.Cleanup(func() { webpage.Current = nil })
	sess, err := parse(t, "IMPORT data.csv\n# submission\n# task (1 point): x\nSOURCE check.kv").Open(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, "data.csv", "key,value\nb,2\n")
	writeFile(t, "check.kv", "SAY All is well.\n")
	for _, line := range []string{"SCORE => task=total score=0", "IMPORT data.csv; SCORE => task=total score=1"} {
		if err := typeAtPrompt(t, sess, line).Error; err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}
