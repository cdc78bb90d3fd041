package explore

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	_ "conclave/engine/enginetest/steady" // makes garbage collection less frequent
	"conclave/repl/lang"
	"conclave/repl/session"
)

// These state spaces are small enough to count, with and without partial-order reduction.
func TestStateCounts(t *testing.T) {
	for name, c := range map[string]struct {
		script string
		o      Options
		// States, terminal states and interleavings of the full search; then the first two of the
		// reduced search.
		states, ends, orders int
		reduced, reducedEnds int
	}{
		// BEGIN and ROLLBACK send no messages, which gives a chain of three states.
		"no messages": {"alice: BEGIN; ROLLBACK", Options{}, 3, 1, 1, 3, 1},
		// A write on the coordinator's own node: submitted, then synced, and the result follows at
		// once.
		"one write": {"alice: PUT bob 1", Options{}, 3, 1, 1, 3, 1},
		// Two unrelated readers. The order in which they begin determines their numbers and
		// timestamps, so there are two terminal states without the symmetry of readers.
		"two readers": {"alice: GET bob\ncarol: GET ann", Options{}, 5, 2, 2, 5, 2},
		// A GET on another node: submitted, request delivered, reply delivered.
		"remote read": {"alice: GET zoe", Options{}, 4, 1, 1, 2, 1},
		// The same with the request or the reply lost, after which a timeout ends it.
		"lost read": {"alice: GET zoe", Options{Drops: 1}, 6, 2, 3, 6, 2},
	} {
		t.Run(name, func(t *testing.T) {
			_, s := terminalStates(t, "CLUSTER NODES 2\n"+c.script, c.o, false)
			r := s.report()
			if r.States != c.states || r.Ends != c.ends || int(r.Orders) != c.orders || !r.Whole {
				t.Errorf("%d states, %d terminal, %v interleavings, exhaustive %t; want %d, %d, %d\n%s",
					r.States, r.Ends, r.Orders, r.Whole, c.states, c.ends, c.orders, r.Text())
			}
			c.o.NoReduction = true
			r = mustExplore(t, "CLUSTER NODES 2\n"+c.script, c.o)
			if r.States != c.reduced || r.Ends != c.reducedEnds {
				t.Errorf("reduced: %d states, %d terminal; want %d, %d", r.States, r.Ends, c.reduced,
					c.reducedEnds)
			}
		})
	}
}

// No fault produces a false violation, and the same script and options give the same report.
func TestDeterministic(t *testing.T) {
	for _, o := range []Options{{Crashes: 1}, {Drops: 1}, {Dups: 1}, {Crashes: 1, States: 30}} {
		one, other := mustExplore(t, transfer, o), mustExplore(t, transfer, o)
		if one.Text() != other.Text() {
			t.Errorf("%+v: first report\n%s\nsecond report\n%s", o, one.Text(), other.Text())
		}
		if one.Wrong != "" {
			t.Errorf("%+v: %s\n%s", o, one.Wrong, one.Script)
		}
	}
}

// A search that hits a limit says so, and is not reported as exhaustive.
func TestLimitsAreReported(t *testing.T) {
	r := mustExplore(t, transfer, Options{Crashes: 2, States: 100})
	want := "Not exhaustive: the limit of 100 states"
	if r.States != 100 || r.Whole || !strings.Contains(r.Text(), want) {
		t.Errorf("%d states, whole %t:\n%s", r.States, r.Whole, r.Text())
	}
	if !strings.Contains(r.Text(), "\nPossible results found so far:\n") {
		t.Errorf("the list of results claims to be complete:\n%s", r.Text())
	}
	stopped := mustExplore(t, transfer, Options{Crashes: 2, Stop: func() bool { return true }})
	if stopped.Whole || !strings.Contains(stopped.Text(), "Not exhaustive: it was interrupted") {
		t.Errorf("whole %t:\n%s", stopped.Whole, stopped.Text())
	}
	if whole := mustExplore(t, transfer, Options{}); !strings.Contains(whole.Text(), "\nExhaustive.") {
		t.Errorf("not called exhaustive:\n%s", whole.Text())
	}
}

