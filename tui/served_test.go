package tui

import (
	"errors"
	"slices"
	"testing"
	"time"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/repl/session/traffic"
	"conclave/tui/internal/scene"
)

// fakeServer is a server with the connections bob and ann, and its dashboard.
type fakeServer struct {
	*harness
	sess      *session.Sessions
	report    traffic.Report
	terminals []live.Connection // the most recently active first
	delivered string            // the latest statement whose result has reached a connection
}

func (f *fakeServer) Lock() *session.Sessions  { return f.sess }
func (f *fakeServer) Unlock()                  {}
func (f *fakeServer) Traffic() *traffic.Report { return &f.report }

func (f *fakeServer) ObserveResults(live.Observer) {}

func (f *fakeServer) KillTerminal(string) (string, error) { return "", errors.ErrUnsupported }
func (f *fakeServer) Reset() error                        { return errors.ErrUnsupported }

func (f *fakeServer) Connections() []live.Connection {
	return slices.Concat(f.terminals, []live.Connection{
		{Session: "bob", Query: "UPDATE\n  t"}, {Session: "ann", Query: "SELECT 1"},
	})
}

func (f *fakeServer) Deliver(r *session.Result) bool {
	if r.Resumed {
		f.delivered = r.Statement
	}
	return r.Resumed
}

func (f *fakeServer) Permit(st lang.Statement) error {
	switch st.Node.(type) {
	case lang.Back:
		return errors.New("BACK is refused")
	case lang.Lesson:
		return errors.New("LESSON is refused")
	}
	return nil
}

func newFakeServer(t *testing.T) *fakeServer {
	f := &fakeServer{harness: newHarness(t, "", 100, 30)}
	f.sess = f.m.world.Sessions
	f.m.world.served = &live.Server{Cluster: f}
	f.m, f.outer = newProgramModel(f.m.world)
	f.m.w, f.m.h = 100, 30
	return f
}

// serve runs the statements of clients, and refreshes the dashboard.
func (f *fakeServer) serve(line string) *harness {
	for _, st := range parseScript(f.t, line+"\n").Statements() {
		f.sess.Execute(st, session.Place{File: "-"})
	}
	f.outer.Update(refreshTick{})
	return f.harness
}

func TestServerPausesStepsAndResumes(t *testing.T) {
	f := newFakeServer(t)
	f.serve("bob: BEGIN; COMMIT; ann: GET a; gone: GET b").
		shows("COMMIT after UPDATE t", "SELECT 1").hides("GET b")
	f.press("b").shows("only pause and step").press("n").shows("‖ paused", "space resume")
	f.press("left").shows("only pause and step").press("right").shows("waiting for a client")
	f.press("n").shows("waiting for a client").press(":KILL n2; BACK", "enter").
		shows("BACK is refused").hides("DOWN")
	for _, c := range []struct{ setup, statement, keys, mode string }{
		{"AUTO OFF", "PUT zoe 1", "nnn", "paused"},
		{"AUTO OFF", "PUT zoe 2", "1Kn ", "playing"},
		{"BREAK votes.in", "MSET bob 3 zoe 3", " ", "playing"},
	} {
		f.serve(c.setup + "\nann: " + c.statement).press(c.keys).shows(c.mode)
		if f.delivered != c.statement {
			t.Errorf("%+v: the client has no result", c)
		}
	}
	// The sessions are replaced, as after RESET.
	f.sess = newHarness(t, "", 80, 24).m.world.Sessions
	f.serve("ann: PUT joe 7").shows("joe=7 committed @2").hides("zoe")
}

func TestServerLeavesTextToTheFilterAndTheCommandLine(t *testing.T) {
	f := newFakeServer(t)
	f.serve("bob: BEGIN; ROLLBACK").shows("ROLLBACK after UPDATE t")
	f.press("/n2").shows("/ n2", "playing").press("esc", "esc")
	f.press("?").shows("pause, then next event", "esc close").hides("run to the end").press("esc")
	f.paste("n").shows(": n", "playing").press("odes; KILL n2", "enter").shows("DOWN")
}

