package session

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang/play"
	"conclave/util/testutil/testsize"
)

// lastOrder returns the latest order that PLAY has reported among results, or else previous.
func lastOrder(results []Result, previous string) string {
	for _, r := range slices.Backward(results) {
		if _, isPlay := r.Stmt.(play.Stmt); isPlay && r.HasValue {
			return r.Value.S
		}
	}
	return previous
}

func TestPlayOrderAfterStatementsOfTheUser(t *testing.T) {
	const blocked = "locking\nPLAY w1(A) w2(A)\n"
	const crossed = "locking\nPLAY w1(A) w2(B) w1(B)\n"
	const crashed = "optimistic\nKILL n1 AT %s\nPLAY w2(B) w1(A) w1(z) c1 c2\nRECOVER n1"
	for _, c := range []struct{ script, want string }{
		{"pessimistic\nPLAY w1(A) w2(A)\nT1: COMMIT", "w1(A) c1 a2"},
		{crossed + "T2: PUT A 1", "w1(A) w2(B) a2 w1(B)"},
		{crossed + "SET dialect postgres\nT2: SELECT 1/0", "w1(A) w2(B) a2 w1(B)"},
		{blocked + "T1: PREPARE p\nCOMMIT PREPARED p", "w1(A) c1 w2(A)"},
		{blocked + "T1: PREPARE p\nROLLBACK PREPARED p", "w1(A) a1 w2(A)"},
		{blocked + "KILL T1\nADVANCE 60s", "w1(A) a1 w2(A)"},
		{fmt.Sprintf(crashed, "decision.logged"), "w2(B) w1(A) w1(z) c1 a2"},
		{fmt.Sprintf(crashed, "votes.in"), "w2(B) w1(A) w1(z) a2 a1"},
	} {
		results := exec(t, newOnEngine(t, Config{}), "SET mode "+c.script)
		if got := lastOrder(results, ""); got != c.want {
			t.Errorf("%s\nthe order is %q, want %q", c.script, got, c.want)
		}
	}
}

// orderInTrace reads the order from the statements and replies in the trace. Without latency, a
// reply precedes those that it causes. Statements that PLAY does not use are left out.
func orderInTrace(s *Sessions) string {
	var steps []string
	submitted := map[uint64]string{}
	hasEnded := map[uint64]bool{}
	for _, v := range s.cluster.Trace(0) {
		number := strings.TrimPrefix(s.Owner(v.Txn), "T")
		isReply := v.EventKind() == engine.TraceReply
		isAbort := v.ReplyType() == view.ReplyAborted || v.ReplyType() == view.ReplyRolledBack
		switch {
		case hasEnded[v.Txn]:
		case v.EventKind() == engine.TraceSubmit:
			submitted[v.Txn] = ""
			if kind := map[string]string{"GET": "r", "PUT": "w"}[strings.Fields(v.Detail)[0]]; kind != "" {
				submitted[v.Txn] = fmt.Sprintf("%s%s(%s)", kind, number, v.Key())
			}
		case v.EventKind() == engine.TraceWounded, isReply && isAbort:
			steps = append(steps, "a"+number)
			hasEnded[v.Txn] = true
		case isReply && v.ReplyType() == view.ReplyCommitted:
			steps = append(steps, "c"+number)
			hasEnded[v.Txn] = true
		case isReply && submitted[v.Txn] != "":
			steps = append(steps, submitted[v.Txn])
		}
	}
	return strings.Join(steps, " ")
}

