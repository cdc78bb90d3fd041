package engine

import (
	"conclave/engine/internal/diagnose"
	"conclave/engine/protocol/repair"
)

// StallSince reports whether a wait has given up since EventCount was events. If so, it also
// returns the faults that keep the cluster busy.
func (t Tooling) StallSince(events uint64) (plan repair.Plan, hasStalled bool) {
	c := t.cluster
	defer lock(c).Unlock()
	if schedOf(c).StalledAt <= events {
		return nil, false
	}
	return diagnose.PlanForStall(worldOf(c)), true
}

// StallEvents returns the number of events without progress that prove a stall.
func (t Tooling) StallEvents() uint64 {
	defer lock(t.cluster).Unlock()
	return worldOf(t.cluster).StallEvents()
}
