package session

import (
	"strings"
	"testing"

	"conclave/repl/lang"
)

// Each case is a typed line, the results of the statements that run, and the note on the rest.
func TestLineStopsAtErrors(t *testing.T) {
	const unread = "nothing on this line was run"
	for _, c := range []struct{ line, ran, note string }{
		{"BEGIN; PUT bob 90; PPUT zoe 110; COMMIT", "SYNTAX", unread},
		{"FROB", "SYNTAX", ""},
		{"GET a =>", "SYNTAX", unread},
		{"GET a => 1 |", "SYNTAX", unread},
		{"FROB; GTE a", "SYNTAX SYNTAX", unread},
		{"FROB => OK; PUT a 1", "SYNTAX", unread},
		{"FROB => ERROR SYNTAX; PUT a 1", "SYNTAX ok ok", ""},
		{"FROB => SYNTAX; PUT a 1", "SYNTAX ok ok", ""},
		{"alice: FROB; bob: PUT a 1; alice: EXPECT ERROR SYNTAX", "SYNTAX ok ok", ""},
		{"BEGIN; PUT bob 90; INCR bob x; COMMIT", "SYNTAX", unread},
		{"PUT a x; INCR a; PUT b 1; alice: GET b => 1; GET c", "ok NOT_INTEGER",
			"skipped: PUT b 1; alice: GET b => 1; GET c"},
		{"PUT a x; INCR a => ERROR NOT_INTEGER; PUT b 1", "ok NOT_INTEGER ok ok", ""},
		{"PUT a x; INCR a; SAY so", "ok NOT_INTEGER", "skipped: SAY so"},
		{"BEGIN; PUT a 1; GET a => 2; COMMIT", "ok ok ok EXPECTATION", "skipped: COMMIT"},
		{"PUT a x; INCR a => 3; COMMIT", "ok NOT_INTEGER EXPECTATION", "skipped: COMMIT"},
		{"alice: COMMIT; bob: PUT a 1; alice: EXPECT ERROR NO_TXN", "NO_TXN ok ok", ""},
		{"alice: COMMIT; bob: PUT a 1", "NO_TXN", "skipped: bob: PUT a 1"},
		{"COMMIT; AWAIT main; EXPECT NO_TXN", "NO_TXN ok ok", ""},
		{"GET a => 1; EXPECT NIL", "ok EXPECTATION", "skipped: EXPECT NIL"},
		{"GET a; COMMIT", "ok NO_TXN", ""},
		{"COMMIT; USE alice; EXPECT NO_TXN", "NO_TXN", "skipped: USE alice; EXPECT NO_TXN"},
	} {
		s, err := New(Config{})
		if err != nil {
			t.Fatal(err)
		}
		s.Execute(lang.Statement{Session: "zoe", Node: lang.Commit{}},
			Place{File: "-"}) // an error from an earlier line
		stmts, _ := lang.ParseLine(c.line, 1)
		var ran []string
		note := s.Line(stmts, func(rest []lang.Statement) bool {
			for _, r := range s.Execute(rest[0], Place{File: "-"}) {
				how := string(r.Status)
				if r.Error != nil {
					how = r.Error.Code
				}
				ran = append(ran, how)
			}
			return true
		})
		if got := strings.Join(ran, " "); got != c.ran || note != c.note {
			t.Errorf("%s\n got %s, %q\nwant %s, %q", c.line, got, note, c.ran, c.note)
		}
	}
}

// A piped script stops at the first statement that confirms a failure.
func TestLinesOfHaltedScript(t *testing.T) {
	for _, c := range []struct {
		script      string
		wantWritten string
		wantLine    int // of the first failure
		wantNotRun  int
	}{
		{"a: COMMIT\nPUT x 1; a: AWAIT a; PUT y 1; b: PUT z 1", "x", 1, 2},
		{"a: COMMIT\na: PUT x 1; GTE y; b: PUT z 1", "", 1, 3},
		{"a: COMMIT; b: PUT x 1; a: PUT y 1\nPUT z 1", "", 1, 3},
		{"a: COMMIT; b: PUT x 1\nPUT y 1\na: PUT z 1", "y", 1, 1},
		{"a: COMMIT\nPUT x 1\nBACK 2\nPUT y 1", "x", 1, 1},
		{"a: COMMIT; SAY x\nPUT y 1\na: PUT z 1", "y", 1, 1},
		{"GTE x; PUT y 1\nb: PUT z 1", "", 1, 2},
		{"PUT x 1; GTE x; PUT y 1", "", 1, 2},
		{"PUT x 1; a: COMMIT\nPUT y 1\nBACK\nPUT z 1\na: GET x", "x z", 1, 1},
		{"a: GET x\nb: COMMIT\na: COMMIT\nRESET\nPUT x 1", "", 2, 1},
		{"a: BEGIN; LOCK x; PUT x 1; b: BEGIN; LOCK x\na: COMMIT; PUT y 1\nb: ROLLBACK", "x y", 1, 1},
	} {
		s := newOnEngine(t, Config{Policy: Stop})
		for i, line := range strings.Split(c.script, "\n") {
			stmts, _ := lang.ParseLine(line, i+1)
			if s.Halted() {
				s.script.leaveOut(stmts)
				continue
			}
			s.Line(stmts, func(rest []lang.Statement) bool {
				s.Execute(rest[0], Place{File: "-"})
				return !s.Halted()
			})
		}
		if !s.Halted() {
			t.Fatalf("%q has not halted", c.script)
		}
		got := row(strings.Join(s.Keys("", 9), " "), s.Failures()[0].Line, s.script.notRun)
		if want := row(c.wantWritten, c.wantLine, c.wantNotRun); got != want {
			t.Errorf("%q: keys, line and count are %s, want %s", c.script, got, want)
		}
	}
}
