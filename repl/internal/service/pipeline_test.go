package service_test

import (
	"flag"
	"fmt"
	"testing"

	_ "conclave/engine/enginetest/steady"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

var changes = flag.Int("changes", testsize.PickExhaustive(1000, 5000), "how many changes the pipeline copies")

// script returns a function that runs a line, and a map that counts errors by code.
func script(t *testing.T) (exec func(format string, args ...any), errorCounts map[string]int) {
	s, err := session.New(session.Config{Policy: session.Stop})
	if err != nil {
		t.Fatal(err)
	}
	errorCounts = map[string]int{}
	t.Cleanup(func() {
		if s.End(); len(s.Failures()) > 0 {
			t.Error(s.Failures())
		}
	})
	return func(format string, args ...any) {
		stmts, _ := lang.ParseLine(fmt.Sprintf(format, args...), 1)
		for _, st := range stmts {
			s.Stream(st, session.Place{File: "-"}, func(r *session.Result) {
				if r.Error != nil {
					errorCounts[r.Error.Code]++
				}
			})
		}
	}, errorCounts
}

// TestPipeline copies changes through ten node crashes in the middle of a reaction, each followed
// by a crash of the service. A duplicate copy would fail its CPUT.
func TestPipeline(t *testing.T) {
	exec, errorCounts := script(t)
	exec("SET gc on; WHEN copy PREFIX order/ DO CPUT copy/{key} NIL {value} & INCR total {value}")
	crashes := []string{
		"n1 AT decision.logged", "n3 AT vote.sent", "n1 AT votes.in", "n3 AT decision.received",
		"n1 AT client.told 2",
	}
	n, part := *changes, *changes/10
	for i := range n {
		switch i % part {
		case part / 2:
			exec("KILL %s", crashes[i/part%len(crashes)])
		case part - 1:
			exec("KILL copy; RECOVER ALL; RECOVER copy")
		}
		exec("PUT order/%d %d", i, i)
	}
	exec("GET total => %d; SCAN PREFIX copy/ => ROWS %d", n*(n-1)/2, n)
	exec("STATS => name=crashes value=10; CHECK => CHECK PASS")
	if len(errorCounts) > 0 {
		t.Error(errorCounts)
	}
}

func TestServiceCycleIsStopped(t *testing.T) {
	exec, errorCounts := script(t)
	exec("WHEN ping PREFIX a DO INCR b; WHEN pong PREFIX b DO INCR a; WHEN other PREFIX c DO INCR d")
	exec("PUT a 0 => OK; GET a => 500; GET b => 500; PUT c 1; GET d => 1")
	if errorCounts["LIMIT"] != 2 {
		t.Error(errorCounts)
	}
}

func TestBacklogIsNotACycle(t *testing.T) {
	testsize.NeedFull(t)
	exec, _ := script(t)
	exec("WHEN one PREFIX a DO PUT b{key} 1; WHEN two PREFIX b DO INCR n; BEGIN")
	for i := range 4200 {
		exec("PUT a%d 1", i)
	}
	exec("COMMIT; GET n => 4200")
}

func TestPositionWritesAreSkipped(t *testing.T) {
	exec, _ := script(t)
	exec("WHEN one PREFIX w DO INCR a; WHEN two PREFIX w DO INCR a; PUT wine 1; GET a => 2")
}
