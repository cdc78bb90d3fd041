package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
)

// executor applies the effects (sends, log appends, timers) that state machines have buffered. This
// is the general path; the fast path in fastpath.go applies each effect as it is emitted.
//
// The work that an event causes within its instant forms a tree. A step emits effects; one of them
// makes a record durable; the record's owner is notified and emits effects of its own, which are
// applied before the rest of the first list. The executor walks this tree with an explicit stack of
// frames instead of recursion, so that a breakpoint can pause it between any two effects and resume
// it later.
type executor struct {
	frames   []frame
	deferred []deferredTask // run when no frame is left (deferred.go)
	paused   bool           // a breakpoint has stopped the frames
	lists    listPool
	// priority says whether the running step or effect is foreground work, which a client's
	// statement waits for, or background work. It is set from the event, frame, task or effect
	// being run, and is inherited by everything that those schedule. The fast path uses it too.
	priority effect.Priority
}

// frameKind is the type of a frame.
type frameKind uint8

const (
	effectsFrame frameKind = iota + 1 // applies the effects of one step
	notifyFrame                       // notifies hosts that their records are durable
	releaseFrame                      // releases output from a host's outbox
	callFrame                         // calls a function
)

// frame is a unit of unfinished work.
type frame struct {
	kind        frameKind
	holding     bool // effectsFrame: an effect was held, so the later ones are too
	background  bool // the priority when the frame was pushed
	incarnation base.Incarnation
	node        *Node
	host        *host
	list        *effect.List
	index       int
	ready       []unsyncedRecord // notifyFrame
	fn          func()           // callFrame
}

// push adds a frame on top of the stack, where it runs first. The slot is not cleared: the caller
// sets the fields that its kind uses. The result is valid until the next push.
func (x *executor) push(kind frameKind, n *Node) *frame {
	if len(x.frames) == cap(x.frames) {
		x.frames = slices.Grow(x.frames, 8)
	}
	x.frames = x.frames[:len(x.frames)+1]
	f := &x.frames[len(x.frames)-1]
	f.kind, f.node, f.incarnation = kind, n, n.incarnation
	f.background = x.priority.Background
	return f
}

// run executes the frames above depth until none is left or a breakpoint pauses it. It discards the
// frames of a node that has crashed.
func (x *executor) run(depth int) {
	for len(x.frames) > depth && !x.paused {
		top := len(x.frames) - 1
		f := &x.frames[top]
		done := true
		if f.node.State != Down && f.node.incarnation == f.incarnation {
			x.priority.Background = f.background
			done = f.step()
		} else if f.kind == effectsFrame {
			x.lists.put(f.list)
		}
		if done {
			x.remove(top)
		}
	}
}

// step runs the frame until it is done or must let the executor look at the stack again.
func (f *frame) step() (done bool) {
	switch f.kind {
	case effectsFrame:
		return f.applyEffects()
	case notifyFrame:
		return f.notifyNext()
	case releaseFrame:
		return f.releaseNext()
	}
	f.fn()
	return true
}

// remove deletes the finished frame at index i. Its last step may have pushed frames above it.
func (x *executor) remove(i int) {
	last := len(x.frames) - 1
	if i < last {
		copy(x.frames[i:], x.frames[i+1:])
	}
	x.frames = x.frames[:last]
}

// isIdle reports whether no frame is running or paused.
func (x *executor) isIdle() bool { return len(x.frames) == 0 }

// enter lets new frames run above those that a breakpoint has paused. Its results are the arguments
// of the matching call to leave.
func (x *executor) enter() (depth int, paused bool) {
	depth, paused = len(x.frames), x.paused
	x.paused = false
	return depth, paused
}

// leave runs the frames pushed since enter, restores the pause, and runs the deferred tasks.
func (x *executor) leave(depth int, paused bool) {
	if len(x.frames) > depth {
		x.run(depth)
	}
	x.paused = x.paused || paused
	if x.deferred != nil {
		x.runDeferred()
	}
}

// runLast schedules fn to run on n, in the foreground, after all paused frames.
func (x *executor) runLast(n *Node, fn func()) {
	last := frame{kind: callFrame, node: n, incarnation: n.incarnation, fn: fn}
	x.frames = slices.Insert(x.frames, 0, last)
}

// hasFrameOn reports whether a frame of n's current incarnation is unfinished.
func (x *executor) hasFrameOn(n *Node) bool {
	return slices.ContainsFunc(x.frames, func(f frame) bool {
		return f.node == n && f.incarnation == n.incarnation
	})
}

// hasStepOf reports whether effects of a step of h are still to be applied.
func (x *executor) hasStepOf(h *host) bool {
	for i := range x.frames {
		if f := &x.frames[i]; f.kind == effectsFrame && f.host == h {
			return true
		}
	}
	return false
}
