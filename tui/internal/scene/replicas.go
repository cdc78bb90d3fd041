package scene

import "conclave/repl/diagram"

// Group is the Raft group of one range of keys.
type Group struct {
	Name string // "r1"
	Keys string // "keys j to r"
	Term uint64 // the highest term of its replicas
	// Tone is Bad without a quorum, Doubt during an election or while a replica moves, and
	// otherwise plain.
	Tone   diagram.Tone
	Copies []Copy // its replicas
}

// Copy is one replica of a range.
type Copy struct {
	Node      string
	Role      string // leader, stale leader, follower, pre-candidate, candidate, learner or down
	Term      uint64
	Committed uint64 // its commit index
	Ahead     uint64 // number of log entries after the commit index
	Changed   bool   // its role or term changed
}

// On returns the replica on node, or nil.
func (g *Group) On(node string) *Copy {
	for i := range g.Copies {
		if g.Copies[i].Node == node {
			return &g.Copies[i]
		}
	}
	return nil
}
