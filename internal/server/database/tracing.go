package database

import "time"

// The trace takes a third of the cluster's time. While several connections keep the cluster busy, it
// covers only a few hundredths of a second, so that no one could ask for a transaction's events
// before they are overwritten. It is therefore paused under such a load, unless the dashboard is
// shown or a connection has run a statement of conclave's own language.

const (
	// loadWindow is the time over which the load is measured.
	loadWindow = 50 * time.Millisecond
	// The trace is paused if the mutex is held for more than the first share of a window, and resumed
	// below the second.
	pauseAtLoad, resumeAtLoad = 0.2, 0.05
	// minSwitches is how often in a window a statement must come from another connection than the
	// previous one.
	minSwitches = 20
)

// tracing decides whether the trace is recorded.
type tracing struct {
	isNeeded, isPaused bool

	windowStart time.Time
	freeAtStart time.Duration // clock.totalFree then
	switches    int
	last        *Conn
}

// observe is called at the start of each SQL statement.
func (t *tracing) observe(c *Conn) {
	if mayPause := t.mayPause(c, &c.db.clock); mayPause != t.isPaused {
		t.setPaused(c.db, mayPause && !c.db.isPaused())
	}
}

// mayPause counts a statement of c, and reports whether the load calls for a pause.
func (t *tracing) mayPause(c *Conn, clk *clock) bool {
	if c != t.last {
		t.last, t.switches = c, t.switches+1
	}
	elapsed := clk.lockedAt.Sub(t.windowStart)
	if elapsed < loadWindow {
		return t.isPaused
	}
	load, limit := 1-float64(clk.totalFree-t.freeAtStart)/float64(elapsed), pauseAtLoad
	if t.isPaused {
		limit = resumeAtLoad
	}
	isShared := t.switches >= minSwitches
	t.startWindow(clk)
	return load > limit && isShared && !t.isNeeded
}

func (t *tracing) startWindow(clk *clock) {
	t.windowStart, t.freeAtStart, t.switches = clk.lockedAt, clk.totalFree, 0
}

// resume records the trace for at least the next window.
func (t *tracing) resume(db *DB) {
	t.setPaused(db, false)
	t.startWindow(&db.clock)
}

// keep records the trace from now on.
func (t *tracing) keep(db *DB) {
	t.isNeeded = true
	t.setPaused(db, false)
}

func (t *tracing) setPaused(db *DB, isPaused bool) {
	if t.isPaused != isPaused {
		t.isPaused = isPaused
		db.cluster().Tooling().PauseTrace(isPaused)
	}
}
