package fault_test

import (
	"errors"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
	"conclave/engine/view"
)

func TestRefusals(t *testing.T) {
	// The range of bob has replicas on n1, n2 and n3.
	c := enginetest.Cluster(t, engine.Options{Nodes: 5, Replicas: 3, Splits: []string{"j", "m", "p", "s"}})
	enginetest.Must(t, errors.Join(c.Kill("n2"), c.Kill("n3"), c.Kill("n5")))
	for _, test := range []struct {
		rule      string
		got, want error
	}{
		{"KILL needs a node of the cluster", c.Kill("n6"), view.ErrNoSuchNode},
		{"KILL needs a running node", c.Kill("n2"), view.ErrNodeDown},
		{"KILL AT needs a node", c.KillAt("", "votes.in", 1), view.ErrNoSuchNode},
		{"KILL AT needs a crash point", c.KillAt("n1", "votes", 1), view.ErrNoSuchPoint},
		{"KILL AT counts from 1", c.KillAt("n1", "votes.in", 0), view.ErrLimit},
		{"RECOVER needs a node that is down", c.Recover("n1"), view.ErrNodeUp},
		{"PARTITION checks every group", c.Partition([][]string{{"n1"}, {"n6"}}), view.ErrNoSuchNode},
		{"DROP checks the receiver", c.Drop("n1", "n6", 1), view.ErrNoSuchNode},
		{"DROP takes no negative count", c.Drop("n1", "n4", -1), view.ErrLimit},
		{"DUP takes no negative count", c.Duplicate("n1", "n4", -1), view.ErrLimit},
		{"DELAY takes no negative time", c.Delay("n1", "n4", -1), view.ErrLimit},
		{"DELIVER needs a message in flight", c.Deliver(999), view.ErrNoSuchMessage},
		{"CHECKPOINT needs a running node", c.Checkpoint("n2"), view.ErrNodeDown},
		{"CORRUPT needs a record", c.Corrupt("n1", 999), view.ErrLimit},
		{"D7: RESOLVE needs a transaction in doubt", c.Resolve(1, true, "n1"), view.ErrNoSuchTxn},
		{"SPLIT makes no empty range", c.Split("j", ""), view.ErrLimit},
		{"LEAD needs a running node", c.Lead("bob", "n2"), view.ErrNodeDown},
		{"Q11: MOVE needs a source", c.MoveReplica("bob", "", "n4"), view.ErrLimit},
		{"Q11: a node has one replica of a range", c.MoveReplica("bob", "n2", "n1"), view.ErrLimit},
		{"Q11: MOVE needs a running target", c.MoveReplica("bob", "n1", "n5"), view.ErrNodeDown},
		{"Q11: MOVE needs a quorum", c.MoveReplica("bob", "n1", "n4"), view.ErrUnavailable},
	} {
		if !errors.Is(test.got, test.want) {
			t.Errorf("%s: got %v, want %v", test.rule, test.got, test.want)
		}
	}
	hasFault := len(c.ArmedCrashPoints()) > 0 || !c.Reaches("n1", "n4")
	if _, links := c.Network(); hasFault || len(links) > 0 {
		t.Error("a refused statement has left a fault")
	}
}

func TestPartition(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{Nodes: 4})
	for _, test := range []struct {
		rule   string
		groups [][]string
		links  string // the pairs that reach each other
	}{
		{"the unnamed nodes form one group", [][]string{{"n1"}}, "n2-n3 n2-n4 n3-n4"},
		{"a partition replaces the previous one", [][]string{{"n1", "n3"}}, "n1-n3 n2-n4"},
		{"named groups are cut off from each other", [][]string{{"n1"}, {"n2"}}, "n3-n4"},
	} {
		enginetest.Must(t, c.Partition(test.groups))
		var links []string
		for i, a := range c.NodeNames() {
			for _, b := range c.NodeNames()[i+1:] {
				if c.Reaches(a, b) || c.Reaches(b, a) {
					links = append(links, a+"-"+b)
				}
			}
		}
		if got := strings.Join(links, " "); got != test.links {
			t.Errorf("%s: got %s, want %s", test.rule, got, test.links)
		}
	}
}

// A participant that starts before its coordinator must inquire again (rule D3).
func TestRecoverResolvesInEitherOrder(t *testing.T) {
	for _, order := range [][]string{{"n1", "n2"}, {"n2", "n1"}} {
		for point, want := range map[string]string{"votes.in": "", "decision.logged": "1"} {
			c := enginetest.Cluster(t, engine.Options{})
			txn := enginetest.Begin(t, c, engine.TxnOptions{Node: "n2"})
			enginetest.Must(t, errors.Join(txn.Put("bob", "1"), txn.Put("zoe", "1"), c.KillAt("n2", point, 1)))
			c.Settle(txn.Submit(engine.Op{Kind: engine.OpCommit}))
			enginetest.Must(t, errors.Join(c.Kill("n1"), c.Recover(order...)))
			if doubts := c.InDoubt(); len(doubts) > 0 {
				t.Errorf("RECOVER %v after a crash at %s leaves in doubt %+v", order, point, doubts)
			} else if got := enginetest.Read(t, c, "bob"); got != want {
				t.Errorf("RECOVER %v after a crash at %s: bob is %q, want %q", order, point, got, want)
			}
		}
	}
}

func TestEachBreakpointPausesItsOwnNode(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{})
	txn := enginetest.Begin(t, c, engine.TxnOptions{Node: "n2"})
	enginetest.Must(t, errors.Join(txn.Put("bob", "1"), txn.Put("zoe", "1"),
		c.Break("", "decision.received"), c.Break("n3", "vote.sent"), c.Break("n1", "votes.in")))
	c.Settle(txn.Submit(engine.Op{Kind: engine.OpCommit}))
	var stops []string
	for ; c.Paused(); c.Run(0) {
		at, _ := c.PausedAt()
		stops = append(stops, at.Node+" "+at.Point)
	}
	if got := strings.Join(stops, ", "); got != "n3 vote.sent, n1 decision.received, n3 decision.received" {
		t.Errorf("the cluster pauses at %s", got)
	}
}
