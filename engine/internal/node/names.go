package node

import (
	"strings"

	"conclave/engine/internal/base"
)

// Name returns the name of the node, as it is shown to users.
func (n *Node) Name() string { return n.world.Name(n.ID) }

// Name returns the name of a node, as it is shown to users.
func (w *World) Name(id base.NodeID) string { return id.Name(w.Shared.Names) }

// Names returns the names of nodes.
func (w *World) Names(ids ...base.NodeID) []string { return base.NodeNames(w.Shared.Names, ids) }

// JoinNames returns the names of nodes, separated by spaces.
func (w *World) JoinNames(ids ...base.NodeID) string { return strings.Join(w.Names(ids...), " ") }

// NodeID is the inverse of Name. It also accepts n2 for a node that has a chosen name, and returns
// 0 if the cluster never had such a node.
func (w *World) NodeID(name string) base.NodeID {
	if number := w.Shared.Names.Number(name); number < len(w.Nodes) {
		return base.NodeID(number)
	}
	return 0
}
