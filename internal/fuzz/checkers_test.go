package fuzz

import (
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
)

func runLines(s *scenario, script string) *simulation {
	sim := s.newSimulation()
	for line := range strings.SplitSeq(script, "\n") {
		sim.exec(line)
	}
	return sim
}

// T4 retries T2, so it is older than T3 and may wound it. The reverse is a violation.
func TestPreventionCheckerComparesAges(t *testing.T) {
	sim := runLines(preventionScenario, `SET deadlock wound-wait
a: BEGIN PESSIMISTIC
a: PUT x 1
b: INCR x
c: BEGIN READ COMMITTED PESSIMISTIC
c: PUT x 5
a: COMMIT`)
	if len(sim.violations) > 0 || sim.covered[covRetryWon] != 1 {
		t.Fatalf("violations %v, events %v", sim.violations, sim.covered)
	}
	for _, c := range []struct {
		victim, winner uint64
		isAllowed      bool
	}{{3, 4, true}, {4, 3, false}, {2, 4, true}, {4, 2, false}, {1, 4, false}, {3, 2, true}, {2, 3, false}} {
		e := engine.TraceView{RawKind: engine.TraceWounded, Txn: c.victim}
		e.Payload.Other = c.winner
		sim.violations = nil
		if sim.checkers[0].onTrace(sim, &e); sim.hasViolation(wrongPolicy) == c.isAllowed {
			t.Errorf("%+v: violations %v", c, sim.violations)
		}
	}
}

// The decision of PREPARE name is in the log of its coordinator, so a quorum cannot replace that node.
func TestNamedTransactionMayBlockOnItsCoordinator(t *testing.T) {
	const script = `CLUSTER NODES 4 REPLICAS 3
a: BEGIN ON n1
a: PUT ann 1
a: PUT zoe 1
a: PREPARE z
KILL n1`
	sim := runLines(replicaScenario, script+"\n"+longWait)
	if len(sim.violations) > 0 || len(sim.Cluster().InDoubt()) == 0 {
		t.Fatalf("violations %v, in doubt %v", sim.violations, sim.Cluster().InDoubt())
	}
	// A checker that has not seen the PREPARE reports the same state.
	sim.checkers[0] = newRaftChecker()
	if sim.exec(longWait); !sim.hasViolation("blocked") {
		t.Errorf("violations %v", sim.violations)
	}
}

// The coordinator sends no RELEASE to a range to which it has sent UNLOCK, although that may be lost.
func TestLockOutlivesItsLostUnlock(t *testing.T) {
	const script = `AUTO OFF
a: BEGIN READ COMMITTED ON n3
a: LOCK kim SHARED
PARTITION n3 | n1 n2
AUTO ON
RUN
HEAL
a: COMMIT`
	for _, hasSeenLoss := range []bool{true, false} {
		sim := runLines(general, script)
		if !hasSeenLoss {
			sim.lostUnlocks = nil
		}
		if sim.checkQuiescent("at the end"); sim.hasViolation("liveness") == hasSeenLoss {
			t.Errorf("the checker has seen the loss: %t; violations %v", hasSeenLoss, sim.violations)
		}
	}
}

// The first configuration of a move is committed after its target has crashed and was removed.
func TestRemovedLearnerHasNoReplica(t *testing.T) {
	sim := runLines(general, `SET sync 1ms
ADD NODE
AUTO OFF
a: MOVE bob TO n4
KILL n4
b: REMOVE NODE n4`)
	for range 8 {
		sim.exec("STEP")
		if n := sim.Cluster().NodeViews()[3]; n.State != view.NodeRemoved || n.Ranges != 0 {
			t.Fatalf("%+v", n)
		}
	}
}

