package database

import (
	"runtime"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/advisory"
	"conclave/sql/sqlerr"
)

// A statement runs on the goroutine of its connection, with DB's mutex. It releases the mutex while
// an operation is blocked, and after each timeSlice of a long computation.

const (
	// timeSlice is how long a statement may compute before other connections get the mutex.
	timeSlice = 5 * time.Millisecond
	// turn is how long the others then have, at least.
	turn = 100 * time.Microsecond
	// maxDelay bounds the wait of unlockAndDelay. A statement can skip far ahead in virtual time, to
	// the end of a lock lease.
	maxDelay = 2 * time.Second
)

// do runs an operation of the connection's transaction, and returns what await does. parent is a
// key that it must lock too, or "".
func (c *Conn) do(op *engine.Op, parent string, isStatement bool) (*engine.Result, *sqlerr.Error) {
	result, pending, elapsed := c.txn.Do(op, parent)
	c.delay += time.Duration(elapsed)
	if pending != nil {
		return c.await(pending, isStatement)
	}
	return result, nil
}

// lockBatch is do for an operation of a statement that locks some keys at once.
func (c *Conn) lockBatch(op *engine.Op, keys []string) (*engine.Result, *sqlerr.Error) {
	result, pending, elapsed := c.db.cluster().Tooling().LockBatch(c.txn, op, keys)
	c.delay += time.Duration(elapsed)
	if pending != nil {
		return c.await(pending, true)
	}
	return result, nil
}

// await runs events until a submitted operation is done, and returns its result, which is valid
// until the next call. The operation may be abandoned instead: await then returns the reason, and
// the transaction is rolled back or gone. If only the operation has failed because the client
// interrupted it, the reason is the result's error.
func (c *Conn) await(ticket *engine.Ticket, isStatement bool) (*engine.Result, *sqlerr.Error) {
	session := c.session
	if ticket.Then(c) {
		c.settle(ticket)
	}
	for !ticket.Take(&c.completion) {
		// The end of a transaction can be interrupted only while it waits for another transaction.
		wait, _ := ticket.Waits()
		if c.overtake(&wait) {
			c.settle(ticket)
			continue
		}
		mayInterrupt := isStatement || wait.Reason == view.WaitLock || wait.Reason == view.WaitInDoubt
		c.measureWait(&wait)
		c.ticket = ticket
		session.SetWaiting(c.query, ticket)
		reason := c.block(mayInterrupt)
		c.ticket = nil
		session.SetWaiting("", nil)
		if c.isVictim {
			c.isVictim, reason = false, c.clientError(advisory.ErrDeadlock())
		}
		switch {
		case c.session != session:
			return nil, errReset()
		case ticket.Done(), reason == nil:
		case c.db.isClosed():
			return nil, reason
		case c.interrupt(ticket):
			c.completion.Err = reason
			return &c.completion.Result, nil
		case c.cancel(ticket):
			return nil, reason
		}
	}
	return &c.completion.Result, nil
}

// interrupt fails an operation that waits for another transaction, and leaves its own transaction
// open. It reports whether that has worked, and then has taken the result.
func (c *Conn) interrupt(ticket *engine.Ticket) bool {
	if !ticket.InterruptWait() {
		return false
	}
	c.settle(ticket)
	return ticket.Take(&c.completion)
}

// cancel rolls back the transaction of a blocked operation. It reports false if that is too late.
func (c *Conn) cancel(ticket *engine.Ticket) bool {
	err := ticket.Cancel()
	c.settle(nil)
	return err == nil
}

// settle runs the events that are due, and those that a ticket, if not nil, waits for.
func (c *Conn) settle(ticket *engine.Ticket) {
	cluster := c.db.cluster()
	before := cluster.Now()
	cluster.Settle(ticket)
	c.delay += time.Duration(cluster.Now() - before)
}

// Follow implements engine.Continuation. The goroutine that has finished the operation calls it.
func (c *Conn) Follow() { c.wake() }

// wake signals done if the connection's goroutine is waiting in block.
func (c *Conn) wake() {
	if c.isWaiting {
		c.isWaiting = false
		c.db.blocked--
		c.done <- struct{}{}
	}
}

// block releases the mutex until wake is called. It returns an error if the wait ends for another
// reason: because the server closes or, with mayInterrupt, because the client ends it.
func (c *Conn) block(mayInterrupt bool) (reason *sqlerr.Error) {
	c.isWaiting = true
	c.db.blocked++
	if c.db.tableLocks.HasWaiters() { // other cycles are left to the next tick
		c.db.breakSessionDeadlock()
	}
	c.db.unlock()
	if mayInterrupt {
		reason = c.client.Wait(c.done, true)
	} else {
		select {
		case <-c.done:
		case <-c.db.closed:
			reason = errShutdown()
		}
	}
	c.lock()
	if reason != nil { // nothing has been received from done
		c.wake()
		<-c.done
	}
	return reason
}

// Poll implements exec.Poller. It ends an interrupted statement, and lets other connections run
// during a long one.
func (c *Conn) Poll() error {
	if err := c.client.Interrupted(); err != nil {
		return err
	}
	if c.isUnlocked || time.Since(c.db.clock.lockedAt) < timeSlice {
		return nil
	}
	hasOthers := len(c.db.conns) > 1
	if !c.isLong {
		c.isLong = true
		c.db.longStatements.Add(1)
	}
	c.db.unlock()
	if hasOthers {
		// Go looks for readable sockets only when a thread has nothing to run, or every 10 ms. So
		// runtime.Gosched would not do on a single thread.
		time.Sleep(turn)
	}
	c.lock()
	if err := c.checkUsable(); err != nil {
		return err
	}
	return nil
}

// YieldBeforeReply lets the other connections that are ready on the only thread compute first. Their
// replies then leave together, which is cheaper for the kernel, and wakes a client less often. No reply
// waits for another time slice of a long statement.
func (c *Conn) YieldBeforeReply() {
	if c.hasOneThread && !c.wasAlone && c.db.longStatements.Load() == 0 {
		runtime.Gosched()
	}
}

// Unlock implements exec.Host.
func (c *Conn) Unlock() {
	c.isUnlocked = true
	c.db.unlock()
}

// Lock implements exec.Host.
func (c *Conn) Lock() {
	c.lock()
	c.isUnlocked = false
}

// unlockAndDelay ends a call of the backend. It runs the events that the call has left, and unlocks
// the mutex. The simulation does not wait for a latency or a timeout, but jumps ahead in virtual
// time. If the call did so, unlockAndDelay then waits as long in real time, so that the client sees
// the delay.
func (c *Conn) unlockAndDelay() {
	if !c.db.isClosed() {
		c.delay += time.Duration(c.db.cluster().Tooling().SettleAll())
	}
	if c.isLong {
		c.isLong = false
		c.db.longStatements.Add(-1)
	}
	c.wasAlone = len(c.db.conns) == 1
	delay := min(c.delay, maxDelay)
	c.delay, c.isActive = 0, false
	if delay < clockStep {
		c.db.unlock()
		return
	}
	// Virtual time is already ahead by delay, so it must not advance again during the wait.
	c.db.clock.lag = min(c.db.clock.lag, -delay)
	c.db.unlock()
	_ = c.Sleep(delay) // the statement is over, so an interruption only ends the delay
}

// Sleep waits for d without holding the mutex. It can be interrupted like a blocked statement.
func (c *Conn) Sleep(d time.Duration) *sqlerr.Error {
	done := make(chan struct{})
	defer time.AfterFunc(d, func() { close(done) }).Stop()
	return c.client.Wait(done, false)
}
