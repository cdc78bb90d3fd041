package inspect_test

import (
	"errors"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/enginetest"
	"conclave/engine/protocol"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// pauseCommit pauses a commit of bob and zoe when its coordinator n2 reaches a crash point.
func pauseCommit(t *testing.T, c *engine.Cluster, point string, n3VotesNo bool) {
	txn := enginetest.Begin(t, c, engine.TxnOptions{Node: "n2"})
	enginetest.Must(t, errors.Join(txn.Put("bob", "1"), txn.Put("zoe", "1")))
	if n3VotesNo {
		enginetest.Store(t, c, "zoe", "2")
	}
	enginetest.Must(t, c.Break("n2", point))
	c.Settle(txn.Submit(engine.Op{Kind: engine.OpCommit}))
	if !c.Paused() {
		t.Fatalf("n2 does not reach %s", point)
	}
}

// The verdict is what the coordinator will answer to a participant in doubt.
func TestVerdict(t *testing.T) {
	for _, test := range []struct {
		rule      string
		protocol  protocol.ID
		point     string
		n3VotesNo bool
		ifUp      string
		ifDown    string
	}{
		{"D3: no record means abort", protocol.TwoPhase, "votes.in", false, view.DecisionUndecided, view.DecisionAbort},
		{"D6: COMMIT survives", protocol.TwoPhase, "decision.logged", false, view.DecisionCommit, view.DecisionCommit},
		{"C15: PREPARING alone means abort", protocol.Basic, "votes.in", false, view.DecisionUndecided, view.DecisionAbort},
		{"C15: COMMIT overrides PREPARING", protocol.Basic, "decision.logged", false, view.DecisionCommit, view.DecisionCommit},
		{"C15: ABORT survives", protocol.Basic, "decision.logged", true, view.DecisionAbort, view.DecisionAbort},
		{"H6: no record means unknown", protocol.ThreePhase, "votes.in", false, view.DecisionUndecided, view.DecisionUnknown},
		{"H6: COMMIT survives", protocol.ThreePhase, "decision.logged", false, view.DecisionCommit, view.DecisionCommit},
	} {
		t.Run(test.rule, func(t *testing.T) {
			settings := engine.Settings{Protocol: engine.Protocol(test.protocol)}
			c := enginetest.Cluster(t, engine.Options{Settings: settings})
			check := func(verdict string, isReachable bool) {
				t.Helper()
				doubts := c.InDoubt()
				if len(doubts) == 0 || doubts[0].Verdict != verdict || doubts[0].Reachable != isReachable {
					t.Errorf("want the verdict %s and Reachable %t, got %+v", verdict, isReachable, doubts)
				}
			}
			pauseCommit(t, c, test.point, test.n3VotesNo)
			check(test.ifUp, true)
			enginetest.Must(t, c.Partition([][]string{{"n1"}}))
			check(test.ifUp, false)
			c.SetAuto(false)
			enginetest.Must(t, c.Kill("n2"))
			check(test.ifDown, false)
		})
	}
}

func TestVerdictIgnoresACorruptCommit(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{})
	pauseCommit(t, c, "decision.logged", false)
	enginetest.Must(t, errors.Join(c.Kill("n2"), c.Corrupt("n2", 1)))
	if got := c.InDoubt()[0].Verdict; got != view.DecisionAbort {
		t.Errorf("the verdict is %s, but recovery drops the record (W2)", got)
	}
}

// A heuristic decision at the range with the transaction record is not the outcome (rule D7).
func TestVerdictIgnoresAHeuristicDecision(t *testing.T) {
	for commit, progress := range map[bool]tooling.Progress{true: tooling.HeuristicCommit, false: tooling.HeuristicAbort} {
		c := enginetest.Cluster(t, engine.Options{Settings: engine.Settings{Protocol: engine.Percolator}})
		pauseCommit(t, c, "votes.in", false)
		enginetest.Must(t, errors.Join(c.Kill("n2"), c.Resolve(1, commit, "n1")))
		verdict, decision := c.InDoubt()[0].Verdict, c.PercolatorLocks()[0].Decision
		if verdict != view.DecisionAbort || decision != view.DecisionUndecided {
			t.Errorf("commit %t: the verdict is %s, and the primary says %s", commit, verdict, decision)
		}
		if got := c.Tooling().Progress(1)["n1"]["r1"]; got != progress {
			t.Errorf("commit %t: the progress of n1 is %d, want %d", commit, got, progress)
		}
	}
}

// PROMISED ends the presumption of abort, also from a checkpoint (rule C10).
func TestVerdictOfAPreparedTxn(t *testing.T) {
	for _, hasCheckpoint := range []bool{false, true} {
		c := enginetest.Cluster(t, engine.Options{})
		for _, key := range []string{"zed", "zoe"} {
			txn := enginetest.Begin(t, c, engine.TxnOptions{})
			enginetest.Must(t, errors.Join(txn.Put(key, "1"), txn.Prepare(key)))
		}
		enginetest.Must(t, errors.Join(c.Drop("n1", "n3", 1), c.RollbackPrepared("zed")))
		if hasCheckpoint {
			enginetest.Must(t, c.Checkpoint("n1"))
		}
		enginetest.Must(t, c.Kill("n1"))
		if got := c.InDoubt(); got[0].Verdict != view.DecisionAbort || got[1].Verdict != view.DecisionUndecided {
			t.Errorf("checkpoint %t: want abort and undecided, got %+v", hasCheckpoint, got)
		}
	}
}

// A record counts once it is durable (rules C2 and C8).
func TestViewsAroundASync(t *testing.T) {
	for kind, record := range map[engine.OpKind]string{engine.OpCommit: view.RecordCommit, engine.OpPrepare: view.RecordPreparedTxn} {
		c := enginetest.Cluster(t, engine.Options{Settings: engine.Settings{Sync: time.Millisecond}})
		txn := enginetest.Begin(t, c, engine.TxnOptions{Node: "n2"})
		enginetest.Must(t, errors.Join(txn.Put("bob", "1"), txn.Put("zoe", "1")))
		c.SetAuto(false)
		txn.Submit(engine.Op{Kind: kind, Key: "p"})
		c.Run(1500 * time.Microsecond)
		status, _ := c.Status(1)
		if status.Records[1].Record != record || status.Outcome != view.OutcomeActive || c.InDoubt()[0].Verdict != view.DecisionUndecided {
			t.Errorf("during the sync of %s: %+v, %+v", record, status, c.InDoubt())
		}
		enginetest.Must(t, c.Kill("n2"))
		if _, isPrepared := c.PreparedByID(1); isPrepared {
			t.Errorf("T1 counts as prepared after a crash during the sync of %s", record)
		}
	}
}
