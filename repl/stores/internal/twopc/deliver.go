package twopc

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"conclave-stores/internal/rpc"
)

// The bounds of the pause between two attempts.
const minBackoff, maxBackoff = 50 * time.Millisecond, 2 * time.Second

// firstAttemptGrace is how long after a decision the prompt waits for the replies to the first
// Commit or Rollback. A healthy participant has thus applied a transaction when COMMIT returns.
const firstAttemptGrace = 500 * time.Millisecond

// announce records a final decision, and starts to deliver it. The caller holds the mutex.
func (c *Coordinator) announce(t *transaction, decision string) {
	t.state, t.decidedAt = decision, time.Now()
	for _, b := range t.branches {
		if b.participant != nil {
			request := rpc.Request{Method: t.method(), TxID: b.txID, ParticipantID: b.name}
			c.goroutines.Go(func() { c.deliver(b, request) })
		}
	}
}

// deliver repeats a Commit or Rollback until the reply is success=true, or the coordinator closes.
func (c *Coordinator) deliver(b *branch, request rpc.Request) {
	for attempt := 1; ; attempt++ {
		ctx, cancel := context.WithTimeout(c.ctx, c.config.Timeout)
		reply, err := b.participant.Call(ctx, request)
		cancel()
		isAcknowledged := err == nil && reply.Success
		c.update(func() {
			b.attempts, b.isAcknowledged = attempt, isAcknowledged
			b.lastError = cmp.Or(reply.Message, "success=false")
			if err != nil {
				b.lastError = rpc.Describe(err)
			}
		})
		if isAcknowledged || !sleep(c.ctx, backoff(attempt)) {
			return
		}
	}
}

// backoff returns the pause after a number of failures. It doubles each time, and is shortened at
// random so that many retries do not stay in step.
func backoff(failures int) time.Duration {
	const maxDoublings = 10 // enough to reach maxBackoff, and too few to overflow
	pause := min(minBackoff<<min(failures-1, maxDoublings), maxBackoff)
	return pause - rand.N(pause/4)
}

// sleep returns false if ctx ends before d has passed.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// awaitFirstAttempts waits for the first replies to recent decisions, within firstAttemptGrace. It
// does not wait for a participant that has just failed to answer Prepare.
func (c *Coordinator) awaitFirstAttempts() {
	isAwaited := func(b *branch) bool {
		return b.participant != nil && b.attempts == 0 && !b.isUnreachable
	}
	c.waitAtMost(firstAttemptGrace, func() bool {
		return !slices.ContainsFunc(c.txns, func(t *transaction) bool {
			return time.Since(t.decidedAt) < firstAttemptGrace &&
				slices.ContainsFunc(t.branches, isAwaited)
		})
	})
}
