package commit

import (
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/txn"
)

// This file aborts a transaction that may not go on waiting for a lock.

// handleVictim aborts the transaction if the wait that is part of the deadlock is still current
// (L3).
func (c *Coordinator) handleVictim(m *msg.Victim, out *effect.List) {
	reason, current := c.HandleVictim(m, out)
	if current || mutant.Active(mutant.StaleDeadlockVictim) {
		c.abort(reason, out)
	}
}

// enforceDeadlockPolicy aborts an undecided transaction if wait-die or wound-wait requires that
// after m (L14, L15).
func (c *Coordinator) enforceDeadlockPolicy(m msg.Message, out *effect.List) {
	if c.Phase > txn.Preparing || c.Irrevocable() {
		return
	}
	reason, abort := msg.Reason{}, false
	switch m := m.(type) {
	case *msg.Waiting:
		reason, abort = c.CheckWait(m, out)
	case *msg.Wound:
		reason, abort = c.HandleWound(m, out)
	}
	if abort {
		c.abort(reason, out)
	}
}

// enforceLockTimeout ends a wait that has exceeded the lock-timeout (L8).
func (c *Coordinator) enforceLockTimeout(out *effect.List) {
	if reason, abort := c.CheckLockTimeout(out); abort {
		c.abort(reason, out)
	}
}
