package engine_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
)

// These tests cover priorities and starvation.

// A transaction that has overtaken a waiter closes a cycle with its first wait. The cycle is longer
// than a limited probe travels, and must be found before any request is resent (rule L10).
func TestOvertakingHidesNoDeadlock(t *testing.T) {
	const chain = 20
	for skipped := range 4 { // the reach of a limited probe depends on the IDs
		c := enginetest.Cluster(t, engine.Options{})
		begin := func(p engine.Priority) *engine.Txn {
			return enginetest.Begin(t, c, engine.TxnOptions{Priority: p})
		}
		lock := func(txn *engine.Txn, key int, mode engine.LockMode) *engine.Ticket {
			ticket := txn.Submit(engine.Op{Kind: engine.OpLock, Key: fmt.Sprint("k", key), Lock: mode})
			c.Settle(ticket)
			return ticket
		}
		lock(begin(engine.PriorityNormal), 0, engine.Shared)
		var last *engine.Ticket
		for i := 1; i <= chain; i++ { // each holds key i and waits for key i-1
			txn := begin(engine.PriorityNormal)
			lock(txn, i, engine.Exclusive)
			last = lock(txn, i-1, engine.Exclusive)
		}
		for range skipped {
			begin(engine.PriorityNormal)
		}
		high := begin(engine.PriorityHigh)
		lock(high, 0, engine.Shared)
		closing := lock(high, chain, engine.Exclusive)
		if now := c.Counters().Now; !closing.Done() || !last.Done() || now != 0 {
			t.Fatalf("T%d: the deadlock is not resolved at time %d", high.ID(), now)
		}
		err := last.Result().Err
		if !errors.Is(err, engine.ErrDeadlock) || !strings.Contains(err.Error(), "lowest priority") {
			t.Errorf("the youngest of the normal priority got %v", err)
		}
	}
}

func TestUnknownPriority(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{})
	if _, err := c.Begin(engine.TxnOptions{Priority: 2}); !errors.Is(err, engine.ErrLimit) {
		t.Errorf("Begin returned %v", err)
	}
}

// contender is a client that repeats one job, a transaction that increments some keys, and retries
// it until it commits.
type contender struct {
	numKeys  int
	options  engine.TxnOptions
	keys     []int // of the current job, in the order of access
	first    uint64
	txn      *engine.Txn
	ticket   *engine.Ticket
	next     int // index into keys
	commits  int
	wasFirst bool // when the attempt began, no unfinished job was older
}

// contention is a simulation in which one long job competes with a stream of short ones.
type contention struct {
	t        *testing.T
	cluster  *engine.Cluster
	random   *rand.Rand
	clients  []*contender
	keepsAge bool
	// oldestAborted counts the attempts that were aborted although no job was older.
	oldestAborted int
}

const contendedKeys = 6

func newContention(t *testing.T, policy engine.DeadlockPolicy, seed uint64) *contention {
	s := &contention{t: t, random: rand.New(rand.NewPCG(seed, 0))}
	s.cluster = enginetest.Cluster(t, engine.Options{
		Splits: []string{"k2", "k4"}, Settings: engine.Settings{Deadlock: policy},
	})
	for i, numKeys := range []int{contendedKeys, 2, 2, 2, 1, 1} {
		s.clients = append(s.clients, &contender{numKeys: numKeys, options: engine.TxnOptions{
			Locking: true, Node: fmt.Sprint("n", i%3+1),
		}})
	}
	return s
}

// step lets a random client take its next action, unless it is blocked.
func (s *contention) step() {
	c := s.clients[s.random.IntN(len(s.clients))]
	switch {
	case c.txn == nil:
		s.begin(c)
	case c.ticket == nil:
		op := engine.Op{Kind: engine.OpCommit}
		if c.next < len(c.keys) {
			op = engine.Op{Kind: engine.OpIncr, Key: fmt.Sprint("k", c.keys[c.next]), By: 1}
		}
		c.ticket = c.txn.Submit(op)
		s.cluster.Settle(c.ticket)
	case c.ticket.Done():
		s.handleResult(c, c.ticket.Result().Err)
	}
}

func (s *contention) begin(c *contender) {
	if c.first == 0 {
		c.keys = s.random.Perm(contendedKeys)[:c.numKeys]
	}
	if s.keepsAge {
		c.options.RetryOf = c.first
	}
	c.txn, c.next = enginetest.Begin(s.t, s.cluster, c.options), 0
	c.first, c.wasFirst = cmp.Or(c.first, c.txn.ID()), true
	for _, other := range s.clients {
		c.wasFirst = c.wasFirst && (other.first == 0 || other.first >= c.first)
	}
}

func (s *contention) handleResult(c *contender, err error) {
	c.ticket = nil
	switch {
	case errors.Is(err, engine.ErrDeadlock):
		s.cluster.Settle(c.txn.Submit(engine.Op{Kind: engine.OpRollback}))
		c.txn = nil
		if c.wasFirst {
			s.oldestAborted++
		}
	case err != nil:
		s.t.Fatalf("T%d: %v", c.txn.ID(), err)
	case c.next == len(c.keys):
		c.txn, c.first = nil, 0
		c.commits++
	default:
		c.next++
	}
}

// A job cannot starve if the oldest one is never aborted, because each becomes the oldest in turn
// (rule L17). The runs that do not keep the age show that the workload can tell the difference.
func TestNoTransactionStarves(t *testing.T) {
	policies := map[string]engine.DeadlockPolicy{
		"wait-die": engine.WaitDie, "wound-wait": engine.WoundWait, "detect": engine.DetectDeadlocks,
	}
	for name, policy := range policies {
		abortedWithoutAge := 0
		for seed := range uint64(4) {
			s, control := newContention(t, policy, seed), newContention(t, policy, seed)
			s.keepsAge = true
			for range 2000 {
				s.step()
				control.step()
			}
			abortedWithoutAge += control.oldestAborted
			if s.oldestAborted > 0 {
				t.Errorf("%s, seed %d: the oldest job was aborted %d times", name, seed, s.oldestAborted)
			}
			for i, c := range s.clients {
				if c.commits < 3 {
					t.Errorf("%s, seed %d: client %d has only %d commits", name, seed, i, c.commits)
				}
			}
		}
		if abortedWithoutAge == 0 {
			t.Errorf("%s: the oldest job is never aborted, even if retries are young", name)
		}
	}
}

func TestRetryOfUnknownTransaction(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{})
	if _, err := c.Begin(engine.TxnOptions{RetryOf: 1}); !errors.Is(err, engine.ErrLimit) {
		t.Errorf("Begin returned %v", err)
	}
}
