package scheduler

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/node"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Node returns the node with the given name.
func (s *Scheduler) Node(name string) (*node.Node, error) {
	if n := s.find(name); n != nil && n.Membership != node.Removed {
		return n, nil
	}
	all := s.World.Name(1) + " to " + s.World.Nodes[len(s.World.Nodes)-1].Name()
	members := s.World.Members()
	if len(members) < len(s.World.Nodes)-1 || s.World.Shared.Names != "" {
		all = members[0].Name()
		for _, n := range members[1:] {
			all += " " + n.Name()
		}
	}
	e := view.Errorf(view.ErrNoSuchNode, "there is no node %s: the cluster has %s.", name, all)
	e.Node = name
	return nil, e
}

// find returns the node with the given name, even if it has been removed, or nil.
func (s *Scheduler) find(name string) *node.Node { return s.World.Nodes[s.World.NodeID(name)] }

// CoordinatorNode returns the node that is to coordinate a transaction: the named one, or the first
// running one that is not draining if name is "".
func (s *Scheduler) CoordinatorNode(name string) (*node.Node, error) {
	if name != "" {
		n, err := s.Node(name)
		if err == nil && n.State != node.Up {
			err = diagnose.DownError(s.World, n)
		} else if err == nil && n.Membership == node.Draining {
			err = DrainingError(n)
		}
		return n, err
	}
	for _, n := range s.World.Nodes[1:] {
		if n.State == node.Up && n.Membership == node.Active {
			return n, nil
		}
	}
	return nil, diagnose.NoCoordinatorError(s.World)
}

// NextCoordinator returns the name of the next node after previous, cyclically, that can coordinate
// a transaction and is not cut off from every range. It returns "" if there is none, and for the
// default node of a healthy network. previous is 0 to start at the first node.
func (s *Scheduler) NextCoordinator(previous base.NodeID) string {
	if previous == 0 && !s.World.Sim.HasNetworkFaults() {
		return ""
	}
	nodes := s.World.Nodes[1:]
	for i := range nodes {
		n := nodes[(int(previous)+i)%len(nodes)]
		if n.State == node.Up && n.Membership == node.Active && s.World.ReachesAnyRange(n.ID) {
			return n.Name()
		}
	}
	return ""
}

// IsRetired reports whether the named node is draining or has been removed.
func (s *Scheduler) IsRetired(name string) bool {
	n := s.find(name)
	return n != nil && n.Membership != node.Active
}

// DrainingError returns the error for an operation that would give a draining node new work (rule
// N3 in protocol.md).
func DrainingError(n *node.Node) error {
	e := view.Errorf(view.ErrUnavailable, "%v is draining, and takes nothing new. Name another node.",
		n.Name())
	e.Node = n.Name()
	return e
}

// LogOf returns the WAL of n. If n is down, it reads the WAL from the disk.
func LogOf(n *node.Node) *wal.Log {
	if n.Log() != nil {
		return n.Log()
	}
	return wal.Inspect(n.Disk())
}

// IsDown reports whether n is down or recovering.
func IsDown(n *node.Node) bool { return n.State != node.Up }
