package sim

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
)

// network holds the injected network faults. It is not consulted unless faulty is set.
type network struct {
	nodes  int
	faulty bool
	group  []int // the partition of each node; all 0 when there is none
	links  []link
}

// link holds the faults of one direction between two nodes.
type link struct {
	drop, dup int // how many of the next messages to drop, and to duplicate
	delay     base.Time
}

func newNetwork(nodes int) network {
	nodes++ // node IDs start at 1
	return network{nodes: nodes, group: make([]int, nodes), links: make([]link, nodes*nodes)}
}

// grow adds a node, and keeps the faults of the others.
func (n *network) grow() {
	grown := newNetwork(n.nodes)
	grown.faulty = n.faulty
	copy(grown.group, n.group)
	for from := range n.nodes {
		copy(grown.links[from*grown.nodes:], n.links[from*n.nodes:][:n.nodes])
	}
	*n = grown
}

func (n *network) link(from, to base.NodeID) *link { return &n.links[int(from)*n.nodes+int(to)] }

// deliveries returns how many times the next message on a link is delivered (0, 1 or 2), and uses
// up a pending drop or duplication.
func (n *network) deliveries(from, to base.NodeID) int {
	l := n.link(from, to)
	switch {
	case n.group[from] != n.group[to]:
		return 0
	case l.drop > 0:
		l.drop--
		return 0
	case l.dup > 0:
		l.dup--
		return 2
	}
	return 1
}

func (n *network) delay(from, to base.NodeID) base.Time { return n.link(from, to).delay }

// Partition puts node i into partition groups[i]. Nodes in different partitions cannot communicate.
func (s *Sim) Partition(groups []int) {
	copy(s.network.group, groups)
	s.network.faulty = true
}

// HasNetworkFaults is false if no fault has been injected since the network was last healed.
func (s *Sim) HasNetworkFaults() bool { return s.network.faulty }

// Partitioned reports whether a and b are in different partitions.
func (s *Sim) Partitioned(a, b base.NodeID) bool { return s.network.group[a] != s.network.group[b] }

// Drop drops the next count messages from one node to another.
func (s *Sim) Drop(from, to base.NodeID, count int) {
	s.network.link(from, to).drop += count
	s.network.faulty = true
}

// IsDropping reports whether Drop will lose the next message from one node to another.
func (s *Sim) IsDropping(from, to base.NodeID) bool { return s.network.link(from, to).drop > 0 }

// Duplicate delivers the next count messages from one node to another twice.
func (s *Sim) Duplicate(from, to base.NodeID, count int) {
	s.network.link(from, to).dup += count
	s.network.faulty = true
}

// Delay sets the extra latency of messages from one node to another. 0 removes it.
func (s *Sim) Delay(from, to base.NodeID, d base.Time) {
	s.network.link(from, to).delay = d
	s.network.faulty = true
}

// DelayOf returns the extra latency of messages from one node to another.
func (s *Sim) DelayOf(from, to base.NodeID) base.Time { return s.network.delay(from, to) }

// Heal removes all partitions, drops, duplications and delays.
func (s *Sim) Heal() { s.network = newNetwork(s.network.nodes - 1) }

// ClearLinks removes all drops, duplications and delays.
func (s *Sim) ClearLinks() { clear(s.network.links) }

// Partitions returns the nodes of each partition, ordered by their lowest node ID, or nil if the
// network is not partitioned.
func (s *Sim) Partitions() (groups [][]base.NodeID) {
	index := map[int]int{}
	for n := 1; n < len(s.nodes); n++ {
		if s.nodes[n].removed {
			continue
		}
		g := s.network.group[n]
		i, known := index[g]
		if !known {
			i = len(groups)
			index[g] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], base.NodeID(n))
	}
	if len(groups) < 2 {
		return nil
	}
	return groups
}

// LinkFault describes the faults of one direction between two nodes.
type LinkFault struct {
	From, To  base.NodeID
	Drop, Dup int
	Delay     base.Time
}

// LinkFaults returns the faulty links, ordered by node IDs.
func (s *Sim) LinkFaults() (list []LinkFault) {
	if !s.network.faulty {
		return nil
	}
	for i, l := range s.network.links {
		from, to := base.NodeID(i/s.network.nodes), base.NodeID(i%s.network.nodes)
		if l != (link{}) && !s.nodes[from].removed && !s.nodes[to].removed {
			list = append(list, LinkFault{from, to, l.drop, l.dup, l.delay})
		}
	}
	return list
}

// AppendFaults appends an encoding of the network faults other than delays.
func (s *Sim) AppendFaults(b []byte) []byte {
	for _, g := range s.network.group {
		b = codec.AppendUint(b, uint64(g))
	}
	for _, l := range s.network.links {
		b = codec.AppendUint(codec.AppendUint(b, uint64(l.drop)), uint64(l.dup))
	}
	return b
}
