package explore

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// prompt is a session with EXPLORE, whose files are in memory.
type prompt struct {
	t        *testing.T
	sessions *session.Sessions
}

func newPrompt(t *testing.T, config session.Config) prompt {
	files := map[string][]byte{}
	config.Explore = Statement
	config.WriteFile = func(name string, data []byte) error {
		files[name] = data
		return nil
	}
	config.ReadFile = func(name string) ([]byte, error) {
		if data, exists := files[name]; exists {
			return data, nil
		}
		return nil, os.ErrNotExist
	}
	s, err := session.New(config)
	if err != nil {
		t.Fatal(err)
	}
	return prompt{t, s}
}

// enter runs lines, and returns the result of the last statement.
func (p prompt) enter(lines string) (last session.Result) {
	p.t.Helper()
	stmts, errs := lang.ParseFileFor("-", []byte(lines), p.sessions.Tooling().Names())
	if len(errs) > 0 {
		p.t.Fatal(errs[0])
	}
	for _, st := range stmts {
		last = p.sessions.Execute(st, session.Place{File: "-"})[0]
	}
	return last
}

// ignoredExpectations matches what only the report of a file says.
var ignoredExpectations = regexp.MustCompile(`Ignored: \d+ expectations? .* EXPECT\. `)

func TestExploreWithoutAFileEqualsSaveAndExplore(t *testing.T) {
	for _, typed := range []string{
		"BEGIN; PUT ann 1; PUT zoe 2; COMMIT",
		"PUT old 1\n" + twoSites + "SET protocol basic\n" + plainTransfer,
		"SET protocol none; PUT old 1; RESET\nMSET ann 1 zoe 2",
		"PUT x 0\na: BEGIN; INCR x\nb: INCR x\na: COMMIT",
	} {
		p := newPrompt(t, session.Config{})
		p.enter(typed)
		numEvents := p.sessions.Cluster().EventCount()
		got := p.enter("EXPLORE CRASHES 1")
		if p.sessions.Cluster().EventCount() != numEvents || len(got.Warnings) > 0 {
			t.Errorf("%s\nThe cluster has changed, or there are warnings: %v", typed, got.Warnings)
		}
		want := p.enter("SAVE run.kv; EXPLORE run.kv CRASHES 1")
		isSame := ignoredExpectations.ReplaceAllString(oneLine(want.Text), "") ==
			strings.Replace(oneLine(got.Text), "Your run:", "run.kv:", 1)
		if !isSame || !strings.Contains(got.Text, "up to 1 crash") || strings.Contains(got.Text, "old") {
			t.Errorf("%s\nwithout a file:\n%s%v\nwith one:\n%s", typed, got.Text, got.Error, want.Text)
		}
	}
}

func TestExploreWithoutAFileHasTheCurrentCluster(t *testing.T) {
	p := newPrompt(t, session.Config{Replicas: 3})
	const ofRaft = "Raft messages"
	if r := p.enter("PUT k 1; EXPLORE"); !strings.Contains(r.Text, ofRaft) {
		t.Error(r.Text, r.Error)
	}
	if r := p.enter("CLUSTER REPLICAS 1; PUT k 1; EXPLORE"); r.Error != nil || strings.Contains(r.Text, ofRaft) {
		t.Error(r.Text, r.Error)
	}
}

// The report must not seem to confirm an expectation, or to include a fault, that the search has left out.
func TestExploreWithoutAFileSaysWhatItLeavesOut(t *testing.T) {
	for typed, want := range map[string]string{
		"PUT a 1; GET a => 2; EXPLORE EXPECT":                            "the results that your statements have had",
		"AUTO OFF; MSET ann 1 zoe 2; DROP m2; AUTO ON; GET ann; EXPLORE": "that DROP loses no message here",
	} {
		if r := newPrompt(t, session.Config{Policy: session.KeepGoing}).enter(typed); !strings.Contains(oneLine(r.Text), want) {
			t.Errorf("%s: %s%v", typed, r.Text, r.Error)
		}
	}
}

