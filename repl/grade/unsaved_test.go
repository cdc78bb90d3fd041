package grade

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl/lang"
)

func TestSavedImportIsAnImport(t *testing.T) {
	dir := t.TempDir()
	file := lang.Quote(writeFile(t, filepath.Join(dir, "rows.csv"), "key,value\nk,7\n"))
	for _, statement := range []string{"a: IMPORT " + file, "a: IMPORT " + file + " INTO t"} {
		text := "IMPORT " + file + " PREFIX old/\n# submission\n# task (1 point): imported\nEVENT op=statement statement=IMPORT session=a\n" +
			"EVENT op=statement value=" + lang.Quote(strings.TrimPrefix(statement, "a: "))
		r, err := ParseRubric(filepath.Join(dir, "r.kv"), []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		var saved string
		sess, err := r.Open(saving(&saved))
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range []string{"SCORE => score=0 task=total", statement, "SCORE => score=1 task=total", "SAVE a.kv"} {
			if err := typeAtPrompt(t, sess, line).Error; err != nil {
				t.Errorf("%s: %v", line, err)
			}
		}
		if got := gradeText(t, r, t.TempDir(), saved); got.Score != 1 || got.NumErrors > 0 {
			t.Errorf("%+v for\n%s", got, saved)
		}
	}
}

func TestCheckSavable(t *testing.T) {
	for line, want := range map[string]string{
		"EVENT op=statement statement=SOURCE":                        "r.kv:3: a submission from the site never has the statement SOURCE",
		"EVENT statement=BACK":                                       "statement BACK",
		"EVENT op=statement statement=IMPORT":                        "<nil>",
		"EVENT statement=SOURCE | statement=IMPORT":                  "<nil>",
		`EVENT op=statement value="SOURCE a.kv"`:                     "statement SOURCE",
		`EVENT op=statement value=BACK*`:                             "statement BACK",
		`EVENT op=write value="SOURCE a.kv"`:                         "<nil>",
		`EVENT op=statement value="IMPORT a.csv"`:                    "<nil>",
		`EVENT op=statement value="IMPORT *"`:                        "<nil>",
		`EVENT op=statement value="IMPORT a.csv INTO t"`:             "<nil>",
		`EVENT op=statement value="IMPORT \"a b.csv\""`:              "<nil>",
		`EVENT op=statement value="IMPORT a.csv PREFIX p"`:           "an option of IMPORT",
		`EVENT statement=IMPORT value="IMPORT a.csv INTO t HEADER*"`: "an option of IMPORT",
		"NO EVENT statement=SOURCE":                                  "<nil>",
	} {
		r, err := ParseRubric("r.kv", []byte("# submission\n# task (1 point): a\n"+line+"\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(r.CheckSavable()); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}
