package pgwire

import (
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/sql/sqlerr"
)

// continuesPipeline reports whether the message after latest has arrived, and belongs to the same
// pipeline. Otherwise the connection is idle until that message.
func (c *connection) continuesPipeline(latest pgproto3.FrontendMessage) bool {
	switch latest.(type) {
	case *pgproto3.Parse, *pgproto3.Bind, *pgproto3.Describe, *pgproto3.Execute, *pgproto3.Close:
		return c.in.Buffered() > 0 || len(c.ahead) > 0
	}
	return false
}

// dropCancel forgets a cancel request. A request lasts until the connection is idle.
func (c *connection) dropCancel() {
	c.hasTakenCancel = false
	if len(c.canceled) > 0 {
		<-c.canceled
	}
}

func (c *connection) isCanceled() bool { return c.hasTakenCancel || len(c.canceled) > 0 }

// startStatement starts statement_timeout. It returns an error if a cancel request is in force.
func (c *connection) startStatement() *sqlerr.Error {
	if c.isCanceled() {
		return errCanceled("user request")
	}
	c.deadline, c.sleep = time.Time{}, 0
	if c.sql.Timeouts().Statement > 0 {
		c.deadline = time.Now().Add(c.sql.Timeouts().Statement)
	}
	return nil
}

func errCanceled(reason string) *sqlerr.Error {
	return sqlerr.New(sqlerr.QueryCanceled, "canceling statement due to %s", reason)
}

// Interrupted implements database.Client.
func (c *connection) Interrupted() *sqlerr.Error {
	switch {
	case c.isCanceled():
		return errCanceled("user request")
	case !c.deadline.IsZero() && time.Now().After(c.deadline):
		return errCanceled("statement timeout")
	}
	return c.checkAlive()
}

// flushRows follows each row of a result. It sends a full buffer, which takes as long as the client
// likes, and then returns an error if the statement must end.
func (c *connection) flushRows() *sqlerr.Error {
	if len(c.out) < flushSize {
		return nil
	}
	c.flush()
	if c.err != nil {
		return errDisconnect
	}
	return c.Interrupted()
}

// watchDelay is how long a statement waits before the socket is watched for a disconnect. Most
// waits are shorter, and need no goroutine.
const watchDelay = 20 * time.Millisecond

// Wait implements database.Client.
func (c *connection) Wait(done <-chan struct{}, isLock bool) *sqlerr.Error {
	deadline, isLockTimeout := c.deadline, false
	if limit := c.sql.Timeouts().Lock; isLock && limit > 0 {
		if at := time.Now().Add(limit); deadline.IsZero() || at.Before(deadline) {
			deadline, isLockTimeout = at, true
		}
	}
	var expired <-chan time.Time
	if !deadline.IsZero() {
		expired = time.After(time.Until(deadline))
	}
	c.timer.Reset(watchDelay)
	defer c.timer.Stop()
	// gone is nil, and so never ready, until the socket is watched.
	for gone := (<-chan struct{})(nil); ; {
		select {
		case <-done:
			return nil
		case <-c.canceled:
			c.hasTakenCancel = true
			return errCanceled("user request")
		case <-expired:
			if isLockTimeout {
				return sqlerr.New(sqlerr.LockNotAvailable, "canceling statement due to lock timeout")
			}
			return errCanceled("statement timeout")
		case <-c.server.closed:
			return errShutdown()
		case <-c.terminated:
			return errTerminated()
		case <-gone:
			return errDisconnect
		case <-c.timer.C: // fires once
			if _, isScript := c.Conn.(*scriptInput); !isScript {
				var stop func()
				gone, stop = c.watch()
				defer stop()
			}
		}
	}
}