func TestFileNamedLikeAnOptionNeedsQuotes(t *testing.T) {
	for line, want := range map[string]lang.Explore{
		`EXPLORE together`:         {Together: true},
		`EXPLORE "together"`:       {File: "together"},
		`EXPLORE expect.kv EXPECT`: {File: "expect.kv", Expect: true},
		`EXPLORE "crashes" EXPECT`: {File: "crashes", Expect: true},
	} {
		for _, text := range []string{line, lang.Canonical(want)} {
			stmts, _ := lang.ParseLine(text, 1)
			if len(stmts) != 1 || stmts[0].Node != lang.Stmt(want) {
				t.Errorf("%s is parsed as %+v", text, stmts)
			}
		}
	}
}

func TestExploreWithoutAFileAcceptsAnOrdinarySession(t *testing.T) {
	const (
		accounts = "MSET ann 100 zoe 100\nINVARIANT total SUM KEYS ann zoe = 200\n"
		transfer = "BEGIN; INCR ann -5; INCR zoe 5; COMMIT\n"
	)
	for _, test := range []struct{ typed, want, unwanted string }{
		{accounts + transfer, "added faults: MSET ann 100 zoe 100; INVARIANT total SUM KEYS ann zoe = 200. ", "line"},
		{accounts, "no transaction follows. Type a transaction now", "line"},
		{"BEGIN; PUT a 1; SET isolation serializable; COMMIT; GET a", "faults: BEGIN; PUT a 1; SET isolation serializable; COMMIT. ", "line"},
		{"b: PUT a 1\nSET isolation serializable\nGET a", "SET isolation serializable, in your run: SET must come before", "line"},
		{transfer + "SET without forced-prepare", "it leaves out SET without forced-prepare", "set-up"},
		{"COMMIT; ROLLBACK; LOCK a; KILL n9; SELECT * FROM t;\nb: PUT a 1", "it leaves out COMMIT and 4 more statements", "main"},
		{"PUT a 0\nb: CPUT a 0 1\nc: CPUT a 0 2", "c CPUT a 0 2 2, CONDITION_FAILED", "leaves out"},
		{"b: PUT zoe 1; ROLLBACK", "b PUT zoe 1 ok, cancelled", "leaves out"},
		{"SET dialect postgres\nBEGIN; PUT a 1; SELECT * FROM t;\nCOMMIT", "main COMMIT TXN_ABORTED", "leaves out"},
		{"CLUSTER NODES 1\nb: SELECT * FROM t;\nc: CREATE TABLE t (k INT PRIMARY KEY);", "NO_SUCH_TABLE", "leaves out"},
		{
			"KILL n1 AT decision.logged\nBEGIN; PUT ann 1; PUT zoe 2; COMMIT\nbob: GET zoe\nmain: RECOVER n1",
			"main's BEGIN; PUT ann 1; PUT zoe 2; COMMIT ran once", "line",
		},
		{"b: PUT a 1\nc: GET a; GET a", "c GET a (2 of 2)", "line"},
	} {
		r := newPrompt(t, session.Config{Policy: session.KeepGoing}).enter(test.typed + "\nEXPLORE")
		text := oneLine(fmt.Sprint(r.Text, r.Error, r.Notes, r.Warnings))
		if !strings.Contains(text, test.want) || strings.Contains(text, test.unwanted) {
			t.Errorf("%s\nwant %q, and not %q:\n%s", test.typed, test.want, test.unwanted, text)
		}
	}
}

func TestCounterexampleOfATypedRunOnTheSite(t *testing.T) {
	webpage.Current = &webpage.Page{}
	t.Cleanup(func() { webpage.Current = nil })
	r := newPrompt(t, session.Config{}).enter("SET without forced-prepare; MSET ann 1 zoe 2; EXPLORE CRASHES 1")
	if !strings.Contains(r.Text, "  SET without forced-prepare\n") {
		t.Fatal(r.Text, r.Error)
	}
	for _, unwanted := range []string{"without nothing", "conclave explore", "--"} {
		if strings.Contains(oneLine(r.Text), unwanted) {
			t.Errorf("the report has %q:\n%s", unwanted, r.Text)
		}
	}
}
