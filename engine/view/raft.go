package view

import (
	"fmt"
	"time"
)

// RolePreCandidate is the RaftReplica.Role of a replica in the PreVote phase. Replica.Role reports
// such a replica as a candidate.
const RolePreCandidate = "pre-candidate"

// Raft is the state of one range's Raft group, with the log and the timer of each replica.
type Raft struct {
	Range, From, To string
	Term            uint64 // the highest term of any replica
	Leader          string // the live leader with the highest term; "" if none, or if stale
	Commit          uint64 // the highest index that any replica has committed
	Quorum, Voters  int    // the size of a majority, and the number of voting replicas
	// An election timeout is between one and two times Election. Heartbeat is the interval between
	// heartbeats.
	Election, Heartbeat time.Duration
	Replicas            []RaftReplica // in node order

	LeaderLease time.Duration // the setting; 0 if there are no leases

	// IsStaged means that LOGS has given the replicas their logs.
	IsStaged bool
	// IsPaper means that the group has neither PreVote nor CheckQuorum (SET raft paper).
	IsPaper bool
	// MinLatency is the shortest time that a message takes on a link without DELAY.
	MinLatency time.Duration

	// FirstTerm is the term in which the group was created. Its leader was appointed, not elected.
	FirstTerm uint64
	// ElectedTerm is the highest term that a candidate has won, or 0. A leader of an earlier term is
	// stale, even if the winner is down.
	ElectedTerm uint64
	// Violations has the first violation of each of Raft's properties.
	Violations []RaftViolation
}

// LeaderTerm returns the term of Leader, or 0 if there is none. It is below Term while a replica
// that the leader does not hear from has campaigned in a later term.
func (g *Raft) LeaderTerm() uint64 {
	for _, r := range g.Replicas {
		if r.Node == g.Leader {
			return r.Term
		}
	}
	return 0
}

// Leaders returns the nodes that lead in the term of Leader. There are several only if Election
// Safety is violated.
func (g *Raft) Leaders() (nodes []string) {
	term := g.LeaderTerm()
	for _, r := range g.Replicas {
		if r.Role == RoleLeader && r.Term == term {
			nodes = append(nodes, r.Node)
		}
	}
	return nodes
}

// The properties of Raft that a cluster checks (Raft, Figure 3). A violation is an anomaly of that
// name.
const (
	ElectionSafety     = "Election Safety"
	LeaderCompleteness = "Leader Completeness"
	StateMachineSafety = "State Machine Safety"
)

// RaftViolation is a violation of one of Raft's properties by the replicas on two nodes, which may
// be the same one before and after a crash:
//
//	Election Safety       both were leader in one term
//	Leader Completeness   the first committed the entry at Index, of Terms[0], and the second
//	                      became leader in Terms[1] without it
//	State Machine Safety  each applied an entry of its term at Index
type RaftViolation struct {
	Property string
	Range    string
	Index    uint64 // 0 for Election Safety
	Nodes    [2]string
	Terms    [2]uint64
}

// Words returns a sentence on what each of the two nodes has done.
func (v *RaftViolation) Words() []string {
	switch v.Property {
	case ElectionSafety:
		return []string{
			fmt.Sprintf("%s became leader of %s in term %d", v.Nodes[0], v.Range, v.Terms[0]),
			fmt.Sprintf("%s became leader in term %d too", v.Nodes[1], v.Terms[1]),
		}
	case LeaderCompleteness:
		return []string{
			fmt.Sprintf("%s committed #%d of term %d in %s", v.Nodes[0], v.Index, v.Terms[0], v.Range),
			fmt.Sprintf("%s won term %d without that entry", v.Nodes[1], v.Terms[1]),
		}
	}
	return []string{
		fmt.Sprintf("%s applied #%d of term %d in %s", v.Nodes[0], v.Index, v.Terms[0], v.Range),
		fmt.Sprintf("%s applied #%d of term %d", v.Nodes[1], v.Index, v.Terms[1]),
	}
}

// RaftReplica is one replica of a Raft group. For a node that is down, it is the state that was
// durable at the crash.
type RaftReplica struct {
	Node   string
	Role   string // one of the Role constants
	Term   uint64
	Commit uint64 // its own commit index, which can lag behind the group's

	// Log holds the entries from FirstIndex on. The replica's latest snapshot covers the entries up
	// to Snapshot, and appears in Log as the last of them. A new group has a snapshot at index 1.
	Snapshot, FirstIndex uint64
	Log                  []RaftEntry

	Votes    int    // the votes of a candidate or pre-candidate, including its own
	VotedFor string // in Term; "" for none
	Match    uint64 // the match index that the leader holds for this follower
	// Next is the leader's next index for this follower. As in etcd, it advances when entries are
	// sent, and goes back when the follower rejects them.
	Next uint64

	// MaxTimeout is the longest that its election timer can run, at the rate of its clock.
	MaxTimeout time.Duration
	// Deadline is the virtual time at which the election timer expires, or 0 if it is not running.
	// It does not run while HasLeader is set, because heartbeats would keep resetting it.
	Deadline  int64
	HasLeader bool
	// CutOff means that a partition separates it from the leader. If there is no leader, or there are
	// several, it means that a partition separates it from the majority.
	CutOff bool

	// Lease is how much longer a leader's lease lasts, and LeaseWait how much longer a new leader
	// waits for that of its predecessor. Both are measured on the node's own clock.
	Lease, LeaseWait time.Duration

	IsLearner bool // it has no vote yet; Role does not show that while its node is down
}

// LastIndex returns the index of the replica's last entry, or 0 if it has none.
func (r *RaftReplica) LastIndex() uint64 { return r.FirstIndex + uint64(len(r.Log)) - 1 }

// RaftEntry is a log entry. Only its term is known if it is in a snapshot, or is no longer among
// the latest records of any replica.
type RaftEntry struct {
	Term   uint64
	Txn    uint64
	Action string // what it does once it is committed: "no-op", "ann=new", "prepare bob=3"
	// IsNoOp means that the entry is known to be a no-op.
	IsNoOp bool
}

// EntryID identifies an entry of a Raft log.
type EntryID struct{ Index, Term uint64 }

// RaftFacts is what a replica knew when it stepped down, or when it began a repair. A repair is a
// message from which a follower takes entries that it has missed, or that replace its own. The
// trace event of the first record that the follower then appends has the facts.
type RaftFacts struct {
	// Peer is the replica whose message has caused the event, if any, and PeerTerm is its term.
	Peer     string
	PeerTerm uint64
	// RepairedUpTo is the index of the last entry that a repair brings, and 0 in any other event.
	RepairedUpTo uint64
	// Discarded has the entries of the follower that conflict with the leader's log.
	Discarded List[EntryID]
	// HasDiverged means that the follower had applied an entry that the leader lacks.
	HasDiverged bool
}