func TestLimitNamesASmallerSearch(t *testing.T) {
	for _, c := range []struct {
		script string
		o      Options
		want   string
	}{
		{fmt.Sprintf(threeSites, "three-phase"), Options{Crashes: 1}, "Use two sites instead, or allow one delay"},
		{fmt.Sprintf(threeSites, "three-phase"), Options{Drops: 1}, ""},
		{fmt.Sprintf(threeSites, "basic"), Options{Crashes: 2}, ""},
		{oneRaftGroup + "a: PUT k 1", Options{Crashes: 2}, "Allow one crash instead"},
		{oneRaftGroup + "a: PUT k 1", Options{Crashes: 1}, ""},
	} {
		c.o.States = 10
		text := oneLine(mustExplore(t, c.script, c.o).Text())
		if !strings.Contains(text, c.want) || strings.Contains(text, "too many orders") != (c.want != "") {
			t.Errorf("%s%+v: want %q in\n%s", c.script, c.o, c.want, text)
		}
	}
}

// Skipping redundant crash points finds the same states as crashing at every point.
func TestRedundantCrashPoints(t *testing.T) {
	for name, script := range map[string]string{
		"transfer": transfer, "one phase": "CLUSTER NODES 2\nalice: PUT zoe 1\ncarol: GET zoe\n",
		"abort": "CLUSTER NODES 2\nalice: BEGIN; PUT bob 1; PUT zoe 1; ROLLBACK\n",
	} {
		find := func(all bool) map[string]bool {
			p, errs := Read("x.kv", []byte(script))
			if len(errs) > 0 {
				t.Fatal(errs)
			}
			s, err := p.search(Options{Crashes: 1, States: DefaultStates, NoReduction: true})
			if err != nil {
				t.Fatal(err)
			}
			s.allPoints = all
			s.run()
			found := map[string]bool{}
			for fingerprint := range s.seen {
				found[string(fingerprint[:])] = true
			}
			return found
		}
		some, all := find(false), find(true)
		if len(some) != len(all) || len(some) < 50 {
			t.Errorf("%s: %d states, and %d with a crash at every point", name, len(some), len(all))
		}
	}
}

// A COMMIT with an unknown outcome may have committed, so the report must not count it as aborted.
func TestNoPairWithAnUnknownOutcome(t *testing.T) {
	r := mustExplore(t, "CLUSTER SITES A=1 | B=1\nKILL n1 AT decision.logged\n"+
		"a: BEGIN; PUT A 2; PUT B 2; COMMIT\nb: BEGIN ON n2; PUT AA 2; COMMIT\n", Options{HasDelays: true})
	if text := r.Text(); !strings.Contains(text, "OUTCOME_UNKNOWN") || strings.Contains(text, "a COMMIT and b COMMIT") {
		t.Error(text)
	}
}

func TestRowsAreToldFromAlternatives(t *testing.T) {
	r := mustExplore(t, "CLUSTER NODES 1\nCREATE TABLE t (k INT PRIMARY KEY);\nINSERT INTO t VALUES (1);\n"+
		"a: SELECT * FROM t;\nb: INSERT INTO t VALUES (2);\n", Options{})
	if !strings.Contains(r.Text(), "  1 | 1, 2\n") {
		t.Error(r.Text())
	}
}

// Of two transactions that write the same key, each commits in some interleavings and conflicts in
// others, and at least one always commits.
func TestPossibleResults(t *testing.T) {
	r := mustExplore(t, "CLUSTER NODES 2\nalice: BEGIN; PUT zoe 1; COMMIT\n"+
		"carol: BEGIN; PUT zoe 2; COMMIT\n", Options{})
	for _, want := range []string{
		"alice COMMIT  committed, CONFLICT\n", "carol COMMIT  committed, CONFLICT\n",
		"both may commit, always at least one\n",
	} {
		if !strings.Contains(r.Text(), want) {
			t.Errorf("no %q in\n%s", want, r.Text())
		}
	}
}

// A ROLLBACK may cancel a waiting statement, which then gets no result unless the decision was
// already made.
func TestRollbackCancelsStatement(t *testing.T) {
	r := mustExplore(t, "CLUSTER NODES 2\nalice: BEGIN; PUT zoe 1; COMMIT; ROLLBACK\n", Options{})
	for _, want := range []string{
		"alice COMMIT    committed, cancelled", "alice ROLLBACK  NO_TXN, OUTCOME_UNKNOWN",
	} {
		if !strings.Contains(r.Text(), want) {
			t.Errorf("no %q in\n%s", want, r.Text())
		}
	}
}

// In-doubt participants may block while a node is down. That is not a violation, and the report
// explains one example.
func TestBlockedStatesAreCounted(t *testing.T) {
	r := mustExplore(t, transfer, Options{Crashes: 1})
	if r.blocked == 0 || !strings.Contains(r.Text(), "blocked. For example, after") || r.Wrong != "" {
		t.Errorf("%d blocked:\n%s", r.blocked, r.Text())
	}
}

