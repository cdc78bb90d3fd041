package node

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/clock"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/sim"
)

// SelectTimestampSource makes the nodes use the source that the settings name. No timestamp may
// have been allocated yet.
func (w *World) SelectTimestampSource() {
	source := w.Shared.Clocks.Source()
	w.Shared.Oracle.Source, w.Sim.Stamper = source, nil
	if source != nil {
		w.Sim.Stamper = stamper{source}
	}
}

// stamper puts the sender's clock on every message (rule K4 in protocol.md).
type stamper struct{ clock.Source }

func (s stamper) StampMessage(from base.NodeID, m msg.Message) uint64 {
	omitted := false
	switch m.(type) {
	case *msg.Read, *msg.Scan:
		omitted = mutant.Active(mutant.NoClockOnRead)
	case *msg.Vote:
		omitted = mutant.Active(mutant.NoClockOnVote)
	case *msg.Commit:
		omitted = mutant.Active(mutant.NoClockOnCommit)
	}
	if omitted {
		return 0
	}
	return uint64(s.Send(from))
}

// receiveClock advances the node's clock to the one that a delivered message carries (rule K4).
func (n *Node) receiveClock(e *sim.Event) {
	if source := n.world.Shared.Oracle.Source; source != nil {
		source.Receive(n.ID, clock.Reading(e.Arg))
	}
}

// passClock does what a message from n to another node would do to that node's clock.
func (n *Node) passClock(to *Node) {
	if source := n.world.Shared.Oracle.Source; source != nil {
		source.Receive(to.ID, source.Send(n.ID))
	}
}

// SetClock sets the offset and the rate of the node's clocks.
func (n *Node) SetClock(offset base.Time, rate int) {
	n.world.Shared.Clocks.Set(n.ID, offset, rate)
	n.world.hasHadSlowClock = n.world.hasHadSlowClock || rate < clock.NormalRate
	n.Trace(effect.ClockSet, base.Facts{Value: offset.Text(), Count: uint64(rate)})
}

// CancelLeases ends all leader leases. It is called when their duration changes, because a new
// leader waits only for the current duration (rule Q15).
func (w *World) CancelLeases() {
	for _, n := range w.Nodes[1:] {
		for _, h := range n.replicas {
			h.replica.CancelLease()
			h.deferStep(func(*effect.List) {}) // a leader that waits works out for how long
		}
	}
	w.exec.runDeferred()
}
