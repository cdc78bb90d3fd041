package scheduler

import (
	"fmt"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/node"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Node returns the node with the given name.
func (s *Scheduler) Node(name string) (*node.Node, error) {
	for _, n := range s.World.Nodes[1:] {
		if n.ID.String() == name && n.Membership != node.Removed {
			return n, nil
		}
	}
	all := fmt.Sprintf("n1 to n%d", len(s.World.Nodes)-1)
	if members := s.World.Members(); len(members) < len(s.World.Nodes)-1 {
		all = members[0].ID.String()
		for _, n := range members[1:] {
			all += " " + n.ID.String()
		}
	}
	e := view.Errorf(view.ErrNoSuchNode, "there is no node %s: the cluster has %s.", name, all)
	e.Node = name
	return nil, e
}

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
			return n.ID.String()
		}
	}
	return ""
}

// IsRetired reports whether the named node is draining or has been removed.
func (s *Scheduler) IsRetired(name string) bool {
	return slices.ContainsFunc(s.World.Nodes[1:], func(n *node.Node) bool {
		return n.Membership != node.Active && n.ID.String() == name
	})
}

// DrainingError returns the error for an operation that would give a draining node new work (rule
// N3 in protocol.md).
func DrainingError(n *node.Node) error {
	e := view.Errorf(view.ErrUnavailable, "%v is draining, and takes nothing new. Name another node.",
		n.ID)
	e.Node = n.ID.String()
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
