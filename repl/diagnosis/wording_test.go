package diagnosis_test

import (
	"strings"
	"testing"
)

func TestAnswerHasTheWords(t *testing.T) {
	const (
		writes   = "BEGIN; PUT kim 1; PUT zoe 2; "
		prepared = writes + "PREPARE p; b: PUT zoe 3; op: KILL n1; ADVANCE 60s; "
	)
	for _, c := range []struct{ script, want string }{
		{"SET without wait-before-abort; KILL n1 AT decision.logged; " + writes + "COMMIT; WHY", "voted yes aborts alone"},
		{"SET without wait-before-commit; KILL n1 AT votes.in; " + writes + "COMMIT; WHY", "voted yes commits alone"},
		{prepared + "WHY b", "run RECOVER n1 first. COMMIT PREPARED p"},
		{prepared + "RECOVER n1; WHY b", "T1 was prepared as p"},
		{writes + "KILL n1 AT votes.in; COMMIT; b: BEGIN ON n2; PUT zoe 3; COMMIT; op: KILL n2; WHY b", "T1 is in doubt on"},
		{"CLUSTER REPLICAS 3; " + writes + "DELAY n3 n1 5s; COMMIT; WHY", "reach a quorum of r3"},
		{"SET sync 100ms; " + writes + "DELAY n1 n3 10ms; COMMIT; WHY", "By 320ms n2 and n3 logged COMMITTED"},
		{"SET protocol three-phase; " + writes + "BREAK votes.in; COMMIT; op: DROP n1 n2; KILL n1 AT precommit.sent; " +
			"BREAK CLEAR; RUN; ADVANCE 3s; WHY T1", "and the PRECOMMIT to n2 was lost"},
		{"SET without all-votes; " + writes + "DISK n2 FAIL; COMMIT; WHY", "its writes on n2 are lost"},
		{writes + "PREPARE p; KILL n1; WHY p", "COMMIT PREPARED p"},
		{writes + "PREPARE p; KILL n1 n2 n3; WHY p", "COMMIT PREPARED p"},
		{"SET protocol three-phase; " + writes + "BREAK precommit.sent; COMMIT; op: PARTITION n1 n2 | n3; BREAK CLEAR; RUN; " +
			"ADVANCE 3s; HEAL; WHY T1", "The PRECOMMIT to n3 was lost in the partition."},
		{writes + "KILL n1 AT abort.send; DROP n1 n2; COMMIT; WHY", "n1 crashed before it had sent ABORT"},
		{writes + "KILL n1 AT abort.send; DROP n1 n2; COMMIT; WHY", "At 1s n1 stopped waiting for n2"},
	} {
		if got := newRun(t, 0).exec(c.script).Text; !strings.Contains(got, c.want) {
			t.Errorf("%s\nlacks %q:\n%s", c.script, c.want, got)
		}
	}
}
