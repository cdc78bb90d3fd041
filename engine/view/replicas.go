package view

// Replica is a replica of a range.
type Replica struct {
	Range, Node string
	Role        string // one of the Role constants
	Term        uint64
	// Last is the index of its last log entry, and Committed is its commit index.
	Last, Committed uint64
}

// Group is the Raft group of a range.
type Group struct {
	Range, From, To string
	Leader          string    // the latest leader whose no-op entry was committed
	Serves          bool      // that leader is up and has not stepped down
	Term            uint64    // of that leader; 0 if none has served since LOGS
	Committed       uint64    // the group's commit index
	Copies          []Replica // the replicas
	Majority        []string  // the quorum: live voters that reach each other; nil if too few

	MovesFrom, MovesTo string // set while a replica is being moved
	MoveStage          string // how far that move is: one of the Move constants
	// Diverged describes a replica that has committed a different entry than the others, or is "".
	// Only a corrupted log or a missing rule can cause that.
	Diverged string
}
