package grade

import (
	"slices"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// newPrompt returns sessions whose SAVE writes to *saved.
func newPrompt(t *testing.T, saved *string) *session.Sessions {
	t.Helper()
	config := saving(saved)
	config.Tooling.Exercises = BuiltIn{}
	sess, err := session.New(config)
	if err != nil {
		t.Fatal(err)
	}
	sess.ExpectBack()
	return sess
}

// One prompt solves all exercises in turn, each on top of the previous one's state.
func TestExerciseStatementEqualsStart(t *testing.T) {
	t.Parallel()
	var got, want string
	sess := newPrompt(t, &got)
	typeAtPrompt(t, sess, "SET journal off; SET dialect postgres; CLUSTER NODES 5 SEED 9")
	for _, e := range Exercises() {
		typeAtPrompt(t, sess, "SET mode pessimistic; x: BEGIN; PUT bob 1; KILL n2; AUTO OFF")
		if r := typeAtPrompt(t, sess, "EXERCISE "+e.Name); !strings.Contains(r.Text, e.Title) {
			t.Fatalf("%s: %+v", e.Name, r)
		}
		answer := "PUT zz 1; BACK\n" + e.Solution + "SAVE mine.kv; SCORE => score=10 task=total"
		if err := typeAtPrompt(t, sess, answer).Error; err != nil {
			t.Errorf("%s: %v", e.Name, err)
		}
		started, _ := e.Rubric.Open(saving(&want))
		if typeAtPrompt(t, started, answer); got != want {
			t.Errorf("%s saves:\n%s\nwant:\n%s", e.Name, got, want)
		}
	}
}

func TestEnteringAndLeavingExercises(t *testing.T) {
	t.Parallel()
	sess := newPrompt(t, new(string))
	for _, c := range []struct{ line, wantError string }{
		{"EXERCISE", ""},
		{"SCORE", "EXERCISE lists them"},
		{"EXERCISE 2; MSET alice off bob off; SCORE => score=3 task=total", ""},
		{"SET history off", "EXERCISE OFF leaves"},
		{"EXERCISE transfer; SCORE => score=0 task=total", ""},
		{"BACK; SCORE => score=3 task=total", ""}, // the earlier exercise is back
		{"SHOW history => value=on", ""},
		{"BACK 3", "cannot undo the set-up"},
		{"EXERCISE OFF; SCORE", "needs an exercise"},
		{"RESET; PUT a 1; BACK 3; SCORE => score=3 task=total", ""},
		{"EXERCISE write-skwe", "Did you mean write-skew?"},
	} {
		got := ""
		if err := typeAtPrompt(t, sess, c.line).Error; err != nil {
			got = err.Message
		}
		if (got == "") != (c.wantError == "") || !strings.Contains(got, c.wantError) {
			t.Errorf("%s: got %q, want %q", c.line, got, c.wantError)
		}
	}
}

func TestSubmissionCannotStartExercise(t *testing.T) {
	e, _ := FindExercise("write-skew")
	got := gradeText(t, e.Rubric, t.TempDir(), "EXERCISE transfer\n"+e.Solution)
	if got.Score != 10 || got.NumErrors != 1 {
		t.Errorf("%+v", got)
	}
}

// The web page stores the work after each line. Restoring it must give the same work again.
func TestStoredWorkIsRestored(t *testing.T) {
	for _, e := range Exercises() {
		sess, _ := e.Rubric.Open(session.Config{})
		if files, _ := sess.Tooling().SavedWork("w"); files != nil {
			t.Errorf("%s has work before the first statement: %v", e.Name, files)
		}
		var stored string
		solution, _ := lang.ParseFile("-", []byte(e.Solution))
		for _, st := range solution {
			sess.Execute(st, session.Place{File: "-"})
			files, _ := sess.Tooling().SavedWork("w")
			stored = files["w"]
			page := webpage.Page{StoredWork: stored}
			sess, _ = e.Rubric.Open(session.Config{})
			for _, st := range page.TakeStoredWork() {
				sess.Execute(st, session.Place{File: "-"})
			}
			if again, _ := sess.Tooling().SavedWork("w"); again["w"] != stored {
				t.Fatalf("%s: stored:\n%s\nrestored:\n%s", e.Name, stored, again["w"])
			}
		}
		if err := typeAtPrompt(t, sess, "SCORE => score=10 task=total").Error; err != nil {
			t.Errorf("%s: %v\n%s", e.Name, err, stored)
		}
	}
}

// The web page links to every lesson that an exercise names, and says which are further reading.
func TestPageLinksFurtherReading(t *testing.T) {
	var shown webpage.Exercise
	webpage.Current = &webpage.Page{ShowExercise: func(e webpage.Exercise) { shown = e }}
	t.Cleanup(func() { webpage.Current = nil })

	e, _ := FindExercise("saga")
	e.Rubric.showOnPage(nil)
	if !slices.Equal(shown.Lessons, []string{"saga", "dinners"}) {
		t.Errorf("the links are %q", shown.Lessons)
	}
	if !slices.Contains(shown.Text, "Further reading: dinners.") {
		t.Errorf("the text is %q", shown.Text)
	}
}
