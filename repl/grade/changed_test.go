package grade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/grade/class"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// The folder testdata/saved has a rubric, and the answers that two releases have saved. Never edit those.
func TestAnswersOfEarlierReleases(t *testing.T) {
	const changedCities = "the answer has imported other rows than the rubric's cities.csv has today"
	for _, c := range []struct {
		answer, rules, changedFile string
		wantNotes                  []string
	}{
		{"5ef5e81bf.kv", "", "", []string{noteOnFormat(6)}},
		{"5ef5e81bf.kv", lang.RulesComment(6), "", nil},
		{"5ef5e81bf.kv", "", "d.csv", []string{noteOnUnknownSetup, strings.Replace(changedCities, "cities", "d", 1)}},
		{"6352d5ed8.kv", "", "", nil},
		{"6352d5ed8.kv", "", "d.csv", []string{noteOnOtherSetup}},
		{"6352d5ed8.kv", "", "cities.csv", []string{noteOnOtherSetup, changedCities}},
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("testdata/saved")); err != nil {
			t.Fatal(err)
		}
		read := func(name string) string {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			return string(text)
		}
		if c.changedFile != "" {
			writeFile(t, filepath.Join(dir, c.changedFile), strings.NewReplacer("Lima", "Oslo", "7", "8").Replace(read(c.changedFile)))
		}
		r, err := ParseRubric(filepath.Join(dir, "rubric.kv"), []byte(c.rules+"\n"+read("rubric.kv")))
		if err != nil {
			t.Fatal(err)
		}
		got := gradeText(t, r, t.TempDir(), read(c.answer))
		isRecognised := len(c.wantNotes) == 0 || c.wantNotes[0] != noteOnUnknownSetup
		wantNote := strings.Join(c.wantNotes, ", ")
		if got.Score != 1 || strings.Join(got.Notes, ", ") != wantNote || (isRecognised && got.note() != wantNote) {
			t.Errorf("%+v: %+v", c, got)
		}
		if strings.Contains(strings.Join(r.Assignment(), "\n"), "Rules of") {
			t.Errorf("the assignment is %q", r.Assignment())
		}
	}
}

func TestSourcedSetupIsRecognisedUnderItsFormat(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/saved")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	writeFile(t, "setup.kv", "IMPORT d.csv INTO p\nIMPORT cities.csv INTO known")
	answer, _ := os.ReadFile("5ef5e81bf.kv")
	r := parse(t, "SOURCE setup.kv\n"+taskHeader+"SELECT count(*) FROM p => 4")
	if got := gradeText(t, r, t.TempDir(), string(answer)); got.Score != 1 || got.note() != noteOnFormat(6) {
		t.Errorf("%+v", got)
	}
}

func TestOptionsOfImportAreNoChangeOfItsFile(t *testing.T) {
	t.Chdir(t.TempDir())
	const dates, keys = "id;day;price\n1;01/02/2024;1,5\n", "a,1\nb,2\n"
	r := parse(t, "CREATE TABLE old (id INT PRIMARY KEY, day DATE, price NUMERIC);\n"+
		"CREATE TABLE kv (k TEXT PRIMARY KEY, v INT);\n"+taskHeader+"GET z => NIL")
	r.allowed = sharedFiles{"dates.csv", "keys.csv"}
	for _, answer := range []string{
		"IMPORT keys.csv", "IMPORT keys.csv PREFIX p/", "IMPORT keys.csv HEADER ON", "IMPORT keys.csv INTO kv HEADER OFF",
		"IMPORT dates.csv INTO t", "IMPORT dates.csv INTO old DATES DMY DECIMAL COMMA", "x: BEGIN; IMPORT dates.csv INTO t DATES MDY",
	} {
		writeFile(t, "dates.csv", dates)
		writeFile(t, "keys.csv", keys)
		saved := download(t, r, answer)
		if got := gradeText(t, r, t.TempDir(), saved); got.note() != "" {
			t.Errorf("%s: %+v", answer, got)
		}
		writeFile(t, "dates.csv", dates+"2;03/02/2024;2,5\n")
		writeFile(t, "keys.csv", keys+"c,3\n")
		if got := gradeText(t, r, t.TempDir(), saved); !strings.Contains(got.note(), "has imported other rows") {
			t.Errorf("%s, after a change: %+v", answer, got)
		}
		own := t.TempDir()
		writeFile(t, filepath.Join(own, "dates.csv"), dates)
		writeFile(t, filepath.Join(own, "keys.csv"), keys)
		if got := gradeText(t, r, own, saved, "dates.csv", "keys.csv"); got.note() != "" {
			t.Errorf("%s, of the student's own file: %+v", answer, got)
		}
	}
}

