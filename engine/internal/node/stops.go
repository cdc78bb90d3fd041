package node

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
)

// One event can receive the last vote, force the commit record and send the decision. STEP POINT
// divides an event at its stops: the places at which a crash has different consequences. A stop
// pauses the executor as a breakpoint does, but any statement that runs events continues from it.
// The table of crash points marks those that are stops. The other stops are between the messages of
// a decision.

// EnableStops sets whether events pause at their stops.
func (ps *points) EnableStops(on bool) { ps.hasStops = on }

// AtStop reports whether an event is paused at a stop.
func (w *World) AtStop() bool { return w.exec.paused && w.points.stoppedAt.Node != 0 }

// AtBreakpoint reports whether an event is paused at a breakpoint.
func (w *World) AtBreakpoint() bool { return w.exec.paused && w.points.stoppedAt.Node == 0 }

func (n *Node) pauseAtStop(p crashpoint.ID) {
	n.world.points.stoppedAt, n.world.exec.paused = Breakpoint{n.ID, p}, true
}

// isWithinDecision reports whether the frame has just sent a decision, and has more to send.
func (f *frame) isWithinDecision() bool {
	effects := f.list.Effects
	return sendsDecision(effects[f.index-1]) && slices.ContainsFunc(effects[f.index:], sendsDecision)
}

func sendsDecision(e effect.Effect) bool {
	switch e.Msg.(type) {
	case *msg.Commit, *msg.Abort, *msg.Precommit, *msg.AnchorCommit, *msg.Outcome:
		return e.Kind == effect.Send
	}
	return false
}
