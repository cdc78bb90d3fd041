package check

// workPerPoll is the number of operations and of tests of filters between two polls for
// cancellation.
const workPerPoll = 1024

// cancellation ends a check early. Once isCancelled is set, each remaining step skips its work, and
// the check returns no anomaly.
type cancellation struct {
	poll        func() bool // may be nil
	work        int         // since the latest poll
	isCancelled bool
}

// CancelWhen makes the Checker poll cancelled, which may be nil. Once that is true, Anomalies
// returns nil. The caller must then not take nil for the absence of anomalies.
func (c *cancellation) CancelWhen(cancelled func() bool) { c.poll = cancelled }

// isCancelledAfter counts some work, and reports whether the check is cancelled.
func (c *cancellation) isCancelledAfter(work int) bool {
	c.work += work
	if c.work >= workPerPoll && !c.isCancelled {
		c.work = 0
		c.isCancelled = c.poll != nil && c.poll()
	}
	return c.isCancelled
}
