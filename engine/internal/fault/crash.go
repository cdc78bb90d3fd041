package fault

import (
	"cmp"
	"errors"
	"fmt"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/node"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Kill crashes a node now.
func Kill(s *scheduler.Scheduler, name string) error {
	n, err := s.Node(name)
	if err != nil {
		return err
	}
	if n.State == node.Down {
		return diagnose.DownError(s.World, n)
	}
	n.Crash("killed")
	s.World.TopologyChanged()
	// Run the events that the crash causes. nil means that no client operation is waited for.
	s.Settle(nil)
	return nil
}

// KillAt arms a crash point: the node crashes when it reaches the point (a named place in the
// protocol, such as votes.in) for the n-th time.
func KillAt(s *scheduler.Scheduler, name, point string, n int) error {
	id, p, err := parseLocation(s, name, point)
	if name == "" {
		_, err = s.Node(name) // unlike a breakpoint, an armed crash point needs a node
	}
	if err != nil {
		return err
	}
	if n < 1 {
		return view.Errorf(view.ErrLimit, "the count of a crash point must be at least 1, not %d.", n)
	}
	s.World.ArmCrashPoint(node.ArmedCrashPoint{Node: id, Point: p, Count: n})
	return nil
}

// KillClear removes all armed crash points.
func KillClear(s *scheduler.Scheduler) {
	s.World.DisarmCrashPoints()
}

// Break sets a breakpoint that pauses the cluster when the named node, or any node if name is "",
// reaches the crash point.
func Break(s *scheduler.Scheduler, name, point string) error {
	id, p, err := parseLocation(s, name, point)
	if err == nil {
		s.World.SetBreakpoints(append(s.World.Breakpoints(), node.Breakpoint{Node: id, Point: p}))
	}
	return err
}

// BreakClear removes all breakpoints.
func BreakClear(s *scheduler.Scheduler) {
	s.World.SetBreakpoints(nil)
}

// parseLocation resolves a node name and a crash point. The node is 0 if name is "".
func parseLocation(
	s *scheduler.Scheduler, name, point string,
) (id base.NodeID, p crashpoint.ID, err error) {
	if name != "" {
		n, err := s.Node(name)
		if err != nil {
			return 0, 0, err
		}
		id = n.ID
	}
	p = crashpoint.Lookup(point)
	if p == crashpoint.None {
		return 0, 0, view.Errorf(view.ErrNoSuchPoint,
			"there is no crash point %s. HELP POINTS lists them.", point)
	}
	return id, p, nil
}

// Recover restarts the named nodes from their WALs, makes all nodes send their pending inquiries
// now, and calls done when those are answered. If a node fails to start, it returns the error and
// sends no inquiries.
func Recover(s *scheduler.Scheduler, names []string, done func()) error {
	var failed error
	var last *node.Node
	for _, name := range names {
		n, err := restart(s, name)
		failed = cmp.Or(failed, err)
		last = n
	}
	if failed != nil {
		return failed
	}
	// Resend makes every node inquire, except the node passed to it. A recovering node inquires by
	// itself, so a single one is skipped. If several recovered, none is skipped, because the
	// earlier ones inquired while the later ones were still down.
	if len(names) != 1 {
		last = nil
	}
	s.Resend(last, done)
	return nil
}

func restart(s *scheduler.Scheduler, name string) (*node.Node, error) {
	n, err := s.Node(name)
	if err != nil {
		return nil, err
	}
	if n.State != node.Down {
		return nil, &view.Error{Kind: view.ErrNodeUp, Node: name, Message: name + " is already up."}
	}
	if err := n.Recover(); err != nil {
		return nil, startError(name, err)
	}
	return n, nil
}

// startError converts an error of recovery.
func startError(name string, err error) error {
	if e, ok := err.(*view.Error); ok { // of real files
		e.Node, e.Message = name, name+" does not start: "+e.Message
		return e
	}
	e := &view.Error{
		Kind: view.ErrCorrupt, Node: name, Message: fmt.Sprintf("%s does not start: %v.", name, err),
	}
	if damage, ok := errors.AsType[*wal.CorruptError](err); ok {
		e.Message = fmt.Sprintf(
			"%s does not start: %s/%s is damaged at offset %d, LSN %d. The file is left as it is.",
			name, name, damage.File, damage.Offset, damage.LSN)
	}
	return e
}

// TornTails describes the torn records that recoveries have truncated since the last call (rule W2
// in protocol.md).
func TornTails(s *scheduler.Scheduler) []string {
	var cut []string
	// Nodes is indexed by node ID, and IDs start at 1.
	for _, n := range s.World.Nodes[1:] {
		if torn := n.TakeTornTail(); torn != "" {
			cut = append(cut, n.Name()+": "+torn)
		}
	}
	return cut
}

// KillAtEffect makes the node crash just before its n-th effect (a message send, a log append or
// another output of its state machines) from now.
func KillAtEffect(s *scheduler.Scheduler, name string, n int) error {
	target, err := s.Node(name)
	if err == nil {
		target.CrashAfter(n)
	}
	return err
}

// RestartOracle restarts the timestamp oracle from its persisted state. It may skip timestamps, but
// never repeats one (rule O1).
func RestartOracle(s *scheduler.Scheduler) {
	s.World.Shared.Oracle.Restart()
}
