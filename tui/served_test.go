package tui

import (
	"errors"
	"testing"
	"time"

	"conclave/internal/sessionapi/live"
	"conclave/internal/sessionapi/traffic"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// fakeServer is a server with the connections bob and ann, and its dashboard.
type fakeServer struct {
	*harness
	sess      *session.Sessions
	report    traffic.Report
	delivered string // the latest statement whose result has reached a connection
}

func (f *fakeServer) Lock() *session.Sessions  { return f.sess }
func (f *fakeServer) Unlock()                  {}
func (f *fakeServer) Traffic() *traffic.Report { return &f.report }

func (f *fakeServer) Connections() []live.Connection {
	return []live.Connection{{Session: "bob", Query: "UPDATE\n  t"}, {Session: "ann", Query: "SELECT 1"}}
}

func (f *fakeServer) Deliver(r *session.Result) bool {
	if r.Resumed {
		f.delivered = r.Statement
	}
	return r.Resumed
}

func (f *fakeServer) Permit(st lang.Statement) error {
	if _, isBack := st.Node.(lang.Back); isBack {
		return errors.New("BACK is refused")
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
	f.serve("bob: BEGIN; COMMIT; ann: GET a; gone: GET b").shows("COMMIT after UPDATE t", "SELECT 1").hides("GET b")
	f.press("b").shows("only pause and step").press("n").shows("‖ paused", "space resume")
	f.press("n").shows("waiting for a client").press(":KILL n2; BACK", "enter").shows("BACK is refused").hides("DOWN")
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
	f.sess = newHarness(t, "", 80, 24).m.world.Sessions // as after RESET
	f.serve("ann: PUT joe 7").shows("joe  7@2").hides("zoe")
}

func TestServerLeavesTextToTheFilterAndTheCommandLine(t *testing.T) {
	f := newFakeServer(t)
	f.serve("bob: BEGIN; ROLLBACK").shows("ROLLBACK after UPDATE t")
	f.press("/n2").shows("/ n2", "playing").press("esc", "esc")
	f.press("?").shows("pause, then next event", "esc close").hides("run to the end").press("esc")
	f.paste("n").shows(": n", "playing").press("odes; KILL n2", "enter").shows("DOWN")
}

func TestTrafficViewOpensAtTenTransactionsASecond(t *testing.T) {
	f := newFakeServer(t)
	f.report.Seconds = make([]traffic.Second, 61)
	f.report.Seconds[0].Commits = 99 // over a minute ago
	f.report.Seconds[60] = traffic.Second{Commits: 7, Aborts: 2, Median: time.Millisecond, Tail: time.Second}
	f.serve("").hides("commits/s")
	f.report.Seconds[1] = traffic.Second{Commits: 6, Aborts: 4}
	f.serve("").shows("hottest")
	f.report.Seconds[1], f.report.Seconds[30] = f.report.Seconds[30], f.report.Seconds[1]
	f.serve("").shows("hottest").press("space").hides("commits/s").press("space")
	f.press("v").hides("hottest", "timeline").shows("7 commits/s   2 aborts/s   latency p50 1ms, p99 1s")
	f.press("v").shows("timeline").press("v").shows("hottest").press("V").shows("timeline")
	f.press("V").hides("hottest", "timeline").press("vvv").hides("hottest", "timeline")
}