func TestTrafficViewOpensAfterThreeBusySecondsInARow(t *testing.T) {
	f := newFakeServer(t)
	f.report.Seconds = make([]traffic.Second, 61)
	// This second was over a minute ago.
	f.report.Seconds[0].Commits = 99
	f.report.Seconds[60] = traffic.Second{
		Commits: 7, Aborts: 2, Median: time.Millisecond, Tail: time.Second,
	}
	f.serve("").hides("commits/s")
	busy := traffic.Second{Commits: 6, Aborts: 4}
	for _, i := range []int{1, 2, 4, 5, 30} {
		f.report.Seconds[i] = busy
		f.serve("").shows("7 commits/s   2 aborts/s").hides("hottest")
	}
	f.report.Seconds[6] = busy
	f.serve("").shows("hottest").press("space").hides("commits/s").press("space")
	f.press("v").hides("hottest", "timeline").
		shows("7 commits/s   2 aborts/s   latency p50 1ms, p99 1s")
	f.press("v").shows("timeline").press("v").shows("hottest").press("V").shows("timeline")
	f.press("V").hides("hottest", "timeline").press("vvv").hides("hottest", "timeline")
}

func TestRowsOfConnections(t *testing.T) {
	s := &servedModel{
		connections: []live.Connection{
			{Session: "c10", Query: "SELECT\t\x1b"},
			{Session: "c2"},
			{Session: "c1", Query: "a\n b\n c"},
		},
	}
	s.txnEnds = map[string]string{"c1": "COMMIT"}
	rows := s.connectionRows([]scene.Session{
		{Name: "main"},
		{Name: "c1", Statement: "COMMIT"},
		{Name: "c3"},
		{Name: "c10", Statement: "COMMIT PREPARED p", Ago: 7},
	})
	checkRule(t, "each has its own SQL and its rank by recency", rows, []scene.Session{
		{Name: "c1", Statement: "COMMIT after a b c", Ago: 2},
		{Name: "c10", Statement: `SELECT \x1b`},
	})
}

func TestKeysOfAServer(t *testing.T) {
	f := newFakeServer(t)
	var gate countingGate
	f.m.world.Gate = &gate
	f.serve("ann: PUT zoe 1")
	for i, key := range "B+-pgvvv" {
		f.press(string(key))
		checkRule(t, "the next key is requested once after "+string(key), gate, i+1)
		checkRule(t, "is refused: "+string(key), f.m.notice != "", i < 3)
		checkRule(t, "is paused after "+string(key), !f.sess.Cluster().Auto(), key == 'p')
	}
	f.ctrl('o').hides("time runs").press("K").shows("y kill n1").
		press("esc", "?", "space").hides("symbols")
	f.press("space", ":BACK; KILL n2", "enter").shows("BACK is refused").hides("DOWN")
	f.serve("BREAK votes.in; ann: MSET bob 3 zoe 3").shows("space resume").
		hides("‖ paused", "playing")
}

func TestLessonDoesNotReplaceTheClusterOfAServer(t *testing.T) {
	newFakeServer(t).serve("ann: PUT zoe 17").press(":LESSON hello", "enter").
		shows("LESSON is refused", "zoe=17")
}

func TestSplitHintIsAboutTheLatestTable(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	for _, c := range [][2]string{
		{"PUT t/1 1", "t"},
		{"SPLIT t/; SPLIT tt/5; PUT t/1 2", "t"},
		{"PUT tt/1 1", ""},
		{"PUT u/1 1; GET a", "u"},
		{`PUT "u@i/1" 1`, ""},
	} {
		hint := splitHint(s.paste(c[0] + "\n").m.world.Sessions.Cluster())
		checkRule(t, c[0], hint,
			textIf(c[1] != "",
				"one range, so no votes: try ALTER TABLE "+c[1]+" SPLIT AT VALUES (…)"))
	}
}

func TestServerShowsWhatItsClientsHaveLastDone(t *testing.T) {
	f := newFakeServer(t)
	f.serve("ann: PUT bob 1").shows("per-connection").hides("Connect to")
	f.serve("ann: PUT t/1 1").shows("ALTER TABLE t SPLIT")
	checkRule(t, "the cards that have changed", f.fact("changed"), "n3")
	// The sessions are replaced, as after RESET.
	f.sess = newHarness(t, "", 80, 24).m.world.Sessions
	f.serve("AUTO OFF; ann: PUT zoe 1").press("n").shows("‖ paused")
	f.m.world.served.URL = "postgres://here"
	f.outer.(*servedModel).connections = nil
	f.shows("Connect to postgres://here")
}
