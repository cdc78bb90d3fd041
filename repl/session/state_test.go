package session

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/repl/lang"
)

// mustPass runs statements, whose expectations must hold, and whose errors must be expected.
func mustPass(t *testing.T, s *Sessions, script string) {
	t.Helper()
	defer s.SetPolicy(s.SetPolicy(KeepGoing))
	exec(t, s, script)
	if all := slices.Concat(s.Failures(), s.Pending()); len(all) > 0 {
		t.Errorf("%s: %+v", script, all)
	}
}

func TestSandboxLeavesNothingBehind(t *testing.T) {
	for _, submission := range []string{
		"AFTER 1s PUT x 1", "BREAK votes.in", "KILL n3 AT vote.sent", "DROP n1 n3 99", "DELAY n1 n3 5s",
		"DISK n3 FULL", "AUTO OFF", "QUIT", "COMMIT", "SET dialect postgres; SET protocol none",
		"USE grader ON n2; BEGIN; LOCK z", "a: BEGIN; LOCK z; b: MSET y 2 z 2; KILL a",
		"SET mode locking; PLAY w1(z) w2(z) w2(y) c2", "RESET", "BACK", "SET history off",
		"a: COMMIT; b: COMMIT", "USE grader; USE grader2 ON n2", "a: BEGIN; LOCK z; b: PUT z 2; c: MSET y 2 z 2",
	} {
		t.Run(submission, func(t *testing.T) {
			s := newOnEngine(t, Config{})
			exec(t, s, "SET isolation serializable; PUT k 1")
			s.Tooling().Sandbox(SandboxOptions{}, func() { exec(t, s, submission) })
			if s.Quit() {
				t.Error("QUIT has outlasted the sandbox")
			}
			mustPass(t, s, "BEGIN; TXNS => ROWS 1; EXPECT isolation=serializable mode=optimistic coordinator=n1\n"+
				"MSET a 1 z 1; COMMIT => PHASES 2; ADVANCE 11s; SCAN => a=1 k=1 z=1; CHECK; RESET")
		})
	}
}

