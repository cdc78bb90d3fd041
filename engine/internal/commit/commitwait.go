package commit

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/txn"
)

// commitWait reports whether the commit timestamp has certainly passed in true time, and sets a
// timer if it has not (rule K7 in protocol.md; Corbett et al. 2012, §4.1.2). Nothing is
// retransmitted before the decision, so that timer is free.
func (c *Coordinator) commitWait(out *effect.List) (isOver bool) {
	wait := out.Oracle.Source.CommitWait(c.Node, c.record.CommitTS)
	wasWaiting := c.inCommitWait
	c.inCommitWait = wait > 0
	if wait == 0 {
		if wasWaiting {
			out.Trace(effect.CommitWaitEnded, c.ID, base.Facts{TS: uint64(c.record.CommitTS)})
		}
		return true
	}
	out.SetTimer(&c.retransmitTimer, timerCommitWait, 0, wait, effect.Foreground)
	out.Trace(effect.CommitWaitBegan, c.ID, base.Facts{
		TS: uint64(c.record.CommitTS), Count: uint64(wait),
		Value: out.Clocks.Physical(c.Node).Time().Text(),
	})
	if !wasWaiting { // otherwise the clock was set back during the wait
		out.Clocks.Counters.CommitWaits++
		out.Point(crashpoint.CommitWait, c.ID)
	}
	return false
}

// InCommitWait reports whether the coordinator is waiting for its commit timestamp to pass.
func (c *Coordinator) InCommitWait() bool { return c.inCommitWait && c.Phase == txn.Preparing }