// Read divides a script into setup, threads and ignored statements.
func TestRead(t *testing.T) {
	for _, c := range [][2]string{
		{"PUT a 1; GET a => 1; alice: GET a", "setup PUT a 1, GET a; alice GET a"},
		{"PUT a 1; BEGIN; PUT b 1\nalice: GET a\nCOMMIT",
			"setup PUT a 1; main BEGIN, PUT b 1, COMMIT; alice GET a"},
		{"SET sync 2ms; PUT a 1", "setup SET sync 2ms; main PUT a 1"},
		{"USE alice ON n2\nUSE main\nPUT a 1\nalice: GET a; NODES",
			"setup USE alice ON n2, PUT a 1; alice GET a"},
		{"alice: GET a; STEP 3; DROP m4; SAY x\nQUIT; PUT a 1",
			"setup ; alice GET a; ignored STEP, DROP"},
		{"PUT a 1; T2: BEGIN\nPLAY r1(a) X2(a) c1 => OK",
			"setup PUT a 1; T2 BEGIN, LOCK a; T1 BEGIN, GET a, COMMIT"},
		{"alice: GET a; SOURCE x.kv", "x.kv:1: SOURCE cannot be explored: put its statements here"},
		{"IMPORT x.csv; alice: GET a", "x.kv:1: IMPORT cannot be explored: put its statements here"},
		{"alice: GET a; SET sync 1s", "x.kv:1: SET must come before the explored statements"},
		{"SAY nothing", "x.kv: there are no statements to interleave"},
		{"alice: FROB", `x.kv:1:8: SYNTAX: unknown word "FROB"`},
	} {
		script, want := c[0], c[1]
		p, errs := Read("x.kv", []byte(script))
		got := ""
		if len(errs) > 0 {
			got = errs[0].Error()
		} else {
			got = p.describe()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s\n got %s\nwant %s", script, got, want)
		}
	}
}

func (p *Program) describe() string {
	var setup, parts []string
	for _, st := range p.setup {
		setup = append(setup, st.Canonical())
	}
	parts = append(parts, "setup "+strings.Join(setup, ", "))
	for _, t := range p.threads {
		var stmts []string
		for _, st := range t.stmts {
			stmts = append(stmts, st.Canonical())
		}
		parts = append(parts, t.session+" "+strings.Join(stmts, ", "))
	}
	if len(p.ignored) > 0 {
		parts = append(parts, "ignored "+p.ignoredKeywords())
	}
	return strings.Join(parts, "; ")
}

// The EXPLORE statement runs the same search and does not change the session's cluster.
func TestStatement(t *testing.T) {
	s, err := session.New(session.Config{
		Explore:  Statement,
		ReadFile: func(string) ([]byte, error) { return []byte(transfer), nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	stmts, _ := lang.ParseLine("PUT a 1; EXPLORE x.kv CRASHES 1; GET a", 1)
	var results []session.Result
	for _, st := range stmts {
		results = append(results, s.Execute(st, session.Place{File: "-"})...)
	}
	if results[1].Error != nil || !strings.Contains(results[1].Text, "up to 1 crash") {
		t.Errorf("%+v", results[1])
	}
	if results[2].Value.S != "1" {
		t.Errorf("the cluster has changed: %+v", results[2])
	}
	if wide := slices.MaxFunc(strings.Split(results[1].Text, "\n"), func(a, b string) int {
		return len(a) - len(b)
	}); len(wide) > 80 {
		t.Errorf("too wide: %s", wide)
	}
}

// As in a session, CLUSTER keeps the keys of --split unless it changes the number of nodes.
func TestClusterKeepsSplits(t *testing.T) {
	splits := []string{"b", "c"}
	for cluster, want := range map[string][]string{"CLUSTER NODES 3": splits, "CLUSTER NODES 2": nil} {
		for _, nodes := range []int{0, 3} {
			p, errs := Read("test.kv", []byte(cluster+"\nalice: PUT bob 1"))
			if errs != nil {
				t.Fatal(errs)
			}
			p.On(session.Config{Nodes: nodes, Splits: splits})
			if got, _ := p.clusterConfig(); !slices.Equal(got.Splits, want) {
				t.Errorf("%s with Nodes %d: splits %q, want %q", cluster, nodes, got.Splits, want)
			}
		}
	}
}
