package client_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/enginetest"
)

// Each COMMIT has the coordinator n2, and the participants n1 and n3.
func TestResultOfCommit(t *testing.T) {
	crash := func(node, point string) func(*engine.Cluster) {
		return func(c *engine.Cluster) {
			if point == "" {
				enginetest.Must(t, c.Kill(node))
			} else {
				enginetest.Must(t, c.KillAt(node, point, 1))
			}
		}
	}
	overwrite := func(c *engine.Cluster) { enginetest.Store(t, c, "zoe", "2") }
	for _, test := range []struct {
		rule   string
		before func(*engine.Cluster)
		want   error
		stat   string // the row of STATS that counts it
	}{
		{"the first committer wins", overwrite, engine.ErrConflict, "aborts-conflict"},
		{"a participant that is down aborts it", crash("n3", ""), engine.ErrUnavailable, "aborts-unavailable"},
		{"a crash after a yes vote does not abort it", crash("n3", "vote.sent"), nil, "commits"},
		{"U1: a crash before PREPARE aborts it", crash("n2", ""), engine.ErrUnavailable, "aborts-unavailable"},
		{"U1: a crash before the decision", crash("n2", "votes.in"), engine.ErrOutcomeUnknown, "unknown-outcomes"},
		{"U1: a crash after the decision", crash("n2", "decision.logged"), engine.ErrOutcomeUnknown, "unknown-outcomes"},
	} {
		c := enginetest.Cluster(t, engine.Options{})
		txn := enginetest.Begin(t, c, engine.TxnOptions{Node: "n2"})
		enginetest.Must(t, errors.Join(txn.Put("bob", "1"), txn.Put("zoe", "1")))
		test.before(c)
		if _, err := txn.Commit(); !errors.Is(err, test.want) {
			t.Errorf("%s: got %v, want %v", test.rule, err, test.want)
		}
		if n := stat(c, test.stat); n != 1 {
			t.Errorf("%s: %s is %d, want 1", test.rule, test.stat, n)
		}
	}
}

func stat(c *engine.Cluster, name string) int64 {
	for _, s := range c.Stats() {
		if s.Name == name {
			return s.Value
		}
	}
	return -1
}

// Simultaneous increments conflict, and one of them wins each round of attempts.
func TestAutocommitRetries(t *testing.T) {
	for _, test := range []struct {
		rule          string
		numStatements int
		isClientGone  bool
		numFailures   int
		sum           string
	}{
		{"a conflict is retried", 2, false, 0, "2"},
		{"a statement has ten attempts", 10, false, 0, "10"},
		{"a statement has no eleventh attempt", 11, false, 1, "10"},
		{"nothing is retried for a client that is gone", 3, true, 2, "1"},
	} {
		c := enginetest.Cluster(t, engine.Options{})
		tickets := make([]*engine.Ticket, test.numStatements)
		for i := range tickets {
			tickets[i] = c.SubmitAuto(engine.TxnOptions{}, engine.Op{Kind: engine.OpIncr, Key: "zoe", By: 1})
			if test.isClientGone {
				tickets[i].DisableRetry()
			}
		}
		numFailures := 0
		for _, ticket := range tickets {
			c.Await(ticket)
			if errors.Is(ticket.Result().Err, engine.ErrConflict) {
				numFailures++
			}
		}
		if sum := enginetest.Read(t, c, "zoe"); sum != test.sum || numFailures != test.numFailures {
			t.Errorf("%s: the sum is %s, and %d statements fail", test.rule, sum, numFailures)
		}
	}
}

// Three waiters get their locks in another order than they asked, and a fourth gives up.
func TestFinishedIsInOrderOfCompletion(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{})
	var holders []*engine.Txn
	var tickets []*engine.Ticket
	for _, key := range []string{"ann", "kim", "zoe", "bob"} {
		holder := enginetest.Begin(t, c, engine.TxnOptions{})
		enginetest.Must(t, holder.Lock(key))
		ticket := c.SubmitAuto(engine.TxnOptions{}, engine.Op{Kind: engine.OpPut, Key: key})
		c.Settle(ticket)
		holders = append(holders, holder)
		tickets = append(tickets, ticket)
	}
	enginetest.Must(t, errors.Join(holders[1].Rollback(), tickets[3].Cancel(), holders[2].Rollback(), holders[0].Rollback()))
	want := []*engine.Ticket{tickets[1], tickets[2], tickets[0]}
	if got := c.Finished(); !slices.Equal(got, want) || c.Finished() != nil {
		t.Errorf("got %v, want %v once", got, want)
	}
}

func TestLatencyCountsOnlyTheLastStatementOfAWriter(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{Settings: engine.Settings{Sync: 3 * time.Millisecond}})
	txn := enginetest.Begin(t, c, engine.TxnOptions{})
	enginetest.Must(t, errors.Join(txn.Put("zoe", "1"), txn.Prepare("p")))
	c.Advance(time.Second)
	_, err := c.CommitPrepared("p")
	enginetest.Must(t, err)
	for range 3 {
		enginetest.Store(t, c)
	}
	if got := stat(c, "commit-latency-p50-us"); got != 3000 {
		t.Errorf("the median is %d µs, want the one sync of COMMIT", got)
	}
}