// The user ends the transactions of a schedule, or makes them victims. Without latency the order must
// be that of the trace. With latency, two-phase locking must allow it.
func TestPlayOrderFollowsTrace(t *testing.T) {
	statements := []string{"COMMIT", "COMMIT", "ROLLBACK", "DELETE A", "DELETE B", "DELETE C"}
	numChecked := 0
	for seed := range uint64(testsize.Scale(150, 600, 6000)) {
		r := rand.New(rand.NewPCG(seed, 2))
		pick := func(words ...string) string { return words[r.IntN(len(words))] }
		hasLatency := seed%3 == 0
		script := "CLUSTER NODES 3 SPLIT B C\nSET mode " + pick("locking", "pessimistic")
		if hasLatency {
			script = fmt.Sprintf("CLUSTER NODES 3 SEED %d SPLIT B C REPLICAS %s LATENCY 1ms 9ms\n"+
				"SET mode locking", seed, pick("1", "3"))
		}
		script += "\nSET deadlock " + pick("detect", "wait-die", "wound-wait") + "\nPLAY"
		for range 4 + r.IntN(6) {
			script += fmt.Sprintf(" %s%d(%s)", pick("r", "w", "w"), 1+r.IntN(4), pick("A", "B", "C"))
		}
		s := newOnEngine(t, Config{})
		order := lastOrder(exec(t, s, script), "")
		for i := 0; i < 20 && s.play.isActive; i++ {
			name := play.Session(1 + r.IntN(4))
			if s.TxnOf(name) == 0 {
				continue
			}
			line := name + ": " + pick(statements...)
			script += "\n" + line
			order = lastOrder(exec(t, s, line), order)
			numChecked++
			if hasLatency {
				checkStrict2PL(t, script, order)
			} else if want := orderInTrace(s); order != want {
				t.Fatalf("%s\nthe order is  %s\nthe trace has %s", script, order, want)
			}
		}
	}
	if numChecked < 100 {
		t.Errorf("only %d orders were checked", numChecked)
	}
}

// orderOfResults returns the steps as their results list them, without waits and BEGINs.
func orderOfResults(results []Result) string {
	var steps []string
	for _, r := range results {
		switch {
		case !isPlayedStep(&r), r.Status == Waiting, r.Begun != nil:
		case r.Error != nil:
			steps = append(steps, fmt.Sprint("a", numberOf(r.Session)))
		default:
			steps = append(steps, r.Subject)
		}
	}
	return strings.Join(steps, " ")
}

func TestVictimPrecedesTheStepsThatGetItsLocks(t *testing.T) {
	const blocked = "SET deadlock wound-wait; PLAY b1 b2 b3 w2(A) w2(B) r3(B) c3"
	for script, want := range map[string]string{
		blocked + " w1(A) c1 c2":       "w2(A) w2(B) a2 w1(A) r3(B) c3 c1",
		blocked + "\nT1: PUT A 1":      "w2(A) w2(B) a2 r3(B) c3",
		"PLAY w1(A) w2(B) w2(A) w1(B)": "w1(A) w2(B) a2 w1(B)",
	} {
		results := exec(t, newOnEngine(t, Config{}), "SET mode locking; "+script)
		if got := orderOfResults(results); got != want {
			t.Errorf("%s\nthe results are %q, want %q", script, got, want)
		}
	}
}

func TestResultsOfPlayFollowItsOrder(t *testing.T) {
	for seed := range uint64(testsize.Scale(150, 600, 6000)) {
		r := rand.New(rand.NewPCG(seed, 3))
		pick := func(words ...string) string { return words[r.IntN(len(words))] }
		script := fmt.Sprintf("CLUSTER NODES 3 SEED %d SPLIT B C %s\nSET mode %s; SET deadlock %s\nPLAY",
			seed, pick("", "LATENCY 1ms 9ms", "REPLICAS 3 LATENCY 1ms 9ms"),
			pick("locking", "pessimistic"), pick("detect", "wait-die", "wound-wait"))
		for range 4 + r.IntN(8) {
			script += fmt.Sprintf(" %s%d(%s)", pick("r", "w", "w"), 1+r.IntN(4), pick("A", "B", "C"))
		}
		for _, i := range r.Perm(4) {
			script += fmt.Sprintf(" %s%d", pick("c", "c", "a"), i+1)
		}
		results := exec(t, newOnEngine(t, Config{}), script)
		if got, want := orderOfResults(results), lastOrder(results, ""); got != want {
			t.Fatalf("%s\nthe results are %s\nthe order is    %s", script, got, want)
		}
	}
}
