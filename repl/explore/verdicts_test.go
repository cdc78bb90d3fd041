package explore

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

const writeSkew = `MSET ann 1 zoe 1
a: BEGIN; GET ann; GET zoe; PUT ann 0; COMMIT
b: BEGIN; GET ann; GET zoe; PUT zoe 0; COMMIT
CHECK SERIALIZABLE
`

func TestViolationsAreFoundHoweverTheScriptIsWritten(t *testing.T) {
	for name, test := range map[string]struct {
		script  string
		options Options
		want    string
	}{
		"the nodes of MSET crash": {
			"SET without forced-prepare\nMSET ann 1 zoe 2", Options{Crashes: 1}, "forced-prepare",
		},
		"a read overtakes the decision that crashes its node": {
			"KILL n3 AT decision.received\na: BEGIN; PUT ann 1; PUT zoe 1; COMMIT\na: GET yan => ERROR UNAVAILABLE",
			Options{Expect: true}, "expected ERROR UNAVAILABLE",
		},
		"BACK undoes a setting": {"SET isolation serializable\nBACK\n" + writeSkew, Options{}, "G2-item"},
		"a chained transaction is no setup": {
			"CLUSTER NODES 2\nBEGIN READ COMMITTED; COMMIT AND CHAIN\nGET ann; GET zoe\nb: MSET ann 1 zoe 1\nCOMMIT\n" +
				"CHECK SERIALIZABLE", Options{}, "G-single",
		},
		"the node that replaces a crashed coordinator crashes": {
			"KILL n1\na: BEGIN; PUT zoe 1 => OK; COMMIT",
			Options{Crashes: 1, Expect: true}, "expected",
		},
	} {
		r := mustExplore(t, test.script, test.options)
		if !strings.Contains(r.Wrong, test.want) {
			t.Errorf("%s: no violation with %q:\n%s", name, test.want, r.Text())
		}
	}
}

func TestAnErrorFailsTheBlockOfTheStatementThatWaited(t *testing.T) {
	for _, script := range []string{
		"SET dialect postgres\nMSET ann x zoe 1\na: BEGIN; INCR ann 1; INCR zoe 1; COMMIT => ERROR TXN_ABORTED\nb: GET zoe => 1",
		"SET dialect postgres\nCLUSTER NODES 1\nCREATE TABLE t (k INT PRIMARY KEY);\nINSERT INTO t VALUES (1);\n" +
			"a: BEGIN; SAVEPOINT s; INSERT INTO t VALUES (1);\na: COMMIT => ERROR TXN_ABORTED",
	} {
		if r := mustExplore(t, script, Options{Expect: true}); r.Wrong != "" || !r.Whole {
			t.Errorf("%s\n%s", script, r.Text())
		}
	}
}

func TestHalfATransferIsBlamedOnItsFailedWrite(t *testing.T) {
	const script = "CLUSTER SITES A=100 | B=100\nINVARIANT total SUM KEYS A B = 200\nT1: BEGIN; INCR A -50; INCR B 50; COMMIT"
	text := strings.Join(strings.Fields(mustExplore(t, script, Options{Crashes: 1}).Text()), " ")
	for _, want := range []string{"T1 committed without INCR ", "should roll back", "SET dialect postgres"} {
		if !strings.Contains(text, want) {
			t.Errorf("the report lacks %q:\n%s", want, text)
		}
	}
	if r := mustExplore(t, "SET dialect postgres\n"+script, Options{Crashes: 1}); r.Wrong != "" {
		t.Errorf("the advice does not help:\n%s", r.Text())
	}
}

// Each sequence of four statements, and then a read, must leave the data and the sessions' settings that the
// sessions leave when they run its BACKs.
func TestBackLeavesWhatTheSessionsLeave(t *testing.T) {
	choices := []string{"INCR n", "BEGIN", "COMMIT", "USE b", "NODES", "PLAY w1(n,7) c1", "BACK", "BACK 2", "BACK COMMIT"}
	lastResults := func(stmts []lang.Statement) (answers []string) {
		s, _ := session.New(session.Config{Policy: session.KeepGoing, Trace: -1})
		for _, st := range stmts {
			s.Execute(st, session.Place{File: "test.kv"})
		}
		probes, _ := lang.ParseLine("GET n; COMMIT", 0)
		for _, st := range probes {
			r := s.Execute(st, session.Place{File: "test.kv"})[0]
			answers = append(answers, r.Session+r.Txn+summarize(&r))
		}
		return answers
	}
	n := len(choices)
	for code := 0; code < n*n*n*n; code += 7 {
		script := strings.Join([]string{choices[code%n], choices[code/n%n], choices[code/n/n%n], choices[code/n/n/n]}, "\n")
		stmts, errs := lang.ParseFile("test.kv", []byte(script))
		left, err := new(Program).applyBacks(stmts)
		if errs != nil || err != nil {
			t.Fatal(script, errs, err)
		}
		left = slices.DeleteFunc(left, func(st lang.Statement) bool { return lang.ReplaysRun(st.Node) })
		if got, want := lastResults(left), lastResults(stmts); !reflect.DeepEqual(got, want) {
			t.Errorf("%s\nleaves %v, and not %v", script, got, want)
		}
	}
}

func TestBackIsRefusedIfTheTextDoesNotSayWhatIsLeft(t *testing.T) {
	for _, script := range []string{
		"SET journal off\nPUT a 1\nBACK\nPUT a 2",
		"CLUSTER SITES P: a=1 | Q: b=1\nBACK\nPUT a 2",
	} {
		if _, errs := Read("test.kv", []byte(script)); len(errs) != 1 || !strings.Contains(errs[0].Error(), "BACK") {
			t.Errorf("%s\ngives %v", script, errs)
		}
	}
}
