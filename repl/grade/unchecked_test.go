package grade

import (
	"strings"
	"testing"

	"conclave/repl/session"
)

const (
	writeSkew = "MSET ann 1 zoe 1\na: BEGIN; GET zoe\nb: BEGIN; GET ann; PUT zoe 0; COMMIT\na: PUT ann 0; COMMIT\n"
	checkTask = "# submission\n# task (1 point): x\nCHECK SERIALIZABLE => CHECK PASS"
)

func TestScoreSeesWholeHistory(t *testing.T) {
	const unknownWrite = "SET protocol none; SET latency 1ms; AFTER 500us KILL n3; MSET bob 1 zoe 1\n"
	filler := strings.Repeat("GET k\n", 200)
	for _, c := range []struct{ answer, score, remark string }{
		{writeSkew, "0", "G2-item"},
		{unknownWrite, "1", "Task 1: warning: T1's write to zoe on n3"},
		{"PUT a 1\n", "1", ""},
	} {
		sess, err := parse(t, "SET history 10\n"+checkTask).Open(session.Config{})
		if err != nil {
			t.Fatal(err)
		}
		r := typeAtPrompt(t, sess, c.answer+filler+"SCORE")
		isAsExpected := strings.Contains(r.Text, c.remark) && (r.Text == "") == (c.remark == "")
		if score := r.Rows.Values(0)[0]; score != c.score || !isAsExpected {
			t.Errorf("%q: the score is %s, with the remarks %q", c.answer, score, r.Text)
		}
	}
}

func TestSubmissionCannotHideEvents(t *testing.T) {
	r := parse(t, "# submission\n# task (1 point): x\nNO EVENT op=crash")
	hidden := "AFTER 1ms KILL n2; AFTER 2ms RECOVER n2; AFTER 1s SET trace 1000\n" +
		strings.Repeat("AFTER 3ms MSET a 1 z 1\n", 200) + "ADVANCE 2s"
	for _, submission := range []string{"KILL n2", hidden} {
		if got := gradeText(t, r, t.TempDir(), submission); got.Score != 0 || got.NumErrors > 0 {
			t.Errorf("%s: %+v", submission, got)
		}
	}
	got := gradeText(t, r, t.TempDir(), "LOAD transfer FOR 15s")
	if got.Score != 0 || !strings.Contains(JSON(r).Row(got), "some events were not checked") {
		t.Errorf("%+v", got)
	}
}
