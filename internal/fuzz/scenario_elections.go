package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// Some Raft rules matter only after five or six faults in a particular order, which uniform random
// choice does not produce. This scenario follows templates of such fault sequences. It picks a
// template and the role of each node at random, omits some steps, and runs the usual clients
// between templates. A template asserts nothing; the usual checkers apply.
var electionScenario = &scenario{
	name: "elections", checkers: checkers{newRaftChecker},
	plan: func(p *plan, r *rand.Rand) {
		p.nodes, p.letters, p.theme, p.length = 4, []string{"a", "i"}, noTheme, 80+r.IntN(80)
	},
	setup: func(p *plan, _ *rand.Rand, lines []string) []string {
		lines[0] = fmt.Sprintf("CLUSTER NODES 4 REPLICAS 3 SEED %d", p.seed)
		for n := 1; n <= p.nodes; n++ {
			lines = append(lines, fmt.Sprintf("USE at_n%d ON n%d", n, n))
		}
		return append(lines, "LATENCY 1ms", "SET sync 2ms", "SET election 1s", "AUTO OFF")
	},
	next: (*generator).nextElectionStatement,
}

// electionTemplates are comma-separated steps. $L is the leader of the first range, $A and $B are
// its followers, $X has no replica of it, and $V is a fresh value. A step is a statement or one of
// the abbreviations that expandStep defines.
var electionTemplates = []string{
	// A leader is partitioned without noticing, and later leads again (rules Q3, Q5, Q6 in
	// docs/internals/protocol.md).
	"isolate $L, put $L, campaign $A, put $A, HEAL, wait, campaign $L, get $L",
	"isolate $L, put $L, campaign $A, HEAL, wait, campaign $L, get $L",
	"isolate $L, campaign $A, put $A, get $L",
	// A replica that has missed an entry becomes a candidate (Q1).
	"isolate $A, put $L, KILL $L, HEAL, campaign $A, get $A",
	// A read waits for a new leader that does not yet know the commit index (Q5).
	"BREAK $L entry.committed, put $L, isolate $L, BREAK CLEAR, RUN 9ms, get $A, campaign $A",
	// Two candidates ask the same voter, concurrently or before and after it crashes (Q1).
	"KILL $L, RECOVER $L, DROP $A $B 40, DROP $B $A 40, wait, LEAD a ON $A, campaign $B, " +
		"isolate $B, ADVANCE 400ms, put $A, isolate $A, get $B, ADVANCE 700ms",
	"isolate $B, KILL $L, RECOVER $L, KILL $L AT vote.cast, campaign $A, " +
		"isolate $A, RECOVER $L, campaign $B, " +
		"isolate $B, ADVANCE 400ms, put $A, isolate $A, get $B, ADVANCE 700ms",
	// Figure 8 of the Raft paper: two leaders have conflicting entries, and a failing disk keeps
	// only some of the older ones (Q2).
	"isolate $L $X, put $L, put $X, KILL $L, KILL $B AT vote.cast, campaign $A, KILL $A, HEAL, " +
		"RECOVER $L, RECOVER $B, KILL $B AT vote.cast, campaign $L, campaign $L, " +
		strings.Repeat("isolate $B, RECOVER $B, wait, DISK $B FAIL, DUP $L $B 9, isolate $A, "+
			"ADVANCE 400ms, DISK $B OK, ", 3) +
		"KILL $L, RECOVER $A, RECOVER $B, campaign $A, campaign $A, put $A",
	// A partition separates the old configuration from the new one (Q11).
	"BREAK move.caught-up, olga: MOVE a FROM $B TO $X, wait, isolate $L $X, DELAY $L $X 200ms, " +
		"BREAK CLEAR, RUN 1ms, put $L, campaign $A, put $A, ADVANCE 700ms",
	// A replica misses a transaction in flight, installs a snapshot, and becomes leader (Q10).
	"isolate $A, " + untilVotesIn + "DELAY $X $L 500ms, BREAK CLEAR, RUN 1ms, " +
		"CHECKPOINT $L, wait, HEAL, wait, campaign $A",
	// A range is split while a PREPARE to it is in flight, and then the coordinator crashes (Q7).
	"at_$X: BEGIN SERIALIZABLE, get $X, at_$X: PUT k$Va 1, at_$X: PUT k$Vz 1, SPLIT k$Vm, " +
		"at_$X: COMMIT, KILL $X AT client.told, wait, at_$L: GET k$Vz, ADVANCE 3s",
	// The coordinator crashes while its DECIDE message is delayed (Q8).
	untilVotesIn + "DELAY $X $L 500ms, KILL $X AT decision.appended, BREAK CLEAR, RUN 1ms, ADVANCE 1s",
	untilVotesIn + "DELAY $X $L 500ms, DROP $L $X 40, KILL $X AT decision.appended, " +
		"BREAK CLEAR, RUN 1ms, ADVANCE 1s",
}

const untilVotesIn = "BREAK $X votes.in, at_$X: BEGIN, at_$X: PUT a3 $V, at_$X: PUT i3 $V, " +
	"at_$X: COMMIT, wait, "

// nextElectionStatement occasionally queues a template, followed by statements that heal its
// faults. Otherwise it returns a client statement or advances time.
func (gen *generator) nextElectionStatement() string {
	gen.manual = true
	if gen.chance(850) {
		if gen.chance(500) {
			return gen.clientStatement()
		}
		return "ADVANCE " + millis(1+gen.IntN(20))
	}
	g := gen.Cluster().Groups()[0]
	free := gen.nonMembers(&g)
	others := slices.DeleteFunc(nodes(gen.Cluster(), ""), func(n string) bool {
		return n == g.Leader || slices.Contains(free, n)
	})
	if len(others) != 2 || len(free) != 1 {
		return "RECOVER ALL"
	}
	i := gen.IntN(2)
	roles := strings.NewReplacer(
		"$L", g.Leader, "$A", others[i], "$B", others[1-i], "$X", free[0], "$V", gen.freshValue())
	for step := range strings.SplitSeq(roles.Replace(gen.oneOf(electionTemplates...)), ", ") {
		if !gen.chance(15) {
			gen.queue = append(gen.queue, gen.expandStep(step)...)
		}
	}
	gen.queue = append(gen.queue, "KILL CLEAR", "BREAK CLEAR", "HEAL", "RECOVER ALL", "RUN",
		"ADVANCE 3s")
	return "CHECK"
}

// expandStep returns the statements for one step of a template.
func (gen *generator) expandStep(step string) []string {
	const pause = "ADVANCE 40ms"
	switch word, rest, _ := strings.Cut(step, " "); word {
	case "wait":
		return []string{pause}
	case "isolate":
		return []string{gen.isolate(strings.Fields(rest)...)}
	case "put":
		return []string{"at_" + rest + ": PUT a3 " + gen.freshValue(), pause}
	case "get":
		return []string{"at_" + rest + ": GET a3", pause}
	case "campaign":
		return []string{gen.asOperator("LEAD a ON " + rest), pause}
	}
	return []string{step}
}
