package database

import "time"

// The simulated cluster has a virtual clock, which moves only when it is told to. This file
// advances it in step with the wall clock, whenever DB's mutex is taken. A tick takes the mutex for
// only that purpose, so that timers fire while every connection is waiting.

const (
	// clockStep is the least amount by which virtual time is advanced.
	clockStep = time.Millisecond
	// tickInterval is how often it is advanced while something waits for a timer.
	tickInterval = 10 * time.Millisecond
)

// clock measures the real time during which the mutex is free. Only that time passes in the
// cluster, so a long computation makes no timer expire.
type clock struct {
	lockedAt, freeSince time.Time
	totalFree           time.Duration
	// lag is how far virtual time is behind the wall clock. It is negative after a statement has
	// advanced virtual time itself, for example to a timeout.
	lag     time.Duration
	timer   *time.Timer // calls DB.tick
	ticking bool        // timer is set
}

// start begins to measure time. It creates the timer stopped: release sets it.
func (clk *clock) start(tick func()) {
	clk.freeSince = time.Now()
	clk.lockedAt = clk.freeSince
	clk.timer = time.AfterFunc(time.Hour, tick)
	clk.timer.Stop()
}

// release is called before the mutex is unlocked. It schedules a tick if one is needed. Otherwise
// time catches up at the next lock, so an idle server does nothing.
func (clk *clock) release(needsTicks bool) {
	clk.freeSince = clk.lockedAt.Add(time.Since(clk.lockedAt)) // reads one clock, and Now two
	if needsTicks && !clk.ticking {
		clk.ticking = true
		clk.timer.Reset(tickInterval)
	}
}

// tick advances virtual time, which is a side effect of lock. unlock schedules the next tick.
func (db *DB) tick() {
	db.lock()
	defer db.unlock()
	db.clock.ticking = false
	db.breakSessionDeadlock()
}

// needsTicks reports whether time must pass although no statement arrives: a statement is blocked,
// or a node that a fault has crashed is waiting for its restart.
func (db *DB) needsTicks() bool {
	return (db.blocked > 0 || db.crashed != "") && !db.isClosed() && !db.isPaused()
}

// isPaused reports whether events run only on STEP or RUN: after AUTO OFF, or at a breakpoint.
func (db *DB) isPaused() bool { return !db.cluster().Auto() || db.cluster().Paused() }

// catchUp advances virtual time by the time for which the mutex was free. It also restarts the node
// that a fault has crashed, if that is due.
func (db *DB) catchUp() {
	clk := &db.clock
	clk.lockedAt = time.Now()
	free := clk.lockedAt.Sub(clk.freeSince)
	clk.lag, clk.totalFree = clk.lag+free, clk.totalFree+free
	if clk.lag >= clockStep {
		switch d := clk.lag.Truncate(clockStep); {
		case db.isPaused():
		case db.commands == 0 && !db.hasDashboard && db.cluster().Tooling().AdvanceIfIdle(d):
		default: // this also passes results on to the sessions
			db.console.Advance(d)
		}
		clk.lag %= clockStep
	}
	if db.crashed != "" && db.cluster().Now() >= db.recoverAt {
		db.recoverCrashed()
	}
}
