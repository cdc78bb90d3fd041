// Package detail holds the parts of a scene that are not in the released API of package scene.
package detail

import "time"

// Clock is a node's clock. The readings are 0 if timestamps come from the oracle.
type Clock struct {
	Shown            bool
	Physical, Offset time.Duration
	Logical          time.Duration // the reading to which messages have advanced it
	Rate             int           // in percent
}

// WaitEdge is an edge of the wait-for graph.
type WaitEdge struct {
	From, To WaitNode
	Key      string
}

// WaitNode is a transaction in the wait-for graph.
type WaitNode struct {
	Name string // "T4 carol"
	Fate string // "victim", "dies" or "wounded" if it has just been aborted; otherwise ""
}
