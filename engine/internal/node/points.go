package node

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
)

// points holds the armed crash points and breakpoints. A crash point is a named place in a
// protocol, such as just after the last vote. If it is armed the node crashes there, and a
// breakpoint pauses the cluster.
type points struct {
	// OnPoint, if not nil, is called at every crash point that a node reaches.
	OnPoint func(base.NodeID, crashpoint.ID)

	armed       []ArmedCrashPoint
	armedCount  int // the number of armed crash points ever added
	breakpoints []Breakpoint
	pausedAt    effect.Event // the last breakpoint hit
	hasStops    bool         // STEP POINT is running (stops.go)
	stoppedAt   Breakpoint   // the last stop; zero if a breakpoint was hit since
}

// isActive reports whether reaching a crash point can do anything.
func (ps *points) isActive() bool {
	return len(ps.armed) > 0 || ps.mayPause() || ps.OnPoint != nil
}

// mayPause reports whether reaching a crash point can pause the event.
func (ps *points) mayPause() bool { return len(ps.breakpoints) > 0 || ps.hasStops }

// applyTrace applies a Trace effect. It is the only place where a crash point takes effect: the
// point is traced, and then an armed crash point crashes the node or a breakpoint pauses the
// cluster.
func (n *Node) applyTrace(e *effect.Effect) {
	w := n.world
	if e.Point == crashpoint.None {
		w.trace(n.ID, e.What, e.Txn, e.Facts)
		return
	}
	if e.Point == crashpoint.EntryCommitted {
		n.traceEntryCommit(e.Txn, e.Range, e.Arg)
	} else {
		n.tracePoint(e.Point, e.Txn)
	}
	if w.OnPoint != nil {
		w.OnPoint(n.ID, e.Point)
	}
	switch {
	case w.points.hitCrashPoint(n.ID, e.Point):
		n.Crash("at " + e.Point.String())
		n.downPoint = e.Point.String()
	case w.points.hitBreakpoint(n.ID, e.Point):
		w.points.pausedAt = effect.Event{Node: n.ID, Point: e.Point, Txn: e.Txn}
		w.points.stoppedAt, w.exec.paused = Breakpoint{}, true
	case w.points.hasStops && e.Point.Describe().IsStop():
		n.pauseAtStop(e.Point)
	}
}

// ArmedCrashPoint crashes Node when it reaches Point for the Count-th time.
type ArmedCrashPoint struct {
	Node   base.NodeID
	Point  crashpoint.ID
	Count  int
	Number int // assigned by ArmCrashPoint, from 1
}

// ArmedCrashPoints returns the armed crash points in the order in which they were added.
func (ps *points) ArmedCrashPoints() []ArmedCrashPoint { return ps.armed }

// ArmCrashPoint numbers and adds an armed crash point.
func (ps *points) ArmCrashPoint(f ArmedCrashPoint) {
	ps.armedCount++
	f.Number = ps.armedCount
	ps.armed = append(ps.armed, f)
}

// DisarmCrashPoint removes the armed crash point with a number, and reports whether there was one.
func (ps *points) DisarmCrashPoint(number int) bool {
	n := len(ps.armed)
	ps.armed = slices.DeleteFunc(ps.armed, func(f ArmedCrashPoint) bool {
		return f.Number == number
	})
	return len(ps.armed) < n
}

// DisarmCrashPoints removes all armed crash points.
func (ps *points) DisarmCrashPoints() { ps.armed = nil }

// hitCrashPoint counts down the armed crash points at p on node n, removes those that reach zero,
// and reports whether there were any.
func (ps *points) hitCrashPoint(n base.NodeID, p crashpoint.ID) (hit bool) {
	kept := ps.armed[:0]
	for _, f := range ps.armed {
		if f.Node == n && f.Point == p {
			f.Count--
		}
		if f.Count > 0 {
			kept = append(kept, f)
		}
	}
	hit = len(kept) < len(ps.armed)
	ps.armed = kept
	return hit
}

// Breakpoint pauses the cluster when Node reaches Point.
type Breakpoint struct {
	Node  base.NodeID // 0 matches every node
	Point crashpoint.ID
}

// Breakpoints returns the breakpoints in the order in which they were set.
func (ps *points) Breakpoints() []Breakpoint { return ps.breakpoints }

// SetBreakpoints replaces the breakpoints.
func (ps *points) SetBreakpoints(b []Breakpoint) { ps.breakpoints = b }

func (ps *points) hitBreakpoint(n base.NodeID, p crashpoint.ID) bool {
	return slices.Contains(ps.breakpoints, Breakpoint{n, p}) ||
		slices.Contains(ps.breakpoints, Breakpoint{0, p})
}

// PausedAt returns the node, crash point and transaction of the last breakpoint hit.
func (ps *points) PausedAt() *effect.Event { return &ps.pausedAt }

// Crash points name only the interesting places in a protocol, but a crash can happen between any
// two effects. CrashAfter covers the others.

// CrashAfter makes the node crash just before it would apply its count-th effect from now. The
// countdown continues across other crashes.
func (n *Node) CrashAfter(count int) { n.crashCountdown = count }

// crashBeforeEffect is called before each effect. It advances the countdown of CrashAfter, and
// reports whether the node has crashed.
func (n *Node) crashBeforeEffect() bool {
	if n.crashCountdown == 0 {
		return false
	}
	n.crashCountdown--
	if n.crashCountdown > 0 {
		return false
	}
	n.Trace(effect.CrashedBetweenEffects, base.Facts{})
	n.Crash("between two effects")
	return true
}