func TestPageShowsNotes(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "k.csv", "a,1\n")
	writeFile(t, "mine.kv", download(t, parse(t, "PUT bob 10"+bobGainsFive), "IMPORT k.csv; INCR bob 5"))
	for _, folder := range []string{".", "original"} {
		writeFile(t, folder+"/k.csv", "a,2\n")
	}
	var shown webpage.Exercise
	webpage.Current = &webpage.Page{OriginalFolder: "original", LinkFiles: map[string]bool{"/k.csv": true}, LinkFormat: 8,
		ShowExercise: func(e webpage.Exercise) { shown = e }}
	t.Cleanup(func() { webpage.Current = nil })
	sess, err := parse(t, "PUT bob 20"+bobGainsFive).Open(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	if notes := strings.Join(typeAtPrompt(t, sess, "SOURCE mine.kv").Notes, "\n"); !strings.Contains(notes, noteOnOtherSetup) {
		t.Errorf("the notes of SOURCE: %s", notes)
	}
	score := typeAtPrompt(t, sess, "SCORE").Text
	for _, want := range []string{noteOnOtherSetup, "than the rubric's k.csv"} {
		if !strings.Contains(score, want) || !strings.Contains(strings.Join(shown.Text, "\n"), want) {
			t.Errorf("SCORE says %q, and the page %q, want %s", score, shown.Text, want)
		}
	}
}

func TestTaskThatHasNotRunFails(t *testing.T) {
	t.Chdir(t.TempDir())
	const sourcing = taskHeader + "SOURCE check.kv\n# task (2 points): y\nGET a => 1\n"
	writeFile(t, "check.kv", "GET b => NIL")
	task, setup := parse(t, sourcing), parse(t, "SOURCE check.kv\n"+taskHeader+"GET a => 1")
	writeFile(t, "check.kv", "GET b => NIL\nSOURCE quit.kv\nGET a => 1")
	writeFile(t, "quit.kv", "SAY Done.\nQUIT")
	for _, r := range []*Rubric{task, setup} {
		if _, err := ParseRubric("r.kv", r.Source); err == nil || !strings.Contains(err.Error(), "QUIT, also not through SOURCE (quit.kv:2)") {
			t.Errorf("got %v", err)
		}
	}
	// The files have changed since the rubrics were checked.
	if got := gradeText(t, task, t.TempDir(), "PUT a 2"); got.Score != 0 || got.Tasks[1].Output != taskNotRun {
		t.Errorf("%+v", got)
	}
	if got := gradeText(t, setup, t.TempDir(), "PUT a 1"); !got.Ungraded {
		t.Errorf("%+v", got)
	}
}

func TestOnlyStudentReadsOwnFolder(t *testing.T) {
	for _, c := range []struct {
		files     []string
		file      string
		isAllowed bool
	}{
		{[]string{"class/jdoe/a.kv", "class/jdoe/d.csv"}, "d.csv", true},
		{[]string{"class/jdoe/a.kv", "class/jdoe/data/d.csv", "class/jdoe/report.pdf"}, "data/d.csv", true},
		{[]string{"class/jdoe/src/a.kv", "class/jdoe/d.csv"}, "../d.csv", true},
		{[]string{"class/jdoe/a.kv", "class/grades.csv"}, "../grades.csv", false},
		{[]string{"class/hw/a.kv", "class/hw/b.kv", "class/hw/grades.csv"}, "grades.csv", false},
		{[]string{"class/hw/a.kv", "class/hw/b.txt"}, "b.txt", false},
	} {
		t.Chdir(t.TempDir())
		for _, file := range c.files {
			writeFile(t, file, "a,1")
		}
		writeFile(t, c.files[0], "IMPORT "+c.file)
		r, options := parse(t, taskHeader+"GET a => 1"), class.Options{Reader: findOptions(t).Reader}
		found, _, err := Find([]string{"class"}, r, options)
		if err != nil {
			t.Fatal(err)
		}
		s := found[0]
		got := r.gradeFile(session.Config{}, readPolicy{files: options.Reader, script: s.Scripts[0], own: s.Files})
		if (got.Score == 1) != c.isAllowed || filepath.ToSlash(s.Path) != c.files[0] {
			t.Errorf("%v: %+v of %+v", c.files, got, s)
		}
	}
}
