package scheduler

import (
	"conclave/engine/internal/node"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Node returns the node with the given name.
func (s *Scheduler) Node(name string) (*node.Node, error) {
	for _, n := range s.World.Nodes[1:] {
		if n.ID.String() == name {
			return n, nil
		}
	}
	e := view.Errorf(view.ErrNoSuchNode, "there is no node %s: the cluster has n1 to n%d.",
		name, len(s.World.Nodes)-1)
	e.Node = name
	return nil, e
}

// CoordinatorNode returns the node that is to coordinate a transaction: the named one, or the first
// running one if name is "".
func (s *Scheduler) CoordinatorNode(name string) (*node.Node, error) {
	if name != "" {
		n, err := s.Node(name)
		if err == nil && n.State != node.Up {
			err = DownError(n)
		}
		return n, err
	}
	for _, n := range s.World.Nodes[1:] {
		if n.State == node.Up {
			return n, nil
		}
	}
	if s.World.IsClosed() {
		return nil, node.ClosedError()
	}
	none := view.Errorf(view.ErrUnavailable, "no node is up. RECOVER one first.")
	return nil, s.World.AddDiskError(none)
}

// DownError returns the error for an operation that needs n to be up.
func DownError(n *node.Node) error {
	e := view.Errorf(view.ErrNodeDown, "%v is down. RECOVER it first.", n.ID)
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
