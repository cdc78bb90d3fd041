package session

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"conclave/engine/errcode"
)

func TestBackIsLinear(t *testing.T) {
	s := newOnEngine(t, Config{})
	for i := range 10_000 {
		exec(t, s, fmt.Sprintf("PUT k%d %d", i%300, i))
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	wantResults(t, exec(t, s, "BACK 9"), "main BACK 9: ok")
	// The work must be linear. Allocations measure it without a clock.
	if runtime.ReadMemStats(&after); after.Mallocs-before.Mallocs > 100*10_000 {
		t.Errorf("BACK took %d allocations", after.Mallocs-before.Mallocs)
	}
	wantResults(t, exec(t, s, "GET k290"), `main T9992 GET k290: ok "9890"`)
}

func TestBackRestoresDiscardedCluster(t *testing.T) {
	for _, fresh := range []string{"CLUSTER", "RESET"} {
		s := newOnEngine(t, Config{})
		exec(t, s, "PUT bob 1; PUT zoe 2")
		wantResults(t, exec(t, s, fresh), "main "+fresh+": ok [2 keys discarded, BACK restores them]")
		wantResults(t, exec(t, s, fresh), "main "+fresh+": ok")
		exec(t, s, "BACK 2")
		wantResults(t, exec(t, s, "GET bob"), `main T3 GET bob: ok "1"`)
	}
}

func TestInterruptedBackChangesNothing(t *testing.T) {
	s := newOnEngine(t, Config{})
	exec(t, s, "PUT bob 1; PUT bob 2")
	s.interrupt.cancelled.Store(true)
	if _, err := s.replayFromStart(s.journal.Prefix(1)); err == nil || err.Code != errcode.Unavailable {
		t.Errorf("got %v", err)
	}
	s.interrupt.cancelled.Store(false)
	wantResults(t, exec(t, s, "GET bob"), `main T3 GET bob: ok "2"`)
}

func TestBackResultBelongsToItsSession(t *testing.T) {
	s := newOnEngine(t, Config{})
	wantResults(t, exec(t, s, "PUT bob 1; zoe: BACK => OK; zoe: GET bob"),
		"main T1 PUT bob 1: ok", "zoe BACK: ok [new session zoe]", "zoe EXPECT OK: ok",
		"zoe T1 GET bob: ok NIL")
	wantResults(t, exec(t, s, "alice: BEGIN; PUT ann 1\nUSE alice\nBACK 1\nSAY me\nGET ann"),
		"alice T2 BEGIN: ok [new session alice]", "alice T2 PUT ann 1: ok", "main USE alice: ok",
		"alice BACK 1: ok", "main SAY me: ok", "main T3 GET ann: ok NIL")
}

func TestConfirmedFailuresSurviveBack(t *testing.T) {
	s := newOnEngine(t, Config{Policy: KeepGoing})
	exec(t, s, "PUT bob 1 => 7\nCOMMIT\nBACK 1\na: COMMIT\nPUT x 1\nBACK 1\na: GET x")
	if got := failures(s); got != "-:1:EXPECTATION -:2:NO_TXN -:4:NO_TXN" {
		t.Errorf("failures = %q", got)
	}
}

func TestUnfiredCrashPointFailsAtEnd(t *testing.T) {
	text := "SAY x\nKILL n1 AT recover.asked\nKILL n2 AT prepare.logged 3\n" +
		"KILL n3 AT vote.sent\n" +
		"BEGIN; PUT joe 1; PUT zoe 1; COMMIT"
	s := newOnEngine(t, Config{Policy: KeepGoing})
	exec(t, s, text)
	end := s.End()
	if got := failures(s); got != "-:2:EXPECTATION -:3:EXPECTATION" || len(end.Failures) != 2 {
		t.Errorf("failures = %q, of the end %v", got, end.Failures)
	}
	if m := end.Failures[1].Message; m != "KILL n2 AT prepare.logged 3 never fired: n2 has not "+
		"reached prepare.logged (2 more needed)." {
		t.Errorf("got %s", m)
	}
	s = newOnEngine(t, Config{})
	exec(t, s, text)
	if end := s.End(); len(end.Failures) != 0 || len(end.Notes) != 2 {
		t.Errorf("at the prompt: failures %v, notes %v", end.Failures, end.Notes)
	}
	for _, fix := range []string{"KILL CLEAR", "KILL CLEAR; RESET", "BACK 4"} {
		s = newOnEngine(t, Config{Policy: Stop})
		exec(t, s, "PUT a 1\nKILL n1 AT votes.in\nPUT a 1; PUT a 2; PUT a 3\n"+fix)
		if s.End(); failures(s) != "" {
			t.Errorf("after %s there are failures: %s", fix, failures(s))
		}
	}
	s = newOnEngine(t, Config{Policy: Stop})
	exec(t, s, "KILL n1 AT votes.in\nCOMMIT\nPUT a 1")
	if s.End(); failures(s) != "-:2:NO_TXN" {
		t.Errorf("failures of a halted script = %s", failures(s))
	}
}

func TestEndCancelsPausedStatements(t *testing.T) {
	s := newOnEngine(t, Config{Policy: Stop})
	exec(t, s, "KILL n3\nAUTO OFF\na: PUT bob 1\nb: HEAL\nSET sync 1ms\nc: RECOVER n3\nd: BEGIN; "+
		"PUT bob 1; PUT zoe 1; COMMIT")
	notes := strings.Join(s.End().Notes, "\n")
	if notes != "PUT bob 1 of a was still waiting in T1: its outcome is unknown\n"+
		"HEAL of b was still waiting\nRECOVER n3 of c was still waiting\n"+
		"COMMIT of d was still waiting in T2: it is rolled back" {
		t.Errorf("notes are\n%s", notes)
	}
}

func TestBackKeepsTransactionFailedByInspection(t *testing.T) {
	s := newOnEngine(t, Config{})
	exec(t, s, "SET dialect postgres; BEGIN; EXPLAIN SELECT * FROM missing; NODES; x: PUT k 1; BACK 1")
	if r := exec(t, s, "main: PUT k 2")[0]; r.Error == nil || r.Error.Code != errcode.TxnAborted {
		t.Errorf("after BACK, PUT returns %+v", r.Error)
	}
}
