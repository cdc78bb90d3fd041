package node

import (
	"conclave/engine/internal/effect"
	"conclave/engine/internal/participant"
)

// deferredTask is work that takes no virtual time and is not an event, but must not run in the
// middle of a step: for example, a replica updates its timer, or a coordinator learns of a new
// leader. Tasks run in FIFO order as soon as no step is running or paused.
type deferredTask struct {
	do         func()
	background bool
}

// deferTask queues do with the current priority: foreground if a statement waits for the work,
// background otherwise.
func (x *executor) deferTask(do func()) {
	x.deferred = append(x.deferred, deferredTask{do, x.priority.Background})
}

// runStep takes a step of h, unless h is gone, and schedules its effects. A step is one call of a
// state machine, which emits effects such as sends and log appends.
func (h *host) runStep(step func(*effect.List)) {
	if h.gone {
		return
	}
	l := h.node.world.newList(h.node)
	step(l)
	if h.replica != nil {
		h.replica.Flush(l)
	}
	h.node.pushEffects(h, l)
}

// deferStep is runStep as a deferred task.
func (h *host) deferStep(step func(*effect.List)) {
	h.node.world.exec.deferTask(func() { h.runStep(step) })
}

// deferParticipantStep is deferStep for the participant that serves on h's Raft replica.
func (h *host) deferParticipantStep(step func(*participant.Participant, *effect.List)) {
	h.deferStep(func(l *effect.List) { h.replica.StepParticipant(l, step) })
}

// runDeferred runs the deferred tasks, unless a step is running or paused.
func (x *executor) runDeferred() {
	wasBackground := x.priority.Background
	for len(x.deferred) > 0 && len(x.frames) == 0 && !x.paused {
		task := x.deferred[0]
		x.deferred, x.priority.Background = x.deferred[1:], task.background
		task.do()
		x.run(0)
	}
	x.priority.Background = wasBackground
	if len(x.deferred) == 0 {
		x.deferred = nil
	}
}
