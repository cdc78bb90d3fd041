package replication_test

import (
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/enginetest"
)

const (
	latency   = 5 * time.Millisecond
	roundTrip = 2 * latency
	lease     = time.Second
)

// replicated returns a cluster in which n1 leads the range of bob.
func replicated(t *testing.T, lease time.Duration) *engine.Cluster {
	settings := engine.Settings{LatencyMin: latency, LeaderLease: lease}
	return enginetest.Cluster(t, engine.Options{Replicas: 3, Settings: settings})
}

// answers reports whether an operation that n1 coordinates succeeds before any election can begin.
func answers(t *testing.T, c *engine.Cluster, kind engine.OpKind) bool {
	op := engine.Op{Kind: kind, Key: "bob", To: "c"}
	c.SetAuto(false)
	var ticket *engine.Ticket
	if kind == engine.OpLock {
		ticket = enginetest.Begin(t, c, engine.TxnOptions{}).Submit(op)
	} else {
		ticket = c.SubmitAuto(engine.TxnOptions{}, op)
	}
	c.RunFor(5 * roundTrip)
	return ticket.Done() && ticket.Result().Err == nil
}

func TestWhatNeedsAQuorum(t *testing.T) {
	one, both := []string{"n2"}, []string{"n2", "n3"}
	for _, test := range []struct {
		rule    string
		lease   time.Duration
		silent  []string // the followers whose messages are lost
		op      engine.OpKind
		answers bool
	}{
		{"Q2: the leader counts towards the quorum", 0, one, engine.OpPut, true},
		{"Q2: a write waits for a quorum", 0, both, engine.OpPut, false},
		{"Q2: a lease does not cover a write", lease, both, engine.OpPut, false},
		{"Q6: one follower confirms a read", 0, one, engine.OpGet, true},
		{"Q6: one follower confirms a grant", 0, one, engine.OpLock, true},
		{"Q6: an earlier round does not confirm a read", 0, both, engine.OpGet, false},
		{"Q6: a grant waits for a quorum", 0, both, engine.OpLock, false},
		{"Q14: a lease covers a read", lease, both, engine.OpGet, true},
		{"Q6: a scan waits for a quorum", 0, both, engine.OpScan, false},
		{"Q14: a lease covers a scan", lease, both, engine.OpScan, true},
		{"Q14: a lease does not cover a grant", lease, both, engine.OpLock, false},
	} {
		c := replicated(t, test.lease)
		enginetest.Read(t, c, "bob")
		for _, name := range test.silent {
			enginetest.Must(t, c.Drop(name, "n1", 1000))
		}
		if got := answers(t, c, test.op); got != test.answers {
			t.Errorf("%s: answered is %t", test.rule, got)
		}
	}
}

// timeOfRead returns the virtual time that a read of bob takes.
func timeOfRead(t *testing.T, c *engine.Cluster) time.Duration {
	began := c.Now()
	enginetest.Read(t, c, "bob")
	return time.Duration(c.Now() - began)
}

func TestEndOfLease(t *testing.T) {
	for _, test := range []struct {
		rule  string
		after time.Duration // from the start of the first read to that of the second
		saves time.Duration
	}{
		{"Q14: a lease lasts nine tenths of leader-lease", lease*9/10 - 1, roundTrip},
		{"Q14: a lease counts from when its round was sent", lease * 9 / 10, 0},
	} {
		c := replicated(t, lease)
		first := timeOfRead(t, c)
		c.Advance(test.after - first)
		if second := timeOfRead(t, c); first-second != test.saves {
			t.Errorf("%s: the reads take %v and %v", test.rule, first, second)
		}
	}
}

func TestLeaseRunsOnLeadersClock(t *testing.T) {
	c := replicated(t, lease)
	enginetest.Must(t, c.SetClock("n1", 0, 50))
	first := timeOfRead(t, c)
	c.Advance(lease - first)
	if got, want := c.RaftViews("bob", 1)[0].Replicas[0].Lease, lease*9/10-lease/2; got != want {
		t.Errorf("Q16: at half the rate, %v of the lease are left, want %v", got, want)
	}
	if timeOfRead(t, c) == first {
		t.Error("Q16: the lease has expired by true time")
	}
}

func TestEachNewLeaderWaitsOnItsOwnClock(t *testing.T) {
	c := replicated(t, lease)
	enginetest.Must(t, c.SetClock("n2", 0, 200))
	for _, step := range []struct {
		leader string
		wait   time.Duration
	}{{"n2", lease / 2}, {"n1", lease}, {"n2", lease / 2}} {
		began := c.Now()
		enginetest.Must(t, c.Lead("bob", step.leader))
		enginetest.Read(t, c, "bob")
		if got := time.Duration(c.Now() - began); got < step.wait || got > step.wait+10*roundTrip {
			t.Errorf("Q15, Q16: %s serves after %v, want a wait of %v", step.leader, got, step.wait)
		}
	}
}