func TestSubscriberGetsEachChangeOnce(t *testing.T) {
	s := newOnEngine(t, Config{})
	exec(t, s, "PUT a0 1")
	var keys []string
	s.Subscribe("a", func(c engine.Change) { keys = append(keys, c.Key) })
	exec(t, s, "MSET a2 1 a1 1 b 1; PUT b 2; BACK; PUT a3 1; RESET; BEGIN; PUT a5 1; PREPARE p; PUT a4 1")
	if blocked := s.Publish(); !strings.Contains(blocked, "T1") {
		t.Errorf("the feed is blocked by %q, want T1", blocked)
	}
	exec(t, s, "COMMIT PREPARED p")
	if got, want := strings.Join(keys, " "), "a1 a2 a3 a4 a5"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReturnRestoresResultsAndErrors(t *testing.T) {
	s := newOnEngine(t, Config{Policy: Stop})
	exec(t, s, "PUT x 1; a: COMMIT; b: GET x; c: PUT y 1; BACK 9")
	mark := s.Mark()
	for _, detour := range []string{"b: GET z; GET z; GET z", "a: GET x", "RESET"} {
		exec(t, s, detour)
		if err := s.Return(mark); err != nil || s.Halted() || len(s.Pending()) != 2 {
			t.Fatalf("after %s: error %v, halted %v, open errors %v", detour, err, s.Halted(), s.Pending())
		}
		mustPass(t, s, "a: EXPECT NO_TXN; b: EXPECT 1; c: EXPECT LIMIT; SCAN => x=1 y=1")
	}
}

func TestBackUndoesSteppedStatementWithItsSteps(t *testing.T) {
	for _, unsteers := range []bool{false, true} {
		s := newOnEngine(t, Config{})
		exec(t, s, "PUT x 1")
		mark := s.Mark()
		s.Control(lang.Auto{}, func(*Result) {})
		exec(t, s, "PUT x 2")
		s.Control(lang.Auto{On: true}, func(*Result) {})
		if unsteers {
			s.Unsteer(mark)
		}
		mustPass(t, s, "PUT x 3; BACK; GET x => 2; BACK 2; GET x => 1")
	}
}

func TestHaltedScriptCountsWhatItLeavesOut(t *testing.T) {
	for script, want := range map[string]string{
		"COMMIT\nGET a => 1\nGET b":             "2 statements were not run",
		"COMMIT\nb: GET a\nSAY x\nGET b":        "1 statement was not run",
		"GET a => 1\nGET b\nQUIT\nGET c\nGET d": "2 statements were not run",
		"GET a\nb: COMMIT\nb: GET a":            "in line 2 of f.kv, write b: COMMIT => ERROR NO_TXN",
		"SELECT 1/0;\nGET a":                    "add => ERROR TYPE at the end of the statement that starts in line 1",
		"GET a => 1\nGET b":                     "To go on after a failure, run",
	} {
		s := newOnEngine(t, Config{ReadFile: files{"f.kv": script}.read})
		for range 2 { // the second SOURCE starts a new count
			if got := sentencesOf(exec(t, s, "SOURCE f.kv")); !strings.Contains(got, want) {
				t.Errorf("%q: want %q in\n%s", script, want, got)
			}
		}
	}
}

func TestClusterOverridesOnlyWhatItNames(t *testing.T) {
	s := newOnEngine(t, Config{Nodes: 3, Replicas: 3, Splits: []string{"b", "c"}})
	mustPass(t, s, "CLUSTER NODES 3; RANGES => from=b copies=n1; CLUSTER NODES 4; REPLICAS => ROWS 12\n"+
		"CLUSTER RANGES 1; REPLICAS => ROWS 3; CLUSTER REPLICAS 1; REPLICAS => ROWS 3; RANGES => from=b")

	s = newOnEngine(t, Config{Sites: lang.Sites{{{Key: "A", Value: "1", HasValue: true}}}})
	mustPass(t, s, "SHOW one-phase => value=off; CLUSTER SEED 2; GET A => 1")
	for _, shape := range []string{"NODES 3", "RANGES 1", "SPLIT b c"} {
		mustPass(t, s, "CLUSTER "+shape+"; GET A => NIL; SHOW one-phase => value=on")
	}
}

// A saga keeps up to 32 steps in its own key, and the steps of a longer one in further keys.
func TestLongSagaIsCompensatedInOrder(t *testing.T) {
	for _, numSteps := range []int{32, 34} {
		s := newOnEngine(t, Config{})
		exec(t, s, "SAGA s")
		for i := range numSteps {
			exec(t, s, fmt.Sprintf("DO INCR x UNDO CPUT x %d %d", i+1, i))
		}
		if got := len(s.Sagas()[0].Steps); got != numSteps {
			t.Errorf("the saga lists %d steps, want %d", got, numSteps)
		}
		mustPass(t, s, "b: SAGA s; SAGA CANCEL; GET x => 0")
	}
}

func TestPrepareWithOverlongNameLeavesTransactionOpen(t *testing.T) {
	name := strings.Repeat("p", 1100)
	mustPass(t, newOnEngine(t, Config{}), "BEGIN; PUT a 1; PREPARE "+name+" => LIMIT; GET a => 1; COMMIT")
}

func TestSandboxFinishesItsEventsAndRestoresAutoAndThePolicy(t *testing.T) {
	s := newOnEngine(t, Config{Policy: Stop})
	exec(t, s, "AUTO OFF")
	s.Tooling().Sandbox(SandboxOptions{}, func() { exec(t, s, "a: COMMIT; b: COMMIT; AUTO ON; BREAK decision.logged; MSET a 1 z 1") })
	got := row(s.cluster.Auto(), s.config.Policy, s.Keys("", 9), len(s.Pending()), s.clients.current.last == nil)
	if want := row(false, Stop, "[a z]", 0, true); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
