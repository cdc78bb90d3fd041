package database

import (
	"time"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/internal/server/fault"
	"conclave/repl/session/traffic"
)

// Traffic is measured only for a dashboard, and only in the methods below.

// Traffic returns the recent traffic. It needs the mutex. The dashboard calls it several times a
// second, which also samples whether a node is down.
func (db *DB) Traffic() *traffic.Report {
	if !db.cluster().Counters().AllUp {
		db.meter.NodeDown(db.clock.lockedAt)
	}
	return db.meter.Report(db.clock.lockedAt)
}

// measureEnd counts the end of the connection's transaction.
func (c *Conn) measureEnd(o fault.Outcome) {
	switch now := c.db.clock.lockedAt; {
	case !c.db.hasDashboard, o == fault.Prepared:
	case o == fault.Committed: // the client also waits for the delay
		c.db.meter.Commit(now, time.Since(c.beganAt)+min(c.delay, maxDelay))
	default:
		c.db.meter.Abort(now)
	}
}

// measureOp counts an operation if it writes.
func (c *Conn) measureOp(op *engine.Op) {
	if c.db.hasDashboard && operation.Of(op.Kind).Writes() {
		c.db.meter.Use(c.db.clock.lockedAt, traffic.Key{Name: op.Key, Writes: 1})
	}
}

// measureWait counts a wait for another transaction.
func (c *Conn) measureWait(wait *engine.Wait) {
	if c.db.hasDashboard && wait.Key != "" {
		c.db.meter.Use(c.db.clock.lockedAt, traffic.Key{Name: wait.Key, Waits: 1})
	}
}
