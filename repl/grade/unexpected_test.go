package grade

import (
	"fmt"
	"strings"
	"testing"
)

func TestUnexpectedErrorFailsItsTask(t *testing.T) {
	const (
		invariant = "INVARIANT zero SUM KEYS ann = 0; "
		blocked   = invariant + "c: BEGIN; c: LOCK ann; d: PUT ann -1 => WAITING; c: ROLLBACK"
		resolved  = "KILL n1 AT votes.in; BEGIN ON n1; MSET kim 1 zoe 1; COMMIT; " +
			"RESOLVE T4 COMMIT ON n2; RESOLVE T4 COMMIT ON n3; RECOVER n1; ADVANCE 10s"
	)
	for _, c := range []struct{ statements, code string }{
		{"CHECK SERIALIZABLE", "ANOMALY"},
		{"CHECK SERIALIZABLE; other: GET ann => 0", "ANOMALY"},
		{"CHECK SERIALIZABLE\nEVENT op=commit", "ANOMALY"},
		{"AFTER 1s CHECK SERIALIZABLE; ADVANCE 2s", "ANOMALY"},
		{invariant + "PUT ann -1", "INVARIANT"},
		{blocked, "INVARIANT"},
		{resolved + "; CHECK", "NOT_CHECKED"},
		{"UPDATE acounts SET n = 1;", "NO_SUCH_TABLE"},
		{"UPDATE acounts SET n = 1; GET ann => 7", "NO_SUCH_TABLE"},
		{"SELECT nothing(1);", "SYNTAX"},
		{"AFTER 1s KILL n9; ADVANCE 2s", "NO_SUCH_NODE"},
		{"SOURCE missing.kv", "IO"},

		{"RECOVER n1; COMMIT; CPUT ann 5 6", ""},
		{"CHECK", ""},
		{"CHECK SERIALIZABLE => ERROR", ""},
		{"CHECK SERIALIZABLE => CHECK ANOMALY G2-item", ""},
		{"CHECK SERIALIZABLE => txn=$t anomaly=G2-item", ""},
		{"CHECK SERIALIZABLE; other: GET ann; SAY x\nEXPECT ERROR ANOMALY", ""},
		{"AFTER 1s CHECK SERIALIZABLE; ADVANCE 2s => ERROR ANOMALY", ""},
		{blocked + "; d: EXPECT ERROR INVARIANT", ""},
		{"DROP TABLE t => OK | ERROR NO_SUCH_TABLE", ""},
	} {
		rubric := "# submission\n# task (1 point): x\n" + c.statements + "\nNODES => OK\n# task (2 points): y\nNODES => OK"
		got := gradeText(t, parse(t, rubric), t.TempDir(), writeSkew)
		wantScore, wantNote := 3.0, ""
		if c.code != "" {
			wantScore, wantNote = 2, fmt.Sprintf("unexpected %s in line 3 of the rubric", c.code)
		}
		if got.Score != wantScore || got.note() != wantNote || !strings.HasPrefix(got.Tasks[0].Output, wantNote) {
			t.Errorf("%s: %v points, with the note %q: %+v", c.statements, got.Score, got.note(), got.Tasks[0])
		}
	}
}

func TestUnexpectedErrorAtTheEdgesOfTasks(t *testing.T) {
	const task = "\n# task (1 point): x\n"
	for _, c := range []struct{ rubric, feedback string }{
		{task + "NODES => OK; CHECK SERIALIZABLE", "0/1, unexpected ANOMALY in line 3"},
		{task + "NODES => OK; CHECK SERIALIZABLE" + task + "EXPECT ERROR ANOMALY", "2/2"},
		{task + "# hint: Lock.\nCHECK SERIALIZABLE; NODES => OK", "in line 4 of the rubric: Lock."},
		{"\nAFTER 1s CHECK SERIALIZABLE; ADVANCE 2s" + task + "NODES => OK", "1/1, 1 warning | task 1: warning: unexpected ANOMALY in line 2"},
	} {
		r := parse(t, "# submission"+c.rubric)
		if got := Feedback(r, gradeText(t, r, t.TempDir(), writeSkew)); !strings.Contains(got, c.feedback) {
			t.Errorf("%s\ngot %q, want %q", c.rubric, got, c.feedback)
		}
	}
}
