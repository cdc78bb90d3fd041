package engine

import (
	"conclave/engine/internal/diagnose"
	"conclave/internal/protocol/repair"
)

// StallSince reports whether a wait has given up since EventCount was events. If so, it also
// returns the faults that keep the cluster busy.
func (hooks) StallSince(c *Cluster, events uint64) (plan repair.Plan, hasStalled bool) {
	defer lock(c).Unlock()
	if schedOf(c).StalledAt <= events {
		return nil, false
	}
	return diagnose.PlanForStall(worldOf(c)), true
}
