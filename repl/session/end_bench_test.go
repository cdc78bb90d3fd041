package session

import (
	"fmt"
	"testing"

	"conclave/repl/lang"
)

// BenchmarkManySessions runs the same lines in each of n sessions, and then End. Each result has a diagnosis, whose
// cost must not depend on the other sessions.
func BenchmarkManySessions(b *testing.B) {
	const inDoubt = "PUT mia 1; KILL n2 AT decision.sent.first; BEGIN ON n2; MSET bob 1 zoe 1; COMMIT; KILL n1"
	for _, bench := range []struct{ name, first, each, last string }{
		{name: "waiting at the end", each: "BEGIN; LOCK k"},
		{name: "busy", each: "BEGIN; LOCK k; PUT k 1"},
		{name: "failed write", first: "KILL n3", each: "BEGIN; INCR zoe"},
		{name: "busy in doubt", first: inDoubt + "; CORRUPT n2 1", each: "GET zoe; GET zoe"},
		{name: "locked in doubt", first: inDoubt, each: "BEGIN; LOCK zoe NOWAIT"},
		{name: "why of a waiter", each: "BEGIN; LOCK k SHARED", last: "w: BEGIN; LOCK k; WHY; WHY k"},
	} {
		for _, n := range []int{1_000, 10_000} {
			b.Run(fmt.Sprintf("%s/sessions=%d", bench.name, n), func(b *testing.B) {
				for b.Loop() {
					s, _ := New(Config{Policy: Prompt})
					executeLine(s, bench.first)
					for i := range n {
						executeLine(s, fmt.Sprintf("s%d: %s", i, bench.each))
					}
					executeLine(s, bench.last)
					s.End()
				}
			})
		}
	}
}

func executeLine(s *Sessions, line string) {
	stmts, _ := lang.ParseLine(line, 1)
	for _, st := range stmts {
		s.Execute(st, Place{File: "-"})
	}
}