// A full disk starts a leadership transfer, during which the leader rejects the RELEASE. The
// transferee crashes, so the leader keeps its lock table.
func TestLockOutlivesItsRejectedRelease(t *testing.T) {
	sim := runLines(general, `CLUSTER NODES 3 REPLICAS 3
SET sync 5ms
SET inquiry 10ms
LATENCY 1ms
DELAY n1 n2 100ms
AUTO OFF
carol: BEGIN
carol: GET ac FOR SHARE
bob: PUT a2 v2
SAY n2 crashes before its effect 16
ADVANCE 1s
DISK n1 FULL
KILL n3
RECOVER n3
carol: ROLLBACK
AUTO ON
RUN
DISK n1 OK
HEAL
RECOVER ALL
ADVANCE 1m`)
	if sim.checkQuiescent("at the end"); sim.failed() || len(sim.lostUnlocks) == 0 {
		t.Errorf("violations %v; rejected for %v", sim.violations, sim.lostUnlocks)
	}
}

// The holder's coordinator restarts, and its answer to the inquiry arrives during a leadership
// transfer that fails. The lock stays, and must yield to the next request (L4).
func TestLockOutlivesItsRejectedOutcome(t *testing.T) {
	sim := runLines(general, `CLUSTER NODES 4 REPLICAS 3
LATENCY 1ms 20ms
AUTO OFF
otto: LEAD am ON n2
carol: BEGIN; LOCK a1
ADVANCE 1s
KILL n1
RECOVER n1
olga: REBALANCE
SAY n1 crashes before its effect 3
AUTO ON
RUN
HEAL
RECOVER ALL
RUN
carol: COMMIT
ADVANCE 1m`)
	if sim.checkQuiescent("at the end"); sim.failed() || len(sim.lostUnlocks) == 0 {
		t.Errorf("violations %v; rejected for %v", sim.violations, sim.lostUnlocks)
	}
}

// Bob's commit timestamp is below Alice's whether or not he waits for her lock. The checker is told of a
// lock in both runs, so the run without one looks like a lock that the engine has ignored.
func TestLockCheckerWithSkewedLocalClocks(t *testing.T) {
	for read, isViolation := range map[string]bool{"GET k FOR UPDATE": false, "GET k": true} {
		sim := runLines(lockScenario, `SET timestamps local
PUT k 1
CLOCK n2 OFFSET 5ms
alice: BEGIN READ COMMITTED ON n2`)
		result := sim.exec("alice: " + read)[0]
		locking, _ := lang.ParseLine("GET k FOR UPDATE", 1)
		result.Stmt = locking[0].Node
		sim.checkers[0].onResult(sim, &result)
		sim.exec("bob: PUT k 2; alice: PUT a 1")
		sim.exec("alice: COMMIT")
		if sim.checkers[0].onEnd(sim); sim.hasViolation("lock") != isViolation {
			t.Errorf("%s: violations %v\n%s", read, sim.violations, transcript(sim))
		}
	}
}

// Sue's CANCEL is about the run that her failed SAGA has taken over, not about the run that she has ended.
func TestFailedSagaTakesOverCompensation(t *testing.T) {
	sim := runLines(takeoverScenario, `sue: SAGA order; DO INCR a UNDO INCR a-undone; SAGA END
sid: SAGA order TIMEOUT 1s; DO INCR k UNDO INCR k-undone
KILL n2; ADVANCE 2s
sue: SAGA order
RECOVER n2`)
	cancel := sim.exec("sue: SAGA CANCEL")[0]
	if sim.checkers[0].onEnd(sim); sim.failed() || cancel.Error != nil {
		t.Errorf("violations %v\n%s", sim.violations, transcript(sim))
	}
}

// A SAGA that is rejected leaves its client's run open, so a CANCEL must still compensate the steps.
func TestTakeoverCheckerDetectsMissingCompensation(t *testing.T) {
	sim := runLines(takeoverScenario, "SAGA order; DO INCR a UNDO INCR other\nSAGA order\nSAGA CANCEL")
	if sim.checkers[0].onEnd(sim); !sim.hasViolation("compensation") {
		t.Errorf("violations %v\n%s", sim.violations, transcript(sim))
	}
}
