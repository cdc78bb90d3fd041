package drive

import (
	"fmt"
	"math/rand"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// fingerprint describes the state that going back must restore: the cluster's trace and time, the
// sessions, and the position in the script.
func fingerprint(d *Driver) string {
	c := d.sess.Cluster()
	trace := c.Trace(1)
	last := ""
	if n := len(trace); n > 0 {
		last = fmt.Sprint(trace[n-1])
	}
	clients := ""
	for _, v := range d.sess.Clients() {
		answer := ""
		if v.Last != nil && v.Last.Stmt != nil {
			answer, _ = Answer(v.Last)
		}
		clients += fmt.Sprint(v.Name, v.Current, v.Home, v.Txn, v.Waits, answer, "; ")
	}
	answers := ""
	for a := d.lastAnswer; a != nil; a = a.previous {
		answers += fmt.Sprint(a.line, a.Words, " ")
	}
	return fmt.Sprintln("time", c.Now(), "trace", c.TraceTotal(), last, "auto", c.Auto()) +
		fmt.Sprintln("clients", clients) +
		fmt.Sprintln("next", d.nextStmt, "caption", d.caption.lines,
			"waits", d.isAtPauseStmt, "active", d.active != nil) +
		fmt.Sprintln("answers", answers, "journal", d.sess.Entered(), "failed", d.failed)
}

func checkSame(t *testing.T, what, got, want string) {
	t.Helper()
	if got != want {
		t.Fatalf("%s\ngot:\n%swant:\n%s", what, got, want)
	}
}

func TestBackUndoesEveryEvent(t *testing.T) {
	for _, path := range testsize.Sample(t, lessonPaths(t), 5) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			script, _ := loadScript(t, path)
			d := New(newSessions(t), script)
			states := []string{fingerprint(d)}
			for !d.Ended() && len(states) < testsize.PickExhaustive(50, 150) {
				d.Step()
				states = append(states, fingerprint(d))
			}
			for i := len(states) - 2; i >= 0; i-- {
				if moved, err := d.Back(); err != nil || !moved {
					t.Fatalf("back to %d of %d: %v, %v", i, len(states), moved, err)
				}
				what := fmt.Sprintf("after %d steps forward and one back", i+1)
				checkSame(t, what, fingerprint(d), states[i])
			}
			if moved, _ := d.Back(); moved {
				t.Error("Back moved at the start")
			}
		})
	}
}

// The run is long enough to have snapshots, and has more sessions than a scene holds.
func TestBackInLongRun(t *testing.T) {
	d := New(newSessions(t), nil)
	for i := range 1020 {
		enter(t, d, fmt.Sprintf("s%d: INCR zoe", i%120))
	}
	shown := d.Scene(testLimits).Sessions
	if last := shown[len(shown)-1].Name; last != "s119" {
		t.Errorf("last session shown = %s", last)
	}
	var states []string
	for range 10 {
		states = append(states, fingerprint(d))
		enter(t, d, "INCR zoe")
	}
	for i, want := range slices.Backward(states) {
		if _, err := d.BackBeat(); err != nil {
			t.Fatal(err)
		}
		checkSame(t, fmt.Sprint("before statement ", i), fingerprint(d), want)
	}
}

func TestBackBeatUndoesEveryBeat(t *testing.T) {
	for _, path := range testsize.Sample(t, lessonPaths(t), 5) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			script, _ := loadScript(t, path)
			d := New(newSessions(t), script)
			var states []string
			for !d.Ended() {
				states = append(states, fingerprint(d))
				if !d.Next() {
					checkFinished(t, d)
				}
			}
			for i, state := range slices.Backward(states) {
				if _, err := d.BackBeat(); err != nil {
					t.Fatal(err)
				}
				checkSame(t, fmt.Sprintf("before group %d", i), fingerprint(d), state)
			}
		})
	}
}

// Back after Next reaches the same state as stepping to the last event but one.
func TestBackIntoCompletedStatement(t *testing.T) {
	script, _ := loadScript(t, "../../../scripts/promise.kv")
	// Without the script's directive, a step is one group.
	script.lines, script.starts = nil, nil
	script.findSteps()
	stepped, byGroup := New(newSessions(t), script), New(newSessions(t), script)
	steppable := 0
	for !byGroup.Ended() {
		byGroup.Next()
		before := ""
		stepped.Step()
		for stepped.UnderWay() {
			before = fingerprint(stepped)
			stepped.Step()
		}
		checkSame(t, "after the same group", fingerprint(byGroup), fingerprint(stepped))
		if before == "" {
			continue
		}
		steppable++
		if _, err := byGroup.Back(); err != nil {
			t.Fatal(err)
		}
		checkSame(t, "one event before the end", fingerprint(byGroup), before)
		byGroup.Next()
		checkSame(t, "at the end again", fingerprint(byGroup), fingerprint(stepped))
	}
	if steppable < 5 {
		t.Errorf("only %d statements were steppable", steppable)
	}
}

