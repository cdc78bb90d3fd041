package grade

import (
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl/course/exercise"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// download returns what SAVE writes after an answer has been typed in the exercise.
func download(t *testing.T, r *Rubric, answer string) (saved string) {
	t.Helper()
	sess, err := r.Open(saving(&saved))
	if err != nil {
		t.Fatal(err)
	}
	typeAtPrompt(t, sess, answer+"\nSAVE mine.kv")
	return saved
}

// checkScore fails unless a script earns the given score as a submission, and when it is sourced in the exercise.
func checkScore(t *testing.T, r *Rubric, script string, want float64) {
	t.Helper()
	dir := t.TempDir()
	file := writeFile(t, filepath.Join(dir, "saved.kv"), script)
	if got := gradeText(t, r, dir, script); got.Score != want {
		t.Errorf("got %+v, want %v for\n%s", got, want, script)
	}
	sess, err := r.Open(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	typeAtPrompt(t, sess, "SOURCE "+lang.Quote(file))
	if err := typeAtPrompt(t, sess, "SCORE => task=total score="+formatPoints(want)).Error; err != nil {
		t.Errorf("after SOURCE: %v\n%s", err, script)
	}
}

const bobGainsFive = "\n# submission\n# task (1 point): bob has 5 more\nGET bob => 25\n"

func TestDownloadIsGradedOnTodaysSetup(t *testing.T) {
	today := parse(t, "PUT bob 20"+bobGainsFive)
	for _, earlier := range []string{
		"PUT bob 10", "PUT bob 20", "", "SET mode pessimistic; PUT bob 10; a: BEGIN; PUT bob 1; ROLLBACK",
		"CLUSTER SITES Paris: bob=10 | Delhi: joe=1", "PUT bob 10; KILL n3",
	} {
		r := parse(t, earlier+bobGainsFive)
		checkScore(t, today, download(t, r, "INCR bob 2; INCR bob 3"), 1)
		checkScore(t, today, download(t, r, "INCR bob 15"), 0)
	}
	if got := gradeText(t, today, t.TempDir(), download(t, parse(t, "PUT bob 25"+bobGainsFive), "")); !got.IsEmpty {
		t.Errorf("a download without an answer: %+v", got)
	}
}

// Students have files with this text.
func TestStoredMarkIsRecognised(t *testing.T) {
	const stored = "# A saved conclave run: each statement with its result. Format 6.\n" +
		"CLUSTER NODES 3 SEED 1 => OK\nPUT bob 10 => OK\n# The set-up of the exercise ends here.\nINCR bob 5 => 15\n"
	r := parse(t, "PUT bob 20"+bobGainsFive)
	checkScore(t, r, stored, 1)
	checkScore(t, r, strings.ReplaceAll(stored, "\n", "\r\n"), 1)
}

func TestNothingAboveTheMarkRuns(t *testing.T) {
	const mark = exercise.SetupMark + "\n"
	r := parse(t, "PUT bob 20"+bobGainsFive)
	checkScore(t, r, "PUT bob 25\n"+mark, 0)
	checkScore(t, r, mark+"PUT bob 25\n"+mark, 0)
	checkScore(t, r, "no statement\nPUT bob 0\n"+mark+"INCR bob 5", 1)
}

func TestSubmissionSourcesDownload(t *testing.T) {
	r, dir := parse(t, "INCR bob 20"+bobGainsFive), t.TempDir()
	writeFile(t, filepath.Join(dir, "saved.sql"), download(t, r, "INCR bob 5"))
	if got := gradeText(t, r, dir, "SOURCE saved.sql", "saved.sql"); got.Score != 1 || got.NumErrors > 0 {
		t.Errorf("%+v", got)
	}
}

func TestDownloadWithoutMarkIsGradedAsBefore(t *testing.T) {
	r := parse(t, "INCR bob 20"+bobGainsFive)
	saved := strings.Replace(download(t, r, "INCR bob 5"), exercise.SetupMark, "", 1)
	if got := gradeText(t, r, t.TempDir(), saved); got.Score != 1 || got.NumErrors > 0 {
		t.Errorf("%+v", got)
	}
}

func TestDownloadWithCopyOfSetup(t *testing.T) {
	r := parse(t, "INCR bob 20"+bobGainsFive)
	if got := gradeText(t, r, t.TempDir(), download(t, r, "INCR bob 20; INCR bob 5")); got.Score != 1 {
		t.Errorf("%+v", got)
	}
}
