package stmt

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/sql/schema"
)

// NodeName returns the name of a node, or NO_SUCH_NODE.
func NodeName(
	store interface{ NodeNames() []string }, names nodename.Table, id lang.NodeID,
) (string, *result.Error) {
	all := store.NodeNames()
	if i := slices.Index(all, id.Name(names)); i >= 0 {
		return all[i], nil
	}
	return "", errs.New(errcode.NoSuchNode, "there is no %s: the nodes are %s.", id.Name(names), NodeList(all, names))
}

// NodeList abbreviates a list of nodes: "n1 to n5". It spells out a list with gaps, or with chosen names.
func NodeList(nodes []string, names nodename.Table) string {
	if len(nodes) <= 3 || names != "" || nodes[len(nodes)-1] != names.Name(len(nodes)) {
		return strings.Join(nodes, ", ")
	}
	return nodes[0] + " to " + nodes[len(nodes)-1]
}

// Bounds returns a span as the key range [from, to). An empty to is unbounded.
func Bounds(s lang.Span) (from, to string) {
	if s.IsPrefix {
		return s.Prefix, schema.PrefixEnd(s.Prefix)
	}
	return s.From, s.To
}

// OptionalNode returns the name of a node argument, or "" if it was not given.
func OptionalNode(given bool, id lang.NodeID, names nodename.Table) string {
	if !given {
		return ""
	}
	return id.Name(names)
}

// NodesOf returns the nodes that hold the given replicas.
func NodesOf(replicas []engine.ReplicaView) (nodes []string) {
	for _, c := range replicas {
		nodes = append(nodes, c.Node)
	}
	return nodes
}