// After any sequence of steps forward and back, a lesson ends with the same trace as a plain run.
func TestRandomNavigationKeepsTrace(t *testing.T) {
	for _, name := range []string{"in-doubt", "partition", "lost-messages", "crash", "deadlock"} {
		path := "../../../scripts/" + name + ".kv"
		t.Run(name, func(t *testing.T) {
			script, _ := loadScript(t, path)
			d := New(newSessions(t), script)
			walk := rand.New(rand.NewSource(7))
			for i := 0; !d.Ended() && d.Failed() == nil; i++ {
				switch n := walk.Intn(10); {
				case n < 4 || i > 400:
					d.Next()
				case n < 8:
					d.Step()
				case n < 9:
					_, _ = d.Back()
				default:
					_, _ = d.BackBeat()
				}
			}
			checkFinished(t, d)
			checkSameTrace(t, d.Sessions(), runPlain(t, path))
		})
	}
}

func TestOmitSourcedResults(t *testing.T) {
	sess, err := session.New(session.Config{
		ReadFile: func(string) ([]byte, error) { return []byte("PUT a 1; PUT b 2"), nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	d := New(sess, nil)
	if got := enter(t, d, "SOURCE a.kv"); len(got) != 3 {
		t.Errorf("%d results by default, want 3", len(got))
	}
	d.Player().OmitSourcedResults()
	if got := enter(t, d, "SOURCE a.kv"); len(got) != 1 || !isA[lang.Source](got[0].Stmt) {
		t.Errorf("got %v, want only the result of SOURCE", got)
	}
}

// enter runs a typed line and returns its results. The first Heard discards earlier results.
func enter(t *testing.T, d *Driver, line string) []session.Result {
	t.Helper()
	stmts, errs := lang.ParseLine(line, 1)
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	d.TakeResults()
	d.Enter(stmts)
	return d.TakeResults()
}

// The user kills n3 between the votes and the decision. The script continues from there, and going
// back undoes the kill.
func TestInterventionDuringStatement(t *testing.T) {
	src := "PUT bob 10\nPUT joe 2\nUSE alice ON n3\nUSE main\n" +
		"alice: BEGIN\nalice: PUT bob 3\nalice: PUT joe 9\nalice: COMMIT\ncarol: GET bob\n"
	script, errs := Parse("t.kv", []byte(src))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	d := New(newSessions(t), script)
	for d.nextStmt < 7 {
		d.Next()
	}
	// These steps start COMMIT, and deliver both PREPAREs and one vote.
	for range 4 {
		d.Step()
	}
	before := fingerprint(d)
	enter(t, d, "KILL n3")
	if !d.UnderWay() && d.nextStmt != 8 {
		t.Errorf("next statement = %d", d.nextStmt)
	}
	d.Next()
	scene := d.Scene(testLimits)
	if s := scene.Sessions[1]; s.Name != "alice" || s.Answer != "outcome unknown" {
		t.Errorf("alice: %+v", s)
	}
	d.Next()
	for d.UnderWay() {
		d.Next()
	}
	if got := d.Scene(testLimits); len(got.Alarms) == 0 || got.Nodes[2].State != "down" {
		t.Errorf("n3 is %s, alarms %v", got.Nodes[2].State, got.Alarms)
	}
	for range 40 {
		if fingerprint(d) == before {
			return
		}
		if _, err := d.Back(); err != nil {
			t.Fatal(err)
		}
	}
	t.Errorf("after 40 steps back\ngot:\n%swant:\n%s", fingerprint(d), before)
}

func TestUnexpectedErrorStopsScript(t *testing.T) {
	script, errs := Parse("t.kv", []byte("PUT a x\nINCR a\nPUT b 1\nPUT c 1\n"))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	d := New(newSessions(t), script)
	for range 9 {
		d.Next()
	}
	f := d.Failed()
	if f == nil || f.Line != 2 || f.Code != "NOT_INTEGER" {
		t.Fatalf("failure = %+v", f)
	}
	if r := enter(t, d, "GET b"); len(r) != 1 || !r[0].Value.Null {
		t.Errorf("the statement after the failure ran: %+v", r)
	}
	if r := enter(t, d, "PUT b 7; GET b"); len(r) != 2 || r[1].Value.S != "7" {
		t.Errorf("typed statements do not run after a failure: %+v", r)
	}
	for range 4 {
		_, _ = d.BackBeat()
	}
	if d.Failed() != nil {
		t.Error("going back did not clear the failure")
	}
}

// The end of the script must report an error that no later statement can report.
func TestErrorAtEndFailsScript(t *testing.T) {
	for _, src := range []string{"PUT a x\nINCR a\n", "KILL n2 AT vote.sent\nPUT a 1\n"} {
		script, _ := Parse("t.kv", []byte(src))
		d := New(newSessions(t), script)
		d.Go(100)
		if d.Failed() == nil {
			t.Errorf("%q did not fail", src)
		}
	}
}

// In a long run, the second BACK rewinds the cluster in place, and new events reuse sequence
// numbers.
func TestSceneOmitsUndoneEvents(t *testing.T) {
	d := New(newSessions(t), nil)
	enter(t, d, strings.Repeat("PUT a 1;", 600))
	lines := []string{"BACK; PUT b 2", "BACK; PUT c 3", "GET c", "BACK 3", "", "PUT d 4"}
	for _, line := range lines {
		if enter(t, d, line); line == "" {
			_, _ = d.BackBeat()
		}
		got, all := d.Scene(testLimits).Events, d.Events()
		if !slices.Equal(got, all[len(all)-traceTailLen:]) {
			t.Fatalf("after %q the scene's events differ from the trace", line)
		}
	}
}
