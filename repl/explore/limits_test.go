package explore

import (
	"slices"
	"strings"
	"testing"
)

const (
	writtenSkew = "MSET ann 1 zoe 1\na: BEGIN; GET zoe\nb: BEGIN; GET ann; PUT zoe 0; COMMIT\na: PUT ann 0; COMMIT\n"
	mainPair    = "BEGIN; PUT bob 1; PUT zoe 1"
	pairOnN1    = "a: BEGIN ON n1; PUT bob 1; PUT zoe 1; COMMIT"
)

func TestScriptCannotHideAViolation(t *testing.T) {
	for _, c := range []struct {
		script  string
		crashes int
		want    string // the name of the anomaly, or ""
	}{
		{"SET history off\nSET protocol none\n" + mainPair + "; COMMIT", 1, "atomicity"},
		{"SET history 1\n" + writtenSkew + "CHECK SERIALIZABLE", 0, "G2-item"},
		{writtenSkew + "CHECK SERIALIZABLE\nCHECK", 0, "G2-item"},
		{writtenSkew + "CHECK SERIALIZABLE => CHECK PASS\nCHECK SNAPSHOT\nCHECK", 0, "G2-item"},
		{writtenSkew + "CHECK\nCHECK SERIALIZABLE => CHECK ANOMALY G2-item", 0, "G2-item"},
		{writtenSkew + "CHECK SERIALIZABLE => CHECK ANOMALY G2-item\nCHECK", 0, ""},
		{writtenSkew + "CHECK SERIALIZABLE\nSAY x\nEXPECT ERROR ANOMALY\nCHECK", 0, ""},
	} {
		r := mustExplore(t, c.script, Options{Crashes: c.crashes})
		if name, _, _ := strings.Cut(r.Wrong, ":"); name != c.want {
			t.Errorf("%s\ngot the violation %q, want %q", c.script, r.Wrong, c.want)
		} else if failure := firstFailure(t, r.Script, nil); !strings.Contains(failure, c.want) {
			t.Errorf("the counterexample fails with %q, want %s:\n%s", failure, c.want, r.Script)
		}
	}
}

func TestVerdictStatesItsLimit(t *testing.T) {
	const update = "UPDATE nosuch SET n = 1"
	for _, c := range []struct {
		script string
		o      Options
		want   string // a part of the only warning, or "" for none
	}{
		{"a: " + update + ";", Options{}, "a's " + update + " in line 1 fails in every order, with NO_SUCH_TABLE: "},
		{"a: " + update + " => OK | ERROR UNAVAILABLE", Options{Crashes: 1}, "with NO_SUCH_TABLE"},
		{"a: " + update + ";\nb: PUT zoe 1; PUT kim 1", Options{States: 20}, "in every order tried"},
		{"SET dialect postgres\na: BEGIN; " + update + "; GET bob; COMMIT", Options{}, "NO_SUCH_TABLE"},
		{"SET isolation serializable; SET dialect postgres\na: GET bob", Options{}, "replaces your isolation"},
		{"a: RECOVER n1", Options{}, "with NODE_UP"},
		{"a: " + update + " => ERROR NO_SUCH_TABLE", Options{}, ""},
		{"a: CPUT bob 1 2\nb: PUT bob 1", Options{}, ""},
		{"PUT bob CONFLICT\na: GET bob", Options{}, ""},

		{"SET protocol none\n" + mainPair + "; COMMIT\na: GET bob", Options{Crashes: 1},
			"main's BEGIN to COMMIT in line 2 ran once, as set-up"},
		{"BEGIN\nROLLBACK\nBEGIN; COMMIT\na: GET bob", Options{}, "ROLLBACK in lines 1 to 2 and 1 more transaction ran"},
		{"MSET bob 1 zoe 1\na: GET bob", Options{}, ""},

		{"PUT a 5; INVARIANT m SUM = 5\nRESET\nx: INCR a 1", Options{}, "invariant m was not checked, because RESET in line 2"},
		{"INVARIANT m SUM = 0\nCLUSTER NODES 2\nx: PUT a 2", Options{}, "because CLUSTER in line 2 drops it"},
		{"INVARIANT m SUM = 0\nRESET\nx: GET a", Options{}, ""},
		{"INVARIANT m SUM = 0\nCLUSTER\nINVARIANT m SUM = 0\nx: GET a", Options{}, ""},
		{mainPair + "; COMMIT", Options{Crashes: 1}, ""},

		{"SET dialect postgres\nCREATE TABLE t (id INT PRIMARY KEY, p INT); INSERT INTO t VALUES (1, 1), (2, 9);\n" +
			"a: DELETE FROM t WHERE p + 0 * random() < 5;\nb: BEGIN; UPDATE t SET p = p + 1; COMMIT;\nCHECK SERIALIZABLE",
			Options{}, "changes the result of DELETE FROM t WHERE"},

		{"PUT \"St. Mary\" x\na: INCR \"St. Mary\"", Options{}, "with NOT_INTEGER: St. Mary is not"},

		{"KILL n2 AT decision.logged\n" + pairOnN1 + "\nb: GET zoe", Options{States: 12}, ""},
		{pairOnN1 + "\nb: KILL n1 AT decision.logged", Options{}, ""}, // it fires in some orders

		{"a: " + mainPair + "\nb: GET zoe", Options{}, "a's transaction has written, but the script never ends it"},
		{"a: " + mainPair + "; PREPARE TRANSACTION p", Options{}, "a's transaction is prepared, but"},
		{"a: " + mainPair + "; PREPARE TRANSACTION p\nb: COMMIT PREPARED p", Options{}, ""},
		{"SET mode pessimistic\na: " + mainPair + "\nb: " + mainPair + "; COMMIT", Options{}, "a's transaction"},
		{"a: BEGIN; GET zoe\nb: PUT zoe 1", Options{}, ""},
		{"a: " + mainPair + "; ROLLBACK", Options{}, ""},
	} {
		text := strings.Join(strings.Fields(mustExplore(t, c.script, c.o).Text()), " ")
		warnings := strings.Split(text, "warning: ")[1:]
		if c.want == "" && len(warnings) == 0 {
			continue
		}
		if c.want == "" || len(warnings) != 1 || !strings.Contains(warnings[0], c.want) {
			t.Errorf("%s\nwant the warning %q in: %s", c.script, c.want, text)
		}
	}
}

// A crash point is unreached only if it is still armed in each terminal state that has armed one.
func TestCrashPointThatFiresOnceIsReached(t *testing.T) {
	n1, n2 := armedPoint{node: "n1"}, armedPoint{node: "n2"}
	var all unfinished
	all.merge(unfinished{})
	all.merge(unfinished{hasArmed: true, armed: []armedPoint{n1, n2}})
	all.merge(unfinished{hasArmed: true, armed: []armedPoint{n2}})
	all.merge(unfinished{})
	if !slices.Equal(all.armed, []armedPoint{n2}) {
		t.Errorf("got %v, want only n2", all.armed)
	}
}
