package inspect

import (
	"fmt"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/node"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
)

// Nodes returns the nodes, in order.
func Nodes(sched *scheduler.Scheduler) []view.Node {
	views := make([]view.Node, 0, len(sched.World.Nodes)-1)
	replicas := make([]int, len(sched.World.Nodes))
	for _, d := range sched.World.Shared.Directory.All() {
		for _, n := range replicaNodes(sched, &d) {
			replicas[n]++
		}
	}
	for _, n := range sched.World.Nodes[1:] {
		v := view.Node{Node: n.Name(), State: stateOf(n), Ranges: replicas[n.ID]}
		for _, r := range n.Participants() {
			v.InDoubt += len(r.InDoubt())
		}
		v.Armed = armedOn(sched, n)
		views = append(views, v)
	}
	return views
}

// stateOf returns the state of a node as NODES shows it.
func stateOf(n *node.Node) string {
	switch {
	case n.Membership == node.Removed:
		return view.NodeRemoved
	case n.Membership == node.Draining && n.State == node.Up:
		return view.NodeDraining
	}
	return n.State.String()
}

// optionalName returns the name of a node, or "" for 0.
func optionalName(names nodename.Table, n base.NodeID) string {
	if n == 0 {
		return ""
	}
	return n.Name(names)
}

// Services returns the nodes of the oracle and the directory, or "" for one that is not placed.
func Services(sched *scheduler.Scheduler) (oracle, directory string) {
	names, services := sched.World.Shared.Names, sched.World.Services
	return optionalName(names, services.OracleNode), optionalName(names, services.DirectoryNode)
}

// ArmedCrashPoints returns the injected crashes that have not fired yet, in the order in which they
// were set.
func ArmedCrashPoints(sched *scheduler.Scheduler) []view.ArmedCrashPoint {
	var views []view.ArmedCrashPoint
	for _, a := range sched.World.ArmedCrashPoints() {
		views = append(views, view.ArmedCrashPoint{
			Number: a.Number, Node: sched.World.Name(a.Node), Point: a.Point.String(), Count: a.Count,
		})
	}
	return views
}

// Breakpoint returns the breakpoint at which the cluster is paused, if any.
func Breakpoint(sched *scheduler.Scheduler) (v view.Breakpoint, paused bool) {
	at := sched.World.PausedAt()
	if !sched.Paused || at.Node == 0 {
		return v, false
	}
	return view.Breakpoint{
		Node: sched.World.Name(at.Node), Point: at.Point.String(), Txn: uint64(at.Txn),
		Now: sched.World.AtBreakpoint(),
	}, true
}

// armedOn describes the armed crash points of a node.
func armedOn(sched *scheduler.Scheduler, n *node.Node) (points []string) {
	for _, a := range sched.World.ArmedCrashPoints() {
		switch {
		case a.Node != n.ID:
		case a.Count > 1:
			points = append(points, fmt.Sprintf("%v %d", a.Point, a.Count))
		default:
			points = append(points, a.Point.String())
		}
	}
	return points
}

// Ranges returns the ranges in key order.
func Ranges(sched *scheduler.Scheduler) []view.Range {
	all := sched.World.Shared.Directory.All()
	views := make([]view.Range, len(all))
	for i, d := range all {
		views[i] = Range(sched.World.Shared.Names, &d)
	}
	return views
}

// Range returns the view of a range.
func Range(names nodename.Table, d *ranges.Descriptor) view.Range {
	return view.Range{
		Range: d.ID.String(), From: d.Span.Lo, To: d.Span.Hi, Node: d.Node.Name(names),
		Epoch: uint64(d.Epoch),
	}
}

// NodeNames returns the names of all nodes that have not been removed, in order.
func NodeNames(sched *scheduler.Scheduler) []string {
	return nodeNames(sched, func(*node.Node) bool { return true })
}

// LiveNodes returns the names of the nodes that are not down, in order.
func LiveNodes(sched *scheduler.Scheduler) []string {
	return nodeNames(sched, func(n *node.Node) bool { return !scheduler.IsDown(n) })
}

// ActiveNodes returns the names of the nodes that are neither draining nor removed, in order.
func ActiveNodes(sched *scheduler.Scheduler) []string {
	return nodeNames(sched, func(n *node.Node) bool { return n.Membership == node.Active })
}

func nodeNames(sched *scheduler.Scheduler, include func(*node.Node) bool) []string {
	names := make([]string, 0, len(sched.World.Nodes)-1)
	for _, n := range sched.World.Members() {
		if include(n) {
			names = append(names, n.Name())
		}
	}
	return names
}

// IsCheckpointing reports whether a node is writing a checkpoint, or will start one when the step
// that is paused at a breakpoint ends.
func IsCheckpointing(sched *scheduler.Scheduler, name string) bool {
	n, err := sched.Node(name)
	return err == nil && n.Checkpointing()
}

// Messages returns the messages in flight, in order of arrival.
func Messages(sched *scheduler.Scheduler) []view.Message {
	names := sched.World.Shared.Names
	var views []view.Message
	for _, e := range sched.World.Sim.Pending() {
		if e.Kind == sim.Deliver {
			views = append(views, view.Message{
				Message: fmt.Sprintf("m%d", e.ID), From: sched.World.Name(e.From), To: sched.World.Name(e.To),
				Kind: e.Msg.Kind(), Txn: uint64(e.Msg.Head().Txn), At: int64(e.At),
				Text:  msg.Text(e.Msg, names),
				Says:  msg.Facts(e.Msg, names),
				Range: e.Msg.Head().Range.Range.String(), Raft: raftDetail(e.Msg, nil, names),
				Payload: payloadOf(&effect.Event{Msg: e.Msg, Names: names}),
			})
		}
	}
	return views
}

// Reaches reports whether a message from one node can be delivered to another.
func Reaches(sched *scheduler.Scheduler, from, to string) bool {
	a, errA := sched.Node(from)
	b, errB := sched.Node(to)
	return errA == nil && errB == nil && b.State == node.Up && !sched.World.Sim.Partitioned(a.ID, b.ID)
}
